"""Knows the variables with the keys and the addresses of the providers of models."""

import re

ADDRESSES_BY_KEY = {
    "ANTHROPIC_API_KEY": ("ANTHROPIC_API_BASE", "ANTHROPIC_BASE_URL", "ANTHROPIC_HOST"),
    "ANTHROPIC_AUTH_TOKEN": ("ANTHROPIC_API_BASE", "ANTHROPIC_BASE_URL"),
    "OPENAI_API_KEY": ("OPENAI_API_BASE", "OPENAI_BASE_URL", "OPENAI_HOST", "OPENAI_BASE_PATH"),
    "CODEX_API_KEY": ("OPENAI_BASE_URL",),
    "GEMINI_API_KEY": ("GEMINI_API_BASE", "GOOGLE_GEMINI_BASE_URL"),
    "GOOGLE_API_KEY": ("GEMINI_API_BASE", "GOOGLE_GEMINI_BASE_URL", "GOOGLE_VERTEX_BASE_URL"),
    "AZURE_API_KEY": ("AZURE_API_BASE", "AZURE_RESOURCE_NAME"),
    "AZURE_OPENAI_API_KEY": ("AZURE_OPENAI_ENDPOINT", "AZURE_API_BASE"),
    "KILO_API_KEY": ("KILO_API_URL",),
    "CURSOR_API_KEY": ("CURSOR_API_ENDPOINT",),
}
"""The variables that say where a key is sent, if its name does not tell them."""
_ADDRESS_SUFFIXES = ("_API_BASE", "_BASE_URL")
_MODEL_KEY_PATTERN = re.compile(
    r"(?:^|_)(?:MODEL|LLM|AI|AGENT|GATEWAY|ANTHROPIC|CLAUDE|OPENAI|CODEX|GEMINI|OPENROUTER|LITELLM|OLLAMA|BEDROCK"
    r"|DEEPSEEK|MISTRAL|GROQ|XAI|COHERE|TOGETHER(?:AI)?|FIREWORKS|CEREBRAS|MOONSHOT|DASHSCOPE|ZHIPU|MINIMAX)(?:_|$)",
    re.IGNORECASE,
)


def list_address_variables(key: str) -> tuple[str, ...]:
    """List the variables that can name the server of the variable ``key``."""
    if key in ADDRESSES_BY_KEY or not key.endswith("_API_KEY"):
        return ADDRESSES_BY_KEY.get(key, ())
    return tuple(key.removesuffix("_API_KEY") + suffix for suffix in _ADDRESS_SUFFIXES)


def is_likely_model_key(name: str) -> bool:
    """Return whether a secret is a model's key, judging by its name. Agents find many keys that no setting names."""
    return name in ADDRESSES_BY_KEY or bool(_MODEL_KEY_PATTERN.search(name))
