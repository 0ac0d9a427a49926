"""Finds outdated drafts: by stamps of the items that they depend on, made from the state alone, and by their quotes."""

from collections.abc import Callable, Iterable
from hashlib import sha256

from bot.crews import strict_json
from bot.crews.brief import WORDS_LIMIT
from bot.features.drafts.facts import Cited
from bot.features.drafts.table import Draft
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.draft import DraftEngine, DraftPurpose
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.escape import inert
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.plain import borrowed
from bot.text.section import without_sections
from bot.vocabulary import IssueId, TextId
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

WORK_LIMIT = 240
"""Items of work that one draft considers."""


def work_of(target: IssueId, state: State) -> tuple[IssueId, ...]:
    """The items that are linked to ``target``, confirmed, and may be named there, in the order of its links."""
    ends = (
        link.target if link.source == target else link.source
        for link in state.list_links_in_effect(target)
        if state.links[link].is_confirmed
    )
    return tuple(
        dict.fromkeys(one for one in ends if may_readers_know(state, one.repo, target.repo))
    )


def rests_on(target: IssueId, state: State) -> tuple[IssueId, ...]:
    """The items that a draft about ``target`` would depend on now, limited to the work that fits into a brief."""
    return (target, *work_of(target, state)[:WORK_LIMIT])


def stands(target: IssueId, state: State) -> tuple[Cited, ...]:
    """The items of :func:`rests_on` with their stamps."""
    return stamped(rests_on(target, state), target, state)


def stamped(items: Iterable[IssueId], target: IssueId, state: State) -> tuple[Cited, ...]:
    return tuple(sorted(Cited(item, stamp(item, target, state)) for item in items))


def stamp(item: IssueId, target: IssueId, state: State) -> str:
    """A digest of the state, title and links of ``item``; for ``target`` itself, of its text."""
    known = state.items.get(item)
    if known is None or not may_readers_know(state, item.repo, target.repo):
        return ""
    if item == target:
        return text_stamp(known.title, known.body)
    ties = (
        f"{link.relation} {link.source == item}"
        for link in state.list_links_in_effect(item)
        if target in (link.source, link.target) and state.links[link].is_confirmed
    )
    text = f"{known.state} {known.title} {sorted(ties)}"
    return _digest(
        f"{text} not planned" if get_end_reason(item, state) is ReasonKind.NOT_PLANNED else text
    )


def text_stamp(title: TextId | None, body: TextId | None) -> str:
    return _digest(f"{title} {body}")


def _digest(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:16]


def cites_changed(draft: Draft, known: State) -> bool:
    return any(stamp(one.item, draft.item, known) != one.stamp for one in draft.cites)


def others_changed(draft: Draft, known: State) -> bool:
    """Like ``cites_changed``, without the draft's own issue: :func:`misquotes` checks that."""
    others = (one for one in draft.cites if one.item != draft.item)
    return any(stamp(one.item, draft.item, known) != one.stamp for one in others)


def is_stale(draft: Draft, known: State) -> bool:
    """Whether a cited item changed, or linked work was added or removed: a draft also says what is missing."""
    if cites_changed(draft, known):
        return True
    resting = {one.item for one in draft.stands}
    return draft.engine is not DraftEngine.PERSON and resting != {*rests_on(draft.item, known)}


def texts_to_compare(draft: Draft, state: State) -> tuple[TextId | None, ...]:
    """The brief, the draft and the description; none if nothing has changed."""
    if draft.purpose is not DraftPurpose.UPDATES or not cites_changed(draft, state):
        return ()
    known = state.items.get(draft.item)
    return draft.steps[0][1], draft.body, known.body if known else None


def misquotes(draft: Draft, state: State, words: Callable[[TextId], str | None]) -> bool:
    """Whether a quoted statement was changed, ticked or removed. True if that is unknown."""
    if not (texts := texts_to_compare(draft, state)):
        return False
    brief, shown, description = (words(one) if one else None for one in texts)
    if brief is None or shown is None or state.app is None:
        return True
    try:
        before = strict_json.brief_of(brief).theory
    except strict_json.MalformedJson:
        return True
    grammar = get_thread_grammar(state, state.app, state.repositories[draft.item.repo].snapshot)
    now = outline(read(without_sections(description or "")), grammar, WORDS_LIMIT, awaited=True)
    gone = {(one.words, one.ticked) for one in before} - {(one.words, one.ticked) for one in now}
    return any(f"“{inert(borrowed(text))}”" in shown for text, _ in gone)
