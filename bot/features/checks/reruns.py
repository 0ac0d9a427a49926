"""Answers GitHub's requests: "re-run", the buttons of a check, and merge queues.

GitHub names no pull request for a check on a fork, so they are found by their newest commit.
"""

from collections.abc import Iterator

from bot.features.checks.commands import RIGHT, reads, waived, withdrawn
from bot.features.checks.facts import QUEUED, CheckWanted, QueueChanged
from bot.features.checks.verdict import UNWAIVE, WAIVE
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import Fact
from bot.record.inbound import Actor, CheckAsked, Inbound, ItemWritten, MergeGroupChanged
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.state import keys
from bot.state.model import State
from bot.vocabulary import IssueId, Relation, RepoId


def on_commit(repo: RepoId, commit: str, state: State) -> list[IssueId]:
    """The open pull requests of ``repo`` whose head is ``commit``, or that a merge queue tests as ``commit``."""
    heads = (item for item, head in state.heads.items() if head == commit)
    queued = (item for item, group in QUEUED.of(state).items() if group.commit == commit)
    return sorted({item for item in (*heads, *queued) if item.repo == repo})


def merging(item: IssueId, state: State) -> list[IssueId]:
    """The pull requests that a merge queue merges up to ``item``, in their order."""
    by_commit = {
        group.commit: (one, group.base)
        for one, group in QUEUED.of(state).items()
        if one.repo == item.repo
    }
    commit = QUEUED.of(state)[item].commit
    found: list[IssueId] = []
    while commit in by_commit:
        one, commit = by_commit.pop(commit)
        found.insert(0, one)
    return found


def beside(items: set[IssueId], state: State) -> set[IssueId]:
    """The pull requests whose checks also cover one of ``items``: they have the same head commit, or are behind it in a
    merge queue.
    """
    commits = {state.heads[item] for item in items if item in state.heads}
    same = {item for item, head in state.heads.items() if head in commits} if commits else set()
    behind = {item for item in QUEUED.of(state) if not items.isdisjoint(merging(item, state))}
    return (same | behind) - items


def closing(issue: IssueId, state: State) -> Iterator[IssueId]:
    """The pull requests that close ``issue``."""
    for link in state.links_of.get(issue, ()):
        if link.relation is Relation.CLOSES and link.target == issue:
            yield link.source


def asked(inbound: Inbound, situation: Situation) -> Decision:
    """Turn a request from GitHub into facts."""
    match inbound:
        case MergeGroupChanged(_, pull, commit, base, present):
            return Decision((QueueChanged(pull, commit, base, present),))
        case CheckAsked(source) if source.repository is not None:
            pulls = _pulls(inbound, source.repository.id, situation.known)
            return _pressed(inbound, pulls, situation)
        case _:
            return EMPTY_DECISION


def _pressed(inbound: CheckAsked, pulls: list[IssueId], situation: Situation) -> Decision:
    sender = inbound.source.sender
    facts: list[Fact] = []
    refused = []
    for item in pulls:
        right = situation.get_permission(sender.id, item.repo)
        by = Provenance(sender.id, sender.login, right)
        if inbound.button in (WAIVE, UNWAIVE) and not right.is_at_least(RIGHT):
            refused.append(item)
        elif inbound.button == WAIVE:
            facts.append(waived(item, by, situation.now, situation.known))
        elif inbound.button == UNWAIVE:
            facts += withdrawn(item, by, situation.known)
    facts += map(CheckWanted, pulls)
    needed = RIGHT.name.lower()
    note = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "waive", needed)
    return Decision(tuple(facts), tuple(Reply(item, (note,)) for item in refused))


def _pulls(inbound: CheckAsked, repo: RepoId, state: State) -> list[IssueId]:
    named = {IssueId(repo, number) for number in inbound.pulls}
    known = {item for item in named if item in state.heads}
    return sorted(known.union(on_commit(repo, inbound.commit, state)))


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    """The pull requests that a request is about, the issues that wait for the item and that a pull request closes, and
    the pull requests that share a check with one that may change.
    """
    match inbound:
        case CheckAsked(source) if source.repository is not None:
            for pull in _pulls(inbound, source.repository.id, state):
                yield keys.make_item_key(pull)
                yield from reads(pull, state)
        case ItemWritten(item=written, head=str(head)):
            yield from map(keys.make_item_key, on_commit(written.id.repo, head, state))
        case _:
            pass
    lane = get_ordering_item(inbound)
    if lane is None or not (
        lane in state.links_of or lane in state.heads or lane in QUEUED.of(state)
    ):
        return
    changed = {lane, *closing(lane, state)}
    for link in state.links_of.get(lane, ()):
        if link.relation is Relation.DEPENDS_ON:
            closers = {*closing(link.source, state)}
            changed |= {link.source, *closers}
            if closers:
                yield keys.make_item_key(link.source)
    for item in beside(changed, state):
        commit = state.heads.get(item, "")
        before = merging(item, state) if item in QUEUED.of(state) else ()
        yield from map(keys.make_item_key, (item, *on_commit(item.repo, commit, state), *before))


def _people(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, CheckAsked) and inbound.button in (WAIVE, UNWAIVE):
        yield inbound.source.sender


NEEDS = DecisionNeeds(_keys, _people)
