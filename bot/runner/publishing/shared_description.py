"""Keeps the description of a plan's pull request in step with its branch, which says what has joined."""

import asyncio
import re
from contextlib import suppress
from dataclasses import dataclass
from itertools import takewhile

from bot.basics.vocabulary import IssueRef, Language
from bot.runner.git.program import GitFailed
from bot.runner.git.workspace import Workspace
from bot.runner.github.description_edits import edit_description
from bot.runner.github.pulls import PullRequestClient
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import (
    add_closing_line,
    add_issue_section,
    is_issue_described,
    render_section_marker,
)
from bot.runner.publishing.saved_reports import SavedReport, locate_report, read_report
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_SECTION_HEADING = re.compile(r"^# (`.*`)", re.MULTILINE)
SECTION_WAITS_SECONDS = (0.5, 1, 2, 4, 8, 15)
"""The pauses between the looks for another machine's section. After the last, that machine counts as gone."""


@dataclass(frozen=True, slots=True)
class JoinedIssues:
    """The issues that have work on a plan's branch."""

    reports: dict[int, SavedReport | None]
    """The report of each issue, in the order of their commits. It is ``None`` if another machine has it."""

    def add_missing_sections(self, description: str) -> str:
        for number, saved in self.reports.items():
            if saved:
                description = add_issue_section(description, saved.job, saved.report, saved.issue_text)
            else:
                description = add_closing_line(description, number)
        return description

    async def fix_description(self, pulls: PullRequestClient, pull: IssueRef) -> None:
        """Add what the description of ``pull`` lacks. Raises Outage."""
        await edit_description(pulls, pull, self.add_missing_sections)

    async def wait_for_previous_section(self, pulls: PullRequestClient, workspace: Workspace) -> None:
        """Wait until the issue that another machine added just before this one is in the description.

        Of two edits at once, GitHub keeps only the later. So machines edit in the order of their commits.
        """
        ref = workspace.ref
        earlier_issues = list(takewhile(lambda issue: issue != ref.number, self.reports))
        if not earlier_issues or self.reports[earlier_issues[-1]]:
            return
        for seconds in SECTION_WAITS_SECONDS:
            if pull := await pulls.find_branch_pull(ref.repo, workspace.branch):
                description = await pulls.read_description(IssueRef(ref.repo, pull.number))
                if is_issue_described(description, earlier_issues[-1]):
                    return
            await asyncio.sleep(seconds)


def strike_issue_section(description: str, issue: int, commit: str, language: Language) -> str:
    """Return ``description`` without the lines that link a dropped ``issue``, and with its heading struck out.

    The rest of its section stays, since a person may have written there.
    """
    above, marker, below = description.partition(render_section_marker(issue))
    closing_line = rf"^Closes #{issue}[ \t]*(?:\r?\n|\Z)"
    if marker:
        trailers = rf"\A\s*(?:{closing_line})?(?:^Depends-On: \S+(?:\r?\n|\Z))*"
        below = re.sub(trailers, "\n", below, flags=re.MULTILINE)
        note = str(_TEXTS[language].section_dropped(commit=commit[:7]))
        description = _strike_last_heading(above) + note + below
    return re.sub(closing_line, "", description, flags=re.MULTILINE)


def _strike_last_heading(text: str) -> str:
    """Strike out the heading of the section with which ``text`` ends. One that found no room has none."""
    headings = [*_SECTION_HEADING.finditer(text)]
    if not headings or "\nCloses #" in text[headings[-1].end() :]:
        return text
    heading = headings[-1]
    return f"{text[: heading.start()]}# ~~{heading[1]}~~{text[heading.end() :]}"


async def read_joined_issues(parts: RunnerParts, workspace: Workspace) -> JoinedIssues:
    """Return the issues on the workspace's branch, with the reports that this machine has of their commits."""
    return JoinedIssues({number: await _find_report(parts, workspace, number) for number in workspace.joined_issues})


async def _find_report(parts: RunnerParts, workspace: Workspace, number: int) -> SavedReport | None:
    saved = read_report(locate_report(parts.folder, f"{workspace.ref.repo}#{number}", repair_number=0))
    clone = parts.workspaces.get_clone(workspace.remote)
    with suppress(GitFailed):  # A new clone lacks a commit that was never pushed.
        if saved and await clone.is_ancestor(saved.commit, workspace.joined_issues[number]):
            return saved
    return None
