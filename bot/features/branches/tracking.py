"""Keeps the branches of open pull requests, and follows the change of a merged one to the default branch.

No commits are compared, so a squash counts as any other merge does.
"""

from collections.abc import Iterator

from bot.frozen import replace
from bot.github.changes import pull_call
from bot.github.objects import Pull
from bot.github.port import Call, Outcome
from bot.github.pulls import Send, branches_of
from bot.github.reader import if_present
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.detail import Detail
from bot.record.inbound import Inbound, ItemChange, ItemWritten, LookDue
from bot.record.kind import kind
from bot.record.listed import PageListed
from bot.record.observed import HeadSeen
from bot.record.snapshots import Branches
from bot.state.events import get_item_state
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.fold.facts import Fold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, IssueRef, ItemKind, ItemState

MOST_ASKED = 50
"""The most pull requests whose branches one decision fetches."""


@kind("branches-seen")
class BranchesSeen(Detail):
    item: IssueId
    branches: Branches


def observed(inbound: Inbound, situation: Situation) -> Decision:
    state = situation.known
    seen = {one.item: one.branches for one in situation.observed.details.get_all(BranchesSeen)}
    if isinstance(inbound, ItemWritten) and inbound.item.kind is ItemKind.PULL_REQUEST:
        fetched = seen if _is_contradicted(inbound, state) else {}
        seen = seen | dict(_shown(inbound, state)) | fetched
    if isinstance(inbound, PageListed):
        listed = {pull.item: pull.branches for pull in inbound.pulls if pull.branches}
        seen |= {pull: branches for pull, branches in listed.items() if branches.merged_at}
    kept = {item: _kept(item, one, state) for item, one in seen.items() if item in state.items}
    rows = BRANCHES.of(state)
    facts = tuple(
        BranchesObserved(item, one) for item, one in kept.items() if one != rows.get(item)
    )
    return Decision(facts) if facts else EMPTY_DECISION


def _kept(item: IssueId, branches: Branches, state: State) -> Branches | None:
    is_open = get_item_state(state, item) is ItemState.OPEN
    if branches.merged_at:
        return branches if branches.base or is_open else None
    if is_open:
        return branches
    # A late webhook may show a merged pull request as open, so the stored branches stay.
    is_merged = get_item_state(state, item) is ItemState.MERGED
    return BRANCHES.of(state).get(item) if is_merged else None


def _shown(written: ItemWritten, state: State) -> Iterator[tuple[IssueId, Branches]]:
    item = written.item
    known = state.items.get(written.item.id)
    if (merge := _merge(written, state)) is not None:
        yield item.id, merge
        yield from _carried(item.id, merge, state)
        return
    current = known is not None and known.updated_at <= item.updated_at
    branches = written.branches or BRANCHES.of(state).get(item.id)
    if branches and current and item.state is not ItemState.MERGED:
        yield item.id, branches


def _is_contradicted(written: ItemWritten, state: State) -> bool:
    """Whether another commit or base is known from the same second, so that the order is unknown."""
    item = written.item.id
    at = written.item.updated_at
    known = state.items.get(item)
    branches = BRANCHES.of(state).get(item)
    if known is None or not (known.is_open_pull and written.item.is_open_pull):
        return False
    if state.headed.get(item) == at and written.head not in (None, state.heads.get(item)):
        return True
    return (
        known.updated_at == at and branches is not None and written.branches not in (None, branches)
    )


def _merge(written: ItemWritten, state: State) -> Branches | None:
    """The branches, if this webhook reports the merge. Later ones show the original base, not the change's place."""
    item = written.item
    known = BRANCHES.of(state).get(written.item.id)
    if item.state is not ItemState.MERGED:
        return None
    if written.branches is not None and written.change is ItemChange.CLOSED:
        return written.branches
    if known is None or known.merged_at:
        return None
    return written.branches or replace(known, merged_at=written.since or item.updated_at)


def _carried(pull: IssueId, merge: Branches, state: State) -> Iterator[tuple[IssueId, Branches]]:
    """The pull requests whose changes were on the branch of ``pull`` when that was merged, and where they are now."""
    if not merge.head:
        return  # The merged branch is in a fork.
    for other, branches in BRANCHES.of(state).items():
        if (
            other.repo == pull.repo
            and other != pull
            and (carried := branches.apply_later_merge(merge))
        ):
            yield other, carried


def carried_by(inbound: Inbound, state: State) -> list[IssueId]:
    merge = _merge(inbound, state) if isinstance(inbound, ItemWritten) else None
    if merge is None or not isinstance(inbound, ItemWritten):
        return []
    return [one for one, _ in _carried(inbound.item.id, merge, state)]


def unknown(item: IssueId, audience: Audience) -> LookDue | None:
    """A lookup for an open pull request that closes issues, if its base is still unknown."""
    state = audience.state
    lacks = state.items[item].is_open_pull and item not in BRANCHES.of(state)
    needed = lacks and item.repo not in state.imports and list_issues_closed_by(item, state)
    return LookDue(item) if needed else None


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """A list of issues does not say into which branch a pull request was merged."""

    async def send(call: Call) -> Outcome:
        return (await ask_github(asking, (call,), asked.own))[0]

    due = asked.inbound.item if isinstance(asked.inbound, LookDue) else None
    pulls = [
        one
        for one in asked.awaited
        if one.item.state is ItemState.MERGED or (one.item.id == due and one.item.is_open_pull)
    ]
    found: list[Detail] = []
    written = asked.inbound
    if isinstance(written, ItemWritten) and _is_contradicted(written, asked.state):
        found += await _as_it_is(written, asked, send)
    for one in pulls[:MOST_ASKED]:
        ref = IssueRef(one.repository, one.item.id.number)
        if (branches := await branches_of(send, one.installation, ref)) is not None:
            found.append(BranchesSeen(one.item.id, branches))
            asked.wanted.update(map(make_item_key, list_issues_closed_by(one.item.id, asked.state)))
    return tuple(found), ()


async def _as_it_is(written: ItemWritten, asked: GatherRequest, send: Send) -> list[Detail]:
    home = written.source.repository
    item = written.item.id
    if home is None or asked.own is None:
        return []
    call = pull_call(asked.own, IssueRef(home.name, item.number))
    pull = if_present(await send(call), Pull, "a pull request")
    if pull is None or pull.merged_at:
        return []  # If it was merged, the webhook of the merge reports its branches.
    head = [HeadSeen(pull.head.sha)] if pull.head and pull.head.sha else []
    return [*head, *([BranchesSeen(item, one)] if (one := pull.branches()) else ())]


def _fold(branch: State, fact: BranchesObserved, index: Index, now: Instant) -> None:
    if fact.branches is None:
        BRANCHES.drop(branch, fact.item, index)
    else:
        BRANCHES.put(branch, fact.item, fact.branches, index)


def _sentence(fact: BranchesObserved, log: LogFormatter) -> str:
    name = log.format_item(fact.item)
    branches = fact.branches
    if branches is None:
        return f"{name} waits on no branch any more"
    where = "a side branch" if branches.base else "the default branch"
    return f"{name} is {'merged' if branches.merged_at else 'to be merged'} into {where}"


FOLD = Fold(BranchesObserved, _fold)
SENTENCE = LogDescription(BranchesObserved, _sentence)
NEEDS = DecisionNeeds(
    lambda inbound, state: map(make_item_key, carried_by(inbound, state)), ask=_ask
)
