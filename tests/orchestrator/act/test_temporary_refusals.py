"""A 422 may mean "not now": ecos then tries again. If it is final, ecos quotes GitHub and guesses nothing."""

import pytest

from bot.lab.sandbox.faults import API_END, Collision, FaultPlan, Rates, Rule, Status, TooQuick
from bot.lab.sandbox.journal import Happened, Requested
from bot.record.payload import Failed
from bot.vocabulary import Duration
from tests.features.native.test_full_issues import parts, related, stated
from tests.features.native.test_native import CHORE, ECO, PART, PLAN, native, says, settled, why
from tests.replica.harness import ReplicaHarness


def test_sub_issues_of_one_parent_are_added_one_at_a_time() -> None:
    busy = FaultPlan(parent_busy=Duration(20))
    harness = ReplicaHarness(plan=busy, store=stated(8, "Part of #29"))
    harness.wait(120_000)

    assert len(parts(harness)) == 8
    assert related(harness, status=422) == 0


def test_a_sub_issue_that_collides_with_somebody_elses_is_added_later() -> None:
    harness = settled(plan=FaultPlan(rules=(Rule(Collision(), path="/sub_issues$", times=2),)))
    says(harness, CHORE, "Part of #29")

    assert native(harness) == {(CHORE, PART, PLAN)}
    assert related(harness, status=422) == 2


def test_a_muted_sub_issue_does_not_delay_the_others() -> None:
    harness = settled()
    says(harness, CHORE, "/ecos mute")
    for child in (CHORE, ECO):
        harness.say("anna", child, "Part of WAZAA#29")
        harness.wait(60_000)

    assert native(harness) == {(ECO, PART, PLAN)}


def test_a_reply_that_was_submitted_too_quickly_is_written_a_minute_later() -> None:
    harness = settled(plan=FaultPlan(rules=(Rule(TooQuick(), path="/31/comments$"),)))
    says(harness, CHORE, "/ecos help")

    assert len(harness.said(CHORE)) == 1
    calls = (one for one in harness.world.journal if isinstance(one, Requested))
    first, second = (one.at for one in calls if one.method == "POST" and "/31/comments" in one.path)
    assert second - first >= 60_000
    (failed,) = (one for one in harness.payloads() if isinstance(one, Failed))
    assert failed.reason == "422 Validation Failed: was submitted too quickly"


@pytest.mark.parametrize("status", [404, 422])
def test_why_quotes_what_github_said_about_a_relation(status: int) -> None:
    harness = settled(plan=FaultPlan(rules=(Rule(Status(status), path="/sub_issues$"),)))
    says(harness, CHORE, "Part of #29")

    assert f"which refused it: `{status} Server Error`" in why(harness, CHORE)
    assert "levels" not in why(harness, CHORE)


def test_nothing_shows_of_sunset_dependabot_and_422s_that_come_by_chance() -> None:
    rates = Rates(collision=0.5, too_quick=0.5)
    harness = settled(plan=FaultPlan(rates=rates, sunset=API_END, dependabot=1, seed=3))
    for child in (CHORE, ECO):
        says(harness, child, f"/ecos link {PLAN} as part-of")
    journal = harness.world.journal
    refused = {one.path for one in journal if isinstance(one, Requested) and one.status == 422}

    assert {path.rpartition("/")[2] for path in refused} == {"sub_issues", "comments"}
    assert any(isinstance(one, Happened) and one.event == "workflow_run" for one in journal)
    assert native(harness) == {(CHORE, PART, PLAN), (ECO, PART, PLAN)}
    assert (len(harness.said(CHORE)), len(harness.said(ECO))) == (1, 1)
    assert "Failing" not in harness.shown(PLAN)[0]
    assert not [one for one in harness.warnings if "update ecos" in one]
