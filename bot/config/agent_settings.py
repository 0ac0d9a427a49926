"""Reads an agent's gateway, model and key from its variables, and from its settings in the operator's home folder.

Each reader follows the precedence of its agent. It returns nothing where the settings leave the gateway in doubt.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import pairwise
from pathlib import Path

import yaml

from bot.basics.nested import get_nested_value
from bot.basics.toml import load_toml
from bot.config.plain_text import read_text
from bot.text.file_secrets import read_variables
from bot.text.jsonc import parse_jsonc_object

_VARIABLES_BY_PROVIDER = {
    "openai": ("OPENAI_API_BASE", "OPENAI_BASE_URL"),
    "anthropic": ("ANTHROPIC_API_BASE", "ANTHROPIC_BASE_URL"),
    "gemini": ("GEMINI_API_BASE", "GOOGLE_GEMINI_BASE_URL"),
    "ollama": ("OLLAMA_API_BASE",),
    "ollama_chat": ("OLLAMA_API_BASE",),
}
_OPENAI_COMPATIBLE_PACKAGES = ("", "@ai-sdk/openai-compatible", "@ai-sdk/openai")
"""The values of a provider's ``npm`` with which Kilo and OpenCode speak OpenAI's API."""
_PROVIDERS_WITH_OWN_API = re.compile(r"anthropic|google.*|gemini|azure.*|amazon-bedrock|github-copilot.*|cohere|kilo")
"""Matches the providers for which Kilo and OpenCode choose another package, unless the settings name one."""


@dataclass(frozen=True, slots=True)
class ModelServer:
    """A server of models that an agent's settings name."""

    address: str = field(default="", repr=False)
    """The address as the operator wrote it, which may hold a password."""
    model: str = ""
    """The server's name for the agent's model. It is empty if that is in doubt, or if the API is not OpenAI's."""
    key: str | None = field(default=None, repr=False)
    """The key that the agent sends. It is empty if the agent sends none, and None if ecos cannot sign in as it does."""


@dataclass(frozen=True, slots=True)
class AgentSettings:
    """All that the operator has set for one agent."""

    words: Sequence[str]
    """The agent's command line."""
    variables: Mapping[str, str] = field(repr=False)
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
                return parse(read_text(path))
        return None


def identify_agent(profile_name: str, words: Sequence[str]) -> str:
    """Return the agent whose settings count, or an empty text. The program says which it is, or else the profile."""
    programs = (re.split(r"[\\/]", word)[-1] for word in words[:1])
    names = re.findall(r"[a-z]+", " ".join((*programs, profile_name)).lower())
    return next((name for name in names if name in _READERS_BY_AGENT), "")


def read_model_servers(agent: str, settings: AgentSettings) -> list[ModelServer]:
    """List the servers that the settings of ``agent`` name. The first is the one in use, and is blank if in doubt."""
    if agent in _READERS_BY_AGENT:
        return _READERS_BY_AGENT[agent](settings)
    return [ModelServer(_find_only_address(settings))]


def read_gateway_address(profile_name: str, settings: AgentSettings) -> str:
    """Return the address of the server in use as the operator wrote it, or an empty text."""
    return read_model_servers(identify_agent(profile_name, settings.words), settings)[0].address


def read_agent_key(agent: str, address: str, environment: Mapping[str, str]) -> str | None:
    """Return the key that the settings of ``agent`` have for exactly this ``address``, or None."""
    # A relative path would lead into the current folder, which may be somebody else's checkout.
    settings = AgentSettings(words=(agent,), variables=environment, may_read=Path.is_absolute)
    servers = read_model_servers(agent, settings)
    keys = (server.key for server in servers if server.address.strip().rstrip("/") == address.rstrip("/"))
    return next(keys, None) or None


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


def _read_opencode(agent: str, settings: AgentSettings) -> list[ModelServer]:
    """Read the settings of OpenCode, or of Kilo, which is built on it."""
    prefix = agent.upper()
    folder = settings.get_folder("XDG_CONFIG_HOME", ".config") / agent
    names = [f"{stem}.{suffix}" for stem in dict.fromkeys((agent, "opencode")) for suffix in ("jsonc", "json")]
    files = [Path(settings.variables.get(f"{prefix}_CONFIG", "")), *(folder / name for name in (*names, "config.json"))]
    if own_folder := settings.variables.get(f"{prefix}_CONFIG_DIR"):
        files[:0] = (Path(own_folder, name) for name in names)
    documents = [
        _fill_in_opencode_references(settings.parse_file(file, parse_jsonc_object), file.parent, settings)
        for file in files
    ]
    with suppress(ValueError):
        content = parse_jsonc_object(settings.variables.get(f"{prefix}_CONFIG_CONTENT", ""))
        documents.insert(0, _fill_in_opencode_references(content, Path(), settings))
    sign_ins_file = settings.get_folder("XDG_DATA_HOME", ".local/share") / agent / "auth.json"
    sign_ins = settings.parse_file(sign_ins_file, parse_jsonc_object)

    def read_provider(provider: str, model: str) -> ModelServer:
        entries = [get_nested_value(document, "provider", provider) for document in documents]
        return ModelServer(
            address=_find_text(entries, "options", "baseURL") or _find_address_of_provider(settings, provider),
            model=_find_opencode_model(provider, entries, model),
            key=_find_opencode_key(provider, entries, get_nested_value(sign_ins, provider), settings),
        )

    provider, _, model = (settings.find_option("-m", "--model") or _find_text(documents, "model")).partition("/")
    providers = _list_names(documents, "provider")
    provider = provider or _get_only_name(_list_names(documents, "enabled_providers") or providers)
    return [read_provider(provider, model), *(read_provider(other, "") for other in providers if other != provider)]


def _fill_in_opencode_references(value: object, folder: Path, settings: AgentSettings) -> object:
    """Fill in each ``{env:NAME}`` and ``{file:PATH}`` in the objects of a file of settings, which is in ``folder``."""

    def read_reference(match: re.Match[str]) -> str:
        kind, name = match.groups()
        if kind == "env":
            return settings.variables.get(name, "")
        path = settings.home / name[2:] if name.startswith("~/") else folder / name
        return str(settings.parse_file(path, str.strip) or "")

    if isinstance(value, dict):
        return {name: _fill_in_opencode_references(member, folder, settings) for name, member in value.items()}
    return re.sub(r"\{(env|file):([^}]+)\}", read_reference, value) if isinstance(value, str) else value


def _find_opencode_model(provider: str, entries: Sequence[object], model: str) -> str:
    """Return the server's name for ``model``, or for the provider's only one, if it is asked through OpenAI's API."""
    model = model or _get_only_name(_list_names(entries, "models"))
    package = _find_text(entries, "models", model, "provider", "npm") or _find_text(entries, "npm")
    if package not in _OPENAI_COMPATIBLE_PACKAGES or (not package and _PROVIDERS_WITH_OWN_API.fullmatch(provider)):
        return ""
    return _find_text(entries, "models", model, "id") or model


def _find_opencode_key(
    provider: str, entries: Sequence[object], sign_in: object, settings: AgentSettings
) -> str | None:
    options = [get_nested_value(entry, "options") for entry in entries]
    if _list_names(options, "headers"):  # The server may want them, and a crew sends none.
        return None
    if "apiKey" in _list_names(entries, "options"):
        return _find_text(options, "apiKey") or None
    if sign_in is not None:
        return _find_text([sign_in], "key") if get_nested_value(sign_in, "type") == "api" else None
    if variables := _list_names(entries, "env") or ["OPENAI_API_KEY"] * (provider == "openai"):
        return next(filter(None, map(settings.variables.get, variables)), None)
    # A provider without a package of its own is built in, and takes its key from a variable that ecos does not know.
    return "" if _find_text(entries, "npm") else None


def _list_names(documents: Sequence[object], key: str) -> list[str]:
    """List the members of the lists, and the keys of the objects, that ``documents`` have under ``key``."""
    values = (get_nested_value(document, key) for document in documents)
    return [*dict.fromkeys(str(name) for value in values if isinstance(value, list | dict) for name in value)]


def _get_only_name(names: Sequence[str]) -> str:
    return names[0] if len(names) == 1 else ""


def _read_codex(settings: AgentSettings) -> list[ModelServer]:
    overrides = [*map(_parse_codex_override, reversed(settings.list_option_values("-c", "--config")))]
    file = settings.parse_file(settings.get_folder("CODEX_HOME", ".codex") / "config.toml", load_toml)
    profile = settings.find_option("-p", "--profile") or _find_text([*overrides, file], "profile")
    documents = [*overrides, get_nested_value(file, "profiles", profile), file]
    provider = _find_text(documents, "model_provider") or "openai"
    if provider == "openai":  # It may be signed in with ChatGPT, so its key is in doubt.
        return [ModelServer(_find_text(documents, "openai_base_url") or settings.variables.get("OPENAI_BASE_URL", ""))]
    entries = [get_nested_value(document, "model_providers", provider) for document in documents]
    model = settings.find_option("-m", "--model") or _find_text(documents, "model")
    return [ModelServer(address=_find_text(entries, "base_url"), model=model, key=_find_codex_key(entries, settings))]


def _find_codex_key(entries: Sequence[object], settings: AgentSettings) -> str | None:
    other_sign_ins = ("requires_openai_auth", "auth", "http_headers", "env_http_headers", "query_params")
    if any(get_nested_value(entry, name) for entry in entries for name in other_sign_ins):
        return None
    if variable := _find_text(entries, "env_key"):
        return settings.variables.get(variable) or None
    return _find_text(entries, "experimental_bearer_token")


def _parse_codex_override(assignment: str) -> object:
    """Parse the value of Codex's option ``-c``, in which a text needs no quotes."""
    key, _, value = assignment.partition("=")
    for line in (assignment, f"{key}='{value}'"):
        with suppress(ValueError):
            return load_toml(line)
    return None


def _read_goose(settings: AgentSettings) -> list[ModelServer]:
    folders = (
        Path(settings.variables.get("APPDATA", ""), "Block", "goose", "config"),
        settings.get_folder("XDG_CONFIG_HOME", ".config") / "goose",
    )
    documents = [
        {**settings.variables},
        *(settings.parse_file(each / "config.yaml", yaml.safe_load) for each in folders),
    ]
    provider = _find_text(documents, "GOOSE_PROVIDER") or _find_text(documents, "active_provider")
    host = _find_text(documents, f"{provider.upper()}_HOST")
    path = _find_text(documents, "OPENAI_BASE_PATH").strip("/") or "v1/chat/completions"
    if not host or provider != "openai" or not path.endswith("chat/completions"):
        return [ModelServer(host)]
    secrets = [settings.parse_file(folder / "secrets.yaml", yaml.safe_load) for folder in folders]
    root = f"/{path}".removesuffix("/chat/completions")
    server = ModelServer(
        address=host.rstrip("/").removesuffix(root) + root,
        model=_find_text(documents, "GOOSE_MODEL"),
        key=_find_text([{**settings.variables}, *secrets], "OPENAI_API_KEY") or None,  # or it is in the keyring
    )
    return [server]


def _read_qwen(settings: AgentSettings) -> list[ModelServer]:
    documents = [settings.parse_file(settings.home / ".qwen" / "settings.json", parse_jsonc_object)]
    if _find_text(documents, "security", "auth", "selectedType") not in ("", "openai"):
        return [ModelServer()]
    model = settings.find_option("-m", "--model") or _find_variable(settings, "OPENAI_MODEL", ".qwen")
    model = model or _find_text(documents, "model", "name")
    models = get_nested_value(documents[0], "modelProviders", "openai")
    entries = [entry for entry in models if get_nested_value(entry, "id") == model] if isinstance(models, list) else []
    address = (
        _find_text(entries, "baseUrl")
        or settings.find_option("--openai-base-url")
        or _find_variable(settings, "OPENAI_BASE_URL", ".qwen")
        or _find_text(documents, "security", "auth", "baseUrl")
    )
    variable = _find_text(entries, "envKey") or "OPENAI_API_KEY"
    key = _find_variable(settings, variable, ".qwen") or _find_text(documents, "env", variable)
    if not entries:
        key = key or _find_text(documents, "security", "auth", "apiKey")
    return [ModelServer(address=address, model=model, key=key or None)]


def _read_gemini(settings: AgentSettings) -> list[ModelServer]:
    return [ModelServer(_find_variable(settings, "GOOGLE_GEMINI_BASE_URL", ".gemini"))]


def _find_variable(settings: AgentSettings, name: str, folder: str) -> str:
    """Return a variable of the agent's environment, or else of the file ``.env`` in a ``folder`` of the home folder."""
    file = settings.parse_file(settings.home / folder / ".env", read_variables)
    return settings.variables.get(name) or _find_text([file], name)


def _read_claude(settings: AgentSettings) -> list[ModelServer]:
    file = settings.get_folder("CLAUDE_CONFIG_DIR", ".claude") / "settings.json"
    variables = get_nested_value(settings.parse_file(file, parse_jsonc_object), "env")
    return [ModelServer(_find_text([variables, {**settings.variables}], "ANTHROPIC_BASE_URL"))]


def _read_aider(settings: AgentSettings) -> list[ModelServer]:
    documents = [settings.parse_file(settings.home / ".aider.conf.yml", yaml.safe_load)]

    def find_setting(name: str) -> str:
        variable = f"AIDER_{name.upper().replace('-', '_')}"
        return settings.find_option(f"--{name}") or settings.variables.get(variable) or _find_text(documents, name)

    provider, has_provider, model = find_setting("model").partition("/")
    if not has_provider:
        return [ModelServer(find_setting("openai-api-base") or _find_only_address(settings))]
    if provider != "openai":
        return [ModelServer(_find_address_of_provider(settings, provider))]
    server = ModelServer(
        address=find_setting("openai-api-base") or _find_address_of_provider(settings, provider),
        model=model,
        key=find_setting("openai-api-key") or settings.variables.get("OPENAI_API_KEY") or None,
    )
    return [server]


_READERS_BY_AGENT: dict[str, Callable[[AgentSettings], list[ModelServer]]] = {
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
