"""Checks what ecos reads from real answers about workflow runs, check runs and commit statuses."""

from bot.basics.vocabulary import RepoId
from bot.features.pulls.merging.checks.ci_results import fetch_ci_results
from bot.features.upkeep.polling.ci_results import PolledCommit, _build_result_webhook
from bot.github import ci
from bot.github.evidence.failures import fetch_failures
from bot.github.writes.commit_status import CommitStatus, write_commit_status
from tests.conformance.answers.item_checks import translate_polled

COMMIT = "a" * 40
FAILURES = ("failure", "error", "timed_out", "startup_failure")
OUTCOMES = {
    **dict.fromkeys(FAILURES, "failed"),
    **dict.fromkeys(("success", "neutral"), "passed"),
    **dict.fromkeys(("action_required", "cancelled"), "unfinished"),
    **dict.fromkeys(("pending", None), "running"),
}


def _check_polling(recording, endpoint):
    """Assert that polling loses no entry of the list, and logs each pass and each failure as such."""
    entries = endpoint.parse_page(recording.answer)
    assert [entry.json for entry in entries] == recording.body[endpoint.within]
    for entry in entries:
        webhook = _build_result_webhook(entry, recording.answer, PolledCommit(RepoId(1), ""), "main")
        polled = translate_polled(webhook.event, webhook.payload)
        end = entry.json.get("conclusion") or entry.json.get("state")
        is_job = entry.json.get("app", {}).get("slug") == "github-actions"
        if end in ("success", *FAILURES) and not is_job:
            assert polled.run.failed == (end in FAILURES)


async def _check_results(recording, expected):
    """Assert that a merge sees the ``expected`` pairs of name and end, and a repair those that failed."""
    results = await fetch_ci_results(COMMIT, recording.build_merge_client())
    outcomes = {(name, OUTCOMES[end]) for name, end in expected}
    assert {(result.name, result.outcome) for result in results.checks} == outcomes
    failures = await fetch_failures(recording.build_feedback_reader(), COMMIT, ())
    failed = {name for name, end in expected if end in FAILURES}
    assert {failure.name or "" for failure in failures} == failed


async def check_workflow_runs(recording):
    _check_polling(recording, ci.COMPLETED_WORKFLOW_RUNS)
    oldest_first = reversed(recording.body["workflow_runs"])
    newest = {(row["workflow_id"], row["event"]): row for row in oldest_first}
    await _check_results(recording, {(row.get("name", ""), row["conclusion"]) for row in newest.values()})


async def check_check_runs(recording):
    _check_polling(recording, ci.build_check_runs_endpoint(COMMIT))
    rows = recording.body["check_runs"]
    await _check_results(recording, {(row["name"], row["conclusion"]) for row in rows})


async def check_statuses(recording):
    _check_polling(recording, ci.build_statuses_endpoint(COMMIT))
    rows = recording.body["statuses"]
    await _check_results(recording, {(row["context"], row["state"]) for row in rows})


async def check_jobs(recording):
    jobs = await recording.build_merge_client().fetch_list(ci.build_jobs_endpoint(1))
    for job, row in zip(jobs, recording.body["jobs"], strict=True):
        assert (job.failed_step is not None) == (row["conclusion"] in FAILURES)


async def check_new_status(recording):
    status = CommitStatus.build("ecos", "Ready", "", fails=False)
    result = await write_commit_status(recording.build_write_task(), COMMIT, status)
    assert result.body == recording.body["id"]
