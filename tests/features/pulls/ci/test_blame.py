"""A check that never started, or that fails on the base too, starts no repair. The brief names its cause once."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, Language, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.lab.sandbox.model.check_records import NEVER_STARTED, WHY_UNSTARTED
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.runner_api.agent_tools import Claim, Done
from bot.state.feature_tables.ci_runs import has_passed_all_checks
from bot.state.feature_tables.repair_causes import list_flaw_names
from bot.state.feature_tables.repairs import get_repair_state
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.repairs.repair_harness import NUMBER, PULL, WAZAA, RepairHarness
from tests.features.pulls.ci.harness import PAGES, list_reruns, read_brief
from tests.replica.harness import build_seeded_store
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

NEW_COMMIT = acts.WriteFile("anna", WAZAA, "fix.py", "fixed")
REPORTS = [acts.EndWorkflow, acts.EndCheck, acts.SetStatus]


class PolledShift(RepairHarness):
    """It polls with the token of ``anna``."""

    def __init__(self, plan: FaultSchedule = NO_FAULTS) -> None:
        store = build_seeded_store()
        tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
        super().__init__(
            plan=plan,
            course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna"),
            store=replace(store, user_tokens=store.user_tokens.update(tokens)),
        )

    def settle(self) -> None:
        self.wait(3 * MINUTE)


@pytest.fixture
def shift():
    shift = RepairHarness()
    shift.deliver()
    return shift


def end_build(end, number=None, report=acts.EndWorkflow):
    return report("anna", WAZAA, "build", end, number)


def list_flaws(shift):
    return list_flaw_names(shift.get_item_id(PULL), shift.state)


def deliver_another(shift, name):
    repo = RepoName("gerivdb", name)
    issue = shift.create_issue("anna", name, "More")
    shift.settle()
    token = shift.call("bob", Claim(issue))["token"]
    number = shift.act(acts.OpenPull("anna", repo, "More", "", head="more")).number
    shift.settle()
    shift.call("bob", Done(issue, token, pull_request=f"{name}#{number}"))
    shift.settle()
    return repo, number


@pytest.mark.parametrize(("end", "reasons"), [("out_of_time", ["checks-failed"]), ("cancelled", [])])
def test_cancelled_ci_job_counts_as_failed_only_if_it_timed_out(shift, end, reasons):
    shift.do(end_build(end, NUMBER))
    assert shift.repairs() == reasons
    assert not has_passed_all_checks(shift.get_item_id(PULL), shift.state)


def test_ci_job_that_never_started_is_rerun_with_backoff():
    shift = PolledShift()
    shift.deliver()
    run = shift.act(end_build("never_started", NUMBER)).id
    for _ in range(3):
        while not [*shift.world.store.waiting_runs()]:
            shift.wait(MINUTE)
        assert shift.repairs() == []
        (line,) = read_brief(shift)
        assert f"{PAGES}/{WAZAA}/actions/runs/{run}" in line
        assert "ecos runs them again" in line
        shift.act(end_build("never_started" if len(list_reruns(shift)) < 3 else "success", NUMBER))
    first, second, third = (request.at for request in list_reruns(shift))
    assert 4 * MINUTE <= second - first < 9 * MINUTE <= third - second
    shift.settle()
    assert has_passed_all_checks(shift.get_item_id(PULL), shift.state)
    assert read_brief(shift) == []
    assert get_repair_state(shift.get_item_id(PULL), shift.state).attempts == 0


def test_unstarted_ci_jobs_share_one_brief_line_with_a_link_when_rerun_is_forbidden(shift):
    repo, number = deliver_another(shift, "FLUENCE")
    run = shift.act(end_build("never_started", NUMBER)).id
    shift.do(acts.EndWorkflow("anna", repo, "test", "never_started", number))
    shift.wait(HOUR)
    assert [request.status for request in list_reruns(shift)] == [403, 403]
    assert shift.warnings == []
    assert read_brief(shift) == [
        (
            f"CI does not start the jobs of WAZAA#40, FLUENCE#{number}. GitHub says `{WHY_UNSTARTED[NEVER_STARTED]}` "
            f"at {PAGES}/{WAZAA}/actions/runs/{run}. Fix that; then press Re-run there, which ecos may not do.\n"
            "To rely on ecos's own tests alone, merge with: `--without-ci`"
        )
    ]
    assert "ne démarre pas" in read_brief(shift, Language("fr"))[0]
    shift.do(end_build("failure", NUMBER), acts.EndWorkflow("anna", repo, "test", "success", number))
    assert read_brief(shift) == []
    assert shift.repairs() == ["checks-failed"]


def test_no_repair_starts_while_github_does_not_say_whether_the_job_started(shift):
    handle = shift.world.handle

    def fail_for_jobs(request, now):
        answered = handle(request, now)
        broken = replace(answered, response=replace(answered.response, status=502))
        return broken if request.path.endswith("/jobs") else answered

    shift.world.handle = fail_for_jobs
    shift.act(end_build("failure", NUMBER))
    assert list_flaws(shift.wait(MINUTE)) == []
    shift.world.handle = handle
    assert list_flaws(shift.wait(5 * MINUTE)) == ["checks-failed"]


@pytest.mark.parametrize("report", REPORTS)
@pytest.mark.parametrize("order", [(None, NUMBER), (NUMBER, None)], ids=["base first", "base last"])
def test_check_that_also_fails_on_the_base_starts_no_repair_until_the_base_is_fixed(shift, report, order):
    for number in order:
        shift.do(end_build("failure", number, report))
    assert shift.repairs() == []
    (line,) = read_brief(shift)
    assert line.startswith("`build` fails on the base branch in WAZAA too")
    assert "échoue aussi" in read_brief(shift, Language("fr"))[0]
    shift.do(NEW_COMMIT, end_build("success", None, report))
    assert read_brief(shift) == []
    assert shift.repairs() == ["base-fixed"]
    shift.push()
    shift.do(end_build("failure", NUMBER, report))
    assert list_flaws(shift) == ["checks-failed"]


@pytest.mark.parametrize("report", REPORTS)
def test_base_branch_failure_is_detected_even_if_its_webhook_was_lost(shift, report):
    shift.act(end_build("failure", None, report))
    shift.world.due_webhooks(shift.now)  # They are lost.
    shift.do(end_build("failure", NUMBER, report))
    assert list_flaws(shift) == []


def test_failed_check_is_repaired_when_only_a_different_check_fails_on_the_base(shift):
    shift.do(end_build("failure"), acts.EndWorkflow("anna", WAZAA, "lint", "failure", NUMBER))
    assert shift.repairs() == ["checks-failed"]


def test_base_broken_and_fixed_between_two_polls_leads_to_a_base_fixed_repair():
    shift = PolledShift()
    shift.deliver()
    for act in (end_build("failure"), end_build("failure", NUMBER), NEW_COMMIT, end_build("success")):
        shift.act(act)
        shift.now += HOUR
    shift.settle()
    assert list_flaws(shift) == ["base-fixed"]


def test_failed_check_is_rerun_once_if_the_base_later_passes_without_a_new_commit():
    shift = PolledShift()
    shift.deliver()
    shift.do(end_build("failure"), end_build("failure", NUMBER))
    shift.do(end_build("success"))
    assert [request.status for request in list_reruns(shift)] == [201]
    assert (list_flaws(shift), read_brief(shift)) == ([], [])
    shift.do(end_build("failure", NUMBER))
    assert list_flaws(shift) == ["checks-failed"]
    assert len(list_reruns(shift)) == 1


@pytest.mark.parametrize("report", [acts.EndWorkflow, acts.SetStatus])
def test_brief_asks_a_person_to_rerun_ci_when_ecos_cannot(shift, report):
    shift.do(end_build("failure", None, report), end_build("failure", NUMBER, report))
    shift.do(end_build("success", None, report))
    (line,) = read_brief(shift.wait(2 * MINUTE))
    assert "Press Re-run" in line
    assert "Cliquez sur Re-run" in read_brief(shift, Language("fr"))[0]


def test_unstarted_workflow_on_the_base_does_not_excuse_a_pull_request_failure(shift):
    shift.do(end_build("never_started"))
    assert read_brief(shift) == []
    shift.do(end_build("failure", NUMBER))
    assert shift.repairs() == ["checks-failed"]


def test_new_commit_on_a_failing_base_counts_as_a_fix_if_its_workflow_never_started(shift):
    shift.do(end_build("failure"), end_build("failure", NUMBER))
    shift.do(end_build("never_started"))
    assert list_flaws(shift) == []
    shift.do(NEW_COMMIT, end_build("never_started"))
    assert (list_flaws(shift), read_brief(shift)) == (["base-fixed"], [])


def test_ci_failure_of_a_stacked_pull_request_is_compared_with_the_pull_request_below():
    shift = RepairHarness()
    below = shift.act(acts.OpenPull("anna", WAZAA, "Below", "", head="below")).number
    shift.deliver(base="below")
    shift.do(end_build("failure"), end_build("failure", NUMBER))
    assert list_flaws(shift) == ["checks-failed"]
    shift.do(end_build("failure", below))
    assert list_flaws(shift) == []
    shift.do(acts.Push("anna", WAZAA, below), end_build("success", below))
    assert list_flaws(shift) == ["base-fixed"]


@pytest.mark.long
def test_busy_pull_requests_do_not_starve_polling_of_the_base_branch():
    shift = PolledShift()
    shift.deliver()
    pulls = [(WAZAA, NUMBER), deliver_another(shift, "FLUENCE"), deliver_another(shift, "DevTools")]
    shift.do(end_build("failure", NUMBER, acts.SetStatus))
    assert list_flaws(shift) == ["checks-failed"]
    for minute in range(6):
        for repo, number in pulls:
            shift.act(acts.SetStatus("anna", repo, f"lint {minute}", "success", number))
        if minute == 2:
            shift.act(end_build("failure", None, acts.SetStatus))
        shift.wait(MINUTE)
    assert list_flaws(shift) == []


def test_dashboard_reports_a_base_branch_failure_once_and_links_its_workflow_run(shift):
    run = shift.act(end_build("failure")).id
    shift.do(end_build("failure", NUMBER))
    html = Visitor(shift).html("/")
    assert html.count("fails on the base branch") == 1
    assert f"/{WAZAA}/actions/runs/{run}" in html
