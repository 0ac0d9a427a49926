"""Keeps the report of each push on disk, so that it can be written on GitHub after its attempt has ended."""

import time
from contextlib import closing, suppress
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import msgspec

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, RepoName
from bot.findings.kinds import Verdict
from bot.record.plain import to_plain_json
from bot.runner.folder import Folder
from bot.runner.github.comments import post_comment_once
from bot.runner.github.description_edits import edit_description
from bot.runner.older_files import complete_proof
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import (
    Report,
    find_changed_verdicts,
    is_worth_comment,
    render_report_marker,
    render_update_comment,
    renew_description,
    update_verdicts,
)
from bot.runner_api.runs import AttemptSpec
from bot.system.files import remove_file

MAX_PUSH_SECONDS = 600
"""A commit that GitHub still lacks this long after its report was saved will not arrive."""


@dataclass(frozen=True, slots=True)
class SavedReport:
    """What people are to be told about ``commit``. It contains no secrets."""

    job: AttemptSpec
    commit: str
    report: Report
    issue_text: str


def locate_report(folder: Folder, item: str, repair_number: int) -> Path:
    return folder.get_issue_files(item).get_report_path(repair_number)


def save_report(folder: Folder, saved: SavedReport) -> None:
    locate_report(folder, saved.job.item, saved.job.repair_number).write_bytes(to_plain_json(saved))


def read_report(path: Path) -> SavedReport | None:
    """Return the report at ``path``, or ``None`` if the file is missing or damaged."""
    with suppress(OSError, msgspec.DecodeError):
        content = path.read_bytes()
        saved = msgspec.json.decode(content, type=SavedReport)
        # Earlier releases kept the commit only beside the report.
        report = replace(saved.report, commit=saved.commit, proof=complete_proof(saved.report.proof, content))
        return replace(saved, report=report)
    return None


async def post_report(
    parts: RunnerParts, spec: AttemptSpec, report: Report, pull: IssueRef, *, is_newest: bool = True
) -> None:
    """Post ``report`` as a comment on ``pull`` unless it is there, and remove its file. Raises Outage.

    The newest commit also renews a runner's description. An older one can only add a doubt to the verdicts there.
    """
    results = {verdict.result for verdict in find_changed_verdicts(spec, report).values()}
    if not spec.is_persons_pull and (is_newest or results == {Verdict.WORTH_A_LOOK}):
        update = renew_description if is_newest else update_verdicts
        await edit_description(parts.pulls, pull, partial(update, spec, report))
    if is_worth_comment(spec, report):
        comment = render_update_comment(spec, report)
        await post_comment_once(parts.pulls.github, pull, comment, render_report_marker(spec, report))
    remove_file(locate_report(parts.folder, spec.item, spec.repair_number))


async def post_overdue_reports(parts: RunnerParts) -> None:
    """Post the reports of the repairs that were pushed, but whose attempt did not get as far as its comment."""
    for path in parts.folder.list_repair_reports():
        saved = read_report(path)
        # The attempt has reported its failure, and the next call tries again.
        with suppress(Outage, OSError):
            if saved and (lock := parts.folder.get_issue_files(saved.job.item).try_lock()):
                with closing(lock):
                    await _post_if_pushed(parts, saved, time.time() - path.stat().st_mtime)


async def _post_if_pushed(parts: RunnerParts, saved: SavedReport, age_seconds: float) -> None:
    spec = saved.job
    pull = IssueRef(RepoName(*spec.repository.split("/")), spec.pull_request or 0)
    if await parts.pulls.contains_commit(pull, saved.commit):
        is_newest = await parts.pulls.has_head(pull, saved.commit)
        await post_report(parts, spec, saved.report, pull, is_newest=is_newest)
    elif age_seconds > MAX_PUSH_SECONDS:
        remove_file(locate_report(parts.folder, spec.item, spec.repair_number))
