"""How a test command is asked for its report, and what it gets of the person's settings, on every system."""

import os
import sys
from copy import replace

import pytest

from bot.runner.agents.names_request import MAX_REPORT_BYTES, build_names_request
from bot.runner.agents.suite_command import run_test_command
from bot.system.code_pages import decode_program_output
from bot.toolchains.project_command import ProjectCommand
from tests.runner.agents.jobs import TOKEN, add_environment_variables, build_agent_job, build_python_command

pytestmark = pytest.mark.anyio
PYTEST = (sys.executable, "-m", "pytest", "-qq")
BEHIND_SCRIPT = build_python_command(f"import subprocess, sys; sys.exit(subprocess.call([*{PYTEST}, *sys.argv[1:]]))")
GREEN_REPORT = '<testsuite><testcase classname="test_a" name="test_one"/></testsuite>'
TESTS = f"""
import pytest
@pytest.mark.parametrize("value", [pytest.param(0, id=__file__), "{TOKEN}"])
def test_wrong(value): assert False
def test_right(): pass
"""


@pytest.fixture
def job(tmp_path):
    (folder := tmp_path / "Zoé Roy").mkdir()
    job = build_agent_job(folder, command=["true"], environment={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"})
    (job.workspace / ".git").mkdir()
    (job.workspace / "api").mkdir()
    (job.workspace / "api" / "test_a.py").write_text(TESTS)
    return replace(job, environment=dict(os.environ))


@pytest.mark.slow
@pytest.mark.parametrize("words", [(*PYTEST, "-x"), pytest.param(BEHIND_SCRIPT, marks=pytest.mark.long)])
async def test_pytest_names_all_tests_without_secrets_and_leaves_no_report(job, words):
    (job.workspace / "api" / "test_b.py").write_text("import missing")

    ended = await run_test_command(job, ProjectCommand(tuple(words), "api"))

    assert (ended.ending.kind, ended.report.has_names) == ("crashed", True)
    assert [name.replace("\\\\", "/") for name in ended.report.failing] == [
        "test_b.py",
        "test_a.py::test_wrong[./api/test_a.py]",
        "test_a.py::test_wrong[***]",
    ]
    assert ended.report.passing == ("test_a.py::test_right",)
    assert not list(job.workspace.parent.rglob("*.xml"))


@pytest.mark.long
@pytest.mark.skipif(os.name == "nt", reason="needs env and sh")
async def test_pytest_writes_its_report_from_a_subfolder_inside_a_wrapper(job):
    job = replace(job, profile=replace(job.profile, wrapper=("env",)))
    report = (await run_test_command(job, ProjectCommand(PYTEST, "api"))).report
    assert (report.has_names, report.passing) == (True, ("test_a.py::test_right",))


@pytest.mark.long
async def test_green_suite_that_refuses_the_options_stays_green(job):
    script = build_python_command(f"{BEHIND_SCRIPT[-1].replace('*sys.argv[1:]', repr('-pno:junitxml'))}")
    (job.workspace / "api" / "test_a.py").write_text("def test_right(): pass")
    assert (await run_test_command(job, ProjectCommand(tuple(script)))).ending.kind == "exited"


def test_project_with_a_report_of_its_own_is_not_asked_for_another(job):
    (job.workspace / "pytest.ini").write_text("[pytest]\naddopts = --junitxml=own.xml")
    assert build_names_request(job, ProjectCommand(PYTEST)).report_path is None


def test_wrapper_without_the_folder_of_files_gets_no_path_into_it(job):
    job = replace(job, profile=replace(job.profile, wrapper=("sandbox",)))
    assert build_names_request(job, ProjectCommand(("make",))).report_path is None


def test_options_for_pytest_continue_those_of_the_command(job):
    command = ProjectCommand(("make",), variables=(("PYTEST_ADDOPTS", "-x"),))
    job = replace(job.prepare_for(command), added_options=build_names_request(job, command).added_options)
    assert job.build_environment(agent=False)["PYTEST_ADDOPTS"].startswith("-x --continue-on-collection-errors")


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["none", "cut", "huge", "folder", "link", "pipe"])
def test_only_a_whole_regular_file_is_a_report(job, fault):
    if fault in ("link", "pipe") and not hasattr(os, "mkfifo"):
        pytest.skip("needs links and pipes")
    request = build_names_request(job, ProjectCommand(PYTEST))
    path = request.report_path
    assert request.read_report() is None
    assert path != build_names_request(job, ProjectCommand(PYTEST)).report_path
    if fault == "folder":
        path.mkdir()
    elif fault == "pipe":
        os.mkfifo(path)
    elif fault == "link":
        (job.workspace / "green.xml").write_text(GREEN_REPORT)
        path.symlink_to(job.workspace / "green.xml")
    else:
        path.write_text(
            {"cut": GREEN_REPORT[:-1]}.get(fault, GREEN_REPORT) + " " * MAX_REPORT_BYTES * (fault == "huge")
        )
    assert request.read_report().has_names == (fault == "none")
    request.remove_report()


@pytest.mark.parametrize(
    ("folder", "arguments", "reported", "expected"),
    [("api", (), "api/test_a.py", "test_a.py"), ("", ("api",), "test_a.py", "api/test_a.py")],
)
def test_paths_start_at_the_commands_folder_wherever_pytest_has_its_settings(
    job, folder, arguments, reported, expected
):
    request = build_names_request(job, ProjectCommand((*PYTEST, *arguments), folder))
    module = reported.removesuffix(".py").replace("/", ".")
    request.report_path.write_text(
        f'<testsuite><testcase classname="{module}" name="b" file="{reported}"/></testsuite>'
    )
    assert request.read_report().passing == (f"{expected}::b",)


async def test_command_that_a_signal_ends_has_no_names(job):
    script = r"import os; os.write(1, b'1..1\nnot ok 1 - caf\xe9\n'); os._exit(137)"
    report = (await run_test_command(job, ProjectCommand(tuple(build_python_command(script))))).report
    assert (report.has_names, report.failing) == (False, ("café",))


def test_tests_get_the_persons_colours_and_encodings_and_agents_only_the_encodings(job):
    job = add_environment_variables(replace(job, environment={}), FORCE_COLOR="1", PYTHONUTF8="1", LC_TIME="fr_FR")
    names = {"FORCE_COLOR", "PYTHONUTF8", "LC_TIME", "NO_COLOR", "TERM", "PYTHONIOENCODING"}
    assert names & {*job.build_environment(agent=False)} == {"FORCE_COLOR", "PYTHONUTF8", "LC_TIME"}
    assert names & {*job.build_environment(agent=True)} == {"NO_COLOR", "TERM", "PYTHONUTF8", "PYTHONIOENCODING"}
    with_acp = replace(job, profile=replace(job.profile, acp=True))
    assert names & {*with_acp.build_environment(agent=True)} == {"NO_COLOR", "TERM", "PYTHONUTF8"}


@pytest.mark.parametrize("encoding", ["utf-8", "cp1252", "cp850"])
def test_output_is_read_in_each_code_page_of_a_french_windows(encoding):
    text = "Terminé, déjà très reçu. Échec du contrôle\xa0: «\xa0coût\xa0», où"
    assert decode_program_output(text.encode(encoding), ("cp1252", "cp850")) == text
