"""Prints the proposal of a split, with a table in place of the graph that only GitHub can draw."""

import re

from bot.cli.output.formatting import one_line, show, unmarked
from bot.cli.output.markdown import on_terminal, show_markdown, show_table
from bot.features.drafts.split import comment

_GRAPH = re.compile(r"^```mermaid\n.*?^```\n+(?:<sub>[^\n]*</sub>\n+)?", re.MULTILINE | re.DOTALL)
"""With its caption."""


def show_draft(text: str) -> None:
    """Print the text of any draft."""
    proposal = comment.parse_proposal(text)
    graph = _GRAPH.search(text)
    issues = (*proposal.issues, *proposal.unticked_issues)
    if graph is None or not issues:
        _show_part(text)
        return
    rows = [
        (issue.key, issue.repository, ", ".join(issue.needs), one_line(issue.title))
        for issue in issues
    ]
    _show_part(text[: graph.start()])
    show("")
    show_table(("key", "repository", "waits for", "title"), rows)
    show("")
    _show_part(text[graph.end() :])


def _show_part(markdown: str) -> None:
    show_markdown(markdown.strip() if on_terminal() else unmarked(markdown.strip()))
