"""Describes, for each coding agent, the JSON file that lists its MCP servers, and how an entry there gets the token."""

from pathlib import Path
from typing import Any, NamedTuple

from bot.config.messaging import MAX_REQUEST_SECONDS

CALL_TIMEOUT_SECONDS = MAX_REQUEST_SECONDS + 60
"""The time that an MCP client allows for one call. It is long, since ``next`` may wait for minutes."""
SCHEMA_URL_BY_CLIENT = {"kilo": "https://app.kilo.ai/config.json", "opencode": "https://opencode.ai/config.json"}
"""The ``$schema`` to write into the configuration file of these clients.

They rewrite a file that has none, which would change the repository in each session.
"""


class ServerEntry(NamedTuple):
    """The entry for ecos in a client's MCP configuration, and the place where it belongs."""

    path: Path
    key: str
    """The top-level key of the JSON object that holds the client's servers."""
    server: dict[str, Any]
    """The settings of the server ecos, which belong into the object at ``key``."""


def build_server_entry(client: str, url: str) -> ServerEntry:
    """Return the configuration file and the MCP server entry that connect ``client`` to the bot at ``url``.

    Of the client's possible files, the first that exists is chosen, or else the last.
    """

    def build_http_entry(token: str, **extra_settings: str) -> dict[str, Any]:
        return extra_settings | {"url": f"{url}/mcp", "headers": {"Authorization": f"Bearer {token}"}}

    def build_stdio_entry(token: str, timeout: int) -> dict[str, Any]:
        variables = {"ECOS_TOKEN": token, "ECOS_URL": url}
        return {"command": "ecos-bot", "args": ["mcp"], "env": variables, "timeout": timeout}

    def build_opencode_style_entry(**variables: str) -> dict[str, Any]:
        command = {"type": "local", "command": ["ecos-bot", "mcp"]}
        return command | {"environment": variables | {"ECOS_URL": url}, "timeout": CALL_TIMEOUT_SECONDS * 1000}

    file_names, key, server = {
        "claude": ([".mcp.json"], "mcpServers", build_http_entry("${ECOS_TOKEN}", type="http")),
        "cline": (
            ["cline_mcp_settings.json"],
            "mcpServers",
            build_stdio_entry("${env:ECOS_TOKEN}", CALL_TIMEOUT_SECONDS),
        ),
        "copilot": ([".vscode/mcp.json"], "servers", build_http_entry("${input:ecos-token}", type="http")),
        "cursor": ([".cursor/mcp.json"], "mcpServers", build_http_entry("${env:ECOS_TOKEN}")),
        # Gemini passes on a variable with TOKEN in its name only if the entry lists it.
        "gemini": (
            [".gemini/settings.json"],
            "mcpServers",
            build_stdio_entry("$ECOS_TOKEN", CALL_TIMEOUT_SECONDS * 1000),
        ),
        # Kilo rejects a project's file that refers to a variable. Its servers inherit all variables.
        "kilo": (_list_json_file_names("kilo", ".kilo/kilo"), "mcp", build_opencode_style_entry()),
        "opencode": (
            _list_json_file_names(".opencode/opencode", "opencode"),
            "mcp",
            build_opencode_style_entry(ECOS_TOKEN="{env:ECOS_TOKEN}"),  # noqa: S106 the variable's name
        ),
    }[client]
    paths = [*map(Path, file_names)]
    return ServerEntry(next(filter(Path.exists, paths), paths[-1]), key, server)


def _list_json_file_names(*stems: str) -> list[str]:
    """Return the ``.jsonc`` and ``.json`` file name for each stem, in order of preference.

    The first of these files that exists is edited. If none exists, the last is written.
    """
    return [f"{stem}.{suffix}" for stem in stems for suffix in ("jsonc", "json")]
