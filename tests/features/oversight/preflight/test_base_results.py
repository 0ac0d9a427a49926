"""Each command is shown with its result on the default branch."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.cli.agents.repository_commands.printing import format_base_test
from bot.dashboard.starting.command_rows import list_repository_rows
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.profiles.saved_commands import describe_commands
from bot.runner.testing.base_results import describe_suite_run
from bot.runner.testing.comparison import NewFailure
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.wording import describe_new_failures
from bot.runner_api.preflight.report import (
    BaseTest,
    ExpectedCommands,
    Preflight,
    PreflightObstacle,
    Problem,
    ProposedCommands,
)
from bot.runner_api.preflight.texts import (
    describe_base_test,
    describe_command_outcome,
    describe_obstacle,
    describe_other_clone,
    describe_proposed_commands,
    describe_settings,
    join_repeated_obstacles,
    summarize_base_test,
)
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand, place_in_root
from bot.toolchains.suites.conventions import RunCounts, RunReport
from bot.toolchains.type_errors import read_type_errors

KEY = "the-key-of-the-gateway"
SETUP = place_in_root(("uv", "sync"), ("npm", "ci"), ("generate",))
PYTEST, LINT, BUILD = TESTS = place_in_root(("pytest",), ("lint",), ("build",))
OLD_FAILURES = CommandRun(PYTEST, "pytest", False, RunReport(RunCounts(251, 2), ("a", "b"), has_names=True))
RED_LINT = CommandRun(LINT, "lint", False, detail="it exited with code 1", output=f"\x1b[31mbad {KEY}\n")


def describe(run):
    profile = AgentLaunchProfile("kilo", setup=SETUP, test=TESTS)
    return describe_suite_run(BaseTest("kilo", "acme/api", "main"), run, profile, SecretScanner([KEY]))


def render_in_draft(test, language=Language.ENGLISH):
    return render_preflight(Preflight(("acme/api",), base_tests=(test,)), language)


def test_red_base_that_can_be_compared_is_no_warning():
    test = describe(SuiteRun((OLD_FAILURES, CommandRun(BUILD, "build", True))))

    assert (test.outcome, test.has_problem) == ("failed", False)
    assert "block nothing" in format_base_test(test)[-1]


def test_only_the_first_failed_tests_are_named_and_without_secrets():
    report = RunReport(RunCounts(1, 5), (f"a[{KEY}]", *"bcde"), has_names=True)

    lines = format_base_test(describe(SuiteRun((CommandRun(PYTEST, "pytest", False, report),))))

    assert [line for line in lines if " - " in line] == ["    - a[***]", "    - b", "    - c", "    - and 2 more"]


def test_errors_of_a_type_checker_are_not_counted_or_named_as_tests():
    report = read_type_errors("a.py:1: error: No.  [misc]\nb.py:2: error: No.  [misc]\n")
    run = CommandRun(LINT, "lint", False, report)

    test = describe(SuiteRun((run,)))

    assert "  test   lint: fails already, with 2 errors" in format_base_test(test)
    assert describe_command_outcome(test.commands[-2], Language.FRENCH) == "échoue déjà, avec 2 erreurs"
    assert "test" not in describe_new_failures([NewFailure(run, report.failing)])


def test_tests_that_cannot_even_load_are_a_warning_and_no_harmless_old_failures():
    report = RunReport(RunCounts(failed=1), ("tests/test_sum.py",), has_names=True)

    test = describe(SuiteRun((CommandRun(LINT, "pytest", False, report),)))

    assert (test.has_problem, test.stops_work) == (True, False)
    assert "--ask-agent" in describe_base_test(test)
    assert "block nothing" not in describe_base_test(test)


def test_running_ecos_up_says_all_of_a_stop_but_of_advice_only_where_to_read_it():
    stop = describe(SuiteRun((RED_LINT,)))
    advice = describe(SuiteRun((RED_LINT, CommandRun(BUILD, "build", True))))

    assert summarize_base_test(stop) == describe_base_test(stop)
    assert summarize_base_test(replace(advice, log="api.log")) == (
        "The test commands of acme/api do not check all its work. Their output is in api.log, "
        "and `ecos run tests acme/api --ask-agent` lets your agent find others."
    )


def test_error_of_a_crash_is_not_pushed_out_by_its_stack():
    frames = "".join(f"    at load (node:internal/loader:{line}:20)\n" for line in range(20))
    crash = CommandRun(PYTEST, "pytest", False, output=f"SyntaxError: Unexpected token\n{frames}\nNode.js v22\n")

    assert "    | SyntaxError: Unexpected token" in format_base_test(describe(SuiteRun((crash,))))


def test_command_that_checks_nothing_is_a_warning_with_its_cause_and_the_ways_on():
    test = describe(SuiteRun((OLD_FAILURES, RED_LINT, CommandRun(BUILD, "build", True))))

    _, *lines, sentence = format_base_test(test)
    for words in ("Warning: ", '"not checked"', "`lint` (it exited with code 1)", "--test ", "--ask-agent"):
        assert words in sentence
    assert "block nothing" not in sentence
    assert "non vérifiées" in describe_base_test(test, Language.FRENCH)
    assert lines[len(SETUP) :] == [
        "  test   pytest: 251 pass, 2 fail already",
        "    - a",
        "    - b",
        "  test   lint: fails already, and does not show which tests fail, so it cannot reveal a new failure",
        "    | bad ***",
        "    | --- it exited with code 1",
        "  test   build: passes",
    ]
    assert describe_command_outcome(test.commands[-3], Language.FRENCH) == "251 réussissent, 2 échouent déjà"


@pytest.mark.parametrize(
    ("run", "outcomes"),
    [
        (SuiteRun((RED_LINT,)), "passes passes passes not-run checks-nothing not-run"),
        (
            SuiteRun(set_up_failure=SetUpFailure(SETUP[1], "npm ci", "it exited with code 1")),
            "passes set-up-fails not-run not-run not-run not-run",
        ),
    ],
)
def test_base_on_which_nothing_can_be_compared_is_a_warning_that_names_the_way_on(run, outcomes):
    test = describe(run)

    assert test.has_problem
    assert [result.outcome for result in test.commands] == outcomes.split()
    assert "`ecos run tests acme/api --ask-agent`" in format_base_test(test)[-1]


@pytest.mark.parametrize(
    ("is_unproven", "words"), [(True, 'published as "not checked"'), (False, "its work will wait")]
)
def test_failing_command_stops_work_unless_it_is_a_proposal_that_never_worked(is_unproven, words):
    test = describe(SuiteRun((CommandRun(PYTEST, "pytest", False, is_unproven=is_unproven),)))

    assert (test.has_problem, test.stops_work) == (True, not is_unproven)
    assert words in describe_base_test(test)
    assert words in render_in_draft(test)
    for language in Language:
        assert "`ecos run tests acme/api --ask-agent`" in describe_base_test(test, language)
        assert "`ecos run tests acme/api --ask-agent`" in render_in_draft(test, language)


def test_failing_linter_and_unproven_set_up_are_no_warning_while_tests_can_be_compared():
    set_up = CommandRun.from_unproven_set_up(SetUpFailure(SETUP[1], "npm ci", "it exited with code 1"))

    test = describe(SuiteRun((set_up, OLD_FAILURES, replace(RED_LINT, is_lint=True))))

    lines = format_base_test(test)
    assert not test.has_problem
    assert "  setup  npm ci: fails, and has never worked here, so the rest runs without it" in lines
    assert lines[-1].endswith("only a note in its verdict: `npm ci`, `lint`.")
    assert "⚠️" not in render_in_draft(test)


@pytest.mark.parametrize("language", Language)
def test_files_that_read_another_clone_are_named_to_the_operator_and_not_on_github(language):
    test = replace(describe(SuiteRun((OLD_FAILURES,))), tests_of_other_clone=("tests/test_payroll.py",))

    assert "`tests/test_payroll.py`" in describe_other_clone(test, language)
    assert format_base_test(test)[-2].startswith("Warning: Tests of acme/api have an absolute path")
    assert "⚠️" in render_in_draft(test, language)
    assert "payroll" not in render_in_draft(test, language)


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("count", [1, 5])
def test_repositories_of_documents_get_a_note_and_no_warning(language, count):
    names = tuple(f"acme/notes-{number}" for number in range(count))
    findings = tuple(PreflightObstacle(Problem.NO_TESTS, name, has_only_documents=True) for name in names)

    (finding,) = join_repeated_obstacles(findings)
    comment = render_preflight(Preflight(names, findings=findings), language)

    assert finding.is_advice
    assert "documents" in describe_obstacle(finding, language)
    assert ("documents" in comment, "⚠️" in comment) == (True, False)


def test_secret_in_a_variable_of_the_profiles_command_is_not_shown(tmp_path):
    profile = AgentLaunchProfile("kilo", test=(ProjectCommand(("check",), variables=(("API_KEY", KEY),)),))

    planned = describe_commands(profile, "acme/api", {"HOME": str(tmp_path)})

    assert planned.lines.test == ("API_KEY='***' check",)


@pytest.mark.parametrize("language", Language)
def test_several_commands_get_a_line_each(language):
    planned = ExpectedCommands("kilo", "acme/api", setup=("uv sync",), test=("pytest", "npm test (in web)"))
    proposed = ProposedCommands({"acme/api": "uv sync\npytest\nnpm test (in web)"}, (), "tests.yml", "")

    (settings,) = describe_settings(Preflight(commands=(planned,)), language)
    offered = describe_proposed_commands(PreflightObstacle(Problem.NO_TESTS, "acme/api"), proposed, language)

    for text in (settings, offered):
        assert [line.split("`")[1] for line in text.splitlines()[1:]] == ["uv sync", "pytest", "npm test (in web)"]


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(
    ("change", "others"),
    [({}, ()), ({"is_unproven": True}, ()), ({}, (OLD_FAILURES,)), ({"is_lint": True}, (OLD_FAILURES,))],
    ids=["failed", "unproven", "checks-nothing", "idle"],
)
def test_each_warning_names_the_missing_program_and_blames_no_branch(language, change, others):
    test = describe(SuiteRun((*others, CommandRun(BUILD, "build", False, missing_program="hugo", **change))))

    texts = describe_base_test(test, language), summarize_base_test(test, language), render_in_draft(test, language)

    for text in (*texts, describe_command_outcome(test.commands[-1], language)):
        assert "`hugo`" in text
        assert "at fault" not in text
        assert "La cause peut" not in text


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("others", [(), (OLD_FAILURES,)], ids=["failed", "checks-nothing"])
def test_card_names_the_missing_program_once(language, others):
    detail = "it exited with code 127, since the program `hugo` is not installed"
    build = CommandRun(BUILD, "build", False, detail=detail, output="hugo: not found", missing_program="hugo")
    test = describe(SuiteRun((*others, build)))
    preflight = Preflight(("acme/api",), commands=(ExpectedCommands("kilo", "acme/api", (), ()),), base_tests=(test,))

    (row,) = list_repository_rows(preflight, (), (), language, can_edit=True)

    shown = (result.words + ("" if result.is_explained else result.output) for result in row.results)
    assert " ".join((row.base, *shown)).count("hugo") == 1


def test_program_that_a_failed_set_up_should_have_installed_is_not_named():
    install = CommandRun(SETUP[1], "npm ci", False, is_unproven=True, is_set_up=True)

    test = describe(SuiteRun((install, CommandRun(BUILD, "build", False, missing_program="vite"))))

    assert "vite" not in describe_base_test(test)
