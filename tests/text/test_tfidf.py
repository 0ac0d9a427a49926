"""The search for similar texts."""

import unicodedata

import pytest

from bot.text.tfidf import TfidfIndex, count_terms

TITLES = ("Parse comments", "Render comments", "Delete comments", "Parse dates", "Dark theme")


def found(query: str, *titles: str) -> list[tuple[str, float]]:
    return TfidfIndex((title, count_terms(title)) for title in titles or TITLES).search(count_terms(query))


def test_search_ranks_rare_words_higher_and_keeps_order_of_ties() -> None:
    titles, scores = zip(*found("Parsing of a comment"), strict=True)

    assert titles == ("Parse comments", "Parse dates", "Render comments", "Delete comments")
    assert scores[0] == 1 > scores[1] > scores[2] == scores[3] > 0


def test_search_ranks_title_match_above_body_match() -> None:
    index = TfidfIndex([("body", count_terms("Cache", "ledger")), ("title", count_terms("Ledger", "cache"))])

    assert [key for key, _ in index.search(count_terms("ledger"))] == ["title", "body"]


@pytest.mark.parametrize("query", ["", "the", "#12 @comments https://dark.example/theme", "Zebra"])
def test_search_without_shared_word_returns_nothing(query: str) -> None:
    assert found(query) == found(query, "") == []


@pytest.mark.parametrize(
    ("query", "title"), [(unicodedata.normalize("NFD", "Répliques"), "REPLIQUE"), ("登录失败", "修复登录时的失败")]
)
def test_search_ignores_accents_and_case_and_matches_chinese_text(query: str, title: str) -> None:
    assert [matched_title for matched_title, _ in found(query, title, *TITLES)] == [title]


@pytest.mark.parametrize("limit", range(6))
def test_search_with_limit_returns_the_start_of_the_whole_ranking(limit: int) -> None:
    index = TfidfIndex((title, count_terms(title)) for title in reversed(TITLES))
    query = count_terms("Parsing of a comment")

    assert index.search(query, limit) == index.search(query)[:limit]


def test_search_skips_a_document_without_terms_and_keys_list_it() -> None:
    index = TfidfIndex([("empty", count_terms("the")), ("ledger", count_terms("Ledger"))])

    assert index.search(count_terms("ledger")) == [("ledger", 1)]
    assert index.keys == ["empty", "ledger"]


@pytest.mark.parametrize(
    ("title", "terms"),
    [
        ("Migrations", ["migr"]),
        ("nations", ["nation"]),
        ("RetryPolicy", ["retr", "polic", "retrypolic"]),
        ("Café… crème", ["cafe", "crem"]),
    ],
)
def test_terms_lose_accents_and_the_longest_ending_that_leaves_a_stem(title: str, terms: list[str]) -> None:
    assert list(count_terms(title)) == terms
