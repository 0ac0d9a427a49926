"""Runners learn the bases from the bot, and one that is too old for that gets no work that depends on one."""

from dataclasses import replace

import pytest

from bot.features.agents.repairs.persons_pulls import PushObstacle, fetch_push_obstacle
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import AGENTS
from tests.features.agents.runs.run_harness import WAZAA, RunHarness
from tests.replica.harness import build_test_policy

pytestmark = [pytest.mark.slow, pytest.mark.guard]


def start_crew(repository="gerivdb/WAZAA"):
    return RunHarness(policy=replace(build_test_policy(base_branches={repository: "develop"}), agents=AGENTS))


def test_older_runner_neither_begins_nor_resumes_work_in_a_repository_with_a_base():
    crew = start_crew()
    assert "in need of a newer runner" in crew.next().message
    job = crew.job(respects_bases_and_deletions=True)

    assert crew.next().job is None
    assert crew.job(respects_bases_and_deletions=True).token == job.token


def test_older_runner_works_elsewhere_unless_a_blocker_was_merged_into_a_base():
    crew = start_crew("gerivdb/FLUENCE")
    crew.part(body="Depends-On: gerivdb/FLUENCE#20")
    crew.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")

    assert crew.job().item.endswith(crew.issue)
    assert "1 in need of a newer runner" in crew.next(2).message


def test_pull_request_from_the_base_gets_no_push():
    crew = start_crew()
    number = crew.act(acts.OpenPull("anna", WAZAA, "Release", head="develop")).number
    crew.settle()
    asking = fetch_push_obstacle(crew.get_item_id(f"WAZAA#{number}"), crew.state, crew.log_calls.ports.github.send)
    assert crew.run(asking) is PushObstacle.DEFAULT_BRANCH
