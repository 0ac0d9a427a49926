"""The bot asks runners about their machines, takes only what it asked for, and keeps no warning without a cause."""

from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.cli.terminal import Terminal
from bot.cli.up.command_editor import LocalCommandEditor
from bot.features.oversight.preflight.reported import MAX_ROWS, MAX_TEXT_CHARS, limit_size, select_rows
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner_api.jobs import OfferedProfile, TakeJob, TakeResult
from bot.runner_api.preflight.jobs import BaseState, BaseTestResult, MachineCheckInput, MachineReport, SearchResult
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandLines,
    ExpectedCommands,
    PreflightObstacle,
    PreflightRequest,
    Problem,
    SearchRequest,
)
from bot.runner_api.runs import Enroll, Next
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.run_harness import RunHarness
from tests.features.oversight.preflight.machine_harness import GRANTED, do_job, take_job
from tests.runner_calls import EVERYBODY

NAME = "gerivdb/WAZAA"
BASE = BaseState(BaseTest("kilo", NAME, "main"), "first commit")
REPORT = MachineReport(commands=(ExpectedCommands("kilo", NAME, (), ("make",)),), bases=(BASE,))
FAILED = BaseTestResult(replace(BASE, test=replace(BASE.test, outcome="failed", detail="make")))


def check(harness):
    return harness.run(harness.request(OPERATOR_GRANT, PreflightRequest(harness.plan)))


def test_only_rows_about_the_machine_and_the_ordered_repositories_are_kept():
    kept = (PreflightObstacle(Problem.NO_TESTS, NAME), PreflightObstacle(Problem.LOW_DISK, "/"))
    report = MachineReport(
        commands=(*REPORT.commands, ExpectedCommands("kilo", "acme/other", (), ())),
        findings=(*kept, PreflightObstacle(Problem.NO_PUSH, "acme/other"), PreflightObstacle(Problem.PAUSED, NAME)),
        bases=(BASE, BaseState(BaseTest("kilo", "acme/other", "main"), "")),
    )

    assert select_rows(report, MachineCheckInput((NAME,), test_bases=True), None) == replace(REPORT, findings=kept)
    assert not select_rows(report, MachineCheckInput((NAME,), test_bases=False), None).bases


def test_token_speaks_only_for_its_agent():
    report = select_rows(REPORT, MachineCheckInput((NAME,), test_bases=True), "ada")

    assert (report.commands[0].profile, report.commands[0].is_remote) == ("ada", True)
    assert report.bases[0].test.profile == "ada"


def test_long_texts_and_lists_are_cut():
    result = limit_size(SearchResult(CommandLines(test=("make",) * 5_000), note="n" * 100_000))

    assert (len(result.lines.test), len(result.note)) == (MAX_ROWS, MAX_TEXT_CHARS)


@pytest.mark.slow
@pytest.mark.guard
def test_connected_agent_is_asked_about_its_machine_and_its_base_only_with_the_grant():
    harness = RunHarness()
    ungranted = replace(GRANTED, takes_all_jobs=False)
    harness.run(harness.request(ungranted, Next("kilo", "far", EVERYBODY, slot=9)))
    take_job(harness, ungranted)
    assert [agent.profile for agent in check(harness).agents] == ["ada"]
    assert take_job(harness, ungranted) is None
    do_job(harness, MachineReport())

    checking = harness.start_call("terminal", PreflightRequest(harness.plan))
    harness.wait(1_000)
    do_job(harness, replace(REPORT, findings=(PreflightObstacle(Problem.NO_PUSH, NAME, "no" * 50_000),)))
    preflight = harness.wait_for_result(checking)

    assert [(test.profile, test.is_running) for test in preflight.base_tests] == [("ada", True)]
    assert len(preflight.findings[-1].detail) == MAX_TEXT_CHARS
    assert take_job(harness, ungranted) is None


@pytest.mark.slow
def test_warning_about_a_base_is_looked_at_again_until_its_cause_has_gone():
    harness = RunHarness()
    assert not check(harness).is_machine_checked
    do_job(harness, REPORT)
    do_job(harness, FAILED)
    assert f"{NAME} fails on main" in Visitor(harness, "anna").html("/")
    assert "fails on main" not in Visitor(harness, "tom").html("/")
    assert take_job(harness) is None

    harness.wait(16_000)
    do_job(harness, BaseTestResult(BaseState(replace(BASE.test, outcome="passed"), "second commit")))

    assert "fails on main" not in Visitor(harness, "anna").html("/")
    harness.wait(16_000)
    assert take_job(harness) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("outcome", "words", "is_folded"), [("no-test", "No test ran for", True), ("failed", "fails on main", False)]
)
def test_home_page_has_a_base_below_the_needs_and_folds_it_unless_it_stops_the_work(outcome, words, is_folded):
    harness = RunHarness()
    check(harness)
    do_job(harness, REPORT)
    do_job(harness, BaseTestResult(replace(BASE, test=replace(BASE.test, outcome=outcome))))

    above_needs, _, rest = Visitor(harness, "anna").html("/").partition('<h2 id="needs"')
    visible, _, folded = rest.partition('id="set-up"><summary>1 note about the set-up</summary>')

    assert words not in above_needs
    assert (words in folded.partition("</details>")[0], words in visible) == (is_folded, not is_folded)


@pytest.mark.slow
def test_other_token_with_a_profile_of_the_same_name_learns_nothing_of_a_base_test():
    harness = RunHarness()
    check(harness)
    do_job(harness, REPORT)
    do_job(harness, FAILED)
    harness.wait(60_000)
    request = TakeJob(runner="far", profiles=(OfferedProfile(name="ada", works_for=EVERYBODY, kinds=("base_test",)),))

    assert harness.run(harness.request(replace(GRANTED, name="bob"), request)) == TakeResult()


@pytest.mark.slow
def test_runner_that_has_gone_leaves_its_report_but_no_running_test():
    harness = RunHarness()
    check(harness)
    do_job(harness, REPORT)
    harness.settle()

    preflight = check(harness)

    assert [planned.test for planned in preflight.commands] == [("make",)]
    assert preflight.base_tests == ()
    assert not check(harness).is_machine_checked


@pytest.mark.slow
@pytest.mark.guard
def test_commands_from_another_machine_are_shown_with_the_line_that_accepts_them_there(tmp_path):
    harness = RunHarness()
    anna = Visitor(harness, "anna")
    lines = CommandLines(test=("make <all>",))
    assert anna.post("/preflight", commands=f"ask:ada:{NAME}").is_redirect
    assert take_job(harness, replace(GRANTED, takes_all_jobs=False)) is None
    do_job(harness, SearchResult(lines))
    harness.settle()

    page = anna.html(f"/preflight/gerivdb/{harness.plan.replace('#', '/')}")

    assert f"ecos run tests {NAME} --agent kilo --test &#39;make &lt;all&gt;&#39; --setup none" in page
    assert 'value="accept:' not in page
    harness.preflight.editor = LocalCommandEditor(Terminal({"HOME": str(tmp_path)}))
    form = {"commands": f"accept:ada:{NAME}", f"found-version:ada:{NAME}": lines.compute_version()}
    assert "were not saved" in anna.post("/preflight", **form).text


@pytest.mark.slow
def test_line_with_a_control_character_is_offered_to_nobody():
    harness = RunHarness()
    harness.ask(SearchRequest("start", "ada", NAME))
    do_job(harness, SearchResult(CommandLines(test=("make\x03rm -r .",))))

    (search,) = harness.ask(SearchRequest("read", "ada", NAME))

    assert search.fault
    assert not search.lines.test


@pytest.mark.slow
def test_only_the_terminal_searches_a_repository_that_ecos_does_not_follow():
    harness = RunHarness()
    with pytest.raises(UserMistake, match="does not follow"):
        harness.ask(SearchRequest("start", "kilo", "acme/other"))
    harness.ask(SearchRequest("start", "kilo", "acme/other", is_done_by_caller=True))
    harness.wait(15_000)

    assert take_job(harness) is None
    harness.ask(Enroll("kilo"))
    assert take_job(harness, OPERATOR_GRANT).order.content == {"repository": "acme/other"}
