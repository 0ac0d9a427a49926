"""Gives CrewAI's agents a model whose questions all go through ``ModelClient``, for budget, retries and recording."""

import json
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any

from crewai import LLM, BaseLLM
from crewai.utilities.agent_utils import extract_tool_call_info
from crewai.utilities.pydantic_schema_utils import sanitize_tool_params_for_openai_strict
from pydantic import PrivateAttr, TypeAdapter

from bot.crews.llm.errors import ModelCallFailed
from bot.crews.llm.providers import resolve_model_route
from bot.crews.model_client import ChatMessage, ModelClient, ModelQuestion, Request, StreamingMode
from bot.crews.settings import ModelSettings
from bot.crews.streaming import StreamingClient
from bot.crews.tape import ModelAnswer
from bot.system.network.libraries import configure_libraries

FORCED_FINAL_ANSWER = "Final Answer: none yet"
"""The answer with which ecos ends a task without asking the model.

It has the form that CrewAI needs if tools are described in the prompt.
"""
_ALLOWED_MESSAGE_KEYS = ("role", "content", "tool_calls", "tool_call_id")
"""The keys of a chat message that are sent. CrewAI adds others, which some servers refuse."""


def build_metered_llm(client: ModelClient, answer_type: type | None = None) -> "Metered":
    """Return a CrewAI model that asks its questions through ``client``. Each agent needs its own.

    ``answer_type`` is the dataclass or pydantic model whose JSON schema is sent. The agent gets text all the
    same, which a guardrail must check: a server may ignore the schema, and none is sent while tools are
    offered, since it would forbid calling them.
    """
    return Metered(model=client.model.name, provider="ecos").bind_client(client, answer_type)


class Metered(BaseLLM):  # type: ignore[misc]
    _client: ModelClient = PrivateAttr()
    _answer: type | None = PrivateAttr()
    _must_end: Callable[[], bool] | None = PrivateAttr(default=None)

    def set_stop_condition(self, must_end: Callable[[], bool]) -> "Metered":
        """Set the condition that ends the task early, and return this model.

        Once ``must_end`` returns true, the task ends with :data:`FORCED_FINAL_ANSWER`, and the model is not
        asked.
        """
        self._must_end = must_end
        return self

    def bind_client(self, client: ModelClient, answer_type: type | None) -> "Metered":
        self._client = client
        self._answer = answer_type
        return self

    def call(
        self, messages: str | list[ChatMessage], tools: Any = None, *rest: Any, **more: Any
    ) -> str | list[dict[str, Any]]:
        if self._must_end and self._must_end():
            return FORCED_FINAL_ANSWER
        chat = [{"role": "user", "content": messages}] if isinstance(messages, str) else messages
        answer_type = more.get("response_model") or self._answer
        has_tools = tools or getattr(more.get("from_agent"), "tools", None)
        question = ModelQuestion(
            [{key: message[key] for key in _ALLOWED_MESSAGE_KEYS if key in message} for message in chat],
            tools or (),
            _build_response_schema(answer_type) if answer_type and not has_tools else None,
        )
        model_answer = self._client.get_answer(
            question, partial(_call_provider, self._client.model, self._client.clock)
        )
        calls = [
            {"id": call, "type": "function", "function": {"name": name, "arguments": arguments}}
            for call, name, arguments in model_answer.calls
        ]
        return calls or model_answer.text

    def supports_function_calling(self) -> bool:
        """Return whether the model accepts tools natively. If it does not, CrewAI describes the tools in the prompt."""
        return self._client.takes_tools

    def supports_stop_words(self) -> bool:
        return False

    def get_context_window_size(self) -> int:
        """Return a size that is never reached, so that CrewAI does not let the model summarize the data."""
        return 1_000_000_000

    def get_input_tokens_count(self, *messages: Any) -> int:
        return 0


def _build_response_schema(answer_type: type) -> dict[str, Any]:
    schema = sanitize_tool_params_for_openai_strict(TypeAdapter(answer_type).json_schema())
    return {"name": answer_type.__name__, "strict": True, "schema": schema}


def _call_provider(model: ModelSettings, clock: Callable[[], int], request: Request) -> ModelAnswer:
    """Send one request to the model's provider, and return the text or the tool calls of its answer."""
    configure_libraries(resolve_model_route(model).address)
    provider = _build_provider_llm(model, request)
    question = request.question
    with ExitStack() as stack:
        if request.streaming is not StreamingMode.OFF:
            client = stack.enter_context(StreamingClient(request, clock))
            # CrewAI's public way to change requests, an interceptor, would bypass the proxies.
            provider._client = provider._get_sync_client().with_options(http_client=client)  # noqa: SLF001
        messages = [dict(message) for message in question.messages]
        reply = provider.call(messages, list(question.tools) or None)
    usage = provider.get_token_usage_summary()
    tokens = usage.prompt_tokens, usage.completion_tokens
    if not isinstance(reply, list):
        return ModelAnswer(str(reply or ""), *tokens)
    calls = [
        (
            str(call or f"call-{len(question.messages)}-{position}"),
            name,
            arguments if isinstance(arguments, str) else json.dumps(arguments),
        )
        for position, (call, name, arguments) in enumerate(filter(None, map(extract_tool_call_info, reply)))
    ]
    return ModelAnswer("", *tokens, calls=calls)


def _build_provider_llm(model: ModelSettings, request: Request) -> Any:
    model_route = resolve_model_route(model)
    schema = request.question.schema
    uses_max_completion_tokens = request.strict_parameters and model_route.provider == "openai"
    options: dict[str, Any] = {
        "max_completion_tokens" if uses_max_completion_tokens else "max_tokens": request.answer_tokens
    }
    if request.temperature is not None:
        options["temperature"] = request.temperature
    if schema and model_route.is_openai_compatible:
        options["extra_body"] = {"response_format": {"type": "json_schema", "json_schema": schema}}
    if model_route.provider:
        options["provider"] = model_route.provider
    try:
        return LLM(
            model=model_route.model,
            base_url=model_route.base_url,
            api_key=model.key or "none",
            timeout=request.timeout / 1000,
            max_retries=0,
            **options,
        )
    except ImportError as error:
        if not isinstance(error.__cause__, ImportError | None):
            raise  # CrewAI wraps every error of a provider's constructor in an ImportError.
        prefix = model.name.partition("/")[0]
        extra = model_route.provider or ("bedrock" if prefix in ("aws", "bedrock") else "litellm")
        raise ModelCallFailed(
            f"{prefix}/ needs crewai[{extra}] in the crews' interpreter. "
            "For an OpenAI-compatible server, set ECOS_LLM=openai/NAME and ECOS_LLM_BASE_URL"
        ) from None
