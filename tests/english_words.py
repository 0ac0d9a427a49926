"""Finds English that is left in a French text."""

import re
from collections.abc import Iterator

from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.world import World

_NO_PROSE = re.compile(
    r"""
      (?s: (?P<ticks>`+) .+? (?P=ticks) | <!--.*?--> | <code>.*?</code> | “.*?” | «.*?» )
    | https?://[^\s)]+ | <[^>\n]*>
    """,
    re.VERBOSE | re.MULTILINE,
)
"""Matches code, quotations, addresses and HTML tags, which may be in any language."""
_ENGLISH_WORDS = """
    the and of is are was were been be not no with without for from to in by at into it its that this these has have
    had does did cannot can will would you your they their there here when which who why yet than because nothing
    failed passed merged closed open done operator
"""
"""Common words that French does not have. So "a", "an", "as", "on", "or" and "but" are missing."""
_ENGLISH_WORD = re.compile(rf"(?<![\w/.=-])(?:{'|'.join(_ENGLISH_WORDS.split())})(?![\w/=-]|\.\w)", re.IGNORECASE)


def list_english_lines(text: str) -> list[str]:
    """List the lines of the Markdown ``text`` that have an English word outside of code and quotations."""
    prose = _NO_PROSE.sub("…", text.replace("\\", ""))
    return [line for line in prose.splitlines() if _ENGLISH_WORD.search(line)]


def list_english_writes(world: World) -> list[str]:
    """List the English lines in all that was written through GitHub's API, also in versions that were replaced."""
    effects = [entry.effect for entry in world.journal if isinstance(entry, Requested) and entry.effect]
    text = "\n\n".join(dict.fromkeys(text for effect in effects for text in _list_texts(effect)))
    # People have chosen the titles.
    titles = (issue.title for issue in world.store.issues.values() if not issue.via_app)
    for title in sorted(titles, key=len, reverse=True):
        text = text.replace(title, "…")
    return [*dict.fromkeys(list_english_lines(text))]


def _list_texts(effect: Effect) -> Iterator[str]:
    if effect.check:
        output = effect.check.output
        yield from (text or "" for text in (output.title, output.summary, output.text))
        yield from (f"{note.title}\n{note.message}" for note in output.annotations)
    elif effect.status:
        yield effect.status.description or ""
    elif " " in effect.content:  # A single word is a label, a reaction or a state.
        yield effect.content
