"""Asks the operator for the labels and approvals that ``ecos run ISSUE`` and ``ecos run PLAN`` need before
the first attempt.
"""

from textwrap import indent

import click

from bot.basics.vocabulary import IssueRef, RepoName
from bot.cli.output.formatting import collapse_whitespace, format_count, print_safe_text
from bot.features.agents.runs.operations import ALLOW, INSPECT, REQUEST
from bot.features.agents.runs.service.issue_text import hash_issue_text
from bot.runner.parts import RunnerParts
from bot.runner_api import runs
from bot.runner_api.consent import Allow
from bot.runner_api.inspection import Inspect, InspectedIssue
from bot.system.terminal import has_terminal
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.text.hidden_text import strip_hidden_text


async def request_work(parts: RunnerParts, request: runs.Next) -> bool:
    """Allow work on the named item. Let an issue start without a label, or offer to label the issues of a plan.

    Return whether another runner of this profile was waiting for that consent, and so goes on with the work.
    """
    if request.issue:
        # Other work may be waiting for the text of this issue, which is then not meant for an agent itself.
        if await _allow_work(parts, request.issue, request.profile):
            return True
        await _request_issue(parts, request.issue)
    elif request.plan:
        await _offer_labels(parts, request.plan)
        return await _allow_work(parts, request.plan, request.profile)
    return False


async def _allow_work(parts: RunnerParts, named_item: str, profile: str) -> bool:
    """Allow what others have asked for at ``named_item``, except the texts that the operator has not approved."""
    issues = (await parts.bot.call(INSPECT, Inspect(named_item))).issues
    approved = [issue.item for issue in issues if issue.unapproved is None]
    has_waiting_runner = False
    for item in [named_item] if len(approved) == len(issues) else approved:
        allowed = await parts.bot.call(ALLOW, Allow(item))
        if allowed.requesters:
            print_safe_text(f"Allowed what {', '.join(allowed.requesters)} asked for in {item}.", err=True)
        has_waiting_runner |= profile in allowed.connected_profiles
    return has_waiting_runner


async def describe_questions(parts: RunnerParts, request: runs.Next) -> str:
    """Return a sentence for a dry run that says what the real run would ask the operator first.

    The result is empty if there is nothing to ask.
    """
    if (item := request.issue or request.plan) is None:
        return ""
    inspection = await parts.bot.call(INSPECT, Inspect(item))
    unlabelled = sum(issue.lacks_label for issue in inspection.issues) if request.plan else 0
    unapproved = sum(issue.unapproved is not None for issue in inspection.issues)
    questions = []
    if unapproved:
        questions.append(f"to approve the text of {format_count(unapproved, 'issue')}")
    if unlabelled:
        questions.append(f"to label {format_count(unlabelled, 'issue')} {inspection.label}")
    if not questions:
        return ""
    return f"Without --dry-run, this command first asks you whether {' and '.join(questions)}."


async def _request_issue(parts: RunnerParts, item: str) -> None:
    """Let one issue start although it lacks the label or an approval. An unapproved text is shown for
    approval first.
    """
    for issue in (await parts.bot.call(INSPECT, Inspect(item))).issues:
        if (issue.lacks_label or issue.unapproved) and _ask_for_approval(issue):
            await _send_start_request(parts, issue, parts.profile.name)


async def _offer_labels(parts: RunnerParts, plan: str) -> None:
    """Offer the operator to label and approve those issues of ``plan`` that cannot start yet.

    A label approves the issue's text, so no issue gets it before an unapproved text has been shown. Each
    issue is also requested from the bot directly, which spares the wait for the next poll.
    """
    inspection = await parts.bot.call(INSPECT, Inspect(plan))
    waiting_issues = [issue for issue in inspection.issues if issue.lacks_label or issue.unapproved]
    if not waiting_issues:
        return
    if not has_terminal():
        print_safe_text(
            f"{format_count(len(waiting_issues), 'issue')} of {plan} cannot start without a label or an approval. "
            "Run this command on a terminal to give them.",
            err=True,
        )
        return
    unlabelled = [issue for issue in waiting_issues if issue.lacks_label]
    for issue in unlabelled:
        print_safe_text(f"  {issue.item}  {collapse_whitespace(issue.title)}", err=True)
    question = f"Label {format_count(len(unlabelled), 'issue')} {inspection.label}, so that agents start?"
    if unlabelled and not click.confirm(question, err=True):
        waiting_issues = [issue for issue in waiting_issues if not issue.lacks_label]
    for issue in filter(_ask_for_approval, waiting_issues):
        await _send_start_request(parts, issue, "")
        if inspection.label and issue.lacks_label:
            await _label_if_unchanged(parts, issue, inspection.label)


async def _label_if_unchanged(parts: RunnerParts, issue: InspectedIssue, label: str) -> None:
    """Set the label, unless GitHub has another text than the one that the operator was asked about.

    An edit after this check is so close to the label that the label does not approve it.
    """
    ref = _parse_issue_ref(issue.item)
    current = await parts.pulls.fetch_issue(ref)
    if current and hash_issue_text(current.title, current.body or "") == issue.text_digest:
        await parts.pulls.add_label(ref, label)
        return
    print_safe_text(
        f"{issue.item} is not labelled: it has changed on GitHub since ecos read it. "
        "Run this command again in a few minutes.",
        err=True,
    )


def _ask_for_approval(issue: InspectedIssue) -> bool:
    """Return whether an agent may read the issue, asking the operator if its text is not approved yet.

    An outsider's text is shown as the agent would get it.
    """
    if issue.unapproved is None:
        return True
    author = issue.unapproved.author or "a deleted account"
    body = strip_hidden_text(strip_hidden_markup(issue.unapproved.body))
    text = f"{collapse_whitespace(issue.title)}\n\n{body}".strip()
    print_safe_text(f"{issue.item} is by {author}. Nobody with triage access has approved this text:", err=True)
    print_safe_text(indent(text, "  | ", lambda _: True), err=True)
    if not has_terminal():
        print_safe_text("To approve it, run this command on a terminal.", err=True)
        return False
    return click.confirm("An agent will follow it, with your permissions. Approve it?", err=True)


async def _send_start_request(parts: RunnerParts, issue: InspectedIssue, profile: str) -> None:
    """Tell the bot that the operator wants ``issue`` to run, with the digest of the text that the operator
    approved, if any.
    """
    approved_digest = issue.unapproved.digest if issue.unapproved else ""
    await parts.bot.call(REQUEST, runs.Request(issue.item, profile, approved_digest))


def _parse_issue_ref(item: str) -> IssueRef:
    repository, _, number = item.partition("#")
    return IssueRef(RepoName(*repository.split("/")), int(number))
