"""Polls the pull requests of each request to merge, until one of them can be merged or is stopped."""

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.pulls.merging.guards.check_guard import CHECKS_GRACE_PERIOD, MAX_WAIT_FOR_SKIPPED_CHECK
from bot.features.pulls.merging.guards.outages import (
    MAX_FAILING_TIME,
    FailureTracker,
    find_culprit,
    is_landing_overdue,
    select_called_repos,
)
from bot.features.pulls.merging.guards.stored_facts import collect_stored_facts, find_push_time
from bot.features.pulls.merging.predicting.fact_reader import FactReader
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_judging
from bot.features.pulls.merging.remote.late_updates import LateUpdateFinder
from bot.features.pulls.merging.request.candidate import (
    WAIT_FOR_GITHUB,
    AnnouncedCommit,
    Halt,
    MarkReady,
    MergeCandidate,
    Merged,
    NextMove,
    ReadyToMerge,
    UpdateBranch,
)
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME, MergeReportDue, MergeStepDue, MergeWaitChanged
from bot.features.pulls.merging.workers.write import is_merge_under_way, list_pending_merges
from bot.github.shared_reads import SharedReads
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_minute
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS
from bot.state.feature_tables.landings import LANDINGS, has_unread_landing
from bot.state.feature_tables.merge_tests import MERGE_TESTS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeNote, MergeRequest, MergeStage
from bot.state.feature_tables.pull_tests import PULL_TESTS, find_pin_stage, get_pull_tests
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State

MIN_POLL_INTERVAL_MS = 2_000
"""The time between two polls right after a request has changed."""
MAX_POLL_INTERVAL_MS = 120_000
"""The longest time between two polls. The interval grows by half while no request changes."""
_WAITS_FOR_OTHERS = (MergeCause.TURN, MergeCause.DEPENDENT_PENDING)


class MergeWatcher(FeatureWorker):
    """The worker that logs the next move of each request to merge, and that its final report is due."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(MERGE_REQUESTS.of)
        context.watch_state(PULL_TESTS.of, changed)
        context.watch_state(LANDINGS.of, changed)
        context.watch_state(MERGE_TESTS.of, changed)
        context.watch_state(BRANCH_INSPECTIONS.of, changed)
        context.watch_state(REPAIRS.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        late_updates = LateUpdateFinder()
        trackers: dict[tuple[IssueId, Index], FailureTracker] = {}
        pause = MIN_POLL_INTERVAL_MS
        while True:
            looked_at = context.now
            requests = MERGE_REQUESTS.of(context.state)
            tests = PULL_TESTS.of(context.state)
            unfinished = sorted(item for item in requests if not requests[item].is_reported)
            keys = ((item, requests[item].entry) for item in unfinished)
            trackers = {key: trackers.get(key) or FailureTracker() for key in keys}
            for (item, _), failures in trackers.items():
                try:
                    await _advance_request(item, failures, context)
                except Outage as outage:
                    _warn_of_outage(outage, context)
            is_idle = await _log_late_updates(late_updates, context) and not unfinished
            wake_at = min([Instant(context.now + pause), *_list_ends_of_grace(context.state, looked_at)])
            await changed.wait(None if is_idle else wake_at)
            has_changed = MERGE_REQUESTS.of(context.state) is not requests
            has_changed |= PULL_TESTS.of(context.state) is not tests
            pause = MIN_POLL_INTERVAL_MS if has_changed else min(pause * 3 // 2, MAX_POLL_INTERVAL_MS)


def _list_ends_of_grace(state: State, after: Instant) -> list[Instant]:
    """List when the checks of each request will have had their time to appear, if that is later than ``after``."""
    ends: list[int] = []
    for request in MERGE_REQUESTS.of(state).values():
        if request.waiting_pulls:
            ready_at = max(requested.ready_at for requested in request.pulls)
            pushed_at = max(find_push_time(requested, state) for requested in request.waiting_pulls)
            ends += (
                ready_at + CHECKS_GRACE_PERIOD,
                ready_at + MAX_WAIT_FOR_SKIPPED_CHECK,
                pushed_at + CHECKS_GRACE_PERIOD,
            )
    return [Instant(end) for end in ends if end > after]


def _warn_of_outage(outage: Outage, context: WorkerContext) -> None:
    context.contact.warn_of_failure(f"merging: {outage}", "; ecos asks again")


async def _log_late_updates(finder: LateUpdateFinder, context: WorkerContext) -> bool:
    """Log the updates of branches that no request has checked, and return whether GitHub has answered."""
    try:
        for step in await finder.fetch_steps(context.state, context.send):
            await _log_step(step, context)
    except Outage as outage:
        _warn_of_outage(outage, context)
        return False
    return True


async def _advance_request(item: IssueId, failures: FailureTracker, context: WorkerContext) -> None:
    """Log the next move of the request for ``item``, if there is one. Raises Outage."""
    state = context.state
    request = MERGE_REQUESTS.of(state).get(item)
    if request is None or context.is_upgrading or is_merge_under_way(item, state):
        return
    if not request.waiting_pulls:
        if not has_unread_landing(item, state, since=Instant(context.now - MAX_FAILING_TIME)):
            await _log_step(MergeReportDue(item), context)
        return
    # The first poll of a new base branch takes a moment, and would outdate these shared reads.
    is_landing = has_unread_landing(item, state, since=Instant(context.now - MIN_POLL_INTERVAL_MS))
    if not (is_landing or _is_other_merge_under_way(request, state)):
        await _judge_waiting_pulls(item, request, failures, context)


def _is_other_merge_under_way(request: MergeRequest, state: State) -> bool:
    """Return whether ecos is merging in a repository of ``request``, which would outdate any judgement about it."""
    repos = {requested.pull.repo for requested in request.pulls}
    return any(action.item.repo in repos and not action.is_draft for action in list_pending_merges(state))


async def _log_step(step: MergeStepDue | MergeWaitChanged | MergeReportDue, context: WorkerContext) -> None:
    cause = f"merge:{step.item.repo}/{step.item.number}@{context.state.applied_index}"
    await context.propose(Received(step), cause)
    await context.wait_for_decision(cause)


async def _judge_waiting_pulls(
    item: IssueId, request: MergeRequest, failures: FailureTracker, context: WorkerContext
) -> None:
    """Judge the waiting pull requests in order, and log the step of the first one that need not wait.

    For those before it, log what they wait for if that has changed. Raises Outage.
    """
    state = context.state
    # Only the other ledger would know of a cancellation.
    is_inherited = request.entry <= context.copied_upto or is_standing_back(state)
    is_over = is_inherited or context.now >= request.at + REQUEST_LIFETIME
    is_behind = not (is_over or _has_caught_up(item, request, context))
    limit = _build_rate_limit_note(item, request, context) if is_behind else None
    changes = _list_rate_limit_changes(item, request, limit, state)
    for change in changes:
        await _log_step(change, context)
    if is_behind or changes:
        return
    audience = Audience(state, context.words, context.pages, None, context.now)
    unread = set() if is_over else _find_unread_repos(request, audience, context)
    candidates = [MergeCandidate(request, requested, audience, context.now) for requested in request.waiting_pulls]
    candidates.sort(key=lambda candidate: failures.is_failing(candidate.requested.pull))
    reads = SharedReads(context.send, context.scheduler.run_concurrently)
    await read_ahead_for_judging(_select_next_to_merge(candidates), reads)
    merge = collect_stored_facts(request, audience, context.now)
    reader = FactReader(merge, audience, reads)
    # Drafts come first, since their checks may start only when they are ready.
    for candidate in sorted(
        candidates, key=lambda row: bool(row.requested.ready_at) or failures.is_failing(row.requested.pull)
    ):
        requested = candidate.requested
        culprit = find_culprit(requested.pull, merge, unread)
        next_move = None
        try:
            next_move = None if culprit else await reader.fetch_next_move(requested.pull)
        except Outage as outage:  # It may concern only this pull request.
            _warn_of_outage(outage, context)
            failing = select_called_repos(reads.list_failed_calls(), state.repositories, state)
            culprit = find_culprit(requested.pull, merge, failing)
        if culprit:
            next_move = await failures.judge_failure(candidate, culprit, reads)
        else:
            failures.forget(requested.pull)
        if next_move is None:  # GitHub does not answer. An earlier note still holds, and may have a request for a test.
            if requested.note is None:
                await _log_step(MergeWaitChanged(item, request.at, requested.pull, WAIT_FOR_GITHUB.note), context)
            continue
        has_new_result = get_pull_tests(requested.pull, context.state) != get_pull_tests(requested.pull, state)
        if has_new_result and next_move == Halt(MergeStage.NEW_COMMIT):
            return  # GitHub may have shown a pin that the runner has reported meanwhile. That report brings a new look.
        if is_inherited and not isinstance(next_move, Merged):
            next_move = Halt(MergeStage.MOVED)
        if not (isinstance(next_move, Halt) and next_move.is_wait):
            step = MergeStepDue(item, request.at, requested.pull, MergeStage.WAITING)
            await _log_step(_add_next_move(step, next_move, context.now), context)
            return
        if next_move.note != requested.note:
            await _log_step(MergeWaitChanged(item, request.at, requested.pull, next_move.note), context)


def _build_rate_limit_note(item: IssueId, request: MergeRequest, context: WorkerContext) -> MergeNote | None:
    """Return the note that says until when GitHub's rate limit pauses the polls that ``request`` needs, if it does."""
    repositories = context.state.repositories
    repos = {item.repo, *(requested.pull.repo for requested in request.waiting_pulls)}
    installations = {None, *(repositories[repo].installation for repo in repos if repo in repositories)}
    end = max(map(context.find_end_of_limit, installations))
    return MergeNote(MergeCause.BRANCH_UNREAD, (format_minute(end),)) if end > context.now else None


def _list_rate_limit_changes(
    item: IssueId, request: MergeRequest, limit: MergeNote | None, state: State
) -> list[MergeWaitChanged]:
    """List the steps that give the note ``limit`` to each pull request that waits only for a read, or take it away."""
    changes = []
    for requested in request.waiting_pulls:
        note = requested.note
        names_limit = note is not None and note.cause is MergeCause.BRANCH_UNREAD and bool(note.names)
        awaits_pin = find_pin_stage(requested.pull, requested.head, state) is not None
        awaits_read = note.awaits_github or note.cause is MergeCause.CHECKS_RUNNING if note else not awaits_pin
        if note != limit and (names_limit or (limit and awaits_read)):
            changes.append(MergeWaitChanged(item, request.at, requested.pull, limit))
    return changes


def _find_unread_repos(request: MergeRequest, audience: Audience, context: WorkerContext) -> set[RepoId]:
    """Find the repositories of ``request`` that polling cannot read, or whose base branch GitHub does not show."""
    repos = {requested.pull.repo for requested in request.pulls if is_landing_overdue(requested.pull, audience)}
    if context.contact.is_polling_only:
        repos |= {requested.pull.repo for requested in request.waiting_pulls} & context.contact.poll_failures.keys()
    return repos


def _select_next_to_merge(candidates: list[MergeCandidate]) -> list[MergeCandidate]:
    """Return the first candidate that nothing is known to hold, and its dependents. They get the most reads."""
    unheld = [
        candidate
        for candidate in candidates
        if 0 < candidate.requested.ready_at <= candidate.now - CHECKS_GRACE_PERIOD
        if (note := candidate.requested.note) is None or note.awaits_github or note.cause in _WAITS_FOR_OTHERS
    ]
    return unheld[:1] + [other for other in unheld[1:] if other.requested.pull in unheld[0].requested.dependents]


def _add_next_move(step: MergeStepDue, next_move: NextMove, now: Instant) -> MergeStepDue:
    match next_move:
        case Halt(stage, note):
            return replace(step, stage=stage, note=note)
        case Merged(commit):
            return replace(step, stage=MergeStage.MERGED, merge_commit=commit)
        case AnnouncedCommit(commit, merges_base):
            return replace(step, new_head=commit, merges_base=merges_base)
        case UpdateBranch():
            return replace(step, is_behind=True, judged_at=now)
        case MarkReady():
            return replace(step, is_draft=True, judged_at=now)
        case ReadyToMerge(base_commit):
            return replace(step, base_commit=base_commit, judged_at=now)


def _has_caught_up(item: IssueId, request: MergeRequest, context: WorkerContext) -> bool:
    """Return whether ecos has read what was written while it was not running, such as a cancellation or a
    dependency. A repository whose poll fails holds only what needs it, unless it has the request's thread.
    """
    repos = {requested.pull.repo for requested in request.waiting_pulls} - context.contact.poll_failures.keys()
    repos.add(item.repo)
    known_repos = [repo for repo in repos if repo in context.state.repositories]
    return not known_repos or context.has_polled_until(Instant(0), *known_repos)
