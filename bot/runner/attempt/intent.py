"""Tells the workspace what the task and the agent's summary say about the work."""

from copy import replace

from bot.runner.git.intent import WorkIntent
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.prompts.context import render_vouched_context
from bot.runner.publishing.renaming import find_new_title, rename_pull
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import AttemptSpec


async def record_task(spec: AttemptSpec, workspace: Workspace, context: ContextReport) -> None:
    """Record what people have asked for, before an agent starts. The names of work that it continues stay."""
    intent = (
        workspace.get_intent(spec.repair_number) if workspace.has_unpublished_commit else WorkIntent(spec.repair_number)
    )
    await workspace.save_intent(intent.add_words("\n".join(render_vouched_context(context))))


async def record_summary(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace) -> None:
    """Record what the agent has said, before its changes are collected."""
    summary = parts.get_agent_summary(spec).read_with_names(spec.repair_number)
    intent = workspace.get_intent(spec.repair_number).add_words("\n".join(summary))
    subject = summary.subject or intent.subject
    await workspace.save_intent(replace(intent, subject=subject, title=summary.title or intent.title))


async def apply_lone_title(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, context: ContextReport) -> str:
    """Handle a repair whose only change is the title, and return what to add to the agent's words.

    After a failed check, the title is published with an empty commit, for which CI starts anew.
    """
    if (await workspace.collect_changes()).edited:
        return ""
    if "checks-failed" in spec.needs_repair:
        new = await find_new_title(parts, spec, workspace, context)
        if new and new.is_allowed:
            await workspace.save_intent(replace(workspace.get_intent(spec.repair_number), restarts_checks=True))
            return ""
    return await rename_pull(parts, spec, workspace, context)
