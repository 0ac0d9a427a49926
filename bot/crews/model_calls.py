"""Turns a request to a model into the arguments with which the worker of crews sends it."""

from typing import Any

import httpx2

from bot.basics.errors import Misconfigured
from bot.crews.llm.errors import CrewAIError, ModelCallFailed
from bot.crews.llm.providers import find_provider_library, resolve_model_route
from bot.crews.model_client import Request
from bot.crews.settings import ModelSettings
from bot.crews.worker import messages
from bot.system.network.authorities import find_authority_variable
from bot.system.network.libraries import check_library_settings, list_proxy_variables


def build_call(model: ModelSettings, request: Request) -> messages.Call:
    """Raises :class:`ModelCallFailed` if the model's address, a proxy or the certificates are set wrongly."""
    route = resolve_model_route(model)
    try:
        check_library_settings(route.address)
    except Misconfigured as mistake:
        raise ModelCallFailed(str(mistake)) from None
    except httpx2.InvalidURL as error:  # such as http://192.168.1.300
        raise ModelCallFailed(f"ECOS_LLM_BASE_URL is no address: {model.redact_secrets(str(error))}") from None
    options: dict[str, Any] = {
        "model": route.model,
        "base_url": route.base_url,
        "api_key": model.key or "none",
        "timeout": request.timeout / 1000,
        "max_retries": 0,
    }
    # The other providers' libraries translate `max_tokens`, and Anthropic's API demands it.
    if limit_parameter := request.limit_parameter if route.is_openai_compatible else "max_tokens":
        options[limit_parameter] = request.answer_tokens
    if request.temperature is not None:
        options["temperature"] = request.temperature
    if route.provider:
        options["provider"] = route.provider
    return messages.Call(
        messages=[dict(message) for message in request.question.messages],
        llm=options,
        is_openai_compatible=route.is_openai_compatible,
        schema=request.question.schema if route.is_openai_compatible else None,
        streaming=request.streaming,
        answer_tokens=request.answer_tokens,
        timeout_ms=request.timeout,
        proxy_variables=list_proxy_variables(route.address),
        uses_system_certificates=not find_authority_variable(),
    )


def convert_provider_error(model: ModelSettings, error: messages.Error) -> Exception:
    """Return the exception for a call that failed with ``error``."""
    extra = find_provider_library(model.name)
    if extra is None or error["exception"]["type"] != "MissingLibrary":
        return CrewAIError(error)
    prefix = model.name.partition("/")[0]
    return ModelCallFailed(
        f"{prefix}/ needs crewai[{extra}] in the crews' interpreter. "
        "For an OpenAI-compatible server, set ECOS_LLM=openai/NAME and ECOS_LLM_BASE_URL"
    )
