"""Lists everything that ecos has put on GitHub, according to its ledger.

The state knows the objects that ecos keeps up to date. All others are found by reading the log.
"""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import CommentId, Index, IssueId, Relation
from bot.features.agents.claims.discoveries.filing import FileIssue
from bot.features.agents.claims.holds.ending import EndQuestion, QuestionEnded
from bot.features.agents.claims.writes import CLAIM_LABEL_ASPECT, Assign
from bot.features.agents.runs.comment.feature import RUN_COMMENT
from bot.features.agents.split.writes import FilePart
from bot.features.plans.drafts.comment_closing import CloseDraftComment, DraftCommentClosed
from bot.features.plans.drafts.comment_notes import WriteDraftCommentNote
from bot.features.plans.drafts.details import SECTION_ASPECTS, DraftCommentNoted
from bot.features.plans.drafts.table import OPEN_DRAFTS, SECTION_TABLES, is_section_edited_by_person
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.github.writes.new_issue import IssueFiled
from bot.log.history import HistoryReader
from bot.record import codec
from bot.record.action import (
    BLOCKED_LABEL,
    Action,
    ActionId,
    React,
    Reaction,
    RefreshItemAspect,
    Unreact,
    WithdrawOwnComment,
    make_action_id,
)
from bot.record.entry import Entry
from bot.record.leaving import DeleteReplies, EditedRepliesKept
from bot.record.payload import Decided, Done, Failed
from bot.state.feature_tables.claims import CLAIMS, MARKS
from bot.state.model import State

REASON_EDITED = "a person edited it"
REASON_FILED_ISSUE = "it is somebody's work"
REASON_UNREACHABLE = (
    "ecos may not write there: the repository is archived or out of reach, or the App is removed or suspended"
)
_TRACKED_ENTRY_KINDS = {codec.get_kind_name(payload_type) for payload_type in (Decided, Done, Failed)}


@dataclass(frozen=True, slots=True)
class CreatedObject:
    """One object that ecos has put on GitHub, such as a comment, a label, a reaction or a sub-issue relation."""

    kind: str
    item: IssueId
    """The issue or pull request that the object belongs to."""
    name: str = ""
    other: IssueId | None = None
    """The other end of a relation: the parent of a sub-issue, or the item that ``item`` depends on."""
    stays: str = ""
    """The reason why ``ecos leave`` does not remove the object. It is empty if the object can be removed."""
    reply: tuple[ActionId, str] | None = None
    """For a comment, the action that posted it and the text that ecos wrote, as in ``LeaveThreadRequested.replies``."""
    reaction: tuple[CommentId | None, Reaction] | None = None
    """For a reaction, the comment that it is on (if any) and its kind, as in ``LeaveThreadRequested.reactions``."""


@dataclass(slots=True)
class CreatedObjectTracker:
    """Reads the log incrementally to track which objects ecos has put on GitHub."""

    _last_read_index: Index = Index(0)
    _pending_actions: dict[ActionId, Action] = field(default_factory=dict)
    _objects: dict[object, CreatedObject] = field(default_factory=dict)
    """The objects found in the log, each under the value that identifies it on GitHub."""
    _comment_by_action: dict[ActionId, CommentId] = field(default_factory=dict)

    def list_objects(self, history: HistoryReader, state: State) -> list[CreatedObject]:
        """Return all objects of ecos that are on GitHub as of ``state``.

        Objects that were deleted together with their issue are left out.
        """
        rows = history.read_rows(self._last_read_index, state.applied_index - self._last_read_index)
        for index, term, kind, key, payload, recorded_at, first in rows:
            if first and kind in _TRACKED_ENTRY_KINDS:
                self._apply_log_payload(
                    codec.decode(
                        Entry(index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=recorded_at)
                    )
                )
        self._last_read_index = state.applied_index
        located = (
            _resolve_location(created, state) for created in (*_list_maintained_objects(state), *self._objects.values())
        )
        return [created for created in located if created is not None]

    def _apply_log_payload(self, payload: object) -> None:
        """Update the tracked objects for one log entry: a decision, a completed action or a failed action."""
        if isinstance(payload, Decided):
            for position, decided_action in enumerate(payload.actions):
                self._pending_actions[make_action_id(payload.cause, position)] = decided_action
        elif isinstance(payload, Done) and (action := self._pending_actions.pop(payload.action, None)):
            self._apply_completed_action(action, payload)
        elif isinstance(payload, Failed) and payload.refused and payload.refused.status in (404, 410):
            action = self._pending_actions.pop(payload.action, None)
            if isinstance(action, Unreact):  # its comment was deleted
                self._objects.pop(React(action.item, action.comment, action.reaction), None)

    def _apply_completed_action(self, action: Action, done: Done) -> None:
        """Add, change or forget the object that a completed action wrote or removed on GitHub."""
        objects = self._objects
        match action:
            case React(item, comment, reaction):
                objects[action] = CreatedObject("reaction", item, reaction, reaction=(comment, reaction))
            case Unreact(item, comment, reaction):
                objects.pop(React(item, comment, reaction), None)
            case WithdrawOwnComment(_, comment):
                objects.pop(comment, None)
            case DeleteReplies():
                self._forget_deleted_replies(action, done)
            case CloseDraftComment() | EndQuestion() | WriteDraftCommentNote():
                proposal = objects.get(done.comment)
                details = done.details
                edit = details.get(DraftCommentClosed) or details.get(QuestionEnded) or details.get(DraftCommentNoted)
                if proposal and proposal.reply and edit and edit.was == proposal.reply[1]:
                    objects[done.comment] = replace(proposal, reply=(proposal.reply[0], done.text or ""))
            case FileIssue() | FilePart() if filed := done.details.get(IssueFiled):
                issue = IssueId(action.repo, filed.number)
                objects[issue] = CreatedObject("filed issue", issue, stays=REASON_FILED_ISSUE)
            case _ if done.comment is not None and not isinstance(action, RefreshItemAspect):
                self._comment_by_action[done.action] = done.comment
                reply = done.action, done.text or ""
                objects[done.comment] = CreatedObject("comment", action.item, reply=reply)
            case _:
                pass

    def _forget_deleted_replies(self, action: DeleteReplies, done: Done) -> None:
        """Forget the comments that ``action`` deleted, and keep those that it spared because their text had changed.

        A spared comment is marked as edited by a person, unless ecos itself changed the text.
        """
        kept_replies = done.details.get(EditedRepliesKept)
        for reply_action, text in action.replies:
            created = self._objects.pop(comment := self._comment_by_action.get(reply_action), None)
            if created is not None and kept_replies is not None and reply_action in kept_replies.replies:
                edited_by_ecos = created.reply != (reply_action, text)  # ecos itself edited it meanwhile
                self._objects[comment] = created if edited_by_ecos else replace(created, stays=REASON_EDITED)


def _list_maintained_objects(state: State) -> Iterator[CreatedObject]:
    """Yield the objects that ecos keeps up to date and therefore has in ``state``.

    These are roll-ups, run comments, labels, sections, relations, drafts, claims and assignments.
    """
    for (item, aspect), own in state.written_aspects.items():
        if aspect == ROLL_UP_ASPECT:
            yield CreatedObject("roll-up", item)
        elif aspect == RUN_COMMENT:
            yield CreatedObject("run comment", item)
        elif aspect in (BLOCKED_LABEL, CLAIM_LABEL_ASPECT) and own.text is not None:
            yield CreatedObject("label", item, own.text)
    for purpose, aspect in SECTION_ASPECTS.items():
        written = (
            item for (item, own_aspect), own in state.written_aspects.items() if own_aspect == aspect and own.text
        )
        for item in {*written, *SECTION_TABLES[purpose].of(state)}:
            edited_by_person = is_section_edited_by_person(item, purpose, state)
            yield CreatedObject("section", item, purpose, stays=REASON_EDITED if edited_by_person else "")
    for link, record in state.links.items():
        if record.native.is_made_by_ecos:
            kind = "sub-issue" if link.relation is Relation.PART_OF else "dependency"
            yield CreatedObject(kind, link.source, other=link.target)
    yield from (CreatedObject("draft", draft.item, name) for name, draft in OPEN_DRAFTS.of(state).items())
    yield from (CreatedObject("claim", item, str(claim.holder)) for item, claim in CLAIMS.of(state).items())
    for item, marked in MARKS.of(state).items():
        refused = {refusal.what for refusal in state.refused_actions.get(item, ())}
        for login in {*marked.ours} & {*marked.marks.assignees}:
            assignment_key = Assign(item, login).updated_property_key
            if (
                item in CLAIMS.of(state)
                or assignment_key in refused
                or (item, assignment_key) in state.unstarted_updates
            ):
                yield CreatedObject("assignment", item, login)


def _resolve_location(created: CreatedObject, state: State) -> CreatedObject | None:
    """Return ``created`` at the item where it is now, after transfers of its issue, or None if the issue was deleted.

    If ecos cannot write in a repository that is involved, the result is marked as staying.
    """
    item = created.item
    seen = set()
    while item in state.transferred_to and item not in seen:
        seen.add(item)
        item = state.transferred_to[item]
    repositories = [state.repositories.get(end.repo) for end in (item, created.other or item)]
    for repository in repositories:
        if repository is None or repository.installation is None:
            return replace(created, item=item, stays=created.stays or REASON_UNREACHABLE)
        if repository.snapshot.archived or state.is_inaccessible(repository):
            return replace(created, item=item, stays=created.stays or REASON_UNREACHABLE)
    return replace(created, item=item) if item in state.items else None
