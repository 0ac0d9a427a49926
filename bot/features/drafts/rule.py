"""Decides what happens to drafts: on crews' answers, reactions, edits, and timers."""

from collections.abc import Iterator
from dataclasses import replace

from bot.features.drafts import handlers
from bot.features.drafts.facts import (
    AutoUpdateStopped,
    Cited,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    Drafted,
    DraftEnded,
    Ending,
    MastersNoted,
    NotesQuoted,
    ProposalSeen,
    Redrafted,
    SectionDeclined,
)
from bot.features.drafts.inbounds import (
    AboutDraft,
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
from bot.features.drafts.messages import (
    AutoUpdateEnded,
    DraftFailed,
    DraftProposed,
    DraftSettled,
    NoBibliography,
    NoFindings,
)
from bot.features.drafts.quoting import waiting_at
from bot.features.drafts.split.texts import WishNeedsModel
from bot.features.drafts.table import OPEN, SECTIONS, Draft, is_theirs, open_at, proposal_in
from bot.features.drafts.writers.earlier_answer import AnsweredBefore
from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import React, Reaction, Withdraw
from bot.record.draft import CrewFault, DraftEngine, DraftPurpose, PapersChecked, SyncOutcome
from bot.record.fact import Fact
from bot.record.inbound import CommentWritten, Inbound
from bot.record.leaving import ThreadLeft
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.silence import get_silence_end
from bot.vocabulary import IssueId, Permission


def draft(inbound: Inbound, situation: Situation) -> Decision:
    """Only open drafts matter; inbounds about others change nothing."""
    if isinstance(inbound, CommentWritten):
        return _edited(inbound, situation) if inbound.edited else EMPTY_DECISION
    if isinstance(inbound, AboutDraft):
        known = OPEN.of(situation.known).get(inbound.draft)
        return EMPTY_DECISION if known is None else _answer_once(inbound, known, situation)
    match inbound:
        case FindingsDue(item):
            return _closed(item, situation)
        case MastersSeen():
            return _noted(inbound, situation)
        case SectionDue(item):
            return _due(item, situation)
        case ThreadLeft(item):
            return Decision(tuple(_left(item, situation)))
        case _:
            return EMPTY_DECISION


def _answer_once(inbound: AboutDraft, known: Draft, situation: Situation) -> Decision:
    """After a restore, only a proposal that nobody judged is made again. The old one goes, unless it was edited."""
    before = situation.observed.details.get(AnsweredBefore)
    if before is None or known.body is not None:
        return _of(inbound, known, situation)
    if not before.is_open:
        return Decision((DraftEnded(inbound.draft, Ending.REPLACED),))
    withdrawn = () if before.edited else (Withdraw(known.item, before.comment),)
    return _of(inbound, known, situation) + Decision((), withdrawn)


def _of(inbound: AboutDraft, known: Draft, situation: Situation) -> Decision:
    match inbound:
        case CrewStepped(name, _, step, answer, spent, stands, booked):
            if known.body is not None or step in {taken for taken, _ in known.steps}:
                return EMPTY_DECISION
            return Decision(
                (
                    CrewAnswered(
                        draft=name,
                        step=step,
                        answer=answer,
                        spent=spent,
                        stands=stands,
                        booked=booked,
                    ),
                )
            )
        case CrewReported():
            return (
                EMPTY_DECISION if known.body is not None else _reported(inbound, known, situation)
            )
        case NotesRead():
            return EMPTY_DECISION if known.body is not None else _read(inbound, known, situation)
        case PapersChecked():
            return EMPTY_DECISION if known.body is not None else _checked(inbound, known, situation)
        case DraftOutdated():
            return _outdated(inbound, known, situation)
        case DraftJudged():
            return EMPTY_DECISION if known.body is None else _judged(inbound, situation)
        case DraftLapsed(name):
            return Decision((DraftEnded(name, Ending.EXPIRED),))
        case ProposalFoundClosed(name):
            return Decision((DraftEnded(name, Ending.REPLACED),))


def _left(item: IssueId, situation: Situation) -> Iterator[Fact]:
    """End the drafts and remove the sections. A section whose proposal a person edited stays."""
    by = Provenance(OPERATOR, "operator", Permission.ADMIN)
    yield from (DraftEnded(one, Ending.REJECTED, by) for one in open_at(item, situation.known))
    for purpose, table in SECTIONS.items():
        section = table.of(situation.known).get(item)
        if section is not None and section.engine is not DraftEngine.PERSON:
            yield SectionDeclined(item, by, purpose)
        elif section is not None and section.auto is not None:
            yield AutoUpdateStopped(item, purpose, by)


def _outdated(outdated: DraftOutdated, known: Draft, situation: Situation) -> Decision:
    """An update ends silently, unless a person edited it. ``due.withdrawn`` deletes its proposal."""
    name = outdated.draft
    item = outdated.item
    ended = Decision((DraftEnded(name, Ending.STALE),))
    if known.is_update and known.engine is not DraftEngine.PERSON:
        return ended
    return ended + decide_reply(
        item, DraftSettled(item, name, Ending.STALE, known.purpose), situation
    )


def _noted(seen: MastersSeen, situation: Situation) -> Decision:
    """Ask for an update if there is news, unless another draft is open."""
    item = seen.item
    if item not in situation.known.items or (seen.news and any(open_at(item, situation.known))):
        return EMPTY_DECISION
    if not seen.news:
        return Decision((MastersNoted(item, seen.marks, seen.draft),))
    name = handlers.draft_id(situation.cause, item)
    by = Provenance(OPERATOR, "ecos", Permission.NONE)
    asked = DraftAsked(name, item, DraftPurpose.UPDATES, by, situation.now, unasked=True)
    return Decision((asked, MastersNoted(item, seen.marks, name)))


def _unwritten(report: CrewReported, known: Draft, situation: Situation) -> Decision:
    """Say why there is no draft, unless nobody waits for it."""
    name = report.draft
    item = report.item
    empty = report.fault is CrewFault.EMPTY
    ended = Decision((DraftEnded(name, Ending.EMPTY if empty else Ending.FAILED),))
    failed = DraftFailed(name, fault=report.fault, purpose=known.purpose)
    if known.wish and report.fault is None:
        return ended + decide_reply(item, WishNeedsModel(), situation)
    message = DraftSettled(item, name, Ending.EMPTY, known.purpose) if empty else failed
    return ended if known.is_update else ended + decide_reply(item, message, situation)


def _reported(report: CrewReported, known: Draft, situation: Situation) -> Decision:
    """Propose the draft for approval. An update of a section was approved in advance with ``--auto-update``."""
    name = report.draft
    item = report.item
    muted = get_silence_end(item, situation.known) > situation.now
    if known.is_update and (muted or report.fault is CrewFault.UNGROUNDED):
        return Decision((DraftEnded(name, Ending.STALE),))  # Its news waits for another draft.
    if report.body is None:
        return _unwritten(report, known, situation)
    cited = set(report.cites)
    cites = tuple(one for one in known.stands if one.item in cited)
    drafted = Drafted(
        draft=name,
        engine=report.engine,
        body=report.body,
        cites=cites,
        dropped=report.dropped,
        trouble=report.trouble,
        fault=report.fault,
    )
    if known.anew:
        by = _keeper(known.by, item, situation)
        if by is None:
            return _kept_no_more(known.by, item, situation)
        return Decision((drafted, DraftApproved(name, report.body, by, situation.now)))
    if known.revises is None:
        return Decision((drafted,)) + decide_reply(item, DraftProposed(name), situation)
    if known.revises not in OPEN.of(situation.known):  # it was approved or ended meanwhile
        discarded = DraftSettled(item, name, Ending.REJECTED, known.purpose)
        return Decision((DraftEnded(name, Ending.REJECTED),)) + decide_reply(
            item, discarded, situation
        )
    replaced = DraftEnded(known.revises, Ending.REPLACED, known.by)
    return Decision((replaced, drafted)) + decide_reply(item, DraftProposed(name), situation)


def _closed(item: IssueId, situation: Situation) -> Decision:
    """Ask for a draft of the findings that wait, unless another draft is open."""
    waiting = waiting_at(item, situation.known)
    if not waiting or any(open_at(item, situation.known)):
        return EMPTY_DECISION
    closer = SESSIONS.of(situation.known)[waiting[0]].closer or Holder("ecos")
    by = Provenance(closer.user, closer.agent or closer.login, Permission.NONE)
    name = handlers.draft_id(situation.cause, item)
    return Decision(
        (DraftAsked(name, item, DraftPurpose.FINDINGS, by, situation.now, unasked=True),)
    )


def _read(read: NotesRead, known: Draft, situation: Situation) -> Decision:
    """Propose the findings. If there are none, say so only if somebody asked, or if some may be missing."""
    name = read.draft
    item = read.item
    if read.body is None:
        ended = Decision((DraftEnded(name, Ending.EMPTY),))
        quiet = known.unasked and not read.unheard
        return ended if quiet else ended + decide_reply(item, NoFindings(read.unheard), situation)
    facts = (
        NotesQuoted(name, read.quotes, read.extends),
        Drafted(name, DraftEngine.TEMPLATE, read.body),
    )
    if get_silence_end(item, situation.known) > situation.now:
        return Decision((*facts, DraftEnded(name, Ending.STALE)))  # its sessions wait again
    return Decision(facts) + decide_reply(item, DraftProposed(name), situation)


def _checked(report: PapersChecked, known: Draft, situation: Situation) -> Decision:
    """Only a new bibliography replaces the open one. The terminal reads the report itself."""
    name = report.draft
    item = report.item
    if report.body is None or report.outcome is not SyncOutcome.PROPOSED:
        ended = Decision((DraftEnded(name, Ending.EMPTY),))
        message = NoBibliography(report.outcome)
        return ended if known.by.by == OPERATOR else ended + decide_reply(item, message, situation)
    others = (one for one in open_at(item, situation.known, known.purpose) if one != name)
    replaced = (DraftEnded(one, Ending.REPLACED, known.by) for one in others)
    drafted = Drafted(name, DraftEngine.TEMPLATE, report.body, (Cited(item, report.stamp),))
    return Decision((*replaced, drafted)) + decide_reply(item, DraftProposed(name), situation)


def _judged(judged: DraftJudged, situation: Situation) -> Decision:
    """A 👍 or 👎 counts like a command."""
    right = situation.get_permission(judged.by.id, judged.item.repo)
    if judged.by.bot or not right.is_at_least(handlers.JUDGING):
        return EMPTY_DECISION
    by = Provenance(judged.by.id, judged.by.login, right)
    if not judged.approves:
        return Decision((DraftEnded(judged.draft, Ending.REJECTED, by),)) + _seen(judged, situation)
    outcome = handlers.verdict(judged.draft, by, judged.at, situation)
    if isinstance(outcome, Message):
        return decide_reply(judged.item, outcome, situation)
    facts, ending = outcome
    if ending is None:
        return Decision(facts) + _seen(judged, situation)
    purpose = OPEN.of(situation.known)[judged.draft].purpose
    message = DraftSettled(judged.item, judged.draft, ending, purpose)
    return Decision(facts) + decide_reply(judged.item, message, situation)


def _seen(judged: DraftJudged, situation: Situation) -> Decision:
    comment = OPEN.of(situation.known)[judged.draft].comment
    return Decision((), (React(judged.item, comment, Reaction.ROCKET),))


def _edited(written: CommentWritten, situation: Situation) -> Decision:
    """If a person with the right edits the proposal, the new text is the draft."""
    item = written.item.id
    by = written.source.sender
    name = proposal_in(item, written.comment.id, situation.known)
    redraft = situation.observed.details.get(Redrafted)
    right = situation.get_permission(by.id, item.repo)
    if name is None or not right.is_at_least(handlers.JUDGING):
        return EMPTY_DECISION
    proposals = situation.observed.details.get_all(ProposalSeen)
    flaws = [one.flaw for one in proposals if one.draft == name and one.flaw]
    if flaws:
        return decide_reply(item, MistakeNoted(flaws[0], suggestion=name), situation)
    if redraft is None:
        return EMPTY_DECISION
    cites = OPEN.of(situation.known)[name].cites
    edited = Drafted(
        name,
        DraftEngine.PERSON,
        redraft.text,
        cites,
        by=Provenance(by.id, by.login, right),
        at=written.comment.updated_at,
    )
    return Decision((edited,))


def _due(item: IssueId, situation: Situation) -> Decision:
    """Ask for a new draft of the section, if the person who gave ``--auto-update`` still has the right."""
    purpose = DraftPurpose.LINK_THEORY
    section = SECTIONS[purpose].of(situation.known).get(item)
    if section is None or section.auto is None or any(open_at(item, situation.known, purpose)):
        return EMPTY_DECISION
    if is_theirs(item, purpose, situation.known):
        message = AutoUpdateEnded(item, edited=True)
        return Decision((AutoUpdateStopped(item, purpose),)) + decide_reply(
            item, message, situation
        )
    by = _keeper(section.auto, item, situation)
    if by is None:
        return _kept_no_more(section.auto, item, situation)
    name = handlers.draft_id(situation.cause, item)
    return Decision((DraftAsked(name, item, purpose, by, situation.now, anew=True),))


def _keeper(giver: Provenance, item: IssueId, situation: Situation) -> Provenance | None:
    """The person who gave ``--auto-update``, with today's right; ``None`` if that is not enough any more."""
    if giver.by == OPERATOR:
        return giver
    right = situation.get_permission(giver.by, item.repo)
    return replace(giver, right=right) if right.is_at_least(handlers.KEEPING) else None


def _kept_no_more(giver: Provenance, item: IssueId, situation: Situation) -> Decision:
    stopped = AutoUpdateStopped(item, DraftPurpose.LINK_THEORY)
    return Decision((stopped,)) + decide_reply(item, AutoUpdateEnded(item, giver.login), situation)
