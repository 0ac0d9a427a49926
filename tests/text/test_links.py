"""Tests of the links that are parsed from the real master issue and from small examples, and of their
evidence spans.
"""

from pathlib import Path

import pytest

from bot.basics.vocabulary import Relation
from bot.commands.parser import parse_commands
from bot.text.links import MAX_EVIDENCE_CHARS, LinkStatement
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import parse_single_item_reference
from bot.text.relations import build_grammar_settings
from tests.data_folders import require_outside_data
from tests.text.statements import find_links

GRAMMAR = build_grammar_settings(aliases=("wazaa", "ecoystem", "fluence", "devtools", "extension"))


@pytest.fixture
def ecosystem() -> Path:
    return require_outside_data("ecosystem")


def others(claims: tuple[LinkStatement, ...]) -> list[tuple[Relation, str]]:
    """The claims about other items than gerivdb/WAZAA#29, where the text stands."""
    return [
        (claim.relation, f"{claim.mention.repo}#{claim.mention.number}")
        for claim in claims
        if claim.mention.to_target_key()[1:] != ("wazaa", 29)
    ]


def test_the_master_issue_states_four_typed_links_and_no_command(ecosystem: Path) -> None:
    document = parse_markdown((ecosystem / "wazaa-29.md").read_text("utf-8"))

    assert others(find_links(document, GRAMMAR)) == [
        (Relation.COORDINATES, "ECOYSTEM#236"),
        (Relation.USES, "FLUENCE#20"),
        (Relation.INTEGRATES, "DevTools#162"),
        (Relation.FEEDS, "Extension#1"),
    ]
    assert parse_commands(document, GRAMMAR) == ()


def test_garbled_encoding_of_master_issue_loses_one_relation_type_but_no_link(ecosystem: Path) -> None:
    document = parse_markdown((ecosystem / "wazaa-29-as-received.txt").read_text("utf-8"))

    assert others(find_links(document, GRAMMAR)) == [
        (Relation.COORDINATES, "ECOYSTEM#236"),
        (Relation.USES, "FLUENCE#20"),
        (Relation.RELATES, "DevTools#162"),
        (Relation.FEEDS, "Extension#1"),
    ]
    assert parse_commands(document, GRAMMAR) == ()


def test_link_evidence_span_shrinks_to_fit_length_limit() -> None:
    source = f"Uses #1 ({'x' * 110}), #2 [{'y' * 130}](https://github.com/octo/docs/issues/3)"

    first, second, third = find_links(source, GRAMMAR)

    assert source[first.start : first.end] == "Uses #1"
    assert source[second.start : second.end] == "#2"
    assert third.end - third.start == MAX_EVIDENCE_CHARS
    assert {first.relation, second.relation, third.relation} == {Relation.USES}


def test_relation_does_not_extend_to_reference_after_long_parenthetical() -> None:
    first, second = find_links(f"Uses #1 ({'x' * 250}), #2", GRAMMAR)

    assert (first.relation, second.relation) == (Relation.USES, Relation.RELATES)


def test_mention_equality_ignores_position_in_text() -> None:
    first = parse_single_item_reference("#3", 0, GRAMMAR)
    second = parse_single_item_reference("#3", 3, GRAMMAR)

    assert first == second != parse_single_item_reference("FLUENCE#3", 0, GRAMMAR)
    assert (first and first.start, second and second.start) == (0, 3)


def test_repository_alias_with_accents_is_recognized() -> None:
    own = build_grammar_settings(aliases=("café",))

    assert others(find_links("Blocked by Café#1, voilà #2, octo/é#3", own)) == [
        (Relation.DEPENDS_ON, "Café#1"),
        (Relation.RELATES, "None#2"),
    ]


def test_only_urls_of_configured_github_host_are_parsed_as_links() -> None:
    own = build_grammar_settings(hosts=("git.example:8443",))
    source = "https://git.example:8443/o/r/issues/1 https://github.com/o/r/issues/2"

    assert [claim.mention.number for claim in find_links(source, own)] == [1]


@pytest.mark.parametrize(
    "text",
    [
        "See #5, which depends on #6",
        "Part of #5 (blocked by #6)",
        "Fait partie de #5, qui dépend de #6.",
        "Fixes #5, a duplicate of #6",
    ],
)
def test_relation_in_clause_about_another_issue_is_parsed_as_plain_mention(text: str) -> None:
    (last,) = [claim for claim in find_links(text, GRAMMAR) if claim.mention.number == 6]

    assert last.relation is Relation.RELATES


def test_comma_separated_relations_both_apply_to_current_issue() -> None:
    found = {claim.mention.number: claim.relation for claim in find_links("Part of #5, blocked by #6", GRAMMAR)}

    assert found == {5: Relation.PART_OF, 6: Relation.DEPENDS_ON}
