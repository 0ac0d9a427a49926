"""Keeps the readers of private repositories up to date, and has writes wait until they are.

It asks GitHub also beside webhooks, since ecos does not subscribe to the event ``member``.
"""

from collections.abc import Iterable

from bot.errors import Outage
from bot.features.readers.listing import fetch_change
from bot.features.readers.short_names import find_revealed_texts, is_policy_inherited
from bot.frozen import dataclass
from bot.github.limits import MINUTE
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import RepositorySnapshot
from bot.record.payload import Received
from bot.state.model import State
from bot.vocabulary import Duration, Instant, RepoId, Visibility

GAP = Duration(3_000)
"""The least time between two requests of the rotation. With few repositories, each is asked once a minute."""
FRESH = Duration(2_000)
"""Before a write, the list of its repository is read again if it is older than this."""
RETRY = Duration(30_000)
"""After a failure, only a write in the repository or the rotation has its list asked for sooner than this."""
DECISION_TIMEOUT = Duration(30_000)
"""How long the worker waits for texts to be read again."""
DECISION_PAUSE = Duration(100)
AT_ONCE = 4


@dataclass(slots=True)
class _Reading:
    """When the list of one repository was last asked for, and when GitHub last answered."""

    repository: RepositorySnapshot
    asked_at: Instant = Instant(0)
    answered_at: Instant = Instant(0)


class ReaderWatcher(FeatureWorker):
    """Reads one list after another, all of them after a start, a sleep or a change, and one before each write."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._readings: dict[RepoId, _Reading] = {}
        self._wake = Signal(context.scheduler)
        self._writes: list[tuple[set[RepoId], Signal]] = []
        """The writes that wait, each with its repositories."""
        self._next_turn = Instant(0)
        self._changed_at = Instant(0)
        """The start of the last pass that found a change."""
        self._searched = State()
        """The state in which texts were last searched for short names."""
        self._working = False

    @property
    def busy(self) -> bool:
        return self._working

    async def run(self) -> None:
        context = self._context
        context.check_readers = self._check_before_write
        context.watch_state(lambda state: state.repositories, self._wake)
        context.watch_state(lambda state: state.policy_hash, self._wake)
        while True:
            writes = [*self._writes]
            self._working = True
            try:
                await self._read_lists({repo for repos, _ in writes for repo in repos})
                await self._reread_texts()
            finally:
                self._working = False
            del self._writes[: len(writes)]
            for _, signal in writes:
                signal.set()
            await self._wake.wait(self._next_turn if self._readings else None)

    async def _check_before_write(self, repos: Iterable[RepoId]) -> None:
        """Return once the readers of ``repos`` are up to date, or GitHub has failed to list them."""
        if followed := set(filter(self._is_followed, repos)):
            signal = Signal(self._context.scheduler)
            self._writes.append((followed, signal))
            self._wake.set()
            await signal.wait()

    def _is_followed(self, repo: RepoId) -> bool:
        state = self._context.state
        home = state.repositories.get(repo)
        if not state.policy.trust_same_readers or home is None or home.installation is None:
            return False
        is_private = home.snapshot.visibility is Visibility.PRIVATE
        return is_private and not state.is_inaccessible(home)

    async def _read_lists(self, written_in: set[RepoId]) -> None:
        """Read the lists that are due, each at most once. Stops early in an outage."""
        context = self._context
        began = context.now
        self._follow_repositories()
        due = [
            repo
            for repo in sorted(written_in & self._readings.keys())
            if self._readings[repo].answered_at + FRESH <= began
        ]
        # The rotation lets writes go first, or the number of hidden repositories would affect their order.
        if self._readings and self._next_turn <= began and not written_in:
            self._next_turn = Instant(began + self._rotation // len(self._readings))
            due.append(min(self._readings, key=lambda repo: self._readings[repo].asked_at))
        asked: set[RepoId] = set()
        while not context.contact.is_offline:
            wanted = dict.fromkeys((*due, *self._find_outdated()))
            batch = [repo for repo in wanted if repo not in asked][:AT_ONCE]
            if not batch:
                return
            asked.update(batch)
            reads = [self._read_list(repo, began) for repo in batch]
            if (await context.scheduler.run_concurrently(reads)).count(False) == AT_ONCE:
                return

    @property
    def _rotation(self) -> int:
        """The time in which each list is read once."""
        return max(MINUTE, GAP * len(self._readings))

    def _follow_repositories(self) -> None:
        """Keep a reading for each followed repository. One that was renamed or moved counts as unread."""
        repositories = self._context.state.repositories
        known = {reading.repository: reading for reading in self._readings.values()}
        self._readings = {}
        for repo in sorted(filter(self._is_followed, repositories)):
            snapshot = repositories[repo].snapshot
            self._readings[repo] = known.get(snapshot) or _Reading(snapshot)

    def _find_outdated(self) -> list[RepoId]:
        """Find the lists that were not read since the last start, absence or change."""
        now = self._context.now
        valid_from = max(self._context.active_since, self._changed_at, now - 2 * self._rotation)
        return [
            repo
            for repo, reading in self._readings.items()
            if reading.answered_at < valid_from
            if reading.asked_at <= max(reading.answered_at, now - RETRY)
        ]

    async def _read_list(self, repo: RepoId, began: Instant) -> bool:
        """Read one list, and log a change. Returns false if GitHub gave no answer."""
        context = self._context
        if not self._is_followed(repo):
            return True
        home = context.state.repositories[repo]
        reading = self._readings[repo]
        reading.asked_at = context.now
        try:
            change = await fetch_change(home, context.send)
        except Outage:
            return False
        except Exception as error:  # noqa: BLE001 whatever it is, the other lists are read
            park_failed_work(context, error, "listing collaborators")
            return False
        reading.answered_at = context.now
        if change is not None:
            # Somebody who joins one repository has often joined or left others, too.
            self._changed_at = began
            cause = f"readers:{repo}:{context.state.applied}"
            await context.propose(Received(change), cause)
            await context.wait_for_decision(cause)
        return True

    async def _reread_texts(self) -> None:
        """Have the texts read again whose short names resolve now."""
        context = self._context
        state = context.state
        before = self._searched
        if not (state.policy.trust_same_readers or state.policy.trust):
            self._searched = State()
            return
        if before.repositories is state.repositories and before.policy_hash == state.policy_hash:
            return
        self._searched = state
        if is_policy_inherited(state, context.history):
            return
        causes = []
        for found in find_revealed_texts(before, state, context.history):
            await context.scheduler.yield_control()
            if found is not None and not context.history.by_key(found[0]):
                cause, due = found
                causes.append(cause)
                await context.propose(Received(due), cause)
        await self._await_decisions(causes)

    async def _await_decisions(self, causes: list[str]) -> None:
        """Wait for the decisions on ``causes``, but not for the end of an outage that delays them."""
        context = self._context
        deadline = context.now + DECISION_TIMEOUT
        while context.now < deadline and any(cause in context.state.waiting for cause in causes):
            await context.scheduler.sleep_until(Instant(context.now + DECISION_PAUSE))
