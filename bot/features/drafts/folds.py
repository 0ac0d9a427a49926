"""How the facts about drafts change the state."""

from dataclasses import replace

from bot.features.drafts.facts import (
    ASPECTS,
    AutoUpdateStopped,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    Drafted,
    DraftEnded,
    Ending,
    Mark,
    MastersNoted,
    NotesQuoted,
    SectionDeclined,
    SectionEnd,
    SectionEnded,
)
from bot.features.drafts.messages import DraftProposed
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.quoting import place_of, waiting_at
from bot.features.drafts.table import (
    HANDLED,
    OPEN,
    SECTIONS,
    SEEN,
    Draft,
    Handled,
    Section,
    Seen,
    open_at,
    seen_at,
)
from bot.features.drafts.writers.masters import applied
from bot.record.action import Aspect, Reply
from bot.record.draft import DraftPurpose
from bot.record.link import Origin
from bot.record.payload import Done
from bot.record.text import Place
from bot.state import graph
from bot.state.feature_tables.approvals import DescriptionEdit
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.spent import record_model_usage
from bot.state.fold.erasing import convert_origin_to_place
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import DueErasure, PendingAction
from bot.vocabulary import DraftId, Index, Instant, IssueId, RepoId


def _ask(branch: State, fact: DraftAsked, index: Index, now: Instant) -> None:
    sessions = waiting_at(fact.item, branch) if PURPOSES[fact.purpose].of_sessions else ()
    asked = Draft(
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
    )
    OPEN.put(branch, fact.draft, asked, index)


def _step(branch: State, fact: CrewAnswered, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is None:
        return
    stepped = replace(
        known,
        steps=(*known.steps, (fact.step, fact.answer)),
        spent=known.spent.subtract(fact.booked) + fact.spent,
        stands=fact.stands or known.stands,
    )
    OPEN.put(branch, fact.draft, stepped, index)
    record_model_usage(branch, fact.spent, fact.booked, now)


def _quote(branch: State, fact: NotesQuoted, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is not None:
        OPEN.put(
            branch, fact.draft, replace(known, quotes=fact.quotes, extends=fact.extends), index
        )


def _note(branch: State, fact: MastersNoted, index: Index, now: Instant) -> None:
    if fact.draft is None:
        _see(branch, fact.item, fact.marks, index)
    elif known := OPEN.of(branch).get(fact.draft):
        OPEN.put(branch, fact.draft, replace(known, news=fact.marks), index)


def _see(branch: State, item: IssueId, changes: tuple[Mark, ...], index: Index) -> None:
    if marks := applied(seen_at(item, branch), changes):
        SEEN.put(branch, item, Seen(marks), index)
    else:
        SEEN.drop(branch, item, index)


def _draft(branch: State, fact: Drafted, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is None:
        return
    edits = known.edits
    if fact.by is not None:
        edits = (
            *(one for one in edits if one.by != fact.by.by),
            DescriptionEdit(fact.at, fact.by.by),
        )
    drafted = replace(
        known,
        edits=edits,
        engine=fact.engine,
        body=fact.body,
        cites=fact.cites,
        fault=fact.fault,
        edited_at=fact.at,
        proposed=known.proposed or index,
    )
    OPEN.put(branch, fact.draft, drafted, index)


def _approve(branch: State, fact: DraftApproved, index: Index, now: Instant) -> None:
    """The draft becomes the section of its item, if its purpose has one."""
    known = OPEN.of(branch).get(fact.draft)
    if known is None:
        return
    OPEN.drop(branch, fact.draft, index)
    if known.purpose not in SECTIONS:
        return
    before = SECTIONS[known.purpose].of(branch).get(known.item)
    kept = before.auto if before is not None else None
    section = Section(
        fact.draft,
        fact.body,
        names=_named(known),
        by_hand=not known.anew,
        stands=known.stands,
        auto=known.by if known.auto or (known.anew and kept) else kept,
        asked=None if known.unasked else known.by,
        approved=fact.provenance,
        engine=known.engine,
    )
    _erase_section(branch, known.item, known.purpose, index)
    _handle(branch, known, index)
    SECTIONS[known.purpose].put(branch, known.item, section, index)
    if section.by_hand:
        _forget_written(branch, known.item, ASPECTS[known.purpose])


def _forget_written(branch: State, item: IssueId, aspect: Aspect) -> None:
    """An approved text may replace whatever is there, so the text that was written last does not count any more."""
    own = branch.own.get((item, aspect))
    if own is not None:
        # The notice that the section does not fit was about another text. This one may fit.
        unplaced = SectionEnded(SectionEnd.UNPLACED) in own.details
        details = own.details.without(SectionEnded) if unplaced else own.details
        branch.own = branch.own.set((item, aspect), replace(own, text=None, details=details))


def _named(draft: Draft) -> tuple[RepoId, ...]:
    """The other repositories whose items it cites. Names that a person added by editing are not included."""
    return tuple(sorted({cited.item.repo for cited in draft.cites} - {draft.item.repo}))


def _end(branch: State, fact: DraftEnded, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is None:
        return
    OPEN.drop(branch, fact.draft, index)
    _handle(branch, known, index, again=fact.ending in (Ending.REPLACED, Ending.STALE))
    if known.quotes:
        _erase(branch, fact.draft, place_of(fact.draft, known.item), index)
        if known.comment is not None:  # the webhooks of edits contain the notes too
            _erase(
                branch,
                fact.draft,
                convert_origin_to_place(Origin(known.item, known.comment)),
                index,
            )


def _handle(branch: State, draft: Draft, index: Index, *, again: bool = False) -> None:
    """Mark the news and closed sessions of ``draft`` as handled, or as waiting ``again``. Forget deleted sessions."""
    if draft.news and not again:
        _see(branch, draft.item, draft.news, index)
    mine = {*draft.sessions, *(one.session for one in draft.quotes if one.closed)}
    if mine:
        before = {*(HANDLED.of(branch).get(draft.item) or Handled()).sessions}
        after = before - mine if again else before | mine
        kept = sorted(name for name in after if name in SESSIONS.of(branch))
        HANDLED.put(branch, draft.item, Handled(tuple(kept)), index)


def _erase_section(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    section = SECTIONS[purpose].of(branch).get(item)
    if section is not None and PURPOSES[purpose].of_sessions:
        _erase(branch, section.draft, place_of(section.draft, item), index)


def _erase(branch: State, name: DraftId, place: Place, index: Index) -> None:
    erasure = DueErasure(
        index, f"crew:{name}:report", "the draft's copy of notes is not needed any more"
    )
    branch.erasing = branch.erasing.set(place, erasure)


def _stop(branch: State, fact: AutoUpdateStopped, index: Index, now: Instant) -> None:
    section = SECTIONS[fact.purpose].of(branch).get(fact.item)
    if section is not None:
        SECTIONS[fact.purpose].put(branch, fact.item, replace(section, auto=None), index)
    _drop_updates(branch, fact.item, fact.purpose, index)
    graph.bump_item_version(branch, fact.item, index)


def _drop_updates(branch: State, item: IssueId, purpose: DraftPurpose, index: Index) -> None:
    for name in [name for name in open_at(item, branch, purpose) if OPEN.of(branch)[name].anew]:
        OPEN.drop(branch, name, index)


def _decline(branch: State, fact: SectionDeclined, index: Index, now: Instant) -> None:
    _erase_section(branch, fact.item, fact.purpose, index)
    SECTIONS[fact.purpose].drop(branch, fact.item, index)
    _drop_updates(branch, fact.item, fact.purpose, index)


FOLDS = (
    Fold(DraftAsked, _ask),
    Fold(CrewAnswered, _step),
    Fold(NotesQuoted, _quote),
    Fold(MastersNoted, _note),
    Fold(Drafted, _draft),
    Fold(DraftApproved, _approve),
    Fold(DraftEnded, _end),
    Fold(AutoUpdateStopped, _stop),
    Fold(SectionDeclined, _decline),
)


def _posted(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Note where a proposal was written, so that reactions and edits are found there. No decision depends on it."""
    if not isinstance(pending.action, Reply) or done.comment is None:
        return
    for message in pending.action.messages:
        known = OPEN.of(branch).get(message.draft) if isinstance(message, DraftProposed) else None
        if known is not None and isinstance(message, DraftProposed):
            shown = replace(known, comment=done.comment, shown_at=now)
            OPEN.put(branch, message.draft, shown, index=None)


RECEIPTS = (ReceiptHandler(Reply, _posted),)
