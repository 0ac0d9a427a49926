"""Decides whether a runner may take a job. No other code decides that. Pure."""

from bot.orchestrator.jobs.job import CodeOrigin, Job, Taker
from bot.record.merge_tests import find_pattern
from bot.state.feature_tables.job_waits import JobObstacle


def is_own_job(job: Job, taker: Taker) -> bool:
    """Return whether ``job`` belongs to the agent of ``taker``, so that it needs no grant."""
    return taker.agent in job.owners and (taker.is_operators or not job.needs_grant)


def find_missing_right(job: Job, taker: Taker) -> JobObstacle | None:
    """Return what the token of ``taker`` lacks for ``job``. The operator can take that away while the job runs."""
    is_own = is_own_job(job, taker)
    if not (is_own or taker.takes_all_jobs):
        return JobObstacle.NOT_GRANTED
    return None if (job.own_repos if is_own else job.repos) <= taker.works else JobObstacle.REPOSITORIES


def find_job_obstacle(job: Job, taker: Taker) -> JobObstacle | None:
    """Return why ``taker`` may not take ``job``, or None if it may."""
    if not _is_there_for(job, taker):
        return JobObstacle.NO_RUNNER
    if missing_right := find_missing_right(job, taker):
        return missing_right
    has_wrapper = taker.reviewer.has_wrapper if job.is_review and taker.reviewer else taker.has_wrapper
    if not (has_wrapper or all(_may_run_unwrapped(origin, job, taker) for origin in job.code)):
        return JobObstacle.WRAPPER
    if not _has_tested_commands(job, taker):
        return JobObstacle.COMMANDS
    return JobObstacle.NOT_ALLOWED if taker.list_unallowed(job.requests) else None


def _is_there_for(job: Job, taker: Taker) -> bool:
    if job.kind not in taker.kinds or (taker.only and job.subject not in taker.only):
        return False
    if job.is_review and (taker.reviewer is None or taker.plan not in (None, job.item)):
        return False
    if taker.agent in job.owners:
        return True
    # A script may lack the wrapper in which the job's owner would run a person's code.
    needs_same_profile = job.is_personal or (taker.is_script and job.item is not None and bool(job.owners))
    return not job.needs_owner and (not needs_same_profile or taker.profile in job.owners)


def _may_run_unwrapped(origin: CodeOrigin, job: Job, taker: Taker) -> bool:
    if origin.profile == taker.agent:
        # The author's own profile says which reviewer reads its work, and has shown it each commit already.
        return not origin.was_wrapped or (job.is_review and taker.has_wrapper)
    # Otherwise a token could have its code run on the operator's machine, by saying that it needs no wrapper.
    return origin.was_wrapped is False and not (origin.is_remote and taker.is_operators)


def _has_tested_commands(job: Job, taker: Taker) -> bool:
    """Return whether ``taker`` has the commands that tested the work, or those that a person has put in their place."""
    tested = job.commands
    if tested is None or taker.patterns is None:
        return True
    if taker.agent in job.owners and (taker.is_operators or taker.runner in tested.runners or not tested.digest):
        return True
    return bool(tested.digest) and find_pattern(taker.patterns, tested.repository).commands_digest == tested.digest
