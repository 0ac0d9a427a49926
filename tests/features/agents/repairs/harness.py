"""The harness for repairs of pull requests, for a bot that polls instead of getting webhooks."""

from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.repairs.repair_harness import RepairHarness


class PolledShift(RepairHarness):
    def settle(self) -> None:
        self.wait(3 * MINUTE)
