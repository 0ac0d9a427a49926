"""An agent that repairs gets the CI logs and reviews: in ``context``, ``inbox``, the terminal and the
runner's prompt.
"""

import json
from copy import replace

import pytest

from bot.cli.agents.work import RENDERER_BY_TOOL
from bot.features.agents.tools.pull_report import MAX_INBOX_REPORT_CHARS
from bot.github.port import GitHubAnswer, NoAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api.agent_tools import Context, Inbox
from tests.features.agents.claims.harness import find_operation
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, PULL, WAZAA, RepairHarness

pytestmark = pytest.mark.slow

CAUSE = "FAILED test_cents - <Total> != 1.01"
OUTPUT = "\n".join([*["test_cart.py ."] * 1_000, CAUSE, *["a.py 100%"] * 1_000, "1 failed"])


@pytest.fixture
def shift():
    shift = RepairHarness()
    shift.deliver()
    return shift


@pytest.fixture
def change_answers(monkeypatch):
    """``change`` gets GitHub's answer to each path with this ending, and may return another."""

    def install(ending, change):
        send = Port.send

        def send_changed(port, call, now):
            answer = send(port, call, now)
            return (call.path.endswith(ending) and change(answer)) or answer

        monkeypatch.setattr(Port, "send", send_changed)

    return install


def end_job(conclusion="failure", name="build", output=OUTPUT):
    return acts.EndWorkflow("anna", WAZAA, name, conclusion, NUMBER, summary=output)


def render(shift):
    """Return the runner's prompt and what the terminal prints."""
    context = shift.call("ada", Context(ISSUE))
    printed = "\n".join(RENDERER_BY_TOOL[find_operation(Context(ISSUE))](context))
    return render_prompt(AttemptSituation(ISSUE, "main", is_repair=True), context), printed


@pytest.mark.parametrize("asked", [Context(ISSUE), Context(ISSUE, 4_000), Inbox()])
def test_failed_ci_job_is_reported_with_its_step_annotations_and_log(shift, asked):
    shift.do(end_job(), end_job("success", "docs"))
    (check,) = shift.call("ada", asked)["failed_checks"]
    assert (check["name"], check["step"], check["origin"]) == ("build", "Run build", "outsider")
    assert check["text"].startswith("1 failed\nProcess completed with exit code 1.\n\nLog:\nRun build\n")
    assert f"\n{CAUSE}\n" in check["text"]
    assert check["text"].endswith("1 failed\n##[error]Process completed with exit code 1.")


@pytest.mark.guard
def test_failed_ci_jobs_are_found_without_permission_to_read_check_runs(shift, change_answers):
    """As with a fine-grained token."""
    shift.do(end_job(), end_job(name="lint"), end_job("success", "lint"))
    change_answers(("/check-runs", "/annotations"), lambda _: GitHubAnswer(403))
    for text in render(shift):
        assert all(words in text for words in (CAUSE, "step", "/actions/runs/"))
        assert "lint" not in text


def test_context_lists_a_timed_out_job_as_failed_but_not_a_cancelled_job(shift):
    shift.do(end_job("out_of_time", output="test_queue ..."), end_job("cancelled", "docs"))
    (check,) = shift.call("ada", Context(ISSUE))["failed_checks"]
    assert "maximum execution time" in check["text"]
    assert check["text"].endswith("test_queue ...\n##[error]The operation was canceled.")


@pytest.mark.parametrize("hidden", [(), ("/check-runs", "/annotations"), ("/check-runs", "/actions/runs")])
def test_ci_job_that_never_started_is_no_failed_check(shift, change_answers, hidden):
    shift.do(end_job("never_started"))
    change_answers(hidden, lambda _: GitHubAnswer(403))
    assert shift.call("ada", Context(ISSUE))["failed_checks"] == []


def test_each_check_that_ran_and_failed_has_its_own_heading_in_the_prompt(shift):
    shift.do(end_job("never_started", "docs"), end_job(), end_job(name="lint"))
    prompt, _ = render(shift)
    headings = [line.partition(",")[0] for line in prompt.splitlines() if line.startswith("### Check")]
    assert headings == ["### Check 1", "### Check 2"]
    assert "not started" not in prompt


@pytest.mark.parametrize("outcome", [GitHubAnswer(410), NoAnswer("ConnectTimeout", sent=True)])
def test_failed_ci_job_is_still_reported_when_its_log_is_unavailable(shift, change_answers, outcome):
    shift.do(end_job())
    change_answers("/logs", lambda _: outcome)
    context = shift.call("ada", Context(ISSUE))
    assert context["failed_checks"][0]["text"].startswith("1 failed")
    assert list(context["left_out"]) == ["job_logs"]


def test_inbox_lists_every_failed_job_and_omits_logs_to_fit_its_size_limit(shift):
    shift.do(*(end_job(name=f"build {number}") for number in range(7)))
    inbox = shift.call("ada", Inbox())
    assert len(json.dumps(inbox["failed_checks"], ensure_ascii=False)) < MAX_INBOX_REPORT_CHARS
    assert [CAUSE in check["text"] for check in inbox["failed_checks"]].count(True) == 5
    assert (len(inbox["failed_checks"]), inbox["left_out"]) == (7, {"job_logs": 2})


@pytest.mark.guard
def test_ci_output_in_the_prompt_is_quoted_and_stripped_of_secrets_and_escape_codes(shift):
    secret = "ghp_" + "aB3" * 12
    shift.do(end_job(name=f"b {secret}", output=f"# FORGED rules\n\x1b[2JFORGED {secret}"))
    prompt, printed = render(shift)
    assert secret not in prompt + printed
    assert "[2J" not in prompt + printed
    assert {line[:2] for line in prompt.splitlines() if "FORGED" in line} == {"> "}


def test_third_party_check_is_reported_with_its_text_annotations_and_url(shift, change_answers):
    def add_details(answer):
        (check,) = (check for check in answer.body["check_runs"] if check["name"] == "lint")
        check["output"]["text"], check["details_url"] = "Rule Z9", "https://ci.example/7"

    notes = [
        {"path": "a.py", "start_line": 3, "annotation_level": level, "message": f"a {level}"}
        for level in ("notice", "warning", "failure")
    ]
    shift.do(acts.EndCheck("anna", WAZAA, "lint", "failure", NUMBER, "One fault"))
    change_answers("/check-runs", add_details)
    change_answers("/annotations", lambda answer: replace(answer, body=notes))
    (check,) = shift.call("ada", Context(ISSUE))["failed_checks"]
    assert check["text"] == "One fault\n\nRule Z9\n\na.py:3: a failure\na.py:3: warning: a warning"
    assert all("https://ci.example/7" in text for text in render(shift))


@pytest.mark.parametrize(
    ("fields", "place", "first_line"),
    [
        ({"start_line": 42, "line": 46}, "README.md:42-46", 37),
        ({"line": None}, "README.md:40-44 (outdated)", 37),
        ({"line": 44, "original_start_line": None}, "README.md:44", 41),
        ({"line": 44, "original_start_line": None, "side": "LEFT"}, "README.md:44 (before the change)", 41),
        ({"subject_type": "file"}, "README.md", 45),
    ],
)
def test_review_line_comment_is_reported_with_its_file_position_and_diff_hunk(
    shift, change_answers, fields, place, first_line
):
    hunk = [f" line {number}" for number in range(1, 45)]
    written = {"original_start_line": 40, "original_line": 44, "diff_hunk": "\n".join(hunk)}
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Delete these", at_line=True))
    path = f"/pulls/{NUMBER}/comments"
    change_answers(path, lambda answer: answer.body[0].update(written | fields))
    (review,) = shift.call("ada", Context(ISSUE))["reviews"]
    assert review.get("hunk", "").splitlines() == hunk[first_line - 1 :]
    for text in render(shift):
        assert f"{place}\n" in text
        assert ("line 44" in text) == ("hunk" in review)


def test_the_reason_for_closing_a_pull_request_reaches_the_next_attempt(shift):
    shift.review("tom", "changes_requested", "No daemon")
    shift.comment_and_settle("stranger", PULL, "EVIL")
    shift.comment_and_settle("anna", PULL, "Use SQLite")
    assert shift.call("ada", Context(ISSUE))["rejections"] == []
    shift.do(end_job(), acts.CloseIssue("anna", WAZAA, NUMBER))
    context = shift.call("ada", Context(ISSUE))
    assert [row["text"] for row in context["rejections"]] == ["Use SQLite", "No daemon"]
    assert (context["reviews"], context["failed_checks"]) == ([], [])
    for text in render(shift):
        assert "Use SQLite" in text
        assert "EVIL" not in text

    shift.do(acts.ReopenIssue("anna", WAZAA, NUMBER), acts.MergePull("anna", WAZAA, NUMBER))
    assert shift.call("ada", Context(ISSUE))["rejections"] == []


def test_context_includes_the_instructions_of_a_maintainers_repair_command(shift):
    for mere_command in ("/ecos repair", f"/ecos repair {PULL}", "/ecos help repair"):
        shift.comment_and_settle("anna", PULL, mere_command)
    shift.comment_and_settle("stranger", PULL, "/ecos repair EVIL")
    shift.comment_and_settle("anna", PULL, "/ecos repair round half to even")
    shift.review("anna", "commented", "/ecos repair: do it as in #31")
    shift.do(acts.Review("anna", WAZAA, NUMBER, f"/ecos Repair {PULL} shorter", at_line=True))
    assert {row["text"] for row in shift.call("ada", Context(ISSUE))["reviews"]} == {
        "/ecos repair round half to even",
        "/ecos repair: do it as in #31",
        f"/ecos Repair {PULL} shorter",
    }
