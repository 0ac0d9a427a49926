"""Where each coding agent keeps its MCP servers in JSON, and how it takes a token from the environment."""

from pathlib import Path
from typing import Any, NamedTuple

from bot.config.messaging import MAX_REQUEST_SECONDS

TIMEOUT = MAX_REQUEST_SECONDS + 60
"""Seconds that a client gives a call, since ``next`` may wait for minutes."""
SCHEMAS = {
    "kilo": "https://app.kilo.ai/config.json",
    "opencode": "https://opencode.ai/config.json",
}
"""These clients rewrite a file that has no ``$schema``, which would change the repository in each session."""


class ServerEntry(NamedTuple):
    """``server`` belongs into the object at ``key``."""

    path: Path
    key: str
    server: dict[str, Any]


def server_entry(client: str, url: str) -> ServerEntry:
    """``url``: the bot's address."""

    def remote(token: str, **more: str) -> dict[str, Any]:
        return more | {"url": f"{url}/mcp", "headers": {"Authorization": f"Bearer {token}"}}

    def started(token: str, timeout: int) -> dict[str, Any]:
        variables = {"ECOS_TOKEN": token, "ECOS_URL": url}
        return {"command": "ecos-bot", "args": ["mcp"], "env": variables, "timeout": timeout}

    def local(**variables: str) -> dict[str, Any]:
        command = {"type": "local", "command": ["ecos-bot", "mcp"]}
        return command | {"environment": variables | {"ECOS_URL": url}, "timeout": TIMEOUT * 1000}

    names, key, server = {
        "claude": ([".mcp.json"], "mcpServers", remote("${ECOS_TOKEN}", type="http")),
        "cline": (["cline_mcp_settings.json"], "mcpServers", started("${env:ECOS_TOKEN}", TIMEOUT)),
        "copilot": ([".vscode/mcp.json"], "servers", remote("${input:ecos-token}", type="http")),
        "cursor": ([".cursor/mcp.json"], "mcpServers", remote("${env:ECOS_TOKEN}")),
        # Gemini passes on a variable with TOKEN in its name only if the entry lists it.
        "gemini": ([".gemini/settings.json"], "mcpServers", started("$ECOS_TOKEN", TIMEOUT * 1000)),
        # Kilo rejects a project's file that refers to a variable. Its servers inherit all variables.
        "kilo": (_either("kilo", ".kilo/kilo"), "mcp", local()),
        "opencode": (
            _either(".opencode/opencode", "opencode"),
            "mcp",
            local(ECOS_TOKEN="{env:ECOS_TOKEN}"),  # noqa: S106 the variable's name
        ),
    }[client]
    paths = [*map(Path, names)]
    return ServerEntry(next(filter(Path.exists, paths), paths[-1]), key, server)


def _either(*stems: str) -> list[str]:
    """The first that exists is edited, else the last is written."""
    return [f"{stem}.{suffix}" for stem in stems for suffix in ("jsonc", "json")]
