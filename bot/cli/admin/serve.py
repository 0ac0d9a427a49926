"""The command ``ecos serve``, which runs the bot until it is stopped."""

import asyncio
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from copy import replace
from pathlib import Path

import click
import structlog

from bot.api.shared_socket import SharedSocket
from bot.app.adapters import ReplicaAdapters
from bot.app.lifecycle import Running, run_replica
from bot.app.wiring import Bot
from bot.basics.errors import BrokenInvariant, Misconfigured, Outage
from bot.cli.admin.forwarded import ForwardedCommands
from bot.cli.client.service import describe_writer
from bot.cli.client.supervised import attach_to_supervisor, end_with_parent
from bot.cli.output.dashboard import describe_dashboard_address
from bot.cli.terminal import pass_settings
from bot.config.folder import make_data_folder
from bot.config.group import GroupFile
from bot.config.pbft import PbftFile, read_member_file
from bot.config.policy import find_policy_warnings
from bot.config.settings import Settings, find_misspelt_variables, read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.github.app_auth import load_private_key
from bot.system.event_loop import new_event_loop
from bot.system.garbage_collector import freeze_and_tune_collector
from bot.system.signals import create_stop_event
from bot.system.terminal import format_program_invocation


@click.command("serve")
@click.option("--group", metavar="FILE", help="Run as a member of a group, with its file from `ecos group init`.")
@click.option(
    "--poll",
    is_flag=True,
    help="Ask GitHub for changes, so that no public address is needed. Without an App, use your token.",
)
@click.option("--shared", type=int, multiple=True, hidden=True)
@click.option("--child", is_flag=True, hidden=True)
@pass_settings
def serve_command(
    environment: Mapping[str, str], group: str | None, poll: bool, shared: tuple[int, ...], child: bool
) -> None:
    """Run the bot until SIGTERM or Ctrl-C.

    The settings come from the environment (see docs/reference/configuration.md). A write to GitHub that is under way
    is finished first, within ten seconds; everything else is in the log and continues at the next start.
    """
    file = None if group is None else read_member_file(Path(group))
    if isinstance(file, PbftFile) and file.is_executor:
        raise Misconfigured(f"{group} is the executor's: start it with `ecos executor --group {group}`")
    if child:  # of `ecos orchestrate`, without its sockets and token
        end_with_parent()
    run_bot({**environment, "ECOS_POLL": "yes"} if poll else environment, file, shared)


def run_bot(environment: Mapping[str, str], file: GroupFile | PbftFile | None, shared: tuple[int, ...]) -> None:
    """Read the settings, and run the bot in a new event loop until it is stopped.

    ``file`` is the member file if the bot is part of a group. ``shared`` has the descriptors of the sockets
    that ``ecos orchestrate`` passes on.
    """
    settings = prepare_settings(environment, file)
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(_serve_until_stopped(settings, attach_to_supervisor(shared) if shared else None))


def prepare_settings(environment: Mapping[str, str], file: GroupFile | PbftFile | None) -> Settings:
    """Read a bot's settings and the user's token, and log what looks wrong. Raises Misconfigured."""
    pbft = file if isinstance(file, PbftFile) else None
    settings = read_settings(environment, load_private_key, make_data_folder, pbft=pbft)
    if settings.poll and file is not None:
        raise Misconfigured("A group needs webhooks: leave out --poll, and unset ECOS_POLL")
    if not settings.app_id:
        terminal = click.get_current_context().obj
        refuse_token_redirect(settings, terminal.environment)
        add_secret = terminal.redaction.add
        settings = replace(settings, user=build_user_auth(settings.github_host, environment, add_secret))
    if isinstance(file, GroupFile):
        settings = replace(settings, group=file)
    for name, advice in find_misspelt_variables(environment):
        structlog.get_logger().warning(name, doubt=advice)
    if settings.policy:
        for doubt in find_policy_warnings(settings.policy):
            structlog.get_logger().warning("ECOS_ECOSYSTEM", doubt=doubt)
    return settings


async def _serve_until_stopped(settings: Settings, shared: SharedSocket | None) -> None:
    """Start the bot, print its addresses, and wait for a stop signal."""
    stop = create_stop_event()
    async with start_bot(settings, shared) as replica:
        click.echo(f"ecos listens on {replica.url} (ledger: {settings.ledger_path})")
        if settings.dashboard and (url := replica.dashboard):
            click.echo(f"Dashboard: {describe_dashboard_address(settings.dashboard, url, replica.dashboard_key)}")
        announcement_task = asyncio.create_task(_announce_polling(replica.bot))
        try:
            await wait_for_stop(stop, replica)
        finally:
            announcement_task.cancel()


@asynccontextmanager
async def start_bot(settings: Settings, shared: SharedSocket | None = None) -> AsyncIterator[Running]:
    """Start the bot, and keep it running until the ``async with`` block ends.

    An outage that ends the bot after its start is raised as BrokenInvariant, unless a wrong setting caused
    it.
    """
    started = False
    commands = ForwardedCommands(click.get_current_context().find_root(), settings.data_dir)
    adapters = ReplicaAdapters(dashboard=shared.dashboard if shared else None, answer_command=commands.answer)
    try:
        async with run_replica(settings, adapters=adapters, shared=shared) as replica:
            started = True
            freeze_and_tune_collector()
            yield replica
    except (Outage, OSError) as error:
        if not started:
            raise
        cause = error.__cause__
        while isinstance(cause, Outage):
            cause = cause.__cause__
        if isinstance(cause, Misconfigured):  # a restart does not help
            raise cause from None
        raise BrokenInvariant(f"the bot stopped: {error}") from error


async def _announce_polling(bot: Bot) -> None:
    """If the bot polls, print that it does and, once GitHub has answered, under which account it writes."""
    if not bot.settings.poll:
        return
    click.echo(f"It polls {bot.settings.github_host} for changes, and needs no webhook.")
    while (polling := bot.build_polling_report())["writer"] is None:  # noqa: ASYNC110 nothing signals that
        await asyncio.sleep(0.5)
    click.echo(f"It writes {describe_writer(polling)}.")
    if bot.settings.user is not None and bot.settings.policy is None:
        click.echo(
            "It has no ecosystem.yml here. To choose repositories and plans, "
            f"stop it and run `{format_program_invocation()} init`."
        )


async def wait_for_stop(stop: asyncio.Event, replica: Running) -> None:
    """Return when ``stop`` is set; raise the error if the replica ends before that."""
    stopping = asyncio.create_task(stop.wait())
    broken = asyncio.create_task(replica.wait_for_failure())
    await asyncio.wait({stopping, broken}, return_when=asyncio.FIRST_COMPLETED)
    stopping.cancel()
    if broken.done() and not stop.is_set():
        await broken
        raise BrokenInvariant("the bot ended by itself")
    broken.cancel()
