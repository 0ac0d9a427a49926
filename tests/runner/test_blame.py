"""The runner uses probe runs to tell whether the issue, the agent or the base branch caused a failure.

The agents are shell scripts.
"""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import PROFILE, USER
from bot.lab.sandbox import acts
from bot.runner.blame import agent as blame
from bot.runner.blame.base_watch import BaseBranchWatcher
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner_api import runs
from bot.runner_api.operations import LIST, SET
from bot.runner_api.run_listing import List, Set
from tests.runner.attempts_harness import run_runner_cli

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
long = pytest.mark.long
API = RepoName("shop", "api")
WORK = 'echo work >> "${ECOS_ITEM#*#}.txt"'
PASSES_WITHOUT_BROKEN = "! ls broken*"


def count_starts(machine):
    return len((machine.lab.folder / "starts").read_text("utf-8").splitlines())


def record_start(machine):
    return f"echo >> '{machine.lab.folder}/starts'"


async def list_runs(machine):
    listing = await machine.parts.bot.call(LIST, List())
    return [(row.attempts, row.needs) for row in listing.runs]


@pytest.mark.parametrize(
    "outage", ["echo request $$ failed >&2; exit 1", pytest.param("echo Please retry later", marks=long)]
)
async def test_agent_outage_pauses_the_profile_and_uses_no_attempt(machine, outage):
    machine.lab.open("api", "Add an index")
    endings = await machine.run_once(f"{record_start(machine)}; {outage}")
    assert endings[1:] == ["agent-failed", "agent-failed"]
    assert count_starts(machine) == 4
    assert await list_runs(machine) == [(0, None), (0, None)]


async def test_crash_counts_as_an_attempt_if_the_agent_passes_the_probe_task(machine):
    agent = "grep -q ecos-trial && touch ecos-trial.txt"
    assert await machine.run_once(agent, attempts=1) == ["crashed"]
    assert await list_runs(machine) == [(1, "attempts")]


@long
async def test_agent_that_fails_one_issue_and_the_probe_task_still_works_on_other_issues(machine):
    machine.lab.open("api", "Add an index")
    endings = await machine.run_once(f"grep -q 'an index' && {WORK}")
    assert endings == ["crashed", "agent-failed", "pull-request", *["crashed"] * 3]
    assert await list_runs(machine) == [(3, "attempts"), (1, None)]


@long
async def test_work_that_an_outage_interrupted_is_kept_and_not_published(machine):
    half = machine.lab.folder / "half"
    agent = f"[ -e '{half}' ] || touch '{half}' half.txt; echo Bad Gateway; exit 1"
    assert await machine.run_once(agent) == ["crashed", "agent-failed"]
    assert (machine.lab.pulls(), await list_runs(machine)) == ({}, [(0, None)])

    await machine.parts.bot.call(SET, Set(PROFILE, paused=False))
    assert await machine.run_once(f"[ -e half.txt ] && {WORK}") == ["pull-request"]
    assert "exited with an error" not in machine.lab.pulls()["shop/api#1"][0].body


@long
async def test_output_says_where_the_work_is_kept_after_an_outage(machine):
    machine.lab.open("api", "Add an index")
    await machine.run_once(f"grep -q ecos-trial || {WORK}; echo Bad Gateway; exit 1")
    details = [event.detail for event in machine.events if event.ending == "agent-failed"]
    assert "The work is kept in" in details[0]


@pytest.mark.guard
async def test_no_probe_task_starts_after_the_daily_attempt_limit_is_reached(machine):
    await machine.run_once(f"{record_start(machine)}; exit 1", attempts=1, daily_attempts=1)
    assert count_starts(machine) == 1


@long
async def test_failure_without_a_probe_is_given_back_once_a_later_probe_shows_an_outage(machine):
    assert await machine.run_once("exit 1", attempts=1, daily_attempts=1) == ["crashed"]
    machine.lab.open("api", "Add an index")
    await machine.run_once("exit 1", attempts=1, daily_attempts=3)
    assert [attempts for attempts, _ in await list_runs(machine)] == [0, 0]


async def test_known_outage_still_excuses_a_failure_when_no_new_probe_can_run(machine, monkeypatch):
    monkeypatch.setattr(blame, "FAILURES_PER_PROBE", 0)
    machine.lab.open("api", "Add an index")
    assert await machine.run_once("exit 1", attempts=1, daily_attempts=2) == ["agent-failed"] * 2


async def test_outage_that_interrupts_the_last_attempt_publishes_nothing(machine):
    agent = "grep -q ecos-trial || touch half.txt; echo Bad Gateway; exit 1"
    assert await machine.run_once(agent, attempts=1) == ["agent-failed"]
    assert (machine.lab.pulls(), await list_runs(machine)) == ({}, [(0, None)])


@long
async def test_issue_edit_is_shown_to_the_agent_again_after_an_outage_with_exit_code_zero(machine):
    assert await machine.run_once(WORK, "test ! -e 1.txt", daily_attempts=1) == ["tests-failed"]
    machine.lab.act(acts.EditIssue(USER, API, 1, body="With an index."))
    assert await machine.run_once("echo Please retry later") == ["agent-failed"]

    await machine.parts.bot.call(SET, Set(PROFILE, paused=False))
    agent = f"grep -q 'The issue was edited' && {WORK}"
    assert await machine.run_once(agent) == ["pull-request"]


@long
async def test_repair_that_only_merged_the_base_during_an_agent_outage_uses_no_turn(machine):
    assert await machine.run_once(WORK) == ["pull-request"]
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.lab.comment("shop/api#2", "/ecos repair")
    assert await machine.run_once("echo Please retry later") == ["pull-request", "agent-failed"]
    (run,) = (await machine.parts.bot.call(LIST, List())).runs
    assert (run.repairs, run.needs) == (0, None)


@long
async def test_retry_command_releases_failed_issues_but_not_manually_stopped_issues(machine):
    stopped = machine.lab.open("api", "Add an index")
    agent = "grep -q ecos-trial && touch ecos-trial.txt"
    assert await machine.run_once(agent, attempts=1) == ["crashed"] * 2
    machine.lab.comment(stopped, "/ecos stop")
    await machine.lab.stage.rest()

    assert await run_runner_cli(machine.lab, "retry", PROFILE) == (0, "Released shop/api#1\n")
    assert await machine.run_once(WORK, attempts=1) == ["pull-request"]
    assert list(machine.lab.pulls()) == ["shop/api#1"]


async def test_agent_outage_with_unknown_cost_is_charged_nothing(machine):
    assert await machine.run_once("exit 1", dollars=2) == ["agent-failed"]
    assert (await machine.parts.bot.call(LIST, List())).runs[0].dollars == 0


async def test_failing_base_branch_halts_work_after_one_agent_run_until_a_commit_fixes_it(machine):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    machine.lab.open("api", "Add an index")
    agent = f"{record_start(machine)}; {WORK}"
    assert await machine.run_once(agent, PASSES_WITHOUT_BROKEN) == ["base-failed"]

    machine.lab.act(acts.WriteFile(USER, API, "broken", None))
    assert await machine.run_once(agent, PASSES_WITHOUT_BROKEN) == ["pull-request"] * 2
    assert count_starts(machine) == 2


@long
async def test_base_branch_recheck_works_without_a_clone_and_after_default_branch_rename(machine):
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.configure(test=(("true",),))
    old_remote = replace(await machine.parts.pulls.fetch_repository(API), default_branch="old")
    watch = BaseBranchWatcher(machine.parts, "laptop")
    watch.note_failure(BaseCommit("shop/api", old_remote, "old", commit=""), machine.parts.profile)
    assert await watch.retry_bases([runs.WaitingRepository(name="shop/api", faults=1, is_due=True)])


@long
async def test_unreadable_repository_is_reported_once_when_its_base_branch_is_rechecked(machine):
    events = []
    watch = BaseBranchWatcher(replace(machine.parts, report=events.append), "laptop")
    gone = runs.WaitingRepository(name="shop/gone", faults=1, is_due=True)
    assert not await watch.retry_bases([gone, gone])
    assert ["your token cannot read it" in event.detail for event in events] == [True]


@long
async def test_repository_waits_if_its_only_command_fails_on_both_sides_without_names(machine):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    endings = await machine.run_once("mv broken broken-too", PASSES_WITHOUT_BROKEN, attempts=1)
    assert endings == ["base-failed"]


@long
async def test_failing_base_branch_is_recognized_despite_random_test_output(machine):
    test = "echo FAILED test_old; mktemp -u | tr 0-9 a-j; false"
    assert await machine.run_once(WORK, test) == ["base-failed"]


@long
async def test_reason_for_changing_nothing_reaches_the_next_agent(machine):
    agent = f"grep -q '^> It exists' && {WORK}; printf 'BEGIN SUMMARY\\nIt exists\\nEND SUMMARY\\n'"
    assert await machine.run_once(agent) == ["no-change", "pull-request"]


@long
async def test_tests_first_profile_does_not_blame_the_base_branch_for_failing_tests(machine):
    machine.configure(tests_first=True)
    assert await machine.run_once(WORK, "false", attempts=1) == ["tests-failed"]


@long
@pytest.mark.parametrize("stage", ["setup", "test"])
async def test_explicitly_named_issue_is_worked_on_despite_a_failing_base_branch(machine, stage):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    if stage == "setup":
        machine.configure(setup=(("sh", "-c", PASSES_WITHOUT_BROKEN),))
    agent = f"grep -q '^> broken' && rm broken; {WORK}"
    endings = await machine.run_once(agent, PASSES_WITHOUT_BROKEN, issue="shop/api#1")
    assert endings == ["setup-failed" if stage == "setup" else "base-failed", "pull-request"]


@long
async def test_setup_failure_caused_by_the_agents_change_is_given_to_the_agent_to_fix(machine):
    machine.configure(setup=(("sh", "-c", PASSES_WITHOUT_BROKEN),))
    agent = f"if grep -q 'the set-up command exited'; then rm broken && {WORK}; else touch broken; fi"

    assert await machine.run_once(agent) == ["tests-failed", "pull-request"]


@long
async def test_repair_without_a_change_pushes_the_newer_base_but_leaves_the_request_open(machine):
    assert await machine.run_once(WORK) == ["pull-request"]
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.lab.comment("shop/api#2", "/ecos repair")
    agent = "grep -q ecos-trial && touch ecos-trial.txt; true"
    assert await machine.run_once(agent) == ["pull-request", "no-change"]
