"""Which repositories the preflight of a proposal is about."""

import pytest

from bot.features.oversight.preflight.tools.thread_checks import ThreadChecks
from bot.record.previews import CopyState
from tests.features.agents.batches.harness import COPY, LookHarness, sight_copy


class CheckedBatch(LookHarness):
    def _attach_services(self, services):
        super()._attach_services(services)
        self.checks = ThreadChecks(services.preflight, services.runner.access, services.calls.ports)


@pytest.mark.slow
def test_proposal_for_the_rest_of_a_batch_is_not_checked_where_the_batch_is_approved():
    harness = CheckedBatch({"shop-0": sight_copy(CopyState.BEHIND, "+two")})
    harness.tell(COPY)
    harness.tell("/ecos approve")
    harness.sightings["shop-1"] = harness.sightings["shop-0"]
    harness.tell(COPY)

    conditions = harness.run(harness.checks.read_conditions(harness.get_item_id(harness.plan)))

    assert [harness.state.repositories[repo].snapshot.name.name for repo in conditions.repos] == ["shop-1"]
