"""Titles that mark an issue as no work, and titles that only have the same words."""

import pytest

from bot.text.sentences.titles import is_dashboard_title, is_discussion_title


@pytest.mark.parametrize(
    ("title", "is_discussion"),
    [
        ("RFC: gift cards", True),
        ("[Discussion] Gift cards", True),
        ("[shop] Débat : cartes cadeaux", True),
        ("Gift cards (RFC)", True),
        ("RFC 3339: parse offsets", False),
        ("Follow the RFC: use UTC", False),
        ("Discussion page is slow", False),
        ("fix(discussion): sort the replies", False),
    ],
)
def test_only_a_tag_announces_a_discussion(title, is_discussion):
    assert is_discussion_title(title) is is_discussion


@pytest.mark.parametrize(
    ("title", "is_list"),
    [
        ("Dependency Dashboard", True),
        ("📊 Weekly activity report 2026-12-01", True),
        ("Tableau de bord des dépendances", True),
        ("TypeError in dashboard", False),
        ("Dashboard does not load", False),
        ("Crash report", False),
    ],
)
def test_only_the_name_of_a_list_makes_a_standing_list(title, is_list):
    assert is_dashboard_title(title) is is_list
