"""A failed check is compared with the branch into which its pull request goes, if the policy names another base."""

from copy import replace

import pytest

from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.snapshots import hash_branch_name
from bot.state.feature_tables.ci_runs import list_latest_failed_runs, make_repository_item_id
from tests.features.agents.claims.harness import AGENTS, MINUTE
from tests.features.agents.repairs.repair_harness import NUMBER, PULL, WAZAA, RepairHarness
from tests.replica.harness import build_seeded_store, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

REPORTS = pytest.mark.parametrize("report", [acts.EndWorkflow, acts.EndCheck, acts.SetStatus])


class BaseShift(RepairHarness):
    """An agent has delivered a pull request for ``base``. The policy names ``configured`` as the base of WAZAA."""

    def __init__(self, base, *, configured="develop", polls=False):
        policy = replace(build_test_policy(base_branches={str(WAZAA): configured}), agents=AGENTS)
        store = build_seeded_store()
        store = replace(store, user_tokens=store.user_tokens.set("ghp_anna", store.logins["anna"]))
        polling = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna")
        super().__init__(policy=policy, store=store, **({"course": polling} if polls else {}))
        self.do(acts.OpenPull("anna", WAZAA, "Release", number=39, head="develop"), acts.CloseIssue("anna", WAZAA, 39))
        self.deliver(base=base)

    def settle(self):
        self.wait(3 * MINUTE)

    def list_red_branches(self):
        runs = list_latest_failed_runs(self.state, make_repository_item_id(self.get_item_id(PULL).repo))
        return sorted(run.branch for run in runs)


@REPORTS
@pytest.mark.parametrize(
    ("base", "red_branch", "repairs"),
    [("develop", "develop", []), ("develop", "main", ["checks-failed"]), ("main", "develop", ["checks-failed"])],
)
def test_failure_is_excused_only_by_the_pull_requests_own_base(report, base, red_branch, repairs):
    shift = BaseShift(base)
    shift.do(report("anna", WAZAA, "build", "failure", ref=red_branch))
    shift.do(report("anna", WAZAA, "build", "failure", NUMBER))
    assert shift.repairs() == repairs


def test_base_that_is_the_default_branch_changes_nothing():
    shift = BaseShift("main", configured="main")
    shift.do(acts.EndWorkflow("anna", WAZAA, "build", "failure", NUMBER))
    shift.do(acts.EndWorkflow("anna", WAZAA, "build", "failure"))
    assert (shift.repairs(), shift.list_red_branches()) == ([], [""])


@REPORTS
@pytest.mark.parametrize("polls", [False, True])
def test_base_and_default_branch_are_red_and_mended_each_by_itself(report, polls):
    shift = BaseShift("develop", polls=polls)
    for branch in ("develop", "main"):
        shift.do(report("anna", WAZAA, "build", "failure", ref=branch))
    shift.wait(15 * MINUTE)
    assert shift.list_red_branches() == ["", hash_branch_name("develop")]

    shift.do(report("anna", WAZAA, "build", "success"))
    shift.wait(15 * MINUTE)

    assert shift.list_red_branches() == [hash_branch_name("develop")]
