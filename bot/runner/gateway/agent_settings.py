"""Reads the address of an agent's gateway from its variables, and from its settings in the operator's home folder.

Each reader follows the precedence of its agent. It returns nothing where the settings leave the gateway in doubt.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from pathlib import Path

import yaml

from bot.basics.toml import load_toml
from bot.runner.agents.output import get_nested_value
from bot.system.small_files import read_small_file
from bot.text.file_secrets import read_variables
from bot.text.jsonc import parse_jsonc_object

_VARIABLES_BY_PROVIDER = {
    "openai": ("OPENAI_API_BASE", "OPENAI_BASE_URL"),
    "anthropic": ("ANTHROPIC_API_BASE", "ANTHROPIC_BASE_URL"),
    "gemini": ("GEMINI_API_BASE", "GOOGLE_GEMINI_BASE_URL"),
    "ollama": ("OLLAMA_API_BASE",),
    "ollama_chat": ("OLLAMA_API_BASE",),
}


@dataclass(frozen=True, slots=True)
class AgentSettings:
    """All that the operator has set for one agent."""

    words: Sequence[str]
    """The agent's command line."""
    variables: Mapping[str, str]
    may_read: Callable[[Path], bool]
    """Whether a file is the operator's own, and the agent sees it."""

    @property
    def home(self) -> Path:
        return Path(self.variables.get("USERPROFILE") or self.variables.get("HOME", ""))

    def get_folder(self, variable: str, name_in_home: str) -> Path:
        return Path(self.variables.get(variable) or self.home / name_in_home)

    def list_option_values(self, *options: str) -> list[str]:
        """List the values of ``options`` on the command line, in either of the two ways to write them."""
        split_words = [part for word in self.words for part in (word.split("=", 1) if word[:2] == "--" else [word])]
        return [value for option, value in pairwise(split_words) if option in options]

    def find_option(self, *options: str) -> str:
        return next(reversed(self.list_option_values(*options)), "")

    def parse_file(self, path: Path, parse: Callable[[str], object]) -> object:
        """Return the content of a file of settings, or ``None``. The agent itself complains of a broken one."""
        with suppress(OSError, ValueError, RuntimeError, yaml.YAMLError):
            if self.may_read(path) and path.is_file():
                return parse(read_small_file(path).decode("utf-8-sig"))
        return None


def read_gateway_address(profile_name: str, settings: AgentSettings) -> str:
    """Return the address as the operator wrote it, or an empty text. The program says which agent it is, or else the
    profile's name.
    """
    programs = (re.split(r"[\\/]", word)[-1] for word in settings.words[:1])
    for name in re.findall(r"[a-z]+", " ".join((*programs, profile_name)).lower()):
        if name in _READERS_BY_AGENT:
            return _READERS_BY_AGENT[name](settings)
    return _find_only_address(settings)


def _find_text(documents: Sequence[object], *keys: str) -> str:
    """Return the text under ``keys`` in the first of ``documents`` that has one."""
    values = (get_nested_value(document, *keys) for document in documents)
    return next((value for value in values if value and isinstance(value, str)), "")


def _find_only_address(settings: AgentSettings) -> str:
    """Return the address in the usual variables, unless they name several."""
    addresses = {settings.variables.get(name) for names in _VARIABLES_BY_PROVIDER.values() for name in names}
    named = [*filter(None, addresses)]
    return named[0] if len(named) == 1 else ""


def _find_address_of_provider(settings: AgentSettings, provider: str) -> str:
    addresses = map(settings.variables.get, _VARIABLES_BY_PROVIDER.get(provider, ()))
    return next(filter(None, addresses), "")


def _read_opencode(agent: str, settings: AgentSettings) -> str:
    """Read the settings of OpenCode, or of Kilo, which is built on it."""
    prefix = agent.upper()
    folder = settings.get_folder("XDG_CONFIG_HOME", ".config") / agent
    names = [f"{stem}.{suffix}" for stem in dict.fromkeys((agent, "opencode")) for suffix in ("jsonc", "json")]
    files = [Path(settings.variables.get(f"{prefix}_CONFIG", "")), *(folder / name for name in (*names, "config.json"))]
    if own_folder := settings.variables.get(f"{prefix}_CONFIG_DIR"):
        files[:0] = (Path(own_folder, name) for name in names)
    documents = [settings.parse_file(file, parse_jsonc_object) for file in files]
    with suppress(ValueError):
        documents.insert(0, parse_jsonc_object(settings.variables.get(f"{prefix}_CONFIG_CONTENT", "")))

    def expand_variables(text: str) -> str:
        return re.sub(r"\{env:([^}]+)\}", lambda match: settings.variables.get(match[1], ""), text)

    model = settings.find_option("-m", "--model") or expand_variables(_find_text(documents, "model"))
    provider = model.partition("/")[0] or _find_only_provider(documents)
    address = expand_variables(_find_text(documents, "provider", provider, "options", "baseURL"))
    return address or _find_address_of_provider(settings, provider)


def _find_only_provider(documents: Sequence[object]) -> str:
    for key in ("enabled_providers", "provider"):
        values = (get_nested_value(document, key) for document in documents)
        if names := {str(name) for value in values if isinstance(value, list | dict) for name in value}:
            return names.pop() if len(names) == 1 else ""
    return ""


def _read_codex(settings: AgentSettings) -> str:
    overrides = [*map(_parse_codex_override, reversed(settings.list_option_values("-c", "--config")))]
    file = settings.parse_file(settings.get_folder("CODEX_HOME", ".codex") / "config.toml", load_toml)
    profile = settings.find_option("-p", "--profile") or _find_text([*overrides, file], "profile")
    documents = [*overrides, get_nested_value(file, "profiles", profile), file]
    provider = _find_text(documents, "model_provider") or "openai"
    if provider == "openai":
        return _find_text(documents, "openai_base_url") or settings.variables.get("OPENAI_BASE_URL", "")
    return _find_text(documents, "model_providers", provider, "base_url")


def _parse_codex_override(assignment: str) -> object:
    """Parse the value of Codex's option ``-c``, in which a text needs no quotes."""
    key, _, value = assignment.partition("=")
    for line in (assignment, f"{key}='{value}'"):
        with suppress(ValueError):
            return load_toml(line)
    return None


def _read_goose(settings: AgentSettings) -> str:
    folders = (
        Path(settings.variables.get("APPDATA", ""), "Block", "goose", "config"),
        settings.get_folder("XDG_CONFIG_HOME", ".config") / "goose",
    )
    documents = [
        {**settings.variables},
        *(settings.parse_file(each / "config.yaml", yaml.safe_load) for each in folders),
    ]
    provider = _find_text(documents, "GOOSE_PROVIDER") or _find_text(documents, "active_provider")
    return _find_text(documents, f"{provider.upper()}_HOST")


def _read_qwen(settings: AgentSettings) -> str:
    documents = [settings.parse_file(settings.home / ".qwen" / "settings.json", parse_jsonc_object)]
    if _find_text(documents, "security", "auth", "selectedType") not in ("", "openai"):
        return ""
    model = settings.find_option("-m", "--model") or settings.variables.get("OPENAI_MODEL")
    model = model or _find_text(documents, "model", "name")
    models = get_nested_value(documents[0], "modelProviders", "openai")
    entries = [entry for entry in models if get_nested_value(entry, "id") == model] if isinstance(models, list) else []
    return (
        _find_text(entries, "baseUrl")
        or settings.find_option("--openai-base-url")
        or _find_variable(settings, "OPENAI_BASE_URL", ".qwen")
        or _find_text(documents, "security", "auth", "baseUrl")
    )


def _read_gemini(settings: AgentSettings) -> str:
    return _find_variable(settings, "GOOGLE_GEMINI_BASE_URL", ".gemini")


def _find_variable(settings: AgentSettings, name: str, folder: str) -> str:
    """Return a variable of the agent's environment, or else of the file ``.env`` in a ``folder`` of the home folder."""
    file = settings.parse_file(settings.home / folder / ".env", read_variables)
    return settings.variables.get(name) or _find_text([file], name)


def _read_claude(settings: AgentSettings) -> str:
    file = settings.get_folder("CLAUDE_CONFIG_DIR", ".claude") / "settings.json"
    variables = get_nested_value(settings.parse_file(file, parse_jsonc_object), "env")
    return _find_text([variables, {**settings.variables}], "ANTHROPIC_BASE_URL")


def _read_aider(settings: AgentSettings) -> str:
    documents = [settings.parse_file(settings.home / ".aider.conf.yml", yaml.safe_load)]

    def find_setting(name: str) -> str:
        variable = f"AIDER_{name.upper().replace('-', '_')}"
        return settings.find_option(f"--{name}") or settings.variables.get(variable) or _find_text(documents, name)

    provider, has_provider, _ = find_setting("model").partition("/")
    if not has_provider:
        return find_setting("openai-api-base") or _find_only_address(settings)
    own_address = find_setting("openai-api-base") if provider == "openai" else ""
    return own_address or _find_address_of_provider(settings, provider)


_READERS_BY_AGENT: dict[str, Callable[[AgentSettings], str]] = {
    "kilo": partial(_read_opencode, "kilo"),
    "kilocode": partial(_read_opencode, "kilo"),
    "opencode": partial(_read_opencode, "opencode"),
    "codex": _read_codex,
    "goose": _read_goose,
    "qwen": _read_qwen,
    "gemini": _read_gemini,
    "claude": _read_claude,
    "aider": _read_aider,
}
