"""``ecos status PLAN`` for plans that are finished, unfinished or blocked."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans import brief, status, status_overview
from bot.cli.scan import screen
from bot.lab.sandbox import acts
from bot.orchestrator.why.waits import IN_PROGRESS_REASON, OFFLINE_REASON, PendingWork
from bot.record.draft import DRAFT_EXPIRY
from bot.state.backlog import BacklogKind
from bot.system.clock import wall_clock
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.dashboard.night_harness import NightHarness, Work
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.split.split_harness import HERE, start_with_split_proposal
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"


@pytest.fixture
def show(ecos, monkeypatch):
    """Return a function that gives the plan a description, and returns what ``ecos status`` then prints."""
    harness = AgentHarness(policy=build_test_policy())

    def show_status(description, *arguments):
        harness.edit_body("anna", PLAN, description)
        harness.settle()
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr("bot.cli.plans.status.open_ledger_view_for", lambda *_: ledger)
        return ecos("status", *arguments).out

    return show_status


@pytest.mark.parametrize("is_terminal", [False, True])
def test_finished_plan_says_that_it_can_be_closed(show, monkeypatch, is_terminal):
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: is_terminal)
    finished = "- [x] Add a cart\n- [x] Add a search"

    assert "All its work is done, so it can be closed." in show(finished, PLAN)
    assert "can be closed" in show(finished)
    assert "in progress" not in show(finished, PLAN, "--all")
    assert json.loads(show(finished, PLAN, "--json"))["status"] == "in progress"
    for rest in ("\n- [ ] Add a till", "\n\n## Acceptance criteria\n\n- [ ] It is fast"):
        assert "can be closed" not in show(finished + rest, PLAN, "--all")


def test_piped_plan_lists_its_work_once_without_markdown_or_log_entries(show):
    shown = show("- [ ] FLUENCE#20", PLAN)

    assert shown.count("FLUENCE#20") == 1
    assert "**" not in shown
    assert "as of entry" not in shown
    assert "as of entry" in show("- [ ] FLUENCE#20", PLAN, "--all")


def test_blocked_plan_says_what_it_waits_for(show):
    shown = show("Blocked by FLUENCE#20\n\n- [x] Add a cart", PLAN)

    assert "It is blocked: waits for FLUENCE#20" in shown


@pytest.fixture
def show_on_terminal(ecos, monkeypatch):
    """Return a function that returns, as one line, what ``ecos status`` shows on a terminal while a bot runs."""
    monkeypatch.setattr(status, "is_stdout_terminal", lambda: True)
    monkeypatch.setattr(status_overview, "is_stdout_terminal", lambda: True)
    monkeypatch.setattr(status, "fetch_bot_report", lambda _: {"running": True})

    def show_status(harness, *arguments):
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr(status, "open_ledger_view_for", lambda *_: ledger)
        return " ".join(ecos("status", *arguments).out.split())

    return show_status


def test_issue_with_parts_that_is_no_master_issue_says_how_to_get_it_listed(show_on_terminal):
    harness = AgentHarness(policy=build_test_policy())
    harness.edit_body("anna", "FLUENCE#20", "Part of WAZAA#31")
    harness.settle()

    for arguments in ((), ("WAZAA#31",)):
        shown = show_on_terminal(harness, *arguments)
        assert "WAZAA#31 has sub-issues or other work, but is not listed as a plan" in shown
        assert "track 'gerivdb/WAZAA#31'`" in shown
    harness.comment("anna", "WAZAA#31", "/ecos track")
    harness.settle()
    assert "not listed" not in show_on_terminal(harness) + show_on_terminal(harness, "WAZAA#31")


def test_item_shows_what_moves_beside_the_step_of_a_person(show_on_terminal):
    night = NightHarness([Work("Store it"), Work("Show it", "FLUENCE")])
    night.job()
    night.act_and_settle(acts.AddLabel, "anna", night.issues[1], MANUAL_STEP_LABEL)

    shown = show_on_terminal(night, night.plan)

    assert shown.index("Your turn: ") < shown.index(f"works on {night.issues[0]}")


def test_plan_that_is_ready_for_review_names_the_command_for_that(show_on_terminal):
    night = NightHarness([Work("Store it")])
    night.do_next_issue()

    assert f" plan '{night.plan}'`" in show_on_terminal(night, night.plan)


def test_overview_says_which_plan_is_ready_for_review(show_on_terminal):
    night = NightHarness([Work("Store it")])
    night.comment_and_settle("anna", night.plan, "/ecos track")
    assert "Needs you: 0 of 1" in show_on_terminal(night), "no runner is connected"

    night.do_next_issue()

    shown = show_on_terminal(night)
    assert f"Your turn in gerivdb/{night.plan}: 1 of 1 ready for review." in shown
    assert f" plan 'gerivdb/{night.plan}'`" in shown


def test_overview_shows_pending_writes_only_if_they_are_held_up(show_on_terminal, monkeypatch):
    harness = AgentHarness(policy=build_test_policy())

    def show_wait(age, why, *arguments):
        wait = PendingWork(BacklogKind.UPDATES, 1, wall_clock() - age, why)
        monkeypatch.setattr(status_overview, "list_pending_work", lambda *_: [wait])
        return show_on_terminal(harness, *arguments)

    assert "1 update" not in show_wait(0, IN_PROGRESS_REASON)
    assert "in progress; you need not act" in show_wait(0, IN_PROGRESS_REASON, "--all")
    assert "in progress; if this stays, read the bot's log" in show_wait(86_400_000, IN_PROGRESS_REASON)
    assert OFFLINE_REASON in show_wait(0, OFFLINE_REASON)


def test_empty_list_of_a_running_bot_says_that_a_plan_must_be_tracked(show_on_terminal):
    shown = show_on_terminal(AgentHarness(policy=build_test_policy(master_issues=[])))

    assert "Plans none is tracked" in shown
    assert "track ISSUE` makes an issue a plan" in shown


def test_stopped_plan_says_once_that_it_was_stopped_and_names_only_the_command_of_the_terminal(show_on_terminal):
    night = NightHarness([Work("Store it"), Work("Show it", "FLUENCE")])
    night.run_terminal_command("stop", night.issues[0])
    night.run_terminal_command("stop", night.plan)

    shown = show_on_terminal(night, night.plan)

    assert "It is on hold: waits, since a person stopped its run. " in shown
    assert shown.partition("Your turn: ")[2].startswith(f"{night.plan} ")
    assert shown.endswith(f"Resume: `ecos release '{night.plan}'`")
    assert "/ecos release" not in shown + show_on_terminal(night, night.issues[0])


@pytest.mark.parametrize(("bot_is_ahead_by", "awaits_approval"), [(None, True), (1, True), (DRAFT_EXPIRY, False)])
def test_status_and_brief_agree_on_a_proposal_in_an_old_log(ecos, monkeypatch, bot_is_ahead_by, awaits_approval):
    harness = start_with_split_proposal()
    report = {} if bot_is_ahead_by is None else {"clock": {"now": harness.state.recorded_at + bot_is_ahead_by}}
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr(status, "open_ledger_view_for", lambda *_: ledger)
    monkeypatch.setattr(brief, "open_ledger_view", lambda _: ledger)
    for command in (status, brief):
        monkeypatch.setattr(command, "fetch_bot_report", lambda _: report)

    assert ("has a draft" in ecos("brief", "--all").out) == awaits_approval
    assert (json.loads(ecos("status", HERE, "--json").out)["next_step"]["who"] == "person") == awaits_approval
