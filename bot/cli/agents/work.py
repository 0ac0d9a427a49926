"""The tools of agents as commands: ``ecos ready``, ``ecos claim`` and so on. A refusal exits with 1.

An agent starts a process for each call, so what only some of them need is imported there.
"""

import asyncio
import json
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

import click

from bot.api.operation import Operation
from bot.cli.agents.pull_lines import about_pull
from bot.cli.client import remote
from bot.cli.operations import answer, arguments, parameters
from bot.cli.output.formatting import marked, minute, one_line, show, wants_json, warn_if_stale
from bot.cli.output.markdown import on_terminal, show_table
from bot.cli.terminal import json_option, pass_settings
from bot.config.variables import read_variables_with_defaults
from bot.errors import Outage
from bot.features.claims import operations as claims
from bot.features.claims.tools.arguments import Ready

Result = Mapping[str, Any]

WITHHELD = "Titles by people without known triage rights are shown only on a terminal: an agent may read this."
FOLLOW = click.Option(
    ["-f", "--follow"], is_flag=True, help="Wait for new events. No sign of life."
)


def tool_command(name: str) -> click.Command | None:
    """The command for the operation ``work.NAME``, if there is one."""
    tool = next((tool for tool in LINES if tool.name == f"work.{name}"), None) or _other(name)
    if tool is None:
        return None

    def run(environment: Mapping[str, str], /, **given: Any) -> int:
        if given.pop("follow", False):
            _follow(environment, given["after"])
        request = partial(_asked, environment, tool, arguments(tool.params, given))
        return answer(request, partial(_show, environment, tool))

    params = [*parameters(tool.params), *([FOLLOW] if tool is claims.INBOX else [])]
    plan = (
        "With PLAN, an issue, only work for it. "
        if any(each.name == "plan" for each in params)
        else ""
    )
    about = (
        f"{tool.params.__doc__}\n\n{plan}An agent sets ECOS_TOKEN, and on another machine ECOS_URL."
    )
    return json_option()(
        click.Command(name, callback=pass_settings(run), params=params, help=about)
    )


def _other(name: str) -> Operation[Any, Any] | None:
    from bot.operations import OPERATIONS  # noqa: PLC0415

    return OPERATIONS.get(f"work.{name}")


def _show(environment: Mapping[str, str], tool: Operation[Any, Any], result: Result) -> None:
    if tool is not claims.NEXT:  # The message of `next` has this warning already.
        warn_if_stale(result.get("stale"))
    rows = result["ready"] if tool is claims.READY and _is_operator(environment) else []
    if on_terminal() and tool is claims.READY:
        _add_titles(environment, rows)
        _ready_table(result)
        return
    show("\n".join(LINES.get(tool, _text_lines)(result)))
    if any(row["title"] is None for row in rows):
        show(WITHHELD, err=True)


def _is_operator(environment: Mapping[str, str]) -> bool:
    """Whether this is the person at the data folder's terminal; an agent has a token."""
    return not any(
        read_variables_with_defaults(environment)[name] for name in ("ECOS_URL", "ECOS_TOKEN")
    )


def _asked(environment: Mapping[str, str], tool: Operation[Any, Result], asked: object) -> Result:
    """The bot's answer; for ``ready`` after a scan, that of the data folder."""
    try:
        return remote.request(environment, tool, remote.mask_in_run(asked, environment))
    except Outage:
        from bot.cli.client.ledger import is_scanned, opened  # noqa: PLC0415

        if not (isinstance(asked, Ready) and _is_operator(environment) and is_scanned(environment)):
            raise
    from bot.cli.scan.offline import ready_in  # noqa: PLC0415

    with opened(environment) as found:
        return ready_in(found, asked)


def _add_titles(environment: Mapping[str, str], rows: list[dict[str, Any]]) -> None:
    """A person may read the titles of outsiders, which are withheld from agents."""
    if untitled := [one for one in rows if one["title"] is None]:
        from bot.cli.client.ledger import opened  # noqa: PLC0415

        with opened(environment, quiet=True) as found:
            for one in untitled:
                one["title"] = found.audience().get_title_text(found.meant(one["item"]))


def _follow(environment: Mapping[str, str], after: str | None) -> None:
    from bot.api.event_client import Follower  # noqa: PLC0415
    from bot.messaging.events.event import Event  # noqa: PLC0415
    from bot.messaging.events.inbox import brief  # noqa: PLC0415

    def handle(event: Event) -> None:
        if wants_json():
            click.echo(json.dumps(brief(event)))
        else:
            show(_event(brief(event)))

    follower = Follower(handle, partial(click.echo, err=True), follow=True)
    query = (("inbox", "true"), ("after", after or "now"))
    asyncio.run(follower.stream(partial(remote.address, environment), query))


def _text_lines(result: Result) -> Iterator[str]:
    yield result["message"]
    if "why" in result:
        yield _ranked(result)
    if result["ok"] and "until" in result:
        yield f"Without a sign of life, the claim ends at {minute(result['until'])}."
    yield from _overlaps(result)
    if result.get("next"):
        yield f"Next best: {_ranked(result['next'])}"


def _overlaps(claim: Result) -> Iterator[str]:
    for overlap in claim.get("overlaps", ()):
        paths = ", ".join(overlap["paths"])
        yield f"  {overlap['holder']} also changes {paths} for {overlap['item']}"


def _ready_table(result: Result) -> None:
    show(_counts(result))
    ready = [(one["item"], _title(one), _why(one)) for one in result["ready"]]
    taken = [(one["item"], _status({**one, "item": ""})) for one in result["taken"]]
    for name, head, rows in (("ready", ("title", "why"), ready), ("taken", ("taken",), taken)):
        if rows:
            show("")
            show_table(("item", *head), rows)
        if more := result["counts"][name] - len(rows):
            show(f"… and {more} more (--limit)")


def _counts(result: Result) -> str:
    counts = (f"{count} {key.replace('_', ' ')}" for key, count in result["counts"].items())
    return ", ".join(counts) + (f". {result['message']}" if "message" in result else "")


def _ready(result: Result) -> Iterator[str]:
    yield _counts(result)
    for name, line in (("ready", _ranked), ("taken", _status)):
        if result[name]:
            yield f"\n{name.capitalize()}"
            yield from (f"  {line(one)}" for one in result[name])
        if more := result["counts"][name] - len(result[name]):
            yield f"  … and {more} more (--limit)"


def _inbox(result: Result) -> Iterator[str]:
    for claim in result["claims"]:
        yield from (_status(claim), *_overlaps(claim))
    if not result["claims"]:
        yield "You hold no claims."
    for one in result.get("offers", ()):
        yield f"{one['item']}  {_title(one)}  offered to you until {minute(one['offered_until'])}"
    for name in ("pull_requests", "failed_checks", "reviews"):
        yield from (line for one in result.get(name, ()) for line in _entry(one))
    yield from [*map(_event, result["events"])] or ["Nothing new."]
    if result["more"]:
        yield "There is more: ask again."


def _context(result: Result) -> Iterator[str]:
    from textwrap import indent  # noqa: PLC0415

    yield from _entry(result)
    yield "  ".join((result["url"], *map(one_line, result.get("labels", ()))))
    if result["status"] or result.get("reasons"):
        yield _status(result)
    for name, entries in result.items():
        if isinstance(entries, list) and entries and name not in ("reasons", "labels", "decisions"):
            yield f"\n{name.replace('_', ' ').capitalize()}"
            yield from (indent(line, "  ") for one in entries for line in _entry(one))
    if result["left_out"]:
        counts = "; ".join(f"{name}: {count}" for name, count in result["left_out"].items())
        yield f"\nLeft out (see --size and --untrusted): {counts}"


def _entry(one: Result) -> Iterator[str]:
    kind = None if "session" in one else one.get("kind")
    approval = f"approved by {one['approved_by']}" if "approved_by" in one else None
    writer = (one.get("on"), one.get("by"), one.get("origin"), approval)
    about = ", ".join(filter(None, (kind or one.get("state"), *writer, minute(one.get("at", "")))))
    about = ", ".join(filter(None, (about, *about_pull(one))))
    if "pull_request" in one and "item" not in one:
        yield f"{one['pull_request']}  {about}"
    elif "title" not in one and "branch" in one:
        yield f"{one['item']}  {about}"
    elif "session" in one:
        yield f"{one['session']}  {one.get('kind') or one['item']}  ({about or one['status']})"
    else:
        yield f"{one['item']}  {_title(one)}  ({about})" if "item" in one else about
    if "pull_request" in one and "item" in one and "ok" not in one:
        yield f"Finished by {one['pull_request']}"
    if "last_note" in one:
        yield from _entry(one["last_note"])
    if one.get("hunk"):
        yield marked(one["hunk"])
    if one.get("text"):
        yield marked(one["text"] + (" … (cut)" if one.get("cut") else ""))


def _ranked(one: Result) -> str:
    return f"{one['item']}  {_title(one)}  ({_why(one)})"


def _why(one: Result) -> str:
    offer = f"offered to {one['offered_to']}, " if "offered_to" in one else ""
    return f"{offer}{one['why']}"


def _title(one: Result) -> str:
    marked_as = f"[{one['origin']}] " if one.get("origin") in ("agent", "outsider") else ""
    return marked_as + one_line(one["title"]) if one.get("title") else "[untrusted title]"


def _status(one: Result) -> str:
    words = [
        one[name]
        for name in ("item", "status", "holder", "instance", "pull_request")
        if one.get(name)
    ]
    if not one.get("status") and one.get("reasons"):
        words += [one["work_status"], "; ".join(one["reasons"])]
    words += [f"token {one['token']}"] if "token" in one else []
    words += [
        f"{name.replace('_', ' ')} {minute(one[name])}"
        for name in ("last_seen", "until")
        if name in one
    ]
    return "  ".join(words)


def _event(one: Result) -> str:
    rest = (
        f"{key}={value}"
        for key, value in one.items()
        if key not in ("id", "time", "type", "item", "message")
    )
    return f"{minute(one['time'])}  {one['type']}  {one['item']}  {' '.join(rest)}  {one.get('message', '')}".rstrip()


LINES: dict[Operation[Any, Any], Callable[[Result], Iterator[str]]] = {
    claims.READY: _ready,
    claims.CONTEXT: _context,
    claims.INBOX: _inbox,
    **dict.fromkeys(
        (
            claims.NEXT,
            claims.CLAIM,
            claims.NOTE,
            claims.DISCOVERED,
            claims.RELEASE,
            claims.DONE,
            claims.BLOCK,
            claims.ASK,
        ),
        _text_lines,
    ),
}
"""How results are printed. For a tool that is not listed, the whole table is imported."""
