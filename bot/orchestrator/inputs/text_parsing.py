"""Parses the texts that a decision needs, with the same result on the event loop, in a thread, or in a replay.

The time for parsing is limited for any text (see ``bot.text.markdown.reader``). This module must not read the
state: everything that the result depends on besides the words is in the :class:`TextRequest`.
"""

import re
from collections.abc import Callable, Mapping

from bot.basics.vocabulary import TextId
from bot.commands.parser import parse_commands
from bot.orchestrator.inputs.pull_clues import PullTextParser
from bot.orchestrator.inputs.situation import EMPTY_PARSED_TEXT, ParsedText, ParsedTexts, TextRequest
from bot.text.entries import PlanOutline
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown as read_text
from bot.text.outline import may_list_work, read_outline
from bot.text.relations import GrammarSettings
from bot.text.sentences.lookalikes import may_contain_reference
from bot.text.unknown_blockers import select_blocking_unresolved_dependencies

_DETAILS_BLOCK = re.compile(r"<details(?:.*</details>|.*)", re.DOTALL)
MAX_PLAIN_TEXT_CHARS = 1_000
"""Texts up to this length are not parsed if they contain no sign of a link or command."""
_COMMAND_OR_LABEL_CHARS = ("@", "/", "&", "\\", ":", "：", "|")
"""Every command, and every label with a value, contains one of these characters."""


def fetch_and_parse_texts(request: TextRequest, get_content: Callable[[TextId], str | None]) -> ParsedTexts:
    """Fetch the texts of ``request`` from the side table with ``get_content``, and parse those that need it."""
    return parse_texts(request, fetch_texts(request, get_content))


def fetch_texts(request: TextRequest, get_content: Callable[[TextId], str | None]) -> dict[TextId, str]:
    """Return the content of each text of ``request`` that is not erased, by its id."""
    return {text: content for text in request.texts if (content := get_content(text)) is not None}


def parse_texts(request: TextRequest, contents: Mapping[TextId, str]) -> ParsedTexts:
    """Parse those texts of ``request`` that need it, given their ``contents``."""
    results = {}
    for text in list_texts_to_parse(request, contents):
        is_by_bot = text in request.mute
        pull = text in request.pulls
        content = blank_out_details(contents[text]) if is_by_bot and pull else contents[text]
        parsed = parse_content(content, request.grammar, plan=text in request.plans, description=text in request.bodies)
        results[text] = _restrict_bot_text(parsed, pull=pull) if is_by_bot else parsed
    return ParsedTexts(contents, results, request, PullTextParser(request.grammar))


def blank_out_details(description: str) -> str:
    """Return a bot's ``description`` with its collapsed ``<details>`` part replaced by blanks.

    That part holds release notes of other projects, or logs.
    """
    return _DETAILS_BLOCK.sub(lambda notes: re.sub(r"[^\r\n]", " ", notes[0]), description, count=1)


def _restrict_bot_text(parsed: ParsedText, *, pull: bool) -> ParsedText:
    """Reduce ``reading`` to what a bot may state: the outline and, in a pull request, dependencies and closed
    issues.
    """
    claims = (claim for claim in parsed.claims if pull and (claim.is_dependency or claim.closes_mentioned_item))
    return ParsedText(tuple(claims), outline=parsed.outline)


def list_texts_to_parse(request: TextRequest, contents: Mapping[TextId, str]) -> list[TextId]:
    """Return the texts that must be parsed, since they differ from their known version."""
    return [
        text
        for text, known_text in request.parse
        if text in contents and (known_text is None or contents[text] != contents.get(known_text))
    ]


def _is_plain(content: str, grammar: GrammarSettings) -> bool:
    """Return whether ``content`` has no link or command, as far as that is known without parsing it."""
    is_short = len(content) <= MAX_PLAIN_TEXT_CHARS
    return (
        is_short
        and not any(map(content.__contains__, _COMMAND_OR_LABEL_CHARS))
        and not may_contain_reference(content, grammar)
    )


def parse_content(content: str, grammar: GrammarSettings, *, plan: bool, description: bool = True) -> ParsedText:
    """Parse the links, commands and outline of ``content``.

    ``plan`` says that the lists in the text may be work, so that its outline is read.
    """
    may_have_work = plan and may_list_work(content)
    if not may_have_work and _is_plain(content, grammar):
        return EMPTY_PARSED_TEXT
    document = read_text(content)
    whole = document.read_to == len(content)
    outline = read_outline(document, grammar) if may_have_work else None
    outline = None if outline == PlanOutline() else outline
    statements = read_links(document, grammar, outline, description=description)
    has_unread_dependency = any(not dependency.inverse for dependency in statements.unread)
    unknown_blockers = tuple(select_blocking_unresolved_dependencies(statements.unread, content, outline))
    return ParsedText(
        claims=statements.claims,
        placed=parse_commands(document, grammar),
        whole=whole,
        outline=outline,
        unread=has_unread_dependency,
        unknown_blockers=unknown_blockers,
    )
