"""``ecos token``: makes, lists and revokes the tokens of readers and workers."""

from collections.abc import Mapping
from typing import Any

import click

from bot.api.handlers import ADD_TOKEN, LIST_TOKENS, REVOKE_TOKEN, Named, TokenRow
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import show, show_json
from bot.cli.output.markdown import show_table
from bot.cli.terminal import pass_settings
from bot.config.messaging import QUEUES
from bot.messaging.events.event import TOPIC
from bot.messaging.jsonrpc import Nothing


@click.group("token")
def token_command() -> None:
    """Let other programs read events or take jobs."""


@token_command.command("add")
@click.argument("name")
@click.option("--user", metavar="LOGIN", help="Reads what this GitHub user may see.")
@click.option("--repository", metavar="REPO", help="Reads what may be named in this repository.")
@click.option("--everything", is_flag=True, help="Reads all events.")
@click.option("--stream", is_flag=True, help=f"Also publish them in Redis, as {TOPIC}:NAME.")
@click.option("--work", "queues", multiple=True, type=click.Choice(QUEUES), help="Takes such jobs.")
@pass_settings
def add_command(environment: Mapping[str, str], /, **options: Any) -> None:
    """Make a token and print it. It is shown only this once."""
    row = TokenRow(**options | {"queues": tuple(sorted({*options["queues"]}))})
    if sum(map(bool, (row.user, row.repository, row.everything, row.queues))) != 1:
        raise click.UsageError("Give one of --user, --repository, --everything and --work.")
    if row.stream and row.queues:
        raise click.UsageError("A worker reads no events: leave out --stream.")
    show(as_operator(environment, ADD_TOKEN, row))
    click.echo(f"{row.name} {_allows(row)}. The token is not shown again.", err=True)


@token_command.command("list")
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@pass_settings
def list_command(environment: Mapping[str, str], as_json: bool) -> None:
    """List the tokens' names, and what each allows."""
    rows = as_operator(environment, LIST_TOKENS, Nothing())
    if as_json:
        show_json(rows)
    else:
        listed = [(row.name, _allows(row)) for row in rows]
        piped = "\n".join(map("  ".join, listed)) or "There are no tokens."
        show_table(("name", "rights"), listed, piped)


@token_command.command("revoke")
@click.argument("name")
@pass_settings
def revoke_command(environment: Mapping[str, str], name: str) -> None:
    """Revoke a token at once, also for open connections."""
    as_operator(environment, REVOKE_TOKEN, Named(name))
    show(f"{name} is revoked.")


def _allows(row: TokenRow) -> str:
    if row.agent:
        return "is an agent: see `ecos agent list`"
    if row.queues:
        return f"takes jobs for {' and '.join(row.queues)}"
    what = "all events" if row.everything else f"what {row.user or row.repository} may see"
    return f"reads {what}" + (f", also as {TOPIC}:{row.name} in Redis" if row.stream else "")
