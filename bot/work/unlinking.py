"""Formats the commands that free work from a dropped dependency."""

from collections.abc import Callable, Iterable

from bot.vocabulary import IssueId
from bot.work.endings import is_dropped
from bot.work.status import WorkModel


def list_unlink_commands(
    items: Iterable[IssueId], work: WorkModel, format_name: Callable[[IssueId], object], needed: IssueId | None = None
) -> list[str]:
    """List the commands that remove the dependencies of ``items`` on ``needed``, or else on any dropped work."""
    commands = (
        f"ecos unlink '{format_name(blocker.of)}' depends-on '{format_name(blocker.item)}'"
        for item in items
        for blocker in work.find_blockers(item)
        if (blocker.item == needed if needed else is_dropped(blocker.item, work.state))
    )
    return list(dict.fromkeys(commands))
