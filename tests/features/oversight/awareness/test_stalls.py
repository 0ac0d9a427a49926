"""Work that no agent will go on with is among the needs, with its cause and its remedy."""

import dataclasses
import json
import re
from itertools import product

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Language
from bot.cli.checkup.profiles import check_pauses
from bot.cli.client.ledger import LedgerView
from bot.cli.client.service import read_live_facts
from bot.cli.plans.turns import list_turn_rows
from bot.features.agents.runs.fault_backoff import MAX_BACKOFF
from bot.features.agents.runs.service.known_runners import MAX_TIME_PASSED_OVER
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.texts import render_turn
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind, list_needs
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.plain import to_plain
from bot.runner_api import runs
from bot.runner_api.activity import Activity
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.ci_runs import MAX_WAIT_FOR_CHECKS
from bot.text.advice import get_fact, list_command_lines
from tests.choice import mark_long_except
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.requests_harness import LABEL, STRICT
from tests.features.agents.runs.run_harness import CHORE, NUMBER, PROFILE, WAZAA, RunHarness
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, view

pytestmark = pytest.mark.slow

OUTSIDER = "rita"


def list_stalls(harness):
    return [entry for entry in read_needs(harness) if entry.rule is NeedKind.STALLED]


def list_causes(harness):
    return [entry.turns[0].cause for entry in list_stalls(harness)]


@pytest.mark.parametrize("language", Language)
def test_each_cause_has_a_text_that_names_its_item(language):
    harness = RunHarness(policy=STRICT)
    for cause in TurnCause:
        turn = Turn(harness.get_item_id(harness.issue), cause, harness.get_item_id("WAZAA#30"), PROFILE)
        assert harness.issue in render_turn(turn, view(harness), language), cause


@pytest.mark.parametrize("language", Language)
def test_missing_runner_of_an_agent_with_a_token_is_not_started_by_that_name(language):
    harness = RunHarness(policy=STRICT)
    words = render_turn(
        Turn(harness.get_item_id(harness.issue), TurnCause.NO_RUNNER, None, "ada"), view(harness), language
    )

    assert "`ecos run`" in words
    assert "--agent" not in words


@pytest.mark.parametrize("language", Language)
def test_each_turn_has_its_commands_on_labelled_lines_below_its_fact(language):
    harness = RunHarness(policy=STRICT)
    item = harness.get_item_id(harness.issue)
    in_thread = dataclasses.replace(view(harness), where=harness.state.repositories[item.repo].snapshot)

    for cause, audience in product(TurnCause, (view(harness), in_thread)):
        words = render_turn(Turn(item, cause, None, "ada"), audience, language)

        assert not re.search("`/?ecos ", get_fact(words)), cause
        assert all(re.fullmatch(r"\w.*: `/?ecos [^`]*`", line) for line in list_command_lines(words)), words


def test_issues_without_a_runner_are_one_need_until_a_runner_for_them_connects():
    harness = RunHarness(2, policy=STRICT)
    assert list_stalls(harness) == [], "agents were not asked"
    for issue in harness.issues:
        harness.act_and_settle(acts.AddLabel, "anna", issue, LABEL)

    (entry,) = list_stalls(harness)
    for language in Language:
        text = describe_entry(entry, view(harness), language=language)
        assert all(words in text for words in ("`ecos up --agent PROFILE`", *harness.issues))
    anna = Visitor(harness, "anna")
    assert "Stalled" in anna.html("/")
    assert not harness.listing().can_go_on

    harness.connect_runner(plan=None, issue=CHORE)
    assert TurnCause.NO_RUNNER in list_causes(harness)
    harness.connect_runner()
    assert "Stalled" not in anna.html("/")
    assert harness.listing().can_go_on


def test_plan_on_hold_names_only_its_label_and_is_no_stall_once_its_work_is_done():
    harness = RunHarness(2, policy=STRICT)
    harness.comment_and_settle("anna", harness.plan, "/ecos run")
    harness.connect_runner()
    harness.act_and_settle(acts.AddLabel, "anna", harness.plan, "on hold")

    (entry,) = list_stalls(harness)
    english = describe_entry(entry, view(harness), language=Language.ENGLISH)
    assert ": has the label `on hold`. Remove that cause when the plan should go on." in english
    assert "`on hold`. Supprimez cette cause quand" in describe_entry(entry, view(harness), language=Language.FRENCH)

    for issue in harness.issues:
        harness.act_and_settle(acts.CloseIssue, "anna", issue)

    assert list_stalls(harness) == []


def test_outsiders_text_has_the_same_cause_in_the_dry_run_the_brief_the_status_and_the_dashboard():
    harness = JointHarness()
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)
    issue = harness.create_issue(OUTSIDER, API, "A wish")
    harness.comment_and_settle("anna", issue, f"Part of gerivdb/{harness.plan}")

    assert "/ecos approve-text" in harness.preview().message

    harness.connect_runner()
    live = harness.collect_live_facts()
    report = {"turns": json.loads(json.dumps(to_plain(live)))}
    assert read_live_facts(report) == live
    (row,) = list_turn_rows(LedgerView(harness.history, harness.state), report, harness.get_item_id(issue))
    page = Visitor(harness, "anna").json(f"/issues/gerivdb/{issue.replace('#', '/')}")
    assert list_causes(harness) == [row["cause"]] == [page["turn"]["cause"]] == ["unvouched"]
    for login, has_control, has_command in (("anna", True, False), ("tom", False, True), ("rita", False, False)):
        html = Visitor(harness, login).html(f"/issues/gerivdb/{issue.replace('#', '/')}")
        assert ('/approve"' in html) is has_control
        assert ("/ecos approve-text" in html) is has_command


def test_missing_label_of_a_blocked_issue_is_named_while_its_blocker_still_runs():
    harness = JointHarness(policy=STRICT)
    second = harness.add(WEB, harness.issue)
    harness.act_and_settle(acts.AddLabel, "anna", harness.issue, LABEL)
    harness.job()

    (entry,) = list_stalls(harness)
    assert (entry.item, entry.turns[0].cause) == (harness.get_item_id(second), TurnCause.NO_LABEL)
    review = Visitor(harness, "anna").html(f"/review/gerivdb/{harness.plan.replace('#', '/')}")
    assert f"{second} lacks the label" in review


def test_runner_with_little_disk_space_gets_no_work_and_the_person_is_told():
    harness = RunHarness()
    assert harness.next(lacks_disk_space=True).reason == "disk"
    assert list_causes(harness) == [TurnCause.DISK]
    assert harness.next().job is not None


def test_gateway_that_stays_down_for_ten_minutes_needs_a_person_until_it_is_back():
    harness = RunHarness()
    job = harness.job()

    def list_outages(activity):
        harness.ask(runs.Beat(PROFILE, job.token, 1, activity=activity))
        return [entry for entry in read_needs(harness) if entry.rule is NeedKind.GATEWAY_DOWN]

    assert list_outages(Activity("outage", 599, "localhost:4000")) == []
    (entry,) = list_outages(Activity("outage", 600, "localhost:4000"))
    assert "Start the gateway" in describe_entry(entry, view(harness))
    assert "Start the gateway" in Visitor(harness, "anna").html("/")
    assert list_outages(Activity("silence", 700)) == []


def test_work_can_go_on_after_a_fault_but_not_during_a_persons_pause():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.QUOTA)
    assert harness.listing().can_go_on
    harness.ask(Set(PROFILE, paused=True))
    assert not harness.listing().can_go_on


def test_issue_that_a_free_runner_keeps_leaving_for_no_known_cause_is_the_persons_turn():
    harness = RunHarness()
    with harness.claims.backlog.mark_claim_pending(harness.get_item_id(harness.issue)):
        harness.next()
        assert find_turn(harness, harness.issue).cause is TurnCause.QUEUED
        harness.wait(MAX_TIME_PASSED_OVER)
        harness.next()
    assert list_causes(harness) == [TurnCause.PASSED_OVER]


def test_finished_joint_run_is_one_need_with_the_link_to_its_review_page():
    harness = JointHarness()
    harness.act_and_settle(acts.CloseIssue, "anna", "WAZAA#30")
    harness.add(WEB, harness.issue)
    harness.settle()
    pulls = tuple(harness.get_item_id(harness.join(harness.job())) for _ in range(2))
    harness.settle()

    live = replace(harness.collect_live_facts(), dashboard_url="http://localhost:8001")
    (entry,) = list_needs(view(harness), live)

    page = f"/review/gerivdb/{harness.plan.replace('#', '/')}"
    assert (entry.item, entry.pulls, entry.unfinished_count) == (harness.get_item_id(harness.plan), pulls, 0)
    for language in Language:
        text = describe_entry(entry, view(harness), language=language)
        assert text.endswith(f"http://localhost:8001{page}")
    anna = Visitor(harness, "anna")
    home = anna.html("/")
    assert "<title>(1) Home" in home
    assert home.count(f'href="{page}">Review the pull requests') == 1
    assert anna.json("/")["reviews"]["total"] == 2
    assert not harness.listing().can_go_on


@pytest.mark.parametrize(
    ("events", "mover"), [("{push: {branches: [main]}}", "person"), ("[push, pull_request]", "ci")]
)
def test_first_pull_request_waits_only_for_a_workflow_that_it_can_start(events, mover):
    harness = RunHarness()
    harness.act(acts.WriteFile("anna", WAZAA, ".github/workflows/build.yml", f"on: {events}"))
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success"))
    harness.deliver(harness.job())
    harness.wait(5_000)
    assert find_turn(harness, harness.issue).mover == mover


def test_pull_request_does_not_wait_long_for_a_deleted_workflow_that_an_earlier_one_had():
    harness = RunHarness()
    path = ".github/workflows/build.yml"
    harness.act(acts.WriteFile("anna", WAZAA, path, "on: pull_request"))
    harness.act(acts.OpenPull("anna", WAZAA, "Earlier", "", 950, {"e": "1"}, head="earlier"))
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", 950))
    harness.act(acts.MergePull("anna", WAZAA, 950))
    harness.act(acts.WriteFile("anna", WAZAA, path, None))
    harness.deliver(harness.job())
    assert find_turn(harness, harness.issue).mover == "ci"
    harness.wait(MAX_WAIT_FOR_CHECKS // 5)
    assert find_turn(harness, harness.issue).mover == "person"


@pytest.mark.parametrize("has_result", [True, False])
def test_work_can_go_on_until_the_checks_of_a_new_commit_pass_or_are_overdue(has_result):
    harness = RunHarness()
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success"))
    harness.deliver(harness.job())
    assert find_turn(harness, harness.issue).mover == "ci"
    assert harness.listing().can_go_on, "a failed check would need an agent"

    if has_result:
        harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", NUMBER))
        harness.settle()
    else:
        harness.wait(MAX_WAIT_FOR_CHECKS)

    assert not harness.listing().can_go_on


@pytest.mark.parametrize(
    "fault",
    mark_long_except([AgentAttemptEnding.SETUP_FAILED, AgentAttemptEnding.SIGN_IN], AgentAttemptEnding.SETUP_FAILED),
)
def test_work_can_go_on_after_a_fault_until_it_has_lasted_for_a_night(fault):
    harness = RunHarness()
    answers = []
    for _ in range(30):
        harness.end(harness.job(), fault)
        answers.append(harness.listing().can_go_on)
        harness.wait(MAX_BACKOFF)
    assert (answers[0], answers[16], answers[-1]) == (True, True, False)


@pytest.mark.parametrize(("hours_to_midnight", "can_go_on"), [(2, True), (20, False)])
def test_work_at_a_daily_limit_can_go_on_only_if_midnight_is_near(hours_to_midnight, can_go_on):
    harness = RunHarness()
    harness.wait((-harness.now - hours_to_midnight * HOUR) % DAY)
    harness.limit(daily_attempts=1)
    harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE)
    assert harness.listing().can_go_on is can_go_on


def test_task_without_an_issue_is_named_while_its_sub_plan_blocks_other_work():
    harness = JointHarness()
    sub_plan = harness.part(body="- [ ] Write the importer")
    harness.create_issue("anna", API, "A detail", f"Part of gerivdb/{sub_plan}")
    harness.add(WEB, sub_plan)
    harness.settle()
    harness.connect_runner()
    assert list_causes(harness) == [TurnCause.UNSPLIT]


def test_stopped_plan_counts_its_joined_issues_as_done():
    harness = JointHarness()
    harness.join(harness.job())
    harness.run_terminal_command("stop", harness.plan)
    assert [entry.unfinished_count for entry in read_needs(harness) if entry.pulls] == [0]


def test_issue_that_a_person_kept_for_themselves_is_a_stall_only_if_it_blocks_other_work():
    harness = RunHarness(2, policy=STRICT)
    for_agents, kept = harness.issues
    harness.act_and_settle(acts.AddLabel, "anna", for_agents, LABEL)
    harness.act_and_settle(acts.Assign, "anna", kept, "anna")
    assert TurnCause.ASSIGNED not in list_causes(harness)

    harness.comment_and_settle("anna", for_agents, f"Depends on gerivdb/{kept}")
    assert list_causes(harness) == [TurnCause.ASSIGNED]


def test_doctor_warns_of_a_pause_that_only_one_issue_has_caused():
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.AGENT_FAILED)
    assert len([*check_pauses(harness.state, harness.now)]) == 1
