"""Lets the bot read the simulated GitHub without HTTP, which would take much of a run's time."""

import asyncio
from copy import replace
from dataclasses import dataclass

from bot.github.port import GitHub
from bot.lab.demo.run import DemoRun
from bot.lab.sandbox.direct import Port


@dataclass
class _DirectReads:
    """Answers the reads of repositories itself, and leaves all other calls to the shipped client."""

    stage: DemoRun
    port: Port
    client: GitHub

    async def send(self, call):
        if call.method != "GET" or not call.path.startswith("/repos"):
            return await self.client.send(call)
        outcome = self.port.send(call, self.stage.clock())
        await asyncio.sleep(0)
        return outcome


async def read_without_http(stage):
    """Restart the bot of ``stage`` with direct reads. Only for an App: with a token, it would not know its writes."""
    bot = stage.bot
    port = Port(stage.world, signed=None, cache={})
    await bot.end()
    bot.adapters = replace(bot.adapters, github=lambda client: _DirectReads(stage, port, client))
    await bot.begin()
