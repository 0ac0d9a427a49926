"""Costs stay right when a limit changes or a runner is late, and one pull request holds up no other work."""

import pytest

from bot.basics.vocabulary import DAY
from bot.features.agents.runs.operations import PREVIEW
from bot.lab.sandbox import acts, faults
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness


def get_charged_dollars(harness: RunHarness) -> tuple[float, float]:
    """Return the dollars that were charged to the issue, and those that were charged to the day."""
    listing = harness.listing()
    return listing.runs[0].dollars, listing.profiles[0].dollars


@pytest.mark.parametrize(("reported", "cost"), [(None, 8), (3, 3)])
def test_unreported_cost_is_charged_at_the_original_budget_after_the_limit_was_lowered(
    reported: float | None, cost: float
) -> None:
    harness = RunHarness(2)
    harness.limit(dollars=8, daily_dollars=9)
    job = harness.job()
    harness.limit(dollars=2)
    assert harness.beat(job).dollars_left == 2
    assert harness.job(2).dollars_left == 1

    harness.end(job, AgentAttemptEnding.CRASHED, dollars=reported)
    assert get_charged_dollars(harness) == (cost, cost)


@pytest.mark.parametrize(
    ("before", "late", "cost"), [(1, 3, 3), (2, 1, 2), (None, 3, 3), (None, 5, 5), (None, None, 4)]
)
def test_cost_reported_after_an_attempt_timed_out_is_charged_once(
    before: float | None, late: float | None, cost: float
) -> None:
    harness = RunHarness()
    harness.limit(dollars=4)
    harness.beat(job := harness.job(), 10, before)
    harness.wait(15 * MINUTE)
    for _ in range(2):
        harness.end(job, AgentAttemptEnding.STOPPED, seconds=20, dollars=late)
        assert get_charged_dollars(harness) == (cost, cost)

    listing = harness.listing()
    assert (listing.runs[0].ending, listing.profiles[0].attempts) == (AgentAttemptEnding.VANISHED, 1)
    again = harness.next().job
    assert (again.dollars_left if again else 0) == max(0, 4 - cost)


def test_late_cost_below_the_estimate_is_not_refunded_to_a_later_day() -> None:
    harness = RunHarness()
    harness.limit(dollars=4)
    harness.beat(job := harness.job(), 10)
    harness.wait(DAY)
    harness.end(job, AgentAttemptEnding.STOPPED, dollars=1)
    assert get_charged_dollars(harness) == (1, 0)


@pytest.mark.long
def test_pull_request_that_cannot_be_fetched_does_not_block_other_jobs() -> None:
    harness = RunHarness(2)
    harness.deliver(first := harness.job())
    harness.act(acts.SetStatus("anna", WAZAA, "ci", "failure", NUMBER, "2 tests failed"))
    harness.settle()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", f"/pulls/{NUMBER}$", 10_000),))

    preview = harness.run(harness.request(OPERATOR_GRANT, harness.build_next_request(), PREVIEW))
    assert [job.item for job in preview.jobs] == [harness.job().item] != [first.item]
    idle = harness.next(2)
    assert (idle.job, idle.more) == (None, True)
    assert f"GitHub does not show gerivdb/WAZAA#{NUMBER}" in idle.message

    harness.world.faults = FaultSchedule()
    harness.settle()
    assert harness.job(2).pull_request == NUMBER


@pytest.mark.long
def test_run_listing_shows_the_profile_and_a_stopped_issue_before_any_attempt() -> None:
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.issue, "/ecos stop")
    assert harness.next().job is None

    listing = harness.listing()
    assert [row.limits.slots for row in listing.profiles] == [4]
    assert [(row.item, row.needs) for row in listing.runs] == [(f"gerivdb/{harness.issue}", "stopped")]


@pytest.mark.long
def test_forbidden_permission_lookup_is_reported_and_not_repeated_for_each_author(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = RunHarness()
    harness.part("tom")
    harness.wait(20 * MINUTE)
    monkeypatch.setattr(faults, "SECONDARY", "Must have push access")
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(403), "GET", "/collaborators", 10_000),))
    before = len(harness.world.journal)

    for _ in range(3):
        assert "GitHub does not tell ecos who has triage access" in harness.next().message
        harness.wait(MINUTE)

    asked = [entry.path for entry in harness.world.journal[before:] if isinstance(entry, Requested)]
    assert len({path for path in asked if path.endswith("/permission")}) == 1
