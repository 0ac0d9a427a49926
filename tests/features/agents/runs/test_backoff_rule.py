"""How long a profile or a runner waits after a fault."""

import pytest

from bot.features.agents.runs.fault_backoff import apply_base_result, compute_next_try, update_backoffs, update_pause
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import ProfileAccount, ProfilePause, RunnerBackoff
from bot.state.feature_tables.attempts import SetUpFault
from tests.features.agents.runs.booking_harness import RUNNER, book
from tests.state.harness import API, ISSUE, NOW, OTHER_ISSUE, WEB

MINUTE = 60_000


def pause(cause, minutes, faults, only=None):
    return ProfilePause(Ending(cause), NOW + minutes * MINUTE, faults, only)


def backoff(cause, minutes, faults, repo=API, *, since=NOW, runner=RUNNER):
    return RunnerBackoff(runner, repo, Ending(cause), faults, NOW + minutes * MINUTE, since)


def test_wait_doubles_with_each_fault_up_to_half_an_hour():
    assert [(compute_next_try(faults, NOW) - NOW) / MINUTE for faults in (0, 1, 4, 5, 99)] == [1, 2, 16, 30, 30]


@pytest.mark.parametrize(
    ("before", "ending", "after"),
    [
        (None, "crashed", None),
        (None, "sign-in", pause("sign-in", 1, 1)),
        (None, "signing", pause("signing", 1, 1)),
        (None, "quota", pause("quota", 30, 1)),
        (None, "agent-failed", pause("agent-failed", 1, 1, ISSUE)),
        (ProfilePause(), "pull-request", ProfilePause()),
        (ProfilePause(), "quota", ProfilePause()),
        # An attempt that began before the pause neither ends nor lengthens it.
        (pause("sign-in", 1, 1), "pull-request", pause("sign-in", 1, 1)),
        (pause("sign-in", 1, 1), "quota", pause("sign-in", 1, 1)),
        (pause("sign-in", 0, 2), "sign-in", pause("sign-in", 4, 3)),
        (pause("sign-in", 0, 2), "crashed", pause("sign-in", 0, 2)),
        (pause("sign-in", 0, 2), "pull-request", None),
        (pause("sign-in", 0, 2), "tests-failed", None),
        (pause("agent-failed", 0, 1, ISSUE), "agent-failed", pause("agent-failed", 2, 2, ISSUE)),
        (pause("agent-failed", 1, 1, OTHER_ISSUE), "agent-failed", pause("agent-failed", 1, 1)),
    ],
)
def test_fault_of_the_profile_pauses_it_until_its_agent_has_worked_again(before, ending, after):
    assert update_pause(before, ISSUE, Ending(ending), NOW) == after


OF_OTHERS = (backoff("base-failed", 5, 7, WEB), backoff("base-failed", 5, 7, runner="desktop"))


@pytest.mark.parametrize(
    ("before", "ending", "after"),
    [
        ([], "crashed", []),
        ([], "clone-failed", [backoff("clone-failed", 1, 1)]),
        ([], "push-failed", [backoff("push-failed", 1, 1)]),
        ([], "bug", [backoff("bug", 1, 1)]),
        ([backoff("bug", 0, 2)], "bug-after-work", [backoff("bug-after-work", 4, 3)]),
        ([], "no-program", [backoff("no-program", 1, 1, None)]),
        ([backoff("no-program", 0, 2, None)], "pull-request", []),
        ([backoff("clone-failed", 1, 1)], "pull-request", [backoff("clone-failed", 1, 1)]),
        ([backoff("clone-failed", 0, 2, since=5)], "setup-failed", [backoff("setup-failed", 4, 3)]),
        ([backoff("setup-failed", 0, 2, since=5)], "base-failed", [backoff("base-failed", 4, 3, since=5)]),
        ([backoff("base-failed", -9, 1)], "pull-request", [backoff("base-failed", -9, 1)]),
    ],
)
def test_fault_of_the_machine_holds_back_only_its_runner_in_its_repository(before, ending, after):
    account = ProfileAccount(backoffs=(*OF_OTHERS, *before))
    assert update_backoffs(account, book(), Ending(ending), NOW) == (*OF_OTHERS, *after)


@pytest.mark.parametrize(
    ("before", "failure", "after"),
    [
        (backoff("base-failed", 0, 2), None, []),
        (backoff("base-failed", 0, 2), Ending.SETUP_FAILED, [backoff("setup-failed", 4, 3)]),
        (backoff("push-failed", 1, 1), None, [backoff("push-failed", 1, 1)]),
    ],
)
def test_base_that_passes_again_ends_only_the_wait_for_that_base(before, failure, after):
    account = ProfileAccount(backoffs=(*OF_OTHERS, before))
    assert apply_base_result(account, RUNNER, API, failure, NOW) == (*OF_OTHERS, *after)


@pytest.mark.parametrize(
    ("fault", "repo"), [(SetUpFault("1", hidden_program="2"), API), (SetUpFault("1", lacks_bubblewrap=True), None)]
)
def test_program_that_bubblewrap_hides_holds_up_only_its_repository(fault, repo):
    (waiting,) = update_backoffs(ProfileAccount(), book(), Ending.NO_PROGRAM, NOW, fault)
    assert waiting.repo == repo
