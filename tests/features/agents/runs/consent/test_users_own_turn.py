"""A request that waits does not hold up what the user asks for."""

from bot.features.plans.drafts.table import OPEN_DRAFTS
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import PROFILE


def test_users_merge_does_not_queue_behind_one_that_waits_to_be_allowed():
    harness = LaptopHarness()
    harness.stay_connected(2)
    colleagues, own = harness.open_pull("sam", 70), harness.open_pull("anna", 71)
    harness.comment("sam", colleagues, "/ecos merge")
    assert harness.stay_connected(60) is None

    harness.comment("anna", own, "/ecos merge")
    job = harness.stay_connected(120)

    assert job
    assert job.item.endswith(own)


def test_users_split_replaces_one_that_waits_to_be_allowed():
    harness = LaptopHarness()
    harness.stay_connected(2)
    plan = harness.create_issue("anna", "WAZAA", "Garden", "## Tasks\n\n- [ ] List the beds\n- [ ] Draw the paths\n")
    harness.comment("sam", plan, f"/ecos split --script {PROFILE} --look")
    assert harness.stay_connected(30) is None
    assert harness.list_notices(plan)

    harness.comment("anna", plan, "/ecos split")
    harness.stay_connected(30)

    (draft,) = OPEN_DRAFTS.of(harness.state).values()
    assert (draft.by.login, draft.body is not None, harness.describe_needs()) == ("anna", True, [])
