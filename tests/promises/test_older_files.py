"""The files that a release left beside its ledger, and in the folder of its runner, are read without loss."""

import json
from pathlib import Path
from types import SimpleNamespace

import msgspec
import pytest

from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.config.folder import get_agent_output_path
from bot.dashboard.review import progress
from bot.dashboard.review.feedback import unsent
from bot.dashboard.review.store import NoteStore
from bot.features.agents.runs.service.reports import ReportStore
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.runner.agents.profiles import load_accepted_tests
from bot.runner.folder import Folder, ProfileSource
from bot.runner.git.record import read_record
from bot.runner.testing.memory import ResultFile
from bot.toolchains.project_command import ProjectCommand
from tests.promises.older_ledgers_harness import data as data
from tests.promises.older_ledgers_harness import find_losses

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("left", ["84d507c3-notes"])]

CORE, APP = RepoId(1000003), RepoId(1000004)
PLAN = IssueId(CORE, 1)
ISSUES = {"noor/app#1": IssueId(APP, 1), "noor/core#2": IssueId(CORE, 2), "noor/core#3": IssueId(CORE, 3)}
LEFT_AT = Instant(1798812703487)


def list_losses(file: Path, read: object) -> list[str]:
    """List what the JSON in ``file`` has, and the value that was ``read`` from it lacks."""
    return [*find_losses(json.loads(file.read_bytes()), json.loads(msgspec.json.encode(read)))]


def test_viewed_marks_and_unsent_remarks_of_a_release_are_read_whole(data):
    notes = NoteStore(SimpleNamespace(data_dir=data))
    viewer = SimpleNamespace(user=DASHBOARD_OPERATOR)

    for kind, folder in ((progress._PROGRESS, "progress"), (unsent._NOTE_KIND, "remarks")):
        (file,) = (data / "review-notes" / folder).iterdir()
        assert list_losses(file, notes.load(kind, viewer, PLAN)) == []


def test_transcripts_and_last_outputs_of_a_release_are_read_whole(data):
    reports = ReportStore()
    reports.save_outputs_in(get_agent_output_path(data), LEFT_AT)

    for issue in ISSUES.values():
        (transcript,) = reports.transcripts.list_transcripts(issue)
        text_file = reports.transcripts.get_text_path(transcript)
        assert list_losses(text_file.with_name("record.json"), transcript) == []
        assert "--- the agent finished" in text_file.read_text("utf-8")
        assert "--- the test command finished" in reports.read_output(issue)


def test_attempts_workspaces_and_name_of_a_released_runner_are_read_whole(data):
    folder = Folder(data.with_name("run"))

    assert folder.list_issues_with_logs() == [*ISSUES]
    assert folder.read_runner_name("claude")
    assert folder.read_profile_source("claude") == ProfileSource()
    for name, issue in ISSUES.items():
        files = folder.get_issue_files(name)
        record_file = folder.work_folder / f"{issue.repo}/{issue.number}.json"
        assert list_losses(files.scratch.with_suffix(".json"), files.read_saved_attempt()) == []
        # This version has no such list, and moves its entries into ``unpublished``.
        assert list_losses(record_file, read_record(record_file)) == [".undone_edits: [] became missing"]
        assert files.get_report_path(0).exists()


def test_passes_that_a_release_remembered_without_names_of_tests_are_run_again(data):
    markers = data.with_name("run").glob("work/*/passed/*")

    assert [ResultFile(marker).read() for marker in markers] == [None] * 3


def test_commands_that_were_accepted_with_a_release_stay_as_they_are(data):
    config = str(data.with_name("config"))
    accepted = load_accepted_tests({"XDG_CONFIG_HOME": config, "APPDATA": config})

    assert {name: (steps.setup, steps.test) for name, steps in accepted.items()} == {
        "noor/core": (None, (ProjectCommand(("make", "test")),)),
        "noor/app": ((ProjectCommand(("go", "mod", "download")),), (ProjectCommand(("go", "test", "./...")),)),
    }
