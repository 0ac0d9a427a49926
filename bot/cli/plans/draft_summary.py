"""Prints an open draft for a person. A split gets how to approve it, a line for each issue, and ecos's notes."""

import re
from collections.abc import Iterator

from bot.basics.vocabulary import DraftId, IssueId, Language
from bot.cli.output.formatting import format_count, quote_lines, strip_github_markup
from bot.cli.output.summary import print_wrapped, quote_command, wants_all
from bot.cli.plans.draft_table import list_issues_by_key, show_draft, show_issue_table
from bot.features.agents.batches.recurring_change_block import parse_recurring_change_block
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import split_repository_field
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.features.plans.drafts.texts import can_be_approved, render_draft_row
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.text.earlier_wording import update_wording
from bot.text.templates import Markdown

_LIST_ENTRY = re.compile(r" *- (?:\[(?P<tick>[ xX])\] )?(?P<words>.*)")


def read_open_drafts(plan: IssueId, audience: Audience) -> Iterator[tuple[DraftId, str]]:
    """Yield the id and the text of each draft of ``plan`` that awaits an approval."""
    for draft in list_open_drafts(plan, audience.state):
        body = OPEN_DRAFTS.of(audience.state)[draft].body
        if text := body and audience.words(body):
            yield draft, text


def render_draft_entry(draft: DraftId, audience: Audience) -> str:
    """Render the open ``draft`` as ``ecos drafts`` lists it: with its issue, and its commands."""
    return f"- {render_draft_row(draft, OPEN_DRAFTS.of(audience.state)[draft], audience)}"


def is_split(draft: DraftId, audience: Audience) -> bool:
    return OPEN_DRAFTS.of(audience.state)[draft].purpose is DraftPurpose.SPLIT


def show_whole_draft(draft: DraftId, text: str, audience: Audience) -> None:
    """Print the ``text`` of an open draft of any kind, and how to approve or reject it."""
    open_draft = OPEN_DRAFTS.of(audience.state)[draft]
    heading = f"Draft `{draft}` for {audience.render_short_name(open_draft.item)}:"
    approve = f"- Approve: {quote_command('approve', draft)}\n" if can_be_approved(open_draft.purpose, text) else ""
    show_draft(f"{heading}\n\n{text}\n\n{approve}- Reject: {quote_command('reject', draft)}")


def can_summarize_draft(text: str) -> bool:
    """Return whether ``text`` proposes issues, and a table can show all of them."""
    draft = comment.parse_split_draft(text)
    return bool(list_issues_by_key(draft)) and not draft.unreadable


def show_draft_summary(text: str, *, plan: str, draft: str, closing: str) -> None:
    """Print the draft ``text``, and then the Markdown ``closing``. The issues' bodies need ``--all``."""
    parsed = comment.parse_split_draft(text)
    count = sum(len(split_repository_field(issue.repository)) for issue in parsed.issues)
    unticked = f", and {len(parsed.unticked)} not ticked" if parsed.unticked else ""
    print_wrapped([f"Proposed for {plan}: {format_count(count, 'issue')}{unticked}"], bold=True)
    step = "read the draft" if count else "open the draft at the address below, tick the issues that you want"
    print_wrapped([f"Next: {step}, then run {quote_command('approve', draft)}", ""])
    show_issue_table(parsed)
    print_wrapped(["", *_describe_issues(parsed, text), *_describe_notes(text), *_describe_recurring_change(text), ""])
    if not wants_all():
        print_wrapped([f"Show each issue's text: {quote_command('plan', plan, '--all')}"])
    if any(str(TEXTS[language].how_to_give_feedback()) in update_wording(text) for language in Language):
        print_wrapped([f"Ask for changes: {quote_command('split', plan, 'FEEDBACK')}"])
    print_wrapped(filter(None, strip_github_markup(closing).split("\n")))


def _describe_issues(draft: comment.Read, text: str) -> Iterator[str]:
    """Yield why an issue is not ticked, and with ``--all`` the whole of each issue."""
    notes_by_key = comment.extract_issue_notes(text)
    for issue in list_issues_by_key(draft):
        notes = [f"  {strip_github_markup(line)}" for line in notes_by_key.get(issue.key, "").split("\n") if line]
        if wants_all():
            yield from (f"{issue.key} {issue.title}", *notes, *_describe_content(issue), "")
        elif notes and issue.key in draft.unticked:
            yield from (f"{issue.key} {issue.title}", *notes, "")


def _describe_content(issue: comment.WrittenIssue) -> Iterator[str]:
    yield f"  In: {issue.repository}"
    if issue.skills:
        yield f"  Skills: {', '.join(issue.skills)}"
    if issue.script:
        yield f"  Script: {issue.script}"
    if issue.copy:
        yield f"  Copy of: {issue.copy}"
    say = TEXTS[Language.ENGLISH]
    if issue.overwrite:
        yield f"  {say.field_overwrite(version=Markdown(issue.overwrite))}"
    if issue.passages:
        yield f"  {say.field_passages(lines=Markdown(', '.join(map(str, issue.passages))))}"
    yield quote_lines(issue.body, "  ")


def _describe_notes(text: str) -> Iterator[str]:
    """Yield who wrote the draft, its warnings and its closing sections, as plain text."""
    lines_for_github = {*_list_lines_for_github()}
    for line in comment.extract_notes(text):
        if isinstance(line, list):
            yield quote_lines("\n".join(line), "  ")
            continue
        if update_wording(line) in lines_for_github:
            continue
        words = strip_github_markup(line)
        if line.startswith("#"):
            yield f"\n{words.lstrip('# ')}:"
        elif entry := _LIST_ENTRY.fullmatch(words):
            yield f"  {'(not ticked) ' if entry['tick'] == ' ' else ''}{entry['words']}"
        elif words:
            yield words


def _describe_recurring_change(text: str) -> Iterator[str]:
    """Yield what an approval would have repeated. Somebody may have edited that block on GitHub."""
    if recurring_change := parse_recurring_change_block(text):
        source = recurring_change.copy or recurring_change.script
        yield f"Repeated each {recurring_change.period}: {source}, in {recurring_change.repository}"


def _list_lines_for_github() -> Iterator[str]:
    for language in Language:
        say = TEXTS[language]
        yield f"## {say.title()}"
        yield f"<sub>{say.graph_caption()}</sub>"
        yield str(say.how_to_give_feedback())
        yield str(comment.render_editing_help(say, language))
