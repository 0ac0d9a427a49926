"""Runs a crew with CrewAI. Only the crews' processes import this file.

Agents and tasks are defined in ``prompts/``. Features of CrewAI that have caused problems elsewhere are off:
delegation, memory, cache, planning, interpolation of inputs, checkpoints, retries of agents. People's texts must never
get into a role.
"""

import importlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from crewai import Agent, Task
from crewai.tasks import TaskOutput

from bot.crews.answers import Matching, Part, Review, answer_block, checked
from bot.crews.brief import Brief
from bot.crews.course import Stage, due
from bot.crews.llm.errors import TooLong
from bot.crews.llm.providers import route
from bot.crews.metered import metered
from bot.crews.model_client import ModelClient
from bot.crews.parts import divided, joined, narrowed
from bot.crews.port import Step
from bot.crews.prompt_data import data_block
from bot.crews.run_budget import Exhausted
from bot.crews.settings import Model
from bot.crews.strict_json import MalformedJson

_WORDS = Path(__file__).parent / "prompts"
_AGENTS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "agents.yaml").read_text("utf-8"))
_TASKS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "tasks.yaml").read_text("utf-8"))

REPAIRS = 2
"""How often an agent may correct an invalid answer."""
FRAME = 350
"""Tokens of a prompt beside its task's description: the agent, the example, and CrewAI's own sentences."""


def preload(model: Model) -> None:
    """Import what a run needs, so that runs start faster. If a provider is not installed, its run reports that."""
    provider = route(model).provider
    _imports("crewai.skills.tool")
    if not model.replay:
        _imports("httpcore")
        if provider == "openai" or not _imports(f"crewai.llms.providers.{provider}.completion"):
            _imports("crewai.llms.providers.openai.completion")
            _imports("openai.resources")


def _imports(module: str) -> bool:
    try:
        importlib.import_module(module)
    except ImportError:
        return False
    return True


def work(
    brief: Brief, done: Sequence[Step], client: ModelClient, stepped: Callable[[Step], None]
) -> None:
    """Take the steps that are due after ``done``, and call ``stepped`` with each. Raises whatever CrewAI does."""
    steps = list(done)
    while stages := due(steps):
        answer = _Step(stages[0], steps[-1] if steps else None, client).answer(brief)
        steps.append(Step(stages[0].name, answer, client.step()))
        stepped(steps[-1])


@dataclass(frozen=True, slots=True)
class _Step:
    """An agent's step, after the other agent's step ``before``."""

    stage: Stage
    before: Step | None
    client: ModelClient

    def answer(self, brief: Brief) -> str:
        """If the server finds a part too long after all, it is divided again."""
        answers = list[str]()
        waiting = self._parts(brief)
        while waiting:
            left = self.client.budget.left.calls
            if len(waiting) > max(1, left):
                self.client.failure = None
                raise Exhausted(
                    f"the plan fits the model's context only in {len(waiting)} parts, and the budget has {left} calls "
                    "left: raise ECOS_LLM_CONTEXT or ECOS_LLM_RUN_BUDGET"
                )
            part = waiting.pop(0)
            try:
                answers.append(narrowed(self.stage.part, self._asked(part), part))
            except Exception:
                smaller = self._parts(part, too_long=part)
                if not isinstance(self.client.failure, TooLong) or smaller == [part]:
                    raise
                waiting = [*smaller, *(one for rest in waiting for one in self._parts(rest))]
        return joined(self.stage.part, answers, brief)

    def _parts(self, brief: Brief, too_long: Brief | None = None) -> list[Brief]:
        def fits(part: Brief) -> bool:
            return part != too_long and self.client.fits(self._description(part), FRAME)

        return divided(brief, self.stage.part, self.before.answer if self.before else None, fits)

    def _earlier(self, brief: Brief) -> str | None:
        other = Part.MATCHING if self.stage.part is Part.REVIEW else Part.REVIEW
        return narrowed(other, self.before.answer, brief) if self.before else None

    def _description(self, brief: Brief) -> str:
        """It includes the earlier answer, since CrewAI drops a task's context when an answer is refused."""
        blocks = [_TASKS[self.stage.part]["description"], data_block(brief)]
        if self.before:
            blocks.append(answer_block(self.before.name, self._earlier(brief) or ""))
        return "\n\n".join(blocks)

    def _asked(self, brief: Brief) -> str:
        part = self.stage.part

        def guard(output: TaskOutput) -> tuple[bool, Any]:
            try:
                return True, checked(part, output.raw, brief, self._earlier(brief))
            except MalformedJson as error:
                return False, str(error)

        agent = Agent(
            **_AGENTS[part],
            llm=metered(self.client, Matching if part is Part.MATCHING else Review),
            max_iter=2,
            max_retry_limit=0,
            allow_delegation=False,
            cache=False,
            verbose=False,
        )
        task = Task(
            name=self.stage.name,
            description=self._description(brief),
            expected_output=_TASKS[part]["expected_output"],
            agent=agent,
            guardrail=guard,
            guardrail_max_retries=REPAIRS,
        )
        return str(task.execute_sync().raw)
