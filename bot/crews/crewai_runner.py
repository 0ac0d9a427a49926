"""Runs a crew with CrewAI. Only this file imports CrewAI, and only the crews' processes import this file.

Agents and tasks are defined in ``prompts/``. Features of CrewAI that have caused problems elsewhere are off:
delegation, memory, cache, planning, interpolation of inputs, checkpoints, retries of agents. People's texts must never
get into a role.
"""

import importlib
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import yaml
from crewai import LLM, Agent, BaseLLM, Crew, Process, Task
from crewai.tasks import TaskOutput
from pydantic import PrivateAttr

from bot.crews import extractive
from bot.crews.answers import Part, answer_block, checked, read_answers
from bot.crews.brief import Brief
from bot.crews.course import Stage
from bot.crews.model_client import Message, ModelClient
from bot.crews.port import Step
from bot.crews.prompt_data import data_block
from bot.crews.settings import EXTRACTIVE, Model
from bot.crews.strict_json import MalformedJson

_WORDS = Path(__file__).parent / "prompts"
_AGENTS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "agents.yaml").read_text("utf-8"))
_TASKS: dict[str, dict[str, str]] = yaml.safe_load((_WORDS / "tasks.yaml").read_text("utf-8"))

REPAIRS = 2
"""How often an agent may correct an invalid answer."""


def preload(model: Model) -> None:
    """Import what a run needs, so that runs start faster. If a provider is not installed, its run reports that."""
    provider = model.name.partition("/")[0]
    _imports("crewai.skills.tool")
    if model.name != EXTRACTIVE and not model.replay:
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


def _model(part: Part, client: ModelClient) -> "Metered":
    """Each agent has its own model object, since CrewAI would count the tokens of a shared one once for each agent."""
    model = client.model
    if model.name == EXTRACTIVE or model.replay:
        return Metered(model=model.name, provider="ecos").at(
            client, partial(extractive.answer, part)
        )
    providers: dict[bool, Any] = {}

    def ask(messages: Sequence[Message]) -> tuple[str, int, int]:
        if client.reasons not in providers:
            providers[client.reasons] = _provider(model, reasons=client.reasons)
        return _ask(providers[client.reasons], messages)

    return Metered(model=model.name, provider="ecos").at(client, ask)


def _provider(model: Model, *, reasons: bool) -> Any:
    """``reasons``: see :attr:`bot.crews.model_client.ModelClient.reasons`."""
    limit = "max_tokens"
    if reasons and model.name.partition("/")[0] in ("openai", "azure"):
        limit = "max_completion_tokens"
    taken: dict[str, Any] = {limit: model.longest_answer(reasons=reasons)}
    if not reasons:
        taken["temperature"] = 0
    return LLM(
        model=model.name,
        base_url=model.base_url,
        api_key=model.key or "none",
        timeout=model.timeout(reasons=reasons) / 1000,
        max_retries=0,
        **taken,
    )


def _ask(provider: Any, messages: Sequence[Message]) -> tuple[str, int, int]:
    before = provider.get_token_usage_summary()
    text = provider.call([dict(one) for one in messages])
    after = provider.get_token_usage_summary()
    if not isinstance(text, str):
        raise TypeError(f"the model answered with a {type(text).__name__} instead of words")
    return (
        text,
        after.prompt_tokens - before.prompt_tokens,
        after.completion_tokens - before.completion_tokens,
    )


class Metered(BaseLLM):  # type: ignore[misc]
    """Sends every question through ``ModelClient``, for budget, retries and recording, whatever the model."""

    _client: ModelClient = PrivateAttr()
    _asked: Callable[[Sequence[Message]], tuple[str, int, int]] = PrivateAttr()

    def at(
        self, client: ModelClient, ask: Callable[[Sequence[Message]], tuple[str, int, int]]
    ) -> "Metered":
        self._client, self._asked = client, ask
        return self

    def call(self, messages: str | list[dict[str, Any]], *rest: Any, **more: Any) -> str:
        chat = [{"role": "user", "content": messages}] if isinstance(messages, str) else messages
        plain = [{"role": one["role"], "content": str(one["content"])} for one in chat]
        return self._client.answer(plain, self._asked)

    def supports_function_calling(self) -> bool:
        return False

    def supports_stop_words(self) -> bool:
        return False

    def get_context_window_size(self) -> int:
        return 1_000_000

    def get_input_tokens_count(self, *messages: Any) -> int:
        return 0
