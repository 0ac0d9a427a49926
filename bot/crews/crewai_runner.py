"""Runs a crew with CrewAI. Only the crews' processes import this file.

Agents and tasks are defined in ``prompts/``. Features of CrewAI that have caused problems elsewhere are off:
delegation, memory, cache, planning, interpolation of inputs, checkpoints, retries of agents. People's texts must never
get into a role.
"""

import importlib
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import yaml
from crewai import Agent, Crew, Process, Task
from crewai.tasks import TaskOutput

from bot.crews.answers import Matching, Part, Review, answer_block, checked, read_answers
from bot.crews.brief import Brief
from bot.crews.course import Stage
from bot.crews.llm.providers import route
from bot.crews.metered import metered
from bot.crews.model_client import ModelClient
from bot.crews.port import Step
from bot.crews.prompt_data import data_block
from bot.crews.settings import Model
from bot.crews.strict_json import MalformedJson

_WORDS = Path(__file__).parent / "prompts"
_AGENTS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "agents.yaml").read_text("utf-8"))
_TASKS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "tasks.yaml").read_text("utf-8"))

REPAIRS = 2
"""How often an agent may correct an invalid answer."""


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
    brief: Brief,
    done: Sequence[Step],
    stages: Sequence[Stage],
    client: ModelClient,
    stepped: Callable[[Step], None],
) -> None:
    """Take ``stages`` one after the other, after ``done``; call ``stepped`` with each. Raises whatever CrewAI does.

    Earlier answers are part of the next tasks' descriptions: CrewAI drops its own context when an answer is refused.
    """
    lines = [data_block(brief), *(answer_block(step.name, step.answer) for step in done)]
    answers = [step.answer for step in done]
    tasks = [
        _task(stage, "\n\n".join(lines), _guard(stage, brief, answers), client) for stage in stages
    ]

    def ended(output: TaskOutput) -> None:
        name = str(output.name)
        for task in tasks:
            task.description += f"\n\n{output.raw}"
        answers.append(read_answers(output.raw)[name])
        stepped(Step(name, answers[-1], client.step()))

    crew = Crew(
        agents=[task.agent for task in tasks],
        tasks=tasks,
        process=Process.sequential,
        memory=False,
        cache=False,
        planning=False,
        tracing=False,
        verbose=False,
        task_callback=ended,
    )
    crew.kickoff()


Guard = Callable[[TaskOutput], tuple[bool, Any]]


def _task(stage: Stage, text: str, guard: Guard, client: ModelClient) -> Task:
    words = _TASKS[stage.part]
    return Task(
        name=stage.name,
        description=f"{words['description']}\n\n{text}",
        expected_output=words["expected_output"],
        agent=Agent(
            **_AGENTS[stage.part],
            llm=_model(stage.part, client),
            max_iter=2,
            max_retry_limit=0,
            allow_delegation=False,
            cache=False,
            verbose=False,
        ),
        context=[],
        guardrail=guard,
        guardrail_max_retries=REPAIRS,
    )


def _guard(stage: Stage, brief: Brief, answers: Sequence[str]) -> Guard:
    """Not a partial, since CrewAI inspects the signature. ``answers`` grows; a review is about the last one."""

    def guard(output: TaskOutput) -> tuple[bool, Any]:
        before = answers[-1] if answers else None
        try:
            return True, answer_block(stage.name, checked(stage.part, output.raw, brief, before))
        except MalformedJson as error:
            return False, str(error)

    return guard


def _model(part: Part, client: ModelClient) -> Any:
    return metered(client, Matching if part is Part.MATCHING else Review)
