"""Presents pushed work to people: its commit message, and its pull request."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from msgspec.structs import replace

from bot.errors import Outage
from bot.features.claims.runs.arguments import MOST_TESTS, SUMMARY_SIZE, TEST_SIZE, Delivered, Job
from bot.runner.comments import comment_once
from bot.runner.description import (
    Report,
    add_section,
    write_comment,
    write_description,
    write_joint_opening,
    write_joint_title,
    write_mark,
    write_subject,
    write_title,
)
from bot.runner.git.workspace import Workspace
from bot.runner.parts import Parts
from bot.runner.prompt import Entry
from bot.runner.pulls import PullRequest
from bot.system.terminal import join
from bot.text.hidden import without_invisible
from bot.text.secrets import Secrets
from bot.vocabulary import IssueRef

_EDITS = 3
"""How often a section is added again, while others replace the description."""


@dataclass(frozen=True, slots=True)
class Evidence:
    """What the attempt knows about the work that it pushed."""

    broke_off: bool = False
    ignored: tuple[str, ...] = ()
    """New source files that git ignores."""
    template: str = ""
    """The repository's template for pull requests."""


def forget_summary(parts: Parts, job: Job) -> None:
    """Remove what an earlier agent said about its work. Call it before each agent starts."""
    parts.find_summary(job).begin_turn(job.turn)


def write_commit_message(parts: Parts, job: Job) -> str:
    return write_subject(_mask_title(parts, job))


async def deliver(
    parts: Parts, job: Job, workspace: Workspace, context: Entry, evidence: Evidence
) -> PullRequest:
    """Open the pull request of a pushed branch, or comment on the one it has. Raises Outage, and may be repeated.

    Nothing in a description is written again, since a person may have edited it.
    """
    secrets = parts.secrets(job)
    report = _build_report(parts, job, workspace, evidence)
    issue = _mask_text(secrets, context.get("text") or "")
    template = _mask_text(secrets, evidence.template)
    if job.joint and not job.turn:
        joint = replace(job.joint, title=_mask_text(secrets, job.joint.title))
        opening = write_joint_opening(job, joint, template)
        extend = partial(add_section, job=_mask_title(parts, job), report=report, issue=issue)
        title = write_joint_title(job, joint)
        pull = await parts.pulls.open(workspace.ref, workspace.branch, title, extend(opening))
        if not pull.created:
            await _extend_description(parts, IssueRef(workspace.ref.repo, pull.number), extend)
        return pull
    body = write_description(job, report, issue, template)
    title = write_title(_mask_title(parts, job))
    pull = await parts.pulls.open(workspace.ref, workspace.branch, title, body)
    has_news = report.summary or report.broke_off or report.ignored
    if has_news and not pull.created:
        ref = IssueRef(workspace.ref.repo, pull.number)
        await comment_once(
            parts.pulls.github, ref, write_comment(job, report), write_mark(job, report)
        )
    return pull


async def _extend_description(parts: Parts, pull: IssueRef, extend: Callable[[str], str]) -> None:
    """Edit the description until it stays so. GitHub has no edit that fails if another came first."""
    for _ in range(_EDITS):
        description = await parts.pulls.read_description(pull)
        extended = extend(description)
        if extended == description:
            return
        await parts.pulls.write_description(pull, extended)
    raise Outage(f"the description of {pull} changes on GitHub all the time")


def describe_delivery(parts: Parts, job: Job, workspace: Workspace) -> Delivered:
    """Return what the bot keeps of a push for the review."""
    report = _build_report(parts, job, workspace, Evidence())
    return Delivered(
        branch=workspace.branch,
        commit=workspace.published_commit,
        summary=report.summary[:SUMMARY_SIZE],
        tests=tuple(command[:TEST_SIZE] for command in report.tests[:MOST_TESTS]),
    )


def clean_text(parts: Parts, job: Job, workspace: Workspace, text: str) -> str:
    """Mask secrets, and shorten the paths of this machine."""
    home = parts.environment.get("USERPROFILE") or parts.environment.get("HOME", "")
    relative = _shorten_paths(_mask_text(parts.secrets(job), text), workspace.path, ".")
    return _shorten_paths(relative, Path(home), "~")


def _build_report(parts: Parts, job: Job, workspace: Workspace, evidence: Evidence) -> Report:
    clean = partial(clean_text, parts, job, workspace)
    # Each word is masked apart, since quoting it for a shell can change a secret.
    commands = [[*map(clean, words)] for words in parts.profile.test_for(job.repository)]
    return Report(
        profile=parts.profile.name,
        summary=clean(parts.find_summary(job).read_text(job.turn)),
        tests=[*map(join, commands)],
        ignored=[*map(clean, evidence.ignored)],
        broke_off=evidence.broke_off,
    )


def _shorten_paths(text: str, folder: Path, short: str) -> str:
    """Replace a folder of this machine, which may have the user's name, wherever it begins a path."""
    if not folder.name:
        return text
    spellings = "|".join(map(re.escape, (str(folder), folder.as_posix())))
    return re.sub(rf"(?<![\w.])(?:{spellings})(?![\w-])", short, text)


def _mask_title(parts: Parts, job: Job) -> Job:
    return replace(job, title=_mask_text(parts.secrets(job), job.title))


def _mask_text(secrets: Secrets, text: str) -> str:
    """Mask secrets. Do it before a text is cut or disarmed: afterwards they would not be recognised."""
    return secrets.mask(without_invisible(text))
