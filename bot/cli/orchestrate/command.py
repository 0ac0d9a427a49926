"""The options of ``ecos orchestrate``, and the checks before it changes anything."""

import asyncio
import time
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from bot.api.server import listen, url_of
from bot.api.shared_socket import Shared
from bot.cli.admin import group
from bot.cli.admin.group_init import (
    algorithm_of,
    algorithm_option,
    etcd_of,
    etcd_options,
    tolerance,
)
from bot.cli.checkup.runtime import before_start
from bot.cli.client.running_demo import Demo, demo_beside
from bot.cli.orchestrate import folder
from bot.cli.orchestrate.child import logs_in
from bot.cli.orchestrate.pbft import PbftSupervisor
from bot.cli.orchestrate.supervisor import ROUND_S, Supervisor, add
from bot.cli.output.formatting import show
from bot.cli.terminal import Terminal
from bot.cluster.group.local import LocalGroup
from bot.cluster.untrusted import advice
from bot.cluster.untrusted.founding import check_replicas
from bot.config.dashboard import (
    HOST_VARIABLE,
    PORT_VARIABLE,
    derive_dashboard_key,
    format_dashboard_addresses,
)
from bot.config.folder import (
    get_bot_address_path,
    get_local_group_path,
    make_data_folder,
    renew_operator_token,
)
from bot.config.group import EtcdAddress, parse_member_name
from bot.config.settings import read_settings
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, get_data_dir
from bot.errors import Misconfigured, Outage
from bot.github.app_auth import load_private_key
from bot.runner.agents.profiles import list_user_profile_names
from bot.system.terminal import WINDOWS

if TYPE_CHECKING:
    from bot.cli.orchestrate.simulated import Simulated

LEAVE_S = 120
"""Seconds that ``--remove`` waits for the member to stop."""


@dataclass(frozen=True, slots=True)
class _Wanted:
    """What is left out stays as it was."""

    names: list[str]
    algorithm: str | None
    sync: str | None
    etcd: EtcdAddress | None

    @property
    def pbft(self) -> bool:
        return self.algorithm == "pbft"


@click.command("orchestrate")
@click.option(
    "--agents", metavar="NAME,...", help="The members; without it, those of the last run."
)
@algorithm_option
@click.option(
    "--state-sync",
    type=click.Choice(("distributed", "etcd"), case_sensitive=False),
    help="The members replicate the log themselves (the default), or through etcd.",
)
@etcd_options
@click.option("--add", metavar="NAME", multiple=True, help="Add an agent to the running group.")
@click.option(
    "--remove", metavar="NAME", multiple=True, help="Remove one, and its copy of the log."
)
@click.pass_obj
def orchestrate_command(terminal: Terminal, /, **options: Any) -> None:
    """Run a group of replicas on this machine, until SIGTERM or Ctrl-C.

    Each agent is an `ecos serve` process, which is restarted when it dies. It takes first the jobs of the repository
    with its name. If your own profiles file has that name, `ecos run --agent NAME` is kept running too. With pbft, 4 to
    7 agents only decide, and an `ecos executor` does the rest. The settings are those of `ecos serve`. Beside a
    running `ecos demo`, and without an App, the group gets a simulated GitHub, and no runners.
    See docs/machines.md#on-one-machine.
    """
    if WINDOWS:
        raise Misconfigured("`ecos orchestrate` needs Linux or macOS: use `ecos serve`, or WSL")
    more = options.pop("add")
    fewer = options.pop("remove")
    if more or fewer:
        if len(more + fewer) > 1 or any(one is not None for one in options.values()):
            raise click.UsageError("--add and --remove take one name, and no other option.")
        _change(terminal.environment, parse_member_name(*more, *fewer), adds=bool(more))
        return
    algorithm = algorithm_of(options)
    names = _names(options["agents"])
    etcd = etcd_of(options)
    sync = options["state_sync"]
    if etcd and sync == "distributed":
        raise click.UsageError("--etcd goes with --state-sync etcd.")
    try:
        with asyncio.Runner() as runner, ExitStack() as stack:
            environment = terminal.settings()
            github = None
            if demo := _demo(environment):
                from bot.cli.orchestrate.simulated import simulated  # noqa: PLC0415 only this needs the lab

                hint = f"A demo runs at {demo.url} and no App is set up: the group gets a simulated GitHub of its own."
                show(hint, err=True)
                github = stack.enter_context(simulated(environment, demo, runner))
                environment = github.environment
            wanted = _Wanted(names, algorithm, "etcd" if etcd else sync, etcd)
            _run(environment, wanted, runner, github)
    except OSError as error:
        if error.filename is None:
            raise
        raise Outage(
            f"{error.filename} cannot be used ({error.strerror}): correct that, or change ECOS_DATA_DIR"
        ) from None


def _demo(environment: Mapping[str, str]) -> Demo | None:
    """Who has set a part of an App is told what else it needs."""
    if any(
        environment.get(name, "").strip()
        for name in ("ECOS_APP_ID", PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE)
    ):
        return None
    return demo_beside(environment)


def _run(
    environment: Mapping[str, str],
    wanted: _Wanted,
    runner: asyncio.Runner,
    github: "Simulated | None",
) -> None:
    settings = read_settings(environment, load_private_key)
    data = settings.data_dir
    profiles = (
        {} if github else {name.lower(): name for name in list_user_profile_names(environment)}
    )
    with ExitStack() as stack:
        if existed := data.is_dir():
            stack.enter_context(folder.locked(data))
        listening = stack.enter_context(listen(settings.host, settings.port))
        own = settings.dashboard
        pages = (
            stack.enter_context(listen(own.host, own.port, f"{HOST_VARIABLE}, {PORT_VARIABLE}"))
            if own
            else None
        )
        for finding in before_start(environment):
            raise Misconfigured(finding.words)
        local = LocalGroup(get_local_group_path(data))
        if local.path.exists():
            wanted = _continued(data, wanted)
            how = "continued"
        else:
            if wanted.pbft:
                check_replicas(wanted.names)
            folder.check_new(wanted.names, wanted.sync, wanted.etcd)
            if not existed:
                make_data_folder(data)
                stack.enter_context(folder.locked(data))
            entries = folder.make(data, wanted.names, wanted.etcd, pbft=wanted.pbft)
            how = f"new, with the {entries} entries of the ledger" if entries else "new"
        _show_group(local, wanted, how)
        show(f"Webhooks  {url_of(listening)}/webhooks")
        shared = Shared(listening, renew_operator_token(data), pages)
        if own and pages:
            show(
                f"Dashboard {format_dashboard_addresses(own, own.url or url_of(pages), derive_dashboard_key(own, shared.token))}"
            )
        show(f"Logs      {logs_in(data)}/NAME.log")
        if running := [name for name in wanted.names or local.names() if name in profiles]:
            show(f"Runners   {', '.join(running)}: see {logs_in(data)}/runners/NAME.log")
        if github:
            github.box.webhook_url = f"{url_of(listening)}/webhooks"
            show(github.advice())
        show("Ctrl-C stops all members.\n")
        stack.callback(get_bot_address_path(data).unlink, missing_ok=True)
        if wanted.pbft:
            runner.run(PbftSupervisor(environment, shared, wanted.names).run(profiles))
        else:
            runner.run(
                Supervisor(environment, shared, wanted.names, etcd=bool(wanted.etcd)).run(profiles)
            )


def _continued(data: Path, wanted: _Wanted) -> _Wanted:
    if file := folder.old_pbft(data, wanted.algorithm):
        replicas = folder.check_pbft(data, file, wanted.names, wanted.sync)
        return replace(wanted, names=replicas, algorithm="pbft")
    return replace(wanted, etcd=folder.check_old(data, wanted.names, wanted.sync, wanted.etcd))


def _show_group(local: LocalGroup, wanted: _Wanted, how: str) -> None:
    members = wanted.names or local.names()
    if wanted.pbft:
        show(f"Group     {', '.join(members)} and an executor (PBFT, {how})")
        show(f"          {advice.tolerance(len(members))} Only the executor gets the App's key.")
        return
    show(f"Group     {', '.join(members)} ({'etcd' if wanted.etcd else 'Raft'}, {how})")
    show(f"          {tolerance(len(members), etcd=bool(wanted.etcd))}")
    if leaving := [name for name in local.names() if name not in members]:
        show(f"Removing  {', '.join(leaving)}: not in --agents")


def _change(environment: Mapping[str, str], name: str, *, adds: bool) -> None:
    """Only the log is changed here; the supervisor starts and stops processes to match it."""
    data = get_data_dir(environment)
    local = LocalGroup(get_local_group_path(data))
    group.refuse_pbft(environment)
    if _demo(environment):
        raise Misconfigured(
            "a group beside the demo has a folder of its own: set ECOS_DATA_DIR as `ecos orchestrate` printed it"
        )
    if not folder.is_locked(data):
        raise Outage(
            f"`ecos orchestrate` does not run in {data} (ECOS_DATA_DIR): start it, with all names in --agents"
        )
    status = add(environment, local, name) if adds else group.ask(environment, "remove", name=name)
    deadline = time.monotonic() + LEAVE_S
    if not adds:
        show(f"Waiting for {name} to stop; if it is frozen, that takes a minute.")
    while not adds and local.folder(name).exists():
        if time.monotonic() > deadline:
            raise Outage(f"{name} is removed, but has not stopped yet: see `ecos group status`")
        time.sleep(ROUND_S)
    spare = tolerance(len(status.members), etcd=status.engine == "etcd")
    show(f"{name} is {'added, and starts' if adds else 'removed'}. {spare}")


def _names(text: str | None) -> list[str]:
    parts = [] if text is None else text.split(",")
    if not all(map(str.strip, parts)):
        raise Misconfigured("--agents has an empty name: write them like wazaa,fluence,kiva")
    names = [*map(parse_member_name, parts)]
    for name in names:
        if names.count(name) > 1:
            raise Misconfigured(f"--agents has {name} twice: give each agent its own name")
    return names
