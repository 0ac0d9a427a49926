"""No result of CI is lost, in whatever order ecos learns of pushes, runs, checks and statuses."""

import random
from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS
from bot.lab.sandbox.wire import Request
from bot.state.feature_tables.ci_runs import list_failed_head_runs, list_latest_failed_runs, make_repository_item_id
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

WAZAA, MINUTE = RepoName("gerivdb", "WAZAA"), 60_000
FINE_GRAINED = replace(NO_FAULTS, token_lacks=("checks=read",))
FAILED = {"success": False, "failure": True, "out_of_time": True, "never_started": True}


def open_pull(harness, body="Part of #29", *, fork=False):
    return harness.act(acts.OpenPull("anna", WAZAA, "Change", body, fork=fork)).number


def list_failures(harness, number):
    runs = list_failed_head_runs(harness.get_item_id(f"WAZAA#{number}"), harness.state)
    return {harness.history.get_text(run.name) for run in runs}


def press_rerun(harness, run):
    path = f"/repos/{WAZAA}/actions/runs/{run}/rerun"
    request = Request("POST", path, {}, {"authorization": "Bearer ghp_anna"})
    assert harness.world.handle(request, harness.now).response.status == 201


def flood(harness, count):
    for number in range(count):
        harness.act(acts.EndWorkflow("anna", WAZAA, f"quick {number % 3}"))


def play_step(harness, chance, expected):
    """Do something on GitHub, and note in ``expected`` which checks of each pull request have failed."""
    step = chance.choice(["open", "push", "push", "reopen", "result", "result", "result"])
    if step == "open" or not expected:
        number = open_pull(harness, fork=chance.random() < 0.5)
        expected[number] = set()
    else:
        number = chance.choice(sorted(expected))
    if step == "push":
        harness.act(acts.Push("anna", WAZAA, number))
        expected[number] = set()
    if step == "reopen":
        harness.act(acts.CloseIssue("anna", WAZAA, number))
        harness.wait(chance.choice([1_000, MINUTE]))
        harness.act(acts.ReopenIssue("anna", WAZAA, number))
    for report in chance.sample([acts.EndWorkflow, acts.EndCheck, acts.SetStatus], k=2):
        ends = [*FAILED, "cancelled"] if report is acts.EndWorkflow else ["success", "failure"]
        end, name = chance.choice(ends), report.__name__
        harness.act(report("anna", WAZAA, name, end, number))
        if end in FAILED:
            expected[number] = expected[number] - {name} | ({name} if FAILED[end] else set())


SEEDS = [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 41))]


@pytest.mark.long
@pytest.mark.parametrize("seed", SEEDS)
def test_polling_finds_every_ci_failure_in_a_random_history(seed):
    harness, chance, expected = PollingHarness("anna"), random.Random(seed), {}
    for _ in range(10):
        play_step(harness, chance, expected)
        if chance.random() < 0.3:
            harness.sleep(chance.choice([1_000, 8 * HOUR]))
        else:
            harness.wait(chance.choice([1_000, 3_000, 40_000]))
    harness.wait(35 * MINUTE)
    assert {number: list_failures(harness, number) for number in expected} == expected


@pytest.mark.parametrize("seed", SEEDS)
def test_shuffled_webhooks_yield_every_ci_failure_in_a_random_history(seed):
    harness, chance, expected = ReplicaHarness(), random.Random(seed), {}
    harness.run_until_idle()
    for _ in range(10):
        play_step(harness, chance, expected)
        harness.now += 1_000
        if chance.random() < 0.5:
            hooks = [*harness.world.due_webhooks(harness.now)]
            chance.shuffle(hooks)
            for hook in hooks:
                harness.receive(hook)
            harness.run_until_idle()
    harness.wait(MINUTE).run_until_idle()
    assert {number: list_failures(harness, number) for number in expected} == expected


@pytest.mark.parametrize("fork", [False, True])
def test_a_failure_in_the_same_poll_as_its_push_is_found(fork):
    harness = PollingHarness("anna")
    number = open_pull(harness, "In no plan", fork=fork)
    harness.catch_up()
    harness.act(acts.Push("anna", WAZAA, number))
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "failure", number))
    assert list_failures(harness.catch_up(), number) == {"build"}


@pytest.mark.long
@pytest.mark.parametrize("plan", [NO_FAULTS, FINE_GRAINED], ids=["classic", "fine-grained"])
def test_polling_finds_an_old_workflow_run_that_was_rerun_while_the_machine_slept(plan):
    harness = PollingHarness("anna", plan)
    number = open_pull(harness)
    of_pull = harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", number)).id
    of_default = harness.act(acts.EndWorkflow("anna", WAZAA, "deploy", "success")).id
    flood(harness, 35)
    harness.wait(7 * MINUTE)
    press_rerun(harness, of_pull)
    press_rerun(harness, of_default)
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "failure", number))
    harness.act(acts.EndWorkflow("anna", WAZAA, "deploy", "failure"))
    harness.sleep(8 * HOUR)
    assert list_failures(harness.catch_up(), number) == {"build"}
    assert [
        run.id
        for run in list_latest_failed_runs(harness.state, make_repository_item_id(harness.get_item_id("WAZAA#29").repo))
    ] == [of_default]


def test_polling_finds_a_slow_workflow_run_of_an_unplanned_pull_request_behind_newer_runs():
    harness = PollingHarness("anna")
    number = open_pull(harness, "In no plan")
    press_rerun(harness, harness.act(acts.EndWorkflow("anna", WAZAA, "slow", "success", number)).id)
    flood(harness, 35)
    harness.wait(7 * MINUTE)
    flood(harness, 1)
    harness.catch_up()
    harness.act(acts.EndWorkflow("anna", WAZAA, "slow", "failure", number))
    assert list_failures(harness.catch_up(), number) == {"slow"}
