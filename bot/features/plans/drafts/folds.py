"""Applies the facts about drafts to the state."""

from copy import replace

from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, RepoId
from bot.features.plans.drafts.facts import (
    SECTION_ASPECTS,
    AutoUpdateStopped,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    DraftEnded,
    DraftEndReason,
    DraftTextRecorded,
    MastersNoted,
    NotesQuoted,
    SectionDeclined,
    SectionEnd,
    SectionEnded,
    StatusMark,
)
from bot.features.plans.drafts.messages import DraftProposed
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.session_quotes import list_sessions_awaiting_draft
from bot.features.plans.drafts.spending import charge_draft
from bot.features.plans.drafts.table import (
    HANDLED_SESSIONS,
    OPEN_DRAFTS,
    SECTION_TABLES,
    SEEN_MASTERS,
    ApprovedSection,
    Draft,
    HandledSessions,
    SeenStatuses,
    find_revision,
    get_seen_marks,
    list_open_drafts,
)
from bot.features.plans.drafts.writers.master_progress import apply_mark_changes
from bot.record.action import Aspect, Reply
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.draft_keys import make_notes_place
from bot.record.link import Origin
from bot.record.payload import Done
from bot.record.text import Place
from bot.state import graph
from bot.state.feature_tables.approvals import DescriptionEdit
from bot.state.feature_tables.plans import withdraw_passages_of_draft
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.wishes import WISHES, WishStage, list_wishes
from bot.state.fold.erasing import convert_origin_to_place
from bot.state.fold.facts import FactFold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import DueErasure, PendingAction


def _fold_draft_asked(branch: State, fact: DraftAsked, index: Index, now: Instant) -> None:
    """Add the requested draft to the open drafts, with the closed sessions that wait for it."""
    sessions = (
        list_sessions_awaiting_draft(fact.item, branch)
        if get_purpose_definition(fact.purpose).shows_session_notes
        else ()
    )
    draft = Draft(
        item=fact.item,
        purpose=fact.purpose,
        by=fact.provenance,
        at=fact.at,
        auto=fact.auto,
        anew=fact.anew,
        unasked=fact.unasked,
        sessions=sessions,
        since=fact.since,
        domain=fact.domain,
        wish=fact.wish,
        revises=fact.revises,
        agent=fact.agent,
        repositories=fact.repositories,
        is_plan=fact.is_plan,
        script=fact.script,
        copy=fact.copy,
        looks_first=fact.looks_first,
        every=fact.every,
        replaces=fact.replaces,
    )
    OPEN_DRAFTS.put(branch, fact.draft, draft, index)


def _fold_crew_answered(branch: State, fact: CrewAnswered, index: Index, now: Instant) -> None:
    """Append a finished step to its draft, and replace the cost that was booked for it with the actual cost."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is None:
        return
    updated_draft = replace(
        draft,
        steps=(*draft.steps, (fact.step, fact.answer)),
        stands=fact.stands or draft.stands,
    )
    OPEN_DRAFTS.put(branch, fact.draft, updated_draft, index)
    charge_draft(branch, fact.draft, index, now, spent=fact.spent, booked=fact.booked)


def _fold_notes_quoted(branch: State, fact: NotesQuoted, index: Index, now: Instant) -> None:
    """Store in the open draft which sessions it quotes, and which approved draft it extends."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is not None:
        OPEN_DRAFTS.put(branch, fact.draft, replace(draft, quotes=fact.quotes, extends=fact.extends), index)


def _fold_masters_noted(branch: State, fact: MastersNoted, index: Index, now: Instant) -> None:
    """Record the master issues' statuses as seen, or store them in the draft that will report them."""
    if fact.draft is None:
        _record_seen_marks(branch, fact.item, fact.marks, index)
    elif draft := OPEN_DRAFTS.of(branch).get(fact.draft):
        OPEN_DRAFTS.put(branch, fact.draft, replace(draft, news=fact.marks), index)


def _record_seen_marks(branch: State, item: IssueId, changes: tuple[StatusMark, ...], index: Index) -> None:
    """Apply ``changes`` to the statuses of linked master issues that ``item`` has seen."""
    if marks := apply_mark_changes(get_seen_marks(item, branch), changes):
        SEEN_MASTERS.put(branch, item, SeenStatuses(marks), index)
    else:
        SEEN_MASTERS.drop(branch, item, index)


def fold_draft_text(branch: State, fact: DraftTextRecorded, index: Index, now: Instant) -> None:
    """Store the text of an open draft. If a person edited it, also record that person's latest edit."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is None:
        return
    edits = draft.edits
    if fact.by is not None:
        edits = (*(edit for edit in edits if edit.by != fact.by.by), DescriptionEdit(fact.at, fact.by.by))
    updated_draft = replace(
        draft,
        edits=edits,
        engine=fact.engine,
        body=fact.body,
        cites=fact.cites,
        fault=fact.fault,
        edited_at=fact.at,
        proposed=draft.proposed or index,
    )
    OPEN_DRAFTS.put(branch, fact.draft, updated_draft, index)


def _fold_draft_approved(branch: State, fact: DraftApproved, index: Index, now: Instant) -> None:
    """Close the approved draft, and make it the section of its item if its purpose has a section."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is None:
        return
    OPEN_DRAFTS.drop(branch, fact.draft, index)
    if draft.purpose not in SECTION_TABLES:
        return
    old_section = SECTION_TABLES[draft.purpose].of(branch).get(draft.item)
    old_auto = old_section.auto if old_section is not None else None
    section = ApprovedSection(
        fact.draft,
        fact.body,
        names=_list_other_cited_repos(draft),
        by_hand=not draft.anew,
        stands=draft.stands,
        auto=draft.by if draft.auto or (draft.anew and old_auto) else old_auto,
        asked=None if draft.unasked else draft.by,
        approved=fact.provenance,
        engine=draft.engine if fact.body == draft.body else fact.engine or DraftAuthorKind.CREW,
        steps=draft.steps if get_purpose_definition(draft.purpose).allows_auto_update else (),
        approved_draft=old_section.approved_draft if draft.anew and old_section else fact.draft,
    )
    _schedule_section_erasure(branch, draft.item, draft.purpose, index)
    _mark_sources_handled(branch, draft, index)
    SECTION_TABLES[draft.purpose].put(branch, draft.item, section, index)
    if section.by_hand:
        _forget_last_written_text(branch, draft.item, SECTION_ASPECTS[draft.purpose])


def _forget_last_written_text(branch: State, item: IssueId, aspect: Aspect) -> None:
    """Forget which text ecos last wrote into a section, since an approved text may replace whatever is there."""
    last_write = branch.written_aspects.get((item, aspect))
    if last_write is not None:
        # The notice that the section does not fit was about another text. This one may fit.
        did_not_fit = SectionEnded(SectionEnd.UNPLACED) in last_write.details
        details = last_write.details.without(SectionEnded) if did_not_fit else last_write.details
        branch.written_aspects = branch.written_aspects.set(
            (item, aspect), replace(last_write, text=None, details=details)
        )


def _list_other_cited_repos(draft: Draft) -> tuple[RepoId, ...]:
    """List the repositories, other than the draft's own, whose items ``draft`` cites.

    Names that a person added by editing the proposal are not included.
    """
    return tuple(sorted({cited.item.repo for cited in draft.cites} - {draft.item.repo}))


def _fold_draft_ended(branch: State, fact: DraftEnded, index: Index, now: Instant) -> None:
    """Remove a draft that ended without approval, and schedule the erasure of its copies of notes."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is None:
        return
    OPEN_DRAFTS.drop(branch, fact.draft, index)
    _mark_sources_handled(
        branch, draft, index, still_pending=fact.ending in (DraftEndReason.REPLACED, DraftEndReason.STALE)
    )
    _end_proposed_wishes(branch, draft, fact, index)
    if draft.quotes:
        _schedule_notes_erasure(branch, fact.draft, make_notes_place(fact.draft, draft.item), index)
        if draft.comment is not None:  # the webhooks of edits contain the notes too
            _schedule_notes_erasure(
                branch, fact.draft, convert_origin_to_place(Origin(draft.item, draft.comment)), index
            )


def _end_proposed_wishes(branch: State, draft: Draft, fact: DraftEnded, index: Index) -> None:
    """End the wishes whose new issues were in ``draft``, unless a revision carries them on."""
    wishes = list_wishes(draft.item, branch)
    is_revised = fact.ending is DraftEndReason.REPLACED and find_revision(fact.draft, branch)
    if not wishes or draft.purpose is not DraftPurpose.SPLIT or is_revised:
        return
    is_rejected = fact.ending is DraftEndReason.REJECTED and fact.provenance is not None
    stage = WishStage.REJECTED if is_rejected else WishStage.UNANSWERED
    updated = (
        replace(wish, stage=stage)
        if wish.stage is WishStage.PROPOSED and (draft.body or wish.draft == fact.draft)
        else wish
        for wish in wishes
    )
    WISHES.put(branch, draft.item, tuple(updated), index)


def _mark_sources_handled(branch: State, draft: Draft, index: Index, *, still_pending: bool = False) -> None:
    """Mark the master issues' news and the closed sessions that ``draft`` covers as handled.

    With ``still_pending``, they wait for another draft instead. Deleted sessions are forgotten.
    """
    if draft.news and not still_pending:
        _record_seen_marks(branch, draft.item, draft.news, index)
    draft_sessions = {*draft.sessions, *(quote.session for quote in draft.quotes if quote.closed)}
    if draft_sessions:
        before = {*(HANDLED_SESSIONS.of(branch).get(draft.item) or HandledSessions()).sessions}
        after = before - draft_sessions if still_pending else before | draft_sessions
        existing_sessions = sorted(session_id for session_id in after if session_id in SESSIONS.of(branch))
        HANDLED_SESSIONS.put(branch, draft.item, HandledSessions(tuple(existing_sessions)), index)


def _schedule_section_erasure(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    """Schedule the erasure of the stored texts of the section of ``item``, if that section shows notes of sessions."""
    section = SECTION_TABLES[purpose].of(branch).get(item)
    if section is not None and get_purpose_definition(purpose).shows_session_notes:
        _schedule_notes_erasure(branch, section.draft, make_notes_place(section.draft, item), index)


def _schedule_notes_erasure(branch: State, draft_id: DraftId, place: Place, index: Index) -> None:
    """Schedule the erasure of a draft's copy of notes, which is stored at ``place``."""
    erasure = DueErasure(index, f"crew:{draft_id}:report", "the draft's copy of notes is not needed any more")
    branch.due_erasures = branch.due_erasures.set(place, erasure)


def _fold_auto_update_stopped(branch: State, fact: AutoUpdateStopped, index: Index, now: Instant) -> None:
    """Turn off the automatic updates of a section, and drop those that are being drafted."""
    section = SECTION_TABLES[fact.purpose].of(branch).get(fact.item)
    if section is not None:
        SECTION_TABLES[fact.purpose].put(branch, fact.item, replace(section, auto=None), index)
    _drop_auto_update_drafts(branch, fact.item, fact.purpose, index)
    graph.bump_item_version(branch, fact.item, index)


def _drop_auto_update_drafts(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    """Remove the open drafts that are automatic updates of the section of ``item``."""
    for draft_id in [
        draft_id for draft_id in list_open_drafts(item, branch, purpose) if OPEN_DRAFTS.of(branch)[draft_id].anew
    ]:
        OPEN_DRAFTS.drop(branch, draft_id, index)


def _fold_section_declined(branch: State, fact: SectionDeclined, index: Index, now: Instant) -> None:
    """Remove a section that a person undid, along with its gaps and the automatic updates that are being drafted."""
    section = SECTION_TABLES[fact.purpose].of(branch).get(fact.item)
    if section is not None and section.approved_draft is not None:
        withdraw_passages_of_draft(branch, fact.item, section.approved_draft, index)
    _schedule_section_erasure(branch, fact.item, fact.purpose, index)
    SECTION_TABLES[fact.purpose].drop(branch, fact.item, index)
    _drop_auto_update_drafts(branch, fact.item, fact.purpose, index)


FOLDS = (
    FactFold(DraftAsked, _fold_draft_asked),
    FactFold(CrewAnswered, _fold_crew_answered),
    FactFold(NotesQuoted, _fold_notes_quoted),
    FactFold(MastersNoted, _fold_masters_noted),
    FactFold(DraftTextRecorded, fold_draft_text),
    FactFold(DraftApproved, _fold_draft_approved),
    FactFold(DraftEnded, _fold_draft_ended),
    FactFold(AutoUpdateStopped, _fold_auto_update_stopped),
    FactFold(SectionDeclined, _fold_section_declined),
)


def _record_proposal_comment(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Record in which comment a proposal was posted, so that reactions and edits are looked for there.

    No decision depends on this change.
    """
    if not isinstance(pending.action, Reply) or done.comment is None:
        return
    for message in pending.action.messages:
        draft = OPEN_DRAFTS.of(branch).get(message.draft) if isinstance(message, DraftProposed) else None
        if draft is not None and isinstance(message, DraftProposed):
            posted_draft = replace(draft, comment=done.comment, shown_at=now)
            OPEN_DRAFTS.put(branch, message.draft, posted_draft, index=None)


RECEIPTS = (ReceiptHandler(Reply, _record_proposal_comment),)
