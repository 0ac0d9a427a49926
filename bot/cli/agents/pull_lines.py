"""How the terminal shows what ``context`` and ``inbox`` say of pull requests."""

from collections.abc import Iterator, Mapping
from typing import Any

from bot.cli.output.formatting import one_line
from bot.features.claims.repairs.rows import format_comment_location


def about_pull(entry: Mapping[str, Any]) -> Iterator[str]:
    """The words for the fields of a pull request, a failed check or a review; none for other entries."""
    if "name" in entry:
        yield f"{one_line(entry['name'] or 'a check')} failed"
        if entry.get("step"):
            yield f"step {one_line(entry['step'])}"
        yield from (one_line(entry[key]) for key in ("url", "details_url") if entry.get(key))
    if entry.get("branch"):
        yield f"branch {one_line(entry['branch'])}"
    if entry.get("conflicts"):
        yield "has conflicts"
    for login, verdict in entry.get("verdicts", {}).items():
        yield f"{login}: {verdict.replace('_', ' ')}"
    if entry.get("needs_repair"):
        yield f"needs repair: {', '.join(entry['needs_repair'])}"
    if "verdict" in entry:
        yield entry["verdict"].replace("_", " ")
    if "path" in entry:
        yield one_line(format_comment_location(entry))
