"""The model of an agent: every question goes through ``ModelClient``, for budget, retries and recording."""

import json
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any

from crewai import LLM, BaseLLM
from crewai.utilities.agent_utils import extract_tool_call_info
from crewai.utilities.pydantic_schema_utils import sanitize_tool_params_for_openai_strict
from pydantic import PrivateAttr, TypeAdapter

from bot.crews.llm.errors import CallFailed
from bot.crews.llm.providers import route
from bot.crews.model_client import Message, ModelClient, Question, Request, Streaming
from bot.crews.settings import Model
from bot.crews.streaming import StreamingClient
from bot.crews.tape import Answered
from bot.system.network.libraries import configure_libraries

ENDED = "Final Answer: none yet"
"""In the form that CrewAI needs if tools are described in the prompt."""
_KEYS = ("role", "content", "tool_calls", "tool_call_id")
"""CrewAI adds keys to messages that some servers refuse."""


def metered(client: ModelClient, answer: type | None = None) -> "Metered":
    """Each agent needs its own. ``answer``: the dataclass or pydantic model whose JSON schema is sent.

    The agent gets text all the same, which a guardrail must check: a server may ignore the schema, and none is sent
    while tools are offered, since it would forbid calling them.
    """
    return Metered(model=client.model.name, provider="ecos").using(client, answer)


class Metered(BaseLLM):  # type: ignore[misc]
    _client: ModelClient = PrivateAttr()
    _answer: type | None = PrivateAttr()
    _must_end: Callable[[], bool] | None = PrivateAttr(default=None)

    def ending_when(self, must_end: Callable[[], bool]) -> "Metered":
        """Once ``must_end`` is true, the task ends with :data:`ENDED` as its answer, and the model is not asked."""
        self._must_end = must_end
        return self

    def using(self, client: ModelClient, answer: type | None) -> "Metered":
        self._client = client
        self._answer = answer
        return self

    def call(
        self, messages: str | list[Message], tools: Any = None, *rest: Any, **more: Any
    ) -> str | list[dict[str, Any]]:
        if self._must_end and self._must_end():
            return ENDED
        chat = [{"role": "user", "content": messages}] if isinstance(messages, str) else messages
        answer = more.get("response_model") or self._answer
        has_tools = tools or getattr(more.get("from_agent"), "tools", None)
        question = Question(
            [{key: one[key] for key in _KEYS if key in one} for one in chat],
            tools or (),
            _schema(answer) if answer and not has_tools else None,
        )
        answered = self._client.answer(
            question, partial(_ask, self._client.model, self._client.clock)
        )
        calls = [
            {"id": call, "type": "function", "function": {"name": name, "arguments": arguments}}
            for call, name, arguments in answered.calls
        ]
        return calls or answered.text

    def supports_function_calling(self) -> bool:
        """If not, CrewAI describes the tools in the prompt."""
        return self._client.takes_tools

    def supports_stop_words(self) -> bool:
        return False

    def get_context_window_size(self) -> int:
        """Never reached, so CrewAI does not let the model summarize the data."""
        return 1_000_000_000

    def get_input_tokens_count(self, *messages: Any) -> int:
        return 0


def _schema(answer: type) -> dict[str, Any]:
    schema = sanitize_tool_params_for_openai_strict(TypeAdapter(answer).json_schema())
    return {"name": answer.__name__, "strict": True, "schema": schema}


def _ask(model: Model, clock: Callable[[], int], request: Request) -> Answered:
    configure_libraries(route(model).address)
    provider = _provider(model, request)
    question = request.question
    with ExitStack() as stack:
        if request.streaming is not Streaming.OFF:
            client = stack.enter_context(StreamingClient(request, clock))
            # CrewAI's public way to change requests, an interceptor, would bypass the proxies.
            provider._client = provider._get_sync_client().with_options(http_client=client)  # noqa: SLF001
        messages = [dict(message) for message in question.messages]
        reply = provider.call(messages, list(question.tools) or None)
    usage = provider.get_token_usage_summary()
    tokens = usage.prompt_tokens, usage.completion_tokens
    if not isinstance(reply, list):
        return Answered(str(reply or ""), *tokens)
    calls = [
        (
            str(call or f"call-{len(question.messages)}-{nth}"),
            name,
            arguments if isinstance(arguments, str) else json.dumps(arguments),
        )
        for nth, (call, name, arguments) in enumerate(
            filter(None, map(extract_tool_call_info, reply))
        )
    ]
    return Answered("", *tokens, calls=calls)


def _provider(model: Model, request: Request) -> Any:
    way = route(model)
    schema = request.question.schema
    renamed = request.strict_parameters and way.provider == "openai"
    options: dict[str, Any] = {
        "max_completion_tokens" if renamed else "max_tokens": request.answer_tokens
    }
    if request.temperature is not None:
        options["temperature"] = request.temperature
    if schema and way.compatible:
        options["extra_body"] = {"response_format": {"type": "json_schema", "json_schema": schema}}
    if way.provider:
        options["provider"] = way.provider
    try:
        return LLM(
            model=way.model,
            base_url=way.base_url,
            api_key=model.key or "none",
            timeout=request.timeout / 1000,
            max_retries=0,
            **options,
        )
    except ImportError as error:
        if not isinstance(error.__cause__, ImportError | None):
            raise  # CrewAI wraps every error of a provider's constructor in an ImportError.
        prefix = model.name.partition("/")[0]
        extra = way.provider or ("bedrock" if prefix in ("aws", "bedrock") else "litellm")
        raise CallFailed(
            f"{prefix}/ needs crewai[{extra}] in the crews' interpreter. "
            "For an OpenAI-compatible server, set ECOS_LLM=openai/NAME and ECOS_LLM_BASE_URL"
        ) from None
