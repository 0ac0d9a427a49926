"""Which red workflow runs never started, and why."""

import asyncio

import pytest

from bot.features.pulls.ci.job_starts import fetch_why_unstarted
from bot.github import ci
from bot.github.objects import parse_shape

LOCKED = "The job was not started because your account is locked due to a billing issue."
NO_RUNNER = "The job was not acquired by Runner of type hosted even after multiple attempts"
STEPS = [{"name": "Test", "conclusion": "failure"}]
RUNS = {
    "locked account": ([("failure", [])], [LOCKED], LOCKED),
    "steps are null": ([("failure", None)], [LOCKED], LOCKED),
    "cancelled by GitHub": ([("cancelled", None)], ["Something else", LOCKED], LOCKED),
    "lack of runners": ([("success", STEPS), ("cancelled", [])], [NO_RUNNER], NO_RUNNER),
    "annotations are hidden": ([("failure", []), ("skipped", [])], None, ""),
    "reason with markup": ([("failure", [])], ["a `b`\n\x1b[0m"], "a 'b' [0m"),
    "cancelled in the queue by a person": ([("cancelled", [])], ["The run was canceled by @anna."], None),
    "another job really fails": ([("failure", []), ("failure", STEPS)], [LOCKED], None),
    "no job": ([], [], None),
}


@pytest.mark.parametrize(("jobs", "errors", "reason"), RUNS.values(), ids=list(RUNS))
def test_run_never_started_if_its_red_jobs_have_no_steps(jobs, errors, reason):
    async def fetch_annotations(_):
        return errors and [
            ci.CheckAnnotation("A notice", "notice"),
            *(ci.CheckAnnotation(e, "failure") for e in errors),
        ]

    shown = [{"id": 1, "conclusion": conclusion, "steps": steps} for conclusion, steps in jobs]
    parsed = parse_shape(shown, list[ci.WorkflowJob], "jobs")
    assert asyncio.run(fetch_why_unstarted(parsed, fetch_annotations)) == reason
