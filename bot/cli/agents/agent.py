"""The command ``ecos agent``, which registers the coding agents that may take work."""

import click

from bot.api.arguments import NameArguments
from bot.basics.record import replace
from bot.cli.agents.agent_setup import setup_command
from bot.cli.operations import register_operation_subcommand
from bot.cli.output.formatting import print_safe_text
from bot.features.agents.tools.operations import ADD_AGENT, LIST_AGENTS, REVOKE_AGENT
from bot.messaging.jsonrpc import Nothing
from bot.runner_api.agent_tools import AddAgentResult, AgentRow


@click.group("agent", commands=[setup_command])
def agent_command() -> None:
    """Register coding agents, and set up their clients."""


def _split_repository_lists(row: AgentRow) -> AgentRow:
    """Return ``row`` with each comma-separated list of repositories split into single names."""
    names = (name.strip() for listed in row.repositories for name in listed.split(","))
    return replace(row, repositories=tuple(names))


@register_operation_subcommand(agent_command, ADD_AGENT, _split_repository_lists)
def add_command(_: AgentRow, added: AddAgentResult) -> None:
    """Register the agent NAME, and print its token, which is shown only this once.

    An agent that ecosystem.yml describes needs no options.
    """
    print_safe_text(added.token)
    click.echo(f"{_format_agent(added.agent)}\nGive it the token as ECOS_TOKEN; it is not shown again.", err=True)


@register_operation_subcommand(agent_command, LIST_AGENTS)
def list_command(_: Nothing, rows: list[AgentRow]) -> None:
    """List the agents, and what each may do."""
    print_safe_text("\n".join(map(_format_agent, rows)) or "There are no agents: `ecos agent add` adds one.")


@register_operation_subcommand(agent_command, REVOKE_AGENT)
def revoke_command(_: NameArguments, message: str) -> None:
    """Remove an agent with its token, and end its claims."""
    print_safe_text(message)


def _format_agent(row: AgentRow) -> str:
    """Return one line that says where and as whom the agent works, and what it still lacks."""
    parts = (
        f"{row.name} works",
        row.repositories and f" in {', '.join(row.repositories)}",
        (row.user or row.bot) and f" as {row.user or row.bot}",
        row.jobs and ", and takes every job there",
        not row.confirmed and f", once {row.user} comments `/ecos agent {row.name}` on any issue",
        not row.has_token and f" (no token: `ecos agent add {row.name}` makes one)",
    )
    return "".join(str(part) for part in parts if part)
