"""Closes the proposal of a draft that has ended: the line that asks for approval is replaced, the rest stays.

The comment is searched for, since a draft can end before the receipt of its proposal is in the log.
"""

import re
from dataclasses import replace

from bot.features.drafts.texts import TEXTS
from bot.github.port import Call
from bot.github.writes.classify import Denied, Success, ask, failure
from bot.github.writes.marker import digest, marks_kept, text_of
from bot.github.writes.own_comments import Found, comment_path, find, read_comment
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details, WriteDetail
from bot.record.draft import DraftPurpose
from bot.record.kind import kind
from bot.vocabulary import CommentId, DraftId, Instant, IssueId


@kind("close-proposal")
class CloseProposal(Action):
    item: IssueId
    draft: DraftId
    purpose: DraftPurpose
    approved: bool


@kind("proposal-closed")
class ProposalClosed(WriteDetail):
    """``was``: the digest of the comment's text before, which shows whether a person had edited it."""

    was: str


async def close_proposal(task: Task) -> Result:
    """A list may not show a new proposal yet, so if there is none, the thread is checked again."""
    found = await find(task, lambda mark: mark is not None and not marks_kept(mark), None)
    if not isinstance(found, Found):
        return failure(task, found)
    asking = [one.id for one in found.comments if _closed(task, one.body) != one.body]
    done: Result = Performed(
        200, already=True, settle_at=Instant(found.at + 2 * task.timeouts.quiet)
    )
    for comment in reversed(asking):
        if not isinstance(done := await _close(task, comment), Performed):
            break
    return done


async def settle_proposal(task: Task) -> Settlement:
    done = await close_proposal(task)
    return Settled() if isinstance(done, Performed) else done


async def _close(task: Task, comment: CommentId) -> Result:
    """Reads the comment itself first, since the list may lack a person's latest edit."""
    path = comment_path(task, comment)
    seen = await ask(task, Call(task.installation, "GET", path), read_comment)
    if isinstance(seen, Success):
        was = seen.body.body
        body = _closed(task, seen.body.body)
        if body == was:
            return Performed(seen.status, already=True)
        seen = await ask(task, Call(task.installation, "PATCH", path, body={"body": body}))
        if isinstance(seen, Success):
            details = Details(ProposalClosed(digest(text_of(was))))
            return Performed(seen.status, comment, digest(text_of(body)), details=details)
    if isinstance(seen, Denied) and seen.status in (404, 410):
        return Performed(seen.status, already=True)
    return failure(task, seen)


def _closed(task: Task, body: str) -> str:
    assert isinstance(task.action, CloseProposal), "no other action is written here"
    return _asking_line(task.action.draft).sub(lambda _: f"<sub>{task.text}</sub>", body)


def asks_for_approval(draft: DraftId, body: str) -> bool:
    return _asking_line(draft).search(body) is not None


def says_closed(draft: DraftId, body: str) -> bool:
    """Whether the line that asked for approval has been replaced."""
    names_draft = re.search(rf"(?m)^<sub>.*`{draft}`.*</sub>", body) is not None
    return names_draft and not asks_for_approval(draft, body)


def _asking_line(draft: DraftId) -> re.Pattern[str]:
    return re.compile(rf"(?m)^<sub>(?=.*`/ecos approve {draft}`).*?</sub>")


def _text(action: CloseProposal, audience: Audience) -> str:
    return TEXTS[audience.language].closed(
        draft=action.draft, purpose=action.purpose.value, approved=action.approved
    )


CLOSING = WriteKind(
    action=CloseProposal,
    target=make_item_target("replies"),  # after the proposal itself
    urgency=Urgency.ANSWER,
    late_duplicate=LateWriteHarm.NONE,
    perform=close_proposal,
    settle=settle_proposal,
    describe=lambda action, log: (
        f"mark the proposal of draft {action.draft} in {log.format_item(action.item)} as closed"
    ),
    worded=lambda task, action, audience: replace(task, text=_text(action, audience)),
    shown=_text,
)
