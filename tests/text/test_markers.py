"""Tests that no character of a text can be mistaken for one of the parser's internal sentinel characters."""

import sys
import unicodedata

import pytest

from bot.basics.vocabulary import Relation
from bot.text.markdown.document import PIECE_PLACEHOLDERS
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings
from bot.text.sentences.tokens import ITEM, NEW_LINE, tokenize
from tests.text.statements import find_links

GRAMMAR = build_grammar_settings(aliases=("wazaa",))


def links(text: str) -> list[tuple[Relation, int]]:
    return [(claim.relation, claim.mention.number) for claim in find_links(text, GRAMMAR)]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("See §4 of #2", [(Relation.RELATES, 2)]),
        ("Depends on #1 (§3). Part of #2", [(Relation.DEPENDS_ON, 1), (Relation.PART_OF, 2)]),
        ("§3 is late, blocked by #4", [(Relation.DEPENDS_ON, 4)]),
        ("| rule | where |\n|---|---|\n| order | §4 |", []),
        ("| a | b |\n|---|---|\n| Blocked by | #3 §4 |", [(Relation.DEPENDS_ON, 3)]),
    ],
)
def test_section_sign_is_not_parsed_as_issue_reference(text: str, expected: list[tuple[Relation, int]]) -> None:
    assert links(text) == expected


def test_tokenizer_never_turns_input_characters_into_internal_sentinels() -> None:
    markers = {ITEM, NEW_LINE}
    changed = "".join(filter(unicodedata.decomposition, map(chr, range(sys.maxunicode + 1))))

    words = [token.word for token in tokenize(" ".join([*changed, *markers]))]

    assert len(words) > 4_000
    assert markers.isdisjoint("".join(words))


@pytest.mark.parametrize("sign", ["\x00", "\x01", "\x02"])
@pytest.mark.parametrize("form", ["a{}b", "# a{}b", "| a{}b |\n|---|", "<div>a{}b", "*a*{}b"])
def test_control_characters_used_as_parser_sentinels_are_replaced_in_input(sign: str, form: str) -> None:
    (line,) = parse_markdown(form.format(sign)).lines

    assert sign in PIECE_PLACEHOLDERS.values()
    assert line.text.endswith("a\ufffdb")
