"""Quotes the issues and comments of a prompt, so that an agent can tell what others wrote from its instructions."""

from collections.abc import Callable, Iterator, Sequence

from bot.runner.prompts.noise import NoiseFilter, remove_footers
from bot.runner_api.agent_tools import (
    ContextEntry,
    ContextReport,
)


def render_section[Entry](
    heading: str, entries: Sequence[Entry] | None, render_entry: Callable[[Entry], Iterator[str]]
) -> Iterator[str]:
    """Yield a section with ``entries``, or nothing if there are none."""
    if entries:
        yield f"## {heading}\n"
        for entry in entries:
            yield from render_entry(entry)


def quote_issue(issue: ContextEntry | ContextReport, noise: NoiseFilter) -> Iterator[str]:
    description = noise.filter_description(issue.get("text") or "")
    title = noise.filter_title(issue.get("title") or "", description)
    if noise.is_copied_above(description):
        yield from quote_texts(title, is_cut=False)
        yield "It says only what the issue above quotes from it.\n"
    else:
        yield from quote_texts(title, description, is_cut=issue.get("cut"))


def render_entry(entry: ContextEntry) -> Iterator[str]:
    """Yield a comment, a question or a note."""
    yield describe_entry(entry)
    yield from quote_texts(remove_footers(entry.get("text") or ""), is_cut=entry.get("cut"))


def describe_entry(entry: ContextEntry, feedback: str = "") -> str:
    """Return the heading of an item, a comment, a question or a note. ``feedback`` ends it."""
    return format_entry_heading(
        entry.get("item"),
        entry.get("on"),  # of a comment on a plan
        entry.get("kind"),  # of a question or a session's note
        entry.get("state"),
        entry.get("by"),
        entry.get("origin"),
        entry.get("at"),
        feedback,
    )


def format_entry_heading(*parts: object) -> str:
    """Return a heading that lists those of ``parts`` that are not empty."""
    return f"### {', '.join(str(part) for part in parts if part)}\n"


def quote_texts(*texts: str | None, is_cut: bool | None) -> Iterator[str]:
    """Yield one quotation that has each of ``texts`` as a paragraph, or nothing if all are empty."""
    if text := "\n\n".join(filter(None, texts)):
        yield format_block_quote(text + (" … (cut)" if is_cut else ""))


def format_block_quote(text: str) -> str:
    return "".join(f"> {line}".rstrip() + "\n" for line in text.splitlines())
