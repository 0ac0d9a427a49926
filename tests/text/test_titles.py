"""Tests of recognizing from its title that an issue is a discussion or a permanent list, and not a task."""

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
def test_title_marks_discussion_only_if_rfc_or_discussion_is_used_as_tag(title, is_discussion):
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
def test_dashboard_and_periodic_report_titles_are_told_apart_from_bug_titles(title, is_list):
    assert is_dashboard_title(title) is is_list
