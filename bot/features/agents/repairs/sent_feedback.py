"""Turns the remarks that a person sends from the review page into requests for a repair."""

from collections.abc import Iterator

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, Permission
from bot.features.agents.repairs.admission import admit_request, list_request_read_keys
from bot.features.agents.repairs.feedback_comments import PostFeedback
from bot.features.agents.repairs.messages import RepairRefused
from bot.features.agents.repairs.persons_pulls import PushRefused, find_request_obstacle, gather_sighting
from bot.features.agents.repairs.plan_feedback import FEEDBACK_KEY_PREFIX
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.consent import ConsentGiven
from bot.state.feature_tables.repair_causes import takes_feedback
from bot.state.feature_tables.repairs import LinePlace, RepairInstruction, Request, get_repair_state, is_persons_pull
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.model import State


class SentFeedback(Record):
    words: Span
    place: LinePlace | None
    issue: IssueId | None
    """The issue whose work it is about, or None for the whole pull request."""
    thread: IssueId | None
    """Where to post it, or None if GitHub gets it in another way."""


@kind("remarks-submitted")
class FeedbackSubmitted(FeatureInbound):
    """A person sends remarks on the pull request ``item``. They are one event, so that no repair begins between two."""

    item: IssueId
    by: Actor
    remarks: tuple[SentFeedback, ...]
    renewed_keys: tuple[str, ...] = ()
    """The open requests that the person makes again, since their repair may have been stopped or given up."""

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} sent feedback on {log.format_item(self.item)}"


def decide_feedback(inbound: Inbound, situation: Situation) -> Decision:
    """Record a request for each remark, as ``/ecos repair`` would, and post the remarks on GitHub."""
    if not isinstance(inbound, FeedbackSubmitted):
        return EMPTY_DECISION
    pull = inbound.item
    if refusal := _find_refusal(inbound, situation):
        return Decision((TerminalCommandAnswered((refusal,)),))
    renewed = _list_renewed_requests(inbound, situation.known)
    requests = [replace(request, written=situation.now) for request in renewed]
    requests += _build_requests(inbound, situation)
    facts: list[Fact] = []
    messages: list[Message] = []
    for issue in dict.fromkeys(request.issue for request in requests):
        repair = get_repair_state(pull, situation.known)
        of_issue = (request for request in requests if request.issue == issue)
        kept = (old for old in repair.requests if old.issue != issue or old not in renewed)
        repair = replace(repair, requests=(*kept, *of_issue))
        answer = admit_request(pull, repair, situation, login=inbound.by.login, readers=pull.repo)
        facts += answer.facts
        messages += filter(None, [answer.message])
        situation = situation.with_facts_applied(answer.facts)
    facts.append(ConsentGiven(pull, inbound.by))
    posts = tuple(
        PostFeedback(feedback.thread, inbound.by.login, feedback.words, feedback.place, feedback.issue)
        for feedback in inbound.remarks
        if feedback.thread
    )
    return Decision((*facts, TerminalCommandAnswered(tuple(messages))), posts)


def _find_refusal(inbound: FeedbackSubmitted, situation: Situation) -> Message | None:
    right = build_submitter_provenance(inbound.by, inbound.item.repo, situation).right
    if not right.is_at_least(Permission.TRIAGE):
        return MistakeNoted(MistakeKind.NOT_PERMITTED, None, "repair", "triage")
    if is_persons_pull(inbound.item, situation.known):
        obstacle = find_request_obstacle(inbound.item, right, situation)
        return PushRefused(inbound.item, obstacle) if obstacle else None
    return None if takes_feedback(inbound.item, situation.known) else RepairRefused(inbound.item)


def _list_renewed_requests(inbound: FeedbackSubmitted, state: State) -> list[Request]:
    requests = get_repair_state(inbound.item, state).requests
    return [request for request in requests if request.key in inbound.renewed_keys]


def _build_requests(inbound: FeedbackSubmitted, situation: Situation) -> list[Request]:
    requests = []
    for position, feedback in enumerate(inbound.remarks):
        is_shared = feedback.issue and find_joined_pull(feedback.issue, situation.known) == inbound.item
        request = Request(
            key=f"{FEEDBACK_KEY_PREFIX}{situation.cause}:{position}",
            at=situation.now,
            written=situation.now,
            wish=RepairInstruction(ClaimHolder(login=inbound.by.login), feedback.words, feedback.place),
            issue=feedback.issue if is_shared else None,
            by=inbound.by,
            thread=feedback.thread,
            allows_push=is_persons_pull(inbound.item, situation.known),
        )
        requests.append(request)
    return requests


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, FeedbackSubmitted):
        issues = {feedback.issue for feedback in inbound.remarks}
        issues |= {request.issue for request in _list_renewed_requests(inbound, state)}
        for item in sorted({inbound.item, *filter(None, issues)}):
            yield from list_request_read_keys(item, inbound.item, state)


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, FeedbackSubmitted):
        yield inbound.by


async def _gather_details(request: GatherRequest, sources: GatherSources) -> GatheredDetails:
    inbound = request.inbound
    if isinstance(inbound, FeedbackSubmitted) and is_persons_pull(inbound.item, request.state):
        return (await gather_sighting(inbound.item, request, sources),), ()
    return (), ()


NEEDS = DecisionNeeds(_list_read_keys, _list_users_to_authorize, _gather_details)
