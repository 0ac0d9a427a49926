"""A replica that polls with a user's token, and a scenario in which it does one write of each kind."""

from copy import replace

from bot.basics.vocabulary import RepoName
from bot.features.agents.sessions.yjs.store import EditStore
from bot.lab.sandbox.faults import FaultSchedule
from bot.lab.sandbox.model.records import Comment
from tests.features.agents.claims.harness import AGENTS, AgentHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import build_test_policy

WAZAA, FLUENCE = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "FLUENCE")
PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LINKS = {(CHORE, "part-of", PLAN), (CHORE, "depends-on", "FLUENCE#20")}
WORK = "/ecos link #29 as part-of\n/ecos link FLUENCE#20 as depends-on"
"""It leads to a reply, two reactions, a roll-up, a label, a sub-issue and a dependency."""


class PollingAgentHarness(PollingHarness, AgentHarness):
    """A replica that polls with Anna's token and also serves agents."""

    def __init__(self) -> None:
        self._edits = EditStore(None)
        PollingHarness.__init__(self, "anna", policy=replace(build_test_policy(), agents=AGENTS))


def start_with_each_kind_of_write(plan: FaultSchedule = FaultSchedule()) -> PollingHarness:
    """Return a harness in which Tom's commands made ecos do one write of each kind. Anna has done nothing."""
    harness = PollingHarness("anna", plan)
    harness.comment("tom", CHORE, WORK)
    return harness.catch_up().catch_up()


def find_roll_up_comment(harness: PollingHarness) -> Comment:
    (comment,) = [comment for comment in harness.list_own_comments(PLAN) if "ecos:links" in comment.body]
    return comment
