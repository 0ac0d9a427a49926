"""Reads the passages of an issue's description that a draft of each purpose is about. Pure."""

from collections.abc import Sequence
from copy import replace

from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.record.draft import DraftPurpose
from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.passages import PlanPassage, list_entries_as_passages, read_passages
from bot.text.relations import GrammarSettings

PURPOSES_WITH_SENTENCES = (DraftPurpose.LINK_THEORY, DraftPurpose.SUMMARY, DraftPurpose.UPDATES)
"""The purposes for which a model writes sentences. It gets the whole text for them, and otherwise the outline."""
MAX_PROSE_PASSAGES = 120
"""A text with more passages outside of its outline has neighbours joined."""


def read_plan_passages(text: str, purpose: DraftPurpose, grammar: GrammarSettings) -> Sequence[PlanPassage]:
    """Return the passages of ``text``, which is a description without ecos's sections, in order."""
    document = parse_markdown(text)
    if purpose not in PURPOSES_WITH_SENTENCES:
        return list_entries_as_passages(read_outline_entries(document, grammar, MAX_FACT_TEXT_LENGTH))
    # With these, a line such as "Uses: web#20" names its item.
    entries = read_outline_entries(document, grammar, MAX_FACT_TEXT_LENGTH, awaited=True)
    if purpose is not DraftPurpose.UPDATES:
        entries = _without_awaited_work(entries, read_outline_entries(document, grammar, MAX_FACT_TEXT_LENGTH))
    return read_passages(document, entries, max_words=MAX_FACT_TEXT_LENGTH, max_prose=MAX_PROSE_PASSAGES)


def _without_awaited_work(
    entries: Sequence[OutlineEntry], plain_entries: Sequence[OutlineEntry]
) -> tuple[OutlineEntry, ...]:
    """Give each of ``entries`` the mentions that it has in ``plain_entries``: a task's blocker is not its work."""
    mentions = {entry.start: entry.mentions for entry in plain_entries}
    return tuple(replace(entry, mentions=mentions.get(entry.start, entry.mentions)) for entry in entries)
