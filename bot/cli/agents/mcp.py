"""The command ``ecos mcp``, an MCP server on standard input and output that forwards each call to the bot."""

import asyncio
import signal
import sys
from collections.abc import Mapping
from contextlib import aclosing
from functools import partial

import click
import structlog

from bot.api.mcp_route import REQUEST_TOO_LARGE_TEXT
from bot.api.mcp_server import McpServer, load_mcp_package
from bot.api.operation import Tool, select_issue_token_tools
from bot.api.rpc.server import MAX_NON_WORKER_BODY_BYTES
from bot.app.operations import TOOLS
from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.client import remote
from bot.cli.terminal import pass_environment
from bot.config.messaging import MIN_TOOL_DEADLINE, read_remote_settings
from bot.config.variables import read_variables_with_defaults
from bot.messaging import jsonrpc


@click.command("mcp")
@pass_environment
def mcp_command(environment: Mapping[str, str]) -> None:
    """Offer the tools of ecos to a coding agent, as an MCP server on standard input and output.

    The agent starts this command itself; `ecos agent setup` writes its configuration. It needs an agent's token in
    ECOS_TOKEN. To use another bot than that of your installation, set ECOS_URL or ECOS_DATA_DIR.
    """
    if not read_remote_settings(
        read_variables_with_defaults(environment)
    ).token:  # else the terminal's own would be used
        raise Misconfigured("ECOS_TOKEN is not set: `ecos agent add` on the bot's machine makes one")
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # else Ctrl-C waits for one more line of input
    tools = select_issue_token_tools(TOOLS) if remote.is_started_by_runner(environment) else TOOLS
    load_mcp_package()
    asyncio.run(McpServer(tools, partial(_forward_tool_call, environment)).serve_stdio())


async def _forward_tool_call[Params, Result](
    environment: Mapping[str, str], tool: Tool[Params, Result], arguments: Params
) -> Result:
    """Send one tool call to the bot, and return its result.

    The bot's address is looked up again for each call, since the bot may have another port after a restart.
    """
    if len(jsonrpc.encode_body(arguments, allow_gzip=False)[0]) > MAX_NON_WORKER_BODY_BYTES:
        raise UserMistake(REQUEST_TOO_LARGE_TEXT)
    async with aclosing(remote.create_rpc_client(environment)) as bot:
        bot.timeout_seconds = max(bot.timeout_seconds, MIN_TOOL_DEADLINE / 1000)
        return await bot.call(tool, remote.mask_secrets_in_agent_run(arguments, environment))
