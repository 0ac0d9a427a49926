"""Runs the bot, the dashboard and the runner in one process.

Ctrl-C stops the runner first, since the runner needs the bot to shut down cleanly.
"""

import asyncio
from collections.abc import Callable

import click

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.admin.serve import prepare_settings, start_bot, wait_for_stop
from bot.cli.agents.preload import preload_github_client
from bot.cli.agents.repository_commands.trying import run_on_base_branches
from bot.cli.client.awake import stay_awake_for_work
from bot.cli.notify.messenger import Messenger
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.logs import configure_logs_for_person
from bot.cli.terminal import Terminal
from bot.cli.up.browser import show_dashboard
from bot.cli.up.command_editor import LocalCommandEditor
from bot.cli.up.dashboard import restore_bot_port, restore_dashboard, save_ports
from bot.cli.up.full_disk import is_caused_by_full_disk, wait_for_room
from bot.cli.up.jobs import JobWorker
from bot.cli.up.model import find_model_fault
from bot.cli.up.needs import NeedsPrinter, print_with_time
from bot.cli.up.preparation import StartChoices
from bot.cli.up.runner import run_with_limit
from bot.cli.up.scripts import ScriptRunners
from bot.config.dashboard_memory import DashboardMemory
from bot.config.folder import get_dashboard_address_path, get_dashboard_memory_path
from bot.config.settings import Settings
from bot.config.variables import get_start_command
from bot.crews.install_check import check_crewai
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE
from bot.system.event_loop import new_event_loop
from bot.system.files import remove_file
from bot.system.private_files import write_private_file
from bot.system.signals import add_stop_signal_handler, create_stop_event
from bot.system.tasks import cancel_and_wait
from bot.system.terminal import WINDOWS, substitute_program_name

_NEEDS_WORKER_NAME = "what needs you"
_JOBS_WORKER_NAME = "jobs of runners"
_PORT_VARIABLES = ("ECOS_PORT", "ECOS_DASHBOARD_PORT")


def run_bot_and_runner(terminal: Terminal, choices: StartChoices, *, in_browser: bool) -> None:
    """Run the bot, the dashboard and the runner until Ctrl-C. After a full disk, they start again."""
    configure_logs_for_person(terminal.redaction, STANDING_BACK_MESSAGE)
    environment = terminal.load_settings()
    ports = {name: environment.get(name, "").strip() or "0" for name in _PORT_VARIABLES}
    settings = prepare_settings({**environment, **ports, "ECOS_POLL": "yes"}, None)
    memory = DashboardMemory(get_dashboard_memory_path(settings.data_dir))
    should_start = True
    while should_start:
        restored = restore_bot_port(restore_dashboard(settings, memory), memory)
        try:
            # uvloop would fork this large process for each git command, which costs three times as much.
            with asyncio.Runner(loop_factory=new_event_loop if WINDOWS else None) as runner:
                runner.run(_run_until_stopped(terminal, restored, choices, in_browser=in_browser))
            break
        except Exception as error:  # Each part that writes reports a full disk in its own way.
            if not is_caused_by_full_disk(error, settings.data_dir):
                raise
        in_browser = False
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            should_start = runner.run(wait_for_room(settings, environment))


async def _run_until_stopped(
    terminal: Terminal, settings: Settings, choices: StartChoices, *, in_browser: bool
) -> None:
    stop = create_stop_event()
    address_file = get_dashboard_address_path(settings.data_dir)
    async with start_bot(settings) as replica:
        jobs = JobWorker(terminal.load_settings())

        def tell(line: str) -> None:
            print_with_time(terminal.redaction(line))

        replica.bot.preflight.attach_machine(LocalCommandEditor(terminal), jobs.wake, tell, terminal.reported_causes)
        scripts = ScriptRunners(terminal.load_settings(), lambda: replica.bot.calls.replica.state, tell)
        address = replica.bot.dashboard_sign_in_url
        write_private_file(address_file, f"{address}\n")
        if settings.dashboard and settings.dashboard.memory:
            save_ports(settings.dashboard.memory, replica.url)
        show_dashboard(address, in_browser=in_browser)
        print_safe_text("ecos runs until you press Ctrl-C.")
        supervisor = replica.bot.supervisor
        messenger = Messenger(terminal.load_settings(), str(replica.dashboard), replica.bot.calls.ports.now())
        supervisor.keep_running(_NEEDS_WORKER_NAME, NeedsPrinter(replica.bot, messenger))
        supervisor.keep_running(_JOBS_WORKER_NAME, jobs)
        tasks = [
            asyncio.create_task(_warn_of_model_problems(terminal, settings)),
            asyncio.create_task(_try_new_commands(terminal, choices, tell)),
            supervisor.start_essential("runner", _run_agent(terminal, choices.agent, stop)),
            supervisor.start_essential("scripts", scripts.run(choices.agent)),
        ]
        try:
            async with stay_awake_for_work(terminal.load_settings(), has_message=messenger.has_message):
                await wait_for_stop(stop, replica)
        finally:
            remove_file(address_file)
            await supervisor.stop_parts(_NEEDS_WORKER_NAME, _JOBS_WORKER_NAME)
            await cancel_and_wait(*tasks, repeat_seconds=10)
            await messenger.aclose()


async def _warn_of_model_problems(terminal: Terminal, settings: Settings) -> None:
    if settings.crews:
        fault = await find_model_fault(settings.crews.model, terminal.load_settings())
        if fault:
            print_with_time(terminal.redaction(fault))
    if crewai_problem := await asyncio.to_thread(check_crewai, settings.crews):
        print_with_time(crewai_problem)


async def _try_new_commands(terminal: Terminal, choices: StartChoices, tell: Callable[[str], None]) -> None:
    """Try the commands that were accepted before the bot ran, beside all other work."""
    if choices.agent and choices.untried_repositories:
        await preload_github_client()
        # Only the first line of a result gets the time, so that lines for a profile can be pasted.
        await run_on_base_branches(terminal.load_settings(), choices.agent, choices.untried_repositories, show=tell)


async def _run_agent(terminal: Terminal, agent: str | None, stop: asyncio.Event) -> None:
    """Run the runner for ``agent``, which takes over Ctrl-C, and set ``stop`` when it ends.

    If the runner cannot run, the bot goes on without it.
    """
    start = get_start_command(terminal.environment)
    if agent is None:
        print_safe_text(substitute_program_name(f"No agent works on issues.\n  Start one: `{start} --agent NAME`"))
    else:
        await preload_github_client()
        try:
            await run_with_limit(terminal.load_settings(), agent)
        except (Misconfigured, UserMistake, Outage) as error:
            add_stop_signal_handler(stop.set)
            print_with_time(terminal.redaction(f"No agent works until you restart `{start}`: {error}"))
        except click.Abort:  # a second Ctrl-C
            stop.set()
        else:
            stop.set()
    await stop.wait()
