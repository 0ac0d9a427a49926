"""Makes ecos's comment with a question say that its hold has ended, if no answer in the thread shows that.

Readers then know, and so does a ledger that was restored from before the end.
"""

from collections.abc import Iterator
from dataclasses import replace

from bot.features.claims.holds.texts import TEXTS
from bot.github.own.question_comment import end_question
from bot.github.port import Call
from bot.github.writes.classify import Denied, Success, ask, failure
from bot.github.writes.marker import digest, text_of
from bot.github.writes.own_comments import comment_path, read_comment
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogDescription
from bot.record.action import Action
from bot.record.detail import Details, WriteDetail
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.holds import QUESTIONS, find_open_question
from bot.vocabulary import CommentId, IssueId


@kind("end-question")
class EndQuestion(Action):
    """``login``: who ended the hold; empty if the issue was closed or taken."""

    item: IssueId
    comment: CommentId
    login: str


@kind("question-ended")
class QuestionEnded(WriteDetail):
    """``was``: the digest of the comment's text before the edit."""

    was: str


def list_ended(
    inbound: Inbound, situation: Situation, changes: DecisionChanges
) -> Iterator[Action]:
    """List an edit for each posted question that this decision ends without an answer in words."""
    for item in sorted(QUESTIONS.find_changed_keys(changes.before, changes.after)):
        asked = find_open_question(item, changes.before)
        questions = QUESTIONS.of(changes.after).get(item)
        if asked is None or asked.comment is None or not questions:
            continue
        answer = questions[-1].answer
        has_words = answer is not None and (answer.comment or answer.text)
        if find_open_question(item, changes.after) is None and not has_words:
            yield EndQuestion(item, asked.comment, answer.login if answer else "")


def _add_text(task: Task, action: EndQuestion, audience: Audience) -> Task:
    return replace(task, text=str(TEXTS[audience.language].hold_ended(login=action.login)))


async def _edit_question(task: Task) -> Result:
    """Replace the comment's last line. One that is gone, or was reworded, stays as it is."""
    assert isinstance(task.action, EndQuestion)
    comment = task.action.comment
    path = comment_path(task, comment)
    answer = await ask(task, Call(task.installation, "GET", path), read_comment)
    if isinstance(answer, Success):
        seen = answer.body
        body = end_question(seen.body, task.text or "")
        if body is None or seen.author != task.me:
            return Performed(answer.status, already=True)
        answer = await ask(task, Call(task.installation, "PATCH", path, body={"body": body}))
        if isinstance(answer, Success):
            details = Details(QuestionEnded(digest(text_of(seen.body))))
            return Performed(answer.status, comment, digest(text_of(body)), details=details)
    if isinstance(answer, Denied) and answer.status in (404, 410):
        return Performed(answer.status, already=True)
    return failure(task, answer)


WRITE = WriteKind(
    action=EndQuestion,
    target=make_item_target("questions"),
    urgency=Urgency.ONCE,
    late_duplicate=LateWriteHarm.NONE,
    perform=_edit_question,
    describe=lambda action, log: f"say that the hold of {log.format_item(action.item)} has ended",
    worded=_add_text,
)
SENTENCES = (LogDescription(QuestionEnded, lambda *_: "it no longer asks for an answer"),)
