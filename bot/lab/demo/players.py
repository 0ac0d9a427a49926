"""Lets the agents and people of the story ``agents`` take one step at a time, and prints each."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, field

from bot.api.arguments import Arguments, JsonObject
from bot.app.operations import TOOLS
from bot.basics.vocabulary import Instant
from bot.lab.audit.teamwork import Answer
from bot.lab.demo.run import DemoRun
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal

SHORT = 10
"""Minutes of the claims that expire. A guest's claim of an hour outlasts the jumps of the clock."""
PACE_S = 3.0
"""Between two steps, if somebody watches."""


@dataclass(slots=True)
class Players:
    stage: DemoRun
    tell: Callable[[str], None]
    watched: bool = False
    pace: float = PACE_S
    answers: list[Answer] = field(default_factory=list)
    tokens: dict[str, str] = field(default_factory=dict)

    async def outlast_short_claims(self, result: str) -> None:
        self.stage.clock.leap(Instant(self.stage.clock() + (SHORT + 1) * 60_000))
        await self.step(f"{SHORT + 1} minutes pass: {result}")

    async def act(self, act: acts.Act, line: str, agent: str = "") -> int | None:
        """Returns the number of its item; ``None`` if a visitor has made it impossible. ``agent`` uses the account."""
        try:
            number = self.stage.world.act(act, self.stage.clock()).number
        except Refusal as refusal:
            number, line = None, f"is refused by GitHub: {refusal}"
        await self.step(f"{agent or act.by} {line}")
        return number

    async def step(self, line: str) -> None:
        self.tell(line)
        self.stage.box.touched()
        await self.stage.rest()
        if self.watched:
            await asyncio.sleep(self.pace)
            await self.stage.rest()

    async def call(self, name: str, asked: Arguments) -> JsonObject:
        world, method = self.stage.world, TOOLS[type(asked).__name__.lower()]
        before = world.store, len(world.journal)
        result: JsonObject = await self.stage.client(self.tokens[name]).call(method, asked)
        self.answers.append(Answer(name, asked, result, *before))
        return result
