"""Records the branches of open pull requests, and follows the change of a merged one until it is done.

No commits are compared, so a squash counts like any other merge.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, IssueRef, ItemKind, ItemState
from bot.github.changes import build_pull_call
from bot.github.objects import Pull
from bot.github.port import Call, Outcome
from bot.github.pulls import Send, fetch_pull_branches
from bot.github.reader import parse_if_present
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.import_pages import PageListed
from bot.record.inbound import Inbound, ItemChange, ItemPollDue, ItemWritten
from bot.record.kind import kind
from bot.record.observed import PullHeadSeen
from bot.record.snapshots import Branches
from bot.state.events import get_item_state
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved, has_only_side_branches
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.keys import make_item_key
from bot.state.model import State

MAX_PULLS_FETCHED_PER_DECISION = 50
"""The maximum number of pull requests whose branches one decision fetches from GitHub."""


@kind("branches-seen")
class BranchesSeen(FeatureDetail):
    """The branches of the pull request ``item``, as they were fetched from GitHub for a decision."""

    item: IssueId
    branches: Branches


def record_branches(inbound: Inbound, situation: Situation) -> Decision:
    """Record the branches of pull requests that a webhook, an import or a request shows, where they have changed."""
    state = situation.known
    observed = {detail.item: detail.branches for detail in situation.observed.details.get_all(BranchesSeen)}
    if isinstance(inbound, ItemWritten) and inbound.item.kind is ItemKind.PULL_REQUEST:
        fetched = observed if _has_same_second_conflict(inbound, state) else {}
        observed = observed | dict(_list_branches_from_webhook(inbound, state)) | fetched
    if isinstance(inbound, PageListed):
        listed = {pull.item: pull.branches for pull in inbound.pulls if pull.branches}
        observed |= {pull: branches for pull, branches in listed.items() if branches.merged_at}
    to_store = {
        item: _choose_branches_to_store(item, branches, state)
        for item, branches in observed.items()
        if item in state.items
    }
    stored = BRANCHES.of(state)
    facts = tuple(
        BranchesObserved(item, branches) for item, branches in to_store.items() if branches != stored.get(item)
    )
    return Decision(facts) if facts else EMPTY_DECISION


def _choose_branches_to_store(item: IssueId, branches: Branches, state: State) -> Branches | None:
    """Return the branches to store for the pull request ``item``, or ``None`` if it needs no entry any more.

    An entry is needed while the pull request is open, or while its change is only on a side branch.
    """
    is_open = get_item_state(state, item) is ItemState.OPEN
    if branches.merged_at:
        return branches if is_open or has_only_side_branches(branches, item.repo, state) else None
    if is_open:
        return branches
    # A late webhook may show a merged pull request as open, so the stored branches stay.
    is_merged = get_item_state(state, item) is ItemState.MERGED
    return BRANCHES.of(state).get(item) if is_merged else None


def _list_branches_from_webhook(written: ItemWritten, state: State) -> Iterator[tuple[IssueId, Branches]]:
    """Yield each pull request whose branches this webhook shows or changes, with its new branches."""
    item = written.item
    stored_item = state.items.get(written.item.id)
    if (merge := _find_merged_branches(written, state)) is not None:
        yield item.id, merge
        yield from _list_carried_branches(item.id, merge, state)
        return
    is_current = stored_item is not None and stored_item.updated_at <= item.updated_at
    branches = written.branches or BRANCHES.of(state).get(item.id)
    if branches and is_current and item.state is not ItemState.MERGED:
        yield item.id, branches


def _has_same_second_conflict(written: ItemWritten, state: State) -> bool:
    """Return whether the state has another head commit or base for the same second as this webhook.

    The order of the two versions is unknown in that case.
    """
    item = written.item.id
    updated_at = written.item.updated_at
    stored_item = state.items.get(item)
    branches = BRANCHES.of(state).get(item)
    if stored_item is None or not (stored_item.is_open_pull and written.item.is_open_pull):
        return False
    if state.head_reported_at.get(item) == updated_at and written.head not in (None, state.head_commits.get(item)):
        return True
    return stored_item.updated_at == updated_at and branches is not None and written.branches not in (None, branches)


def _find_merged_branches(written: ItemWritten, state: State) -> Branches | None:
    """Return the pull request's branches if this webhook is the one that reports its merge, else ``None``.

    Later webhooks are ignored: they show the original base, and not the branch that the change has reached
    since.
    """
    item = written.item
    stored = BRANCHES.of(state).get(written.item.id)
    if item.state is not ItemState.MERGED:
        return None
    if written.branches is not None and written.change is ItemChange.CLOSED:
        return written.branches
    if stored is None or stored.merged_at:
        return None
    return written.branches or replace(stored, merged_at=written.since or item.updated_at)


def _list_carried_branches(pull: IssueId, merge: Branches, state: State) -> Iterator[tuple[IssueId, Branches]]:
    """Yield the pull requests whose changes were on the branch of ``pull`` when ``pull`` was merged.

    Each comes with updated branches that say where its change is now.
    """
    if not merge.head:
        return  # The merged branch is in a fork.
    for other, branches in BRANCHES.of(state).items():
        if other.repo == pull.repo and other != pull and (carried := branches.apply_later_merge(merge)):
            yield other, carried


def list_pulls_carried_by_merge(inbound: Inbound, state: State) -> list[IssueId]:
    """Return the earlier merged pull requests whose changes the merge in ``inbound`` carries to another branch."""
    merge = _find_merged_branches(inbound, state) if isinstance(inbound, ItemWritten) else None
    if merge is None or not isinstance(inbound, ItemWritten):
        return []
    return [pull for pull, _ in _list_carried_branches(inbound.item.id, merge, state)]


def request_lookup_of_unknown_base(item: IssueId, audience: Audience) -> ItemPollDue | None:
    """Return a request to fetch an open pull request that closes issues, if its base branch is still unknown."""
    state = audience.state
    lacks_branches = state.items[item].is_open_pull and item not in BRANCHES.of(state)
    needs_lookup = lacks_branches and item.repo not in state.imports and list_issues_closed_by(item, state)
    return ItemPollDue(item) if needs_lookup else None


async def _fetch_branches(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """Fetch the branches of the pull requests for which the inbound does not show them reliably.

    For example, GitHub's list of issues does not say into which branch a pull request was merged.
    """

    async def send(call: Call) -> Outcome:
        return (await ask_github(fetcher, (call,), request.own))[0]

    looked_up_item = request.inbound.item if isinstance(request.inbound, ItemPollDue) else None
    pulls = [
        awaited
        for awaited in request.awaited
        if awaited.item.state is ItemState.MERGED or (awaited.item.id == looked_up_item and awaited.item.is_open_pull)
    ]
    details: list[FeatureDetail] = []
    written = request.inbound
    if isinstance(written, ItemWritten) and _has_same_second_conflict(written, request.state):
        details += await _fetch_current_head_and_branches(written, request, send)
    for awaited in pulls[:MAX_PULLS_FETCHED_PER_DECISION]:
        ref = IssueRef(awaited.repository, awaited.item.id.number)
        if (branches := await fetch_pull_branches(send, awaited.installation, ref)) is not None:
            details.append(BranchesSeen(awaited.item.id, branches))
            request.wanted.update(map(make_item_key, list_issues_closed_by(awaited.item.id, request.state)))
    return tuple(details), ()


async def _fetch_current_head_and_branches(
    written: ItemWritten, request: GatherRequest, send: Send
) -> list[FeatureDetail]:
    """Fetch the pull request's current head commit and branches, to settle a conflict between two webhooks."""
    repository = written.source.repository
    item = written.item.id
    if repository is None or request.own is None:
        return []
    call = build_pull_call(request.own, IssueRef(repository.name, item.number))
    pull = parse_if_present(await send(call), Pull, "a pull request")
    if pull is None or pull.merged_at:
        return []  # If it was merged, the webhook of the merge reports its branches.
    head = [PullHeadSeen(pull.head.sha)] if pull.head and pull.head.sha else []
    return [*head, *([BranchesSeen(item, branches)] if (branches := pull.extract_branches()) else ())]


NEEDS = DecisionNeeds(
    lambda inbound, state: map(make_item_key, list_pulls_carried_by_merge(inbound, state)), ask=_fetch_branches
)
