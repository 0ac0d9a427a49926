"""Notes which pull requests agents made, and the verdicts of reviewers with triage rights."""

from collections.abc import Iterator

from bot.features.claims.inbounds import ClaimDue, WorkCalled
from bot.features.claims.repairs.counting import count_from_request, store_count
from bot.features.claims.repairs.facts import ConflictSeen, RecountDue, RepairNoted
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.comment import split_comment_id
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemWritten, LookDue, ReviewDismissed
from bot.record.snapshots import Actor, ItemSnapshot, Verdict
from bot.state.feature_tables.agents import find_agent_by_bot_login, is_registered_bot
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, find_closing_items, list_issues_closed_by
from bot.state.feature_tables.joint_runs import list_pull_members
from bot.state.feature_tables.repairs import (
    REPAIRS,
    Flaw,
    RepairState,
    Request,
    find_issue_for_repair,
    get_repair_state,
    is_open_same_repo_pull,
)
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import CommentId, Instant, IssueId, ItemKind, Permission

CLOCK_SKEW = 60_000
"""Milliseconds by which GitHub's clock may be behind."""


def noticed(inbound: Inbound, situation: Situation) -> Decision:
    state = situation.known
    facts = list[Fact]()
    for pull in _pulls(inbound, state):
        before = get_repair_state(pull, state)
        if not _may_be_own(state.items[pull], state):
            if pull in REPAIRS.of(state) and not state.items[pull].is_open_pull:
                facts.append(RepairNoted(pull, None))
            continue
        unnamed = not before.maker and is_open_same_repo_pull(pull, state)
        after = replace(before, maker=maker_of(pull, state)) if unnamed else before
        after = _reviewed(after, inbound, situation)
        if _has_new_request_of_person(before, after):
            facts += store_count(count_from_request(after), pull, state)
        elif after != before:
            facts.append(RepairNoted(pull, after))
    if isinstance(inbound, ConflictSeen):
        return Decision((*facts, OperatorAnswered(())))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _has_new_request_of_person(before: RepairState, after: RepairState) -> bool:
    known = {request.key for request in before.requests}
    reviews = (request for request in after.requests if request.flaw is Flaw.CHANGES)
    return any(request.key not in known and not request.by_agent for request in reviews)


def _may_be_own(pull: ItemSnapshot, state: State) -> bool:
    """A review may arrive before the webhook that names the branch."""
    branches = BRANCHES.of(state).get(pull.id)
    return pull.is_open_pull and (branches is None or bool(branches.head))


def _pulls(inbound: Inbound, state: State) -> list[IssueId]:
    match inbound:
        case CommentWritten() | ItemWritten():
            is_pull = inbound.item.kind is ItemKind.PULL_REQUEST
            pulls = [inbound.item.id] if is_pull else []
        case ReviewDismissed() | LookDue() | ConflictSeen() | RecountDue():
            pulls = [inbound.item]
        case ClaimDue() | WorkCalled():
            pulls = [*find_closing_items(inbound.item, state)]
        case _:
            return []
    return [pull for pull in pulls if pull in state.items]


def maker_of(pull: IssueId, state: State) -> str:
    """The agent whose account opened ``pull``: its bot's, or its user's while it held an issue that this closes.

    A runner opens it as any person, and names it.
    """
    author = state.items[pull].author
    created = state.items[pull].created_at
    if is_registered_bot(author, pull.repo, state) and (
        agent := find_agent_by_bot_login(author.login, state)
    ):
        return agent.name
    for item in sorted(list_issues_closed_by(pull, state)):
        run = AGENT_RUNS.of(state).get(item)
        if run and run.pull == pull and run.began - CLOCK_SKEW <= created:
            return run.attempts[-1].profile
    claims = (CLAIMS.of(state).get(item) for item in sorted(list_issues_closed_by(pull, state)))
    holders = (
        claim.holder
        for claim in claims
        if claim and claim.holder.agent and claim.was_made_by_time(created)
    )
    return next((holder.agent for holder in holders if holder.has_login(author.login)), "")


def _reviewed(repair: RepairState, inbound: Inbound, situation: Situation) -> RepairState:
    match inbound:
        case ConflictSeen(pull_id, commit) if commit == situation.known.heads.get(pull_id):
            conflict = Request(f"{Flaw.CONFLICTS}:{commit}", situation.now, (commit,))
            others = (request for request in repair.requests if request.flaw is not Flaw.CONFLICTS)
            return replace(repair, requests=(*others, conflict))
        case ReviewDismissed(_, _, review, reviewer):
            return _judged(repair, reviewer, review, Verdict.DISMISSED)
        case CommentWritten(item=pull, comment=review, verdict=Verdict() as verdict):
            state = situation.known
            reviewer = review.author
            repo = pull.id.repo
            has_rights = situation.get_permission(reviewer.id, repo).is_at_least(Permission.TRIAGE)
            if not (has_rights or is_registered_bot(reviewer, repo, state)):
                return repair
            judged = _judged(repair, reviewer, review.id, verdict)
            if judged is repair or verdict is not Verdict.CHANGES_REQUESTED:
                return judged
            at = review.created_at
            key = f"review:{review.id}"
            heads = _heads(pull.id, inbound.commit, at, state)
            request = Request(
                key=key,
                at=situation.now,
                heads=heads,
                reviewer=reviewer.id,
                review=review.id,
                written=at,
                by_agent=reviewer.bot,
            )
            return replace(judged, requests=(*judged.requests, request))
        case ItemWritten(item=pull, head=str(head)):
            requests = (_outlasting(one, head, pull.updated_at) for one in repair.requests)
            return replace(repair, requests=tuple(requests))
        case _:
            return repair


def _outlasting(request: Request, head: str, pushed: Instant) -> Request:
    """A commit that was there by the second of a review does not answer it, even if ecos learns of it later."""
    if request.heads and pushed <= request.written:
        return replace(request, heads=tuple(sorted({*request.heads, head})))
    return request


def _rank(review: CommentId, verdict: Verdict) -> int:
    """Webhooks come in any order: a later review wins, and a dismissal wins over its review."""
    return 2 * split_comment_id(review)[1] + (verdict is Verdict.DISMISSED)


def _judged(
    repair: RepairState, reviewer: Actor, review: CommentId, verdict: Verdict
) -> RepairState:
    """Without the reviewer's earlier request; ``repair`` itself if a newer verdict is known."""
    ranks = dict(repair.verdicts)
    rank = _rank(review, verdict)
    if ranks.get(reviewer.id, 0) >= rank:
        return repair
    approvers = {*repair.approvers} - {reviewer.id}
    if verdict is Verdict.APPROVED and not reviewer.bot:
        approvers.add(reviewer.id)
    return replace(
        repair,
        approvers=tuple(sorted(approvers)),
        verdicts=tuple(sorted((ranks | {reviewer.id: rank}).items())),
        requests=tuple(request for request in repair.requests if request.reviewer != reviewer.id),
    )


def _heads(pull: IssueId, reviewed: str | None, at: Instant, state: State) -> tuple[str, ...]:
    """The push of a repair that began before the review does not answer it. Any other push after ``at`` does."""
    item = find_issue_for_repair(pull, state)
    if item and (claim := CLAIMS.of(state).get(item)) and claim.is_repairing:
        return ()
    if reviewed and state.headed.get(pull, 0) > at:
        return (reviewed,)
    return tuple(sorted({head for head in (reviewed, state.heads.get(pull)) if head}))


def around(pull: IssueId, state: State) -> Iterator[str]:
    """The keys that a decision about the repair of ``pull`` reads."""
    return map(
        make_item_key, (pull, *list_issues_closed_by(pull, state), *list_pull_members(pull, state))
    )


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    for pull in _pulls(inbound, state):
        yield from around(pull, state)


def _people(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, CommentWritten) and inbound.verdict:
        reviewer = inbound.comment.author
        pull = state.items.get(inbound.item.id)
        own = _may_be_own(inbound.item, state) or (pull and _may_be_own(pull, state))
        if reviewer.login and not reviewer.bot and own:
            yield reviewer


NEEDS = DecisionNeeds(_keys, _people)
