"""Feedback in Chromium. The steps are in feedback.mjs."""

import pytest

from bot.lab.sandbox import acts
from bot.record.text import read_span
from bot.state.feature_tables.repairs import get_repair_state
from tests.dashboard.browser_harness import browse_as
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API
from tests.replica.harness import parse_issue_name


@pytest.mark.long
def test_feedback_from_two_tabs_with_and_without_a_script_is_sent_once(chromium):
    night = play_night([Work("Weigh", API, {"a.py": "grams = 1\ntotal = 2\n"})])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("anna", pull.repo, pull.number, "Why 2?", True, path="a.py", line=2))
    night.end_checks()

    assert browse_as(Visitor(night, "anna"), "feedback.mjs", chromium, night.path) == 0
    requests = get_repair_state(night.get_item_id(night.pulls[API]), night.state).requests
    words = [read_span(request.wish.words, night.history.get_text) for request in requests]
    assert words == ["By mouse, edited", "Just before a reload", "Without a script"]
