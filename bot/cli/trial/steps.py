"""Runs the steps of a trial in order, each with a deadline, and says how each has ended."""

import asyncio
import traceback
from collections.abc import Callable, Coroutine
from dataclasses import dataclass, field
from typing import Literal

from bot.basics.errors import EcosError
from bot.cli.trial.traffic import Traffic

DEADLINE_SECONDS = 600
"""The time for one step. It allows for rate limits, and for a busy Windows, where git starts slowly."""
GLANCE_SECONDS = 0.2
MAX_SHOWN_FAILURES = 3
Step = Callable[[], Coroutine[None, None, str]]


@dataclass(frozen=True)
class StepResult:
    step: str
    result: Literal["passed", "failed", "skipped"]
    message: str = ""

    def __str__(self) -> str:
        return f"{self.result:<7}  {self.step}: {self.message}".removesuffix(": ")


@dataclass
class StepRunner:
    """Skips all steps after one that has failed."""

    traffic: Traffic
    tell: Callable[[str], None]
    deadline_seconds: float = DEADLINE_SECONDS
    results: list[StepResult] = field(default_factory=list)
    error: Exception | None = None
    """The error with which a step has explained its failure."""

    @property
    def has_passed(self) -> bool:
        return all(row.result == "passed" for row in self.results)

    async def run(self, name: str, step: Step, describe_wait: Callable[[], str] = str) -> None:
        """Run ``step`` and print its result. If it is late, ``describe_wait`` says what it waits for."""
        result = await self._try_step(name, step, describe_wait) if self.has_passed else StepResult(name, "skipped")
        self.results.append(result)
        self.tell(str(result))

    async def _try_step(self, name: str, step: Step, describe_wait: Callable[[], str]) -> StepResult:
        first_exchange = len(self.traffic.exchanges)
        deadline = asyncio.timeout(self.deadline_seconds)
        watcher = asyncio.create_task(self._expire_at_fatal_answer(deadline))
        try:
            async with deadline:
                message = await step()
            if self.traffic.fatal is None:
                return StepResult(name, "passed", message)
        except TimeoutError:
            message = f"It did not end within {self.deadline_seconds:g} seconds. {describe_wait()}".strip()
        except (EcosError, OSError) as error:
            self.error = error
            message = str(error)
        except Exception as error:  # noqa: BLE001 the report is most needed for a bug
            traceback.print_exc()
            message = f"ecos has a bug: {error!r}"
        finally:
            watcher.cancel()
        if self.traffic.fatal:
            return StepResult(name, "failed", str(self.traffic.fatal))
        failures = [row for row in self.traffic.list_failures(first_exchange) if not row.is_usual_refusal]
        return StepResult(name, "failed", "\n         ".join((message, *map(str, failures[-MAX_SHOWN_FAILURES:]))))

    async def _expire_at_fatal_answer(self, deadline: asyncio.Timeout) -> None:
        while self.traffic.fatal is None:  # noqa: ASYNC110 another thread may set it
            await asyncio.sleep(GLANCE_SECONDS)
        if not deadline.expired():
            deadline.reschedule(0)
