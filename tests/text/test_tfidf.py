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
