"""The pages of a plan with many findings and long names, on a phone. The measurements are in phone.mjs."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import EarlierTestsCheck, EarlierTestsOutcome, ModelReview, ReviewObjection
from bot.runner_api.agent_tools import Ask
from bot.runner_api.preflight.jobs import BaseState, BaseTestResult, MachineReport
from bot.runner_api.preflight.report import BaseTest, ExpectedCommands, PreflightRequest
from tests.dashboard.browser_harness import browse_as
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.night_harness import NightHarness, Work
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.preflight.machine_harness import do_job
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.replica.harness import parse_issue_name

USER = "Extension"
LIBRARY = "knitting_pattern_storage_and_conversion_library"
LONG_NAMES = {API: LIBRARY, WEB: "knitting-pattern-designer-web-frontend", USER: "KnittingPatternBrowserExtension"}
FILE = "src/knitting_patterns/storage/migrations/convert_saved_patterns_to_second_format.py"
TEST_FILE = "tests/storage/test_convert_saved_patterns_to_second_format.py"
TEST = f"{TEST_FILE}::test_saved_patterns_of_the_first_format_survive_the_conversion"
OBJECTION = ReviewObjection(
    "It deletes all saved patterns when `convert_saved_patterns` meets an old file.", f"{FILE}:2"
)
PLAN_OBJECTION = ReviewObjection("The designer still reads the first format.", f"{LIBRARY}/{FILE}:1")


def play_doubtful_night(language: Language) -> NightHarness:
    """Play a plan that changes a library with an outside user, and in which each issue leaves a finding."""
    weakened = EarlierTestsCheck(EarlierTestsOutcome.FAIL, (TEST,), (TEST_FILE,))
    convert = Work("Convert the saved patterns", files={FILE: "import os\nos.remove(PATTERNS)\n"}, check=weakened)
    # Without an adoption, ecos may not run a check again, so it asks for a press on Re-run.
    night = NightHarness([convert], replace(MERGE_ENABLED_POLICY, language=language, adopted=()))
    night.comment_and_settle("anna", night.plan, "/ecos track")
    night.course = replace(night.course, limits=replace(night.course.limits, finds_plan_files=True))
    night.crash_and_restart()
    night.act(acts.WriteFile("anna", RepoName("gerivdb", API), "pyproject.toml", '[project]\nname = "patterns"'))
    requirement = f"patterns @ git+https://github.com/gerivdb/{LIBRARY}"
    night.act(acts.WriteFile("anna", RepoName("gerivdb", USER), "requirements.txt", requirement))
    night.open_issue(Work("Draw a pattern", WEB, body=f"Depends on gerivdb/{night.issue}", findings=(OBJECTION,)))
    night.settle()
    night.do_next_issue()
    night.do_next_issue()
    assert night.take()
    night.report(ModelReview(PROFILE, findings=(PLAN_OBJECTION,)))

    designer = parse_issue_name(night.pulls[WEB])
    night.act(acts.EndWorkflow("anna", designer.repo, "build", "failure", designer.number))
    night.comment_and_settle("anna", night.pulls[API], f"Does {FILE} keep a copy?")
    night.open_issue(Work("Export a pattern"))
    night.settle()
    job = night.job()
    night.call(PROFILE, Ask(job.item, f"May I delete {TEST}?", job.token))
    night.end(job, AgentAttemptEnding.ASKED)
    for name, long_name in LONG_NAMES.items():
        night.act(acts.RenameRepository("anna", RepoName("gerivdb", name), long_name))
    night.settle()
    night.plan = night.plan.replace(API, LIBRARY)
    night.comment_and_settle("anna", night.plan, f"/ecos split --repository {LONG_NAMES[USER]}")
    return night


def report_base_without_tests(night: NightHarness) -> None:
    test = BaseTest("kilo", f"gerivdb/{LIBRARY}", "main")
    base = BaseState(test, "first commit")
    commands = ExpectedCommands(test.profile, test.repository, (), ("make",))
    night.ask(PreflightRequest(night.plan))
    do_job(night, MachineReport(commands=(commands,), bases=(base,)))
    do_job(night, BaseTestResult(replace(base, test=replace(test, outcome="no-test", log=f"logs/{LIBRARY}.log"))))


@pytest.mark.long
@pytest.mark.parametrize("language", Language)
def test_no_heading_or_button_is_squeezed_by_findings_and_long_names(chromium, language):
    night = play_doubtful_night(language)
    report_base_without_tests(night)
    anna = Visitor(night, "anna")
    plan = f"gerivdb/{night.plan.replace('#', '/')}"
    (draft,) = OPEN_DRAFTS.of(night.state)
    assert {row["kind"] for row in anna.json(f"/merge/{plan}")["warnings"]} == {
        "earlier-tests-fail",
        "reviewer-objects",
        "plan-reviewer-objects",
        "question",
        "unanswered",
        "rerun-later",
        "outside-users",
    }
    assert 'name="repositories"' in anna.html(f"/review/{plan}"), "no button adds issues for the library's users"

    pages = "/", f"/drafts/{draft}", f"/masters/{plan}", f"/review/{plan}", f"/merge/{plan}"
    assert browse_as(anna, "phone.mjs", chromium, *pages) == 0
