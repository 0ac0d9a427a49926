"""The list of things that need the user's attention, which ``ecos scan`` and the dashboard must show alike."""

import pytest

from bot.basics.vocabulary import DAY, Language
from bot.cli.scan.report import PlanReport
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Claim
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, WAZAA, RepairHarness
from tests.features.agents.runs.faults_harness import report_base
from tests.features.agents.runs.run_harness import CHORE, PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs, view

pytestmark = pytest.mark.slow


def list_rules(harness):
    """Leave out the pull request with which each harness begins."""
    entries = read_needs(harness)
    return [entry.rule for entry in entries if not entry.item or entry.item.number != 30]


def end_build(end, number=None):
    return acts.EndWorkflow("anna", WAZAA, "build", end, number)


def test_pull_request_is_not_listed_for_review_while_it_needs_repair():
    shift = RepairHarness()
    shift.deliver(draft=True)
    first = read_needs(shift)[0]
    french = describe_entry(first, view(shift), language=Language.FRENCH)
    assert french.endswith(f"attend votre relecture : https://github.com/{WAZAA}/pull/{NUMBER}")

    shift.fail()
    assert list_rules(shift) == []
    shift.call("ada", Claim(ISSUE))
    assert list_rules(shift) == []
    shift.push()
    assert read_needs(shift)[0].key == first.key


@pytest.mark.parametrize(
    ("steps", "rule"),
    [
        ([end_build("never_started", NUMBER)], "ci-not-started"),
        pytest.param([end_build("failure"), end_build("failure", NUMBER)], "base-fails", marks=pytest.mark.long),
    ],
)
def test_pull_request_blocked_by_ci_lists_only_the_ci_problem_as_needing_attention(steps, rule):
    shift = RepairHarness()
    shift.deliver()
    shift.do(*steps)
    assert list_rules(shift) == [rule]
    assert "<title>(2) Home" in Visitor(shift, "anna").html("/")


def test_paused_runner_profile_is_listed_once_and_hidden_from_dashboard_guests():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.SIGN_IN)
    assert list_rules(harness) == ["runner"]

    anna = Visitor(harness, "anna")
    anna.post("/actions/pause", profile=PROFILE)
    assert list_rules(harness) == ["paused"]
    assert [row["name"] for row in anna.json("/")["profiles"]["rows"]] == [PROFILE]
    assert anna.html("/").count("/actions/resume") == 1
    assert Visitor(harness).json("/")["profiles"] == {"rows": [], "total": 0}

    anna.post("/actions/resume", profile=PROFILE)
    assert list_rules(harness) == []


def test_failing_base_branch_needs_attention_while_an_issue_waits_for_it():
    harness = RunHarness(2)
    closed, waiting = harness.issues
    harness.act_and_settle(acts.CloseIssue, "anna", CHORE)
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    before = read_needs(harness)[0]
    harness.act_and_settle(acts.CloseIssue, "anna", closed)

    after = read_needs(harness)[0]
    assert (after.rule, after.key, after.since) == ("runner", before.key, before.since)
    assert after.item == harness.get_item_id(waiting)
    assert f"ecos run logs '{closed}'" in describe_entry(after, view(harness))

    report_base(harness, None)
    harness.connect_runner()
    assert list_rules(harness) == []


def test_a_profile_at_its_daily_limit_is_listed_until_the_next_day():
    harness = RunHarness()
    harness.limit(daily_attempts=1)
    job = harness.job()
    assert (job.is_last_today, list_rules(harness)) == (True, [])
    harness.end(job, AgentAttemptEnding.NO_CHANGE)

    (entry,) = (entry for entry in read_needs(harness) if entry.item is None)
    assert f"ecos run set {PROFILE} --daily-attempts N" in describe_entry(entry, view(harness))
    assert "reached a limit for today" in Visitor(harness, "anna").html("/")
    harness.wait(DAY)
    harness.connect_runner()
    assert list_rules(harness) == []


def test_scan_report_merges_the_running_bots_proposals_with_the_scanned_pull_requests():
    harness = AgentHarness()
    scanned_first = view(harness)
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos docs --summary")
    served = view(harness)
    harness.act_and_settle(acts.CloseIssue, "anna", "WAZAA#30")
    harness.act(acts.OpenPull("anna", WAZAA, "Newer", ""))
    harness.settle()

    def scan(audience):
        lines = PlanReport(audience, harness.state.repositories).build_summary(served)["attention"]
        return {(line["rule"], line["item"].partition("/")[2]) for line in lines}

    assert scan(scanned_first) == {("review", "WAZAA#30"), ("proposal", "WAZAA#29")}
    assert scan(view(harness)) == {("review", "WAZAA#32"), ("proposal", "WAZAA#29")}


def test_proposed_split_needs_no_approval_while_its_plan_is_closed():
    harness = AgentHarness()
    plan = f"WAZAA#{harness.act(acts.OpenIssue('anna', WAZAA, 'Diary', '- [ ] Store harvests')).number}"
    harness.comment_and_settle("anna", plan, "/ecos split")
    assert "proposal" in list_rules(harness)

    harness.act_and_settle(acts.CloseIssue, "anna", plan)
    assert "proposal" not in list_rules(harness)

    harness.act_and_settle(acts.ReopenIssue, "anna", plan)
    assert "proposal" in list_rules(harness)


def test_expired_proposal_no_longer_needs_attention():
    harness = AgentHarness()
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos docs --summary")
    assert "proposal" in list_rules(harness)

    harness.now += 21 * DAY

    assert "proposal" not in list_rules(harness)
