"""The command ``ecos events``, which prints the events that ecos has published and can wait for new ones."""

import asyncio
from collections.abc import Mapping
from functools import partial
from typing import Any

import click

from bot.api.event_client import EventFollower
from bot.basics.errors import Misconfigured
from bot.cli.client import remote
from bot.cli.client.service import fetch_bot_report
from bot.cli.output.formatting import replace_hidden_characters, wants_json
from bot.cli.terminal import json_option, pass_settings
from bot.config.folder import get_bus_path, get_local_group_path
from bot.config.messaging import parse_redis_url
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.messaging.bus.factory import open_bus
from bot.messaging.events.event import FeedEvent, list_event_types, parse_event_types
from bot.messaging.events.formats import FORMATS, format_timestamp
from bot.messaging.tokens import validate_token_name
from bot.record import codec


@click.command("events")
@click.option("-f", "--follow", is_flag=True, help="Wait for new events, also across restarts.")
@click.option("--after", metavar="CURSOR", help="Begin after this point: an event's id, an index of the log, or 'now'.")
@click.option(
    "--type", "types", multiple=True, help=f"Print only events of these types: {', '.join(list_event_types())}."
)
@click.option("--repository", "names", multiple=True, help="Print only the events about an item of this repository.")
@json_option("Print each event as one line of JSON, in the CloudEvents format.")
@click.option(
    "--format", "form", type=click.Choice([*FORMATS]), help="Print each event as one line of JSON in this format."
)
@click.option("--group", metavar="NAME", help="Go on after the last event that was read under this name.")
@pass_settings
def events_command(environment: Mapping[str, str], /, **options: Any) -> None:
    """Print what changed, the oldest first: links, blockers, plans, drafts and checks.

    On another machine, set ECOS_URL and ECOS_TOKEN. docs/reference/events.md describes the events.
    """
    types = [name.strip() for listed in options["types"] for name in listed.split(",")]
    repositories = [name.strip() for listed in options["names"] for name in listed.split(",")]
    format_name = options["form"] or ("cloudevents" if wants_json() else None)
    wanted_types = parse_event_types(types)
    group = options["group"]

    def print_event(event: FeedEvent) -> None:
        if not wanted_types or event.type in wanted_types:
            click.echo(
                replace_hidden_characters(
                    FORMATS[format_name].encode(event).decode() if format_name else format_event(event)
                )
            )

    follower = EventFollower(print_event, partial(click.echo, err=True), options["follow"])
    if group is None:
        query = [("after", options["after"] or "")]
        query += [("type", type_name) for type_name in types] + [
            ("repository", repository) for repository in repositories
        ]
        asyncio.run(follower.read_from_server(partial(remote.resolve_address, environment), query))
    elif options["after"] or repositories:
        raise click.UsageError("--group goes with neither --after nor --repository.")
    else:
        asyncio.run(_consume_as_group(environment, follower, group))


async def _consume_as_group(environment: Mapping[str, str], follower: EventFollower, group: str) -> None:
    """Read events directly from the bus, continuing where the consumer group ``group`` stopped.

    Raises Misconfigured if ``ECOS_TOKEN`` is set, or if the settings do not lead to the bus that the bot
    publishes in.
    """
    validate_token_name(group)
    setting_texts = read_variables_with_defaults(environment)
    folder = get_data_dir(environment)
    url = parse_redis_url(setting_texts["ECOS_REDIS_URL"])
    if setting_texts["ECOS_TOKEN"]:
        raise Misconfigured("--group reads the whole bus and takes no ECOS_TOKEN: use --after")
    if url is None and (members := get_local_group_path(folder)).exists():
        raise Misconfigured(f"each member has its own bus: set ECOS_DATA_DIR to {members}/members/NAME, or use Redis")
    if url is None and not get_bus_path(folder).exists():
        raise Misconfigured(
            f"--group finds no bus in {folder}: set ECOS_REDIS_URL or ECOS_DATA_DIR as for `ecos serve`"
        )
    if url is None and fetch_bot_report(environment).get("messaging", {}).get("bus") == "Redis":
        raise Misconfigured("the bot publishes in Redis: set ECOS_REDIS_URL here, too")
    bus = await open_bus(url, folder)
    try:
        await follower.read_from_bus(bus, group)
    finally:
        await bus.close()


def format_event(event: FeedEvent) -> str:
    """Format an event as one line of text: its time, its type, its items and its remaining data."""
    data = dict(event.data)
    words = [str(event.item)]
    if event.other is not None:
        relation = data.pop("relation", {"blocked": "by", "free": "of"}.get(event.type, "with"))
        words += [str(relation), str(event.other)]
    words += [f"{name}={codec.encode_document(value).decode().strip(chr(34))}" for name, value in data.items()]
    return f"{format_timestamp(event.time)[:19]}Z  {event.type:<15}  {' '.join(words)}"
