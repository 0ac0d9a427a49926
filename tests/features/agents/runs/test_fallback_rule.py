"""Which profile of a chain makes the next attempt, and what counts against its limits."""

import pytest

from bot.basics.record import replace
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.fallbacks import can_run_soon, choose_profile
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import ProfilePause, RunnerBackoff
from bot.state.feature_tables.attempts import Run
from bot.state.feature_tables.bookings import Usage
from tests.features.agents.runs.booking_harness import PROFILE, RUNNER, build_account_row, build_attempt
from tests.state.harness import API, NOW, build_state

CHAIN = ("a", "b", "c")


def build_run(story, chain=CHAIN):
    """Return the run after attempts such as ``a:looped``, each of which costs 1."""
    run = Run(NOW)
    for step in story.split():
        profile, ending = step.split(":")
        run = run.continue_with(profile, chain)
        attempt = replace(build_attempt(ending=Ending(ending)), profile=profile)
        run = replace(run, attempts=(*run.attempts, attempt), used=run.used + Usage(int(ending != "quota"), cost=1))
    return run


def choose(run, unable="", limits=()):
    budgets = [build_budget(name, build_state(), NOW, limits) for name in CHAIN]
    return choose_profile(run, budgets, lambda name: name not in unable, is_repair=False)


@pytest.mark.parametrize(
    ("story", "unable", "chosen"),
    [
        ("", "a", "a"),
        ("a:crashed a:crashed", "a", "a"),
        ("a:crashed a:crashed a:crashed", "", "b"),
        ("a:quota", "", "b"),
        ("a:sign-in", "a", "a"),
        ("a:looped", "", "b"),
        ("a:looped", "b", "c"),
        ("a:looped", "bc", "a"),
        ("a:no-change", "", "a"),
        ("a:no-change a:no-change", "", "b"),
        ("a:no-change a:no-change b:no-change", "", "b"),
        ("a:looped b:pull-request", "", "b"),
        ("a:looped b:pull-request", "bc", "a"),
        ("a:looped b:looped", "", "c"),
        ("a:looped b:looped c:looped", "", "c"),
        ("a:looped b:crashed b:crashed b:crashed a:looped", "c", "a"),
        ("other:looped", "", "a"),
    ],
)
def test_next_profile_that_can_work_takes_over_only_from_one_that_cannot_finish(story, unable, chosen):
    assert choose(build_run(story), unable) == chosen


def test_attempt_that_spends_the_issues_money_is_the_last():
    assert choose(build_run("a:limit"), limits=(("dollars", 1),)) == "b"


def test_fallback_does_not_take_what_a_runner_of_its_own_has_begun():
    assert choose(build_run("b:crashed", chain=())) == "a"


def test_handing_work_back_and_forth_renews_no_limit():
    run = build_run("a:looped b:quota a:looped b:quota a:looped")

    assert (run.used, run.used_by_others) == (Usage(3, cost=3), (("b", Usage(cost=2)),))
    assert run.continue_with("b", ()).used == Usage(cost=2)
    assert run.change_used("b", lambda used: used + Usage(cost=5)).continue_with("b", CHAIN).used.cost == 7


def test_profiles_without_a_chain_share_the_limits_of_an_issue():
    assert build_run("a:crashed b:crashed", chain=()).used == Usage(2, cost=2)


@pytest.mark.parametrize(
    ("limits", "account", "can_run"),
    [
        ({}, {"pause": ProfilePause()}, False),
        ({}, {"pause": ProfilePause(Ending.QUOTA, NOW + 1)}, False),
        ({}, {"pause": ProfilePause(Ending.AGENT_FAILED, NOW + 1)}, True),
        ({"slots": 0}, {}, False),
        ({"daily_dollars": 10}, {"today": Usage(cost=10)}, False),
        ({}, {"backoffs": (RunnerBackoff(RUNNER, None, Ending.NO_PROGRAM, 1, NOW + 1),)}, False),
        ({}, {"backoffs": (RunnerBackoff(RUNNER, API, Ending.PUSH_FAILED, 1, NOW + 1),)}, True),
    ],
)
def test_work_waits_for_a_fallback_only_through_faults_that_soon_end(limits, account, can_run):
    budget = build_budget(PROFILE, build_state(build_account_row(limits, **account)), NOW)
    assert can_run_soon(budget, RUNNER) is can_run
