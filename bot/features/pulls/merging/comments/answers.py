"""Finds the remarks that an agent has answered without a change. Pure."""

from bot.api.feedback import strip_repair_command
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.comments.report import CommentReport
from bot.orchestrator.say.audience import Audience
from bot.record.clients import FEEDBACK_REASONS
from bot.record.text import read_span
from bot.state.feature_tables.replies import AgentReply
from bot.text.hidden_text import strip_hidden_text


def list_answered_feedback(
    reply: AgentReply, pull: IssueId, report: CommentReport | None, audience: Audience
) -> list[str]:
    """List the words of the remarks that ``reply`` answers. Without a ``report``, plain comments are missing."""
    feedback_items = []
    for trigger in reply.attempt.triggers:
        if trigger.reason not in FEEDBACK_REASONS:
            continue
        if trigger.wish:
            feedback_items.append(read_span(trigger.wish, audience.words))
        elif trigger.text:
            feedback_items.append(audience.words(trigger.text) or "")
    comments = report.comments if report else ()
    feedback_items += (comment.text for comment in comments if reply.attempt.token in comment.first_read_by)
    visible = (
        strip_repair_command(strip_hidden_text(feedback).strip(), pull, audience.state) for feedback in feedback_items
    )
    return [*dict.fromkeys(filter(None, visible))]
