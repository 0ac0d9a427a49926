"""Defines ``ecos orchestrate``: its options, and the checks that it makes before it changes anything."""

import asyncio
import time
from collections.abc import Mapping
from contextlib import ExitStack
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

from bot.api.server import get_socket_url, open_listening_socket
from bot.api.shared_socket import SharedSocket
from bot.basics.errors import Misconfigured, Outage
from bot.cli.admin import group
from bot.cli.admin.group_init import (
    add_etcd_options,
    algorithm_option,
    describe_fault_tolerance,
    parse_algorithm_option,
    parse_etcd_options,
)
from bot.cli.checkup.runtime import check_start_obstacles
from bot.cli.client.running_demo import Demo, find_running_demo
from bot.cli.orchestrate import folder
from bot.cli.orchestrate.child import get_logs_dir
from bot.cli.orchestrate.pbft import PbftSupervisor
from bot.cli.orchestrate.simulated import SimulatedGitHub, run_simulated_github
from bot.cli.orchestrate.supervisor import CHECK_INTERVAL_S, GroupSupervisor, add_local_member
from bot.cli.output.dashboard import describe_dashboard_address
from bot.cli.output.formatting import print_safe_text
from bot.cli.terminal import Terminal
from bot.cluster.group.local import LocalGroup
from bot.cluster.untrusted import advice
from bot.cluster.untrusted.founding import validate_replica_names
from bot.config.dashboard import HOST_VARIABLE, PORT_VARIABLE, derive_dashboard_key
from bot.config.folder import get_bot_address_path, get_local_group_path, make_data_folder, renew_operator_token
from bot.config.group import EtcdAddress, parse_member_name
from bot.config.settings import read_settings
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, get_data_dir
from bot.github.app_auth import load_private_key
from bot.runner.agents.profiles import list_user_profile_names
from bot.system.terminal import WINDOWS

REMOVAL_TIMEOUT_S = 120
"""The number of seconds that ``--remove`` waits for the member to stop."""


@dataclass(frozen=True, slots=True)
class _GroupOptions:
    """The members and settings that the user asks the group to have. Whatever is left out stays as it was."""

    names: list[str]
    algorithm: str | None
    sync: str | None
    etcd: EtcdAddress | None

    @property
    def is_pbft(self) -> bool:
        return self.algorithm == "pbft"


@click.command("orchestrate")
@click.option(
    "--agents", metavar="NAME,...", help="The names of the group's members. The default is those of the last run."
)
@algorithm_option
@click.option(
    "--state-sync",
    type=click.Choice(("distributed", "etcd"), case_sensitive=False),
    help="The members replicate the log themselves (the default), or through etcd.",
)
@add_etcd_options
@click.option("--add", metavar="NAME", multiple=True, help="Add a member to the running group.")
@click.option(
    "--remove", metavar="NAME", multiple=True, help="Remove a member from the running group, with its copy of the log."
)
@click.pass_obj
def orchestrate_command(terminal: Terminal, /, **options: Any) -> None:
    """Run a group of replicas on this machine, until SIGTERM or Ctrl-C.

    Each agent is an `ecos serve` process, which is restarted when it dies. It takes first the jobs of the repository
    with its name. If your own profiles file has that name, `ecos run --agent NAME` is kept running too. With pbft, 4 to
    7 agents only decide, and an `ecos executor` does the rest. The settings are those of `ecos serve`. Beside a
    running `ecos demo`, and without an App, the group gets a simulated GitHub, and no runners.
    See docs/reference/machines.md#on-one-machine.
    """
    if WINDOWS:
        raise Misconfigured("`ecos orchestrate` needs Linux or macOS: use `ecos serve`, or WSL")
    to_add = options.pop("add")
    to_remove = options.pop("remove")
    if to_add or to_remove:
        if len(to_add + to_remove) > 1 or any(value is not None for value in options.values()):
            raise click.UsageError("--add and --remove take one name, and no other option.")
        _add_or_remove_member(terminal.environment, parse_member_name(*to_add, *to_remove), adds=bool(to_add))
        return
    algorithm = parse_algorithm_option(options)
    names = _parse_agent_names(options["agents"])
    etcd = parse_etcd_options(options)
    sync = options["state_sync"]
    if etcd and sync == "distributed":
        raise click.UsageError("--etcd goes with --state-sync etcd.")
    try:
        with asyncio.Runner() as runner, ExitStack() as stack:
            environment = terminal.load_settings()
            github = None
            if demo := _find_demo_if_no_app(environment):
                hint = f"A simulated GitHub runs at {demo.url} and no App is set up: the group gets one of its own."
                print_safe_text(hint, err=True)
                github = stack.enter_context(run_simulated_github(environment, demo, runner))
                environment = github.environment
            group_options = _GroupOptions(names, algorithm, "etcd" if etcd else sync, etcd)
            _run_group(environment, group_options, runner, github)
    except OSError as error:
        if error.filename is None:
            raise
        raise Outage(
            f"{error.filename} cannot be used ({error.strerror}): correct that, or change ECOS_DATA_DIR"
        ) from None


def _find_demo_if_no_app(environment: Mapping[str, str]) -> Demo | None:
    """Return the running demo that the group should imitate, or None if there is none or an App is configured.

    A partly configured App also gives None, so that the user is told which settings are still missing.
    """
    if any(
        environment.get(name, "").strip() for name in ("ECOS_APP_ID", PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE)
    ):
        return None
    return find_running_demo(environment)


def _run_group(
    environment: Mapping[str, str], options: _GroupOptions, runner: asyncio.Runner, github: SimulatedGitHub | None
) -> None:
    """Check the settings, create or continue the local group, print its addresses, and supervise it until a signal."""
    settings = read_settings(environment, load_private_key)
    data = settings.data_dir
    profiles = {} if github else {name.lower(): name for name in list_user_profile_names(environment)}
    with ExitStack() as stack:
        if existed := data.is_dir():
            stack.enter_context(folder.lock_data_folder(data))
        listening = stack.enter_context(open_listening_socket(settings.host, settings.port))
        dashboard_settings = settings.dashboard
        dashboard_socket = (
            stack.enter_context(
                open_listening_socket(
                    dashboard_settings.host, dashboard_settings.port, f"{HOST_VARIABLE}, {PORT_VARIABLE}"
                )
            )
            if dashboard_settings
            else None
        )
        for diagnosis in check_start_obstacles(environment):
            raise Misconfigured(diagnosis.words)
        local = LocalGroup(get_local_group_path(data))
        if local.path.exists():
            options = _check_existing_group(data, options)
            origin = "continued"
        else:
            if options.is_pbft:
                validate_replica_names(options.names)
            folder.check_new_group(options.names, options.sync, options.etcd)
            if not existed:
                make_data_folder(data)
                stack.enter_context(folder.lock_data_folder(data))
            entries = folder.create_group(data, options.names, options.etcd, pbft=options.is_pbft)
            origin = f"new, with the {entries} entries of the database" if entries else "new"
        _show_group(local, options, origin)
        print_safe_text(f"Webhooks  {get_socket_url(listening)}/webhooks")
        shared = SharedSocket(listening, renew_operator_token(data), dashboard_socket)
        if dashboard_settings and dashboard_socket:
            dashboard_url = dashboard_settings.url or get_socket_url(dashboard_socket)
            dashboard_key = derive_dashboard_key(dashboard_settings, shared.token)
            addresses = describe_dashboard_address(dashboard_settings, dashboard_url, dashboard_key)
            print_safe_text(f"Dashboard {addresses}")
        print_safe_text(f"Logs      {get_logs_dir(data)}/NAME.log")
        if runner_names := [name for name in options.names or local.list_member_names() if name in profiles]:
            print_safe_text(f"Runners   {', '.join(runner_names)}: see {get_logs_dir(data)}/runners/NAME.log")
        if github:
            github.box.webhook_url = f"{get_socket_url(listening)}/webhooks"
            print_safe_text(github.render_instructions())
        print_safe_text("Ctrl-C stops all members.\n")
        stack.callback(get_bot_address_path(data).unlink, missing_ok=True)
        if options.is_pbft:
            runner.run(PbftSupervisor(environment, shared, options.names).run(profiles))
        else:
            runner.run(GroupSupervisor(environment, shared, options.names, etcd=bool(options.etcd)).run(profiles))


def _check_existing_group(data: Path, options: _GroupOptions) -> _GroupOptions:
    """Check that the existing group can continue with ``options``, and return them completed from its own settings."""
    if file := folder.find_existing_pbft_file(data, options.algorithm):
        replicas = folder.check_existing_pbft_group(data, file, options.names, options.sync)
        return replace(options, names=replicas, algorithm="pbft")
    return replace(options, etcd=folder.check_existing_group(data, options.names, options.sync, options.etcd))


def _show_group(local: LocalGroup, options: _GroupOptions, origin: str) -> None:
    """Print the group's members, its algorithm and its fault tolerance. ``origin`` says whether it is new or
    continued.
    """
    members = options.names or local.list_member_names()
    if options.is_pbft:
        print_safe_text(f"Group     {', '.join(members)} and an executor (PBFT, {origin})")
        print_safe_text(
            f"          {advice.describe_fault_tolerance(len(members))} Only the executor gets the App's key."
        )
        return
    print_safe_text(f"Group     {', '.join(members)} ({'etcd' if options.etcd else 'Raft'}, {origin})")
    print_safe_text(f"          {describe_fault_tolerance(len(members), etcd=bool(options.etcd))}")
    if leaving := [name for name in local.list_member_names() if name not in members]:
        print_safe_text(f"Removing  {', '.join(leaving)}: not in --agents")


def _add_or_remove_member(environment: Mapping[str, str], name: str, *, adds: bool) -> None:
    """Add the member ``name`` to the running group, or remove it and wait until it has stopped.

    Only the group's log is changed here. The supervisor starts and stops processes to match it.
    """
    data = get_data_dir(environment)
    local = LocalGroup(get_local_group_path(data))
    group.refuse_if_pbft(environment)
    if _find_demo_if_no_app(environment):
        raise Misconfigured(
            "a group beside the demo has a folder of its own: set ECOS_DATA_DIR as `ecos orchestrate` printed it"
        )
    if not folder.is_locked(data):
        raise Outage(f"`ecos orchestrate` does not run in {data} (ECOS_DATA_DIR): start it, with all names in --agents")
    status = (
        add_local_member(environment, local, name)
        if adds
        else group.send_group_request(environment, "remove", name=name)
    )
    deadline = time.monotonic() + REMOVAL_TIMEOUT_S
    if not adds:
        print_safe_text(f"Waiting for {name} to stop; if it is frozen, that takes a minute.")
    while not adds and local.get_member_folder(name).exists():
        if time.monotonic() > deadline:
            raise Outage(f"{name} is removed, but has not stopped yet: see `ecos group status`")
        time.sleep(CHECK_INTERVAL_S)
    fault_tolerance = describe_fault_tolerance(len(status.members), etcd=status.engine == "etcd")
    print_safe_text(f"{name} is {'added, and starts' if adds else 'removed'}. {fault_tolerance}")


def _parse_agent_names(text: str | None) -> list[str]:
    parts = [] if text is None else text.split(",")
    if not all(map(str.strip, parts)):
        raise Misconfigured("--agents has an empty name: write them like api,web,docs")
    names = [*map(parse_member_name, parts)]
    for name in names:
        if names.count(name) > 1:
            raise Misconfigured(f"--agents has {name} twice: give each agent its own name")
    return names
