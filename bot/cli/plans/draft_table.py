"""Prints the draft of a split once: a table takes the place of its checklist and of its graph."""

import re

from bot.basics.vocabulary import Language
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, strip_github_markup
from bot.cli.output.markdown import is_stdout_terminal, show_markdown, show_table
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import abridge_repositories
from bot.features.agents.split_drafts.texts import TEXTS
from bot.text.earlier_wording import update_wording
from bot.text.escape import format_code_block

_MERMAID_GRAPH = re.compile(r"^```mermaid\n.*?^```\n+(?:<sub>[^\n]*</sub>\n+)?", re.MULTILINE | re.DOTALL)
"""Matches a Mermaid graph in a draft, together with its caption."""
_ISSUE_BLOCK = re.compile(r"^(`{3,})text\n(?P<content>.*?)\n\1$", re.MULTILINE | re.DOTALL)
_ISSUE_CHECKLIST = re.compile(r"(?:^- \[[ x]\] N[0-9]+ .*\n)+", re.MULTILINE)


def show_draft(text: str) -> None:
    """Print the text of a draft of any kind. A split gets a table of its issues, followed by their bodies."""
    draft = comment.parse_split_draft(text)
    checklist = _ISSUE_CHECKLIST.search(text)
    if checklist is None or not list_issues_by_key(draft):
        _show_markdown_part(text)
        return
    _show_markdown_part(text[: checklist.start()])
    print_safe_text("")
    show_issue_table(draft)
    print_safe_text("")
    _show_markdown_part(_strip_repetitions(text[checklist.end() :].lstrip()))


def list_issues_by_key(draft: comment.Read) -> list[comment.WrittenIssue]:
    return sorted((*draft.issues, *draft.unticked_issues), key=lambda issue: int(issue.key[1:]))


def show_issue_table(draft: comment.Read) -> None:
    rows = [
        (
            f"{issue.key} (not ticked)" if issue.key in draft.unticked else issue.key,
            abridge_repositories(issue.repository),
            ", ".join(issue.needs),
            collapse_whitespace(issue.title),
        )
        for issue in list_issues_by_key(draft)
    ]
    show_table(("key", "repository", "blocked by", "title"), rows)


def _strip_repetitions(details: str) -> str:
    """Return what follows the checklist, without what the table shows and what only serves edits on GitHub."""
    if graph := _MERMAID_GRAPH.match(details):
        details = details[graph.end() :]
    help_texts = {comment.render_editing_help(TEXTS[language], language) for language in Language}
    if help_line := next((line for line in details.split("\n") if update_wording(line) in help_texts), None):
        details = details.replace(f"{help_line}\n\n", "", 1)
    return _ISSUE_BLOCK.sub(_strip_repeated_fields, details)


def _strip_repeated_fields(block: re.Match[str]) -> str:
    fields, _, body = block["content"].partition("\n\n")
    language = comment.find_block_language(fields)
    explained = [(field, _explain_field(field, language)) for field in fields.split("\n") if not _is_repeated(field)]
    sentences = (sentence for _, sentence in explained if sentence)
    other_fields = (field for field, sentence in explained if not sentence)
    # Inside the block, a sentence of ecos would pass for the issue's text.
    return "\n\n".join((*sentences, format_code_block("\n".join((*other_fields, "", body)).strip())))


def _is_repeated(field: str) -> bool:
    """Return whether a field of an issue's block is in the table, is included in its passages, or is empty."""
    name, colon, value = field.partition(":")
    match comment.identify_field(name):
        case "repository":
            return "," not in value  # The table abridges several.
        case "needs" | "lines":
            return True
        case _:
            return bool(colon) and not value


def _explain_field(field: str, language: Language) -> str:
    """Return a sentence in place of a field whose name says too little, and nothing for any other."""
    name, _, value = field.partition(": ")
    match comment.identify_field(name):
        case "passages":
            return TEXTS[language].field_passages(lines=value)
        case "overwrite":
            return TEXTS[language].field_overwrite(version=value)
        case _:
            return ""


def _show_markdown_part(markdown: str) -> None:
    show_markdown(markdown.strip() if is_stdout_terminal() else strip_github_markup(markdown.strip()))
