"""Offers the agents' tools as commands, such as ``ecos ready``. They exit with 1 if the bot refuses."""

import asyncio
import json
import re
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from inspect import cleandoc
from textwrap import indent
from typing import Any, Final

import click

from bot.api.arguments import ItemRow, Outcome
from bot.api.event_client import EventFollower
from bot.api.operation import Operation
from bot.app.operations import OPERATIONS
from bot.basics.errors import Outage
from bot.cli.agents.pull_lines import describe_pull_fields
from bot.cli.client import remote
from bot.cli.client.ledger import is_scanned, open_ledger_view
from bot.cli.descriptions import AGENT_SETTINGS_HINT, DESCRIPTIONS
from bot.cli.operations import build_click_parameters, build_operation_arguments, call_tool_and_show_result
from bot.cli.output.formatting import (
    collapse_whitespace,
    print_safe_text,
    quote_lines,
    truncate_to_minute,
    wants_json,
    warn_if_stale,
)
from bot.cli.output.markdown import is_stdout_terminal, show_table
from bot.cli.output.summary import print_wrapped, quote_command
from bot.cli.scan.offline import list_ready_offline
from bot.cli.terminal import json_option, pass_settings
from bot.config.variables import read_variables_with_defaults
from bot.features.agents.tools import operations as claims
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.inbox import summarize_event
from bot.runner_api.agent_tools import ContextReport, Ready, ReadyList
from bot.runner_api.operations import ASK, CONTEXT

ToolResult = Mapping[str, Any]
Renderer = Callable[[Any], Iterator[str]]
"""Turns the result of one tool into lines."""

CLAIM_TIME_FIELDS: Final = ("last_seen", "until")
TITLES_WITHHELD_NOTE = (
    "Titles by people without known triage access are shown only on a terminal: an agent may read this."
)
FOLLOW_OPTION = click.Option(
    ["-f", "--follow"], is_flag=True, help="Keep waiting for new events. This does not keep your claims alive."
)


def build_tool_command(name: str) -> click.Command | None:
    """Build the click command for the operation ``work.NAME``, or return None if there is no such operation."""
    tool = next((tool for tool in RENDERER_BY_TOOL if tool.name == f"work.{name}"), None) or _find_in_all_operations(
        name
    )
    if tool is None:
        return None

    def run_tool(environment: Mapping[str, str], /, **options: Any) -> int:
        if options.pop("follow", False):
            _follow_inbox(environment, options["after"])
        arguments = build_operation_arguments(tool.params, options)
        if isinstance(arguments, Ready):
            return call_tool_and_show_result(
                lambda: _fetch_ready(environment, arguments), partial(_print_ready, environment)
            )
        request = partial(_call_tool, environment, tool, arguments)
        return call_tool_and_show_result(request, partial(_print_result, environment, tool))

    params = [*build_click_parameters(tool.params), *([FOLLOW_OPTION] if tool is claims.INBOX else [])]
    description = cleandoc(DESCRIPTIONS.get(name) or tool.params.__doc__ or "")
    help_text = f"{description}\n\n{AGENT_SETTINGS_HINT}"
    return json_option()(click.Command(name, callback=pass_settings(run_tool), params=params, help=help_text))


def _find_in_all_operations(name: str) -> Operation[Any, Any] | None:
    """Look up ``work.NAME`` in the table of all operations, which is imported only now."""
    return OPERATIONS.get(f"work.{name}")


def _print_result(environment: Mapping[str, str], tool: Operation[Any, Any], result: ToolResult) -> None:
    if tool is not claims.NEXT:  # The message of `next` has this warning already.
        warn_if_stale(result.get("stale"))
    if remote.is_started_by_runner(environment):
        # The runner renews the claim, so its times would only hurry the agent.
        result = {name: value for name, value in result.items() if name not in CLAIM_TIME_FIELDS}
    render: Renderer = RENDERER_BY_TOOL.get(tool, _render_message_result)
    print_safe_text("\n".join(render(result)))


def _print_ready(environment: Mapping[str, str], result: ReadyList) -> None:
    warn_if_stale(result.get("stale"))
    rows = result["ready"] if _is_operator(environment) else []
    if is_stdout_terminal():
        _fill_withheld_titles(environment, rows)
        _print_ready_tables(result)
        return
    print_safe_text("\n".join(_render_ready(result)))
    if any(row["title"] is None for row in rows):
        print_safe_text(TITLES_WITHHELD_NOTE, err=True)


def _is_operator(environment: Mapping[str, str]) -> bool:
    """Return whether the caller is the operator at the data folder's terminal, and not an agent, which has a token."""
    return not (read_variables_with_defaults(environment)["ECOS_TOKEN"] or remote.find_remote_url(environment))


def _call_tool[Params, Result](
    environment: Mapping[str, str], tool: Operation[Params, Result], params: Params
) -> Result:
    return remote.call_operation(environment, tool, remote.mask_secrets_in_agent_run(params, environment))


def _fetch_ready(environment: Mapping[str, str], params: Ready) -> ReadyList:
    """Ask the bot what is ready. If none runs, answer the operator from a data folder that a scan has filled."""
    try:
        return _call_tool(environment, claims.READY, params)
    except Outage:
        if not (_is_operator(environment) and is_scanned(environment)):
            raise
    with open_ledger_view(environment) as ledger_view:
        return list_ready_offline(ledger_view, params)


def _fill_withheld_titles(environment: Mapping[str, str], rows: list[ItemRow]) -> None:
    """Fill in the missing titles of ``rows`` from the ledger.

    The titles of outsiders are withheld from agents, but a person may read them.
    """
    if untitled := [row for row in rows if row["title"] is None]:
        with open_ledger_view(environment, quiet=True) as ledger_view:
            for row in untitled:
                row["title"] = ledger_view.build_audience().get_title_text(ledger_view.resolve_item(str(row["item"])))


def _follow_inbox(environment: Mapping[str, str], after: str | None) -> None:
    """Print the events of the caller's inbox as they arrive, beginning after the cursor ``after``, or now."""

    def print_event(event: FeedEvent) -> None:
        if wants_json():
            click.echo(json.dumps(summarize_event(event)))
        else:
            print_safe_text(_format_event(summarize_event(event)))

    follower = EventFollower(print_event, partial(click.echo, err=True), follow=True)
    query = (("inbox", "true"), ("after", after or "now"))
    asyncio.run(follower.read_from_server(partial(remote.resolve_address, environment), query))


def _render_message_result(result: Outcome) -> Iterator[str]:
    """Yield the lines for a tool that answers with a message, such as ``claim``, ``next`` or ``done``."""
    yield result["message"]
    if "why" in result:
        yield _format_ranked_item(result)
    if result["ok"] and "until" in result:
        yield f"Without a sign of life, the claim ends at {truncate_to_minute(result['until'])}."
    yield from _render_overlaps(result)
    if next_best := result.get("next"):
        yield f"Next best: {_format_ranked_item(next_best)}"


def _render_overlaps(claim: ItemRow) -> Iterator[str]:
    """Yield a line for each other claim whose holder changes the same paths as ``claim``."""
    for overlap in claim.get("overlaps", ()):
        paths = ", ".join(overlap["paths"])
        yield f"  {overlap['holder']} also changes {paths} for {overlap['item']}"


def _print_ready_tables(result: ReadyList) -> None:
    print_safe_text(_format_counts(result))
    owners = {str(row["item"]).partition("/")[0] for row in (*result["ready"], *result["taken"])}
    shared_owner = f"{owners.pop()}/" if len(owners) == 1 else ""

    def shorten(words: object) -> str:
        return re.sub(rf"(?<![\w./-]){re.escape(shared_owner)}(?=[\w.-]+#\d)", "", str(words))

    ready = [(shorten(row["item"]), _format_title(row), shorten(_format_rank_reason(row))) for row in result["ready"]]
    taken = [(shorten(row["item"]), shorten(_describe_taken(row))) for row in result["taken"]]
    for name, header, rows in (("ready", ("title", "why"), ready), ("taken", ("in progress",), taken)):
        if rows:
            print_safe_text("")
            show_table(("item", *header), rows)
        if omitted := result["counts"][name] - len(rows):
            print_safe_text(f"… and {omitted} more (--limit)")
    if ready:
        print_wrapped([f"\nStart an agent on the first: {quote_command('run', str(result['ready'][0]['item']))}"])


def _describe_taken(row: ItemRow) -> str:
    """Say who has an item, such as "claimed by kilo until …", or else why it is in progress."""
    if not (status := row.get("status")):
        return "; ".join(row.get("reasons", ()))
    parts = (
        status.replace("-", " "),
        f"by {row['holder']}" if row.get("holder") else "",
        f"({row['instance']})" if row.get("instance") else "",
        f"in {row['pull_request']}" if row.get("pull_request") else "",
        f"until {truncate_to_minute(row['until'])}" if "until" in row else "",
    )
    return " ".join(filter(None, parts)).replace("in review by", "in review, work of")


def _name_status(key: str) -> str:
    """Return the words that people read for a key of the counts of ``ready``."""
    return "in progress" if key == "taken" else key.replace("_", " ")


def _format_counts(result: ReadyList) -> str:
    counts = (f"{count} {_name_status(key)}" for key, count in result["counts"].items() if count or key == "ready")
    return ", ".join(counts) + (f". {result['message']}" if "message" in result else "")


def _render_ready(result: ReadyList) -> Iterator[str]:
    """Yield the result of ``ecos ready`` as plain lines: the counts, the ready items and the taken items."""
    yield _format_counts(result)
    lists = ("ready", result["ready"], _format_ranked_item), ("taken", result["taken"], _format_status)
    for name, rows, format_row in lists:
        if rows:
            yield f"\n{_name_status(name).capitalize()}"
            yield from (f"  {format_row(row)}" for row in rows)
        if omitted := result["counts"][name] - len(rows):
            yield f"  … and {omitted} more (--limit)"


def _render_inbox(result: ToolResult) -> Iterator[str]:
    for claim in result["claims"]:
        yield from (_format_status(claim), *_render_overlaps(claim))
    if not result["claims"]:
        yield "You hold no claims."
    for offer in result.get("offers", ()):
        yield (
            f"{offer['item']}  {_format_title(offer)}  offered to you "
            f"until {truncate_to_minute(offer['offered_until'])}"
        )
    for name in ("pull_requests", "failed_checks", "reviews"):
        yield from (line for entry in result.get(name, ()) for line in _render_entry(entry))
    yield from [*map(_format_event, result["events"])] or ["Nothing new."]
    if result["more"]:
        yield "There is more: ask again."


def _render_context(result: ContextReport) -> Iterator[str]:
    yield from _render_entry(result)
    yield "  ".join((result["url"], *map(collapse_whitespace, result.get("labels", ()))))
    if result["status"] or result.get("reasons"):
        yield _format_status(result)
    for name, entries in result.items():
        if isinstance(entries, list) and entries and name not in ("reasons", "labels", "decisions"):
            yield f"\n{name.replace('_', ' ').capitalize()}"
            yield from (indent(line, "  ") for entry in entries for line in _render_entry(entry))
    if result["left_out"]:
        counts = "; ".join(f"{name}: {count}" for name, count in result["left_out"].items())
        yield f"\nLeft out (see --size and --untrusted): {counts}"


def _render_entry(entry: ToolResult) -> Iterator[str]:
    """Yield the lines for one entry of a context or an inbox, such as an item, a pull request, a session or a note."""
    kind = None if "session" in entry else entry.get("kind")
    approval = f"approved by {entry['approved_by']}" if "approved_by" in entry else None
    writer = (entry.get("on"), entry.get("by"), entry.get("origin"), approval)
    details = ", ".join(filter(None, (kind or entry.get("state"), *writer, truncate_to_minute(entry.get("at", "")))))
    details = ", ".join(filter(None, (details, *describe_pull_fields(entry))))
    if "pull_request" in entry and "item" not in entry:
        yield f"{entry['pull_request']}  {details}"
    elif "title" not in entry and "branch" in entry:
        yield f"{entry['item']}  {details}"
    elif "session" in entry:
        yield f"{entry['session']}  {entry.get('kind') or entry['item']}  ({details or entry['status']})"
    else:
        yield (f"{entry['item']}  {_format_title(entry)}  ({details})" if "item" in entry else details)
    if "pull_request" in entry and "item" in entry and "ok" not in entry:
        yield f"Finished by {entry['pull_request']}"
    if "joined_pull_requests" in entry:
        yield f"Part of {' and '.join(entry['joined_pull_requests'])}"
    if "last_note" in entry:
        yield from _render_entry(entry["last_note"])
    if entry.get("hunk"):
        yield quote_lines(entry["hunk"])
    if entry.get("text"):
        yield quote_lines(entry["text"] + (" … (cut)" if entry.get("cut") else ""))


def _format_ranked_item(row: ItemRow) -> str:
    """Return one line with a ready item's name, its title and the reason for its rank."""
    return f"{row['item']}  {_format_title(row)}  ({_format_rank_reason(row)})"


def _format_rank_reason(row: ItemRow) -> str:
    offer = f"offered to {row['offered_to']}, " if "offered_to" in row else ""
    return f"{offer}{row['why']}"


def _format_title(row: ToolResult) -> str:
    """Return an item's title, marked if an agent or an outsider wrote it, or a placeholder if it is withheld."""
    origin_prefix = f"[{row['origin']}] " if row.get("origin") in ("agent", "outsider") else ""
    return origin_prefix + collapse_whitespace(row["title"]) if row.get("title") else "[untrusted title]"


def _format_status(row: ItemRow) -> str:
    """Return one line with an item's status and, if it is claimed, the holder, the token and the times of the claim."""
    names: Final = "item", "status", "holder", "instance", "pull_request"
    fields = [str(row[name]) for name in names if row.get(name)]
    if not row.get("status") and row.get("reasons"):
        fields += [row["work_status"], "; ".join(row["reasons"])]
    fields += [f"token {row['token']}"] if "token" in row else []
    fields += [f"{name.replace('_', ' ')} {truncate_to_minute(row[name])}" for name in CLAIM_TIME_FIELDS if name in row]
    return "  ".join(fields)


def _format_event(event: ToolResult) -> str:
    extra_fields = (
        f"{key}={value}" for key, value in event.items() if key not in ("id", "time", "type", "item", "message")
    )
    return (
        f"{truncate_to_minute(event['time'])}  {event['type']}  {event['item']}  "
        f"{' '.join(extra_fields)}  {event.get('message', '')}"
    ).rstrip()


RENDERER_BY_TOOL: dict[Operation[Any, Any], Renderer] = {
    claims.READY: _render_ready,
    CONTEXT: _render_context,
    claims.INBOX: _render_inbox,
    **dict.fromkeys(
        (
            claims.NEXT,
            claims.CLAIM,
            claims.NOTE,
            claims.DISCOVERED,
            claims.RELEASE,
            claims.DONE,
            claims.BLOCK,
            ASK,
        ),
        _render_message_result,
    ),
}
"""The function that renders the result of each common tool as lines.

A command for a tool that is not listed here has to import the table of all operations.
"""
