"""Describes for a review what agents did not get, and what they have answered without a change. Pure."""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.data import (
    Conversation,
    SendingStep,
    UnansweredComment,
    UnchangedAnswer,
    UnseenImage,
)
from bot.features.oversight.review.issue_review import name_item, read_text
from bot.features.pulls.merging.comments.answers import list_answered_feedback
from bot.features.pulls.merging.comments.report import CommentReport, JudgedComment
from bot.features.pulls.merging.comments.rule import ThreadKind
from bot.features.pulls.merging.comments.sending import format_sending_command
from bot.features.pulls.merging.comments.threads import is_waiting_for_answer, list_threads
from bot.orchestrator.say.audience import Audience
from bot.record.comment import build_comment_anchor
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.replies import AgentReply, list_standing_replies
from bot.text.hidden_text import strip_invisible_characters
from bot.text.images import list_image_addresses


def describe_conversation(plan: IssueId, report: CommentReport | None, audience: Audience) -> Conversation:
    """Describe the conversation on the work of ``plan``. There is no ``report`` if GitHub was not asked."""
    threads = list_threads(plan, audience)
    comments = report.comments if report else ()
    pulls = [thread.item for thread in threads if thread.kind is ThreadKind.PULL]
    issues = [thread.item for thread in threads if thread.kind is not ThreadKind.PULL]
    return Conversation(
        is_complete=not (report.unread if report else threads),
        unanswered=describe_unanswered_comments(report, audience),
        answered_unchanged=[
            _describe_reply(reply, pull, report, audience)
            for pull in pulls
            for reply in list_standing_replies(pull, audience.state)
            if audience.can_see_item(reply.issue)
        ],
        unseen_images=[*_list_images(issues, comments, audience)],
    )


def describe_unanswered_comments(report: CommentReport | None, audience: Audience) -> list[UnansweredComment]:
    return [
        UnansweredComment(
            item=name_item(comment.thread, audience),
            url=_format_comment_url(comment, audience),
            by=comment.login,
            text=comment.text,
            is_sent=comment.is_sent,
            steps=[] if comment.is_sent else [_describe_step(item, audience) for item in comment.send_to],
        )
        for comment in (report.unanswered if report else ())
    ]


def _format_comment_url(comment: JudgedComment, audience: Audience) -> str:
    return audience.format_item_url(comment.thread) + build_comment_anchor(comment.id)


def _describe_step(item: IssueId, audience: Audience) -> SendingStep:
    question = find_open_question(item, audience.state) if is_waiting_for_answer(item, audience.state) else None
    return SendingStep(
        item=name_item(item, audience),
        command=format_sending_command(item, audience),
        question_version=question.text if question else None,
    )


def _describe_reply(
    reply: AgentReply, pull: IssueId, report: CommentReport | None, audience: Audience
) -> UnchangedAnswer:
    return UnchangedAnswer(
        item=name_item(reply.issue, audience),
        pull_request=name_item(pull, audience),
        # Feedback may come from a terminal, or from a thread that has other readers.
        remarks=[] if audience.where else list_answered_feedback(reply, pull, report, audience),
        agent_reply=strip_invisible_characters(read_text(reply.attempt.reply, audience)),
        command=format_sending_command(reply.issue if reply.issue.repo == pull.repo else pull, audience),
    )


def _list_images(
    issues: Iterable[IssueId], comments: Iterable[JudgedComment], audience: Audience
) -> Iterator[UnseenImage]:
    for issue in issues:
        for address in list_image_addresses(read_text(audience.state.items[issue].body, audience)):
            yield UnseenImage(name_item(issue, audience), audience.format_item_url(issue), address)
    for comment in comments:
        for address in comment.images:
            yield UnseenImage(name_item(comment.thread, audience), _format_comment_url(comment, audience), address)
