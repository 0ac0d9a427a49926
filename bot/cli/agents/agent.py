"""``ecos agent``: registers the coding agents that may take work."""

import click

from bot.api.arguments import Named
from bot.cli.agents.agent_setup import setup_command
from bot.cli.operations import subcommand
from bot.cli.output.formatting import show
from bot.features.claims.operations import ADD_AGENT, LIST_AGENTS, REVOKE_AGENT
from bot.features.claims.tools.arguments import Added, AgentRow
from bot.frozen import replace
from bot.messaging.jsonrpc import Nothing


@click.group("agent", commands=[setup_command])
def agent_command() -> None:
    """Register coding agents, and set up their clients."""


def _split(row: AgentRow) -> AgentRow:
    names = (name.strip() for listed in row.repositories for name in listed.split(","))
    return replace(row, repositories=tuple(names))


@subcommand(agent_command, ADD_AGENT, _split)
def add_command(_: AgentRow, added: Added) -> None:
    """Register an agent, and print its token this once. One from ecosystem.yml needs no options."""
    show(added.token)
    click.echo(
        f"{_line(added.agent)}\nGive it the token as ECOS_TOKEN; it is not shown again.", err=True
    )


@subcommand(agent_command, LIST_AGENTS)
def list_command(_: Nothing, rows: list[AgentRow]) -> None:
    """List the agents, and what each may do."""
    show("\n".join(map(_line, rows)) or "There are no agents: `ecos agent add` adds one.")


@subcommand(agent_command, REVOKE_AGENT)
def revoke_command(_: Named, message: str) -> None:
    """Remove an agent with its token, and end its claims."""
    show(message)


def _line(row: AgentRow) -> str:
    parts = (
        f"{row.name} works",
        row.repositories and f" in {', '.join(row.repositories)}",
        (row.user or row.bot) and f" as {row.user or row.bot}",
        not row.confirmed and f", once {row.user} comments `/ecos agent {row.name}` on any issue",
        not row.has_token and f" (no token: `ecos agent add {row.name}` makes one)",
    )
    return "".join(str(part) for part in parts if part)
