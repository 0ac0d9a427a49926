"""How `ecos why` describes the facts and inbounds about drafts."""

from bot.features.drafts.closing import ProposalClosed
from bot.features.drafts.facts import (
    AutoUpdateStopped,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    Drafted,
    DraftEnded,
    DraftFact,
    MastersNoted,
    NotesQuoted,
    SectionDeclined,
    SectionEnd,
    SectionEnded,
)
from bot.features.drafts.inbounds import (
    BRIEF,
    CrewReported,
    CrewStepped,
    DraftJudged,
    DraftLapsed,
    DraftOutdated,
    FindingsDue,
    MastersSeen,
    NotesRead,
    ProposalFoundClosed,
    SectionDue,
)
from bot.features.drafts.purposes import PURPOSES
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.draft import DraftPurpose, PapersChecked


def _received(
    inbound: CrewStepped | CrewReported | DraftJudged | DraftLapsed | SectionDue, say: LogFormatter
) -> str:
    where = say.format_item(inbound.item)
    match inbound:
        case CrewStepped(draft, _, step):
            return f"draft {draft} of {where}: {step} answered"
        case CrewReported(draft, _, engine, body=body, trouble=trouble, fault=fault):
            end = "drafted it" if body is not None else "could not"
            why = f" ({trouble or fault})" if trouble or fault else ""
            return f"draft {draft} of {where}: the {engine.value} {end}{why}"
        case DraftJudged(draft, _, by, approves):
            thumb = "👍" if approves else "👎"
            return f"{by.login} gave {thumb} to draft {draft} of {where}"
        case DraftLapsed(draft):
            return f"nobody approved or rejected draft {draft} of {where} in time"
        case SectionDue():
            return f"what the section of {where} rests on changed"


def _describe_closed(found: ProposalFoundClosed, say: LogFormatter) -> str:
    return f"the proposal of draft {found.draft} of {say.format_item(found.item)} says that it has ended"


def _of_sessions(inbound: FindingsDue | NotesRead | DraftOutdated, say: LogFormatter) -> str:
    where = say.format_item(inbound.item)
    match inbound:
        case FindingsDue():
            return f"a closed session of {where} waits for its draft"
        case NotesRead(draft, _, body):
            return f"draft {draft} of {where}: the sessions have {'new' if body else 'no new'} findings"
        case DraftOutdated(draft):
            return f"something that draft {draft} of {where} quotes is gone or has changed"


def _noted(noted: MastersNoted, say: LogFormatter) -> str:
    states = [
        f"{say.format_item(one.item)} is {one.status or 'not watched any more'}"
        for one in noted.marks
        if one.item == one.master
    ]
    if work := len(noted.marks) - len(states):
        states.append(f"changes of finished work: {work}")
    reader = f"draft {noted.draft}" if noted.draft else say.format_item(noted.item)
    return f"noted for {reader}: {'; '.join(states) or 'no change'}"


def _checked(report: PapersChecked, say: LogFormatter) -> str:
    return f"draft {report.draft} of {say.format_item(report.item)}: the check of references ended as {report.outcome}"


def fact(found: DraftFact, say: LogFormatter) -> str:
    match found:
        case DraftAsked(draft, item, DraftPurpose.UPDATES, unasked=True):
            return f"a master issue linked to {say.format_item(item)} changed, so an update is drafted: {draft}"
        case DraftAsked(draft, item, _, by, unasked=True):
            return f"{by.login} closed a session of {say.format_item(item)}, so its findings are drafted: {draft}"
        case NotesQuoted(draft, quotes):
            return f"draft {draft} quotes the sessions {', '.join(one.session for one in quotes)}"
        case DraftAsked(draft, item, purpose, by, auto=auto, anew=anew):
            how = ""
            if auto:
                how = ", to be kept up to date"
            elif anew:
                how = ", anew"
            return f"{format_provenance(by)} has {purpose.value} of {say.format_item(item)} drafted{how}: {draft}"
        case CrewAnswered(draft, step) if step == BRIEF:
            return f"draft {draft}: its facts were frozen; `ecos why {draft}` tells them"
        case CrewAnswered(draft, step, answer, spent):
            calls = f", {spent.calls} calls, {spent.tokens} tokens" if spent.calls else ""
            return f"draft {draft}: {step} said {say.quote_text(answer)}{calls}"
        case Drafted(draft, engine, _, cites, dropped, _, by):
            author = format_provenance(by) if by else f"the {engine.value}"
            left = f", {dropped} sentences dropped" if dropped else ""
            return f"{author} drafted {draft}, resting on {len(cites)} items{left}"
        case DraftApproved(draft, _, by):
            return f"{format_provenance(by)} approved draft {draft}"
        case DraftEnded(draft, ending, by):
            editor = f", by {format_provenance(by)}" if by else ""
            return f"draft {draft} is {ending.value}{editor}"
        case AutoUpdateStopped(item, purpose, by):
            editor = (
                f" by {format_provenance(by)}"
                if by
                else ": somebody edited it, or who asked for it lost the right"
            )
            return f"{purpose.value} of {say.format_item(item)} is not kept up to date any more{editor}"
        case SectionDeclined(item, by, purpose):
            return f"{format_provenance(by)} had ecos remove the {PURPOSES[purpose].undo} of {say.format_item(item)}"


SECTION_ENDS = {
    SectionEnd.WRITTEN: "the section stands in the body",
    SectionEnd.GONE: "no section stands in the body",
    SectionEnd.THEIRS: "left alone: a person edited or removed the section",
    SectionEnd.UNPLACED: "not written: it does not fit into the body, and the thread was told",
}


SENTENCES = (
    LogDescription(ProposalClosed, lambda *_: "it no longer asks for approval"),
    LogDescription(CrewStepped, _received),
    LogDescription(CrewReported, _received),
    LogDescription(DraftJudged, _received),
    LogDescription(DraftLapsed, _received),
    LogDescription(ProposalFoundClosed, _describe_closed),
    LogDescription(SectionDue, _received),
    LogDescription(FindingsDue, _of_sessions),
    LogDescription(NotesRead, _of_sessions),
    LogDescription(DraftOutdated, _of_sessions),
    LogDescription(
        MastersSeen,
        lambda seen, say: f"the master issues linked to {say.format_item(seen.item)} were compared",
    ),
    LogDescription(MastersNoted, _noted),
    LogDescription(PapersChecked, _checked),
    LogDescription(NotesQuoted, fact),
    LogDescription(DraftAsked, fact),
    LogDescription(CrewAnswered, fact),
    LogDescription(Drafted, fact),
    LogDescription(DraftApproved, fact),
    LogDescription(DraftEnded, fact),
    LogDescription(AutoUpdateStopped, fact),
    LogDescription(SectionDeclined, fact),
    LogDescription(SectionEnded, lambda ended, _: SECTION_ENDS[ended.end]),
)
