"""Runs the polling: one coroutine for each repository, one for their list, one for CI, and two that compare.

One more has a repository read at once after a runner's push or a merge.
The list of repositories also shows whether GitHub can be reached. While it cannot, nothing else is asked.
"""

from collections import deque
from collections.abc import Awaitable, Callable, Iterable
from functools import partial
from hashlib import sha256

from bot.errors import Outage
from bot.features.polling import comparing, schedule
from bot.features.polling.own_changes import list_own_changes
from bot.features.polling.repository import PREFIX, RepositoryPoll
from bot.features.polling.results import ResultPoll
from bot.features.polling.urgency import rank_repositories
from bot.features.polling.webhooks import push
from bot.frozen import dataclass, field
from bot.github import changes, listing, reader
from bot.github.changes import PushedRepository
from bot.github.objects import instant
from bot.github.port import Answer, Call, Outcome
from bot.github.reader import NotOffered
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.admission import (
    filter_ecosystem_installations,
    get_repository_selection,
)
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.freshness import can_repo_change
from bot.orchestrator.runtime.limits import MAX_BACKOFF_DOUBLINGS, PollingSettings
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.import_piece import ImportJob, RepositoryImport
from bot.orchestrator.sync.survey import has_same_listed_fields
from bot.record.inbound import RepositorySnapshot
from bot.record.payload import Reconciled
from bot.record.policy import is_selected
from bot.state.feature_tables.deliveries import RUNNER_DELIVERIES
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.imports import SCANS
from bot.state.pending import is_beyond_clock_skew
from bot.vocabulary import HOUR, Duration, InstallationId, Instant, RepoId

BEGAN = f"{PREFIX}began"
MARK = f"{PREFIX}complete"
"""The keys of the entries that say when polling first started, and up to when all changes are in the log."""
AT_ONCE = 4
"""Repositories that are read at the same time."""
COUNTED = 1_500
"""Requests of an hour that count against the rate limit, after which polling slows down."""
COMPARING = 150
"""Requests an hour for the daily look."""


@dataclass(slots=True)
class _Served:
    """``listed``: as in GitHub's last list, if it was there. ``wake`` is set when it may be due earlier than it was.

    ``again``: when to ask after a failure. ``compared``: when each comparison was last made.
    ``is_outdated``: ecos knows of a change that came after its last poll began.
    """

    poll: RepositoryPoll
    wake: Signal
    turns: schedule.Turns
    listed: PushedRepository | None = None
    again: Instant = Instant(0)
    is_outdated: bool = False
    pages: comparing.Pages = field(default_factory=dict)
    compared: dict[str, Instant] = field(default_factory=dict)


class Poller(FeatureWorker):
    """Implements ``ImportPacing`` too. ``_listed_at``: when GitHub last listed the repositories; 0 while it fails."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._served: dict[RepoId, _Served] = {}
        self._listing: object = None
        self._listed_at = Instant(0)
        self._began = Instant(0)
        self._since = Instant(0)
        self._counted: deque[Instant] = deque()
        self._reading = 0
        self._queue: list[tuple[RepoId, Signal]] = []
        self._ranks: dict[RepoId, int] = {}
        self._check = Signal(context.scheduler)
        self._results = ResultPoll()

    @property
    def _pace(self) -> PollingSettings:
        assert self._context.limits.polling is not None, "it runs only then"
        return self._context.limits.polling

    def polled(self) -> tuple[Instant, Instant]:
        """Since when the repositories and all their issues were listed, and since when all else was read."""
        polls = [served.poll for repo, served in self._served.items() if self._is_polled(repo)]
        issues = min((self._listed_at, *(poll.polled for poll in polls)))
        others = *(poll.others_polled for poll in polls), *self._results.polled()
        return issues, min((issues, *others))

    async def run(self) -> None:
        context = self._context
        if context.limits.polling is None:
            return
        if not self._began:
            await self._begin()
        failures = 0
        while True:
            try:
                await self._list()
            except Outage as outage:
                self._lose(outage)
                pause = min(context.limits.compute_backoff(failures), self._pace.retry)
                failures += 1
                await context.scheduler.sleep_until(Instant(context.now + pause))
                continue
            failures = 0
            await self._mark()
            await self._check.wait(Instant(context.now + self._pace.repositories))

    async def _begin(self) -> None:
        """After a scan, the import reads what changed since. Beside webhooks, a day is looked at again."""
        context = self._context
        pace = self._pace
        if not context.history.by_key(BEGAN):
            scanned = SCANS.of(context.state) and not pace.is_beside_webhooks
            upto = context.now if scanned else context.state.reconciled
            await context.propose(Reconciled(upto), BEGAN)
        began = context.history.by_key(BEGAN)[0].entry.recorded_at
        began = min(began, context.now)
        self._began = Instant(began - began % 1_000)  # GitHub's times are whole seconds
        marked = context.state.reconciled
        marked = self._began if is_beyond_clock_skew(marked, context.now) else marked
        self._since = Instant(marked - pace.overlap)
        if pace.is_beside_webhooks:
            self._since = Instant(max(self._began, min(marked, context.now - pace.deletions)))
            await context.scheduler.sleep_until(Instant(context.now + pace.wait))
        else:  # This entry tells `ecos doctor` that ecos last ran by polling.
            await context.propose(Reconciled(context.state.reconciled), MARK)
        for repo in sorted(self._in_state()):
            self._add(repo, self._since)
        context.contact.request_check = self._doubt
        context.contact.get_poll_times = self._polled_at
        context.watch_state(lambda state: state.repositories, self._check)
        context.scheduler.start(self._compare("relations", pace.relations, self._relations))
        context.scheduler.start(self._compare("deletions", pace.deletions, self._deletions))
        if not pace.is_beside_webhooks:
            context.contact.is_paused = lambda: not self._may_ask()
            context.watch_state(lambda _: context.active_since, self._check)
            context.scheduler.start(self._read_results())
            context.scheduler.start(self._follow_own_changes())

    async def _list(self) -> None:
        """Read the repositories, have the survey log what changed in them, and plan the polls."""
        context = self._context
        listed = dict[RepoId, PushedRepository]()
        call = reader.installations_call()
        read = reader.read_installations
        installations = filter_ecosystem_installations(
            await listing.whole(self.send, call, read), context.state
        )
        first = self._listing is None
        missing = self._in_state()
        for installation in installations:
            call = reader.installation_repositories_call(installation.id)
            try:
                reached = await listing.whole(self.send, call, _repositories)
            except NotOffered:  # the survey reports that
                missing = {repo: at for repo, at in missing.items() if at != installation.id}
                continue
            selection = get_repository_selection(context.state.policy, installation.id)
            listed |= {r.id: r for r in reached if is_selected(selection, r.candidate())}
        summary = installations, {repo: r.snapshot() for repo, r in listed.items()}
        differs = missing.keys() - listed.keys() or not all(map(self._is_known, listed.values()))
        # A difference does not count right after a change of the state, since the list may lag behind that.
        regular = context.now >= self._listed_at + self._pace.repositories
        if self._listing not in (None, summary) or (differs and regular and context.has_surveyed):
            context.request_survey()
        paused = not self._may_ask()
        self._listing = summary
        context.record_github_answer()
        if paused and not self._pace.is_beside_webhooks:
            context.freshness.mark_all_stale()
        self._listed_at = context.now
        await self._serve(listed, first=first)
        self._plan(wake=paused)

    def _is_behind(self, repo: RepoId) -> bool:
        return not (self._pace.is_beside_webhooks or self._context.freshness.is_read(repo))

    def _in_state(self) -> dict[RepoId, InstallationId]:
        """The repositories that the state serves, and that are not out of reach."""
        return {
            repo: home.installation
            for repo, home in self._context.state.repositories.items()
            if home.installation and not home.is_out_of_reach
        }

    def _is_known(self, listed: PushedRepository) -> bool:
        """Whether the state serves it as it is ``listed``."""
        home = self._context.state.repositories.get(RepoId(listed.id))
        if home is None or home.installation is None or home.is_out_of_reach:
            return False
        return has_same_listed_fields(home.snapshot, listed.snapshot())

    def _lose(self, outage: Outage) -> None:
        self._context.contact.record_outage(str(outage), self._context.now)
        self._listed_at = Instant(0)

    def _doubt(self) -> None:
        """A call failed: the list of repositories shows whether that is an outage."""
        if self._listed_at and self._context.now >= self._listed_at + self._pace.active:
            self._check.set()

    def _polled_at(self) -> dict[RepoId, Instant]:
        return {repo: s.poll.polled for repo, s in self._served.items() if self._is_polled(repo)}

    def _add(self, repo: RepoId, since: Instant) -> _Served:
        poll = RepositoryPoll(partial(self._work, repo), self._pace, since, self._began)
        turns = schedule.Turns(self._pace.quiet, self._pace.quiet_others)
        served = self._served[repo] = _Served(poll, Signal(self._context.scheduler), turns)
        self._context.scheduler.start(self._keep_polling(repo, served))
        return served

    async def _serve(self, listed: dict[RepoId, PushedRepository], *, first: bool) -> None:
        """One that is not listed keeps how far it was read, until the survey has removed it."""
        context = self._context
        in_state = self._in_state()
        for repo in sorted(self._served.keys() - listed.keys()):
            context.freshness.note_unlisted(repo)
            if repo in in_state:
                self._served[repo].listed = None
                context.contact.poll_failures[repo] = "GitHub does not list it"
            else:
                self._served.pop(repo).wake.set()
                context.contact.poll_failures.pop(repo, None)
        for repo, shown in listed.items():
            if (served := self._served.get(repo)) is None:
                since = self._since if first else Instant(context.now - self._pace.overlap)
                home = context.state.repositories.get(repo)
                if home is not None and home.absence is not None:
                    since = min(since, Instant(home.absence.read_until - self._pace.overlap))
                served = self._add(repo, since)
                served.listed = shown
            before = served.listed
            served.listed = shown
            served.poll.default_branch = shown.default_branch
            if shown.archived:
                context.contact.poll_failures.pop(repo, None)
            if shown.pushed_at is not None:
                served.poll.changed = max(served.poll.changed, instant(shown.pushed_at))
            pushed = not first if before is None else before.pushed_at != shown.pushed_at
            if pushed and self._is_polled(repo) and not self._pace.is_beside_webhooks:
                await served.poll.log(self._work(repo), [push(shown.default_branch, context.now)])

    def _plan(self, *, wake: bool = False) -> None:
        polled = {repo: s.poll.changed for repo, s in self._served.items() if self._is_polled(repo)}
        affordable = self._context.count_affordable_reads(self._pace.per_minute)
        pace = schedule.slow_down(self._pace, affordable)
        planned = schedule.plan(polled, pace, self._context.now, saving=self._is_saving())
        if wake and len(planned) > AT_ONCE and not self._pace.is_beside_webhooks:
            self._ranks = rank_repositories(self._context.state)
        for repo in sorted(planned, key=self._rank):
            served = self._served[repo]
            turns = planned[repo]
            if wake:
                served.again = Instant(0)
            if wake or turns != served.turns or served.wake.until is None:
                served.turns = turns
                served.wake.set()

    def _rank(self, repo: RepoId) -> int:
        """Lower ranks are read first. Only while catching up do they differ, so that no repository starves."""
        last = len(self._ranks)
        return self._ranks.get(repo, last) if self._is_behind(repo) else last

    def _is_polled(self, repo: RepoId) -> bool:
        """Not before the state has its name as listed: the former one may be another repository's by now."""
        state = self._context.state
        served = self._served.get(repo)
        if served is None or served.listed is None or not self._is_known(served.listed):
            return False
        return can_repo_change(repo, state)

    def _may_ask(self) -> bool:
        """After a sleep, the repositories are listed first."""
        context = self._context
        if not self._pace.is_beside_webhooks and self._listed_at < context.freshness.since:
            return False
        return context.now < self._listed_at + 2 * self._pace.repositories

    async def _keep_polling(self, repo: RepoId, served: _Served) -> None:
        context = self._context
        failures = 0
        while self._served.get(repo) is served:
            behind = served.is_outdated or self._is_behind(repo)
            due = max(Instant(0) if behind else served.poll.due(served.turns), served.again)
            if not (self._may_ask() and self._is_polled(repo)):
                await served.wake.wait()
            elif context.now < due:
                await served.wake.wait(due)
            elif await self._attempt(repo, partial(self._poll, repo, served)):
                failures = 0
                if context.contact.poll_failures.pop(repo, None):
                    context.freshness.notify_listeners()
            else:
                context.on_caught_up()
                served.again = Instant(
                    context.now + min(context.limits.first_retry << failures, HOUR)
                )
                failures = min(failures + 1, MAX_BACKOFF_DOUBLINGS)

    async def _poll(self, repo: RepoId, served: _Served) -> None:
        if self._reading >= AT_ONCE:
            turn = Signal(self._context.scheduler)
            self._queue.append((repo, turn))
            await turn.wait()
        else:
            self._reading += 1
        try:
            if self._may_ask() and self._is_polled(repo):
                before = served.poll.changed
                began = self._context.now
                served.is_outdated = False
                await served.poll.poll(served.turns)
                if served.poll.changed > before and served.turns.items != self._pace.active:
                    self._plan()
                if not self._pace.is_beside_webhooks:
                    self._context.freshness.note_read(repo, began)
        finally:
            if self._queue:
                first = min(self._queue, key=lambda waiting: self._rank(waiting[0]))
                self._queue.remove(first)
                first[1].set()
            else:
                self._reading -= 1

    async def _attempt(self, repo: RepoId, job: ImportJob) -> bool:
        """Whether ``job`` succeeded. After a failure, the list of repositories shows whose it is."""
        context = self._context
        try:
            await job()
        except Outage as outage:
            if self._may_ask():
                context.contact.poll_failures[repo] = str(outage)
            self._doubt()
            return False
        except Exception as error:  # noqa: BLE001 whatever it is, the other repositories go on
            if self._is_polled(repo):  # else it left meanwhile
                park_failed_work(context, error, "polling")
                context.contact.poll_failures[repo] = "a bug in ecos, see `ecos parked`"
            return False
        return True

    async def _compare(
        self, what: str, interval: Duration, compare: Callable[[RepoId], Awaitable[None]]
    ) -> None:
        """One repository after another. The order differs at each start, so that short runs reach all in the end."""
        context = self._context

        def order(repo: RepoId) -> tuple[Instant, bytes]:
            shuffled = sha256(f"{repo}/{context.active_since}".encode()).digest()
            return self._served[repo].compared.get(what, Instant(0)), shuffled

        while True:
            repos = [
                r for r in self._served if self._is_polled(r) and r not in context.state.imports
            ]
            gap = min(interval, HOUR) // max(len(repos), 1) if repos else self._pace.repositories
            await context.scheduler.sleep_until(Instant(context.now + gap))
            repo = min(filter(self._is_polled, repos), key=order, default=None)
            if repo is None or not self._may_ask() or self._is_saving():
                continue
            if order(repo)[0] + interval <= context.now + gap:
                self._served[repo].compared[what] = context.now
                await self._attempt(repo, partial(compare, repo))

    async def _follow_own_changes(self) -> None:
        """Have a repository read at once when a runner has pushed to it, or ecos has merged in it."""
        context = self._context
        changed = context.watch_state(RUNNER_DELIVERIES.of)
        context.watch_state(MERGE_REQUESTS.of, changed)
        known = list_own_changes(context.state)
        while True:
            await changed.wait()
            before = known
            known = list_own_changes(context.state)
            for repo in sorted({pull.repo for pull, _ in known - before} & self._served.keys()):
                self._served[repo].is_outdated = True
                self._served[repo].wake.set()

    async def _read_results(self) -> None:
        """One commit in each active interval, so they take at most 12 requests a minute."""
        context = self._context
        results = self._results
        while True:
            await context.scheduler.sleep_until(Instant(context.now + self._pace.active))
            if not context.state.links_of or not self._may_ask() or self._is_saving():
                continue
            polls = {repo: s.poll for repo, s in self._served.items() if self._is_polled(repo)}
            if target := results.due(context.state, polls, self._pace, context.now):
                read = partial(results.read, self._work(target.repo), polls[target.repo], target)
                await self._attempt(target.repo, read)

    async def _relations(self, repo: RepoId) -> None:
        await comparing.relations(self._work(repo), self._served[repo].pages)

    async def _deletions(self, repo: RepoId) -> None:
        """It then pauses for as long as its requests take at the rate of :data:`COMPARING`."""
        context = self._context
        began = self._context.now
        await comparing.deletions(self._work(repo))
        used = sum(at >= began for at in self._counted)
        gap = min(self._pace.deletions, HOUR) // COMPARING
        await context.scheduler.sleep_until(Instant(began + used * gap))

    async def _mark(self) -> None:
        """Log how far all lists are read, so that the next start goes on from there."""
        context = self._context
        polls = (
            self._served[repo].poll
            for repo in context.state.repositories
            if repo in self._served and can_repo_change(repo, context.state)
        )
        complete = min((poll.complete for poll in polls), default=Instant(0))
        if not self._pace.is_beside_webhooks and complete >= context.state.reconciled + HOUR:
            await context.propose(Reconciled(complete), MARK)

    def _is_saving(self) -> bool:
        while self._counted and self._counted[0] <= self._context.now - HOUR:
            self._counted.popleft()
        return len(self._counted) >= COUNTED

    def _work(self, repo: RepoId) -> RepositoryImport:
        return RepositoryImport(
            repo=repo,
            since=self._context.state.applied,
            changed=Instant(0),
            context=self._context,
            around=self._gather_dependencies,
            way=self,
        )

    async def send(self, call: Call) -> Outcome:
        outcome = await self._context.send(call, background=True)
        if isinstance(outcome, Answer) and outcome.counts and call.installation is not None:
            self._counted.append(self._context.now)
        return outcome

    async def yield_to_other_work(self) -> None:
        """What a poll finds is as urgent as a webhook."""

    async def run_all(self, *jobs: ImportJob) -> None:
        for job in jobs:
            await job()

    async def prefetch_named_repositories(
        self, home: RepositorySnapshot, texts: Iterable[str]
    ) -> None:
        """Nothing to do: the survey has found all repositories that ``texts`` may name."""

    def should_skip_refused_list(self, what: str) -> bool:
        return True


def _repositories(page: Outcome) -> list[PushedRepository]:
    listed = changes.entries(page, PushedRepository, "repositories", "repositories")
    return [repository.read for repository in listed]
