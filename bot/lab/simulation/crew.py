"""A simulated crew: slow, sometimes with intermediate steps, and sometimes it never returns.

It matches by title. It must not read the state: it has only its job.
"""

import asyncio
from collections.abc import Callable

from bot.crews.matching import alike
from bot.crews.port import Finished, Job, Step
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.timeline import SECOND, Micros
from bot.record.draft import Engine, Spent

_LOST = 0.05
"""The share of runs that never return."""
_STEPWISE = 0.5
_AGENTS = ("matching", "review")
_LONGEST: Micros = SECOND
"""The most time for one step."""
_SPENT = Spent(calls=1, tokens=100, millis=400, micros=50)


class Crew:
    """``started`` is called with each job."""

    def __init__(self, dice: Dice, started: Callable[[Job], None]) -> None:
        self._dice = dice
        self._started = started

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        self._started(job)
        if self._dice.chance(_LOST):
            await asyncio.Event().wait()
        done = {step.name for step in job.done}
        agents = [one for one in _AGENTS if one not in done]
        for name in agents if self._dice.chance(_STEPWISE) else ():
            await job.book(_SPENT)
            await self._work()
            stepped(Step(name, f"{name} has looked at it.", _SPENT))
        await self._work()
        return Finished(alike(job.brief), Engine.TEMPLATE)

    async def close(self) -> None:
        """There is nothing to close."""

    async def _work(self) -> None:
        await asyncio.sleep(self._dice.between(1, _LONGEST) / SECOND)
