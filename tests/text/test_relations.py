"""The one table of relation words."""

import pytest

from bot.text.relations import (
    MAX_RELATION_WORD_CHARS,
    RELATION_WORDS,
    RelationWord,
    build_grammar,
    get_canonical_word,
    get_default_relation_words,
    normalize_words,
)
from bot.vocabulary import Relation
from tests.text.statements import find_links


def test_every_relation_has_words_and_each_word_means_one_thing() -> None:
    said = [normalize_words(word) for _, _, words in RELATION_WORDS for word in words.split(",")]

    assert {relation for relation, _, _ in RELATION_WORDS} == set(Relation)
    assert len(said) == len(set(said)) == len(get_default_relation_words())
    assert max(map(len, said)) + 4 <= MAX_RELATION_WORD_CHARS


@pytest.mark.parametrize("word", ["DÉPEND-DE", "de\u0301pend  de", "dépend\u00a0de", "Depend‑de"])
def test_case_accents_and_hyphens_do_not_matter(word: str) -> None:
    assert normalize_words(word) == "depend de"


def test_the_canonical_word_reads_back() -> None:
    for relation, inverse, _ in RELATION_WORDS:
        word = get_default_relation_words()[normalize_words(get_canonical_word(relation, inverse))]
        assert (word.relation, word.inverse) == (relation, inverse)


def test_the_canonical_word_is_the_relations_own_name() -> None:
    assert {get_canonical_word(relation, False) for relation in Relation} == set(Relation)
    assert get_canonical_word(Relation.RELATES, True) == "relates"


def test_a_policy_adds_words_and_may_give_one_another_meaning() -> None:
    extended = build_grammar(
        {"Hängt ab von": RelationWord(Relation.DEPENDS_ON), "uses": RelationWord(Relation.FEEDS)}
    )

    claims = find_links("hangt-ab-von: #1\nUses #2\nPart of #3", extended)

    assert [claim.relation for claim in claims] == [
        Relation.DEPENDS_ON,
        Relation.FEEDS,
        Relation.PART_OF,
    ]
