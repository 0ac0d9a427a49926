"""Defines the job that renews the verdicts in a description."""

from bot.findings.judged_commit import JudgedCommit
from bot.runner_api.pull_job import PullJob


class VerdictJob(PullJob, frozen=True, kw_only=True):
    """The job to renew the verdicts on ``issues`` in a description, while ``head`` is the newest commit."""

    head: str
    issues: tuple[int, ...]
    judged_commits: tuple[JudgedCommit, ...]
    has_untested_commits: bool
    language: str
