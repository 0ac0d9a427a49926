"""Performs an action: a coroutine that sends calls by ``Task.send`` and returns a result. It reads no clock.

It may stop at any call: what it may have left on GitHub is found again through ``Task.tries``.
"""

from bot.github.repetition import repeatable_at
from bot.github.task import Result, Settlement, Task
from bot.orchestrator.act.write_kind import Harm
from bot.orchestrator.act.write_table import row_of
from bot.vocabulary import Instant


async def perform(task: Task) -> Result:
    """Perform ``task`` once, whatever earlier attempts have left."""
    return await row_of(task.action).perform(task)


async def settle(task: Task) -> Settlement:
    """Check once more at ``Performed.settle_at``, and repair what earlier writes did that took effect late.

    ``task.tries`` counts all attempts, the successful one too. Safe to repeat. A desired state is set to what the task
    says, which may be newer than the receipt.
    """
    return await row_of(task.action).settle(task)


def earliest(task: Task) -> Instant:
    """Before this time :func:`perform` could only look and wait; 0 for at once."""
    harmful = row_of(task.action).late_duplicate is Harm.TWIN
    return repeatable_at(task) if harmful else Instant(0)
