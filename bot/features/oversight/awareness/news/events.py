"""Selects what is worth a message: among the things that need the user, and the merges that have ended."""

from collections.abc import Iterable, Iterator
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import find_approval_subject
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.features.agents.runs.workflows.waiting import name_version
from bot.features.oversight.awareness.needs import Entry, NeedKind
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.orchestrator.say.audience import Audience
from bot.record.clients import PROFILE_FAULTS
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage, find_merge_request
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.model import State
from bot.work.stops import has_own_stop

TURNED_ON = "turned-on"
PLAN_FINISHED = "plan-finished"
PLAN_UNFINISHED = "plan-unfinished"
NO_CHANGE = "no-change"
MERGED = "merged"
MERGE_STOPPED = "merge-stopped"
_QUESTIONS = (AwarenessRuleId.QUESTION, AwarenessRuleId.NOT_PLANNED)


class Event(Record):
    """Something that the user should hear of. It holds no text that a person or an agent wrote."""

    kind: str
    """The rule of an entry of the brief, the cause of a stall, or one of this module's constants."""
    keys: frozenset[str]
    """The identifiers of its causes. The event is news if any of them is."""
    item: IssueId | None = None
    since: Instant | None = None
    is_fault: bool = False
    """Whether the event may end by itself, and so counts only if it lasts."""
    is_being_retried: bool = False
    """Whether an attempt is running that may show that the fault is over."""
    entry: Entry | None = None
    """The need that the event comes from. The end of a merge has none."""

    @property
    def repo(self) -> RepoId | None:
        return self.item.repo if self.item else None


def list_events(needs: Iterable[Entry], audience: Audience) -> list[Event]:
    """List the current events, whether or not the user has been told of them."""
    work = OpenWork(audience)
    events = (
        replace(event, entry=entry) for entry in _split_half_merges(needs) if (event := _convert_need(entry, work))
    )
    return [*events, *_find_ended_merges(audience)]


def _split_half_merges(needs: Iterable[Entry]) -> Iterator[Entry]:
    """Replace each half-merged plan with the reviews of its pull requests, which are news after a repair.

    The stop itself has the event of its request.
    """
    for entry in needs:
        if entry.half_merge is None:
            yield entry
            continue
        for pull in entry.half_merge.stopped:
            yield Entry(entry.key, NeedKind.REVIEW, pull, entry.since, live=entry.live)


def _convert_need(entry: Entry, work: OpenWork) -> Event | None:
    if entry.rule is NeedKind.REVIEW and entry.item:
        causes = (find_pull_cause(pull, work.model) for pull in entry.pulls or (entry.item,))
        if TurnCause.CHECKS_PENDING in causes or has_own_stop(entry.item, work.state):
            return None  # A repair may follow, or the user has ended the work themselves.
        return _convert_review(entry, work.state)
    question = find_unconfirmed_no_change(entry.item, work.state) if entry.item else None
    if entry.rule in _QUESTIONS and question and question.unchanged_in:
        if _is_review_coming(question.unchanged_in, work):
            return None  # The user confirms it there.
        return Event(NO_CHANGE, frozenset({entry.key}), entry.item, entry.since, is_fault=True)
    if entry.turns and entry.turns[0].cause is TurnCause.WORKFLOWS:
        keys = frozenset(f"workflows:{name_version(turn.item, work.state)}" for turn in entry.turns)
        plan = find_approval_subject(entry.turns[0].item, work.model)
        return Event(TurnCause.WORKFLOWS.value, keys, plan, entry.since)
    if _was_ordered_by_person(entry, work.state):
        return None
    return Event(
        kind=entry.turns[0].cause.value if entry.rule in (NeedKind.STALLED, NeedKind.REQUEST) else entry.rule.value,
        keys=frozenset({entry.key}),
        item=entry.item,
        since=entry.since,
        is_fault=entry.rule not in (*_QUESTIONS, NeedKind.BRANCH_RED, NeedKind.BRANCH_UNTESTED),
        is_being_retried=_is_being_retried(entry, work),
    )


def _is_review_coming(plan: IssueId, work: OpenWork) -> bool:
    """Return whether the shared run of ``plan`` has an open pull request, or an agent at work."""
    running = {item for item, run in AGENT_RUNS.of(work.state).items() if run.is_running}
    return any(
        item in running or (member.pull is not None and work.audience.is_open(member.pull))
        for item, member in SHARED_RUN_MEMBERS.of(work.state).items()
        if member.plan == plan
    )


def _convert_review(entry: Entry, state: State) -> Event | None:
    """Return the event for agents' work that awaits a review. GitHub itself tells of other people's pull requests."""
    assert entry.item is not None
    if entry.unfinished_count:
        keys = frozenset({f"{entry.key}:unfinished"})
        return Event(PLAN_UNFINISHED, keys, entry.item, entry.since, is_fault=True)
    keys = frozenset(
        f"review:{pull.repo}#{pull.number}:{_find_delivered_commit(pull, state)}"
        for pull in entry.pulls or (entry.item,)
        if _has_new_work_of_agent(pull, state) and not _was_reviewed(pull, state)
    )
    if entry.pulls:
        return Event(PLAN_FINISHED, keys | {entry.key}, entry.item, entry.since)
    return Event(entry.rule.value, keys, entry.item, entry.since) if keys else None


def _has_new_work_of_agent(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is an agent's, or is a person's and ends with a repair."""
    commits = (pushed.commit for _, pushed in list_commits_pushed_to_pull(pull, state))
    return is_agent_pull(pull, state) or state.head_commits.get(pull, "") in commits


def _was_reviewed(pull: IssueId, state: State) -> bool:
    """Return whether a person has asked to merge ``pull`` as it is now."""
    merge = find_merge_request(pull, state)
    return merge is not None and merge[1].stage is not MergeStage.NEW_COMMIT


def _find_delivered_commit(pull: IssueId, state: State) -> str:
    """Return the last commit with an agent's work, or the head if no runner has reported one.

    So a repair is news, and a moved pin or the user's own push is not.
    """
    results = [result for result in get_pull_tests(pull, state).results if not result.moved_from]
    return results[-1].commit if results else state.head_commits.get(pull, "")


def _was_ordered_by_person(entry: Entry, state: State) -> bool:
    turn = entry.turns[0] if entry.turns else None
    if entry.rule is NeedKind.PAUSED or (turn and turn.cause is TurnCause.PAUSED):
        pause = get_profile_account(turn.profile if turn else entry.name, state).pause
        return pause is not None and pause.cause is None
    return entry.rule is NeedKind.STOPPED


def _is_being_retried(entry: Entry, work: OpenWork) -> bool:
    """Return whether ``entry`` is a runner's fault, and an attempt that the fault would end has begun since."""
    if entry.rule is not AwarenessRuleId.RUNNER or entry.item not in work.runner_faults:
        return False
    failed = work.runner_faults[entry.item].attempt
    running = (
        run.attempts[-1]
        for item, run in AGENT_RUNS.of(work.state).items()
        if run.is_running and (failed.ending in PROFILE_FAULTS or item.repo == entry.item.repo)
    )
    return any(attempt.profile == failed.profile and attempt.token > failed.token for attempt in running)


def _find_ended_merges(audience: Audience) -> Iterator[Event]:
    """Yield an event for each request to merge in which nothing waits any more, unless a person cancelled it all."""
    for item, request in sorted(MERGE_REQUESTS.of(audience.state).items()):
        stages = {requested.stage for requested in request.pulls}
        if request.waiting_pulls or stages <= {MergeStage.CANCELLED} or not audience.can_see_item(item):
            continue
        kind = MERGED if stages == {MergeStage.MERGED} else MERGE_STOPPED
        yield Event(kind, frozenset({f"merge:{request.entry}"}), item, request.at)
