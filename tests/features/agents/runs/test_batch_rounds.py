"""A batch ends when each of its issues has, and the same command then begins a new round."""

import pytest

from bot.lab.sandbox.faults import FaultPlan
from bot.work.batches import has_batch_ended
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness

pytestmark = pytest.mark.slow


def has_ended(harness):
    return has_batch_ended(harness.get_item_id(harness.plan), harness.state)


def test_batch_ends_only_when_all_its_issues_are_filed_and_closed():
    harness = BatchHarness(2)
    harness.fail("/repos/gerivdb/shop-0/issues")
    harness.comment("anna", harness.plan, "/ecos approve")
    harness.wait(1000)
    assert (harness.list_filed(), has_ended(harness)) == ([], False)
    harness.world.faults = FaultPlan()
    harness.wait(10 * MINUTE)

    harness.tell("/ecos drop", "shop-0#1")
    assert not has_ended(harness)
    harness.tell("/ecos drop", "shop-1#1")

    assert has_ended(harness)
