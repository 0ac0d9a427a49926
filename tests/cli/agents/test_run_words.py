"""``ecos run status`` names endings as the run's comment and the dashboard do, and flags a reached limit."""

import pytest

from bot.basics.vocabulary import DAY
from bot.cli.agents.run_control import _describe_run_state, _format_attempts, _render_profile
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.run_listing import List, RunRow
from tests.features.agents.runs.review_harness import begin_review
from tests.features.agents.runs.run_harness import PROFILE, RunHarness


@pytest.mark.parametrize(
    ("ending", "repairs", "words"),
    [
        ("no-change", 0, "no change"),
        ("pull-request", 0, "pull request opened"),
        ("pull-request", 1, "pull request updated"),
        ("quota", 0, "the agent's quota is used up"),
    ],
)
def test_run_status_uses_the_words_of_the_comment(ending, repairs, words):
    row = RunRow(
        item="acme/api#1",
        profile="kilo",
        slot=None,
        attempts=1,
        repairs=repairs,
        seconds=1,
        dollars=0,
        ending=AgentAttemptEnding(ending),
        needs=None,
        pull_request=None,
    )

    assert _describe_run_state(row) == words


@pytest.mark.slow
def test_run_status_flags_a_reached_daily_limit_until_the_next_day():
    harness = RunHarness()
    harness.limit(daily_attempts=1)

    def render_status():
        (row,) = harness.ask(List()).profiles
        return "\n".join(_render_profile(row))

    assert "limit reached" not in render_status()
    harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE)
    assert "limit reached: daily-attempts." in render_status()
    assert f"`ecos run set {PROFILE} --daily-attempts N`" in render_status()
    harness.wait(DAY)
    assert "limit reached" not in render_status()


@pytest.mark.slow
@pytest.mark.parametrize(("reviewer", "state"), [(PROFILE, "0 running, 1 reviewing"), ("critic", "1 running")])
def test_run_status_counts_an_agent_that_reviews_its_own_attempt_once(reviewer, state):
    harness = RunHarness()
    begin_review(harness, harness.job(), reviewer=reviewer)

    row = next(row for row in harness.listing().profiles if row.name == PROFILE)

    assert next(_render_profile(row)) == f"{PROFILE}: {state}"


@pytest.mark.slow
def test_run_status_counts_a_repair_as_an_attempt_as_the_dashboard_does():
    harness = RunHarness()
    harness.deliver(harness.job())
    harness.comment_and_settle("anna", harness.issue, "/ecos repair Use a UUID.")
    repair = harness.job()

    (row,) = harness.listing().runs

    assert (repair.attempt, _format_attempts(row)) == (2, "2 (1 repair)")
