"""Writes an edit that a person made on the dashboard into the draft's comment.

The comment is the proposal. So the draft gets the new text only once GitHub has it, and a comment that somebody
has edited meanwhile is left alone. The same write restores an edit on GitHub that a note of ecos has overwritten.
"""

from collections.abc import Iterator
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR, DraftId, Index, Instant, IssueId, TextId
from bot.features.plans.drafts.comment_check import extract_draft_text, is_same_text
from bot.features.plans.drafts.facts import DraftTextRecorded
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.plans.drafts.section import place_section
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import DRAFT_SECTION
from bot.github.objects import Comment, parse_shape, to_instant
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import build_comment_path
from bot.github.writes.task import GivenUp, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details, WriteOutcomeDetail
from bot.record.draft import DraftAuthorKind
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance, name_actor
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.payload import Done
from bot.state import keys
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.text.section import SectionPlacementError


@kind("proposal-edit-submitted")
class DraftCommentEditSubmitted(FeatureInbound):
    """The event that ``by`` has changed the version ``shown`` of a draft into ``text`` on the dashboard."""

    item: IssueId
    draft: DraftId
    by: Actor
    shown: TextId
    text: TextId

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} edited draft {self.draft} on the dashboard"


@kind("edit-proposal")
class EditDraftComment(Action):
    """The action that replaces the version ``shown`` of a draft with ``text`` in the comment that proposes it."""

    item: IssueId
    draft: DraftId
    by: Provenance
    shown: TextId
    text: TextId

    @classmethod
    def define_write(cls) -> WriteKind[EditDraftComment]:
        return WriteKind(
            action=cls,
            target=make_item_target("replies"),  # after the draft itself, and before its closing
            priority=WritePriority.ANSWER,
            late_write_harm=LateWriteHarm.NONE,
            perform=_write_edit,
            describe=lambda action, log: (
                f"write the edit of {format_provenance(action.by)} into the comment of draft {action.draft} "
                f"in {log.format_item(action.item)}"
            ),
            render=_prepare_edit,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Make the text that was written the draft's, unless a later edit on GitHub was recorded first."""
        draft = OPEN_DRAFTS.of(branch).get(self.draft)
        edited = done.details.get(DraftCommentEdited)
        if edited is None or draft is None or draft.body != self.shown:
            return
        recorded = DraftTextRecorded(
            self.draft,
            DraftAuthorKind.PERSON,
            self.text,
            draft.cites,
            # The operator has another id on GitHub, and would have to wait there because of their own edit.
            by=None if self.by.by == OPERATOR else self.by,
            # The editor's approval may be dated by either clock.
            at=min(edited.at, now),
        )
        recorded.fold(branch, index, now)


@kind("proposal-edited")
class DraftCommentEdited(WriteOutcomeDetail):
    """The detail of a receipt which records that the comment shows the edited text."""

    at: Instant
    """The time of the edit, by GitHub's clock."""

    def describe(self, log: LogFormatter) -> str:
        return "it shows the edited draft"


class DraftCommentEditWriteInput(Record):
    """The words of both versions of an edited draft."""

    old_text: str
    new_text: str


def decide_submitted_edit(inbound: Inbound, situation: Situation) -> Decision:
    """Have an edit written, if its author may approve the draft and has edited its current version."""
    if not isinstance(inbound, DraftCommentEditSubmitted):
        return EMPTY_DECISION
    by = build_submitter_provenance(inbound.by, inbound.item.repo, situation)
    draft = OPEN_DRAFTS.of(situation.known).get(inbound.draft)
    if not by.right.is_at_least(APPROVAL_PERMISSION):
        mistake = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "approve", APPROVAL_PERMISSION.name.lower())
    elif draft is None or (draft.item, draft.body) != (inbound.item, inbound.shown):
        mistake = MistakeNoted(MistakeKind.DRAFT_EDITED_SINCE, suggestion=inbound.draft)
    else:
        edit = EditDraftComment(inbound.item, inbound.draft, by, inbound.shown, inbound.text)
        return Decision((TerminalCommandAnswered(()),), (edit,))
    return Decision((TerminalCommandAnswered((mistake,)),))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, DraftCommentEditSubmitted):
        yield keys.make_item_key(inbound.item)


def _list_editors(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, DraftCommentEditSubmitted):
        yield inbound.by


def _prepare_edit(task: WriteTask, action: EditDraftComment, audience: Audience) -> WriteTask:
    """Add the comment and both texts to ``task``, unless the draft has ended or changed, or may not be shown."""
    draft = OPEN_DRAFTS.of(audience.state).get(action.draft)
    old_text = audience.words(action.shown)
    new_text = audience.words(action.text)
    if draft is None or draft.body not in (action.shown, action.text) or old_text is None or new_text is None:
        return task
    if not all(audience.can_name_repo(cited.item.repo) for cited in draft.cites):
        return task
    return replace(task, comment=draft.comment, write_input=DraftCommentEditWriteInput(old_text, new_text))


async def _write_edit(task: WriteTask) -> WriteResult:
    """Put the new text into the comment if that still shows the old one.

    The receipt names no comment, so that ecos treats the comment as edited by a person, and never deletes it.
    """
    write_input = task.write_input
    if not isinstance(write_input, DraftCommentEditWriteInput) or task.comment is None:
        return WritePerformed(status=0, already=True)
    path = build_comment_path(task, task.comment)
    response = await send_and_classify(task, Call(task.installation, "GET", path), _parse_comment)
    if not isinstance(response, CallSuccess):
        return postpone_or_give_up(task, response)
    current_text = extract_draft_text(response.body.body)
    is_written = is_same_text(current_text, write_input.new_text)
    if not is_written:
        if not is_same_text(current_text, write_input.old_text):
            return WritePerformed(response.status, already=True)
        try:
            body = place_section(response.body.body or "", DRAFT_SECTION, write_input.new_text)
        except SectionPlacementError as error:
            return GivenUp(str(error), task.tries.uncertain)
        call = Call(task.installation, "PATCH", path, body={"body": body})
        response = await send_and_classify(task, call, _parse_comment)
        if not isinstance(response, CallSuccess):
            return postpone_or_give_up(task, response)
    edited = DraftCommentEdited(to_instant(response.body.updated_at))
    return WritePerformed(response.status, already=is_written, details=Details(edited))


def _parse_comment(body: object) -> Comment:
    return parse_shape(body, Comment, "a comment")


NEEDS = DecisionNeeds(_list_state_keys, _list_editors)
