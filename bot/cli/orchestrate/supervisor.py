"""Keeps a process running for each member that the group's log names and for its runner, and prints changes."""

import asyncio
import shutil
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress

import httpx2

from bot.api.server import get_socket_url
from bot.api.shared_socket import SharedSocket
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.admin import group
from bot.cli.client import local_bot
from bot.cli.orchestrate.child import MemberProcess, RunnerProcess
from bot.cli.orchestrate.folder import get_max_members
from bot.cli.output.formatting import print_safe_text
from bot.cluster.group.local import LocalGroup, allocate_local_seats
from bot.cluster.group.status import ACTIVE_ROLES, GroupStatus
from bot.config.folder import get_bot_address_path, get_local_group_path
from bot.config.variables import get_data_dir
from bot.system.private_files import write_private_file
from bot.system.signals import add_stop_signal_handler

CHECK_INTERVAL_S = 0.1
LEADERLESS_GRACE_S = 5.0
"""How long the group may be without a leader before that is reported. A shorter time is just an election."""
TOO_FEW_MEMBERS_MESSAGE = "too few members can start: correct that, and run this again"


def add_local_member(environment: Mapping[str, str], local: LocalGroup, name: str) -> GroupStatus:
    """Give the new member ``name`` a local address, add it to the running group, and return the group's status."""
    rows = group.send_group_request(environment, "current").members
    if local.get_member_folder(name).exists() and all(row.name != name for row in rows):
        raise Outage(f"{name} was removed, and has not stopped yet: try again")
    (seat,) = allocate_local_seats([name], (row.address for row in rows))
    return group.add_member(environment, local.group_folder, seat)


class GroupSupervisor:
    """Runs the processes of a local group, and keeps them in line with the membership in the group's log."""

    def __init__(
        self, environment: Mapping[str, str], shared: SharedSocket, target_members: Sequence[str], *, etcd: bool
    ) -> None:
        self._environment = environment
        self._shared = shared
        self._target_members = target_members
        """The members that the group is changed to, once, after its start. If empty, the group stays as it is."""
        self._uses_etcd = etcd
        self._data_dir = get_data_dir(environment)
        self._local_group = LocalGroup(get_local_group_path(self._data_dir))
        self._children: dict[str, MemberProcess] = {}
        self._restart_tasks: dict[str, asyncio.Task[None]] = {}
        self._profiles: dict[str, str] = {}
        self._runners: dict[str, tuple[RunnerProcess, asyncio.Task[None]]] = {}
        self._tasks = asyncio.TaskGroup()
        self._client = httpx2.AsyncClient(trust_env=False)
        self._last_line_by_topic: dict[object, str] = {}
        self._published_address = ""
        self._leader_seen_at = time.monotonic()

    async def run(self, profiles: Mapping[str, str]) -> None:
        """Run the group until a stop signal arrives, and then stop all processes. A second signal kills them.

        ``profiles`` maps the name of each member that gets a runner to that runner's profile. Raises
        Misconfigured if too few members can start.
        """
        self._profiles = dict(profiles)
        supervise_task = asyncio.create_task(self._supervise())

        def stop_or_kill() -> None:
            if not supervise_task.cancel():
                runners = [process for process, _ in self._runners.values()]
                for child in (*self._children.values(), *runners):
                    child.kill()

        add_stop_signal_handler(stop_or_kill)
        try:
            with suppress(asyncio.CancelledError):
                await supervise_task
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None
        finally:
            # Runners give their claims back, which needs the group.
            await asyncio.gather(*(runner.stop() for runner, _ in self._runners.values()))
            # The writer stops before the others, since it needs a quorum to record its last writes.
            if writer := self._find_writer():
                await writer.stop()
            await asyncio.gather(*(child.stop() for child in self._children.values()))
            self._print_line("stopped")

    async def _supervise(self) -> None:
        """Start all members, and then check the group and start due runners in an endless loop."""
        async with self._client, self._tasks:
            for name in self._list_member_names():
                self._start_member(name)
            self._tasks.create_task(self._reach_target_members())
            while True:
                try:
                    await self._check_group()
                    self._start_runners()
                except OSError as error:
                    self._print_if_changed("disk", f"{self._data_dir} cannot be written: {error.strerror}")
                await asyncio.sleep(CHECK_INTERVAL_S)

    async def _check_group(self) -> None:
        """Check the group once: publish its address, follow its membership, and report faults or a missing leader.

        Raises Misconfigured if too few members can start.
        """
        self._publish_address()
        failed = [child for child in self._children.values() if child.fault]
        if leadership := self._find_leader():
            self._leader_seen_at = time.monotonic()
            if await self._sync_with_membership(*leadership):
                self._report_faults(failed)
        elif all(child.status is None and not child.fault for child in self._children.values()):
            self._leader_seen_at = time.monotonic()
        elif time.monotonic() > self._leader_seen_at + LEADERLESS_GRACE_S or len(failed) == len(self._children):
            self._report_faults(failed)
            if len(failed) * (1 if self._uses_etcd else 2) >= len(self._children):
                raise Misconfigured(TOO_FEW_MEMBERS_MESSAGE)
            needed = "etcd answers" if self._uses_etcd else "a majority is up"
            self._print_if_changed("lead", f"no leader: no webhook is accepted until {needed}")

    async def _sync_with_membership(self, leader: MemberProcess, status: GroupStatus) -> bool:
        """Start the members that the leader lists as new, and delete the stopped ones that have left the group.

        Return whether the remaining child processes are now known to be members.
        """
        if self._last_line_by_topic.get("lead") != (line := f"{leader.name} leads"):
            self._local_group.update_leader_symlink(leader.name)
            self._print_if_changed("lead", line)
        for name in sorted(_get_member_names(status) - self._children.keys()):
            if self._local_group.group_folder.get_config_path(name).exists():
                self._start_member(name)
                self._print_line(f"{name} is added")
        stopped = {name for name, child in self._children.items() if not child.is_running}
        if stopped - _get_member_names(status) or any(
            self._has_unreported_fault(self._children[name]) for name in stopped
        ):
            # A ledger is deleted only once the group has answered without its member.
            if (current := await leader.fetch_group_status(self._client, "current")) is None:
                return False
            for name in stopped - _get_member_names(current):
                await self._delete_member(name)
        return True

    def _list_member_names(self) -> Sequence[str]:
        return self._local_group.list_member_names()

    def _create_member_process(self, name: str) -> MemberProcess:
        return MemberProcess(name, self._environment, self._shared, self._print_line)

    def _start_member(self, name: str) -> None:
        child = self._create_member_process(name)
        self._children[name] = child
        self._restart_tasks[name] = self._tasks.create_task(child.keep_running(self._client))

    def _start_runners(self) -> None:
        """Start the missing runners once the group is acting. A member that is about to be removed gets none."""
        names = (self._profiles.keys() & self._children.keys()) - self._runners.keys()
        if names and (writer := self._find_writer()) and writer.status and writer.status.acting:
            for name in sorted(names.intersection(self._target_members or names)):
                runner = RunnerProcess(self._profiles[name], self._environment, self._print_line)
                self._runners[name] = (runner, self._tasks.create_task(runner.keep_running(self._client)))

    async def _delete_member(self, name: str) -> None:
        """Stop the member ``name`` and its runner, and delete its files, including its ledger."""
        if name in self._runners:
            runner, restart_task = self._runners[name]
            restart_task.cancel()
            await runner.stop()
            del self._runners[name]
        self._restart_tasks[name].cancel()
        await self._children[name].stop()
        self._local_group.group_folder.delete_files(name)
        with suppress(FileNotFoundError):
            shutil.rmtree(self._local_group.get_member_folder(name))
        del self._children[name], self._restart_tasks[name]
        self._print_line(f"{name} is removed")

    async def _reach_target_members(self) -> None:
        """Add and remove members one at a time until the group has those that ``--agents`` names."""
        while self._target_members:
            await asyncio.sleep(CHECK_INTERVAL_S)
            if leadership := self._find_leader():
                try:
                    await self._change_one_member(leadership[0])
                except (Outage, UserMistake, Misconfigured) as error:
                    self._print_if_changed("agents", f"--agents is not in force yet: {error}")
                    await asyncio.sleep(LEADERLESS_GRACE_S)

    async def _change_one_member(self, leader: MemberProcess) -> None:
        """Add or remove one member to bring the group closer to the target members.

        New members are added first. An old one is removed only when they have the log.
        """
        if (status := await leader.fetch_group_status(self._client, "current")) is None:
            return
        missing = [name for name in self._target_members if name not in _get_member_names(status)]
        extra = [row for row in status.members if row.name not in self._target_members]
        are_others_up = all(row.role in ACTIVE_ROLES for row in status.members if row not in extra)
        if missing and len(status.members) < get_max_members(etcd=self._uses_etcd):
            await asyncio.to_thread(add_local_member, leader.environment, self._local_group, missing[0])
        elif not extra:
            self._target_members = ()
        elif are_others_up:
            next_to_leave = min(extra, key=lambda row: (row.role in ACTIVE_ROLES, row.name == leader.name))
            await asyncio.to_thread(group.send_group_request, leader.environment, "remove", name=next_to_leave.name)

    def _find_writer(self) -> MemberProcess | None:
        """Return the member that writes on GitHub, if there is one now."""
        return leadership[0] if (leadership := self._find_leader()) else None

    def _find_leader(self) -> tuple[MemberProcess, GroupStatus] | None:
        """Return the member that reports itself as the acting leader with the highest term, and its status."""
        statuses = ((child, child.status) for child in self._children.values() if child.status)
        leaders = ((child, status) for child, status in statuses if status.acting and status.leader == child.name)
        return max(leaders, key=lambda pair: pair[1].term, default=None)

    def _find_fallback_member(self) -> MemberProcess | None:
        """Return the member that terminal commands should ask directly, or None if the shared socket serves them.

        While no member accepts connections on the shared socket, a member can still say why at its own
        address.
        """
        answering = [child for child in self._children.values() if child.status]
        return answering[0] if answering and not any(child.is_up for child in answering) else None

    def _publish_address(self) -> None:
        """Write the address at which terminal commands reach the group into the data folder, if it has changed."""
        address = get_socket_url(self._shared.listening)
        if child := self._find_fallback_member():
            with suppress(Outage):  # it has just stopped
                address = local_bot.read_bot_address(child.environment)
        if address != self._published_address:
            temporary_file = get_bot_address_path(self._local_group.path)
            write_private_file(temporary_file, f"{address}\n")
            temporary_file.replace(get_bot_address_path(self._data_dir))
            self._published_address = address

    def _has_unreported_fault(self, child: MemberProcess) -> bool:
        return child.fault is not None and child not in self._last_line_by_topic

    def _report_faults(self, failed: Sequence[MemberProcess]) -> None:
        for child in failed:
            if child.name in self._children:
                self._print_if_changed(child, f"{child.name} is not restarted: {child.fault}")

    def _print_if_changed(self, topic: object, line: str) -> None:
        """Print ``line`` unless it is the last line that was printed about ``topic``."""
        if self._last_line_by_topic.get(topic) != line:
            self._last_line_by_topic[topic] = line
            self._print_line(line)

    def _print_line(self, line: str) -> None:
        """Print ``line`` with the time and the number of members that are up."""
        up_count = sum(child.is_up for child in self._children.values())
        with suppress(OSError):  # The group keeps running if the output is closed.
            print_safe_text(f"{time.strftime('%H:%M:%S')}  {up_count}/{len(self._children)} up  {line}")


def _get_member_names(status: GroupStatus) -> set[str]:
    return {row.name for row in status.members}
