"""The command ``ecos token``, which creates, lists and revokes the tokens of event readers and workers."""

import click

from bot.api.arguments import NameArguments, TokenRow
from bot.app.operations import ADD_TOKEN, LIST_TOKENS, REVOKE_TOKEN
from bot.basics.record import replace
from bot.cli.operations import register_operation_subcommand
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.markdown import show_table
from bot.config.messaging import EVENTS_TOPIC
from bot.messaging.jsonrpc import Nothing


@click.group("token")
def token_command() -> None:
    """Let other programs read events or take jobs."""


def _validate_token_options(row: TokenRow) -> TokenRow:
    """Check that the options give the token exactly one kind of right, and return them with sorted, unique queues."""
    if sum(map(bool, (row.user, row.repository, row.everything, row.queues))) != 1:
        raise click.UsageError("Give one of --user, --repository, --everything and --work.")
    if row.stream and row.queues:
        raise click.UsageError("A worker reads no events: leave out --stream.")
    return replace(row, queues=tuple(sorted({*row.queues})))


@register_operation_subcommand(token_command, ADD_TOKEN, _validate_token_options, key="token")
def add_command(row: TokenRow, token: str) -> None:
    """Make a token and print it. It is shown only this once."""
    print_safe_text(token)
    click.echo(f"{row.name} {_describe_rights(row)}. The token is not shown again.", err=True)


@register_operation_subcommand(token_command, LIST_TOKENS)
def list_command(_: Nothing, rows: list[TokenRow]) -> None:
    """List the tokens' names, and what each allows."""
    table_rows = [(row.name, _describe_rights(row)) for row in rows]
    plain_text = "\n".join(map("  ".join, table_rows)) or "There are no tokens."
    show_table(("name", "rights"), table_rows, plain_text)


@register_operation_subcommand(token_command, REVOKE_TOKEN)
def revoke_command(token: NameArguments, _: Nothing) -> None:
    """Revoke a token at once, also for open connections."""
    print_safe_text(f"{token.name} is revoked.")


def _describe_rights(row: TokenRow) -> str:
    """Return a phrase that says what the token allows, such as "reads all events"."""
    if row.agent:
        return "is an agent: see `ecos agent list`"
    if row.queues:
        return f"takes jobs for {' and '.join(row.queues)}"
    readable_events = "all events" if row.everything else f"what {row.user or row.repository} may see"
    return f"reads {readable_events}" + (f", also as {EVENTS_TOPIC}:{row.name} in Redis" if row.stream else "")
