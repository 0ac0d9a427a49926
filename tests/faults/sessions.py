"""Four Yjs clients and the tools write in one session, and move among three replicas that have faults.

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

import httpx

from bot.feature_list import register_features
from bot.messaging.jsonrpc import UNAVAILABLE
from tests.faults.editors import Editor, of_npm, of_pycrdt
from tests.faults.faults import OF_LINKS, OF_PROCESSES
from tests.faults.github import GitHub
from tests.faults.machines import BRIDGE, Machines
from tests.faults.processes import Group
from tests.faults.run import settled

NAMES = ("a", "b", "c")
EDITORS = {"npm-1": of_npm, "npm-2": of_npm, "py-1": of_pycrdt, "py-2": of_pycrdt}
KILLS = ("SIGKILL", "SIGKILL", "SIGKILL", "SIGKILL of all")
CUTS = ("cut off", "cut off", *OF_LINKS)
STEPS, OFFLINE = 80, 10_000
LOOKS = 60
"""Copies differ for good if none has changed while a healthy group answered so often."""


@dataclass
class Play:
    """``notes`` and ``words``: what the session has to contain."""

    group: Group
    web: httpx.AsyncClient
    dice: Random
    editors: dict[str, Editor]
    session: str = ""
    notes: list[str] = field(default_factory=list)
    words: set[str] = field(default_factory=set)
    tally: Counter[str] = field(default_factory=Counter)

    async def run(self, faults: Sequence[str]) -> None:
        self.session = (await self._tool("a", "create", item="WAZAA#29", replicas=3))["session"]
        for fault in self.dice.sample(faults, len(faults)):
            await self._suffer(fault, self.dice.choice(NAMES))
        await self._equal()
        for name in ("npm-1", "py-1"):
            await self.editors[name]("go", None)
            await self._edit(name, OFFLINE)
        await self._suffer("SIGKILL", self.dice.choice(NAMES))
        await self._equal()

    async def _suffer(self, fault: str, victim: str) -> None:
        """All write while it begins, and while it lasts."""
        self.tally[fault] += 1
        for name in self.editors:
            await self._move(name)
        await self._steps(NAMES)
        for name in self.editors:
            await self._edit(name, 20)
        self.group.troubled = {victim}
        async with (OF_PROCESSES | OF_LINKS)[fault](self.group, victim, self.dice):
            await self._steps(NAMES if fault in CUTS else self.group.well)
        self.group.troubled = set()
        await self.group.healthy()

    async def _steps(self, running: Sequence[str]) -> None:
        for _ in range(STEPS):
            name, what = self.dice.choice([*self.editors]), self.dice.random()
            if what < 0.1:
                await self._move(name)
            elif what < 0.15:
                word = self._word("note by tool")
                await self._tool(self.dice.choice(running), "note", session=self.session, text=word)
                self.notes.append(f"tools: {word}")
            else:
                await self._edit(name, 1)
            await asyncio.sleep(0.01)

    async def _move(self, name: str) -> None:
        self.tally["move"] += 1
        url = self.group.seen(self.dice.choice(NAMES)).url
        await self.editors[name]("go", f"{url}/sessions/{self.session}")

    async def _edit(self, name: str, times: int) -> None:
        kinds = self.dice.choices(("note", "insert", "delete"), (3, 5, 2), k=times)
        edits = [(what, self._word(what), self.dice.random()) for what in kinds]
        self.notes += (f"{name}: {word}" for what, word, _ in edits if what == "note")
        self.words.update(word for what, word, _ in edits if what == "insert")
        self.words.difference_update(await self.editors[name]("edit", edits))

    def _word(self, what: str) -> str:
        self.tally[what] += 1
        return "{1}{0}{2}".format(self.tally.total(), *self.dice.choices("aé語😀🚀", k=2))

    async def _equal(self) -> None:
        """No client is made to connect again for this."""
        wanted, last, looks = (sorted(self.words), sorted(self.notes)), None, 0
        while True:
            copies = {name: await editor("read", None) for name, editor in self.editors.items()}
            for name in NAMES:
                shown = await self._tool(name, "show", session=self.session, size=10**7)
                copies[name] = shown["pad"], [f"{n['by']}: {n['text']}" for n in shown["notes"]]
            wrong = {
                name: [*{*pad.split(), *notes} ^ {*self.words, *self.notes}][:5]
                for name, (pad, notes) in copies.items()
                if (sorted(pad.split()), sorted(notes)) != wanted or pad != copies["a"][0]
            }
            if not wrong:
                return
            last, looks = copies, looks + 1 if copies == last else 0
            assert looks < LOOKS, f"copies differ: {wrong}"
            await self.group.healthy()
            await asyncio.sleep(0.5)

    async def _tool(self, at: str, verb: str, **params: object) -> Any:
        """A note is sent only once: it needs no majority."""
        call = {"jsonrpc": "2.0", "id": 1, "method": f"session.{verb}", "params": params}
        url = f"{self.group.seen(at).url}/rpc"
        while "error" in (answer := (await self.web.post(url, json=call, timeout=None)).json()):
            assert verb != "note", answer
            assert answer["error"]["code"] == UNAVAILABLE, answer
        assert answer["result"]["ok"], answer
        return answer["result"]


async def play(folder: str, setting: str, seed: str, *bugs: str) -> None:
    machines = Machines(Path(folder), NAMES) if setting == "namespaces" else None
    github = GitHub(Path(folder), 0, int(seed))
    async with AsyncExitStack() as stack:
        enter = stack.enter_async_context
        await enter(github.serving(BRIDGE if machines else "127.0.0.1", NAMES))
        group = Group(Path(folder), github.urls, machines, bugs)
        stack.push_async_callback(group.kill)
        github.route = lambda _: group.seen(group.well[0]).url
        await group.found(None)
        await settled(group, github)
        tokens = {
            one: await group.ask(await group.leader(), "add_agent", one)
            for one in ("tools", *EDITORS)
        }
        editors = {name: await enter(start(name, tokens[name])) for name, start in EDITORS.items()}
        headers = {"authorization": f"Bearer {tokens['tools']}", "connection": "close"}
        web = await enter(httpx.AsyncClient(trust_env=False, headers=headers))
        played = Play(group, web, Random(int(seed)), editors)
        await played.run((*KILLS, *CUTS) if machines else KILLS)
    for name in NAMES:
        said = (group.folder / f"{name}.log").read_text()
        assert not [one for one in ("Traceback", *tokens.values()) if one in said], said[-3_000:]
    print(", ".join(f"{what}: {count:,}" for what, count in sorted(played.tally.items())))


if __name__ == "__main__":
    register_features()
    asyncio.run(play(*sys.argv[1:]))
