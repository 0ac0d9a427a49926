"""Tests of the table that maps keywords, such as "depends on", to relations."""

import pytest

from bot.basics.vocabulary import Relation
from bot.text.relations import (
    MAX_RELATION_WORD_CHARS,
    RELATION_WORDS,
    DirectedRelation,
    build_grammar_settings,
    get_canonical_relation_word,
    get_default_relation_words,
    normalize_words,
)
from tests.text.statements import find_links


def test_every_relation_has_keywords_and_no_keyword_is_duplicated() -> None:
    said = [normalize_words(word) for _, _, words in RELATION_WORDS for word in words.split(",")]

    assert {relation for relation, _, _ in RELATION_WORDS} == set(Relation)
    assert len(said) == len(set(said)) == len(get_default_relation_words())
    assert max(map(len, said)) + 4 <= MAX_RELATION_WORD_CHARS


@pytest.mark.parametrize("word", ["DÉPEND-DE", "de\u0301pend  de", "dépend\u00a0de", "Depend‑de"])
def test_relation_keyword_normalization_ignores_case_accents_and_hyphens(word: str) -> None:
    assert normalize_words(word) == "depend de"


def test_canonical_keyword_parses_back_to_its_relation_and_direction() -> None:
    for relation, inverse, _ in RELATION_WORDS:
        word = get_default_relation_words()[normalize_words(get_canonical_relation_word(relation, inverse))]
        assert (word.relation, word.inverse) == (relation, inverse)


def test_canonical_keyword_equals_relation_name() -> None:
    assert {get_canonical_relation_word(relation, False) for relation in Relation} == set(Relation)
    assert get_canonical_relation_word(Relation.RELATES, True) == "relates"


def test_policy_can_add_and_redefine_relation_keywords() -> None:
    extended = build_grammar_settings(
        {"Hängt ab von": DirectedRelation(Relation.DEPENDS_ON), "uses": DirectedRelation(Relation.FEEDS)}
    )

    claims = find_links("hangt-ab-von: #1\nUses #2\nPart of #3", extended)

    assert [claim.relation for claim in claims] == [Relation.DEPENDS_ON, Relation.FEEDS, Relation.PART_OF]
