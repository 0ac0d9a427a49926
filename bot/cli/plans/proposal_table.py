"""Prints the proposal of a split, with a table in place of the graph that only GitHub can draw."""

import re

from bot.cli.output.formatting import collapse_whitespace, print_safe_text, strip_github_markup
from bot.cli.output.markdown import is_stdout_terminal, show_markdown, show_table
from bot.features.split import comment

_MERMAID_GRAPH = re.compile(
    r"^```mermaid\n.*?^```\n+(?:<sub>[^\n]*</sub>\n+)?", re.MULTILINE | re.DOTALL
)
"""Matches a Mermaid graph in a proposal, together with its caption."""


def show_draft(text: str) -> None:
    """Print the text of a draft of any kind. In a split, a table of the proposed issues replaces the graph."""
    proposal = comment.parse_proposal(text)
    graph = _MERMAID_GRAPH.search(text)
    issues = (*proposal.issues, *proposal.unticked_issues)
    if graph is None or not issues:
        _show_markdown_part(text)
        return
    rows = [
        (issue.key, issue.repository, ", ".join(issue.needs), collapse_whitespace(issue.title))
        for issue in issues
    ]
    _show_markdown_part(text[: graph.start()])
    print_safe_text("")
    show_table(("key", "repository", "waits for", "title"), rows)
    print_safe_text("")
    _show_markdown_part(text[graph.end() :])


def _show_markdown_part(markdown: str) -> None:
    show_markdown(
        markdown.strip() if is_stdout_terminal() else strip_github_markup(markdown.strip())
    )
