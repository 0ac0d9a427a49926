"""Has the process of a crew run carry out one task of an agent, and answers all that it asks meanwhile."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from bot.crews.llm.errors import CrewAIError
from bot.crews.model_calls import build_call, convert_provider_error
from bot.crews.model_client import ModelClient, ModelQuestion, Request
from bot.crews.serialization import MalformedJson
from bot.crews.tape import ModelAnswer
from bot.crews.wire import MalformedLine
from bot.crews.worker import messages

FORCED_FINAL_ANSWER = "Final Answer: none yet"
"""The answer with which ecos ends a task without asking the model.

It has the form that CrewAI needs if tools are described in the prompt.
"""
MAX_STEPS_WITHOUT_TOOLS = 2

Exchange = Callable[[Mapping[str, object]], Awaitable[tuple[str, Any]]]
"""Sends a message to the process of a run, and returns the kind and the content of its next one."""


@dataclass(frozen=True, slots=True)
class AgentTask:
    agent: messages.Agent
    """People's texts must never get into it."""
    description: str
    expected_output: str


@dataclass(frozen=True, slots=True)
class AnswerForm[AnswerT]:
    """How an answer must look. A server may ignore ``schema``, so ``parse`` checks each answer."""

    schema: dict[str, Any]
    parse: Callable[[str], AnswerT]
    """Raises MalformedJson with what to correct."""
    max_corrections: int


@dataclass(frozen=True, slots=True)
class Toolbox:
    tools: Sequence[messages.Tool]
    answer_call: Callable[[messages.ToolCall], Awaitable[str]]
    max_steps: int
    must_stop: Callable[[], bool]
    """Once this is true, the task ends with :data:`FORCED_FINAL_ANSWER`, and the model is not asked."""


def build_answer_schema(name: str, fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return the JSON schema of an object called ``name``, whose ``fields`` are given with their types."""
    schemas, definitions = msgspec.json.schema_components(fields.values())
    for definition in definitions.values():
        if "enum" in definition:
            definition["type"] = "string"  # OpenAI's strict mode refuses a schema without a type.
    properties = dict(zip(fields, schemas, strict=True))
    return {"title": name, "type": "object", "properties": properties, "required": [*fields], "$defs": definitions}


@dataclass(frozen=True, slots=True)
class TaskRunner:
    """Runs tasks one after another. A task that fails raises :class:`CrewAIError`.

    If the model gave no answer, ``client.failure`` then has the reason.
    """

    client: ModelClient
    exchange: Exchange

    async def ask_for_answer[AnswerT](self, task: AgentTask, form: AnswerForm[AnswerT]) -> AnswerT:
        """Return the answer of an agent without tools, which may correct one that does not have ``form``."""
        output = await self._run(task, form, None)
        try:
            return form.parse(output)
        except MalformedJson as error:
            raise MalformedLine(f"the crew's process returned an answer that was refused: {error}") from None

    async def ask_with_tools(self, task: AgentTask, toolbox: Toolbox) -> str:
        """Return the unchecked output of an agent with tools. It gets no schema, which would forbid calling them."""
        return await self._run(task, None, toolbox)

    async def _run(self, task: AgentTask, form: AnswerForm[Any] | None, toolbox: Toolbox | None) -> str:
        reply: Mapping[str, object] = {
            "task": messages.Task(
                agent=task.agent,
                description=task.description,
                expected_output=task.expected_output,
                tools=[*toolbox.tools] if toolbox else [],
                takes_tools=self.client.takes_tools,
                max_steps=toolbox.max_steps if toolbox else MAX_STEPS_WITHOUT_TOOLS,
                max_corrections=form.max_corrections if form else None,
            )
        }
        while True:
            match await self.exchange(reply):
                case "question", _ if toolbox and toolbox.must_stop():
                    reply = _build_answer_message(ModelAnswer(FORCED_FINAL_ANSWER))
                case "question", question:
                    schema = form.schema if form else None
                    reply = await self._answer_question(ModelQuestion(question["messages"], question["tools"], schema))
                case "tool_call", tool_call if toolbox:
                    reply = {"tool_result": await toolbox.answer_call(tool_call)}
                case "output", output if form:
                    reply = {"mistake": _find_mistake(form, output)}
                case "result", str(output):
                    return output
                case "error", error:
                    raise CrewAIError(error)
                case kind, _:
                    raise _build_unexpected_message_error(kind)

    async def _answer_question(self, question: ModelQuestion) -> Mapping[str, object]:
        answer = await self.client.get_answer(question, self._call_model)
        if answer is None:
            return {"no_answer": messages.NoAnswer(takes_tools=self.client.takes_tools)}
        return _build_answer_message(answer)

    async def _call_model(self, request: Request) -> ModelAnswer:
        """Let the run's process send its question to the provider once."""
        reply: Mapping[str, object] = {"call": build_call(self.client.model, request)}
        while True:
            match await self.exchange(reply):
                case "progress", _:
                    reply = {"go_on": await request.go_on()}
                case "answer", answer:
                    return ModelAnswer(**answer)
                case "error", error:
                    raise convert_provider_error(self.client.model, error)
                case kind, _:
                    raise _build_unexpected_message_error(kind)


def _build_answer_message(answer: ModelAnswer) -> Mapping[str, object]:
    content = messages.Answer(
        text=answer.text,
        calls=[(call_id, name, arguments) for call_id, name, arguments in answer.calls],
        reasoning=answer.reasoning,
        is_cut_off=answer.is_cut_off,
        prompt_tokens=answer.prompt_tokens,
        answer_tokens=answer.answer_tokens,
    )
    return {"answer": content}


def _find_mistake(form: AnswerForm[Any], output: str) -> str | None:
    try:
        form.parse(output)
    except MalformedJson as error:
        return str(error)
    return None


def _build_unexpected_message_error(kind: str) -> MalformedLine:
    return MalformedLine(f"the crew's process wrote a message that was not due: {kind}")
