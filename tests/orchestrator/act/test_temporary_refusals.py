"""A 422 may mean "not now": ecos then tries again. If it is final, ecos quotes GitHub and guesses nothing."""

import pytest

from bot.lab.sandbox.faults import API_END, Collision, FaultPlan, Rates, Rule, Status, TooQuick
from bot.lab.sandbox.journal import Happened, Requested
from bot.record.payload import Failed
from bot.vocabulary import Duration
from tests.features.native.test_full_issues import parts, related, stated
from tests.features.native.test_native import CHORE, ECO, PART, PLAN, native, says, settled, why
from tests.replica.harness import Village


def test_sub_issues_of_one_parent_are_added_one_at_a_time() -> None:
    busy = FaultPlan(parent_busy=Duration(20))
    village = Village(plan=busy, store=stated(8, "Part of #29"))
    village.wait(120_000)

    assert len(parts(village)) == 8
    assert related(village, status=422) == 0


def test_a_sub_issue_that_collides_with_somebody_elses_is_added_later() -> None:
    village = settled(plan=FaultPlan(rules=(Rule(Collision(), path="/sub_issues$", times=2),)))
    says(village, CHORE, "Part of #29")

    assert native(village) == {(CHORE, PART, PLAN)}
    assert related(village, status=422) == 2


def test_a_muted_sub_issue_does_not_delay_the_others() -> None:
    village = settled()
    says(village, CHORE, "/ecos mute")
    for child in (CHORE, ECO):
        village.say("anna", child, "Part of WAZAA#29")
        village.wait(60_000)

    assert native(village) == {(ECO, PART, PLAN)}


def test_a_reply_that_was_submitted_too_quickly_is_written_a_minute_later() -> None:
    village = settled(plan=FaultPlan(rules=(Rule(TooQuick(), path="/31/comments$"),)))
    says(village, CHORE, "/ecos help")

    assert len(village.said(CHORE)) == 1
    calls = (one for one in village.world.journal if isinstance(one, Requested))
    first, second = (one.at for one in calls if one.method == "POST" and "/31/comments" in one.path)
    assert second - first >= 60_000
    (failed,) = (one for one in village.payloads() if isinstance(one, Failed))
    assert failed.reason == "422 Validation Failed: was submitted too quickly"


@pytest.mark.parametrize("status", [404, 422])
def test_why_quotes_what_github_said_about_a_relation(status: int) -> None:
    village = settled(plan=FaultPlan(rules=(Rule(Status(status), path="/sub_issues$"),)))
    says(village, CHORE, "Part of #29")

    assert f"which refused it: `{status} Server Error`" in why(village, CHORE)
    assert "levels" not in why(village, CHORE)


def test_nothing_shows_of_sunset_dependabot_and_422s_that_come_by_chance() -> None:
    rates = Rates(collision=0.5, too_quick=0.5)
    village = settled(plan=FaultPlan(rates=rates, sunset=API_END, dependabot=1, seed=3))
    for child in (CHORE, ECO):
        says(village, child, f"/ecos link {PLAN} as part-of")
    journal = village.world.journal
    refused = {one.path for one in journal if isinstance(one, Requested) and one.status == 422}

    assert {path.rpartition("/")[2] for path in refused} == {"sub_issues", "comments"}
    assert any(isinstance(one, Happened) and one.event == "workflow_run" for one in journal)
    assert native(village) == {(CHORE, PART, PLAN), (ECO, PART, PLAN)}
    assert (len(village.said(CHORE)), len(village.said(ECO))) == (1, 1)
    assert "Failing" not in village.shown(PLAN)[0]
    assert not [one for one in village.warnings if "update ecos" in one]
