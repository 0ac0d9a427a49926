"""Handles GitHub's requests about checks: "re-run", the buttons of a check, and changes of merge queues.

GitHub names no pull request for a check on a fork, so pull requests are also found by their newest commit.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.features.pulls.checks.commands import (
    WAIVE_PERMISSION,
    build_waiver_fact,
    build_withdrawal_facts,
    list_waiver_read_keys,
)
from bot.features.pulls.checks.facts import MERGE_QUEUE_ENTRIES, CheckWanted, QueueChanged
from bot.features.pulls.checks.rendering import UNWAIVE_BUTTON, WAIVE_BUTTON
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import Fact
from bot.record.inbound import Actor, CheckRerunOrActionRequested, Inbound, ItemWritten, MergeGroupChanged
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.state import keys
from bot.state.model import State


def find_pulls_at_commit(repo: RepoId, commit: str, state: State) -> list[IssueId]:
    """Return the open pull requests of ``repo`` whose head is ``commit``, or that a merge queue tests as ``commit``."""
    heads = (item for item, head in state.head_commits.items() if head == commit)
    queued = (item for item, group in MERGE_QUEUE_ENTRIES.of(state).items() if group.commit == commit)
    return sorted({item for item in (*heads, *queued) if item.repo == repo})


def list_queued_pulls_up_to(item: IssueId, state: State) -> list[IssueId]:
    """Return the pull requests that a merge queue merges up to and including ``item``, in the order of the queue."""
    by_commit = {
        group.commit: (pull, group.base)
        for pull, group in MERGE_QUEUE_ENTRIES.of(state).items()
        if pull.repo == item.repo
    }
    commit = MERGE_QUEUE_ENTRIES.of(state)[item].commit
    pulls: list[IssueId] = []
    while commit in by_commit:
        pull, commit = by_commit.pop(commit)
        pulls.insert(0, pull)
    return pulls


def find_pulls_sharing_check(items: set[IssueId], state: State) -> set[IssueId]:
    """Return the other pull requests whose checks also cover one of ``items``.

    They have the same head commit as that item, or are behind it in a merge queue.
    """
    commits = {state.head_commits[item] for item in items if item in state.head_commits}
    same_head = {item for item, head in state.head_commits.items() if head in commits} if commits else set()
    behind = {
        item for item in MERGE_QUEUE_ENTRIES.of(state) if not items.isdisjoint(list_queued_pulls_up_to(item, state))
    }
    return (same_head | behind) - items


def list_closing_pulls(issue: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the pull requests that close ``issue``."""
    for link in state.links_of.get(issue, ()):
        if link.relation is Relation.CLOSES and link.target == issue:
            yield link.source


def handle_check_request(inbound: Inbound, situation: Situation) -> Decision:
    """Turn a request from GitHub (a re-run, a button, or a change of a merge queue) into facts."""
    match inbound:
        case MergeGroupChanged(_, pull, commit, base, present):
            return Decision((QueueChanged(pull, commit, base, present),))
        case CheckRerunOrActionRequested(source) if source.repository is not None:
            pulls = _find_requested_pulls(inbound, source.repository.id, situation.known)
            return _handle_button_or_rerun(inbound, pulls, situation)
        case _:
            return EMPTY_DECISION


def _handle_button_or_rerun(
    inbound: CheckRerunOrActionRequested, pulls: list[IssueId], situation: Situation
) -> Decision:
    """Waive or unwaive if such a button was pressed, and have the checks of ``pulls`` written again in any case."""
    sender = inbound.source.sender
    facts: list[Fact] = []
    refused = []
    for item in pulls:
        right = situation.get_permission(sender.id, item.repo)
        provenance = Provenance(sender.id, sender.login, right)
        if inbound.button in (WAIVE_BUTTON, UNWAIVE_BUTTON) and not right.is_at_least(WAIVE_PERMISSION):
            refused.append(item)
        elif inbound.button == WAIVE_BUTTON:
            facts.append(build_waiver_fact(item, provenance, situation.now, situation.known))
        elif inbound.button == UNWAIVE_BUTTON:
            facts += build_withdrawal_facts(item, provenance, situation.known)
    facts += map(CheckWanted, pulls)
    needed_permission = WAIVE_PERMISSION.name.lower()
    refusal = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "waive", needed_permission)
    return Decision(tuple(facts), tuple(Reply(item, (refusal,)) for item in refused))


def _find_requested_pulls(inbound: CheckRerunOrActionRequested, repo: RepoId, state: State) -> list[IssueId]:
    """Return the pull requests that a request for a check is about: those that it names, and those at its commit."""
    named = {IssueId(repo, number) for number in inbound.pulls}
    open_pulls = {item for item in named if item in state.head_commits}
    return sorted(open_pulls.union(find_pulls_at_commit(repo, inbound.commit, state)))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys that a decision needs to update the checks which ``inbound`` affects.

    They are the keys of the pull requests that a request is about, of the issues that wait for the inbound's
    item and that a pull request closes, and of the pull requests that share a check with one that may change.
    """
    match inbound:
        case CheckRerunOrActionRequested(source) if source.repository is not None:
            for pull in _find_requested_pulls(inbound, source.repository.id, state):
                yield keys.make_item_key(pull)
                yield from list_waiver_read_keys(pull, state)
        case ItemWritten(item=written, head=str(head)):
            yield from map(keys.make_item_key, find_pulls_at_commit(written.id.repo, head, state))
        case _:
            pass
    lane = get_ordering_item(inbound)
    if lane is None or not (
        lane in state.links_of or lane in state.head_commits or lane in MERGE_QUEUE_ENTRIES.of(state)
    ):
        return
    changed = {lane, *list_closing_pulls(lane, state)}
    for link in state.links_of.get(lane, ()):
        if link.relation is Relation.DEPENDS_ON:
            closers = {*list_closing_pulls(link.source, state)}
            changed |= {link.source, *closers}
            if closers:
                yield keys.make_item_key(link.source)
    for item in find_pulls_sharing_check(changed, state):
        commit = state.head_commits.get(item, "")
        queued_ahead = list_queued_pulls_up_to(item, state) if item in MERGE_QUEUE_ENTRIES.of(state) else ()
        yield from map(keys.make_item_key, (item, *find_pulls_at_commit(item.repo, commit, state), *queued_ahead))


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    """Yield the user who pressed the button to waive or unwaive, since their permission must be fetched."""
    if isinstance(inbound, CheckRerunOrActionRequested) and inbound.button in (WAIVE_BUTTON, UNWAIVE_BUTTON):
        yield inbound.source.sender


NEEDS = DecisionNeeds(_list_read_keys, _list_users_to_authorize)
