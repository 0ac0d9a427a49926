"""Tells from an agent's files and variables whether its sign-in would fail inside bubblewrap.

Asking the agent would cost money. So each rule knows the traces of a sign-in that lies in a keyring, or in a file that
is hidden or cannot be renewed. An agent without a rule, or without such traces, counts as one that works.
"""

import posixpath
import re
import sqlite3
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents.fence.disk import LocalDisk, expand_pattern
from bot.runner.agents.fence.mounts import Fence, FenceRequest

_MAX_READ_BYTES = 2**24
"""Claude Code keeps a key in the file that also has its history, which grows to megabytes."""
_KILO_ACCOUNT_FOLDER = ".local/share/kilo-uts"


@dataclass(frozen=True, slots=True)
class AgentHome:
    """The files and variables of one agent. A path that is not whole begins in the home folder."""

    request: FenceRequest
    fence: Fence
    variables: Mapping[str, str]
    """The variables that the agent gets."""
    has_gateway: bool
    """Whether its settings name the address of a gateway, which takes none of its provider's sign-ins."""

    def exists(self, path: str) -> bool:
        return LocalDisk().find_kind(self.request.locate(path)) is not None

    def is_hidden(self, path: str) -> bool:
        """Return whether ``path`` exists, but not inside bubblewrap."""
        return self.exists(path) and self.fence.find_hidden_stop(self.request.locate(path), LocalDisk()) is not None

    def read(self, path: str) -> str:
        return LocalDisk().read_start(self.request.locate(path), _MAX_READ_BYTES)

    def has_variable(self, *suffixes: str) -> bool:
        """Return whether the agent gets a variable whose name ends with one of ``suffixes``."""
        return any(value and name.endswith(suffixes) for name, value in self.variables.items())


def explain_hidden_sign_in(program: str, home: AgentHome) -> str | None:
    """Return why the agent whose program has this name could not sign in inside bubblewrap, or None if it could."""
    rule = _RULES_BY_PROGRAM.get(program)
    return rule(home) if rule else None


def _explain_copilot(home: AgentHome) -> str:
    return "it would hide Copilot's sign-in, which is a token for GitHub"


def _explain_kilo(home: AgentHome) -> str | None:
    needs_account = not (home.has_gateway or home.has_variable("KILO_API_KEY"))
    if needs_account and home.is_hidden(_KILO_ACCOUNT_FOLDER) and _is_signed_in_to_kilo(home):
        return "it would hide your Kilo account, whose key is in the keyring. A key in KILO_API_KEY works inside"
    return _explain_opencode_files("kilo", home)


def _is_signed_in_to_kilo(home: AgentHome) -> bool:
    """Return whether the folder of Kilo's account may hold one. Kilo also makes it for those who never signed in."""
    database = Path(home.request.locate(_KILO_ACCOUNT_FOLDER), "production.keyring.sqlite")
    try:
        with closing(sqlite3.connect(f"{database.as_uri()}?mode=ro", uri=True)) as connection:
            return connection.execute("SELECT 1 FROM account WHERE handle IS NOT NULL").fetchone() is not None
    except sqlite3.Error:  # Another version may keep it in another way.
        return True


def _explain_opencode(home: AgentHome) -> str | None:
    has_key = home.has_gateway or home.has_variable("_API_KEY") or home.exists(".local/share/opencode/auth.json")
    if not has_key and home.is_hidden(".local/share/opencode/opencode.db"):
        return "it would hide the database in which OpenCode 2 keeps its keys. A key in a variable works inside"
    return _explain_opencode_files("opencode", home)


def _explain_opencode_files(agent: str, home: AgentHome) -> str | None:
    """Look at the files of OpenCode, or of Kilo, which is built on it."""
    # A provider may revoke the old token when it is renewed, which would also sign the user out.
    if not home.has_gateway and re.search(r'"type"\s*:\s*"oauth"', home.read(f".local/share/{agent}/auth.json")):
        return f"{agent} could not save its renewed sign-in there. An API key works inside"
    settings_files = expand_pattern("/", home.request.locate(f".config/{agent}/*.json*"), LocalDisk())
    for file in filter(None, (*settings_files, home.variables.get(f"{agent.upper()}_CONFIG"))):
        for named in re.findall(r"\{file:([^}]+)\}", home.read(file)):
            folder = home.request.home if named.startswith("~/") else posixpath.dirname(file)
            if home.is_hidden(posixpath.join(folder, named.removeprefix("~/"))):
                return f"it would hide {named}, which the agent's settings name. List it under `agent_paths.read`"
    return None


def _explain_goose(home: AgentHome) -> str | None:
    has_key = home.has_variable("_API_KEY") or home.exists(".config/goose/secrets.yaml")
    if home.exists(".config/goose/config.yaml") and not has_key:
        return "it would hide the keyring, in which goose keeps its keys. A key in a variable works inside"
    return None


def _explain_codex(home: AgentHome) -> str | None:
    store_pattern = r"""^\s*cli_auth_credentials_store\s*=\s*["'](keyring|auto)"""
    uses_keyring = re.search(store_pattern, home.read(".codex/config.toml"), re.MULTILINE)
    if uses_keyring and not (home.has_variable("CODEX_API_KEY") or home.exists(".codex/auth.json")):
        return "it would hide the keyring, in which Codex keeps its sign-in. A key in CODEX_API_KEY works inside"
    return None


def _explain_gemini(home: AgentHome) -> str | None:
    has_file = any(map(home.exists, (".gemini/oauth_creds.json", ".gemini/.env")))
    has_key = has_file or home.has_variable("GEMINI_API_KEY", "GOOGLE_API_KEY")
    if '"selectedType"' in home.read(".gemini/settings.json") and not has_key:
        return "Gemini's sign-in is in none of the files that it shows. A key in GEMINI_API_KEY works inside"
    return None


def _explain_claude(home: AgentHome) -> str | None:
    settings = home.read(".claude/settings.json")
    if setting := re.search(r'"(apiKeyHelper|CLAUDE_CODE_USE_(BEDROCK|VERTEX|FOUNDRY))"', settings):
        return f"Claude Code signs in through {setting[1]}, whose credentials it would hide"
    if home.has_variable("ANTHROPIC_API_KEY", "ANTHROPIC_AUTH_TOKEN", "CLAUDE_CODE_OAUTH_TOKEN"):
        return None
    # CLAUDE_CONFIG_DIR moves this file into its folder.
    files = filter(home.is_hidden, (".claude.json", ".claude/.claude.json"))
    if any('"primaryApiKey"' in home.read(file) for file in files):
        return "it would hide Claude Code's key in .claude.json. A key in ANTHROPIC_API_KEY works inside"
    return None


_RULES_BY_PROGRAM: dict[str, Callable[[AgentHome], str | None]] = {
    "claude": _explain_claude,
    "codex": _explain_codex,
    "copilot": _explain_copilot,
    "gemini": _explain_gemini,
    "goose": _explain_goose,
    "kilo": _explain_kilo,
    "kilocode": _explain_kilo,
    "opencode": _explain_opencode,
}
