"""What ``ecos run ISSUE`` and ``ecos run PLAN`` settle with the operator before the first attempt."""

from textwrap import indent

import click

from bot.cli.output.formatting import counted, one_line, show
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import INSPECT, REQUEST
from bot.features.claims.runs.service.issue_text import hash_issue_text
from bot.runner.parts import RunnerParts
from bot.system.terminal import has_terminal
from bot.text.hidden import strip_hidden_text
from bot.vocabulary import IssueRef, RepoName


async def request_work(parts: RunnerParts, asked: runs.Next) -> None:
    """Let the named issue start without a label, or offer to label the issues of the named plan."""
    if asked.issue:
        await _request_issue(parts, asked.issue)
    elif asked.plan:
        await _offer_labels(parts, asked.plan)


async def describe_questions(parts: RunnerParts, asked: runs.Next) -> str:
    """Say what the real run would ask first. It is empty if there is nothing to ask."""
    if (item := asked.issue or asked.plan) is None:
        return ""
    inspection = await parts.bot.call(INSPECT, runs.Inspect(item))
    unlabelled = sum(issue.lacks_label for issue in inspection.issues) if asked.plan else 0
    unapproved = sum(issue.unapproved is not None for issue in inspection.issues)
    offers = []
    if unapproved:
        offers.append(f"to approve the text of {counted(unapproved, 'issue')}")
    if unlabelled:
        offers.append(f"to label {counted(unlabelled, 'issue')} {inspection.label}")
    return f"On a terminal, the real run first offers {' and '.join(offers)}." if offers else ""


async def _request_issue(parts: RunnerParts, item: str) -> None:
    for issue in (await parts.bot.call(INSPECT, runs.Inspect(item))).issues:
        if (issue.lacks_label or issue.unapproved) and _ask_for_approval(issue):
            await _send_request(parts, issue, parts.profile.name)


async def _offer_labels(parts: RunnerParts, plan: str) -> None:
    """A label approves the text, so no issue gets it unread. The request spares the wait for the next poll."""
    inspection = await parts.bot.call(INSPECT, runs.Inspect(plan))
    barred = [issue for issue in inspection.issues if issue.lacks_label or issue.unapproved]
    if not barred:
        return
    if not has_terminal():
        show(
            f"{counted(len(barred), 'issue')} of {plan} cannot start without a label or an approval. "
            "Run this command on a terminal to give them.",
            err=True,
        )
        return
    unlabelled = [issue for issue in barred if issue.lacks_label]
    for issue in unlabelled:
        show(f"  {issue.item}  {one_line(issue.title)}", err=True)
    question = (
        f"Label {counted(len(unlabelled), 'issue')} {inspection.label}, so that agents start?"
    )
    if unlabelled and not click.confirm(question, err=True):
        barred = [issue for issue in barred if not issue.lacks_label]
    for issue in filter(_ask_for_approval, barred):
        await _send_request(parts, issue, "")
        if inspection.label and issue.lacks_label:
            await _label_if_unchanged(parts, issue, inspection.label)


async def _label_if_unchanged(parts: RunnerParts, issue: runs.Candidate, label: str) -> None:
    """Set the label, unless GitHub has another text than the one that the operator was asked about.

    An edit after this check is so close to the label that the label does not approve it.
    """
    ref = _parse_name(issue.item)
    current = await parts.pulls.fetch_issue(ref)
    if current and hash_issue_text(current.title, current.body or "") == issue.text_digest:
        await parts.pulls.add_label(ref, label)
        return
    show(
        f"{issue.item} is not labelled: it has changed on GitHub since ecos read it. "
        "Run this command again in a few minutes.",
        err=True,
    )


def _ask_for_approval(issue: runs.Candidate) -> bool:
    """Show an outsider's text as the agent would get it. Returns whether an agent may read the issue."""
    if issue.unapproved is None:
        return True
    author = issue.unapproved.author or "a deleted account"
    text = f"{one_line(issue.title)}\n\n{strip_hidden_text(issue.unapproved.body)}".strip()
    show(
        f"{issue.item} is by {author}. Nobody with triage rights has approved this text:", err=True
    )
    show(indent(text, "  | ", lambda _: True), err=True)
    if not has_terminal():
        show("To approve it, run this command on a terminal.", err=True)
        return False
    return click.confirm("An agent will follow it, with your rights. Approve it?", err=True)


async def _send_request(parts: RunnerParts, issue: runs.Candidate, profile: str) -> None:
    approved = issue.unapproved.digest if issue.unapproved else ""
    await parts.bot.call(REQUEST, runs.Request(issue.item, profile, approved))


def _parse_name(item: str) -> IssueRef:
    repository, _, number = item.partition("#")
    return IssueRef(RepoName(*repository.split("/")), int(number))
