"""A report that any release has saved is read with its warnings, and keeps the marker of its comment."""

import json

import msgspec
import pytest

from bot.record.proof import CommitProof, UnpublishedChange, UnpublishedReason
from bot.runner.folder import Folder
from bot.runner.publishing.description import Report, render_report_marker
from bot.runner.publishing.saved_reports import SavedReport, locate_report, read_report, save_report
from bot.runner_api.runs import AttemptSpec

JOB = AttemptSpec(
    item="acme/api#1", repository="acme/api", number=1, title="", url="", language="en", attempt=2, repair_number=1
)
RELEASED_REPORT = {"profile": "claude", "summary": "Rounded.", "tests": ["make"], "broke_off": True}
RELEASED_MARKER = "<!-- ecos-run:agent 20e215a3ab7cfa04895c -->"
"""What the release ``ad2be073`` wrote for that report."""


def read_released_report(folder, **fields):
    path = folder / "report"
    saved = {"job": msgspec.to_builtins(JOB), "commit": "head", "report": RELEASED_REPORT | fields, "issue_text": ""}
    path.write_text(json.dumps(saved), "utf-8")
    return read_report(path).report


@pytest.mark.parametrize("fields", [{}, {"commit": "head", "proof": {"broke_off": True}}])
def test_report_of_a_release_keeps_its_warning_and_its_marker(tmp_path, fields):
    report = read_released_report(tmp_path, **fields)

    assert (report.commit, report.proof) == ("head", CommitProof(broke_off=True))
    assert render_report_marker(JOB, report) == RELEASED_MARKER


def test_lists_beside_the_proof_of_a_release_become_unpublished_changes(tmp_path):
    report = read_released_report(tmp_path, broke_off=False, ignored=["a.log"], undone_edits=["../web/a"])

    ignored = UnpublishedChange("a.log", UnpublishedReason.IGNORED)
    undone = UnpublishedChange("../web/a", UnpublishedReason.OTHER_REPOSITORY)
    assert report.proof == CommitProof(unpublished=(ignored, undone))


def test_saved_report_is_read_whole(tmp_path):
    folder = Folder(tmp_path)
    (tmp_path / "issues").mkdir()
    report = Report(profile="claude", tests=["make"], stand_ins=[], commit="head", proof=CommitProof(broke_off=True))

    save_report(folder, SavedReport(JOB, "head", report, "The issue."))

    assert read_report(locate_report(folder, JOB.item, JOB.repair_number)) == SavedReport(
        JOB, "head", report, "The issue."
    )
