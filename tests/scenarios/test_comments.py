"""Golden tests of the links and commands that ecos parses from ordinary and from hostile comments.

The files in ``comments/`` hold the cases: a title after ``===``, the comment, ``=>``, and the expected
transcript. Characters that an editor would hide or change are written like ``<U+200B>``. ``REWRITE=1``
regenerates the transcripts. Review the diff afterwards: a transcript is right if it matches what GitHub
displays, not merely because the parser produced it.
"""

import os
import re
from pathlib import Path

import pytest

from bot.commands.command import CommandMistake
from bot.commands.parser import parse_commands
from bot.text.bot_address import is_hidden_character
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings
from tests.text.statements import find_links

FILES = sorted((Path(__file__).parent / "comments").glob("*.txt"))
GRAMMAR = build_grammar_settings(aliases=("WAZAA", "ECOYSTEM", "FLUENCE", "DevTools", "Extension"))
_CASE = re.compile(r"^=== (.+)\n((?:.*\n)*?)=>\n((?:(?!===).*\n)*)", re.MULTILINE)


def transcript(source: str) -> str:
    """What is read in a comment, in the order of the text, with the words that prove it."""
    document = parse_markdown(source)
    said = []
    for claim in find_links(document, GRAMMAR):
        mention = claim.mention
        name = f"{mention.owner}/{mention.repo}" if mention.owner else mention.repo or ""
        way = " inverse" if claim.inverse else ""
        link = f"{claim.relation}{way} {name}#{mention.number}"
        said.append((claim.start, claim.end, link))
    for placed in parse_commands(document, GRAMMAR):
        match placed.command:
            case CommandMistake(kind, start, end, _, suggestion):
                hint = f", perhaps {suggestion}" if suggestion else ""
                said.append((start, end, f"mistake {kind}{hint}"))
            case _:
                said.append((placed.start, placed.end, f"command {placed.key}"))
    said.sort(key=lambda line: line[0])
    lines = [f"{what} | {shown(source[start:end])}\n" for start, end, what in said]
    return "".join(lines) or "nothing\n"


def shown(words: str) -> str:
    return "".join(
        letter if letter.isprintable() and not is_hidden_character(letter) else f"<U+{ord(letter):04X}>"
        for letter in words
    )


def written(text: str) -> str:
    return re.sub(r"<U\+([0-9A-F]{4,6})>", lambda code: chr(int(code[1], 16)), text)


def cases() -> list[object]:
    return [
        pytest.param(path, nth, id=f"{path.stem}: {case[1]}")
        for path in FILES
        for nth, case in enumerate(_CASE.finditer(path.read_text("utf-8")))
    ]


@pytest.mark.parametrize(("path", "nth"), cases())
def test_links_and_commands_parsed_from_comment_match_golden_transcript(path: Path, nth: int) -> None:
    text = path.read_text("utf-8")
    case = list(_CASE.finditer(text))[nth]
    read_now = transcript(written(case[2].removesuffix("\n")))
    if os.environ.get("REWRITE"):
        path.write_text(text[: case.start(3)] + read_now + "\n" + text[case.end(3) :], "utf-8")
        return
    assert read_now == case[3].rstrip("\n") + "\n"


def test_comment_corpus_has_at_least_80_cases() -> None:
    assert len(cases()) >= 80
