"""Finds the variables that an agent's parsed settings name. Pure."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from bot.runner.agents.variables.rule import has_secret

_REFERENCE_PATTERN = re.compile(r"\{env:(\w+)\}|os\.environ/(\w+)")
"""Matches the form of Kilo, OpenCode and Cursor, and that of LiteLLM."""
_SHELL_REFERENCE_PATTERN = re.compile(r"\$(?:\{(\w+)(:?-)?|([A-Z_][A-Z0-9_]*)\b)")
"""Matches the form of Gemini CLI, Qwen Code and shell commands, and the dash before a default."""
_NAME_PATTERN = re.compile(r"[A-Za-z_]\w*", re.ASCII)
_SETTINGS_WITH_KEY_NAMES = ("env_key", "envKey", "api_key_env", "bearer_token_env_var", "env_http_headers")
_SETTINGS_WITH_NAMES = ("env_vars", "env_keys")
_SETTINGS_WITH_PATTERNS = ("permission", "permissions")
"""The settings whose texts are compared with commands, and not expanded."""
_SETTINGS_WITH_DEFINITIONS = ("env", "set-env")


@dataclass(frozen=True, slots=True)
class Reference:
    """A variable that an agent's settings name."""

    name: str
    is_key: bool = False
    """Whether it stands in the place of a key, whatever it is called."""
    is_needed: bool = True
    """Whether the settings surely expect it to be set."""
    is_defined: bool = False
    """Whether the settings give it a value themselves."""


def iter_references(value: object, path: tuple[str, ...] = ()) -> Iterator[Reference]:
    """Yield the variables that ``value`` names, which is the setting at ``path``."""
    if isinstance(value, dict):
        for name, member in value.items():
            if name not in _SETTINGS_WITH_PATTERNS:
                yield from iter_references(member, (*path, str(name)))
    elif isinstance(value, list):
        for member in value:
            yield from iter_references(member, path)
    elif isinstance(value, str) and path:
        yield from _iter_references_in_text(value, path)


def _iter_references_in_text(text: str, path: tuple[str, ...]) -> Iterator[Reference]:
    setting = path[-1]
    if path[0] in _SETTINGS_WITH_DEFINITIONS:  # as in `env: {NAME: value}`, or in `set-env: [NAME=value]`
        yield Reference(setting if path[1:] else text.partition("=")[0], is_defined=True)
    if _NAME_PATTERN.fullmatch(text):
        is_of_provider = path[0] == "provider" and setting == "env"
        if is_of_provider or any(name in _SETTINGS_WITH_KEY_NAMES for name in path[-2:]):
            yield Reference(text, is_key=True)
        elif setting in _SETTINGS_WITH_NAMES:
            yield Reference(text)
    is_key = setting == "apiKeyHelper" or has_secret(setting, "value")
    for match in _REFERENCE_PATTERN.finditer(text):
        yield Reference(match[1] or match[2], is_key=is_key)
    for match in _SHELL_REFERENCE_PATTERN.finditer(text):
        name = match[1] or match[3]
        # A hook has variables of its own, and the agent sets others for it, such as CLAUDE_PROJECT_DIR.
        is_needed = not match[2] and has_secret(name, "value") and _is_whole_value(match, text)
        yield Reference(name, is_key=is_key and _is_whole_value(match, text), is_needed=is_needed)


def _is_whole_value(match: re.Match[str], text: str) -> bool:
    """Return whether the variable is all of ``text``, apart from a word before it such as ``Bearer`` or ``echo``."""
    return bool(re.fullmatch(r'(?:\w+ +)?"?', text[: match.start()]) and re.fullmatch(r'\}?"?', text[match.end() :]))
