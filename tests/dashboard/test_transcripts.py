"""The transcript of an issue, from a runner's calls to its page. In WAZAA, anna is admin and tom may triage."""

import os
from copy import replace

import pytest
from msgspec import structs

from bot.basics.vocabulary import DAY, Permission, Visibility
from bot.config.dashboard import AnonymousAccess
from bot.dashboard.runs.transcript import PAGE_BYTES
from bot.dashboard.web import Dashboard
from bot.features.agents.runs.service.reports import ReportStore
from bot.features.agents.runs.service.transcript_store import TranscriptLimits, TranscriptStore
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof
from bot.runner_api import runs
from bot.system.files import remove_tree
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts, sign_in_with_key
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness

pytestmark = pytest.mark.slow

FAILED = AgentAttemptEnding.TESTS_FAILED


class TranscriptHarness(RunHarness):
    def __init__(self, folder):
        super().__init__()
        self.reports.save_outputs_in(folder, 0)
        self.run_path = f"/runs/gerivdb/{self.issue.replace('#', '/')}"
        self.path = f"{self.run_path}/transcript"

    def write(self, job, *texts, **more):
        """Send ``texts`` as the whole transcript of ``job``, each of them twice."""
        for number, text in enumerate(texts):
            chunk = runs.AppendTranscript(
                PROFILE, job.item, job.token, "a", number, text, is_last=number == len(texts) - 1
            )
            chunk = structs.replace(chunk, **more)
            is_taken = self.ask(chunk) and self.ask(chunk)
        return is_taken


@pytest.mark.guard
def test_transcript_has_each_attempt_once_as_masked_text_until_its_issue_is_deleted(tmp_path):
    harness = TranscriptHarness(tmp_path)
    anna = Visitor(harness, "anna")
    for texts in (["<b>first</b>\x1b[2J ghp_q7Zr", "q7Zr" * 8 + "\n"], ["second\n"]):
        harness.write(job := harness.job(), *texts)
        harness.end(job, FAILED)
    harness.ask(runs.Enroll("other"))
    assert not harness.write(job, "forged\n", profile="other", stream="b")

    assert [(row["text"], row["completeness"]) for row in anna.json(harness.path)["sections"]] == [
        ("<b>first</b><U+001B>[2J ***\n", "whole"),
        ("second\n", "whole"),
    ]
    assert "&lt;b&gt;first" in anna.html(harness.path)

    harness.act(acts.DeleteIssue("anna", WAZAA, job.number))
    harness.settle()
    assert [*tmp_path.rglob("*.log")] == []


def test_output_that_cannot_be_saved_is_shown_until_it_is_erased(tmp_path):
    (tmp_path / "file").touch()
    harness = TranscriptHarness(tmp_path / "file" / "output")
    issue = harness.get_item_id(harness.issue)
    harness.end(harness.job(), FAILED, output="last words")
    report = harness.reports.get(issue)
    assert "last words" in Visitor(harness, "anna").html(harness.run_path)

    harness.act(acts.DeleteIssue("anna", WAZAA, issue.number))
    harness.settle()
    harness.reports.put(report)  # A runner repeats its report.
    assert harness.reports.read_output(issue) == ""


def test_output_is_withheld_from_a_writer_who_cannot_read_a_private_dependency(tmp_path):
    harness = TranscriptHarness(tmp_path)
    snapshots = (row.snapshot for row in harness.state.repositories.values())
    library = next(row for row in snapshots if row.visibility is Visibility.PRIVATE)
    for login, role in (("tom", Permission.NONE), ("rita", Permission.READ)):
        harness.act(acts.SetRole("anna", WAZAA, login, Permission.WRITE))
        harness.act(acts.SetRole("anna", library.name, login, role))
    job = harness.job()
    harness.write(job, "quoted_code\n", sources=(library.id,))
    assert Visitor(harness, "tom").get(harness.path).status_code == 403
    work = runs.PushedWork(
        branch="b", commit="a" * 40, proof=CommitProof(test_output="quoted_code"), sources=(library.id,)
    )
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, delivered=work, output="quoted_code")
    harness.act(harness.build_open_pull_act(job))
    harness.settle()
    review = f"/review/gerivdb/{harness.plan.replace('#', '/')}"
    everything = Dashboard(replace(SETTINGS, open=AnonymousAccess.EVERYTHING), build_dashboard_parts(harness), b"key")

    for visitor, may_read in (
        (sign_in_with_key(harness), True),
        (Visitor(harness, "rita"), True),
        (Visitor(harness, "tom"), False),
        (Visitor(harness, None, everything), False),
    ):
        for path in (harness.path, harness.run_path, review):
            for suffix in ("", ".json"):
                assert ("quoted_code" in visitor.get(path + suffix).text) == may_read, path
        assert (harness.path in visitor.html(review)) == may_read
    remove_tree(tmp_path / "transcripts")
    assert "quoted_code" not in Visitor(harness, "tom").html(review)


@pytest.mark.long
def test_pages_of_a_long_transcript_have_each_line_once(tmp_path):
    harness = TranscriptHarness(tmp_path)
    chunks = [f"{number} {'é' * 9_999}\n" for number in range(24)]
    for texts in (chunks[:13], chunks[13:]):
        harness.write(job := harness.job(), *texts)
        harness.end(job, FAILED)
    anna = Visitor(harness, "anna")

    pages = [
        "".join(row["text"] or "" for row in anna.json(f"{harness.path}?page={page}")["sections"]) for page in (1, 2, 3)
    ]

    assert "".join(pages) == "".join(chunks)
    assert max(len(page.encode()) for page in pages) < PAGE_BYTES * 1.2
    assert 'rel="next" href="?page=3"' in anna.html(f"{harness.path}?page=2")


@pytest.mark.long
def test_page_names_what_was_removed_cut_or_lost(tmp_path):
    harness = TranscriptHarness(tmp_path)
    store = TranscriptStore(tmp_path, TranscriptLimits(attempt_bytes=100, total_bytes=200))
    harness.reports.transcripts = store
    for texts, more in ((["a" * 100], {}), (["b" * 100, "c"], {}), (["d"], {"number": 3})):
        harness.wait(1_000)
        harness.write(job := harness.job(), *texts, **more)
        harness.end(job, FAILED)
    anna = Visitor(harness, "anna")

    for words in ("these attempts: 1.", "its end is missing", "may be missing", "ecos run logs"):
        assert words in anna.html(harness.path)
    store.prune(harness.log_calls.ports.now() + 31 * DAY)
    assert anna.json(harness.path)["missing_attempts"] == [1, 2, 3]


def test_deleted_comment_erases_only_the_transcripts_that_may_quote_it(tmp_path):
    harness = TranscriptHarness(tmp_path)
    harness.write(job := harness.job(), "before\n")
    harness.end(job, FAILED)
    harness.wait(120_000)
    comment = harness.act(acts.Comment("anna", WAZAA, job.number, "A password"))
    harness.settle()
    harness.write(job := harness.job(), "A password\n")
    harness.end(job, FAILED)
    harness.wait(120_000)
    harness.act(acts.EditComment("anna", comment.id, "Nothing"))
    harness.settle()
    harness.reports.save_outputs_in(tmp_path, 0)  # As after a restart.

    harness.act(acts.DeleteComment("anna", comment.id))
    harness.settle()

    assert [path.read_text() for path in tmp_path.rglob("text.log")] == ["before\n"]


@pytest.mark.parametrize("restarts", [False, pytest.param(True, marks=pytest.mark.long)])
def test_erased_output_that_cannot_be_deleted_is_hidden_at_once_and_deleted_later(tmp_path, monkeypatch, restarts):
    def refuse(*_arguments, **_options):
        raise PermissionError("The file is open in another process")

    harness = TranscriptHarness(tmp_path)
    job = harness.job()
    comment = harness.act(acts.Comment("anna", WAZAA, job.number, "A password"))
    harness.write(job, "A password\n")
    harness.end(job, FAILED, output="A password")
    harness.settle()
    assert len([*tmp_path.rglob("*.log")]) == 2

    with monkeypatch.context() as system:
        system.setattr(os, "unlink", refuse)
        system.setattr(os, "truncate", refuse)
        harness.act(acts.DeleteComment("anna", comment.id))
        harness.settle()
        reports = harness.reports
        if restarts:
            reports = ReportStore()
            reports.save_outputs_in(tmp_path, 0)
        assert reports.transcripts.list_transcripts(harness.get_item_id(harness.issue)) == []
        assert reports.read_output(harness.get_item_id(harness.issue)) == ""
    reports.on_entry_folded(None)

    assert not [path for path in tmp_path.rglob("*") if path.is_file()]
