"""Helpers that ``test_polled.py`` shares with other tests."""

from tests.features.claims.harness import MINUTE
from tests.features.claims.repairs.repair_harness import RepairHarness


class PolledShift(RepairHarness):
    def settle(self) -> None:
        self.wait(3 * MINUTE)
