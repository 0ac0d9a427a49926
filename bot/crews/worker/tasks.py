"""Runs one task with CrewAI, and takes each question of its agent to ecos.

Features of CrewAI that have caused problems elsewhere are off: delegation, memory, cache, planning, interpolation of
inputs, checkpoints, retries of agents.
"""

from typing import Any

from crewai import Agent, BaseLLM, Task
from crewai.tasks import TaskOutput
from crewai.tools import BaseTool
from pydantic import Field, PrivateAttr, create_model

from . import messages
from .channel import Channel
from .errors import describe_error
from .providers import call_provider

_ALLOWED_MESSAGE_KEYS = ("role", "content", "tool_calls", "tool_call_id")
"""The keys of a chat message that are sent. CrewAI adds others, which some servers refuse."""


class Unanswered(Exception):
    """Raised to CrewAI if the model gave no answer. ecos knows the reason."""


def run_task(task: messages.Task, channel: Channel) -> str:
    """Return the agent's last output. Raises whatever CrewAI does."""

    def validate_output(output: TaskOutput) -> tuple[bool, Any]:
        mistake = channel.ask(output=output.raw)["mistake"]
        return (True, output.raw) if mistake is None else (False, mistake)

    agent = Agent(
        **task["agent"],
        llm=_MeteredLLM(model="metered", provider="ecos").connect(channel, takes_tools=task["takes_tools"]),
        tools=[_build_tool(tool, channel) for tool in task["tools"]],
        max_iter=task["max_steps"],
        max_retry_limit=0,
        allow_delegation=False,
        cache=False,
        verbose=False,
    )
    # CrewAI's output_pydantic is not used, since with it one wrong answer ends the run.
    crewai_task = Task(
        description=task["description"],
        expected_output=task["expected_output"],
        agent=agent,
        guardrail=None if task["max_corrections"] is None else validate_output,
        guardrail_max_retries=task["max_corrections"] or 0,
    )
    return str(crewai_task.execute_sync().raw)


class _MeteredLLM(BaseLLM):  # type: ignore[misc]
    """A model that calls the provider only when ecos says so, and gives the agent the answer that ecos accepts."""

    _channel: Channel = PrivateAttr()
    _takes_tools: bool = PrivateAttr()

    def connect(self, channel: Channel, *, takes_tools: bool) -> "_MeteredLLM":
        self._channel = channel
        self._takes_tools = takes_tools
        return self

    def call(
        self, messages: str | list[dict[str, Any]], tools: Any = None, *rest: Any, **more: Any
    ) -> str | list[dict[str, Any]]:
        chat = [{"role": "user", "content": messages}] if isinstance(messages, str) else messages
        sent_chat: Any = [{key: message[key] for key in _ALLOWED_MESSAGE_KEYS if key in message} for message in chat]
        answer = self._ask({"messages": sent_chat, "tools": list(tools or ())})
        calls = [
            {"id": call, "type": "function", "function": {"name": name, "arguments": arguments}}
            for call, name, arguments in answer["calls"]
        ]
        return calls or answer["text"]

    def _ask(self, question: messages.Question) -> messages.Answer:
        reply = self._channel.ask(question=question)
        while "call" in reply:
            try:
                outcome: dict[str, object] = {"answer": call_provider(question, reply["call"], self._may_go_on)}
            except Exception as error:  # noqa: BLE001 providers raise errors of any type
                outcome = {"error": describe_error(error)}
            reply = self._channel.ask(**outcome)
        if "answer" in reply:
            answer: messages.Answer = reply["answer"]
            return answer
        self._takes_tools = reply["no_answer"]["takes_tools"]
        if question["tools"] and not self._takes_tools:
            # After these words CrewAI asks again, with the tools described in the prompt.
            raise Unanswered("the model does not support tools")
        raise Unanswered("the model gave no answer")

    def _may_go_on(self) -> bool:
        return bool(self._channel.ask(progress=None)["go_on"])

    def supports_function_calling(self) -> bool:
        return self._takes_tools

    def supports_stop_words(self) -> bool:
        return False

    def get_context_window_size(self) -> int:
        """Return a size that is never reached, so that CrewAI does not let the model summarize the data."""
        return 1_000_000_000

    def get_input_tokens_count(self, *messages: Any) -> int:
        return 0


class _Tool(BaseTool):  # type: ignore[misc]
    _channel: Channel = PrivateAttr()

    def _run(self, **arguments: str) -> str:
        tool_call = messages.ToolCall(name=self.name, arguments=arguments)
        return str(self._channel.ask(tool_call=tool_call)["tool_result"])


def _build_tool(tool: messages.Tool, channel: Channel) -> _Tool:
    fields: dict[str, Any] = {
        name: (str, Field("" if name in tool["optional_arguments"] else ..., description=description))
        for name, description in tool["arguments"].items()
    }
    schema = create_model(tool["name"], **fields)
    crewai_tool = _Tool(name=tool["name"], description=tool["description"], args_schema=schema)
    crewai_tool._channel = channel  # noqa: SLF001 pydantic's constructor takes no private attributes
    return crewai_tool
