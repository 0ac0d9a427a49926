"""``ecos revert``: lists what would be reverted, asks for confirmation, and has the plan for that opened."""

import time
from collections.abc import Mapping

import click

from bot.basics.errors import UserMistake
from bot.cli.client.checkout import complete_item
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import show_result, strip_punctuation
from bot.cli.output.markdown import show_sentences
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.features.agents.reverts.operations import FOLLOW_REVERT, LIST_REVERT, REQUEST_REVERT
from bot.features.agents.reverts.tools.arguments import (
    FollowRevert,
    ListRevert,
    RequestRevert,
    RevertPreview,
    RevertProgress,
)
from bot.record.reverts import REVERT_PROFILE
from bot.system.terminal import get_program_name, has_terminal, shell_join

POLL_INTERVAL_SECONDS = 0.5
MAX_POLLS = 120
"""How often the command asks the bot, before it leaves the rest to the bot."""


@click.command("revert")
@click.argument("item")
@click.option("--yes", is_flag=True, help="Revert without asking for confirmation.")
@json_option()
@pass_settings
def revert_command(environment: Mapping[str, str], item: str, *, yes: bool) -> int:
    """Revert the merged pull request ITEM, or all merged work of the plan or issue ITEM.

    The command lists what goes and what stays, and asks once. ecos then opens a plan with one pull request in
    each repository, without a model. Review and merge that plan as any other. After its merge, the work's issues
    count as dropped. The bot must be running.
    """
    if is_in_agent_run(environment):
        raise UserMistake("only a person can revert merged work.\n  Propose it: `ecos ask`")
    preview = call_as_operator(
        environment, LIST_REVERT, ListRevert(complete_item(strip_punctuation(item), environment))
    )
    steps = (f"{position}. {step}" for position, step in enumerate(preview.steps, start=1))
    show_sentences((*steps, *preview.sentences))
    if not (yes or _confirm_revert(preview)):
        raise UserMistake("nothing was reverted")
    progress = call_as_operator(environment, REQUEST_REVERT, RequestRevert(preview.item, preview.version))
    for _ in range(MAX_POLLS):
        if progress.stage not in ("opening", "filing"):
            break
        time.sleep(POLL_INTERVAL_SECONDS)
        progress = call_as_operator(environment, FOLLOW_REVERT, FollowRevert(preview.item))
    return _show_outcome(preview, progress)


def _confirm_revert(preview: RevertPreview) -> bool:
    if not has_terminal():
        raise UserMistake("nothing was reverted: run this on a terminal, or add --yes")
    return click.confirm(f"Revert {preview.item}?", err=True)


def _show_outcome(preview: RevertPreview, progress: RevertProgress) -> int:
    def format_command(*words: str) -> str:
        return f"`{shell_join((get_program_name(), *words))}`"

    plan = None if progress.stage == "not-opened" else progress.plan
    if plan:
        message = (
            f"Opened the plan {plan}.\n"
            f"  Make its pull requests: {format_command('up')}, or {format_command('run', '--agent', REVERT_PROFILE)}\n"
            f"  Review: {format_command('plan', plan)}\n"
            f"  Merge: {format_command('merge', plan)}"
        )
    elif progress.stage == "not-opened":
        message = f"Nothing is reverted: the plan could not be opened.\n  Check permissions: {format_command('doctor')}"
    else:
        message = f"GitHub has not opened the plan yet. ecos goes on, and names it in the thread of {preview.item}."
    result = {
        "ok": plan is not None,
        "item": preview.item,
        "plan": plan,
        "pull_requests": preview.pull_requests,
        "issues": preview.issues,
        "message": message,
    }
    show_result(result, message.splitlines())
    return 0 if plan else 1
