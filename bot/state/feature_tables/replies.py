"""Finds the replies that agents gave to people's feedback without changing anything."""

from typing import NamedTuple

from bot.basics.vocabulary import IssueId
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.feature_tables.repairs import MAX_CLOCK_SKEW_MS
from bot.state.model import State


class AgentReply(NamedTuple):
    """A repair of ``issue`` that changed nothing. The ``reply`` of ``attempt`` answers its ``triggers``."""

    issue: IssueId
    attempt: AgentAttempt


def list_replies(pull: IssueId, state: State) -> list[AgentReply]:
    """List the replies to feedback on ``pull``, oldest first."""
    replies = (
        AgentReply(issue, attempt)
        for issue in list_issues_closed_by(pull, state)
        if (run := AGENT_RUNS.of(state).get(issue))
        for attempt in run.attempts
        if attempt.reply and attempt.began >= state.items[pull].created_at - MAX_CLOCK_SKEW_MS
    )
    return sorted(replies, key=lambda reply: reply.attempt.token)


def list_standing_replies(pull: IssueId, state: State) -> list[AgentReply]:
    """List the replies that are "answered, unchanged": nobody has since insisted, and got a change."""
    return [reply for reply in list_replies(pull, state) if not _was_changed_since(reply, state)]


def _was_changed_since(reply: AgentReply, state: State) -> bool:
    """Return whether a later feedback on the issue has led to a change."""
    return any(
        attempt.token > reply.attempt.token and not FEEDBACK_REASONS.isdisjoint(attempt.repairs)
        for attempt in AGENT_RUNS.of(state)[reply.issue].attempts
        if attempt.ending is AgentAttemptEnding.PULL_REQUEST and not (attempt.reply or attempt.broke_off)
    )
