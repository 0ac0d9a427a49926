"""Runs the polling in several coroutines.

There is one for each repository, one for the list of repositories, one for CI results, and two that compare
relations and look for deletions. One more has a repository read at once after a runner's push or a merge.

The list of repositories also shows whether GitHub can be reached. While it cannot, nothing else is asked.
"""

from collections.abc import Awaitable, Callable
from functools import partial
from hashlib import sha256

from msgspec import Struct, field

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, Duration, InstallationId, Instant, IssueId, RepoId
from bot.features.upkeep.polling import comparing, schedule
from bot.features.upkeep.polling.ci_results import CiResultPoll
from bot.features.upkeep.polling.own_changes import find_repository_of_item_change, list_own_changes
from bot.features.upkeep.polling.pacing import PollPacing
from bot.features.upkeep.polling.repository import POLL_CAUSE_PREFIX, RepositoryPoll
from bot.features.upkeep.polling.slots import MAX_CONCURRENT_POLLS, PollSlots
from bot.features.upkeep.polling.urgency import rank_repositories
from bot.features.upkeep.polling.webhooks import build_push_webhook
from bot.github import changes, listing, reader
from bot.github.changes import PushedRepository
from bot.github.objects import to_instant
from bot.github.port import Call, Outcome
from bot.github.reader import NotOffered
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.admission import (
    filter_ecosystem_installations,
    get_repository_selection,
    list_kept_repositories,
)
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.freshness import can_repo_change
from bot.orchestrator.runtime.limits import PollingSettings
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.repository_import import ImportTask, RepositoryImport
from bot.orchestrator.sync.survey import has_same_listed_fields
from bot.record.payload import WebhookDeliveriesReconciled
from bot.record.policy import is_selected
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.imports import SCANS
from bot.state.pending import is_beyond_clock_skew

POLLING_BEGAN_KEY = f"{POLL_CAUSE_PREFIX}began"
"""The key of the log entry that says when polling first started."""
POLLING_PROGRESS_KEY = f"{POLL_CAUSE_PREFIX}complete"
"""The key of the log entries that say up to when all changes are in the log."""
DELETION_CHECK_REQUESTS_PER_HOUR = 150
"""The requests per hour that the daily search for deletions may use."""
MAX_WAIT_FOR_ITEM = Duration(20_000)
"""How long work waits for the poll that reads its item. After that, it goes on with what is stored."""


class _PolledRepository(Struct):
    """The poller's bookkeeping for one repository."""

    poll: RepositoryPoll
    wake: WakeSignal
    """The signal that is set when the repository may be due earlier than it was."""
    poll_schedule: schedule.PollSchedule
    listed: PushedRepository | None = None
    """The repository as GitHub's last list showed it, or ``None`` if it was not in that list."""
    again: Instant = Instant(0)
    """When to retry after a failure."""
    is_outdated: bool = False
    """Whether ecos knows of a change that came after the repository's last poll began."""
    awaited_items: dict[WakeSignal, int] = field(default_factory=dict)
    """The numbers of the items that the next poll fetches, by the signal of the work that waits for each."""
    pages: comparing.PageCache = field(default_factory=dict)
    compared: dict[str, Instant] = field(default_factory=dict)
    """When each kind of comparison was last made."""


class Poller(FeatureWorker):
    """The worker that polls all served repositories."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._repositories: dict[RepoId, _PolledRepository] = {}
        self._last_listing: object = None
        self._listed_at = Instant(0)
        """When GitHub last listed the repositories, or 0 while that fails."""
        self._polling_began_at = Instant(0)
        self._resume_from = Instant(0)
        self._pacing = PollPacing(context)
        self._slots = PollSlots(context.scheduler, self._get_poll_rank)
        self._ranks: dict[RepoId, int] = {}
        self._relist_signal = WakeSignal(context.scheduler)
        self._ci_poll = CiResultPoll()

    @property
    def _pace(self) -> PollingSettings:
        assert self._context.limits.polling is not None, "it runs only then"
        return self._context.limits.polling

    def get_oldest_poll_times(self) -> tuple[Instant, Instant]:
        """Return the time since which the repositories and all their issues were listed, and since which all
        else was read.
        """
        polls = [served.poll for repo, served in self._repositories.items() if self._can_poll(repo)]
        issues_read_since = min((self._listed_at, *(poll.items_polled_at for poll in polls)))
        other_poll_times = (*(poll.other_lists_polled_at for poll in polls), *self._ci_poll.list_poll_times())
        return issues_read_since, min((issues_read_since, *other_poll_times))

    async def run(self) -> None:
        context = self._context
        if context.limits.polling is None:
            return
        if not self._polling_began_at:
            await self._start_polling()
        failures = 0
        while True:
            try:
                await self._refresh_repository_list()
            except Outage as outage:
                self._record_outage(outage)
                pause = min(context.limits.compute_backoff(failures), self._pace.retry)
                failures += 1
                await context.scheduler.sleep_until(Instant(context.now + pause))
                continue
            failures = 0
            await self._log_progress()
            await self._relist_signal.wait(Instant(context.now + self._pace.repositories))

    async def _start_polling(self) -> None:
        """Work out from when on changes must be read, and start the coroutines that poll.

        After a scan, the import reads what has changed since. Beside webhooks, the last day is looked at
        again.
        """
        context = self._context
        pace = self._pace
        if not context.history.find_entries_by_key(POLLING_BEGAN_KEY):
            scanned = SCANS.of(context.state) and not pace.is_beside_webhooks
            upto = context.now if scanned else context.state.reconciled_until
            await context.propose(WebhookDeliveriesReconciled(upto), POLLING_BEGAN_KEY)
        began = context.history.find_entries_by_key(POLLING_BEGAN_KEY)[0].entry.recorded_at
        began = min(began, context.now)
        self._polling_began_at = Instant(began - began % 1_000)  # GitHub's times are whole seconds
        logged_until = context.state.reconciled_until
        logged_until = self._polling_began_at if is_beyond_clock_skew(logged_until, context.now) else logged_until
        self._resume_from = Instant(logged_until - pace.overlap)
        if pace.is_beside_webhooks:
            self._resume_from = Instant(max(self._polling_began_at, min(logged_until, context.now - pace.deletions)))
            await context.scheduler.sleep_until(Instant(context.now + pace.wait))
        else:  # This entry tells `ecos doctor` that ecos last ran by polling.
            await context.propose(WebhookDeliveriesReconciled(context.state.reconciled_until), POLLING_PROGRESS_KEY)
        for repo in sorted(self._list_served_repositories()):
            self._add_repository(repo, self._resume_from)
        context.contact.request_check = self._request_outage_check
        context.contact.get_poll_times = self._get_poll_times
        context.watch_state(lambda state: state.repositories, self._relist_signal)
        context.scheduler.start(self._run_comparison_loop("relations", pace.relations, self._compare_relations))
        context.scheduler.start(self._run_comparison_loop("deletions", pace.deletions, self._detect_deletions))
        if not pace.is_beside_webhooks:
            context.contact.is_paused = lambda: not self._may_send_requests()
            context.contact.request_poll = self._request_poll
            context.contact.read_item = self._read_item
            context.contact.on_write = self._activate_written_repository
            context.watch_state(lambda _: context.active_since, self._relist_signal)
            context.scheduler.start(self._run_ci_poll_loop())
            context.scheduler.start(self._poll_after_own_changes())

    async def _refresh_repository_list(self) -> None:
        """Fetch the list of repositories, have the survey log what changed in it, and schedule the polls."""
        context = self._context
        listed = dict[RepoId, PushedRepository]()
        call = reader.build_installations_call()
        parse_installations = reader.read_installations
        installations = filter_ecosystem_installations(
            await listing.fetch_all_pages(self._pacing.send, call, parse_installations), context.state
        )
        is_first = self._last_listing is None
        missing = self._list_served_repositories()
        for installation in installations:
            call = reader.build_installation_repositories_call(installation.id)
            try:
                reachable = await listing.fetch_all_pages(self._pacing.send, call, _parse_repository_page)
            except NotOffered:  # the survey reports that
                missing = {
                    repo: installation_id
                    for repo, installation_id in missing.items()
                    if installation_id != installation.id
                }
                continue
            selection = get_repository_selection(context.state.policy, installation.id)
            kept = list_kept_repositories(context.state)
            listed |= {
                repository.id: repository
                for repository in reachable
                if is_selected(selection, repository.to_candidate(kept))
            }
        summary = (installations, {repo: repository.to_snapshot() for repo, repository in listed.items()})
        differs = missing.keys() - listed.keys() or not all(map(self._matches_state, listed.values()))
        # A difference does not count right after a change of the state, since the list may lag behind that.
        is_regular_check = context.now >= self._listed_at + self._pace.repositories
        if self._last_listing not in (None, summary) or (differs and is_regular_check and context.has_surveyed):
            context.request_survey()
        was_paused = not self._may_send_requests()
        self._last_listing = summary
        context.record_github_answer()
        if was_paused and not self._pace.is_beside_webhooks:
            context.freshness.mark_all_stale()
        self._listed_at = context.now
        await self._apply_repository_list(listed, is_first=is_first)
        self._reschedule_polls(wake=was_paused)

    def _needs_catch_up(self, repo: RepoId) -> bool:
        """Return whether ``repo`` has not been read since the last start, sleep or outage. Beside webhooks,
        this is never so.
        """
        return not (self._pace.is_beside_webhooks or self._context.freshness.is_read(repo))

    def _list_served_repositories(self) -> dict[RepoId, InstallationId]:
        """Return the repositories that the state serves and that are not out of reach, each with its installation."""
        return {
            repo: repository.installation
            for repo, repository in self._context.state.repositories.items()
            if repository.installation and not repository.is_out_of_reach
        }

    def _matches_state(self, listed: PushedRepository) -> bool:
        """Return whether the state serves a repository and has it just as GitHub ``listed`` it."""
        repository = self._context.state.repositories.get(RepoId(listed.id))
        if repository is None or repository.installation is None or repository.is_out_of_reach:
            return False
        return has_same_listed_fields(repository.snapshot, listed.to_snapshot())

    def _record_outage(self, outage: Outage) -> None:
        """Record that GitHub cannot be reached, which pauses all polls until the repositories are listed again."""
        self._context.contact.record_outage(str(outage), self._context.now)
        self._listed_at = Instant(0)

    def _request_outage_check(self) -> None:
        """Have the repositories listed again after a failed call, which shows whether there is an outage."""
        if self._listed_at and self._context.now >= self._listed_at + self._pace.active:
            self._relist_signal.set()

    def _get_poll_times(self) -> dict[RepoId, Instant]:
        """Return when the issues of each polled repository were last read."""
        return {
            repo: served.poll.items_polled_at for repo, served in self._repositories.items() if self._can_poll(repo)
        }

    def _add_repository(self, repo: RepoId, since: Instant) -> _PolledRepository:
        """Start polling ``repo`` for the changes from ``since`` on."""
        poll = RepositoryPoll(partial(self._make_import, repo), self._pace, since, self._polling_began_at)
        poll_schedule = schedule.PollSchedule(self._pace.quiet, self._pace.quiet_others)
        served = self._repositories[repo] = _PolledRepository(poll, WakeSignal(self._context.scheduler), poll_schedule)
        self._context.scheduler.start(self._run_poll_loop(repo, served))
        return served

    async def _apply_repository_list(self, listed: dict[RepoId, PushedRepository], *, is_first: bool) -> None:
        """Start and stop polling repositories according to GitHub's list, and log the pushes that the list shows.

        A repository that is not listed keeps how far it was read, until the survey has removed it.
        """
        context = self._context
        in_state = self._list_served_repositories()
        for repo in sorted(self._repositories.keys() - listed.keys()):
            context.freshness.note_unlisted(repo)
            if repo in in_state:
                self._repositories[repo].listed = None
                context.contact.poll_failures[repo] = "GitHub does not list it"
            else:
                self._repositories.pop(repo).wake.set()
                context.contact.poll_failures.pop(repo, None)
        for repo, listed_repository in listed.items():
            if (served := self._repositories.get(repo)) is None:
                since = self._resume_from if is_first else Instant(context.now - self._pace.overlap)
                repository = context.state.repositories.get(repo)
                if repository is not None and repository.absence is not None:
                    since = min(since, Instant(repository.absence.read_until - self._pace.overlap))
                served = self._add_repository(repo, since)
                served.listed = listed_repository
            before = served.listed
            served.listed = listed_repository
            served.poll.default_branch = listed_repository.default_branch
            if listed_repository.archived:
                context.contact.poll_failures.pop(repo, None)
            if listed_repository.pushed_at is not None:
                served.poll.changed_at = max(served.poll.changed_at, to_instant(listed_repository.pushed_at))
            was_pushed = not is_first if before is None else before.pushed_at != listed_repository.pushed_at
            if was_pushed and self._can_poll(repo) and not self._pace.is_beside_webhooks:
                await served.poll.log_webhooks(
                    self._make_import(repo), [build_push_webhook(listed_repository.default_branch, context.now)]
                )

    def _reschedule_polls(self, *, wake: bool = False) -> None:
        """Compute a new schedule for each repository. With ``wake``, also cancel all backoffs and wake all
        repositories.
        """
        changed_at = {
            repo: served.poll.changed_at for repo, served in self._repositories.items() if self._can_poll(repo)
        }
        affordable = self._context.count_affordable_reads(self._pace.per_minute)
        pace = schedule.limit_request_rate(self._pace, affordable)
        schedules = schedule.compute_poll_schedules(
            changed_at, pace, self._context.now, is_saving_requests=self._pacing.is_budget_spent()
        )
        if wake and len(schedules) > MAX_CONCURRENT_POLLS and not self._pace.is_beside_webhooks:
            self._ranks = rank_repositories(self._context.state)
        for repo in sorted(schedules, key=self._get_poll_rank):
            served = self._repositories[repo]
            poll_schedule = schedules[repo]
            if wake:
                served.again = Instant(0)
            if wake or poll_schedule != served.poll_schedule or served.wake.until is None:
                served.poll_schedule = poll_schedule
                served.wake.set()

    def _get_poll_rank(self, repo: RepoId) -> int:
        """Return the rank of ``repo`` among the waiting polls. Lower ranks are read first.

        Ranks differ only while catching up, so that no repository starves.
        """
        last = len(self._ranks)
        return self._ranks.get(repo, last) if self._needs_catch_up(repo) else last

    def _can_poll(self, repo: RepoId) -> bool:
        """Return whether ``repo`` is to be polled: it can change, and the state has it just as GitHub listed it.

        It is not polled before the state has its listed name, since its former name may be another
        repository's by now.
        """
        state = self._context.state
        served = self._repositories.get(repo)
        if served is None or served.listed is None or not self._matches_state(served.listed):
            return False
        return can_repo_change(repo, state)

    def _may_send_requests(self) -> bool:
        """Return whether the repositories were listed recently enough for polls to go on.

        After a sleep, the repositories are listed first.
        """
        context = self._context
        if not self._pace.is_beside_webhooks and self._listed_at < context.freshness.since:
            return False
        return context.now < self._listed_at + 2 * self._pace.repositories

    async def _run_poll_loop(self, repo: RepoId, served: _PolledRepository) -> None:
        """Poll one repository whenever it is due, with backoff after failures, until it is removed."""
        context = self._context
        failures = 0
        while self._repositories.get(repo) is served:
            is_behind = served.is_outdated or self._needs_catch_up(repo)
            due_at = max(
                Instant(0) if is_behind else served.poll.compute_next_poll_time(served.poll_schedule), served.again
            )
            if not (self._may_send_requests() and self._can_poll(repo)):
                await served.wake.wait()
            elif context.now < due_at:
                await served.wake.wait(due_at)
            elif await self._try_task(repo, partial(self._poll_in_turn, repo, served)):
                failures = 0
                if context.contact.poll_failures.pop(repo, None):
                    context.freshness.notify_listeners()
            else:
                context.on_caught_up()
                pause = compute_backoff(context.limits.first_retry, failures, HOUR)
                served.again = Instant(context.now + pause)
                failures += 1

    async def _poll_in_turn(self, repo: RepoId, served: _PolledRepository) -> None:
        """Poll one repository once, after waiting until fewer than ``MAX_CONCURRENT_POLLS`` others are being read."""
        await self._slots.acquire(repo)
        try:
            if self._may_send_requests() and self._can_poll(repo):
                changed_before = served.poll.changed_at
                started_at = self._context.now
                served.is_outdated = False
                awaited_items = dict(served.awaited_items)
                await served.poll.poll(served.poll_schedule, sorted({*awaited_items.values()}))
                for signal in awaited_items:
                    signal.set()
                if served.poll.changed_at > changed_before and served.poll_schedule.items != self._pace.active:
                    self._reschedule_polls()
                if not self._pace.is_beside_webhooks:
                    self._context.freshness.note_read(repo, started_at)
        finally:
            self._slots.release()

    async def _try_task(self, repo: RepoId, task: ImportTask) -> bool:
        """Run ``task`` for ``repo``, record a failure, and return whether it succeeded.

        After a failure, the list of repositories shows whether GitHub or only this repository is affected.
        """
        context = self._context
        try:
            await task()
        except Outage as outage:
            if self._may_send_requests():
                context.contact.poll_failures[repo] = str(outage)
            self._request_outage_check()
            return False
        except Exception as error:  # noqa: BLE001 whatever it is, the other repositories go on
            if self._can_poll(repo):  # else it left meanwhile
                park_failed_work(context, error, "polling")
                context.contact.poll_failures[repo] = "a bug in ecos, see `ecos parked`"
            return False
        return True

    async def _run_comparison_loop(
        self, comparison_name: str, interval: Duration, compare: Callable[[RepoId], Awaitable[None]]
    ) -> None:
        """Run ``compare`` for one repository after another, for each about once per ``interval``.

        The order differs at each start, so that all repositories are reached in the end even if ecos runs
        only briefly.
        """
        context = self._context

        def get_sort_key(repo: RepoId) -> tuple[Instant, bytes]:
            shuffled = sha256(f"{repo}/{context.active_since}".encode()).digest()
            return self._repositories[repo].compared.get(comparison_name, Instant(0)), shuffled

        while True:
            repos = [repo for repo in self._repositories if self._can_poll(repo) and repo not in context.state.imports]
            gap = min(interval, HOUR) // max(len(repos), 1) if repos else self._pace.repositories
            await context.scheduler.sleep_until(Instant(context.now + gap))
            repo = min(filter(self._can_poll, repos), key=get_sort_key, default=None)
            if repo is None or not self._may_send_requests() or self._pacing.is_budget_spent():
                continue
            if get_sort_key(repo)[0] + interval <= context.now + gap:
                self._repositories[repo].compared[comparison_name] = context.now
                await self._try_task(repo, partial(compare, repo))

    def _activate_written_repository(self, write: Call) -> None:
        """Count a repository as changed now, if ecos has just filed, closed or merged an item there with ``write``.

        The repository becomes active, as its next slow poll would make it. So the change is found even if
        GitHub's list shows it late, and the limits on active repositories and on requests still hold.
        """
        name = find_repository_of_item_change(write)
        if name is None:
            return
        for repo, served in self._repositories.items():
            repository = self._context.state.repositories.get(repo)
            if repository is not None and repository.snapshot.name == name:
                served.poll.changed_at = max(served.poll.changed_at, self._context.now)
                if served.poll_schedule.items != self._pace.active:
                    self._reschedule_polls()

    async def _poll_after_own_changes(self) -> None:
        """Have a repository read at once when a runner has pushed to it, or ecos has merged in it."""
        context = self._context
        changed = context.watch_state(PUSHED_COMMITS.of)
        context.watch_state(MERGE_REQUESTS.of, changed)
        own_changes = list_own_changes(context.state)
        while True:
            await changed.wait()
            before = own_changes
            own_changes = list_own_changes(context.state)
            for repo in sorted({pull.repo for pull, _ in own_changes - before}):
                self._request_poll(repo)

    def _request_poll(self, repo: RepoId) -> None:
        """Have ``repo`` read at once, if it is polled."""
        if served := self._repositories.get(repo):
            served.is_outdated = True
            served.wake.set()

    async def _read_item(self, item: IssueId) -> None:
        """Have ``item`` and its repository read at once, and wait until their changes are in the state."""
        context = self._context
        served = self._repositories.get(item.repo)
        if served is None:
            return
        signal = WakeSignal(context.scheduler)
        served.awaited_items[signal] = item.number
        self._request_poll(item.repo)
        try:
            await signal.wait(Instant(context.now + MAX_WAIT_FOR_ITEM))
        finally:
            del served.awaited_items[signal]
        for cause, waiting in [*context.state.waiting_causes.items()]:
            if waiting.repo == item.repo and cause.startswith(POLL_CAUSE_PREFIX):
                await context.wait_for_decision(cause)

    async def _run_ci_poll_loop(self) -> None:
        """Read the CI results of one commit in each active interval, which takes at most 12 requests a minute."""
        context = self._context
        ci_poll = self._ci_poll
        while True:
            await context.scheduler.sleep_until(Instant(context.now + self._pace.active))
            if not context.state.links_of or not self._may_send_requests() or self._pacing.is_budget_spent():
                continue
            polls = {repo: served.poll for repo, served in self._repositories.items() if self._can_poll(repo)}
            if target := ci_poll.pick_next_commit(context.state, polls, self._pace, context.now):
                task = partial(ci_poll.poll_commit, self._make_import(target.repo), polls[target.repo], target)
                await self._try_task(target.repo, task)

    async def _compare_relations(self, repo: RepoId) -> None:
        await comparing.compare_relations(self._make_import(repo), self._repositories[repo].pages)

    async def _detect_deletions(self, repo: RepoId) -> None:
        """Look for deleted items and comments in ``repo``, and then pause.

        The pause lasts as long as the requests would take at the rate of
        :data:`DELETION_CHECK_REQUESTS_PER_HOUR`.
        """
        context = self._context
        started_at = self._context.now
        await comparing.detect_deletions(self._make_import(repo))
        request_count = self._pacing.count_requests_since(started_at)
        gap = min(self._pace.deletions, HOUR) // DELETION_CHECK_REQUESTS_PER_HOUR
        await context.scheduler.sleep_until(Instant(started_at + request_count * gap))

    async def _log_progress(self) -> None:
        """Log how far all lists have been read, so that the next start goes on from there."""
        context = self._context
        polls = (
            self._repositories[repo].poll
            for repo in context.state.repositories
            if repo in self._repositories and can_repo_change(repo, context.state)
        )
        complete_until = min((poll.complete_until for poll in polls), default=Instant(0))
        if not self._pace.is_beside_webhooks and complete_until >= context.state.reconciled_until + HOUR:
            await context.propose(WebhookDeliveriesReconciled(complete_until), POLLING_PROGRESS_KEY)

    def _make_import(self, repo: RepoId) -> RepositoryImport:
        """Return the ``RepositoryImport`` through which a poll of ``repo`` reaches GitHub and the log."""
        return RepositoryImport(
            repo=repo,
            since=self._context.state.applied_index,
            changed=Instant(0),
            context=self._context,
            around=self._gather_dependencies,
            way=self._pacing,
        )


def _parse_repository_page(page: Outcome) -> list[PushedRepository]:
    listed = changes.parse_entries(page, PushedRepository, "repositories", "repositories")
    return [repository.read for repository in listed]
