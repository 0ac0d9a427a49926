"""``ecos agent``: registers the coding agents that may take work."""

from collections.abc import Mapping
from typing import Any

import click

from bot.api.handlers import Named
from bot.cli.agents.agent_setup import setup_command
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import show, show_json
from bot.cli.terminal import pass_settings
from bot.features.claims.tools.registry import ADD, LIST, REVOKE, AgentRow
from bot.messaging.jsonrpc import Nothing


@click.group("agent", commands=[setup_command])
def agent_command() -> None:
    """Register coding agents, and set up their clients."""


@agent_command.command("add")
@click.argument("name")
@click.option("--repositories", multiple=True, metavar="A,B", help="Where it may work.")
@click.option("--as", "user", metavar="LOGIN", help="Whose rights it has, once they confirm it.")
@click.option("--bot", metavar="LOGIN", help="Its own bot account, whose comments then count.")
@pass_settings
def add_command(environment: Mapping[str, str], /, **options: Any) -> None:
    """Register an agent, and print its token this once. One from ecosystem.yml needs no options."""
    names = tuple(one.strip() for listed in options["repositories"] for one in listed.split(","))
    added = as_operator(environment, ADD, AgentRow(**options | {"repositories": names}))
    show(added.token)
    click.echo(
        f"{_line(added.agent)}\nGive it the token as ECOS_TOKEN; it is not shown again.", err=True
    )


@agent_command.command("list")
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@pass_settings
def list_command(environment: Mapping[str, str], as_json: bool) -> None:
    """List the agents, and what each may do."""
    rows = as_operator(environment, LIST, Nothing())
    if as_json:
        show_json(rows)
    else:
        show("\n".join(map(_line, rows)) or "There are no agents: `ecos agent add` adds one.")


@agent_command.command("revoke")
@click.argument("name")
@pass_settings
def revoke_command(environment: Mapping[str, str], name: str) -> None:
    """Remove an agent with its token, and end its claims."""
    show(as_operator(environment, REVOKE, Named(name)))


def _line(row: AgentRow) -> str:
    parts = (
        f"{row.name} works",
        row.repositories and f" in {', '.join(row.repositories)}",
        (row.user or row.bot) and f" as {row.user or row.bot}",
        not row.confirmed and f", once {row.user} comments `/ecos agent {row.name}` on any issue",
        not row.has_token and f" (no token: `ecos agent add {row.name}` makes one)",
    )
    return "".join(str(part) for part in parts if part)
