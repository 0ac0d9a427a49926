"""The status with which the weekly digest begins."""

import re

import pytest

from bot.basics.vocabulary import DAY, Instant, RepoName, Visibility
from bot.features.agents.runs.turn import TurnCause
from bot.features.oversight.awareness.period import texts
from bot.features.oversight.awareness.period.thread import prepare_status, render_status_in_thread
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from tests.features.oversight.awareness.period.harness import BOARD, CARDS, SELL, Week

pytestmark = pytest.mark.slow


def build_audience(week):
    where = week.state.repositories[week.get_item_id(BOARD).repo].snapshot
    return Audience(week.state, week.history.get_text, "https://github.com", where, week.now)


def render(week, prepared=None):
    return render_status_in_thread(Instant(week.now - 7 * DAY), build_audience(week), prepared)


def test_status_has_the_next_step_but_does_not_claim_that_a_runner_is_missing():
    week = Week()
    week.act_and_settle(acts.AddLabel, "anna", SELL, "agent-ready")
    assert week.get_plan_status(CARDS).step.cause is TurnCause.NO_RUNNER
    assert "runner" not in render(week)

    week.close(SELL, completed=False)
    week.pull("Implements FLUENCE#22", repo="FLUENCE")

    assert "- Next: review the work" in render(week)


def test_plans_that_do_not_fit_into_the_comment_are_counted(monkeypatch):
    monkeypatch.setattr(texts, "MAX_LIST_CHARS", 400)

    text = render(Week())

    assert "1 more plan does not fit here" in text
    assert "No change in 2 plans" in text


def test_prepared_status_is_shown_unless_a_repository_was_hidden_since():
    week = Week()
    prepared = prepare_status(Instant(week.now - 7 * DAY), build_audience(week))
    week.add("Print gift cards", f"Part of {CARDS}")
    assert "Print gift cards" not in render(week, prepared)
    assert "Send an invoice" in render(week, prepared)

    week.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    week.settle()

    assert not re.search("(?i)invoice", render(week, prepared))
