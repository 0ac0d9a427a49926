"""Where the questions to a model go. Providers that have an OpenAI-compatible API are asked through it.

CrewAI's own clients for Azure and Gemini ignore the address that they are given, and need further libraries.
"""

from dataclasses import dataclass
from urllib.parse import urlsplit

from bot.crews.settings import Model
from bot.errors import Misconfigured

_ALIASES = {"azure_openai": "azure", "google": "gemini", "claude": "anthropic", "aws": "bedrock"}
_ADDRESSES = {
    "gemini": "https://generativelanguage.googleapis.com/v1beta/openai",
    "groq": "https://api.groq.com/openai/v1",
    "mistral": "https://api.mistral.ai/v1",
}
_COMPATIBLE = (
    *("openai", "openrouter", "ollama", "ollama_chat", "hosted_vllm"),
    *("deepseek", "cerebras", "dashscope", "deepinfra"),
)
"""CrewAI asks these with OpenAI's client, and knows their addresses."""


@dataclass(frozen=True, slots=True)
class Route:
    """The arguments of ``crewai.LLM``. Without ``provider``, CrewAI chooses by the name, mostly LiteLLM."""

    model: str
    provider: str | None
    base_url: str | None

    @property
    def address(self) -> str:
        """Where requests go. If only CrewAI knows that, it is some host on the internet."""
        return self.base_url or "https://provider.invalid"

    @property
    def compatible(self) -> bool:
        """Whether it is OpenAI's API, which takes a JSON schema."""
        return self.provider in _COMPATIBLE


def route(model: Model) -> Route:
    """Raises Misconfigured if the questions would not go to the address that the operator gave."""
    prefix, _, name = model.name.partition("/")
    provider = _ALIASES.get(prefix.lower(), prefix.lower())
    if provider == "azure":
        return Route(name, "openai", _azure(model.base_url))
    if provider in _ADDRESSES:
        return Route(name, "openai", model.base_url or _ADDRESSES[provider])
    if provider in ("ollama", "ollama_chat") and model.base_url:
        return Route(name, provider, _with_port(model.base_url))
    if provider in (*_COMPATIBLE, "anthropic"):
        return Route(name, provider, model.base_url)
    if provider == "bedrock" and model.base_url:
        raise Misconfigured(
            f"ECOS_LLM: {prefix}/ would ignore ECOS_LLM_BASE_URL: write openai/NAME for a gateway, or unset the address"
        )
    return Route(model.name, None, model.base_url)


def _with_port(address: str) -> str:
    """CrewAI would add Ollama's own port, and so pass a proxy on the same host."""
    parts = urlsplit(address)
    if parts.scheme != "http" or parts.port is not None:
        return address
    return parts._replace(netloc=f"{parts.netloc.removesuffix(':')}:80").geturl()


def _azure(address: str | None) -> str:
    """Azure shows the address of a resource, or of a deployment in it. Any other path is a proxy's."""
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
