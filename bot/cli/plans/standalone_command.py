"""Runs ``ecos docs`` for an issue that no bot serves, and prints the draft."""

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from copy import replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.operations import show_and_get_exit_code
from bot.cli.output.formatting import print_safe_text, wants_json
from bot.cli.output.markdown import is_stdout_terminal, show_sentences
from bot.cli.output.summary import quote_command
from bot.cli.output.times import format_output_time
from bot.cli.plans.draft_table import show_draft
from bot.cli.plans.drafting import CommandReply, add_model_failure, show_warning
from bot.cli.scan.running import ScanClient, add_rate_limit_wait
from bot.cli.scan.screen import show_progress_bar
from bot.cli.standalone import reading
from bot.cli.standalone.agent import StandaloneRunner
from bot.cli.standalone.agent_consent import may_start_agent
from bot.cli.standalone.choice import UnservedCommand, UnservedReason, find_unserved_command
from bot.cli.standalone.session import WRITERS, DraftSession, StandaloneDraft
from bot.cli.standalone.usage import count_model_usage
from bot.cli.terminal import Terminal
from bot.cli.up.crewai import offer_crewai
from bot.config.crews import read_crew_settings
from bot.config.settings import read_settings
from bot.config.user_token import SIGN_IN_ADVICE, refuse_token_redirect
from bot.config.variables import NO_AGENT, read_variables_with_defaults
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.crews.shell import CrewPool
from bot.features.plans.drafts.commands import Docs
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.record.draft import CrewFault, DraftPurpose
from bot.system.event_loop import new_event_loop
from bot.system.terminal import WINDOWS

NOTHING_WRITTEN = "Nothing was written on GitHub."
OUTSIDER_PLAN = (
    "Your agent was not started, because it can run commands, and the plan's author is not known to have access to "
    "that repository. A language model may read the plan: name one in ECOS_LLM, and add `--agent none`."
)


def run_docs_unless_served(environment: Mapping[str, str], words: Sequence[str]) -> int | None:
    """Print the draft that ``words`` ask for, and return the exit code. Return None if they are for the bot."""
    unserved = find_unserved_command(environment, words)
    if unserved is None:
        return None
    if option := _find_option_that_needs_bot(unserved.command):
        raise UserMistake(
            f"{option} needs a running bot that serves {unserved.target.name}: {_advise_on_bot(unserved)}. "
            "Without one, --link-theory, --summary and --changelog print a draft once."
        )
    terminal: Terminal = click.get_current_context().obj
    saved_environment = terminal.load_settings()
    settings = read_settings(saved_environment, complete=False)
    crew_settings = read_crew_settings(read_variables_with_defaults(saved_environment), saved_environment)
    refuse_token_redirect(settings, terminal.environment)
    client = ScanClient.from_terminal(terminal, settings)
    missing_bot = _describe_missing_bot(unserved)
    if not client.source:
        raise Misconfigured(f"{missing_bot}, so ecos needs your token for {settings.github_host}: {SIGN_IN_ADVICE}")
    # The question is asked on standard output.
    if unserved.command.agent in ("", NO_AGENT) and is_stdout_terminal() and not wants_json():
        offer_crewai(saved_environment, is_model_new=False, says_yes=False, remembers_no=False)
    profile = unserved.command.agent or settings.drafting_profile
    agent_runner = StandaloneRunner(profile, saved_environment) if profile not in ("", NO_AGENT) else None
    print_safe_text(f"{missing_bot}, so ecos reads GitHub itself.", err=True)
    try:
        with (
            TemporaryDirectory(prefix="ecos-draft-", ignore_cleanup_errors=WINDOWS) as folder,
            asyncio.Runner(loop_factory=new_event_loop) as runner,
        ):
            draft = runner.run(
                _write_with_progress_bar(
                    unserved, client, crew_settings, agent_runner, Path(folder), environment=saved_environment
                )
            )
    except KeyboardInterrupt:
        print_safe_text(f"Stopped. {NOTHING_WRITTEN}", err=True)
        raise click.Abort from None
    return show_and_get_exit_code(_build_reply(draft, unserved), _show_reply)


def _find_option_that_needs_bot(command: Docs) -> str | None:
    options = {
        "--auto-update": command.auto,
        "--stop": command.stop,
        "--tick": command.tick,
        f"--{command.purpose}": command.purpose not in WRITERS,
    }
    return next((option for option, is_given in options.items() if is_given), None)


async def _write_with_progress_bar(
    unserved: UnservedCommand,
    client: ScanClient,
    crew_settings: CrewSettings,
    agent_runner: StandaloneRunner | None,
    folder: Path,
    *,
    environment: Mapping[str, str],
) -> StandaloneDraft:
    may_ask_model = crew_settings.model.name != EXTRACTIVE and unserved.command.agent in ("", NO_AGENT)
    async with client.connect() as github:
        if agent_runner and not await may_start_agent(agent_runner, unserved, github):
            agent_runner = None
        session = DraftSession(
            command=unserved.command,
            target=unserved.target,
            settings=client.settings,
            github=github,
            crews=CrewPool(crew_settings),
            runner=agent_runner,
            run_budget=crew_settings.run,
            day_budget=crew_settings.day.subtract(unserved.spent_today),
            count_usage=partial(count_model_usage, environment) if may_ask_model else None,
        )
        with show_progress_bar() as (bar, task):

            def show_progress(label: str) -> None:
                bar.update(task, description=add_rate_limit_wait(label, github))

            return await session.run(folder, show_progress)


def _build_reply(draft: StandaloneDraft, unserved: UnservedCommand) -> CommandReply:
    report = draft.report
    paragraphs = [" ".join(_describe_sources(draft))]
    if report.fault is CrewFault.UNAPPROVED:  # The usual advice is a command that only a bot would read.
        paragraphs.insert(0, OUTSIDER_PLAN)
        report = replace(report, fault=None)
    elif not draft.text and report.fault is CrewFault.EMPTY:
        paragraphs.insert(0, draft.why_empty)
    elif not draft.text:
        reason = explain_crew_fault(report.fault or CrewFault.BROKEN, report.flaws, agent=report.agent, is_split=False)
        paragraphs.insert(0, f"No draft could be made: {reason}.")
    if draft.text:
        paragraphs.append(f"{NOTHING_WRITTEN} {_advise_on_updates(draft, unserved)}")
    is_ok = bool(draft.text) or report.fault is CrewFault.EMPTY
    return add_model_failure(report, {"ok": is_ok, "text": draft.text, "message": "\n\n".join(paragraphs)})


def _show_reply(reply: CommandReply) -> None:
    reply = show_warning(reply)
    if reply["text"]:
        show_draft(reply["text"])
        print_safe_text("")
    show_sentences(reply["message"].splitlines())


def _describe_sources(draft: StandaloneDraft) -> Iterator[str]:
    """Yield sentences that say what was read, and what the draft may have missed."""
    lists = draft.sources.lists
    counts = ", ".join(f"{len(item_list.items):,} of {item_list.name}" for item_list in lists)
    yield f"Read the plan's linked work, and these issues and pull requests: {counts}."
    cuts = [
        f"{item_list.name} before {format_output_time(oldest, '%Y-%m-%d')}"
        if (oldest := item_list.oldest_time)
        else str(item_list.name)
        for item_list in lists
        if item_list.next_call
    ]
    if cuts:
        yield f"The limit is the newest {reading.MAX_SEARCHED_ITEMS:,}, which leaves out {', '.join(cuts)}."
    if hidden := draft.sources.hidden_repositories:
        yield f"Left out {', '.join(map(str, hidden))}, which not all readers of the plan may see."
    if draft.has_estimated_rights:
        yield (
            "GitHub hides people's permissions from this token, so ecos has estimated them, "
            "and may have missed work that is not merged (docs/reference/drafts.md#without-a-bot)."
        )


def _describe_missing_bot(unserved: UnservedCommand) -> str:
    match unserved.reason:
        case UnservedReason.NO_BOT:
            return f"No bot serves {unserved.target.name} here"
        case UnservedReason.STOPPED:
            return "Your bot is not running"
        case UnservedReason.OTHER_REPOSITORIES:
            return f"Your bot does not serve {unserved.target.name}"


def _advise_on_bot(unserved: UnservedCommand) -> str:
    match unserved.reason:
        case UnservedReason.NO_BOT:
            return f"start a bot with {quote_command('up', '--owner', unserved.target.owner)}"
        case UnservedReason.STOPPED:
            return f"start your bot with {quote_command('up')}"
        case UnservedReason.OTHER_REPOSITORIES:
            return "add the repository to your bot (docs/reference/configuration.md#select-repositories)"


def _advise_on_updates(draft: StandaloneDraft, unserved: UnservedCommand) -> str:
    if draft.is_read_only:
        return (
            f"To keep the plan up to date, somebody who may push to {draft.plan.repo} starts a bot with "
            f"{quote_command('up')}. Until then, repeat this command."
        )
    command = quote_command("docs", f"--{DraftPurpose.LINK_THEORY}", "--auto-update", "--issue", str(draft.plan))
    return f"To keep the plan up to date, {_advise_on_bot(unserved)}, and then run {command}."
