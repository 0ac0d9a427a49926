"""Decides what happens to drafts on crews' answers, reactions, edits and timers."""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import OPERATOR, OPERATOR_LOGIN, IssueId, Permission
from bot.features.plans.drafts import handlers
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.comment_editing import EditDraftComment
from bot.features.plans.drafts.details import Cited, DraftCommentEditOverwritten, DraftCommentSeen, DraftEditedByPerson
from bot.features.plans.drafts.facts import (
    AutoUpdateStopped,
    CrewAnswered,
    DraftAsked,
    DraftEnded,
    DraftEndReason,
    DraftTextRecorded,
    MastersNoted,
    NotesQuoted,
    SectionDeclined,
)
from bot.features.plans.drafts.inbounds import (
    CrewReported,
    CrewStepped,
    DraftCommentFoundClosed,
    DraftJudged,
    DraftLapsed,
    DraftOutdated,
    InboundAboutDraft,
    MastersSeen,
    NotesRead,
    SectionDue,
    SessionNotesDue,
)
from bot.features.plans.drafts.messages import (
    AutoUpdateEnded,
    DraftFailed,
    DraftProposed,
    DraftSettled,
    NoBibliography,
    NoSessionNotes,
    PlanFeedbackNeedsModel,
)
from bot.features.plans.drafts.session_quotes import list_sessions_awaiting_draft
from bot.features.plans.drafts.table import (
    OPEN_DRAFTS,
    SECTION_TABLES,
    Draft,
    find_draft_in_comment,
    is_section_edited_by_person,
    list_open_drafts,
)
from bot.features.plans.drafts.writers.earlier_answer import AnsweredBefore
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import React, Reaction, WithdrawOwnComment
from bot.record.draft import (
    BibliographyCheckOutcome,
    BibliographyPapersChecked,
    CrewFault,
    DraftAuthorKind,
    DraftPurpose,
)
from bot.record.fact import Fact
from bot.record.inbound import CommentWritten, Inbound
from bot.record.leaving import LeaveThreadRequested
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.plan_feedback import PlanFeedbackNoted, PlanFeedbackStage, find_plan_feedback_of_draft
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.silence import get_silence_end


def decide_draft_inbound(inbound: Inbound, situation: Situation) -> Decision:
    """Decide what ``inbound`` means for drafts and sections. An inbound about a draft that is not open
    changes nothing.
    """
    if isinstance(inbound, CommentWritten):
        return _decide_draft_comment_edit(inbound, situation) if inbound.edited else EMPTY_DECISION
    if isinstance(inbound, InboundAboutDraft):
        draft = OPEN_DRAFTS.of(situation.known).get(inbound.draft)
        return EMPTY_DECISION if draft is None else _decide_without_repeating_answer(inbound, draft, situation)
    match inbound:
        case SessionNotesDue(item):
            return _request_notes_draft(item, situation)
        case MastersSeen():
            return _decide_masters_seen(inbound, situation)
        case SectionDue(item):
            return _request_section_update(item, situation)
        case LeaveThreadRequested(item):
            return Decision(tuple(_list_facts_for_leaving_thread(item, situation)))
        case _:
            return EMPTY_DECISION


def _decide_without_repeating_answer(inbound: InboundAboutDraft, draft: Draft, situation: Situation) -> Decision:
    """Decide on an inbound about ``draft``, given that its command may have been answered before a restore.

    After a restore, only a draft that nobody has judged is made again. The old one is deleted, unless it
    was edited.
    """
    earlier_answer = situation.observed.details.get(AnsweredBefore)
    if earlier_answer is None or draft.body is not None:
        return _decide_for_open_draft(inbound, draft, situation)
    if not earlier_answer.is_open:
        return Decision((DraftEnded(inbound.draft, DraftEndReason.REPLACED),))
    deletions = () if earlier_answer.edited else (WithdrawOwnComment(draft.item, earlier_answer.comment),)
    return _decide_for_open_draft(inbound, draft, situation) + Decision((), deletions)


def _decide_for_open_draft(inbound: InboundAboutDraft, draft: Draft, situation: Situation) -> Decision:
    """Decide on an inbound about the open ``draft``, by the inbound's type. Repeated steps and reports are ignored."""
    match inbound:
        case CrewStepped(draft_id, _, step, answer, spent, stands, booked):
            if draft.body is not None or step in {finished_step for finished_step, _ in draft.steps}:
                return EMPTY_DECISION
            return Decision(
                (CrewAnswered(draft=draft_id, step=step, answer=answer, spent=spent, stands=stands, booked=booked),)
            )
        case CrewReported():
            return EMPTY_DECISION if draft.body is not None else _decide_crew_report(inbound, draft, situation)
        case NotesRead():
            return EMPTY_DECISION if draft.body is not None else _propose_notes(inbound, draft, situation)
        case BibliographyPapersChecked():
            return EMPTY_DECISION if draft.body is not None else _propose_bibliography(inbound, draft, situation)
        case DraftOutdated():
            return _end_outdated_draft(inbound, draft, situation)
        case DraftJudged():
            return EMPTY_DECISION if draft.body is None else _decide_reaction(inbound, situation)
        case DraftLapsed(draft_id):
            return Decision((DraftEnded(draft_id, DraftEndReason.EXPIRED),))
        case DraftCommentFoundClosed(draft_id):
            return Decision((DraftEnded(draft_id, DraftEndReason.REPLACED),))


def _list_facts_for_leaving_thread(item: IssueId, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that end the drafts of ``item`` and remove its sections when ecos leaves the thread.

    A section whose draft a person edited stays, but is no longer updated.
    """
    by = Provenance(OPERATOR, OPERATOR_LOGIN, Permission.ADMIN)
    yield from (
        DraftEnded(draft_id, DraftEndReason.REJECTED, by) for draft_id in list_open_drafts(item, situation.known)
    )
    for purpose, table in SECTION_TABLES.items():
        section = table.of(situation.known).get(item)
        if section is not None and section.engine is not DraftAuthorKind.PERSON:
            yield SectionDeclined(item, by, purpose)
        elif section is not None and section.auto is not None:
            yield AutoUpdateStopped(item, purpose, by)


def _end_outdated_draft(outdated: DraftOutdated, draft: Draft, situation: Situation) -> Decision:
    """End a draft whose quotations are out of date, and say so in the thread.

    An update about master issues ends silently, unless a person edited it. ``close_ended_draft_comments`` deletes
    its draft.
    """
    draft_id = outdated.draft
    item = outdated.item
    ended = Decision((DraftEnded(draft_id, DraftEndReason.STALE),))
    if draft.is_master_issue_update and draft.engine is not DraftAuthorKind.PERSON:
        return ended
    return ended + decide_reply(item, handlers.describe_outdated_draft(draft_id, situation.known), situation)


def _decide_masters_seen(seen: MastersSeen, situation: Situation) -> Decision:
    """Record changes of linked master issues, and request a draft that reports them if they are news.

    News changes nothing while another draft of the item is open.
    """
    item = seen.item
    if item not in situation.known.items or (seen.news and any(list_open_drafts(item, situation.known))):
        return EMPTY_DECISION
    if not seen.news:
        return Decision((MastersNoted(item, seen.marks, seen.draft),))
    draft_id = handlers.make_draft_id(situation.cause, item)
    by = Provenance(OPERATOR, "ecos", Permission.NONE)
    request = DraftAsked(draft_id, item, DraftPurpose.UPDATES, by, situation.now, unasked=True)
    return Decision((request, MastersNoted(item, seen.marks, draft_id)))


def _end_draft_without_text(report: CrewReported, draft: Draft, situation: Situation) -> Decision:
    """End a draft for which no text was written, and say why, unless it is an update that nobody waits for."""
    draft_id = report.draft
    item = report.item
    is_empty = report.fault is CrewFault.EMPTY
    ended = Decision((DraftEnded(draft_id, DraftEndReason.EMPTY if is_empty else DraftEndReason.FAILED),))
    if feedback := find_plan_feedback_of_draft(item, draft_id, situation.known):
        is_routed = feedback.stage is not PlanFeedbackStage.PLANNING
        stage = PlanFeedbackStage.UNANSWERED if is_routed else PlanFeedbackStage.FAILED
        feedback = replace(
            feedback, stage=stage, fault=report.fault, flaws=report.flaws, agent=feedback.agent or report.agent
        )
        ended += Decision((PlanFeedbackNoted(item, feedback.key, feedback),))
        if not is_routed:  # The comment that says who gets it instead has the reason.
            return ended
    failed = DraftFailed(
        draft_id,
        fault=report.fault,
        purpose=draft.purpose,
        issue_count=report.issue_count,
        choice_problem=report.choice_problem,
        choice_position=report.choice_position,
        flaws=report.flaws,
        agent=report.agent,
    )
    if draft.wish and report.fault is None:
        return ended + decide_reply(item, PlanFeedbackNeedsModel(), situation)
    message = DraftSettled(item, draft_id, DraftEndReason.EMPTY, draft.purpose) if is_empty else failed
    return ended if draft.is_master_issue_update else ended + decide_reply(item, message, situation)


def _decide_crew_report(report: CrewReported, draft: Draft, situation: Situation) -> Decision:
    """Propose the text that a crew has reported for approval, or end the draft if it cannot be proposed.

    An automatic update of a section is approved at once, since ``--auto-update`` approved it in advance.
    """
    draft_id = report.draft
    item = report.item
    is_muted = get_silence_end(item, situation.known) > situation.now
    if draft.is_master_issue_update and (is_muted or report.fault is CrewFault.UNGROUNDED):
        return Decision((DraftEnded(draft_id, DraftEndReason.STALE),))  # Its news waits for another draft.
    if report.body is None:
        return _end_draft_without_text(report, draft, situation)
    cited_items = set(report.cites)
    cites = tuple(source for source in draft.stands if source.item in cited_items)
    drafted = DraftTextRecorded(
        draft=draft_id,
        engine=report.engine,
        body=report.body,
        cites=cites,
        dropped=report.dropped,
        trouble=report.trouble,
        fault=report.fault,
    )
    if draft.anew:
        by = recheck_auto_update_right(draft.by, item, situation)
        if by is None:
            return stop_updates_for_lost_right(draft.by, item, situation)
        return Decision((drafted, DraftApproved(draft_id, report.body, by, situation.now)))
    if draft.revises is None:
        return Decision((drafted,)) + decide_reply(item, DraftProposed(draft_id), situation)
    if draft.revises not in OPEN_DRAFTS.of(situation.known):  # it was approved or ended meanwhile
        discarded = DraftSettled(item, draft_id, DraftEndReason.REJECTED, draft.purpose)
        return Decision((DraftEnded(draft_id, DraftEndReason.REJECTED),)) + decide_reply(item, discarded, situation)
    replaced = DraftEnded(draft.revises, DraftEndReason.REPLACED, draft.by)
    return Decision((replaced, drafted)) + decide_reply(item, DraftProposed(draft_id), situation)


def _request_notes_draft(item: IssueId, situation: Situation) -> Decision:
    """Request a draft of the findings of the closed sessions of ``item``, unless another draft is open."""
    waiting_sessions = list_sessions_awaiting_draft(item, situation.known)
    if not waiting_sessions or any(list_open_drafts(item, situation.known)):
        return EMPTY_DECISION
    closer = SESSIONS.of(situation.known)[waiting_sessions[0]].closer or ClaimHolder("ecos")
    by = Provenance(closer.user, closer.agent or closer.login, Permission.NONE)
    draft_id = handlers.make_draft_id(situation.cause, item)
    return Decision((DraftAsked(draft_id, item, DraftPurpose.FINDINGS, by, situation.now, unasked=True),))


def _propose_notes(report: NotesRead, draft: Draft, situation: Situation) -> Decision:
    """Propose the findings that were read from the sessions' notes.

    If there are none, ecos says so only if somebody asked, or if some may be missing.
    """
    draft_id = report.draft
    item = report.item
    if report.body is None:
        ended = Decision((DraftEnded(draft_id, DraftEndReason.EMPTY),))
        stays_silent = draft.unasked and not report.unheard
        return ended if stays_silent else ended + decide_reply(item, NoSessionNotes(report.unheard), situation)
    facts = (
        NotesQuoted(draft_id, report.quotes, report.extends),
        DraftTextRecorded(draft_id, DraftAuthorKind.TEMPLATE, report.body),
    )
    if get_silence_end(item, situation.known) > situation.now:
        return Decision((*facts, DraftEnded(draft_id, DraftEndReason.STALE)))  # its sessions wait again
    return Decision(facts) + decide_reply(item, DraftProposed(draft_id), situation)


def _propose_bibliography(report: BibliographyPapersChecked, draft: Draft, situation: Situation) -> Decision:
    """Propose the bibliography in ``report``, or end the draft if there is nothing new.

    Only a new bibliography replaces the open one. The operator gets no reply about an ended draft, since the
    terminal reads the report itself.
    """
    draft_id = report.draft
    item = report.item
    if report.body is None or report.outcome is not BibliographyCheckOutcome.PROPOSED:
        ended = Decision((DraftEnded(draft_id, DraftEndReason.EMPTY),))
        message = NoBibliography(report.outcome)
        return ended if draft.by.by == OPERATOR else ended + decide_reply(item, message, situation)
    other_ids = (
        other_id for other_id in list_open_drafts(item, situation.known, draft.purpose) if other_id != draft_id
    )
    replaced = (DraftEnded(other_id, DraftEndReason.REPLACED, draft.by) for other_id in other_ids)
    drafted = DraftTextRecorded(draft_id, DraftAuthorKind.TEMPLATE, report.body, (Cited(item, report.stamp),))
    return Decision((*replaced, drafted)) + decide_reply(item, DraftProposed(draft_id), situation)


def _decide_reaction(judged: DraftJudged, situation: Situation) -> Decision:
    """Approve or reject a draft for a 👍 or 👎 on its proposal. The reaction counts like a command."""
    right = situation.get_permission(judged.by.id, judged.item.repo)
    if judged.by.bot or not right.is_at_least(handlers.APPROVAL_PERMISSION):
        return EMPTY_DECISION
    by = Provenance(judged.by.id, judged.by.login, right)
    if not judged.approves:
        return Decision((DraftEnded(judged.draft, DraftEndReason.REJECTED, by),)) + _acknowledge_reaction(
            judged, situation
        )
    outcome = handlers.decide_approval(judged.draft, by, judged.at, situation)
    if isinstance(outcome, Message):
        return decide_reply(judged.item, outcome, situation)
    facts, ending = outcome
    if ending is None:
        return Decision(facts) + _acknowledge_reaction(judged, situation)
    message = handlers.describe_outdated_draft(judged.draft, situation.known)
    return Decision(facts) + decide_reply(judged.item, message, situation)


def _acknowledge_reaction(judged: DraftJudged, situation: Situation) -> Decision:
    """Return a decision that adds a 🚀 to the draft, to show that the person's reaction has counted."""
    comment = OPEN_DRAFTS.of(situation.known)[judged.draft].comment
    return Decision((), (React(judged.item, comment, Reaction.ROCKET),))


def _decide_draft_comment_edit(written: CommentWritten, situation: Situation) -> Decision:
    """Make the new text of an edited proposal the draft, if the editor may approve drafts and the text has no flaw."""
    item = written.item.id
    by = written.source.sender
    draft_id = find_draft_in_comment(item, written.comment.id, situation.known)
    redraft = situation.observed.details.get(DraftEditedByPerson)
    right = situation.get_permission(by.id, item.repo)
    if draft_id is None or not right.is_at_least(handlers.APPROVAL_PERMISSION):
        return EMPTY_DECISION
    drafts = situation.observed.details.get_all(DraftCommentSeen)
    flaws = [proposal.flaw for proposal in drafts if proposal.draft == draft_id and proposal.flaw]
    if flaws:
        return decide_reply(item, MistakeNoted(flaws[0], suggestion=draft_id), situation)
    if redraft is None:
        return EMPTY_DECISION
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    editor = Provenance(by.id, by.login, right)
    edited = DraftTextRecorded(
        draft_id,
        DraftAuthorKind.PERSON,
        redraft.text,
        draft.cites,
        by=editor,
        at=written.comment.updated_at,
    )
    if draft.body is not None and DraftCommentEditOverwritten() in situation.observed.details:
        return Decision((edited,), (EditDraftComment(item, draft_id, editor, draft.body, redraft.text),))
    return Decision((edited,))


def _request_section_update(item: IssueId, situation: Situation) -> Decision:
    """Request a new draft of the section, if the person who gave ``--auto-update`` still has the right.

    The updates stop if that person has lost the right, or if somebody has edited the section.
    """
    purpose = DraftPurpose.LINK_THEORY
    section = SECTION_TABLES[purpose].of(situation.known).get(item)
    if section is None or section.auto is None or any(list_open_drafts(item, situation.known, purpose)):
        return EMPTY_DECISION
    if is_section_edited_by_person(item, purpose, situation.known):
        message = AutoUpdateEnded(item, edited=True)
        return Decision((AutoUpdateStopped(item, purpose),)) + decide_reply(item, message, situation)
    by = recheck_auto_update_right(section.auto, item, situation)
    if by is None:
        return stop_updates_for_lost_right(section.auto, item, situation)
    draft_id = handlers.make_draft_id(situation.cause, item)
    return Decision((DraftAsked(draft_id, item, purpose, by, situation.now, anew=True),))


def recheck_auto_update_right(requester: Provenance, item: IssueId, situation: Situation) -> Provenance | None:
    """Return the person who gave ``--auto-update`` with their current right, or None if that is no longer enough."""
    if requester.by == OPERATOR:
        return requester
    right = situation.get_permission(requester.by, item.repo)
    return replace(requester, right=right) if right.is_at_least(handlers.AUTO_UPDATE_PERMISSION) else None


def stop_updates_for_lost_right(requester: Provenance, item: IssueId, situation: Situation) -> Decision:
    """Stop the automatic updates of the section, and reply that ``requester`` has lost the right to ask for them."""
    stopped = AutoUpdateStopped(item, DraftPurpose.LINK_THEORY)
    return Decision((stopped,)) + decide_reply(item, AutoUpdateEnded(item, requester.login), situation)
