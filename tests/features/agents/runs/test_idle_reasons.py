"""What a person can find out about why no agent starts."""

from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import DAY, IssueId
from bot.cli.agents.run_control import _format_run_row, _render_profile
from bot.features.agents.runs.service.issue_selector import _name_visible_issues
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.run_listing import List, Set
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.run_harness import PROFILE, RunHarness, start_polling
from tests.runner_calls import EVERYBODY

HELD_UP = "  runner: connected, but blocked for the reason above"


def describe_runner(harness):
    (profile,) = harness.listing().profiles
    return [*_render_profile(profile)][-1]


@pytest.mark.slow
def test_status_says_whether_a_runner_asks_for_work():
    harness = RunHarness()
    harness.deliver(harness.job())
    harness.wait(MINUTE)
    advice = f"Start one: `ecos run --agent {PROFILE}`"
    assert advice in describe_runner(harness)

    harness.next()
    assert describe_runner(harness) == "  runner: waits for work"
    harness.next(limits=runs.ProfileLimits(slots=0))
    assert advice in describe_runner(harness), "the runner has signed off"

    harness.next()
    harness.wait(MINUTE)
    assert advice in describe_runner(harness), "the runner was killed"


@pytest.mark.slow
def test_status_does_not_take_the_agent_of_a_token_for_a_profile():
    harness = RunHarness()

    (profile,) = harness.run(harness.request(build_grant("ada"), List())).profiles

    assert [*_render_profile(profile)][-1].endswith("`ecos run` with the token of ada")


def test_reached_daily_limit_comes_with_the_command_that_raises_it():
    harness = RunHarness()
    harness.limit(daily_attempts=0)
    message = harness.next().message
    assert "is at its limit daily-attempts" in message
    assert f"`ecos run set {PROFILE} --daily-attempts N`" in message
    assert describe_runner(harness) == HELD_UP


@pytest.mark.slow
def test_status_does_not_say_that_a_busy_runner_waits():
    harness = RunHarness()
    harness.job()
    assert describe_runner(harness) == "  runner: busy"


@pytest.mark.slow
@pytest.mark.parametrize("cause", ["pause", "missing program"])
def test_status_names_what_holds_up_the_runner_in_the_words_of_the_dry_run(cause):
    harness = RunHarness()
    if cause == "pause":
        harness.ask(Set(PROFILE, paused=True))
    else:
        harness.end(harness.job(), AgentAttemptEnding.NO_PROGRAM)
    message = harness.next().message
    (profile,) = harness.listing().profiles
    _, fact, command, *_, runner = _render_profile(profile)
    assert [fact.strip(), command.strip()] == message.splitlines()
    assert runner == HELD_UP


@pytest.mark.slow
def test_failing_base_shows_in_the_status_and_its_advice_follows_the_counts():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    assert describe_runner(harness) == HELD_UP
    message = harness.next().message
    assert "fails its set-up or tests. Check the commands" in message
    assert "`ecos run tests " in message
    assert "The runner tests that branch again" in message


@pytest.mark.slow
def test_failing_base_on_which_no_issue_waits_does_not_hold_up_the_runner():
    harness = RunHarness()
    only_issue = "FLUENCE#20"
    harness.end(harness.job(plan=None, issue=only_issue), AgentAttemptEnding.BASE_FAILED)
    assert describe_runner(harness) == HELD_UP

    harness.act_and_settle(acts.CloseIssue, "anna", only_issue)

    harness.next(plan=None, issue=only_issue)
    assert describe_runner(harness) == "  runner: waits for work"


@pytest.mark.slow
def test_each_profile_is_held_up_by_a_base_that_failed_for_both_at_one_issue():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    harness.ask(runs.Enroll("other"))
    job = harness.ask(runs.Next("other", runner="laptop", works_for=EVERYBODY, plan=harness.plan)).job
    harness.ask(runs.End("other", job.token, AgentAttemptEnding.BASE_FAILED))
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)

    obstacles = [profile.obstacle for profile in harness.listing().profiles]

    assert ["A fault blocks" in obstacle for obstacle in obstacles] == [True, True]


def test_status_marks_a_cost_that_is_only_assumed():
    harness = RunHarness()
    harness.limit(dollars=2)
    harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE, seconds=1, dollars=0.5)
    harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE, seconds=1)
    listing = harness.listing()
    assert "  today: 2 attempts, 0 min, $2.00 ($1.50 assumed)" in _render_profile(listing.profiles[0])
    assert "$2.00 ($1.50 assumed)" in _format_run_row(listing.runs[0], with_reviews=False)
    harness.wait(DAY)
    assert harness.listing().profiles[0].assumed_dollars == 0


@pytest.mark.slow
def test_issue_with_open_parts_is_not_counted_as_in_progress():
    harness = RunHarness()
    harness.job()
    harness.create_issue("anna", "WAZAA", "A detail", f"Part of gerivdb/{harness.part()}")
    harness.settle()
    harness.job(2)
    assert harness.next(3).message == "Nothing can start: 2 in progress or in review."


@pytest.mark.slow
def test_reported_time_of_reading_follows_the_polls_of_an_active_repository():
    harness = start_polling()
    contact = harness.replica.contact
    last_poll = contact.read_until + MINUTE // 2
    contact.get_poll_times = lambda: dict.fromkeys(harness.state.repositories, last_poll)
    contact._answered_at = last_poll - MINUTE // 2  # The repositories are listed once a minute.
    assert harness.replica.build_polling_report()["read_until"] == last_poll


@pytest.mark.slow
def test_status_explains_a_pause_in_the_words_of_the_dry_run():
    harness = RunHarness(2)
    for _ in harness.issues:
        harness.end(harness.job(), AgentAttemptEnding.AGENT_FAILED)
    (profile,) = harness.listing().profiles
    state, explanation, *rest = _render_profile(profile)
    assert state == f"{PROFILE}: paused"
    assert explanation.strip() == harness.next().message.splitlines()[0]
    assert f"{profile.paused_until[:19]}Z" in explanation
    assert f"ecos run resume {PROFILE}" in "\n".join(rest)


def test_dry_run_names_no_issue_of_a_repository_that_the_caller_does_not_see():
    hidden, visible = IssueId(1, 7), IssueId(2, 8)
    caller = SimpleNamespace(sees={visible.repo}, format_item_name=lambda item: f"#{item.number}")
    assert _name_visible_issues([hidden, visible], caller) == "#8 and 1 more"
    assert _name_visible_issues([hidden], caller) == ""
