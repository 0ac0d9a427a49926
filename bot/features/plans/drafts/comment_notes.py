"""Writes a note, such as the findings of a preflight, below the draft in a proposal's comment.

The note is no part of the draft. But GitHub has only one time of change for the whole comment, by which approvals
are judged. So the log keeps the time that the comment had before.
"""

from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, RepoId, TextId
from bot.features.plans.drafts.comment_check import extract_draft_text, is_same_text
from bot.features.plans.drafts.details import CommentTimes, DraftCommentNoted
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.features.plans.drafts.texts import DRAFT_SECTION
from bot.github.comment import CurrentComment
from bot.github.objects import Comment, parse_shape, to_instant
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, postpone_or_give_up, send_and_classify
from bot.github.writes.marker import hash_text, strip_marker
from bot.github.writes.own_comments import build_comment_path
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.state.model import State
from bot.state.pending import PendingAction, PostedReply
from bot.state.visibility import may_show_code
from bot.text.section import SectionPlacementError, find_section, set_section

NOTE_SECTION = "note"


class DraftCommentNote(Record):
    """A note for the draft of ``draft``."""

    draft: DraftId
    text: TextId
    repos: tuple[RepoId, ...]
    """The repositories that the text tells of."""
    before: CommentTimes
    """The version of the comment that gets the note. Any other is left alone."""


@kind("proposal-note-due")
class DraftCommentNoteDue(FeatureInbound):
    """The event that a draft in the thread of ``item`` lacks ``note``."""

    item: IssueId
    note: DraftCommentNote

    def describe(self, log: LogFormatter) -> str:
        return f"the comment of draft {self.note.draft} has a new note"


@kind("write-proposal-note")
class WriteDraftCommentNote(Action):
    """The action that writes ``note`` into its draft."""

    item: IssueId
    note: DraftCommentNote

    @classmethod
    def define_write(cls) -> WriteKind[WriteDraftCommentNote]:
        return WriteKind(
            action=cls,
            target=make_item_target("replies"),  # in turn with the other edits of the draft
            priority=WritePriority.ANSWER,
            late_write_harm=LateWriteHarm.NONE,
            perform=_write_note,
            describe=lambda action, log: (
                f"write a note into the comment of draft {action.note.draft} in {log.format_item(action.item)}"
            ),
            render=_prepare_note,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Store the times of the write, and have the comment withdrawn if a repository of its note becomes hidden."""
        written = done.details.get(DraftCommentNoted)
        if written is None or done.comment is None:
            return
        if (draft := OPEN_DRAFTS.of(branch).get(self.note.draft)) is not None:
            OPEN_DRAFTS.put(branch, self.note.draft, replace(draft, note=written), index)
        if pending.names:
            replies = (*branch.posted_replies.get(self.item, ()), PostedReply(done.comment, pending.names, now))
            branch.posted_replies = branch.posted_replies.set(self.item, replies)


def decide_due_note(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, DraftCommentNoteDue):
        return EMPTY_DECISION
    return Decision((), (WriteDraftCommentNote(inbound.item, inbound.note),))


def read_note(body: str) -> str | None:
    section = find_section(body, NOTE_SECTION)
    return section.content if section else None


def find_pending_note(draft_id: DraftId, state: State) -> DraftCommentNote | None:
    """Return the note for the draft's proposal whose write has no receipt yet."""
    for pending in state.outbox.values():
        if isinstance(pending.action, WriteDraftCommentNote) and pending.action.note.draft == draft_id:
            return pending.action.note
    return None


def compute_comment_times(comment: CurrentComment, draft_id: DraftId, state: State) -> CommentTimes:
    """Return when the proposal ``comment`` of an open draft last changed, with and without ecos's notes."""
    written = OPEN_DRAFTS.of(state)[draft_id].note
    if written is not None and written.at == comment.since:
        return replace(written.before, updated_at=comment.since)
    pending_note = find_pending_note(draft_id, state)
    if pending_note is not None and read_note(comment.body) is not None:
        return replace(pending_note.before, updated_at=comment.since)
    return CommentTimes(comment.since, comment.since, comment.edited)


def was_overwritten_by_note(edited_at: Instant, comment: CurrentComment | None, draft: Draft) -> bool:
    """Return whether a person's edit came between ecos's reading of ``comment`` and its writing of a note."""
    written = draft.note
    if written is None or comment is None or comment.since != written.at:
        return False
    return written.before.updated_at < edited_at <= written.at


def _prepare_note(task: WriteTask, action: WriteDraftCommentNote, audience: Audience) -> WriteTask:
    """Add the note and the draft's text to ``task``, unless the draft has ended or the note may not be shown."""
    note = action.note
    draft = OPEN_DRAFTS.of(audience.state).get(note.draft)
    if draft is None or draft.body is None:
        return task
    if not all(may_show_code(audience.state, repo, action.item.repo) for repo in note.repos):
        return task
    audience.named.update(note.repos)
    return replace(task, comment=draft.comment, text=audience.words(note.text), over=audience.words(draft.body))


async def _write_note(task: WriteTask) -> WriteResult:
    """Put the note into the comment, unless somebody has changed that since it was read."""
    assert isinstance(task.action, WriteDraftCommentNote), "no other action is written here"
    before = task.action.note.before
    if task.comment is None or task.text is None:
        return WritePerformed(status=0, already=True)
    path = build_comment_path(task, task.comment)
    response = await send_and_classify(task, Call(task.installation, "GET", path), _parse_comment)
    if not isinstance(response, CallSuccess):
        return postpone_or_give_up(task, response)
    old_body = response.body.body or ""
    body = _place_note(old_body, task.text)
    if body is None or not is_same_text(extract_draft_text(old_body), task.over):
        return WritePerformed(response.status, already=True)
    is_written = task.tries.uncertain and read_note(old_body) == task.text
    if not is_written:
        if to_instant(response.body.updated_at) != before.updated_at:
            return WritePerformed(response.status, already=True)
        call = Call(task.installation, "PATCH", path, body={"body": body})
        response = await send_and_classify(task, call, _parse_comment)
        if not isinstance(response, CallSuccess):
            return postpone_or_give_up(task, response)
    written = DraftCommentNoted(before, to_instant(response.body.updated_at), was=hash_text(strip_marker(old_body)))
    digest = hash_text(strip_marker(body))
    return WritePerformed(response.status, task.comment, digest, already=is_written, details=Details(written))


def _place_note(body: str, note: str) -> str | None:
    """Return ``body`` with ``note`` after the draft, or None if somebody's edit leaves no place for it."""
    try:
        if read_note(body) is not None:
            return set_section(body, NOTE_SECTION, note)
        draft, end_marker, rest = body.partition(f"<!-- ecos:end {DRAFT_SECTION} ")
        digest, bracket, instructions = rest.partition("-->")
        section = set_section("", NOTE_SECTION, note)
    except SectionPlacementError:
        return None
    return f"{draft}{end_marker}{digest}{bracket}\n\n{section}{instructions}" if bracket else None


def _parse_comment(body: object) -> Comment:
    return parse_shape(body, Comment, "a comment")
