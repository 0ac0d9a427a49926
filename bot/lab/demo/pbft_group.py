"""A PBFT group for the demo: four replicas in processes of their own, and the executor in this one."""

import asyncio
import sys
from contextlib import AsyncExitStack
from copy import replace
from itertools import cycle
from pathlib import Path

import click

from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.lifecycle import Running
from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import DeliveryId, Instant
from bot.cluster.group.local import LocalGroup, allocate_local_seats
from bot.cluster.group.status import ACTIVE_ROLES, GroupStatus
from bot.cluster.untrusted.founding import write_member_files
from bot.config.folder import get_ledger_path, make_data_folder
from bot.config.pbft import EXECUTOR_NAME, PbftFile, read_member_file
from bot.config.settings import Settings
from bot.lab.demo.clock import Clock
from bot.lab.demo.crashable_bot import CrashableBot
from bot.lab.sandbox.shell import Sandbox
from bot.log.history import CommittedHead
from bot.log.reader import LedgerReader
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.record.payload import make_webhook_cause
from bot.system.child_process import ChildProcess

NAMES = "abcd"
FIRST, LIAR = "a", "b"
"""The primaries of views 0 and 1."""
POLL_S = 0.02
_PACKAGES = Path(__file__).parents[3]


class PbftGroup:
    """Used like a :class:`CrashableBot`, which its executor is. GitHub's webhooks go to the replicas in turn."""

    def __init__(self, settings: Settings, timeouts: ReplicaTimeouts, adapters: ReplicaAdapters, box: Sandbox) -> None:
        assert isinstance(adapters.now, Clock)
        self.settings, self._clock, self._box = settings, adapters.now, box
        self._local = LocalGroup(settings.data_dir.absolute() / "replicas")
        self._executor = CrashableBot(settings, timeouts, adapters)
        self._replicas: dict[str, ChildProcess] = {}
        self._urls: dict[str, str] = {}
        self._logged: set[DeliveryId] = set()
        self._told: set[str] = set()
        self._stack = AsyncExitStack()

    @property
    def run(self) -> Running:
        return self._executor.run

    @property
    def url(self) -> str:
        return self._executor.url

    @property
    def kills(self) -> int:
        return self._executor.kills

    @property
    def up(self) -> bool:
        """Whether the replicas have nothing to do."""
        return self._executor.up and not self._undecided() and not self._unlogged()

    async def begin(self) -> None:
        """Returns when all work. Call :meth:`end` even if it fails."""
        local = self._local
        for path in (local.path, local.group_folder.path):
            make_data_folder(path)
        write_member_files(local.group_folder, allocate_local_seats((EXECUTOR_NAME, *NAMES)), CommittedHead())
        self._clock.share(local.path / "clock")
        await asyncio.gather(*(self._start(name, "honest") for name in NAMES))
        file = read_member_file(local.group_folder.get_config_path(EXECUTOR_NAME))
        assert isinstance(file, PbftFile)
        self._executor.settings = replace(self.settings, pbft=file)
        await self._executor.begin()
        self._stack.push_async_callback(self._executor.end)
        self._watching = asyncio.create_task(self._watch())
        self._stack.callback(self._watching.cancel)
        await self._settle()

    def kill(self) -> None:
        """Kill the executor, and start it again."""
        self._executor.kill()

    async def arm(self) -> None:
        """Replace a replica with a liar that has its keys and its ledger, and make it the primary."""
        click.echo(f"Replica {LIAR} is replaced by one that lies, and {FIRST} is killed.", err=True)
        for name, character in ((LIAR, "lying"), (FIRST, "honest")):
            del self._urls[name]
            await self._replicas.pop(name).stop()
            await self._start(name, character)
        await self._settle()

    async def finish(self) -> None:
        await self._settle()

    def differences(self) -> tuple[str, ...]:
        """A sentence for each honest replica whose log is not the executor's, and for a wrong accusation."""
        found, own = [], self.run.bot.ledger
        for name in NAMES.replace(LIAR, ""):
            with LedgerReader(get_ledger_path(self._local.get_member_folder(name))) as theirs:
                if [*theirs.read()] != [*own.read()]:
                    found.append(f"the log of replica {name} differs from the executor's")
        if (liars := self._liars()) != [LIAR]:
            found.append(f"there is proof against {liars}, but only {LIAR} lied")
        return tuple(found)

    def figures(self) -> dict[str, object]:
        return {"replicas": len(NAMES), "lied": ", ".join(self._liars()), "views": self._status().term + 1}

    async def mind(self) -> None:
        """Raise the error that ended a member, unless it was killed."""
        await self._executor.mind()
        for name, replica in self._replicas.items():
            if replica.returncode is not None:
                raise self._ended(name)
        if self._watching.done():
            self._watching.result()

    async def broken(self) -> None:
        while True:
            await self.mind()
            await asyncio.sleep(POLL_S)

    async def end(self) -> None:
        """The executor first: it needs a quorum to log its last writes."""
        try:
            await self._stack.aclose()
        finally:
            for replica in self._replicas.values():
                replica.stdin.close()
            for replica in [*self._replicas.values()]:
                await replica.wait()
                await replica.stop()

    async def _start(self, name: str, character: str) -> None:
        local, clock = self._local, self._local.path / "clock"
        arguments = (
            local.group_folder.get_config_path(name),
            local.get_member_folder(name),
            self._box.api_url,
            clock,
            character,
        )
        command = sys.executable, "-m", "bot.lab.demo.pbft_replica", *arguments
        with self._log(name).open("ab") as log:
            self._replicas[name] = await ChildProcess(command, folder=_PACKAGES, errors=log).start()
        self._urls[name] = (await self._replicas[name].stdout.readline()).decode().strip()
        if not self._urls[name]:
            raise self._ended(name)

    async def _settle(self) -> None:
        """Wait until all are up and have the same entries."""
        while True:
            await self.mind()
            if self._executor.up and (status := self._status()).acting:
                rows, applied = status.members, self.run.bot.state.applied_index
                if all(row.role in ACTIVE_ROLES and row.entry == applied for row in rows):
                    return
            await asyncio.sleep(POLL_S)

    async def _watch(self) -> None:
        """The story's clock stands still, but a primary that pauses before its next try needs time to pass."""
        names, applied = cycle(NAMES), 0
        while True:
            if url := self._urls.get(next(names)):
                self._box.webhook_url = f"{url}/webhooks"
            if self._executor.up:
                before, applied = applied, self.run.bot.state.applied_index
                if applied == before and self._undecided():
                    self._clock.leap(Instant(self._clock() + round(POLL_S * 1000)))
                self._show(self._status())
            await asyncio.sleep(POLL_S)

    def _show(self, status: GroupStatus) -> None:
        self._box.world.replicas = tuple((row.name, "liar" if row.lied else row.role) for row in status.members)
        lines = [f"Proved by its own signatures: {one.what}." for one in status.lies]
        if status.leader is not None:
            lines.append(f"Replica {status.leader} is the primary of view {status.term}.")
        for line in lines:
            if line not in self._told:
                self._told.add(line)
                click.echo(line, err=True)

    def _undecided(self) -> bool:
        state = self.run.bot.state
        return any(
            state.waiting_causes[cause].parked is None
            and not ((source := get_inbound_source(inbound)) and state.is_suspended(source.installation))
            for cause, inbound in self.run.bot.replica.inbounds.items()
        )

    def _unlogged(self) -> bool:
        """Whether a webhook was answered with 202, and is not in the executor's state yet."""
        bot = self.run.bot
        for guid, one in self._box.world.store.deliveries.items():
            if guid not in self._logged and any(tried.status == 202 for tried in one.attempts):
                entries = bot.ledger.find_entries_by_key(make_webhook_cause(self.settings.app_id, guid))
                if not entries or entries[0].entry.index > bot.state.applied_index:
                    return True
                self._logged.add(guid)
        return False

    def _status(self) -> GroupStatus:
        assert self.run.bot.group is not None
        return self.run.bot.group.build_status()

    def _liars(self) -> list[str]:
        return [one.name for one in self._status().lies]

    def _log(self, name: str) -> Path:
        return self._local.path / f"{name}.log"

    def _ended(self, name: str) -> BrokenInvariant:
        return BrokenInvariant(f"replica {name} has ended:\n{self._log(name).read_text('utf-8', 'replace')[-2_000:]}")
