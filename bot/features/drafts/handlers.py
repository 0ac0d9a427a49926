"""The handlers of the commands about drafts: who may ask, what is open, what is out of date. Pure.

A draft depends on its text and on the items that it cites: when these change, it cannot be approved any more.
"""

from collections.abc import Iterator, Sequence
from datetime import date
from functools import partial
from hashlib import sha256

from bot.commands.arguments import ArgumentSlot
from bot.commands.command import Remark
from bot.features.drafts import needs
from bot.features.drafts.commands import Approve, Docs, Drafts, Reject, Research, Split
from bot.features.drafts.facts import (
    ASPECTS,
    AutoUpdateStopped,
    DraftApproved,
    DraftAsked,
    DraftEnded,
    Ending,
    ProposalSeen,
    QuotationErased,
    SectionDeclined,
    SectionEnd,
    SectionEnded,
)
from bot.features.drafts.lines import rules as lines
from bot.features.drafts.messages import (
    AutoUpdateEnded,
    AutoUpdateRefused,
    DraftingConfirmed,
    DraftSettled,
    DraftsShown,
    NoFindings,
    SectionRemoved,
)
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.split.texts import SplitNotBegun
from bot.features.drafts.table import OPEN, SECTIONS, open_at
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler
from bot.record.draft import PROPOSAL_EXPIRY, DraftPurpose
from bot.record.fact import Fact
from bot.record.link import Provenance
from bot.record.message import Message, MistakeKind, MistakeNoted, NotRun
from bot.record.observed import Hindrance
from bot.record.text import Span
from bot.state.feature_tables.sessions import list_item_sessions
from bot.state.model import State
from bot.vocabulary import DAY, DraftId, Duration, Instant, IssueId, ItemKind, ItemState, Permission

KEEPING = Permission.MAINTAIN
"""The right to start or stop the updates of a section."""
JUDGING = Permission.WRITE
"""The right to approve or reject a draft: the same people may edit the issue's body on GitHub."""
_COMMANDS = {DraftPurpose.BIBLIOGRAPHY: "research", DraftPurpose.SPLIT: "split"}


def draft_id(cause: str, item: IssueId) -> DraftId:
    """The id of the draft that ``cause`` asks for at ``item``. It reveals nothing, since causes cannot be guessed."""
    return DraftId(sha256(f"{cause}/{item.repo}/{item.number}".encode()).hexdigest()[:8])


def _research(command: Research, speaker: Speaker, situation: Situation) -> CommandAnswer:
    domain = _locate_words(command.domain, speaker)
    return _docs(Docs(DraftPurpose.BIBLIOGRAPHY, command.issue), speaker, situation, domain=domain)


def _locate_words(remark: Remark | None, speaker: Speaker) -> Span | str:
    """Return where the words are in a comment, so that they are erased with it; or those of the terminal."""
    if remark is None:
        return ""
    return Span(speaker.text, remark.start, remark.end) if speaker.origin else remark.words


def _split(command: Split, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    known = situation.known.items[item]
    if (known.kind, known.state) != (ItemKind.ISSUE, ItemState.OPEN):
        return CommandAnswer(SplitNotBegun())
    wish = _locate_words(command.wish, speaker)
    return _docs(Docs(DraftPurpose.SPLIT, command.issue), speaker, situation, wish=wish)


def _docs(
    command: Docs,
    speaker: Speaker,
    situation: Situation,
    domain: Span | str = "",
    wish: Span | str = "",
) -> CommandAnswer:
    """Ask for a draft, or stop the updates of the section."""
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    persistent = command.auto or command.stop or command.tick
    ticks = command.tick or (command.stop and command.purpose is DraftPurpose.LINES)
    if persistent and not (ticks or PURPOSES[command.purpose].updated):
        return CommandAnswer(AutoUpdateRefused(command.purpose))
    needed = KEEPING if persistent else Permission.TRIAGE
    right = get_speaker_right(item.repo, speaker, situation)
    if not right.is_at_least(needed):
        needs = needed.name.lower()
        name = _COMMANDS.get(command.purpose, "docs")
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, name, needs))
    by = Provenance(speaker.provenance.by, speaker.provenance.login, right)
    if ticks:
        return lines.switch(item, None if command.stop else by, situation.known)
    if command.stop:
        section = SECTIONS[command.purpose].of(situation.known).get(item)
        news = section is not None and section.auto is not None
        facts = (AutoUpdateStopped(item, command.purpose, by),) if news else ()
        return CommandAnswer(AutoUpdateEnded(item, news=news), facts)
    if PURPOSES[command.purpose].of_sessions and not list_item_sessions(item, situation.known):
        return CommandAnswer(NoFindings())
    before = [*open_at(item, situation.known, command.purpose)]
    if speaker.was_answered:
        return _end_superseded(before, speaker, situation)
    drafts = (OPEN.of(situation.known)[one] for one in before)
    if any(one.body is None and not one.is_update for one in drafts):
        return CommandAnswer(MistakeNoted(MistakeKind.DRAFT_UNDERWAY, command="docs"))
    draft = draft_id(situation.cause, item)
    if draft in OPEN.of(situation.known):  # the same text asked for another purpose
        draft = draft_id(f"{situation.cause}/{command.purpose}", item)
    if command.purpose is DraftPurpose.BIBLIOGRAPHY:
        before = []  # Open bibliographies stay until the new one is known to differ.
    revised = None
    if wish and before and not is_stale(before[-1], situation):
        revised = before.pop()
    ended: list[Fact] = [DraftEnded(one, Ending.REPLACED, by) for one in before]
    wanted = DraftAsked(
        draft=draft,
        item=item,
        purpose=command.purpose,
        provenance=by,
        at=speaker.at,
        auto=command.auto,
        since=_start(command.since, speaker.at),
        domain=domain,
        wish=wish,
        revises=revised,
    )
    here = speaker.origin is not None and speaker.origin.item == item
    message = None if here else DraftingConfirmed(item, draft, command.auto)
    return CommandAnswer(message, (*ended, wanted))


def _end_superseded(
    names: Sequence[DraftId], speaker: Speaker, situation: Situation
) -> CommandAnswer:
    """A command that has its answer makes no draft and approves none. It only ends the drafts from before it."""
    drafts = OPEN.of(situation.known)
    older = (name for name in names if not speaker.is_late_and_written_before(drafts[name].at))
    ended = (DraftEnded(name, Ending.REPLACED, speaker.provenance) for name in older)
    return CommandAnswer(None, tuple(ended))


def _start(since: date | Duration | None, now: Instant) -> Instant:
    """The start of that day in UTC; 0 for all time."""
    if since is None:
        return Instant(0)
    days = (since - date(1970, 1, 1)).days if isinstance(since, date) else (now - since) // DAY
    return Instant(max(0, days) * DAY)


def _approve(command: Approve, speaker: Speaker, situation: Situation) -> CommandAnswer:
    found = _meant(command.draft, speaker, situation.known)
    if isinstance(found, MistakeNoted):
        return CommandAnswer(found)
    if speaker.was_answered:
        return _end_superseded([found], speaker, situation)
    draft = OPEN.of(situation.known)[found]
    if speaker.late and speaker.at > max(draft.at, draft.shown_at) + PROPOSAL_EXPIRY:
        return CommandAnswer(NotRun(Hindrance.EXPIRED, "approve"))
    if speaker.shown not in (None, draft.body):
        return CommandAnswer(MistakeNoted(MistakeKind.DRAFT_EDITED_SINCE, suggestion=found))
    outcome = verdict(found, speaker.provenance, speaker.at, situation)
    if isinstance(outcome, Message):
        return CommandAnswer(outcome)
    facts, ending = outcome
    return CommandAnswer(DraftSettled(draft.item, found, ending, draft.purpose), facts)


def _reject(command: Reject, speaker: Speaker, situation: Situation) -> CommandAnswer:
    found = _meant(command.draft, speaker, situation.known)
    if isinstance(found, MistakeNoted):
        return CommandAnswer(found)
    draft = OPEN.of(situation.known)[found]
    if speaker.is_late_and_written_before(draft.at):
        return CommandAnswer(NotRun(Hindrance.OVERRULED, "reject"))
    facts = (DraftEnded(found, Ending.REJECTED, speaker.provenance),)
    return CommandAnswer(DraftSettled(draft.item, found, Ending.REJECTED, draft.purpose), facts)


def _list(command: Drafts, speaker: Speaker, situation: Situation) -> CommandAnswer:
    return CommandAnswer(DraftsShown(speaker.origin.item if speaker.origin else None))


def verdict(
    name: DraftId, by: Provenance, at: Instant, situation: Situation
) -> tuple[tuple[Fact, ...], Ending | None] | Message:
    """The result of an approval: the draft is approved, or ends as out of date, or stays open with a message."""
    draft = OPEN.of(situation.known)[name]
    assert draft.body is not None, "only what is drafted is judged"
    if is_stale(name, situation):
        return (DraftEnded(name, Ending.STALE, by),), Ending.STALE
    if (unfit := _unshown(name, at, situation)) is not None:
        return unfit
    approved = DraftApproved(name, draft.body, by, at)
    effect = PURPOSES[draft.purpose].effect
    more = effect.approve(approved, situation) if effect else ()
    return more if isinstance(more, Message) else ((approved, *more), None)


def _unshown(name: DraftId, at: Instant, situation: Situation) -> MistakeNoted | None:
    """Why an approval ``at`` a time is invalid, if it is: it applies only to what the proposal showed then.

    GitHub's times are whole seconds, so within one second the order is unknown.
    """
    proposals = situation.observed.details.get_all(ProposalSeen)
    seen = next((one for one in proposals if one.draft == name), None)
    if seen is None or seen.text is None or seen.text != OPEN.of(situation.known)[name].body:
        flaw = seen.flaw if seen is not None else None
        return MistakeNoted(flaw or MistakeKind.DRAFT_NOT_SHOWN, suggestion=name)
    if at < seen.since or (seen.edited and at == seen.since):
        return MistakeNoted(MistakeKind.DRAFT_EDITED_SINCE, suggestion=name)
    return None if seen.flaw is None else MistakeNoted(seen.flaw, suggestion=name)


def is_stale(name: DraftId, situation: Situation) -> bool:
    """Whether the draft is out of date."""
    draft = OPEN.of(situation.known)[name]
    erased = QuotationErased(name) in situation.observed.details
    return erased or PURPOSES[draft.purpose].is_stale(draft, situation.known)


def _meant(name: DraftId | None, speaker: Speaker, known: State) -> DraftId | MistakeNoted:
    """The draft that is named, or the newest one in this thread."""
    found = needs.meant_by(name, speaker.origin.item if speaker.origin else None, known)
    if len(found) != 1:
        example = found[0] if found else None
        return MistakeNoted(MistakeKind.NO_SUCH_DRAFT, command="drafts", suggestion=example)
    if OPEN.of(known)[found[0]].body is None:
        return MistakeNoted(MistakeKind.DRAFT_UNDERWAY)
    return found[0]


def _describe_docs(command: Docs) -> CommandSubject:
    """A draft awaits approval anyway. Only what goes on by itself can be overruled."""
    if not (command.auto or command.tick or command.stop):
        return CommandSubject()
    return CommandSubject(
        (command.issue,), matter=f"docs {command.purpose.value}", undoes=command.stop
    )


def _describe_split(command: Split) -> CommandSubject:
    return CommandSubject((command.issue,), (Hindrance.CLOSED, Hindrance.EDITED))


def _describe_approval(command: Approve) -> CommandSubject:
    def is_rejection(later: object) -> bool:
        if not isinstance(later, Reject):
            return False
        return command.draft is None or later.draft in (None, command.draft)

    return CommandSubject((None,), (Hindrance.CLOSED, Hindrance.EDITED), revoked_by=is_rejection)


MEANINGS = (
    CommandHandler(Docs, _docs, elsewhere=needs.places_of, in_order=True, subject=_describe_docs),
    CommandHandler(Research, _research, elsewhere=needs.places_of, in_order=True),
    CommandHandler(
        Split, _split, elsewhere=needs.places_of, in_order=True, subject=_describe_split
    ),
    CommandHandler(Approve, _approve, reads=needs.judging, subject=_describe_approval),
    CommandHandler(Reject, _reject, reads=needs.judging),
    CommandHandler(Drafts, _list, reads=needs.listing),
)


# `/ecos undo` for a section of an issue's body. A section that somebody edited belongs to that person, and stays.


def _written(purpose: DraftPurpose, item: IssueId, known: State) -> Iterator[UndoableAct]:
    own = known.own.get((item, ASPECTS[purpose]))
    if item not in SECTIONS[purpose].of(known) or own is None or own.text is None:
        return
    if SectionEnded(SectionEnd.THEIRS) not in own.details:
        yield UndoableAct(item, PURPOSES[purpose].undo, own.at)


def _take_back(
    purpose: DraftPurpose, act: UndoableAct, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    declined = SectionDeclined(act.item, speaker.provenance, purpose)
    return CommandAnswer(SectionRemoved(act.item, purpose), (declined,))


REVERSALS = tuple(
    UndoHandler(partial(_written, purpose), partial(_take_back, purpose), needed=JUDGING)
    for purpose in SECTIONS
)
