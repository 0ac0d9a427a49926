"""The search for similar texts."""

import unicodedata

import pytest

from bot.text.tfidf import TfidfIndex, count_terms

TITLES = ("Parse comments", "Render comments", "Delete comments", "Parse dates", "Dark theme")


def found(query: str, *titles: str) -> list[tuple[str, float]]:
    return TfidfIndex((title, count_terms(title)) for title in titles or TITLES).search(
        count_terms(query)
    )


def test_rare_words_weigh_more_and_equal_scores_keep_their_order() -> None:
    titles, scores = zip(*found("Parsing of a comment"), strict=True)

    assert titles == ("Parse comments", "Parse dates", "Render comments", "Delete comments")
    assert scores[0] == 1 > scores[1] > scores[2] == scores[3] > 0


def test_a_title_counts_more_than_a_body() -> None:
    index = TfidfIndex(
        [("body", count_terms("Cache", "ledger")), ("title", count_terms("Ledger", "cache"))]
    )

    assert [key for key, _ in index.search(count_terms("ledger"))] == ["title", "body"]


@pytest.mark.parametrize("query", ["", "the", "#12 @comments https://dark.example/theme", "Zebra"])
def test_without_a_shared_word_nothing_is_found(query: str) -> None:
    assert found(query) == found(query, "") == []


@pytest.mark.parametrize(
    ("query", "title"),
    [(unicodedata.normalize("NFD", "Répliques"), "REPLIQUE"), ("登录失败", "修复登录时的失败")],
)
def test_other_spellings_and_scripts(query: str, title: str) -> None:
    assert [one for one, _ in found(query, title, *TITLES)] == [title]
