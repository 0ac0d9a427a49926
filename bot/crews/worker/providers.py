"""Sends one question to a model, with CrewAI's client for its provider."""

import importlib
import json
import os
import re
import time
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any

import truststore
from crewai import LLM
from crewai.events import LLMCallCompletedEvent, crewai_event_bus
from crewai.utilities.agent_utils import extract_tool_call_info
from crewai.utilities.pydantic_schema_utils import sanitize_tool_params_for_openai_strict

from .messages import Answer, Call, Question
from .streaming import AnswerExtras, StreamingClient

# Each server has its own words for why an answer has ended, also for a complete one, such as "eos_token".
_CUT_OFF_REASON = re.compile(r"length|limit|max_|context|truncat")
_BROKEN_OFF_REASON = re.compile(
    r"error|abort|cancel|time|insufficient|incomplete"
    r"|filter|refusal|safety|sensitive|recitation|guardrail|blocklist|prohibited|spii"
)


class AnswerBrokenOff(Exception):
    """Raised if the server has ended an answer early for another reason than its length."""


class MissingLibrary(Exception):
    """Raised if a library that the provider's client needs is not installed."""


def preload_modules(provider: str | None) -> None:
    """Import the modules that a run with ``provider`` needs, so that runs start faster.

    If a provider is not installed, the run that needs it reports that.
    """
    _try_import("crewai.skills.tool")
    _try_import("httpcore")
    if provider == "openai" or not _try_import(f"crewai.llms.providers.{provider}.completion"):
        _try_import("crewai.llms.providers.openai.completion")
        _try_import("openai.resources")


def _try_import(module: str) -> bool:
    try:
        importlib.import_module(module)
    except ImportError:
        return False
    return True


def call_provider(question: Question, call: Call, may_go_on: Callable[[], bool]) -> Answer:
    """Send one request, and return the text or the tool calls of its answer. Raises whatever the provider does."""
    _configure_network(call)
    llm = _build_llm(call)
    events: list[LLMCallCompletedEvent] = []
    client = None
    with ExitStack() as stack:
        stack.enter_context(crewai_event_bus.scoped_handlers())
        crewai_event_bus.on(LLMCallCompletedEvent)(lambda _, event: events.append(event))
        if call["is_openai_compatible"]:
            client = stack.enter_context(StreamingClient(call, may_go_on, time.monotonic))
            # CrewAI's public way to change requests, an interceptor, would bypass the proxies.
            llm._client = llm._get_sync_client().with_options(http_client=client)  # noqa: SLF001
        reply = llm.call(call["messages"], list(question["tools"]) or None)
        crewai_event_bus.flush()
    finish_reason = str(events[-1].finish_reason).lower() if events else ""
    if _BROKEN_OFF_REASON.search(finish_reason):
        raise AnswerBrokenOff(f"the server cut off the answer, and gave the reason {finish_reason}")
    is_cut_off = bool(_CUT_OFF_REASON.search(finish_reason))
    extras = client.extras if client else AnswerExtras()
    usage = llm.get_token_usage_summary()
    prompt_tokens = usage.prompt_tokens
    cached_tokens = extras.cached_tokens or usage.cached_prompt_tokens
    if cached_tokens > prompt_tokens:  # Some gateways count the tokens from their cache apart.
        prompt_tokens += cached_tokens
    answer_tokens = usage.completion_tokens
    if is_cut_off and prompt_tokens:
        # Gemini's reasoning uses up the limit, but is counted only in the total.
        total_tokens = (events[-1].usage or {}).get("total_tokens") or 0
        answer_tokens = max(answer_tokens, total_tokens - prompt_tokens)
    if _is_content_in_parts(reply):
        reply = "".join(part.get("text", "") for part in reply)
    is_text = not isinstance(reply, list)
    return Answer(
        text=str(reply or "") if is_text else "",
        calls=[] if is_text else _list_tool_calls(reply, len(question["messages"])),
        reasoning=extras.reasoning,
        signatures=extras.signatures,
        is_cut_off=is_cut_off,
        prompt_tokens=prompt_tokens,
        answer_tokens=answer_tokens,
    )


def _configure_network(call: Call) -> None:
    """Make the provider's library, which creates its own HTTP client, connect as ecos does."""
    for name in list(os.environ):
        if name.upper().endswith("_PROXY"):
            del os.environ[name]
    os.environ.update(call["proxy_variables"])
    if call["uses_system_certificates"]:
        truststore.inject_into_ssl()


def _build_llm(call: Call) -> Any:
    options = dict(call["llm"])
    if schema := call["schema"]:
        strict_schema = sanitize_tool_params_for_openai_strict(schema)
        json_schema = {"name": schema["title"], "strict": True, "schema": strict_schema}
        options["extra_body"] = {"response_format": {"type": "json_schema", "json_schema": json_schema}}
    try:
        return LLM(**options)
    except ImportError as error:
        if not isinstance(error.__cause__, ImportError | None):
            raise  # CrewAI wraps every error of a provider's constructor in an ImportError.
        raise MissingLibrary(str(error)) from None


def _is_content_in_parts(reply: object) -> bool:
    """Return whether ``reply`` is Mistral's list of reasoning and text, which CrewAI returns as it does tool calls."""
    return isinstance(reply, list) and all(
        isinstance(part, dict) and part.get("type") in ("thinking", "text") for part in reply
    )


def _list_tool_calls(reply: list[Any], message_count: int) -> list[tuple[str, str, str]]:
    return [
        (
            str(call_id or f"call-{message_count}-{position}"),
            name,
            arguments if isinstance(arguments, str) else json.dumps(arguments),
        )
        for position, (call_id, name, arguments) in enumerate(filter(None, map(extract_tool_call_info, reply)))
    ]
