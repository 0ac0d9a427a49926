"""A pull request from the base that the policy names gets no push."""

from copy import replace

import pytest

from bot.features.agents.repairs.persons_pulls import PushObstacle, fetch_push_obstacle
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import AGENTS
from tests.features.agents.runs.run_harness import WAZAA, RunHarness
from tests.replica.harness import build_test_policy

pytestmark = [pytest.mark.slow, pytest.mark.guard]


def start_crew():
    return RunHarness(policy=replace(build_test_policy(base_branches={"gerivdb/WAZAA": "develop"}), agents=AGENTS))


def test_pull_request_from_the_base_gets_no_push():
    crew = start_crew()
    number = crew.act(acts.OpenPull("anna", WAZAA, "Release", head="develop")).number
    crew.settle()
    asking = fetch_push_obstacle(crew.get_item_id(f"WAZAA#{number}"), crew.state, crew.log_calls.ports.github.send)
    assert crew.run(asking) is PushObstacle.DEFAULT_BRANCH
