"""Formats for the terminal what the tools ``context`` and ``inbox`` report about pull requests."""

from collections.abc import Iterator, Mapping
from typing import Any, cast

from bot.cli.output.formatting import collapse_whitespace
from bot.runner_api.pull_rows import ReviewRow, format_comment_location


def describe_pull_fields(entry: Mapping[str, Any]) -> Iterator[str]:
    """Yield a short phrase for each field of a pull request, a failed check or a review. Other entries yield
    nothing.
    """
    if "name" in entry:
        yield f"{collapse_whitespace(entry['name'] or 'a check')} failed"
        if entry.get("step"):
            yield f"step {collapse_whitespace(entry['step'])}"
        yield from (collapse_whitespace(entry[key]) for key in ("url", "details_url") if entry.get(key))
    if entry.get("branch"):
        yield f"branch {collapse_whitespace(entry['branch'])}"
    if entry.get("conflicts"):
        yield "has conflicts"
    for login, stance in entry.get("verdicts", {}).items():
        yield f"{login}: {stance.replace('_', ' ')}"
    if entry.get("needs_repair"):
        yield f"needs repair: {', '.join(entry['needs_repair'])}"
    if "verdict" in entry:
        yield entry["verdict"].replace("_", " ")
    if "path" in entry:
        yield collapse_whitespace(format_comment_location(cast("ReviewRow", entry)))
