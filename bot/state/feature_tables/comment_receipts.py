"""The table of the people's comments that each attempt had in its prompt, and the rule for which have arrived."""

from collections.abc import Iterator, Sequence
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, IssueId
from bot.record.clients import FEEDBACK_REASONS, PUBLISHING_FAULTS, AgentAttemptEnding
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt
from bot.state.feature_tables.plan_feedback import PlanFeedback
from bot.state.model import State
from bot.state.tables import FeatureTable

_RESULTS = (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED)
_HELD_UP = (
    *PUBLISHING_FAULTS,
    AgentAttemptEnding.SIGNING,
    AgentAttemptEnding.WORKFLOW_FILES,
    AgentAttemptEnding.AWAITS_APPROVAL,
    AgentAttemptEnding.BASE_FAILED,
)
"""The endings after which a later attempt publishes the finished work without an agent."""


class CommentReceipt(Record):
    """The versions of the comments that the attempt with ``token`` got in full."""

    token: Index
    versions: tuple[str, ...]
    shortened: tuple[str, ...] = ()
    """The versions of the other comments that were there, and for which its prompt had too little room."""


COMMENT_RECEIPTS = FeatureTable("comment_receipts", IssueId, tuple[CommentReceipt, ...])


def name_comment_version(comment: CommentId, body: str) -> str:
    """Return a name that changes with an edit. GitHub gives no time for the edit of a review."""
    # The log keeps this after the words are erased, so the digest is short.
    return f"{comment}:{sha256(body.encode('utf-8', 'surrogatepass')).hexdigest()[:4]}"


def name_plan_feedback_version(feedback: PlanFeedback) -> str:
    """Return the name under which a receipt has ``feedback``."""
    return f"wish:{feedback.key}:{feedback.words.text}"


def list_answering_attempts(attempts: Sequence[AgentAttempt]) -> Iterator[AgentAttempt]:
    """Yield the attempts whose agent ran to its end, and whose work or words have reached the person."""
    for position, attempt in enumerate(attempts):
        later = attempts[position + 1 :]
        outcome = next((other for other in (attempt, *later) if other.ending not in _HELD_UP), attempt)
        has_result = attempt.time > 0 and outcome.ending in _RESULTS and not outcome.broke_off
        # After the person's answer, the work on the comment is still to be done.
        still_asks = attempt.ending is AgentAttemptEnding.ASKED and not (later or attempt.repairs)
        if has_result or still_asks:
            yield attempt


def get_receipt(issue: IssueId, token: Index, state: State) -> CommentReceipt:
    """Return the receipt of the attempt with ``token``, or an empty one."""
    receipts = COMMENT_RECEIPTS.of(state).get(issue, ())
    return next((receipt for receipt in receipts if receipt.token == token), CommentReceipt(token, ()))


def is_overtaken_by_feedback(issue: IssueId, attempt: AgentAttempt, state: State) -> bool:
    """Return whether ``attempt`` was stopped, and the next one got a person's words that it had not had."""
    run = AGENT_RUNS.of(state).get(issue)
    following = next((other for other in run.attempts if other.number > attempt.number), None) if run else None
    if following is None or attempt.ending is not AgentAttemptEnding.STOPPED or not attempt.time:
        return False
    receipt = get_receipt(issue, attempt.token, state)
    new_comments = {*list_handed_versions(issue, following.token, state)} - {*receipt.versions, *receipt.shortened}
    new_triggers = (trigger for trigger in following.triggers if trigger not in attempt.triggers)
    return bool(new_comments) or any(trigger.reason in FEEDBACK_REASONS for trigger in new_triggers)


def list_handed_versions(issue: IssueId, token: Index, state: State) -> tuple[str, ...]:
    return get_receipt(issue, token, state).versions


def map_delivered_versions(issue: IssueId, state: State) -> dict[str, list[AgentAttempt]]:
    """Return each version of a comment that has reached an agent of ``issue``, with the attempts that had it."""
    run = AGENT_RUNS.of(state).get(issue)
    delivered: dict[str, list[AgentAttempt]] = {}
    for attempt in list_answering_attempts(run.attempts if run else ()):
        for version in list_handed_versions(issue, attempt.token, state):
            delivered.setdefault(version, []).append(attempt)
    return delivered
