"""Strict rules for agents, and a harness that applies given rules."""

from copy import replace
from typing import Any

from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from tests.features.agents.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.replica.harness import build_seeded_store, build_test_policy
from tests.replica.virtual import SimulationSettings

LABEL, CHORE, OUTSIDER = "agent-ready", "WAZAA#31", "rita"
STRICT = {"label": LABEL, "skip_unreadable": True, "approve_filed": True}


def harness_with(rules: dict[str, Any], *, polls: bool = False) -> AgentHarness:
    chosen = replace(build_test_policy(agent_rules=rules), agents=AGENTS)
    if not polls:
        return AgentHarness(chosen)
    store = build_seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    course = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna")
    harness = AgentHarness(chosen, course=course, store=replace(store, user_tokens=store.user_tokens.update(tokens)))
    return wait_for_poll(harness)


def wait_for_poll(harness: AgentHarness) -> AgentHarness:
    harness.wait(4 * MINUTE)
    return harness
