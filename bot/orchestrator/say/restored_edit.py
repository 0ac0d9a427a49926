"""What to put back, and what to say, when a person's edit crossed with a write of ecos. Pure."""

from dataclasses import replace

from bot.github.task import Task
from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS
from bot.record.action import Restore


def restored(task: Task, action: Restore, audience: Audience) -> Task:
    """``task`` with both texts. Nothing is said in a muted thread, or about a doubtful case that was settled."""
    silent = audience.silent_until(action.item) is not None
    silent |= action.doubted and not edit_conflict.stands(action, audience.state)
    return replace(
        task,
        text=None if silent else str(TEXTS[audience.language].edits_crossed()),
        restored="" if action.text is None else audience.words(action.text),
        over="" if action.over is None else audience.words(action.over),
    )
