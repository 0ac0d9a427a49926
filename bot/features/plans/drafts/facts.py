"""Defines the facts about drafts and their sections."""

from enum import StrEnum

from bot.basics.record import replace
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, TextId
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import Cited, QuotedSession, StatusMark, apply_mark_changes
from bot.features.plans.drafts.inbounds import (
    BRIEF_STEPS,
    COMPARISON_STEP,
    LOOKUPS_STEP,
    describe_author,
    describe_step,
)
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.session_quotes import list_sessions_awaiting_draft
from bot.features.plans.drafts.spending import charge_draft
from bot.features.plans.drafts.table import (
    HANDLED_SESSIONS,
    LINK_THEORY_SECTIONS,
    OPEN_DRAFTS,
    SECTION_TABLES,
    SEEN_MASTERS,
    Draft,
    HandledSessions,
    SeenStatuses,
    find_revision,
    get_seen_marks,
    list_open_drafts,
)
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose, ModelUsage, RepeatPeriod
from bot.record.draft_keys import make_notes_place
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Origin, Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.text import Place, Span
from bot.state import graph
from bot.state.feature_tables.approvals import DescriptionEdit
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK, PlanFeedbackStage, list_plan_feedback
from bot.state.feature_tables.plans import withdraw_passages_of_draft
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.fold.erasing import convert_origin_to_place
from bot.state.model import State
from bot.state.pending import DueErasure
from bot.state.tables import FeatureTable

JUDGING_TIMES = FeatureTable("judging-times", IssueId, Instant)
"""For each plan whose suggestions a model may get, when it last got them, or 0.

Only ``--auto-update`` adds a row, so a section that an earlier version has set to update itself has none. A row
outlives ``--stop``, so that starting again allows no second run on the same day.
"""


@kind("masters-noted")
class MastersNoted(Fact):
    """Records that ``item`` has seen the statuses of its linked master issues that are in ``marks``."""

    item: IssueId
    marks: tuple[StatusMark, ...]
    draft: DraftId | None = None
    """If this is set, the marks count as seen only once this draft is settled. Otherwise they count from now on."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Record the master issues' statuses as seen, or store them in the draft that will report them."""
        if self.draft is None:
            record_seen_marks(branch, self.item, self.marks, index)
        elif draft := OPEN_DRAFTS.of(branch).get(self.draft):
            OPEN_DRAFTS.put(branch, self.draft, replace(draft, news=self.marks), index)

    def describe(self, log: LogFormatter) -> str:
        states = [
            f"{log.format_item(mark.item)} is {mark.status or 'not watched any more'}"
            for mark in self.marks
            if mark.item == mark.master
        ]
        if work_count := len(self.marks) - len(states):
            states.append(f"changes of finished work: {work_count}")
        reader = f"draft {self.draft}" if self.draft else log.format_item(self.item)
        return f"noted for {reader}: {'; '.join(states) or 'no change'}"


class DraftEndReason(StrEnum):
    """The reason why a draft ended without being approved."""

    REJECTED = "rejected"
    STALE = "stale"
    EXPIRED = "expired"
    REPLACED = "replaced"
    FAILED = "failed"
    EMPTY = "empty"


@kind("draft-asked")
class DraftAsked(Fact):
    """Records that a draft was requested for ``item``."""

    draft: DraftId
    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance
    at: Instant
    auto: bool = False
    """Whether the text is kept up to date once it is approved."""
    anew: bool = False
    """Whether this draft is such an automatic update, made on behalf of ``provenance``."""
    unasked: bool = False
    """Whether the draft began without a command. Then ``provenance`` closed a session, or is ecos itself."""
    since: Instant = Instant(0)
    """The time from which a changelog reports."""
    domain: Span | str = ""
    """The research domain of a bibliography: a span of a comment, or the words typed on the terminal."""
    wish: Span | str = ""
    """What the person asks of a split: a span of a comment, or the words typed on the terminal."""
    revises: DraftId | None = None
    """The proposal that the feedback is about. It stays open until this draft is proposed."""
    agent: str = ""
    """The profile that the operator chose as the planner of a split, or ``none``. It is empty for the usual planner."""
    repositories: tuple[Span | str, ...] = ()
    """The value of each ``--repository`` of a split."""
    is_plan: bool = True
    """False for a split with ``--no-plan``."""
    script: str = ""
    """The value of ``--script``."""
    copy: Span | str = ""
    """The value of ``--copy``."""
    looks_first: bool = False
    every: RepeatPeriod | None = None
    replaces: tuple[DraftId, ...] = ()
    """The drafts in whose place this one is asked for, and those that they had replaced, the newest last."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Add the requested draft to the open drafts, with the closed sessions that wait for it."""
        sessions = (
            list_sessions_awaiting_draft(self.item, branch)
            if get_purpose_definition(self.purpose).shows_session_notes
            else ()
        )
        draft = Draft(
            item=self.item,
            purpose=self.purpose,
            by=self.provenance,
            at=self.at,
            auto=self.auto,
            anew=self.anew,
            unasked=self.unasked,
            sessions=sessions,
            since=self.since,
            domain=self.domain,
            wish=self.wish,
            revises=self.revises,
            agent=self.agent,
            repositories=self.repositories,
            is_plan=self.is_plan,
            script=self.script,
            copy=self.copy,
            looks_first=self.looks_first,
            every=self.every,
            replaces=self.replaces,
        )
        OPEN_DRAFTS.put(branch, self.draft, draft, index)

    def describe(self, log: LogFormatter) -> str:
        item = log.format_item(self.item)
        if self.unasked and self.purpose is DraftPurpose.UPDATES:
            return f"a master issue linked to {item} changed, so an update is drafted: {self.draft}"
        if self.unasked:
            return f"{self.provenance.login} closed a session of {item}, so its findings are drafted: {self.draft}"
        suffix = ""
        if self.auto:
            suffix = ", to be kept up to date"
        elif self.anew:
            suffix = ", anew"
        request = f"asked for a draft ({self.purpose.value}) for {item}"
        return f"{format_provenance(self.provenance)} {request}{suffix}: {self.draft}"


@kind("crew-answered")
class CrewAnswered(Fact):
    """Records that one step in writing a draft is done, so that it is not repeated."""

    draft: DraftId
    step: str
    answer: TextId
    spent: ModelUsage = ModelUsage()
    """What the step's model calls cost. It replaces the amount in ``booked``."""
    stands: tuple[Cited, ...] = ()
    """The items that the draft is made from, with their stamps. If it is empty, the earlier ones stay."""
    booked: ModelUsage = ModelUsage()
    """The cost that was booked in advance for the step's model calls."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Append a finished step to its draft, and replace the cost that was booked for it with the actual cost."""
        draft = OPEN_DRAFTS.of(branch).get(self.draft)
        if draft is None:
            return
        updated_draft = replace(
            draft,
            steps=(*draft.steps, (self.step, self.answer)),
            stands=self.stands or draft.stands,
        )
        OPEN_DRAFTS.put(branch, self.draft, updated_draft, index)
        charge_draft(branch, self.draft, index, now, spent=self.spent, booked=self.booked)

    def describe(self, log: LogFormatter) -> str:
        if self.step in BRIEF_STEPS:
            return f"draft {self.draft}: ecos read the plan and its work; `ecos why {self.draft}` says more"
        if self.step in (LOOKUPS_STEP, COMPARISON_STEP):
            return f"draft {self.draft}: {describe_step(self.step)}"
        calls = f", {self.spent.calls} calls, {self.spent.tokens} tokens" if self.spent.calls else ""
        return f"draft {self.draft}: {self.step} said {log.quote_text(self.answer)}{calls}"


@kind("drafted")
class DraftTextRecorded(Fact):
    """Records the text of a draft, which can now be approved.

    The fields that ``CrewReported`` has too mean the same as there.
    """

    draft: DraftId
    engine: DraftAuthorKind
    body: TextId
    cites: tuple[Cited, ...] = ()
    dropped: int = 0
    trouble: str | None = None
    by: Provenance | None = None
    """The person who made this text by editing the draft, if anybody did."""
    at: Instant = Instant(0)
    """The time of that edit. Only reactions after it count."""
    fault: CrewFault | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store the text of an open draft. If a person edited it, also record that person's latest edit."""
        draft = OPEN_DRAFTS.of(branch).get(self.draft)
        if draft is None:
            return
        edits = draft.edits
        if self.by is not None:
            edits = (*(edit for edit in edits if edit.by != self.by.by), DescriptionEdit(self.at, self.by.by))
        updated_draft = replace(
            draft,
            edits=edits,
            engine=self.engine,
            body=self.body,
            cites=self.cites,
            fault=self.fault,
            edited_at=self.at,
            proposed=draft.proposed or index,
        )
        OPEN_DRAFTS.put(branch, self.draft, updated_draft, index)

    def describe(self, log: LogFormatter) -> str:
        author = format_provenance(self.by) if self.by else describe_author(self.engine)
        dropped_note = f", {self.dropped} sentences dropped" if self.dropped else ""
        return f"{author} drafted {self.draft}, citing {len(self.cites)} items{dropped_note}"


@kind("notes-quoted")
class NotesQuoted(Fact):
    """Records which sessions' notes a draft of findings quotes. The fields mean the same as in ``NotesRead``."""

    draft: DraftId
    quotes: tuple[QuotedSession, ...]
    extends: DraftId | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store in the open draft which sessions it quotes, and which approved draft it extends."""
        draft = OPEN_DRAFTS.of(branch).get(self.draft)
        if draft is not None:
            OPEN_DRAFTS.put(branch, self.draft, replace(draft, quotes=self.quotes, extends=self.extends), index)

    def describe(self, log: LogFormatter) -> str:
        return f"draft {self.draft} quotes the sessions {', '.join(quote.session for quote in self.quotes)}"


@kind("draft-ended")
class DraftEnded(Fact):
    """Records that a draft ended without approval."""

    draft: DraftId
    ending: DraftEndReason
    provenance: Provenance | None = None
    """The person who ended the draft, or None if no person did."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Remove a draft that ended without approval, and schedule the erasure of its copies of notes."""
        draft = OPEN_DRAFTS.of(branch).get(self.draft)
        if draft is None:
            return
        OPEN_DRAFTS.drop(branch, self.draft, index)
        mark_sources_handled(
            branch, draft, index, still_pending=self.ending in (DraftEndReason.REPLACED, DraftEndReason.STALE)
        )
        _end_proposed_plan_feedback(branch, draft, self, index)
        if draft.quotes:
            schedule_notes_erasure(branch, self.draft, make_notes_place(self.draft, draft.item), index)
            if draft.comment is not None:  # the webhooks of edits contain the notes too
                schedule_notes_erasure(
                    branch, self.draft, convert_origin_to_place(Origin(draft.item, draft.comment)), index
                )

    def describe(self, log: LogFormatter) -> str:
        editor = f", by {format_provenance(self.provenance)}" if self.provenance else ""
        return f"draft {self.draft} is {self.ending.value}{editor}"


@kind("judging-allowed")
class JudgingAllowed(Fact):
    """Records that a model may get the suggestions of ``item`` for as long as its section updates itself."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.item not in JUDGING_TIMES.of(branch):
            JUDGING_TIMES.put(branch, self.item, Instant(0), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} let a model judge the suggestions of {log.format_item(self.item)}"


@kind("auto-update-started")
class AutoUpdateStarted(Fact):
    """Records that the approved comparison of ``item`` is kept up to date from now on."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if section := LINK_THEORY_SECTIONS.of(branch).get(self.item):
            LINK_THEORY_SECTIONS.put(branch, self.item, replace(section, auto=self.provenance), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} had the section of {log.format_item(self.item)} kept up to date"


@kind("auto-update-stopped")
class AutoUpdateStopped(Fact):
    """Records that ecos no longer updates the section of ``item`` automatically."""

    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Turn off the automatic updates of a section, and drop those that are being drafted."""
        section = SECTION_TABLES[self.purpose].of(branch).get(self.item)
        if section is not None:
            SECTION_TABLES[self.purpose].put(branch, self.item, replace(section, auto=None), index)
        drop_auto_update_drafts(branch, self.item, self.purpose, index)
        graph.bump_item_version(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        stopped = f"{self.purpose.value} of {log.format_item(self.item)} is not kept up to date any more"
        if self.provenance:
            return f"{stopped} by {format_provenance(self.provenance)}"
        return f"{stopped}: somebody edited it, or who asked for it lost the right"


@kind("section-declined")
class SectionDeclined(Fact):
    """Records that a person undid the section of ``item``, so ecos removes it and no longer updates it."""

    item: IssueId
    provenance: Provenance
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Remove a section that a person undid, along with its gaps and the automatic updates that are
        being drafted.
        """
        section = SECTION_TABLES[self.purpose].of(branch).get(self.item)
        if section is not None and section.approved_draft is not None:
            withdraw_passages_of_draft(branch, self.item, section.approved_draft, index)
        schedule_section_erasure(branch, self.item, self.purpose, index)
        SECTION_TABLES[self.purpose].drop(branch, self.item, index)
        drop_auto_update_drafts(branch, self.item, self.purpose, index)

    def describe(self, log: LogFormatter) -> str:
        section = get_purpose_definition(self.purpose).undo_name
        return f"{format_provenance(self.provenance)} had ecos remove the {section} of {log.format_item(self.item)}"


SectionFact = AutoUpdateStopped | SectionDeclined
"""The facts about an item's section, not about a draft."""
DraftFact = DraftAsked | CrewAnswered | NotesQuoted | DraftTextRecorded | DraftApproved | DraftEnded | SectionFact


def record_seen_marks(branch: State, item: IssueId, changes: tuple[StatusMark, ...], index: Index) -> None:
    """Apply ``changes`` to the statuses of linked master issues that ``item`` has seen."""
    if marks := apply_mark_changes(get_seen_marks(item, branch), changes):
        SEEN_MASTERS.put(branch, item, SeenStatuses(marks), index)
    else:
        SEEN_MASTERS.drop(branch, item, index)


def _end_proposed_plan_feedback(branch: State, draft: Draft, fact: DraftEnded, index: Index) -> None:
    """End the wishes whose new issues were in ``draft``, unless a revision carries them on."""
    plan_feedback = list_plan_feedback(draft.item, branch)
    is_revised = fact.ending is DraftEndReason.REPLACED and find_revision(fact.draft, branch)
    if not plan_feedback or draft.purpose is not DraftPurpose.SPLIT or is_revised:
        return
    is_rejected = fact.ending is DraftEndReason.REJECTED and fact.provenance is not None
    stage = PlanFeedbackStage.REJECTED if is_rejected else PlanFeedbackStage.UNANSWERED
    updated = (
        replace(feedback, stage=stage)
        if feedback.stage is PlanFeedbackStage.PROPOSED and (draft.body or feedback.draft == fact.draft)
        else feedback
        for feedback in plan_feedback
    )
    PLAN_FEEDBACK.put(branch, draft.item, tuple(updated), index)


def mark_sources_handled(branch: State, draft: Draft, index: Index, *, still_pending: bool = False) -> None:
    """Mark the master issues' news and the closed sessions that ``draft`` covers as handled.

    With ``still_pending``, they wait for another draft instead. Deleted sessions are forgotten.
    """
    if draft.news and not still_pending:
        record_seen_marks(branch, draft.item, draft.news, index)
    draft_sessions = {*draft.sessions, *(quote.session for quote in draft.quotes if quote.closed)}
    if draft_sessions:
        before = {*(HANDLED_SESSIONS.of(branch).get(draft.item) or HandledSessions()).sessions}
        after = before - draft_sessions if still_pending else before | draft_sessions
        existing_sessions = sorted(session_id for session_id in after if session_id in SESSIONS.of(branch))
        HANDLED_SESSIONS.put(branch, draft.item, HandledSessions(tuple(existing_sessions)), index)


def schedule_notes_erasure(branch: State, draft_id: DraftId, place: Place, index: Index) -> None:
    """Schedule the erasure of a draft's copy of notes, which is stored at ``place``."""
    erasure = DueErasure(index, f"crew:{draft_id}:report", "the draft's copy of notes is not needed any more")
    branch.due_erasures = branch.due_erasures.set(place, erasure)


def drop_auto_update_drafts(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    """Remove the open drafts that are automatic updates of the section of ``item``."""
    for draft_id in [
        draft_id for draft_id in list_open_drafts(item, branch, purpose) if OPEN_DRAFTS.of(branch)[draft_id].anew
    ]:
        OPEN_DRAFTS.drop(branch, draft_id, index)


def schedule_section_erasure(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    """Schedule the erasure of the stored texts of the section of ``item``, if that section shows notes of sessions."""
    section = SECTION_TABLES[purpose].of(branch).get(item)
    if section is not None and get_purpose_definition(purpose).shows_session_notes:
        schedule_notes_erasure(branch, section.draft, make_notes_place(section.draft, item), index)
