"""A strict policy under which agents take only issues with a label."""

from copy import replace

from bot.record.policy import AgentRules
from tests.features.agents.claims.harness import AGENTS
from tests.replica.harness import build_test_policy

LABEL = "agent-ready"
RULES = AgentRules(label=LABEL, skip_unreadable=True, approve_filed=True, obey_roster=True)
STRICT = replace(build_test_policy(), agents=AGENTS, agent_rules=RULES)
