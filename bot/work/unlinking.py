"""Formats the commands that free work from a dropped dependency."""

from collections.abc import Callable, Iterable

from bot.basics.vocabulary import IssueId
from bot.work.endings import is_dropped
from bot.work.manual_steps import is_manual_step
from bot.work.status import WorkModel


def list_unlink_commands(
    items: Iterable[IssueId], work: WorkModel, format_name: Callable[[IssueId], object], needed: IssueId | None = None
) -> list[str]:
    """List the commands that remove the dependencies of ``items`` on ``needed``, or else on any dropped work.

    Work that waited for a person's step is first linked to the work before that step, on which it still builds.
    """
    commands: list[str] = []
    for blocker in (blocker for item in items for blocker in work.find_blockers(item)):
        if blocker.item == needed if needed else is_dropped(blocker.item, work.state):
            waiting = format_name(blocker.of)
            earlier_work = _list_work_before_step(blocker.item, blocker.of, work)
            commands += (f"ecos link '{waiting}' depends-on '{format_name(item)}'" for item in earlier_work)
            commands.append(f"ecos unlink '{waiting}' depends-on '{format_name(blocker.item)}'")
    return list(dict.fromkeys(commands))


def _list_work_before_step(step: IssueId, waiting: IssueId, work: WorkModel) -> list[IssueId]:
    """List the open work that ``step`` needs and ``waiting`` does not, if that is a manual task."""
    if not is_manual_step(step, work.state):
        return []
    linked = {dependency.item for dependency in work.find_direct_dependencies(waiting)}
    needs = (dependency.item for dependency in work.find_direct_dependencies(step))
    return [item for item in needs if work.is_open(item) and item not in linked]
