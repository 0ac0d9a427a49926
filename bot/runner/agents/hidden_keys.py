"""Reads the keys in those files of a shipped agent that ``agent_paths`` leave out, so that isolation hides them.

Without isolation the agent can read and quote them. They also have history, ids and hashes that a repository may
share, so a value counts only by its name.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from copy import replace
from functools import lru_cache
from pathlib import Path

from bot.config.lenient_text import decode_leniently
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.settings_secrets import MAX_SETTINGS_BYTES
from bot.runner.agents.variables.settings import list_settings_files
from bot.system.small_files import read_small_file
from bot.text.file_secrets import extract_named_secrets
from bot.text.secrets import SecretScanner

_HIDDEN_PATHS = {
    # CLAUDE_CONFIG_DIR moves the first into its folder.
    "~/.claude/settings.json": ("~/.claude.json", "~/.claude/.claude.json"),
    "~/.codex/*.toml": ("~/.codex/.credentials.json",),
    "~/.gemini/settings.json": ("~/.gemini/mcp-oauth-tokens.json",),
    "~/.qwen/settings.json": ("~/.qwen/mcp-oauth-tokens.json",),
    "~/.copilot/settings.json": ("~/.copilot/config.json", "~/.copilot/mcp-config.json"),
    "~/.cursor/cli-config.json": ("~/.cursor/mcp.json",),
    "~/.config/kilo/*": ("~/.local/share/kilo/mcp-auth.json",),
    "~/.config/opencode/*": ("~/.local/share/opencode/mcp-auth.json",),
}
"""Where else the agent with one of these ``agent_paths`` has its key, or those of its MCP servers."""


def read_hidden_keys(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> Iterator[SecretScanner]:
    """Yield the keys in each such file of the agent of ``profile``."""
    patterns = tuple(hidden for path in profile.agent_paths.read for hidden in _HIDDEN_PATHS.get(path, ()))
    for path in list_settings_files(replace(profile, agent_paths=SharedPaths(read=patterns)), environment):
        with suppress(OSError):
            yield _extract_keys(path, read_small_file(path, MAX_SETTINGS_BYTES))


@lru_cache(maxsize=8)
def _extract_keys(path: Path, data: bytes) -> SecretScanner:
    names_by_secret = extract_named_secrets(decode_leniently(data))
    return SecretScanner({secret: f"{name} in {path.name}" for secret, name in names_by_secret.items()})
