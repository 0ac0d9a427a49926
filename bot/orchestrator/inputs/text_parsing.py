"""Parses the texts that a decision needs: on the event loop, in a thread, or in a replay, with the same result.

Its time is limited for any text (see ``bot.text.markdown.reader``).
It must not read the state: everything that the result
depends on besides the words is in the :class:`TextRequest`.
"""

import re
from collections.abc import Callable, Mapping

from bot.commands.parser import parse
from bot.orchestrator.inputs.situation import SILENT, ParsedText, ParsedTexts, TextRequest
from bot.text.entries import Outline
from bot.text.links import read_links
from bot.text.markdown.reader import read as read_text
from bot.text.outline import may_list_work, read_outline
from bot.text.relations import Grammar
from bot.text.sentences.lookalikes import may_refer
from bot.text.unknown_blockers import find_unknown_blockers
from bot.vocabulary import TextId

_FOLDED = re.compile(r"<details(?:.*</details>|.*)", re.DOTALL)
PLAIN = 1_000
"""Texts up to this length are not parsed if they contain no sign of a link or command."""
_SIGNS = ("@", "/", "&", "\\", ":", "：", "|")
"""Each command, and each label with a value, contains one of them."""


def read(look: TextRequest, words: Callable[[TextId], str | None]) -> ParsedTexts:
    """Fetch the texts of ``look`` from the side table, ``words``, and parse those that need it."""
    return parsed(look, fetched(look, words))


def fetched(look: TextRequest, words: Callable[[TextId], str | None]) -> dict[TextId, str]:
    return {text: content for text in look.texts if (content := words(text)) is not None}


def parsed(look: TextRequest, contents: Mapping[TextId, str]) -> ParsedTexts:
    readings = {}
    for text in unread(look, contents):
        mute = text in look.mute
        pull = text in look.pulls
        content = without_notes(contents[text]) if mute and pull else contents[text]
        found = reading_of(
            content, look.grammar, plan=text in look.plans, description=text in look.bodies
        )
        readings[text] = _of_bot(found, pull=pull) if mute else found
    return ParsedTexts(contents, readings, look)


def without_notes(description: str) -> str:
    """A bot's ``description`` with its collapsed part blanked out: release notes of other projects, or logs."""
    return _FOLDED.sub(lambda notes: re.sub(r"[^\r\n]", " ", notes[0]), description, count=1)


def _of_bot(reading: ParsedText, *, pull: bool) -> ParsedText:
    claims = (one for one in reading.claims if pull and (one.waits or one.closes))
    return ParsedText(tuple(claims), outline=reading.outline)


def unread(look: TextRequest, contents: Mapping[TextId, str]) -> list[TextId]:
    """The texts that must be parsed, since they differ from the known version."""
    return [
        text
        for text, known in look.parse
        if text in contents and (known is None or contents[text] != contents.get(known))
    ]


def _is_plain(content: str, grammar: Grammar) -> bool:
    """Whether ``content`` has no link or command, as far as that is known without parsing it."""
    short = len(content) <= PLAIN
    return short and not any(map(content.__contains__, _SIGNS)) and not may_refer(content, grammar)


def reading_of(
    content: str, grammar: Grammar, *, plan: bool, description: bool = True
) -> ParsedText:
    """Parse ``content``. ``plan``: its lists may be work."""
    lists = plan and may_list_work(content)
    if not lists and _is_plain(content, grammar):
        return SILENT
    document = read_text(content)
    whole = document.read_to == len(content)
    outline = read_outline(document, grammar) if lists else None
    outline = None if outline == Outline() else outline
    statements = read_links(document, grammar, outline, description=description)
    unread = any(not one.inverse for one in statements.unread)
    unknown = tuple(find_unknown_blockers(statements.unread, content, outline))
    return ParsedText(
        claims=statements.claims,
        placed=parse(document, grammar),
        whole=whole,
        outline=outline,
        unread=unread,
        unknown_blockers=unknown,
    )
