"""Records which pull requests agents made, and the stances of reviewers with triage access."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import CommentId, Instant, IssueId, ItemKind, Permission
from bot.features.agents.claims.inbounds import ClaimDue, WorkCalled
from bot.features.agents.claims.of_repairs.counting import build_count_facts, reset_count_for_request
from bot.features.agents.claims.of_repairs.facts import ConflictSeen, RecountDue, RepairNoted
from bot.features.agents.repairs.script_reruns import give_revert_to_agents
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.comment import split_comment_id
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemPollDue, ItemWritten, ReviewDismissed
from bot.record.snapshots import Actor, ItemSnapshot, ReviewStance
from bot.state.feature_tables.agents import find_agent_by_bot_login, is_registered_bot
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, find_closing_items, list_issues_closed_by
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import (
    REPAIRS,
    RepairReason,
    RepairState,
    Request,
    add_conflict,
    find_profile_that_opened,
    get_repair_state,
    is_open_same_repo_pull,
)
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.keys import make_item_key
from bot.state.model import State


def track_repairs(inbound: Inbound, situation: Situation) -> Decision:
    """Update the repair records of the pull requests that ``inbound`` affects: their maker, reviews and conflicts."""
    state = situation.known
    facts = list[Fact]()
    for pull in _list_affected_pulls(inbound, state):
        before = get_repair_state(pull, state)
        if not _may_be_from_own_branch(state.items[pull], state):
            if pull in REPAIRS.of(state) and not state.items[pull].is_open_pull:
                facts.append(RepairNoted(pull, None))
            continue
        lacks_maker = not before.maker and is_open_same_repo_pull(pull, state)
        after = replace(before, maker=find_pull_maker(pull, state)) if lacks_maker else before
        after = _apply_inbound_to_repair(after, inbound, situation)
        if after.maker and _has_new_change_request_from_person(before, after):
            if reviewer := after.requests[-1].by:
                facts += give_revert_to_agents(find_issue_for_repair(pull, state), reviewer, state)
            facts += build_count_facts(reset_count_for_request(after), pull, state)
        elif after != before:
            facts.append(RepairNoted(pull, after))
    if isinstance(inbound, ConflictSeen):
        return Decision((*facts, TerminalCommandAnswered(())))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _has_new_change_request_from_person(before: RepairState, after: RepairState) -> bool:
    earlier_keys = {request.key for request in before.requests}
    reviews = (request for request in after.requests if request.flaw is RepairReason.CHANGES)
    return any(request.key not in earlier_keys and not request.by_agent for request in reviews)


def _may_be_from_own_branch(pull: ItemSnapshot, state: State) -> bool:
    """Return whether ``pull`` is open and not known to come from a fork.

    An unknown branch is accepted, since a review may arrive before the webhook that names the branch.
    """
    branches = BRANCHES.of(state).get(pull.id)
    return pull.is_open_pull and (branches is None or bool(branches.head))


def _list_affected_pulls(inbound: Inbound, state: State) -> list[IssueId]:
    match inbound:
        case CommentWritten() | ItemWritten():
            is_pull = inbound.item.kind is ItemKind.PULL_REQUEST
            pulls = [inbound.item.id] if is_pull else []
        case ReviewDismissed() | ItemPollDue() | ConflictSeen() | RecountDue():
            pulls = [inbound.item]
        case ClaimDue() | WorkCalled():
            pulls = [*find_closing_items(inbound.item, state)]
        case _:
            return []
    return [pull for pull in pulls if pull in state.items]


def record_pull_maker(pull: IssueId, state: State) -> Iterator[Fact]:
    """Yield the fact that records which agent opened ``pull``, if that has become known."""
    repair = get_repair_state(pull, state)
    lacks_maker = is_open_same_repo_pull(pull, state) and not repair.maker
    if lacks_maker and (maker := find_pull_maker(pull, state)):
        yield RepairNoted(pull, replace(repair, maker=maker))


def find_pull_maker(pull: IssueId, state: State) -> str:
    """Return the name of the agent that opened ``pull``, or an empty string if none did.

    An agent opens it with its bot account, or with its user's account while it holds an issue that ``pull``
    closes. A runner may open it in the name of any person, and tells ecos which pull request it opened.
    """
    author = state.items[pull].author
    created_at = state.items[pull].created_at
    if is_registered_bot(author, pull.repo, state) and (agent := find_agent_by_bot_login(author.login, state)):
        return agent.name
    for item in sorted(list_issues_closed_by(pull, state)):
        if profile := find_profile_that_opened(pull, item, state):
            return profile
    claims = (CLAIMS.of(state).get(item) for item in sorted(list_issues_closed_by(pull, state)))
    holders = (claim.holder for claim in claims if claim and claim.holder.agent and claim.was_made_by_time(created_at))
    return next((holder.agent for holder in holders if holder.has_login(author.login)), "")


def _apply_inbound_to_repair(repair: RepairState, inbound: Inbound, situation: Situation) -> RepairState:
    """Return ``repair`` updated with the merge conflict, review, dismissal or push that ``inbound`` reports."""
    match inbound:
        case ConflictSeen(pull_id, commit) if commit == situation.known.head_commits.get(pull_id):
            return add_conflict(repair, commit, situation.now)
        case ReviewDismissed(_, _, review, reviewer):
            return _apply_stance(repair, reviewer, review, ReviewStance.DISMISSED)
        case CommentWritten(item=pull, comment=review, stance=ReviewStance() as stance):
            state = situation.known
            reviewer = review.author
            repo = pull.id.repo
            has_rights = situation.get_permission(reviewer.id, repo).is_at_least(Permission.TRIAGE)
            if not (has_rights or is_registered_bot(reviewer, repo, state)):
                return repair
            with_stance = _apply_stance(repair, reviewer, review.id, stance)
            if with_stance is repair or stance is not ReviewStance.CHANGES_REQUESTED:
                return with_stance
            written_at = review.created_at
            key = f"review:{review.id}"
            heads = _list_heads_not_answering_review(pull.id, inbound.commit, written_at, state)
            request = Request(
                key=key,
                at=situation.now,
                heads=heads,
                reviewer=reviewer.id,
                review=review.id,
                written=written_at,
                by_agent=reviewer.bot,
                login=reviewer.login,
                by=reviewer,
                text=review.body,
            )
            return replace(with_stance, requests=(*with_stance.requests, request))
        case ItemWritten(item=pull, head=str(head)):
            requests = (
                _add_head_if_pushed_before_review(earlier_request, head, pull.updated_at)
                for earlier_request in repair.requests
            )
            return replace(repair, requests=tuple(requests))
        case _:
            return repair


def _add_head_if_pushed_before_review(request: Request, head: str, pushed_at: Instant) -> Request:
    """Return ``request`` with ``head`` among the commits that do not answer it, if that was pushed before the review.

    A commit that existed by the second of the review does not answer it, even if ecos learns of the commit
    later.
    """
    if request.heads and pushed_at <= request.written:
        return replace(request, heads=tuple(sorted({*request.heads, head})))
    return request


def _rank_stance(review: CommentId, stance: ReviewStance) -> int:
    """Return a number that orders the stances of one reviewer, since webhooks arrive in any order.

    A later review wins, and a dismissal wins over the review that it dismisses.
    """
    return 2 * split_comment_id(review)[1] + (stance is ReviewStance.DISMISSED)


def _apply_stance(repair: RepairState, reviewer: Actor, review: CommentId, stance: ReviewStance) -> RepairState:
    """Return ``repair`` with the reviewer's new stance, and without that reviewer's earlier request for changes.

    If the same or a newer stance is already known, ``repair`` itself is returned.
    """
    ranks = dict(repair.stances)
    rank = _rank_stance(review, stance)
    if ranks.get(reviewer.id, 0) >= rank:
        return repair
    approvers = {*repair.approvers} - {reviewer.id}
    if stance is ReviewStance.APPROVED and not reviewer.bot:
        approvers.add(reviewer.id)
    return replace(
        repair,
        approvers=tuple(sorted(approvers)),
        stances=tuple(sorted((ranks | {reviewer.id: rank}).items())),
        requests=tuple(request for request in repair.requests if request.reviewer != reviewer.id),
    )


def _list_heads_not_answering_review(
    pull: IssueId, reviewed_commit: str | None, written_at: Instant, state: State
) -> tuple[str, ...]:
    """Return the head commits at which a review's request for changes counts as still unanswered.

    The result is empty while a repair is running, since the push of a repair that began before the review
    does not answer it. Any other push after ``written_at`` does.
    """
    item = find_issue_for_repair(pull, state)
    if item and (claim := CLAIMS.of(state).get(item)) and claim.is_repairing:
        return ()
    if reviewed_commit and state.head_reported_at.get(pull, 0) > written_at:
        return (reviewed_commit,)
    return tuple(sorted({head for head in (reviewed_commit, state.head_commits.get(pull)) if head}))


def list_repair_read_keys(pull: IssueId, state: State) -> Iterator[str]:
    """Return the state keys that a decision about the repair of ``pull`` reads."""
    return map(make_item_key, (pull, *list_issues_closed_by(pull, state), *list_pull_members(pull, state)))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    for pull in _list_affected_pulls(inbound, state):
        yield from list_repair_read_keys(pull, state)


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    """Yield the person who took a stance on a pull request that may be an agent's, to have their permission
    fetched.
    """
    if isinstance(inbound, CommentWritten) and inbound.stance:
        reviewer = inbound.comment.author
        pull = state.items.get(inbound.item.id)
        may_be_own = _may_be_from_own_branch(inbound.item, state) or (pull and _may_be_from_own_branch(pull, state))
        if reviewer.login and not reviewer.bot and may_be_own:
            yield reviewer


NEEDS = DecisionNeeds(_list_read_keys, _list_users_to_authorize)
