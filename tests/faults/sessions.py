"""A fault test in which four Yjs clients and the tools edit one session, and move among three faulty replicas.

The seed fixes faults, moves and edits, but not the timing of the processes.
"""

import asyncio
import sys
from collections import Counter
from collections.abc import Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

import httpx2

from bot.features.feature_list import register_features
from bot.messaging.jsonrpc import UNAVAILABLE
from tests.faults.editors import Editor, start_npm_editor, start_pycrdt_editor
from tests.faults.faults import NETWORK_FAULTS, PROCESS_FAULTS
from tests.faults.github import GroupSandbox
from tests.faults.machines import BRIDGE_ADDRESS, Machines
from tests.faults.processes import ProcessGroup
from tests.faults.run import wait_until_settled

MEMBER_NAMES = ("a", "b", "c")
EDITORS = {
    "npm-1": start_npm_editor,
    "npm-2": start_npm_editor,
    "py-1": start_pycrdt_editor,
    "py-2": start_pycrdt_editor,
}
KILLS = ("SIGKILL", "SIGKILL", "SIGKILL", "SIGKILL of all")
CUTS = ("cut off", "cut off", *NETWORK_FAULTS)
STEPS_PER_PHASE, OFFLINE_EDITS = 80, 10_000
MAX_UNCHANGED_READS = 60
"""Copies count as permanently different if none has changed during this many reads from a healthy group."""


@dataclass
class Play:
    """Edits a session while faults are injected, and checks that all copies end with the expected content."""

    group: ProcessGroup
    web: httpx2.AsyncClient
    dice: Random
    editors: dict[str, Editor]
    session: str = ""
    notes: list[str] = field(default_factory=list)
    """The notes that the session must contain."""
    words: set[str] = field(default_factory=set)
    """The words that the session's pad must contain."""
    tally: Counter[str] = field(default_factory=Counter)

    async def run(self, faults: Sequence[str]) -> None:
        self.session = (await self._call_session_tool("a", "create", item="WAZAA#29", replicas=3))["session"]
        for fault in self.dice.sample(faults, len(faults)):
            await self._edit_during_fault(fault, self.dice.choice(MEMBER_NAMES))
        await self._wait_until_copies_converge()
        for name in ("npm-1", "py-1"):
            await self.editors[name]("go", None)
            await self._make_random_edits(name, OFFLINE_EDITS)
        await self._edit_during_fault("SIGKILL", self.dice.choice(MEMBER_NAMES))
        await self._wait_until_copies_converge()

    async def _edit_during_fault(self, fault: str, victim: str) -> None:
        """Inject a fault at the member ``victim``. All clients write while it begins and while it lasts."""
        self.tally[fault] += 1
        for name in self.editors:
            await self._move_to_random_member(name)
        await self._take_random_steps(MEMBER_NAMES)
        for name in self.editors:
            await self._make_random_edits(name, 20)
        self.group.troubled = {victim}
        async with (PROCESS_FAULTS | NETWORK_FAULTS)[fault](self.group, victim, self.dice):
            await self._take_random_steps(MEMBER_NAMES if fault in CUTS else self.group.members_without_fault)
        self.group.troubled = set()
        await self.group.wait_until_all_healthy()

    async def _take_random_steps(self, running: Sequence[str]) -> None:
        for _ in range(STEPS_PER_PHASE):
            name, roll = self.dice.choice([*self.editors]), self.dice.random()
            if roll < 0.1:
                await self._move_to_random_member(name)
            elif roll < 0.15:
                word = self._make_unique_word("note by tool")
                await self._call_session_tool(self.dice.choice(running), "note", session=self.session, text=word)
                self.notes.append(f"tools: {word}")
            else:
                await self._make_random_edits(name, 1)
            await asyncio.sleep(0.01)

    async def _move_to_random_member(self, name: str) -> None:
        self.tally["move"] += 1
        url = self.group.seen(self.dice.choice(MEMBER_NAMES)).url
        await self.editors[name]("go", f"{url}/sessions/{self.session}")

    async def _make_random_edits(self, name: str, times: int) -> None:
        kinds = self.dice.choices(("note", "insert", "delete"), (3, 5, 2), k=times)
        edits = [(operation, self._make_unique_word(operation), self.dice.random()) for operation in kinds]
        self.notes += (f"{name}: {word}" for operation, word, _ in edits if operation == "note")
        self.words.update(word for operation, word, _ in edits if operation == "insert")
        self.words.difference_update(await self.editors[name]("edit", edits))

    def _make_unique_word(self, operation: str) -> str:
        self.tally[operation] += 1
        return "{1}{0}{2}".format(self.tally.total(), *self.dice.choices("aé語😀🚀", k=2))

    async def _wait_until_copies_converge(self) -> None:
        """Wait until the copies of all clients and members have the expected content, without making a client
        reconnect.
        """
        expected, last, unchanged_reads = (sorted(self.words), sorted(self.notes)), None, 0
        while True:
            copies = {name: await editor("read", None) for name, editor in self.editors.items()}
            for name in MEMBER_NAMES:
                shown = await self._call_session_tool(name, "show", session=self.session, size=10**7)
                copies[name] = shown["pad"], [f"{n['by']}: {n['text']}" for n in shown["notes"]]
            wrong = {
                name: [*{*pad.split(), *notes} ^ {*self.words, *self.notes}][:5]
                for name, (pad, notes) in copies.items()
                if (sorted(pad.split()), sorted(notes)) != expected or pad != copies["a"][0]
            }
            if not wrong:
                return
            last, unchanged_reads = copies, unchanged_reads + 1 if copies == last else 0
            assert unchanged_reads < MAX_UNCHANGED_READS, f"copies differ: {wrong}"
            await self.group.wait_until_all_healthy()
            await asyncio.sleep(0.5)

    async def _call_session_tool(self, member_name: str, verb: str, **params: object) -> Any:
        """Call a session tool at a member, retry while the group is unavailable, and return the result.

        A note is sent only once, because it needs no majority.
        """
        call = {"jsonrpc": "2.0", "id": 1, "method": f"session.{verb}", "params": params}
        url = f"{self.group.seen(member_name).url}/rpc"
        while "error" in (answer := (await self.web.post(url, json=call, timeout=None)).json()):
            assert verb != "note", answer
            assert answer["error"]["code"] == UNAVAILABLE, answer
        assert answer["result"]["ok"], answer
        return answer["result"]


async def run_session_fault_test(folder: str, setting: str, seed: str, *bugs: str) -> None:
    machines = Machines(Path(folder), MEMBER_NAMES) if setting == "namespaces" else None
    github = GroupSandbox(Path(folder), 0, int(seed))
    async with AsyncExitStack() as stack:
        enter = stack.enter_async_context
        await enter(github.serve_members(BRIDGE_ADDRESS if machines else "127.0.0.1", MEMBER_NAMES))
        group = ProcessGroup(Path(folder), github.urls, machines, bugs)
        stack.push_async_callback(group.kill)
        github.route = lambda _: group.seen(group.members_without_fault[0]).url
        await group.create_and_start(None)
        await wait_until_settled(group, github)
        tokens = {
            agent_name: await group.ask(await group.wait_for_acting_leader(), "add_agent", agent_name)
            for agent_name in ("tools", *EDITORS)
        }
        editors = {name: await enter(start(name, tokens[name])) for name, start in EDITORS.items()}
        headers = {"authorization": f"Bearer {tokens['tools']}", "connection": "close"}
        web = await enter(httpx2.AsyncClient(trust_env=False, headers=headers))
        fault_test = Play(group, web, Random(int(seed)), editors)
        await fault_test.run((*KILLS, *CUTS) if machines else KILLS)
    for name in MEMBER_NAMES:
        log_text = (group.folder / f"{name}.log").read_text()
        assert not [forbidden for forbidden in ("Traceback", *tokens.values()) if forbidden in log_text], log_text[
            -3_000:
        ]
    print(", ".join(f"{operation}: {count:,}" for operation, count in sorted(fault_test.tally.items())))


if __name__ == "__main__":
    register_features()
    asyncio.run(run_session_fault_test(*sys.argv[1:]))
