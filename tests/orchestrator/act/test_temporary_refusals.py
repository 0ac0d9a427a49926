"""A 422 may mean "not now": ecos then tries again. If it is final, ecos quotes GitHub and guesses nothing."""

import pytest

from bot.basics.vocabulary import Duration
from bot.lab.sandbox.faults import API_END, Collision, ErrorStatus, FaultSchedule, Rates, Rule, TooQuick
from bot.lab.sandbox.journal import Happened, Requested
from bot.record.payload import Failed
from tests.features.plans.native.full_issues_harness import parts, related, stated
from tests.features.plans.native.native_harness import (
    CHORE,
    ECO,
    PART,
    PLAN,
    comment_and_settle,
    list_native_relations,
    render_why_for_terminal,
    start_idle_harness,
)
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


def test_sub_issues_of_one_parent_are_added_one_at_a_time() -> None:
    busy = FaultSchedule(parent_busy=Duration(20))
    harness = ReplicaHarness(plan=busy, store=stated(8, "Part of #29"))
    harness.wait(120_000)

    assert len(parts(harness)) == 8
    assert related(harness, status=422) == 0


def test_adding_sub_issue_is_retried_after_422_from_concurrent_write() -> None:
    harness = start_idle_harness(plan=FaultSchedule(rules=(Rule(Collision(), path="/sub_issues$", times=2),)))
    comment_and_settle(harness, CHORE, "Part of #29")

    assert list_native_relations(harness) == {(CHORE, PART, PLAN)}
    assert related(harness, status=422) == 2


def test_a_muted_sub_issue_does_not_delay_the_others() -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, CHORE, "/ecos mute")
    for child in (CHORE, ECO):
        harness.comment("anna", child, "Part of WAZAA#29")
        harness.wait(60_000)

    assert list_native_relations(harness) == {(ECO, PART, PLAN)}


def test_reply_rejected_as_submitted_too_quickly_is_retried_after_a_minute() -> None:
    harness = start_idle_harness(plan=FaultSchedule(rules=(Rule(TooQuick(), path="/31/comments$"),)))
    comment_and_settle(harness, CHORE, "/ecos help")

    assert len(harness.list_reply_texts(CHORE)) == 1
    calls = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    first, second = (request.at for request in calls if request.method == "POST" and "/31/comments" in request.path)
    assert second - first >= 60_000
    (failed,) = (payload for payload in harness.list_payloads() if isinstance(payload, Failed))
    assert failed.reason == "422 Validation Failed: was submitted too quickly"


@pytest.mark.parametrize("status", [404, 422])
def test_why_command_quotes_github_error_for_refused_sub_issue(status: int) -> None:
    harness = start_idle_harness(plan=FaultSchedule(rules=(Rule(ErrorStatus(status), path="/sub_issues$"),)))
    comment_and_settle(harness, CHORE, "Part of #29")

    assert f"which refused it: `{status} Server Error`" in render_why_for_terminal(harness, CHORE)
    assert "levels" not in render_why_for_terminal(harness, CHORE)


def test_sunset_headers_dependabot_runs_and_random_422s_have_no_visible_effect() -> None:
    rates = Rates(collision=0.5, too_quick=0.5)
    harness = start_idle_harness(plan=FaultSchedule(rates=rates, sunset=API_END, dependabot=1, seed=3))
    for child in (CHORE, ECO):
        comment_and_settle(harness, child, f"/ecos link {PLAN} as part-of")
    journal = harness.world.journal
    refused = {entry.path for entry in journal if isinstance(entry, Requested) and entry.status == 422}

    assert {path.rpartition("/")[2] for path in refused} == {"sub_issues", "comments"}
    assert any(isinstance(entry, Happened) and entry.event == "workflow_run" for entry in journal)
    assert list_native_relations(harness) == {(CHORE, PART, PLAN), (ECO, PART, PLAN)}
    assert (len(harness.list_reply_texts(CHORE)), len(harness.list_reply_texts(ECO))) == (1, 1)
    assert "Failing" not in harness.list_roll_up_texts(PLAN)[0]
    assert not [warning for warning in harness.warnings if "update ecos" in warning]
