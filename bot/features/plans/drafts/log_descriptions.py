"""Describes the facts and inbounds about drafts in sentences for `ecos why`."""

from bot.features.plans.drafts.facts import (
    AutoUpdateStopped,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    DraftEnded,
    DraftFact,
    DraftTextRecorded,
    MastersNoted,
    NotesQuoted,
    SectionDeclined,
    SectionEnd,
    SectionEnded,
)
from bot.features.plans.drafts.inbounds import (
    BRIEF_STEPS,
    CrewReported,
    CrewStepped,
    DraftJudged,
    DraftLapsed,
    DraftOutdated,
    MastersSeen,
    NotesRead,
    ProposalFoundClosed,
    SectionDue,
    SessionNotesDue,
)
from bot.features.plans.drafts.proposal_closing import ProposalClosed
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.draft import BibliographyPapersChecked, DraftPurpose


def _describe_draft_inbound(
    inbound: CrewStepped | CrewReported | DraftJudged | DraftLapsed | SectionDue, log: LogFormatter
) -> str:
    """Describe a crew's step or report, a reaction, an expiry or a due update of a section for `ecos why`."""
    item_name = log.format_item(inbound.item)
    match inbound:
        case CrewStepped(draft, _, step):
            return f"draft {draft} of {item_name}: {step} answered"
        case CrewReported(draft, _, engine, body=body, trouble=trouble, fault=fault):
            outcome = "drafted it" if body is not None else "could not"
            reason = f" ({trouble or fault})" if trouble or fault else ""
            return f"draft {draft} of {item_name}: the {engine.value} {outcome}{reason}"
        case DraftJudged(draft, _, by, approves):
            thumb = "👍" if approves else "👎"
            return f"{by.login} gave {thumb} to draft {draft} of {item_name}"
        case DraftLapsed(draft):
            return f"nobody approved or rejected draft {draft} of {item_name} in time"
        case SectionDue():
            return f"what the section of {item_name} rests on changed"


def _describe_proposal_found_closed(inbound: ProposalFoundClosed, log: LogFormatter) -> str:
    return f"the proposal of draft {inbound.draft} of {log.format_item(inbound.item)} says that it has ended"


def _describe_notes_inbound(inbound: SessionNotesDue | NotesRead | DraftOutdated, log: LogFormatter) -> str:
    """Describe an inbound about the findings of sessions, or about an outdated quotation, for `ecos why`."""
    item_name = log.format_item(inbound.item)
    match inbound:
        case SessionNotesDue():
            return f"a closed session of {item_name} waits for its draft"
        case NotesRead(draft, _, body):
            return f"draft {draft} of {item_name}: the sessions have {'new' if body else 'no new'} findings"
        case DraftOutdated(draft):
            return f"something that draft {draft} of {item_name} quotes is gone or has changed"


def _describe_masters_noted(fact: MastersNoted, log: LogFormatter) -> str:
    states = [
        f"{log.format_item(mark.item)} is {mark.status or 'not watched any more'}"
        for mark in fact.marks
        if mark.item == mark.master
    ]
    if work_count := len(fact.marks) - len(states):
        states.append(f"changes of finished work: {work_count}")
    reader = f"draft {fact.draft}" if fact.draft else log.format_item(fact.item)
    return f"noted for {reader}: {'; '.join(states) or 'no change'}"


def _describe_papers_checked(report: BibliographyPapersChecked, log: LogFormatter) -> str:
    return f"draft {report.draft} of {log.format_item(report.item)}: the check of references ended as {report.outcome}"


def describe_draft_fact(fact: DraftFact, log: LogFormatter) -> str:
    """Describe a fact about a draft or a section in one sentence for `ecos why`."""
    match fact:
        case DraftAsked(draft, item, DraftPurpose.UPDATES, unasked=True):
            return f"a master issue linked to {log.format_item(item)} changed, so an update is drafted: {draft}"
        case DraftAsked(draft, item, _, by, unasked=True):
            return f"{by.login} closed a session of {log.format_item(item)}, so its findings are drafted: {draft}"
        case NotesQuoted(draft, quotes):
            return f"draft {draft} quotes the sessions {', '.join(quote.session for quote in quotes)}"
        case DraftAsked(draft, item, purpose, by, auto=auto, anew=anew):
            suffix = ""
            if auto:
                suffix = ", to be kept up to date"
            elif anew:
                suffix = ", anew"
            request = f"asked for a draft ({purpose.value}) for {log.format_item(item)}"
            return f"{format_provenance(by)} {request}{suffix}: {draft}"
        case CrewAnswered(draft, step) if step in BRIEF_STEPS:
            return f"draft {draft}: ecos noted the facts to write it from; `ecos why {draft}` says more"
        case CrewAnswered(draft, step, answer, spent):
            calls = f", {spent.calls} calls, {spent.tokens} tokens" if spent.calls else ""
            return f"draft {draft}: {step} said {log.quote_text(answer)}{calls}"
        case DraftTextRecorded(draft, engine, _, cites, dropped, _, by):
            author = format_provenance(by) if by else f"the {engine.value}"
            dropped_note = f", {dropped} sentences dropped" if dropped else ""
            return f"{author} drafted {draft}, resting on {len(cites)} items{dropped_note}"
        case DraftApproved(draft, _, by):
            return f"{format_provenance(by)} approved draft {draft}"
        case DraftEnded(draft, ending, by):
            editor = f", by {format_provenance(by)}" if by else ""
            return f"draft {draft} is {ending.value}{editor}"
        case AutoUpdateStopped(item, purpose, by):
            editor = (
                f" by {format_provenance(by)}" if by else ": somebody edited it, or who asked for it lost the right"
            )
            return f"{purpose.value} of {log.format_item(item)} is not kept up to date any more{editor}"
        case SectionDeclined(item, by, purpose):
            return (
                f"{format_provenance(by)} had ecos remove the "
                f"{get_purpose_definition(purpose).undo_name} of {log.format_item(item)}"
            )


SECTION_OUTCOME_DESCRIPTIONS = {
    SectionEnd.WRITTEN: "the section stands in the body",
    SectionEnd.GONE: "no section stands in the body",
    SectionEnd.THEIRS: "left alone: a person edited or removed the section",
    SectionEnd.UNPLACED: "not written: it does not fit into the body, and the thread was told",
}


LOG_DESCRIPTIONS = (
    LogDescription(ProposalClosed, lambda *_: "it no longer asks for approval"),
    LogDescription(CrewStepped, _describe_draft_inbound),
    LogDescription(CrewReported, _describe_draft_inbound),
    LogDescription(DraftJudged, _describe_draft_inbound),
    LogDescription(DraftLapsed, _describe_draft_inbound),
    LogDescription(ProposalFoundClosed, _describe_proposal_found_closed),
    LogDescription(SectionDue, _describe_draft_inbound),
    LogDescription(SessionNotesDue, _describe_notes_inbound),
    LogDescription(NotesRead, _describe_notes_inbound),
    LogDescription(DraftOutdated, _describe_notes_inbound),
    LogDescription(
        MastersSeen, lambda seen, log: f"the master issues linked to {log.format_item(seen.item)} were compared"
    ),
    LogDescription(MastersNoted, _describe_masters_noted),
    LogDescription(BibliographyPapersChecked, _describe_papers_checked),
    LogDescription(NotesQuoted, describe_draft_fact),
    LogDescription(DraftAsked, describe_draft_fact),
    LogDescription(CrewAnswered, describe_draft_fact),
    LogDescription(DraftTextRecorded, describe_draft_fact),
    LogDescription(DraftApproved, describe_draft_fact),
    LogDescription(DraftEnded, describe_draft_fact),
    LogDescription(AutoUpdateStopped, describe_draft_fact),
    LogDescription(SectionDeclined, describe_draft_fact),
    LogDescription(SectionEnded, lambda ended, _: SECTION_OUTCOME_DESCRIPTIONS[ended.end]),
)
