"""Finds the issues whose section must change, or may fit now, and the proposals to close or delete."""

from collections.abc import Iterator
from operator import itemgetter

from bot.features.drafts.closing import CloseProposal
from bot.features.drafts.facts import ASPECTS, SectionEnd, SectionEnded
from bot.features.drafts.handlers import is_stale
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.table import OPEN, SECTIONS, Draft, seen_at
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, Refresh, Withdraw
from bot.record.draft import DraftEngine, DraftPurpose
from bot.record.inbound import Inbound, InstallationChanged, ItemTransferred, RepositoryChanged
from bot.state import table
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import DraftId, IssueId, TextId


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Refresh each section that is affected by the changes."""
    known = before.known
    after = changes.after
    items = sorted(table.find_changed_keys(known.items, after.items))
    rewritten = [item for item in items if _body(known, item) != _body(after, item)]
    moving = isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred))
    if not (rewritten or moving or changes.again) and known.tables is after.tables:
        return
    for purpose in SECTIONS:
        affected = _affected(purpose, changes, rewritten)
        if moving:
            affected += _telling_too_much(purpose, after)
        if moving and not isinstance(inbound, ItemTransferred):
            affected += _sections(purpose, changes)
        for item in affected:
            yield Refresh(item, ASPECTS[purpose])


def withdrawn(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Close the proposal of an ended draft. Delete it if it may show an erased note, or will be proposed anew."""
    after = changes.after
    for name in sorted(OPEN.find_changed_keys(before.known, after)):
        ended = None if name in OPEN.of(after) else OPEN.of(before.known).get(name)
        if ended is None or ended.body is None:
            continue
        unedited = ended.is_update and ended.engine is not DraftEngine.PERSON
        waits = seen_at(ended.item, before.known) == seen_at(ended.item, after)
        place = ended.item if ended.item in after.items else after.moved.get(ended.item)
        if ended.comment and ((unedited and waits) or (ended.quotes and is_stale(name, before))):
            yield Withdraw(ended.item, ended.comment)
        elif place is not None:
            yield CloseProposal(place, name, ended.purpose, _was_approved(name, ended, after))


def _was_approved(name: DraftId, ended: Draft, state: State) -> bool:
    if (effect := PURPOSES[ended.purpose].effect) is not None:
        return effect.latest(ended.item, state) == name
    section = SECTIONS[ended.purpose].of(state).get(ended.item)
    return section is not None and section.draft == name


def _affected(
    purpose: DraftPurpose, changes: DecisionChanges, rewritten: list[IssueId]
) -> list[IssueId]:
    """``rewritten``: the issues whose body changed. An approved section that did not fit may fit there now."""
    before = changes.before
    after = changes.after
    sections = SECTIONS[purpose]
    aspect = ASPECTS[purpose]
    found = [
        one for one in changes.again if one in sections.of(after) or (one, aspect) in after.own
    ]
    if changed := sorted(sections.find_changed_keys(before, after)):
        found += (
            one
            for one in changed
            if _written(purpose, before, one) != _written(purpose, after, one)
        )
    for item in rewritten:
        own = after.own.get((item, aspect))
        if own and SectionEnded(SectionEnd.UNPLACED) in own.details:
            found.append(item)
    return found


def _telling_too_much(purpose: DraftPurpose, state: State) -> Iterator[IssueId]:
    """The sections that name something that may not be named there any more."""
    for item, section in sorted(SECTIONS[purpose].of(state).items(), key=itemgetter(0)):
        if (item, ASPECTS[purpose]) in state.own and not all(
            may_readers_know(state, repo, item.repo) for repo in section.names
        ):
            yield item


def _written(purpose: DraftPurpose, state: State, item: IssueId) -> object:
    """The content of the section of ``item``, for comparison. Who keeps it up to date is not shown, so is left out."""
    section = SECTIONS[purpose].of(state).get(item)
    return section and (section.body, section.by_hand)


def _body(state: State, item: IssueId) -> TextId | None:
    known = state.items.get(item)
    return known.body if known is not None else None


def _sections(purpose: DraftPurpose, changed: DecisionChanges) -> list[IssueId]:
    """The issues whose section may name something that became hidden there, or visible again."""
    state = changed.after
    named = {item: {item.repo, *one.names} for item, one in SECTIONS[purpose].of(state).items()}
    for (item, aspect), own in state.own.items():
        if aspect == ASPECTS[purpose]:
            named.setdefault(item, {item.repo}).update(own.names)
    return sorted(item for item, repos in named.items() if changed.readers.reported & repos)
