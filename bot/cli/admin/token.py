"""``ecos token``: makes, lists and revokes the tokens of readers and workers."""

import click

from bot.api.arguments import Named, TokenRow
from bot.cli.operations import subcommand
from bot.cli.output.formatting import show
from bot.cli.output.markdown import show_table
from bot.config.messaging import EVENTS_TOPIC
from bot.frozen import replace
from bot.messaging.jsonrpc import Nothing
from bot.operations import ADD_TOKEN, LIST_TOKENS, REVOKE_TOKEN


@click.group("token")
def token_command() -> None:
    """Let other programs read events or take jobs."""


def _checked(row: TokenRow) -> TokenRow:
    if sum(map(bool, (row.user, row.repository, row.everything, row.queues))) != 1:
        raise click.UsageError("Give one of --user, --repository, --everything and --work.")
    if row.stream and row.queues:
        raise click.UsageError("A worker reads no events: leave out --stream.")
    return replace(row, queues=tuple(sorted({*row.queues})))


@subcommand(token_command, ADD_TOKEN, _checked, key="token")
def add_command(row: TokenRow, token: str) -> None:
    """Make a token and print it. It is shown only this once."""
    show(token)
    click.echo(f"{row.name} {_allows(row)}. The token is not shown again.", err=True)


@subcommand(token_command, LIST_TOKENS)
def list_command(_: Nothing, rows: list[TokenRow]) -> None:
    """List the tokens' names, and what each allows."""
    listed = [(row.name, _allows(row)) for row in rows]
    piped = "\n".join(map("  ".join, listed)) or "There are no tokens."
    show_table(("name", "rights"), listed, piped)


@subcommand(token_command, REVOKE_TOKEN)
def revoke_command(token: Named, _: Nothing) -> None:
    """Revoke a token at once, also for open connections."""
    show(f"{token.name} is revoked.")


def _allows(row: TokenRow) -> str:
    if row.agent:
        return "is an agent: see `ecos agent list`"
    if row.queues:
        return f"takes jobs for {' and '.join(row.queues)}"
    what = "all events" if row.everything else f"what {row.user or row.repository} may see"
    return f"reads {what}" + (f", also as {EVENTS_TOPIC}:{row.name} in Redis" if row.stream else "")
