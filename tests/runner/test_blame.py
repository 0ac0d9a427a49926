"""The runner finds out by trying whose failure an attempt is. The agents are shell scripts."""

import dataclasses

import pytest
from msgspec.structs import replace

from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import LIST, SET
from bot.lab.runs.lab import PROFILE, USER
from bot.lab.sandbox import acts
from bot.runner.blame.base_watch import BaseBranchWatcher
from bot.runner.git.base_copy import BaseCommit
from bot.vocabulary import RepoName
from tests.runner.test_attempts import ecos

pytestmark = pytest.mark.anyio
long = pytest.mark.long
API = RepoName("shop", "api")
WORK = 'echo work >> "${ECOS_ITEM#*#}.txt"'
PASSES_WITHOUT_BROKEN = "! ls broken*"


def count_starts(machine):
    return len((machine.lab.folder / "starts").read_text("utf-8").splitlines())


def record_start(machine):
    return f"echo >> '{machine.lab.folder}/starts'"


async def list_runs(machine):
    listing = await machine.parts.bot.call(LIST, runs.List())
    return [(row.attempts, row.needs) for row in listing.runs]


@pytest.mark.parametrize(
    "outage",
    [
        "echo request $$ failed >&2; exit 1",
        pytest.param("echo Please retry later", marks=long),
    ],
)
async def test_outage_pauses_the_profile_and_uses_no_attempt(machine, outage):
    machine.lab.open("api", "Add an index")
    endings = await machine.run_once(f"{record_start(machine)}; {outage}")
    assert endings[1:] == ["agent-failed", "agent-failed"]
    assert count_starts(machine) == 4
    assert await list_runs(machine) == [(0, None), (0, None)]


async def test_hard_issue_uses_its_attempts_if_the_agent_passes_the_trial(machine):
    agent = "grep -q ecos-trial && touch ecos-trial.txt"
    assert await machine.run_once(agent, attempts=1) == ["crashed"]
    assert await list_runs(machine) == [(1, "attempts")]


@long
async def test_hard_issue_does_not_stop_a_script_that_cannot_do_the_trial(machine):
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

    await machine.parts.bot.call(SET, runs.Set(PROFILE, paused=False))
    assert await machine.run_once(f"[ -e half.txt ] && {WORK}") == ["pull-request"]
    assert "broke off" not in machine.lab.pulls()["shop/api#1"][0].body


@long
async def test_output_says_where_the_work_is_kept_after_an_outage(machine):
    machine.lab.open("api", "Add an index")
    await machine.run_once(f"grep -q ecos-trial || {WORK}; echo Bad Gateway; exit 1")
    details = [event.detail for event in machine.events if event.ending == "agent-failed"]
    assert "The work is kept in" in details[0]


async def test_no_trial_starts_after_the_days_last_attempt(machine):
    await machine.run_once(f"{record_start(machine)}; exit 1", attempts=1, daily_attempts=1)
    assert count_starts(machine) == 1


async def test_outage_that_interrupts_the_last_attempt_publishes_nothing(machine):
    agent = "grep -q ecos-trial || touch half.txt; echo Bad Gateway; exit 1"
    assert await machine.run_once(agent, attempts=1) == ["agent-failed"]
    assert (machine.lab.pulls(), await list_runs(machine)) == ({}, [(0, None)])


async def test_outage_that_looks_like_an_answer_does_not_pass_for_reading_an_edit(machine):
    assert await machine.run_once(WORK, "test ! -e 1.txt", daily_attempts=1) == ["tests-failed"]
    machine.lab.act(acts.EditIssue(USER, API, 1, body="With an index."))
    assert await machine.run_once("echo Please retry later") == ["agent-failed"]

    await machine.parts.bot.call(SET, runs.Set(PROFILE, paused=False))
    agent = f"grep -q 'The issue was edited' && {WORK}"
    assert await machine.run_once(agent) == ["pull-request"]


@long
async def test_outage_gives_back_a_repair_that_only_merged_the_base(machine):
    assert await machine.run_once(WORK) == ["pull-request"]
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.lab.comment("shop/api#2", "/ecos repair")
    assert await machine.run_once("echo Please retry later") == ["pull-request", "agent-failed"]
    (run,) = (await machine.parts.bot.call(LIST, runs.List())).runs
    assert (run.turns, run.needs) == (0, None)


@long
async def test_retry_releases_what_failures_hold_and_leaves_a_stop(machine):
    stopped = machine.lab.open("api", "Add an index")
    agent = "grep -q ecos-trial && touch ecos-trial.txt"
    assert await machine.run_once(agent, attempts=1) == ["crashed"] * 2
    machine.lab.comment(stopped, "/ecos stop")
    await machine.lab.stage.rest()

    assert await ecos(machine.lab, "retry", PROFILE) == (0, "Released shop/api#1\n")
    assert await machine.run_once(WORK, attempts=1) == ["pull-request"]
    assert list(machine.lab.pulls()) == ["shop/api#1"]


async def test_outage_does_not_charge_an_unknown_cost(machine):
    assert await machine.run_once("exit 1", dollars=2) == ["agent-failed"]
    assert (await machine.parts.bot.call(LIST, runs.List())).runs[0].dollars == 0


async def test_failing_base_costs_one_agent_and_ends_with_a_new_commit(machine):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    machine.lab.open("api", "Add an index")
    agent = f"{record_start(machine)}; {WORK}"
    assert await machine.run_once(agent, PASSES_WITHOUT_BROKEN) == ["base-failed"]

    machine.lab.act(acts.WriteFile(USER, API, "broken", None))
    assert await machine.run_once(agent, PASSES_WITHOUT_BROKEN) == ["pull-request"] * 2
    assert count_starts(machine) == 2


@long
async def test_wait_for_the_base_ends_without_the_clone_and_with_a_renamed_default_branch(machine):
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.configure(test=(("true",),))
    old_remote = replace(await machine.parts.pulls.fetch_repository(API), default_branch="old")
    watch = BaseBranchWatcher(machine.parts, "laptop")
    watch.note_failure(BaseCommit("shop/api", old_remote, "old", commit=""), machine.parts.profile)
    assert await watch.retry_bases([runs.WaitingRepository(name="shop/api", faults=1, is_due=True)])


@long
async def test_base_that_cannot_be_tried_is_reported_once(machine):
    events = []
    watch = BaseBranchWatcher(dataclasses.replace(machine.parts, report=events.append), "laptop")
    gone = runs.WaitingRepository(name="shop/gone", faults=1, is_due=True)
    assert not await watch.retry_bases([gone, gone])
    assert ["your token cannot read it" in event.detail for event in events] == [True]


@long
async def test_other_failure_than_the_bases_counts(machine):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    endings = await machine.run_once("mv broken broken-too", PASSES_WITHOUT_BROKEN, attempts=1)
    assert endings == ["tests-failed"]


@long
async def test_random_output_does_not_hide_a_failing_base(machine):
    test = "echo FAILED test_old; mktemp -u | tr 0-9 a-j; false"
    assert await machine.run_once(WORK, test) == ["base-failed"]


@long
async def test_reason_for_changing_nothing_reaches_the_next_agent(machine):
    agent = f"grep -q '^> It exists' && {WORK}; printf 'BEGIN SUMMARY\\nIt exists\\nEND SUMMARY\\n'"
    assert await machine.run_once(agent) == ["no-change", "pull-request"]


@long
async def test_tests_that_are_written_first_may_fail_on_the_base(machine):
    machine.configure(tests_first=True)
    assert await machine.run_once(WORK, "false", attempts=1) == ["tests-failed"]


@long
@pytest.mark.parametrize("stage", ["setup", "test"])
async def test_named_issue_can_fix_the_base(machine, stage):
    machine.lab.act(acts.WriteFile(USER, API, "broken", "x"))
    if stage == "setup":
        machine.configure(setup=(("sh", "-c", PASSES_WITHOUT_BROKEN),))
    agent = f"grep -q '^> broken' && rm broken; {WORK}"
    endings = await machine.run_once(agent, PASSES_WITHOUT_BROKEN, issue="shop/api#1")
    assert endings == ["setup-failed" if stage == "setup" else "base-failed", "pull-request"]


@long
async def test_set_up_that_the_agent_broke_goes_to_the_agent(machine):
    machine.configure(setup=(("sh", "-c", PASSES_WITHOUT_BROKEN),))
    assert await machine.run_once("touch broken") == ["pull-request"]
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.lab.comment("shop/api#2", "/ecos repair")

    agent = f"grep -q 'the set-up command exited' && rm broken && {WORK}"
    assert await machine.run_once(agent) == ["pull-request"]


@long
async def test_repair_without_a_change_publishes_the_newer_base_and_answers_no_request(machine):
    assert await machine.run_once(WORK) == ["pull-request"]
    machine.lab.act(acts.WriteFile(USER, API, "news", "x"))
    machine.lab.comment("shop/api#2", "/ecos repair")
    agent = "grep -q ecos-trial && touch ecos-trial.txt; true"
    assert await machine.run_once(agent) == ["pull-request", "no-change"]
