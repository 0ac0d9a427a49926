"""Chooses the client and the address for a model. Providers that have an OpenAI-compatible API are asked through it.

CrewAI's own clients for Azure and Gemini ignore the address that they are given, and need further libraries.
"""

from dataclasses import dataclass
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.crews.settings import EXTRACTIVE, ModelSettings

_PROVIDER_ALIASES = {"azure_openai": "azure", "google": "gemini", "claude": "anthropic", "aws": "bedrock"}
_OPENAI_API_URL_BY_PROVIDER = {
    "gemini": "https://generativelanguage.googleapis.com/v1beta/openai",
    "groq": "https://api.groq.com/openai/v1",
    "mistral": "https://api.mistral.ai/v1",
}
_OPENAI_COMPATIBLE_PROVIDERS = (
    *("openai", "openrouter", "ollama", "ollama_chat", "hosted_vllm"),
    *("deepseek", "cerebras", "dashscope", "deepinfra"),
)
"""The providers that CrewAI asks with OpenAI's client, and whose addresses it knows."""
_DOMAINS_BY_PROVIDER = {
    "anthropic": ("api.anthropic.com",),
    "azure": ("openai.azure.com", "cognitiveservices.azure.com", "services.ai.azure.com"),
    "cerebras": ("api.cerebras.ai",),
    "dashscope": ("dashscope.aliyuncs.com", "dashscope-intl.aliyuncs.com"),
    "deepinfra": ("api.deepinfra.com",),
    "deepseek": ("api.deepseek.com",),
    "gemini": ("generativelanguage.googleapis.com",),
    "groq": ("api.groq.com",),
    "mistral": ("api.mistral.ai",),
    "ollama": ("ollama.com",),
    "ollama_chat": ("ollama.com",),
    "openai": ("api.openai.com",),
    "openrouter": ("openrouter.ai",),
}
"""The domains of each provider's own servers. Their subdomains count too."""
_PROVIDERS_WITHOUT_SERVER = ("hosted_vllm", "litellm_proxy")
"""The providers that are only software, so that their key belongs to whichever server the user runs."""


@dataclass(frozen=True, slots=True)
class ModelRoute:
    """The arguments of ``crewai.LLM`` that say where the requests for a model go."""

    model: str
    provider: str | None
    """The provider whose client is used. Without it, CrewAI chooses one by the model's name, mostly LiteLLM."""
    base_url: str | None

    @property
    def address(self) -> str:
        """The address that requests go to. If only CrewAI knows it, this is a placeholder for some host on
        the internet.
        """
        return self.base_url or "https://provider.invalid"

    @property
    def is_openai_compatible(self) -> bool:
        """Whether requests use OpenAI's API, which accepts a JSON schema."""
        return self.provider in _OPENAI_COMPATIBLE_PROVIDERS


def resolve_model_route(model: ModelSettings) -> ModelRoute:
    """Return the provider, model name and address with which CrewAI is to call ``model``.

    Raises Misconfigured if the questions would not go to the address that the operator gave.
    """
    prefix, _, name = model.name.partition("/")
    provider = _read_provider(model.name)
    if provider == "azure":
        return ModelRoute(name, "openai", _build_azure_base_url(model.base_url))
    if provider in _OPENAI_API_URL_BY_PROVIDER:
        return ModelRoute(name, "openai", model.base_url or _OPENAI_API_URL_BY_PROVIDER[provider])
    if provider in ("ollama", "ollama_chat") and model.base_url:
        return ModelRoute(name, provider, _add_default_http_port(model.base_url))
    if provider in (*_OPENAI_COMPATIBLE_PROVIDERS, "anthropic"):
        return ModelRoute(name, provider, model.base_url)
    if provider == "bedrock" and model.base_url:
        raise Misconfigured(
            f"ECOS_LLM: {prefix}/ would ignore ECOS_LLM_BASE_URL: write openai/NAME for a gateway, or unset the address"
        )
    return ModelRoute(model.name, None, model.base_url)


def find_provider_library(model_name: str) -> str | None:
    """Return the extra of CrewAI that a model needs, or None if CrewAI can call it as it is."""
    provider = _read_provider(model_name)
    if provider in ("anthropic", "bedrock"):
        return provider
    built_in = (EXTRACTIVE, "azure", "snowflake", *_OPENAI_API_URL_BY_PROVIDER, *_OPENAI_COMPATIBLE_PROVIDERS)
    return None if provider in built_in else "litellm"


def is_providers_own_address(model_name: str, address: str | None) -> bool:
    """Return whether ``address`` belongs to the provider of the model, and so may get the provider's key unasked.

    Without an address, requests go to the provider.
    """
    provider = _read_provider(model_name)
    if not address or provider in _PROVIDERS_WITHOUT_SERVER:
        return True
    parts = urlsplit(address)
    domains = _DOMAINS_BY_PROVIDER.get(provider, ())
    return parts.scheme == "https" and any(f".{parts.hostname}".endswith(f".{domain}") for domain in domains)


def _read_provider(model_name: str) -> str:
    prefix = model_name.partition("/")[0].lower()
    return _PROVIDER_ALIASES.get(prefix, prefix)


def _add_default_http_port(address: str) -> str:
    """Add port 80 to an ``http`` address that has no port.

    CrewAI would otherwise add Ollama's own port, and so bypass a proxy on the same host.
    """
    parts = urlsplit(address)
    if parts.scheme != "http" or parts.port is not None:
        return address
    return parts._replace(netloc=f"{parts.netloc.removesuffix(':')}:80").geturl()


def _build_azure_base_url(address: str | None) -> str:
    """Turn the address that Azure shows for a resource, or for a deployment in it, into that of its OpenAI API.

    An address with any other path belongs to a proxy, and is returned unchanged.
    """
    if not address:
        raise Misconfigured(
            "ECOS_LLM: azure/ needs ECOS_LLM_BASE_URL: give the endpoint of your resource, "
            "such as https://NAME.openai.azure.com"
        )
    parts = urlsplit(address)
    root, deployment, _ = parts.path.partition("/openai/deployments")
    if deployment or root.strip("/") in ("", "openai"):
        path = f"{root if deployment else ''}/openai/v1"
        return parts._replace(path=path, query="").geturl()
    return address
