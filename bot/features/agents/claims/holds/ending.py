"""Edits ecos's comment with a question to say that the hold has ended, if no answer in the thread shows that.

This tells the readers, and also a ledger that was restored from before the hold's end.
"""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import CommentId, IssueId
from bot.features.agents.claims.holds.texts import TEXTS
from bot.github.own.question_comment import mark_question_ended
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, postpone_or_give_up, send_and_classify
from bot.github.writes.marker import hash_text, strip_marker
from bot.github.writes.own_comments import build_comment_path, parse_comment
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details, WriteOutcomeDetail
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.holds import QUESTIONS, find_open_question


@kind("end-question")
class EndQuestion(Action):
    """The action that edits the question in ``comment`` to say that its hold has ended."""

    item: IssueId
    comment: CommentId
    login: str
    """The person who ended the hold. It is empty if the issue was closed or taken."""

    @classmethod
    def define_write(cls) -> WriteKind[EndQuestion]:
        return WriteKind(
            action=cls,
            target=make_item_target("questions"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.NONE,
            perform=_edit_question_comment,
            describe=lambda action, log: f"say that the hold of {log.format_item(action.item)} has ended",
            render=_attach_hold_ended_text,
        )


@kind("question-ended")
class QuestionEnded(WriteOutcomeDetail):
    """Records that the comment with a question was edited to say that its hold has ended."""

    was: str
    """The digest of the comment's text before the edit."""

    def describe(self, log: LogFormatter) -> str:
        return "it no longer asks for an answer"


def list_question_end_edits(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an edit for each posted question that this decision ends without a written answer."""
    for item in sorted(QUESTIONS.find_changed_keys(changes.before, changes.after)):
        question = find_open_question(item, changes.before)
        questions = QUESTIONS.of(changes.after).get(item)
        if question is None or question.comment is None or not questions:
            continue
        answer = questions[-1].answer
        has_written_answer = answer is not None and (answer.comment or answer.text)
        if find_open_question(item, changes.after) is None and not has_written_answer:
            yield EndQuestion(item, question.comment, answer.login if answer else "")


def _attach_hold_ended_text(task: WriteTask, action: EndQuestion, audience: Audience) -> WriteTask:
    return replace(task, text=str(TEXTS[audience.language].hold_ended(login=action.login)))


async def _edit_question_comment(task: WriteTask) -> WriteResult:
    """Replace the last paragraph of the question's comment with the notice that the hold has ended.

    A comment that was deleted or reworded is left as it is.
    """
    assert isinstance(task.action, EndQuestion)
    comment = task.action.comment
    path = build_comment_path(task, comment)
    response = await send_and_classify(task, Call(task.installation, "GET", path), parse_comment)
    if isinstance(response, CallSuccess):
        current = response.body
        body = mark_question_ended(current.body, task.text or "")
        if body is None or current.author != task.me:
            return WritePerformed(response.status, already=True)
        response = await send_and_classify(task, Call(task.installation, "PATCH", path, body={"body": body}))
        if isinstance(response, CallSuccess):
            details = Details(QuestionEnded(hash_text(strip_marker(current.body))))
            return WritePerformed(response.status, comment, hash_text(strip_marker(body)), details=details)
    if isinstance(response, PermanentRefusal) and response.status in (404, 410):
        return WritePerformed(response.status, already=True)
    return postpone_or_give_up(task, response)
