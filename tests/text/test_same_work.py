"""Whether a line of a plan and the title of an issue name the same work."""

import pytest

from bot.text.same_work import measure_similarity, prepare_title_for_comparison


@pytest.mark.parametrize(
    ("line", "title", "is_same"),
    [
        ("Write it", "write it.", True),
        ("Cards", "[FEATURE] Cards", True),
        ("Store wish lists", "feat(db): storing wish lists", True),
        ("Store wish lists — one table, no cache", "Store the wish list", True),
        ("Share a wish list", "Share a wish list by link", True),
        ("T1.2 — Schema", "T1.2: Tables and schema for orders", True),
        ("Write docs", "docs: write the docs", True),
        ("Exporter les factures", "Export des factures", True),
        ("Export all open orders as CSV", "Import all open orders as CSV", False),
        ("Test the search index", "Search index", False),
        ("Store and sell gift cards", "Store gift cards", False),
        ("Store gift cards — backend", "Store gift cards — frontend", False),
        ("[iOS] Login screen", "[Android] Login screen", False),
        ("Convert CSV to JSON", "Convert JSON to CSV", False),
        ("Checkout with account", "Checkout without account", False),
        ("Store gift cards", "Store gift cards (tests)", False),
        ("Page 1", "Page 2", False),
        ("Web shop — cart", "Web shop — search", False),
        ("Cards", "Refund gift cards", False),
        ("T1 — Parser", "T2 — Parser errors", False),
    ],
)
def test_plan_line_matches_issue_title_only_if_both_describe_same_task(line, title, is_same):
    assert bool(measure_similarity(prepare_title_for_comparison(line), prepare_title_for_comparison(title))) is is_same
