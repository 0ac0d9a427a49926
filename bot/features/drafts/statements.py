"""Whether an issue still says what a draft of updates quotes from it. Pure."""

from collections.abc import Callable

from bot.crews import spelling
from bot.crews.brief import WORDS_LIMIT
from bot.features.drafts.stamps import cites_changed
from bot.features.drafts.table import Draft
from bot.orchestrator.inputs.name_lookup import grammar_of
from bot.record.draft import Purpose
from bot.state.model import State
from bot.text.escape import inert
from bot.text.outline import outline
from bot.text.quotation import borrowed
from bot.text.reader import read
from bot.text.section import without_sections
from bot.vocabulary import TextId


def texts_to_compare(draft: Draft, state: State) -> tuple[TextId | None, ...]:
    """The brief, the draft and the description; none if nothing has changed."""
    if draft.purpose is not Purpose.UPDATES or not cites_changed(draft, state):
        return ()
    known = state.items.get(draft.item)
    return draft.steps[0][1], draft.body, known.body if known else None


def misquotes(draft: Draft, state: State, words: Callable[[TextId], str | None]) -> bool:
    """Whether a quoted statement was changed, ticked or removed. If that is unknown, it was."""
    if not (texts := texts_to_compare(draft, state)):
        return False
    brief, shown, description = (words(one) if one else None for one in texts)
    if brief is None or shown is None or state.app is None:
        return True
    try:
        before = spelling.brief_of(brief).theory
    except spelling.Misspelt:
        return True
    grammar = grammar_of(state, state.app, state.repositories[draft.item.repo].snapshot)
    now = outline(read(without_sections(description or "")), grammar, WORDS_LIMIT, awaited=True)
    gone = {(one.words, one.ticked) for one in before} - {(one.words, one.ticked) for one in now}
    return any(f"“{inert(borrowed(said))}”" in shown for said, _ in gone)
