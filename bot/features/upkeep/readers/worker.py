"""Keeps the readers of private repositories up to date, and has writes wait until they are.

It asks GitHub even if webhooks arrive, since ecos does not subscribe to the event ``member``.
"""

from collections.abc import Iterable

from msgspec import Struct

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, RepoId, Visibility
from bot.features.upkeep.readers.listing import fetch_reader_change
from bot.features.upkeep.readers.short_names import find_revealed_texts, is_policy_inherited
from bot.github.limits import MINUTE
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import RepositorySnapshot
from bot.record.payload import Received
from bot.state.model import State

MIN_ROTATION_GAP = Duration(3_000)
"""The least time between two of the routine requests that go round all repositories.

With few repositories, each is asked once a minute.
"""
MAX_AGE_BEFORE_WRITE = Duration(2_000)
"""Before a write, the list of its repository's readers is fetched again if it is older than this."""
RETRY_DELAY = Duration(30_000)
"""The time after which a failed request for a list of readers is retried.

Only a write in the repository, or its turn in the rotation, has the list fetched sooner.
"""
DECISION_TIMEOUT = Duration(30_000)
"""How long the worker waits for texts to be read again."""
DECISION_CHECK_INTERVAL = Duration(100)
MAX_CONCURRENT_FETCHES = 4


class _FetchTimes(Struct):
    """When the readers of one repository were last asked for, and when GitHub last answered."""

    repository: RepositorySnapshot
    asked_at: Instant = Instant(0)
    answered_at: Instant = Instant(0)


def _has_same_repositories_and_policy(before: State, after: State) -> bool:
    return before.repositories is after.repositories and before.policy_hash == after.policy_hash


class ReaderWatcher(FeatureWorker):
    """The worker that keeps the list of readers of each private repository up to date.

    It fetches one list after another in a rotation, all lists after a start, a sleep or a change, and a
    repository's list before each write there.
    """

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._fetch_times: dict[RepoId, _FetchTimes] = {}
        self._wake = WakeSignal(context.scheduler)
        self._waiting_writes: list[tuple[set[RepoId], WakeSignal]] = []
        """The writes that wait for fresh lists of readers, each with its repositories and the signal that
        releases it.
        """
        self._next_rotation_at = Instant(0)
        self._changed_at = Instant(0)
        """The start of the last pass that found a change."""
        self._last_searched_state = State()
        """The state in which texts were last searched for short names."""
        self._is_working = False

    @property
    def busy(self) -> bool:
        return self._is_working

    async def run(self) -> None:
        context = self._context
        context.check_readers = self._await_fresh_readers
        context.watch_state(lambda state: state.repositories, self._wake)
        context.watch_state(lambda state: state.policy_hash, self._wake)
        while True:
            writes = [*self._waiting_writes]
            state_at_start = context.state
            self._is_working = True
            try:
                await self._refresh_due_lists({repo for repos, _ in writes for repo in repos})
                await self._reread_revealed_texts()
            finally:
                self._is_working = False
            self._release_writes(len(writes), state_at_start)
            await self._wake.wait(self._next_rotation_at if self._fetch_times else None)

    def _release_writes(self, served_count: int, state_at_start: State) -> None:
        """Release the first ``served_count`` writes, and those that came during the pass and need no other list.

        Otherwise these would wait for the lists of other writes, and a write in a hidden repository would
        affect their order. If the repositories or the policy changed during the pass, they wait for the next.
        """
        is_unchanged = _has_same_repositories_and_policy(state_at_start, self._context.state)
        is_pass_current = is_unchanged and not self._find_outdated_lists()
        still_waiting = []
        for position, (repos, signal) in enumerate(self._waiting_writes):
            is_ready = is_pass_current and all(map(self._is_list_fresh, repos))
            if position < served_count or is_ready:
                signal.set()
            else:
                still_waiting.append((repos, signal))
        self._waiting_writes = still_waiting

    def _is_list_fresh(self, repo: RepoId) -> bool:
        """Return whether the readers of ``repo`` were fetched recently enough for a write."""
        times = self._fetch_times.get(repo)
        return times is not None and self._context.now < times.answered_at + MAX_AGE_BEFORE_WRITE

    async def _await_fresh_readers(self, repos: Iterable[RepoId]) -> None:
        """Return once the readers of ``repos`` are up to date, or GitHub has failed to list them."""
        if followed := set(filter(self._needs_reader_list, repos)):
            signal = WakeSignal(self._context.scheduler)
            self._waiting_writes.append((followed, signal))
            self._wake.set()
            await signal.wait()

    def _needs_reader_list(self, repo: RepoId) -> bool:
        """Return whether ``repo`` is private, served and not cut off, and the policy has ``trust_same_readers``."""
        state = self._context.state
        repository = state.repositories.get(repo)
        if not state.policy.trust_same_readers or repository is None or repository.installation is None:
            return False
        is_private = repository.snapshot.visibility is Visibility.PRIVATE
        return is_private and not state.is_inaccessible(repository)

    async def _refresh_due_lists(self, written_in: set[RepoId]) -> None:
        """Fetch the lists of readers that are due, each at most once, and stop early in an outage.

        ``written_in`` holds the repositories in which writes are waiting.
        """
        context = self._context
        started_at = context.now
        self._update_watched_repositories()
        due = [repo for repo in sorted(written_in & self._fetch_times.keys()) if not self._is_list_fresh(repo)]
        # The rotation lets writes go first, or the number of hidden repositories would affect their order.
        if self._fetch_times and self._next_rotation_at <= started_at and not written_in:
            self._next_rotation_at = Instant(started_at + self._rotation_period_ms // len(self._fetch_times))
            due.append(min(self._fetch_times, key=lambda repo: self._fetch_times[repo].asked_at))
        requested: set[RepoId] = set()
        while not context.contact.is_offline:
            candidates = dict.fromkeys((*due, *self._find_outdated_lists()))
            batch = [repo for repo in candidates if repo not in requested][:MAX_CONCURRENT_FETCHES]
            if not batch:
                return
            requested.update(batch)
            reads = [self._refresh_list(repo, started_at) for repo in batch]
            if (await context.scheduler.run_concurrently(reads)).count(False) == MAX_CONCURRENT_FETCHES:
                return

    @property
    def _rotation_period_ms(self) -> int:
        """The time in which the rotation fetches each list of readers once."""
        return max(MINUTE, MIN_ROTATION_GAP * len(self._fetch_times))

    def _update_watched_repositories(self) -> None:
        """Keep fetch times for just the repositories whose readers are needed. A renamed or moved one counts
        as unread.
        """
        repositories = self._context.state.repositories
        previous = {times.repository: times for times in self._fetch_times.values()}
        self._fetch_times = {}
        for repo in sorted(filter(self._needs_reader_list, repositories)):
            snapshot = repositories[repo].snapshot
            self._fetch_times[repo] = previous.get(snapshot) or _FetchTimes(snapshot)

    def _find_outdated_lists(self) -> list[RepoId]:
        """Find the repositories whose readers were not fetched since the last start, absence or change, or
        for too long.
        """
        now = self._context.now
        valid_from = max(self._context.active_since, self._changed_at, now - 2 * self._rotation_period_ms)
        return [
            repo
            for repo, times in self._fetch_times.items()
            if times.answered_at < valid_from
            if times.asked_at <= max(times.answered_at, now - RETRY_DELAY)
        ]

    async def _refresh_list(self, repo: RepoId, pass_started_at: Instant) -> bool:
        """Fetch the readers of one repository, and log them if they changed. Return false if GitHub gave no answer."""
        context = self._context
        if not self._needs_reader_list(repo):
            return True
        repository = context.state.repositories[repo]
        times = self._fetch_times[repo]
        times.asked_at = context.now
        try:
            change = await fetch_reader_change(repository, context.send)
        except Outage:
            return False
        except Exception as error:  # noqa: BLE001 whatever it is, the other lists are read
            park_failed_work(context, error, "listing collaborators")
            return False
        times.answered_at = context.now
        if change is not None:
            # Somebody who joins one repository has often joined or left others, too.
            self._changed_at = pass_started_at
            cause = f"readers:{repo}:{context.state.applied_index}"
            await context.propose(Received(change), cause)
            await context.wait_for_decision(cause)
        return True

    async def _reread_revealed_texts(self) -> None:
        """Have the texts read again whose short names resolve now."""
        context = self._context
        state = context.state
        before = self._last_searched_state
        if not (state.policy.trust_same_readers or state.policy.trust):
            self._last_searched_state = State()
            return
        if _has_same_repositories_and_policy(before, state):
            return
        self._last_searched_state = state
        if is_policy_inherited(state, context.history):
            return
        causes = []
        for revealed in find_revealed_texts(before, state, context.history):
            await context.scheduler.yield_control()
            if revealed is not None and not context.history.find_entries_by_key(revealed[0]):
                cause, text_due = revealed
                causes.append(cause)
                await context.propose(Received(text_due), cause)
        await self._await_decisions(causes)

    async def _await_decisions(self, causes: list[str]) -> None:
        """Wait for the decisions on ``causes``, but not for the end of an outage that delays them."""
        context = self._context
        deadline = context.now + DECISION_TIMEOUT
        while context.now < deadline and any(cause in context.state.waiting_causes for cause in causes):
            await context.scheduler.sleep_until(Instant(context.now + DECISION_CHECK_INTERVAL))
