"""Presents pushed work to people: its commit message, and its pull request."""

from dataclasses import dataclass

from bot.features.claims.runs.arguments import Job
from bot.runner.description import body_of, title_of
from bot.runner.git.workspace import Workspace
from bot.runner.parts import Parts
from bot.runner.prompt import Entry
from bot.runner.pulls import PullRequest
from bot.system.files import remove_file


@dataclass(frozen=True, slots=True)
class Evidence:
    """What the attempt knows about the work that it pushed."""

    broke_off: bool = False
    ignored: tuple[str, ...] = ()
    """New source files that git ignores."""
    template: str = ""
    """The repository's template for pull requests."""


def forget_summary(parts: Parts, job: Job) -> None:
    """Remove what an earlier agent said about its work."""
    remove_file(parts.folder.issue(job.item).scratch / "files" / "summary.md")


def write_commit_message(parts: Parts, job: Job) -> str:
    return title_of(job)


async def deliver(
    parts: Parts, job: Job, workspace: Workspace, context: Entry, evidence: Evidence
) -> PullRequest:
    """Open the pull request for a pushed branch. Raises Outage, and may be repeated."""
    body = body_of(job, parts.profile.name, tested=bool(parts.profile.test_for(job.repository)))
    return await parts.pulls.open(workspace.ref, workspace.branch, title_of(job), body)
