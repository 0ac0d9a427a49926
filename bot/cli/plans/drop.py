"""``ecos drop``: says what builds on an issue, asks for confirmation, and takes the issue's work out."""

import time
from collections.abc import Mapping
from functools import partial

import click

from bot.basics.errors import UserMistake
from bot.cli.agents.local_jobs import do_own_jobs
from bot.cli.client.checkout import complete_item
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, show_result, strip_punctuation
from bot.cli.output.markdown import show_sentences
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.features.agents.runs.operations import DROP, FOLLOW_DROP
from bot.runner_api.drops import DropIssue, DropPreview, DropProgress, FollowDrop
from bot.system.terminal import has_terminal
from bot.text.advice import indent_commands

POLL_INTERVAL_SECONDS = 0.5
MAX_POLLS = 240
"""How often the command asks the bot, before it leaves the rest to the bot and the runners."""


@click.command("drop")
@click.argument("issue")
@click.option("--yes", is_flag=True, help="Drop without asking for confirmation.")
@json_option()
@pass_settings
def drop_command(environment: Mapping[str, str], issue: str, *, yes: bool) -> int:
    """Close ISSUE as not planned, and take its work out of its pull request with a new commit.

    The command says what builds on the issue, and asks first. That work is tested again, and goes to an agent if
    it fails. A pull request that has no other work is closed. The bot must be running. The exit code is 1 while
    the work is not out; ecos does not merge it meanwhile.

    If ISSUE is a plan, the command lists its open issues and the pull requests of agents and scripts, asks once,
    and closes them with the plan. Merged work and people's pull requests stay.
    """
    if is_in_agent_run(environment):
        raise UserMistake("only a person can drop an issue.\n  Propose it: `ecos ask`")
    issue = complete_item(strip_punctuation(issue), environment)
    preview = call_as_operator(environment, DROP, DropIssue(issue))
    if not preview.is_dropped:
        print_safe_text(f"{preview.item}: {collapse_whitespace(preview.title)}")
        show_sentences(map(indent_commands, preview.sentences))
        if not (yes or _confirm_drop(preview)):
            raise UserMistake("nothing was dropped")
        preview = call_as_operator(environment, DROP, DropIssue(issue, confirm=True))
    if preview.is_dropped:
        return _show_outcome(preview, DropProgress(stage="out", message=preview.sentences[0]))
    return _show_outcome(preview, _follow_drop(environment, preview))


def _confirm_drop(preview: DropPreview) -> bool:
    if not has_terminal():
        raise UserMistake("nothing was dropped: run this on a terminal, or add --yes")
    return click.confirm(f"Drop {preview.item}?", err=True)


def _follow_drop(environment: Mapping[str, str], preview: DropPreview) -> DropProgress:
    """Do the revert on this machine if that is possible, and return how far the drop has got."""
    subjects = (preview.item, *preview.pull_requests)
    with do_own_jobs(environment, partial(print_safe_text, err=True), subjects) as do_due_jobs:
        for _ in range(MAX_POLLS):
            do_due_jobs()
            progress = call_as_operator(environment, FOLLOW_DROP, FollowDrop(preview.item))
            if progress.stage not in ("closing", "due") or progress.waits_for_runner:
                break
            time.sleep(POLL_INTERVAL_SECONDS)
    return progress


def _show_outcome(preview: DropPreview, progress: DropProgress) -> int:
    is_out = progress.stage == "out"
    result = {
        "ok": is_out,
        "item": preview.item,
        "stage": progress.stage,
        "pull_requests": preview.pull_requests,
        "issues": preview.issues,
        "built_on_it": preview.built_on_it,
        "waiting_for_it": preview.waiting_for_it,
        "message": progress.message,
    }
    show_result(result, [progress.message])
    return 0 if is_out else 1
