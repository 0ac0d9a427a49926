"""A merge shows its steps, ends with a summary, and offers to close the plan."""

import io

import pytest

from bot.basics.vocabulary import ItemState, Permission
from bot.cli.main import main
from bot.cli.plans import merge as cli
from bot.cli.plans import merge_summary
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.pulls.merging.desk import FIRST, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import read_steps
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

CLOSE = "/actions/close-plan"
REFRESH = '<noscript><meta http-equiv="refresh"'


def is_plan_open(desk):
    return desk.world.store.issues[desk.get_item_id(desk.plan)].open


def test_merge_shows_its_steps_and_then_lets_only_a_triager_close_the_plan():
    desk = MergeHarness()
    desk.act(acts.SetRole("anna", parse_issue_name(desk.plan).repo, "tom", Permission.READ))
    desk.start_checks()
    desk.merge()
    anna = Visitor(desk, "anna")
    path = locate("merge", desk)
    form = {"item": path.removeprefix("/merge/"), "open": "0"}
    assert read_steps(desk, FIRST) == "tests skipped, checks running, merge pending, branch pending"
    assert REFRESH in anna.html(path)
    assert anna.post(CLOSE, **form).status_code == 400

    desk.end_status()
    desk.settle()
    page = anna.html(path)
    assert read_steps(desk, FIRST) == "tests skipped, checks passed, merge passed, branch skipped"
    assert "no checks ran" in page
    assert "Merged 3 of 3 pull requests" in page
    assert "merged already" not in page
    assert REFRESH not in page
    assert parse_form_fields(page, CLOSE) == form

    assert CLOSE not in Visitor(desk, "tom").html(path)
    assert Visitor(desk, "tom").post(CLOSE, **form).status_code == 403
    foreign = {"data": {"csrf": anna.csrf, **form}, "headers": {"sec-fetch-site": "cross-site"}}
    assert anna.send("POST", CLOSE, **foreign).status_code == 403
    assert is_plan_open(desk)
    assert anna.post(CLOSE, **form).status_code == 303
    assert not is_plan_open(desk)


@pytest.mark.long
def test_plan_with_open_work_is_closed_only_by_somebody_who_was_shown_that_work():
    desk = MergeHarness()
    desk.merge()
    anna = Visitor(desk, "anna")
    old_form = parse_form_fields(anna.html(locate("merge", desk)), CLOSE)
    desk.create_issue("anna", "WAZAA", "Tell <b>users</b>", f"Part of gerivdb/{desk.plan}")
    desk.do(acts.EditIssue, desk.plan, body="## Acceptance criteria\n\n- [ ] It is fast")
    desk.settle()
    assert anna.post(CLOSE, **old_form).status_code == 400

    page = anna.html(locate("merge", desk))
    assert "Tell &lt;b&gt;users" in page
    assert "It is fast" in page
    assert "Close the plan anyway" in page
    anna.post(CLOSE, **parse_form_fields(page, CLOSE))
    assert not is_plan_open(desk)


@pytest.mark.long
def test_page_follows_the_last_default_branch_and_offers_no_closing_while_it_is_red():
    desk = MergeHarness()
    repo = parse_issue_name(THIRD).repo
    desk.act(acts.SetStatus("anna", repo, "ci", "success"))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    while desk.ask(ListMerge(desk.plan, only_request=True)).is_running:
        desk.wait(5_000)
    anna = Visitor(desk, "anna")
    assert read_steps(desk, THIRD).endswith("merge passed, branch running")
    assert "live.js" in anna.html(locate("merge", desk))

    desk.act(acts.SetStatus("anna", repo, "ci", "failure"))
    desk.settle()
    assert read_steps(desk, THIRD).endswith("branch held")
    assert CLOSE not in anna.html(locate("merge", desk))


@pytest.mark.long
def test_failed_or_overridden_checks_are_not_shown_as_passed():
    desk = MergeHarness()
    desk.end_status(FIRST, state="failure")
    desk.merge()
    assert "checks held, merge held" in read_steps(desk, FIRST)
    desk.merge(despite_checks=True)
    assert "checks skipped, merge passed" in read_steps(desk, FIRST)


@pytest.mark.long
@pytest.mark.parametrize(
    ("options", "typed", "stays_open"), [((), "y\ny\n", False), ((), "y\n", True), (("--yes",), "y\n", True)]
)
def test_command_sums_up_and_closes_the_plan_only_on_a_yes(options, typed, stays_open, monkeypatch, capfd):
    desk = MergeHarness(polls=True)

    def call(environment, operation, asked):
        desk.wait(2_000)
        return desk.ask(asked)

    for module in (cli, merge_summary):
        monkeypatch.setattr(module, "call_as_operator", call)
    monkeypatch.setattr(cli, "POLL_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(cli, "has_terminal", lambda: True)
    monkeypatch.setattr("sys.stdin", io.StringIO(typed))

    assert main(("merge", desk.plan, *options), {"ECOS_KEEP_AWAKE": "no"}) == 0

    output = capfd.readouterr().out
    assert "on main. Tests run by ecos: skipped.\n" in output
    assert "Still open" not in output
    assert is_plan_open(desk) == stays_open


@pytest.mark.long
def test_page_after_the_closing_knows_that_the_plan_is_closed():
    desk = MergeHarness(polls=True)
    desk.merge()
    anna = Visitor(desk, "anna")

    anna.post(CLOSE, **parse_form_fields(anna.html(locate("merge", desk)), CLOSE))

    assert desk.state.items[desk.get_item_id(desk.plan)].state is ItemState.CLOSED


def test_merge_without_any_ci_has_no_steps_for_checks():
    desk = MergeHarness()

    desk.merge()

    assert read_steps(desk, FIRST) == "tests skipped, merge passed"
