"""Decides whether a workflow run is red since GitHub never started its jobs. No other code decides that.

Such a job has no steps, and only its annotations give the cause: billing, a locked account, or a lack of runners.
"""

from collections.abc import Awaitable, Callable, Sequence

from bot.github import ci
from bot.github.changes import ListEndpoint
from bot.state.check_judge import MAX_REASON_LENGTH, clean_check_name

_WORDS_OF_REFUSALS = ("job was not started", "job was not acquired", "while awaiting a runner")
FetchAnnotations = Callable[[ListEndpoint[ci.CheckAnnotation]], Awaitable[list[ci.CheckAnnotation] | None]]


async def fetch_why_unstarted(jobs: Sequence[ci.WorkflowJob], fetch_annotations: FetchAnnotations) -> str | None:
    """Fetch why the red run with ``jobs`` never started, or return None if it did. Raises Outage.

    The reason is empty if ecos may not read it, as with a fine-grained token.
    """
    jobs = [job for job in jobs if not ci.is_own_job(job.name)]
    failed = [job for job in jobs if ci.IS_FAILURE_BY_CONCLUSION.get(job.conclusion or "")]
    # A failed job cancels the rest of its matrix. Those jobs count only if no job failed.
    red = failed or [job for job in jobs if job.conclusion == ci.CANCELLED]
    if not red or any(job.steps for job in red):
        return None
    annotations = await fetch_annotations(ci.build_annotations_endpoint(red[0].id)) or ()
    errors = [annotation.message or "" for annotation in annotations if annotation.annotation_level == "failure"]
    refusals = [error for error in errors if any(words in error for words in _WORDS_OF_REFUSALS)]
    if not (failed or refusals):  # Somebody or a newer run has cancelled it in the queue.
        return None
    return clean_check_name(next(iter(refusals or errors), ""), MAX_REASON_LENGTH)
