"""Finds the events of agents' work, and the thread on GitHub in which each is told. Pure."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.asked_work import find_asked_work
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.awareness.needs import Entry, NeedKind, collect_needs
from bot.features.oversight.awareness.news.events import Event, list_events
from bot.features.oversight.awareness.ranking import list_need_signals
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import find_login_to_mention
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MergeCause, MergeStage, find_merge_request
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.status import WorkModel

_KINDS_WITH_OWN_COMMENT = (
    AwarenessRuleId.QUESTION,
    AwarenessRuleId.NOT_PLANNED,
    NeedKind.PROPOSAL,
    TurnCause.WORKFLOWS,
    TurnCause.UNTAKEN_JOB,
    TurnCause.NOT_ALLOWED,
)
_KINDS_IN_MERGE_REPORT = (AwarenessRuleId.OLD_PIN, NeedKind.BRANCH_UNTESTED, NeedKind.PIN)


def list_thread_events(threads: Mapping[IssueId, IssueId], audience: Audience, live: LiveFacts) -> list[Event]:
    """List the events at the keys of ``threads``. The ``item`` of each is the thread to tell it in.

    ``audience`` must see everything, since hidden work decides too whose turn it is.
    """
    needs = collect_needs(list_need_signals(threads, audience), audience, live, threads)
    needs = [entry for entry in needs if entry.rule is not NeedKind.ROLL_UP_REFUSED]  # Its thread takes no comment.
    needs = [part for entry in needs for part in _split_stall_by_plan(entry, threads)]
    needs = [part for entry in needs for part in _split_off_hidden_pulls(entry, audience.state)]
    return [
        replace(event, item=threads[event.item])
        for event in list_events(needs, audience)
        if event.entry and event.item and event.item in threads and event.kind not in _KINDS_WITH_OWN_COMMENT
    ]


def is_told_elsewhere(entry: Entry, state: State) -> bool:
    """Return whether a question or the final report of a merge tells of ``entry``, or is going to."""
    assert entry.item is not None
    if entry.rule is AwarenessRuleId.UNREPAIRED:
        return find_open_question(entry.item, state) is not None
    merge = find_merge_request(entry.item, state)
    if merge is None:
        return False
    request, requested = merge
    if entry.rule is NeedKind.BRANCH_RED:
        causes = {other.note.cause for other in request.pulls if other.note}
        return MergeCause.BRANCH_RED in causes
    return entry.rule in _KINDS_IN_MERGE_REPORT and requested.stage not in (MergeStage.WAITING, MergeStage.NEW_COMMIT)


def map_items_to_threads(work: WorkModel, live: LiveFacts) -> dict[IssueId, IssueId]:
    """Map the work that somebody gave to agents, its pull requests and its blockers to their threads."""
    state = work.state
    runs = AGENT_RUNS.of(state)
    asked = find_asked_work(work, live.runners)
    merged = {issue for issue, run in runs.items() if run.pull in LANDINGS.of(state)}
    given = [item for item in sorted(asked | merged) if find_login_to_mention(item, state, work)]
    threads = {item: _find_thread(item, asked, work) for item in given}
    for issue in given:
        closing_pull = find_closing_pull(issue, state)
        own_pull = runs[issue].pull if issue in runs else None
        pull = closing_pull.id if closing_pull else own_pull
        if pull and pull in state.items and may_readers_know(state, pull.repo, threads[issue].repo):
            threads[pull] = threads[issue]
    waiting = [item for item in given if item in asked]
    for item in waiting:
        for blocker in sorted(asked.intersection(work.list_awaited_items(item)) - threads.keys()):
            if may_readers_know(state, blocker.repo, threads[item].repo):
                threads[blocker] = threads[item]
                waiting.append(blocker)
    return threads


def _find_thread(item: IssueId, asked: set[IssueId], work: WorkModel) -> IssueId:
    """Return the plan of ``item``. A plan, and an item that its plan's readers may not know, has its own thread."""
    if work.find_child_work_items(item):
        return item
    plans = asked & {*work.find_containing_items(item)}
    return min((plan for plan in plans if may_readers_know(work.state, item.repo, plan.repo)), default=item)


def _split_off_hidden_pulls(entry: Entry, state: State) -> Iterator[Entry]:
    """Give each pull request that its plan's thread can neither show nor merge a review of its own."""
    plan = entry.item
    shown = tuple(pull for pull in entry.pulls if plan and may_readers_know(state, pull.repo, plan.repo))
    if shown or not entry.pulls:
        yield replace(entry, pulls=shown)
    hidden = (pull for pull in entry.pulls if pull not in shown)
    yield from (Entry(entry.key, NeedKind.REVIEW, pull, entry.since, live=entry.live) for pull in hidden)


def _split_stall_by_plan(entry: Entry, threads: Mapping[IssueId, IssueId]) -> Iterator[Entry]:
    """Give each plan that a stall holds up an entry of its own. The issues without a plan share one."""
    if entry.rule not in (NeedKind.STALLED, NeedKind.REQUEST):
        yield entry
        return
    turns_by_plan = defaultdict[IssueId | None, list[Turn]](list)
    for turn in entry.turns:
        thread = threads[turn.item]
        turns_by_plan[None if thread == turn.item else thread].append(turn)
    for plan, turns in turns_by_plan.items():
        key = f"{entry.key}:{plan.repo}#{plan.number}" if plan else entry.key
        yield replace(entry, key=key, item=turns[0].item, turns=tuple(turns))
