"""The command ``ecos session``, which offers all tools for sessions. It exits with 1 if the bot refuses a request."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from difflib import get_close_matches
from typing import Any

import click

from bot.api.arguments import JsonObject
from bot.api.operation import Tool
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.client import remote
from bot.cli.client.checkout import complete_item
from bot.cli.client.default_issue import announce_default_issue, find_first_open_master
from bot.cli.index import UNQUOTED_ITEM_HINT, build_prefix_completer
from bot.cli.operations import build_operation_arguments, call_tool_and_show_result, read_text_argument
from bot.cli.output.formatting import (
    collapse_whitespace,
    format_count,
    print_safe_text,
    quote_lines,
    truncate_to_minute,
)
from bot.cli.output.markdown import show_table
from bot.cli.terminal import confirm_erasure, json_option, pass_settings
from bot.features.agents.sessions import operations
from bot.record.session import NoteConsistencyStrategy, NoteKind
from bot.state.feature_tables.sessions import parse_iso_time

TypedOptions = dict[str, Any]
"""The options that the user typed, by their names without the two dashes."""

CREATE_ACTION = "create-distributed"
RESTORE_ACTION = "restore-from-events"
NOTE_KINDS = tuple(kind.value for kind in NoteKind)
ACTIONS = (CREATE_ACTION, "join", *NOTE_KINDS, "show", "list", "close", "erase", RESTORE_ACTION)
ACTION_BY_VERB = {action.partition("-")[0]: action for action in ACTIONS}
"""The actions by their short names, which can be the command's first word, as in ``ecos session list``."""
ACTIONS_WITH_TEXT = (*NOTE_KINDS, "erase")
ACTIONS_BY_OPTION = {
    "replicas": (CREATE_ACTION,),
    "sync-strategy": (CREATE_ACTION,),
    "timestamp": (RESTORE_ACTION, "show"),
    "as-new": (RESTORE_ACTION,),
    "size": ("show", "join", RESTORE_ACTION),
    "yes": ("erase",),
}
"""For each option that does not suit every action, the actions that allow it."""
MAX_SIZE_CHARACTERS = 10_000_000
NOTE_LIST_KEYS = ("tasks", "decisions", "findings", "notes")
_TASK_STATUS_SEQUENCE = ("doing", "todo", "done")
_SESSION_NAME_PATTERN = re.compile(r"[0-9a-fA-F]{8}|\S*[#/]\S*")
"""Matches a word that can name a session: its id, or an issue."""
_START_HINT = "Start one with `ecos session --create-distributed --issue 'REPO#12'`."
_STRATEGY_DESCRIPTIONS = {
    NoteConsistencyStrategy.EVENTUAL: "every replica accepts notes, also while it is cut off, and Yjs clients can join",
    NoteConsistencyStrategy.STRONG: (
        "every note goes through the log, so all see one order. A replica that is cut off accepts none"
    ),
}


@click.command("session")
@click.argument(
    "session", required=False, metavar="[ACTION] [SESSION]", shell_complete=build_prefix_completer(ACTION_BY_VERB)
)
@click.argument("more", nargs=-1, metavar="[TEXT]")
@click.option("--issue", metavar="ITEM", help="Name the session by its issue, in place of SESSION.")
@click.option(f"--{CREATE_ACTION}", is_flag=True, help="Start a session, or join the open session of the issue.")
@click.option(
    "--replicas", type=click.IntRange(1, 100), metavar="N", help="Keep at least this many copies of the session."
)
@click.option(
    "--sync-strategy",
    type=click.Choice([strategy.value for strategy in NoteConsistencyStrategy]),
    help="Merge the notes in the background (the default), or keep them in one order for all (strong).",
)
@click.option("--join", is_flag=True, help="Join the session, and print it.")
@click.option("--note", multiple=True, help="Write a note. TEXT may be - for standard input.")
@click.option("--finding", multiple=True, help="Write down what you found out.")
@click.option("--decision", multiple=True, help="Write down what was decided.")
@click.option("--todo", multiple=True, help="Add a task.")
@click.option("--doing", multiple=True, help="Take the task with this text.")
@click.option("--done", multiple=True, help="Finish the task with this text.")
@click.option("--show", is_flag=True, help="Print the session, and say which of its copies is ahead.")
@click.option(
    "--size",
    type=click.IntRange(2_000, MAX_SIZE_CHARACTERS),
    metavar="N",
    help="Print at most this many characters. The default is 16000.",
)
@click.option("--list", is_flag=True, help="List all sessions, or those of an issue.")
@click.option("--close", is_flag=True, help="Close the session, and propose its findings as a section of the issue.")
@click.option(
    "--erase",
    metavar="ID|pad|all",
    multiple=True,
    help="Erase one note, the shared pad or the whole session permanently.",
)
@click.option("--yes", is_flag=True, help="Erase without a question.")
@click.option(f"--{RESTORE_ACTION}", is_flag=True, help="Print the session as it was at --timestamp.")
@click.option("--timestamp", metavar="TIME", help="The time to restore, such as 2025-11-05T20:00:00Z.")
@click.option("--as-new", is_flag=True, help="Copy what is restored into a new session.")
@json_option()
@pass_settings
def session_command(environment: Mapping[str, str], /, **options: Any) -> int:
    """Share notes, findings, decisions and tasks with all who work on one goal.

    ACTION is list, create, join, show, close, restore or erase. To write TEXT into the session, it is note, finding,
    decision, todo, doing or done. Each ACTION can also be written as an option.

    SESSION is the id of a session, or its issue. You can leave it out if you can see only one open session; `create`
    then takes the first master issue.

    An agent that runs this command sets ECOS_TOKEN to its token. On another machine than the bot's, it also sets
    ECOS_URL.
    """
    typed = _normalize_options(options)
    if "session" in typed:
        typed["session"] = complete_item(typed["session"], environment)
    only_explains_strategy = typed.keys() - {"session", "replicas"} == {"sync-strategy"}
    action = "" if only_explains_strategy else _choose_action(typed)

    def send_request() -> JsonObject:
        return _run_action(environment, action, typed) if action else _explain_strategy(environment, typed)

    def show_text(result: JsonObject) -> None:
        print_safe_text("\n".join(_render_result(environment, action, result)))
        if result.get("sessions"):
            show_sessions(result["sessions"])

    return call_tool_and_show_result(send_request, show_text)


def call_tool(environment: Mapping[str, str], tool: Tool[Any, Any], **values: Any) -> JsonObject:
    """Call one of the bot's tools with ``values`` as its arguments, and return the JSON result."""
    return dict(remote.call_operation(environment, tool, build_operation_arguments(tool.params, values)))


def require_ok(result: JsonObject) -> JsonObject:
    """Return ``result`` if the bot accepted the request. Raises UserMistake with the bot's message for a refusal."""
    if not result["ok"]:
        raise UserMistake(result["message"])
    return result


def _normalize_options(options: Mapping[str, Any]) -> TypedOptions:
    """Return the options that the user typed, with the positional words and ``--issue`` turned into their
    equivalents.
    """
    typed = {name.replace("_", "-"): value for name, value in options.items() if value not in (None, False, ())}
    if "session" in typed:
        _parse_positional_words(typed, typed.pop("session"), *typed.pop("more", ()))
    for name in typed.keys() & {*ACTIONS_WITH_TEXT}:
        typed[name], *repeats = typed[name]
        if repeats:
            raise click.UsageError(f"Give --{name} once, and run the command again for the next.")
    if "issue" in typed:
        if "session" in typed:
            raise click.UsageError("Give SESSION or --issue, not both. Put quotes around a text.")
        typed["session"] = typed.pop("issue")
    return typed


def _parse_positional_words(typed: TypedOptions, *words: str) -> None:
    """Add to ``typed`` the options that the positional words ``[ACTION] [SESSION] [TEXT]`` stand for."""
    rest = [*words]
    if action := ACTION_BY_VERB.get(verb := rest[0].lower()):
        del rest[0]
        if action not in ACTIONS_WITH_TEXT:
            typed[action] = True
        elif not rest or (len(rest) == 1 and "issue" not in typed and _is_issue_reference(rest[0])):
            placeholder = "ID" if action == "erase" else "'TEXT'"
            raise click.UsageError(f"Something is missing: write `ecos session {verb} [SESSION] {placeholder}`.")
        else:
            typed[action] = (*typed.get(action, ()), rest.pop())
        if action in ACTIONS_WITH_TEXT and rest and not _SESSION_NAME_PATTERN.fullmatch(rest[0]):
            raise click.UsageError("Put quotes around a text.")
    elif not _SESSION_NAME_PATTERN.fullmatch(rest[0]) and not typed.keys() & {*ACTIONS}:
        close_matches = " or ".join(get_close_matches(rest[0].lower(), ACTION_BY_VERB, 2))
        advice = f"Did you mean {close_matches}?" if close_matches else f"Use one of {', '.join(ACTION_BY_VERB)}."
        raise click.UsageError(f"{rest[0]!r} is no action and no session. {advice}")
    if rest[1:]:
        raise click.UsageError("Give one SESSION. Put quotes around a text.")
    if rest:
        typed["session"] = rest[0]


def _is_issue_reference(word: str) -> bool:
    return re.fullmatch(r"\S+#[0-9]+", word) is not None


def _choose_action(typed: TypedOptions) -> str:
    """Return the one action that the options select, by default "show" or "list".

    Raises a usage error if the options do not fit together.
    """
    default = "show" if typed.keys() & {"session", "timestamp"} else "list"
    action, *others = [candidate for candidate in ACTIONS if candidate in typed] or [default]
    if others:
        raise click.UsageError(f"Give --{action} or --{others[0]}, one at a time.")
    for name, actions in ACTIONS_BY_OPTION.items():
        if name in typed and action not in actions:
            raise click.UsageError(f"--{name} goes with --{' or --'.join(actions)}.")
    if action == RESTORE_ACTION and "timestamp" not in typed:
        raise click.UsageError("Add the time, such as --timestamp 2025-11-05T20:00:00Z.")
    return action


def _explain_strategy(environment: Mapping[str, str], typed: TypedOptions) -> JsonObject:
    """Return a result that explains the chosen sync strategy. If a bot runs, it also lists the open sessions."""
    strategy = typed["sync-strategy"]
    issue = typed.get("session", "")
    replicas = f" --replicas {typed['replicas']}" if "replicas" in typed else ""
    message = (
        f"{strategy}: {_STRATEGY_DESCRIPTIONS[strategy]}.\n"
        "Nothing was changed: a session keeps the strategy that it starts with. To start one:\n"
        f"  ecos session --{CREATE_ACTION}{replicas} --sync-strategy {strategy} "
        f"--issue '{issue if '#' in issue else 'REPO#12'}'"
    )
    with suppress(Misconfigured, Outage, UserMistake):
        sessions = require_ok(call_tool(environment, operations.LIST, item=issue if "#" in issue else None))["sessions"]
        return {"ok": True, "message": message, "sessions": [*filter(_is_open, sessions)]}
    return {"ok": True, "message": message, "sessions": []}


def _is_open(session: JsonObject) -> bool:
    return bool(session["status"] == "open")


def _run_action(environment: Mapping[str, str], action: str, typed: TypedOptions) -> JsonObject:
    """Call the session tool that carries out ``action``, and return its result."""
    name, time, size = map(typed.get, ("session", "timestamp", "size"))
    if action == "list":
        return call_tool(environment, operations.LIST, item=name)
    if action == CREATE_ACTION:
        strategy = typed.get("sync-strategy")
        replicas = typed.get("replicas")
        name = name or _choose_default_issue(environment)
        return call_tool(environment, operations.CREATE, item=name, sync_strategy=strategy, replicas=replicas)
    if name is None:
        name = _choose_default_session(environment, time, reading=action in ("show", RESTORE_ACTION))
    if action in NOTE_KINDS:
        return call_tool(
            environment, operations.NOTE, session=name, kind=action, text=read_text_argument(typed[action])
        )
    if action == "erase":
        if "yes" not in typed:
            name = _confirm_session_erasure(environment, name, typed["erase"])
        return call_tool(environment, operations.ERASE, session=name, note=typed["erase"])
    if "as-new" in typed:
        return call_tool(environment, operations.RESTORE, session=name, timestamp=time)
    if action == "close":
        return call_tool(environment, operations.CLOSE, session=name)
    tool = operations.JOIN if action == "join" else operations.SHOW
    return call_tool(environment, tool, session=name, timestamp=time, size=size)


def _choose_default_issue(environment: Mapping[str, str]) -> str:
    """Return the first master issue, for a new session that names no issue. Raises a usage error if there is none."""
    remote.resolve_address(environment)  # raises if no bot runs, which is to be corrected first
    if master := find_first_open_master(environment):
        return announce_default_issue(master)
    raise click.UsageError(f"A session needs an issue: add --issue 'REPO#12'.\n{UNQUOTED_ITEM_HINT}")


def _choose_default_session(environment: Mapping[str, str], time: str | None, *, reading: bool) -> str:
    """Return the session to use when the user names none, which is the only open one. Raises UserMistake.

    For ``reading``, the only closed session or that of the first master issue will do as well. If any
    sessions existed at ``time``, only those are considered.
    """
    sessions = require_ok(call_tool(environment, operations.LIST))["sessions"]
    if time and (instant := parse_iso_time(time)) is not None:
        sessions = [session for session in sessions if (parse_iso_time(session["opened"]) or 0) <= instant] or sessions
    candidates = [*filter(_is_open, sessions)] or (sessions if reading else [])
    if len(candidates) == 1:
        return str(candidates[0]["session"])
    master = find_first_open_master(environment) if candidates and reading else None
    if master and any(session["item"] == master for session in candidates):
        return announce_default_issue(master)
    if not sessions:
        raise UserMistake(f"There is no session. {_START_HINT}")
    heading = "Which session? Add its id or its issue:" if candidates else f"No session is open. {_START_HINT}"
    raise UserMistake("\n  ".join((heading, *render_session_list(candidates or sessions))))


def _confirm_session_erasure(environment: Mapping[str, str], name: str, target: str) -> str:
    """Show what would be erased, ask for confirmation, and return the session's id.

    The caller needs the id, since the issue may have another session by the time the user has answered.
    """
    session = require_ok(call_tool(environment, operations.SHOW, session=name, size=MAX_SIZE_CHARACTERS))
    texts = {note["id"]: note["text"] for kind in NOTE_LIST_KEYS for note in session[kind]}
    texts["pad"] = session.get("pad")
    description = {"all": summarize_contents(session) or "no notes", "pad": "the pad"}.get(target, f"the note {target}")
    print_safe_text(f"Session {session['session']} of {session['item']}: {description}", err=True)
    if texts.get(target):
        print_safe_text(quote_lines(texts[target], "  "), err=True)
    confirm_erasure()
    return str(session["session"])


def _render_result(environment: Mapping[str, str], action: str, result: JsonObject) -> Iterator[str]:
    if result["ok"] and action == "list":
        yield result["message"] if result["sessions"] else f"There is no session. {_START_HINT}"
    elif result["ok"] and "tasks" in result:
        if action != "show" and "as_of" not in result:
            yield result["message"]
        yield from render_session(result, remote.resolve_address(environment).url)
    else:
        yield from render_message(result)
        if result.get("sessions"):
            yield "\nOpen sessions, with their strategies:"


def render_message(result: JsonObject) -> Iterator[str]:
    """Yield the message of a tool's result, and then its warnings."""
    yield result["message"]
    yield from _render_warnings(result)


def render_session_list(sessions: list[JsonObject]) -> Iterator[str]:
    width = max((len(session["item"]) for session in sessions), default=0)
    for session in sessions:
        yield (
            f"{session['session']}  {session['item']:<{width}}  "
            f"{session['status']:<6}  {session['sync_strategy']:<20}  "
            f"opened {truncate_to_minute(session['opened'])}  {', '.join(session['participants'])}"
        ).rstrip()


def show_sessions(sessions: list[JsonObject]) -> None:
    keys = ("session", "item", "status", "sync_strategy")
    rows = [
        (*(session[key] for key in keys), session["opened"][:10], ", ".join(session["participants"]))
        for session in sessions
    ]
    header = (*keys[:-1], "strategy", "opened", "participants")
    show_table(header, rows, "\n".join(render_session_list(sessions)))


def render_session(result: JsonObject, url: str) -> Iterator[str]:
    """Yield the lines that show one session: its header, its tasks, its notes and its pad.

    ``url`` is the address at which the caller reaches ecos. The texts of participants are marked, so that
    none can pass for a line of ecos.
    """
    end_label = "open until" if result["status"] == "open" else "closed, kept until"
    status = f"as of {result['as_of']}" if "as_of" in result else f"{end_label} {result['ends'][:10]}"
    yield f"Session {result['session']} of {result['item']}, {status}"
    yield from (f"  {name:<14}{text}" for name, text in _list_header_fields(result, url))
    if "since" in result:
        yield result["since"]
    yield from _render_warnings(result)
    if result["tasks"]:
        yield "\nTasks"
    width = max((len(task["by"]) for task in result["tasks"]), default=0)
    for task in sorted(result["tasks"], key=lambda task: _TASK_STATUS_SEQUENCE.index(task["status"])):
        yield f"  {task['id']}  {task['status']:<5}  {task['by']:<{width}}  > {collapse_whitespace(task['text'])}"
    for name in filter(result.get, NOTE_LIST_KEYS[1:]):
        yield f"\n{name.capitalize()}"
        for note in result[name]:
            yield f"  {note['id']}  {note['by']}, {note['at']}\n{quote_lines(note['text'], '  ')}"
    if result.get("pad"):
        yield f"\nPad\n{quote_lines(result['pad'], '  ')}"
    if left_out := "; ".join(f"{name}: {count}" for name, count in result["left_out"].items()):
        yield f"\nLeft out (see --size): {left_out}"
    elif not any(map(result.get, (*NOTE_LIST_KEYS, "pad"))):
        yield "\nNo notes."


def summarize_contents(result: JsonObject) -> str:
    """Return a summary of what a session holds, such as "2 tasks, 1 note, the pad". It is empty for an empty
    session.
    """
    counts = result["counts"]
    parts = [format_count(counts[name], name[:-1]) for name in NOTE_LIST_KEYS if counts.get(name)]
    pad = result.get("pad") or result["left_out"].get("pad")
    return ", ".join([*parts, "the pad"] if pad else parts)


def _list_header_fields(result: JsonObject, url: str) -> Iterator[tuple[str, str]]:
    """Yield the label and the text of each header line of a session: strategy, replicas, participants and Yjs
    address.
    """
    sync = result.get("sync", {})
    yield "strategy", ": ".join(filter(None, (result["sync_strategy"], sync.get("meaning"))))
    for position, replica in enumerate(sync.get("replicas", ())):
        yield "" if position else "replicas", _describe_replica_sync(replica)
    names = (participant["name"] + " (present)" * participant["present"] for participant in result["participants"])
    yield "participants", ", ".join(names) or "none"
    if result.get("path") and "as_of" not in result:
        yield "Yjs", f"ws{url[len('http') :].rstrip('/')}{result['path']}"


def _describe_replica_sync(replica: JsonObject) -> str:
    """Return a line that says how far a replica's copy of the session is ahead or behind."""
    if replica["heard_ms"] is None:
        return f"{replica['name']}: not heard yet"
    gaps = (
        f"{format_count(replica[direction], 'update')} {direction}"
        for direction in ("ahead", "behind")
        if replica[direction]
    )
    line = f"{replica['name']}: {' and '.join(gaps) or 'in sync'}"
    if replica["health"] == "alive":
        return line
    return f"{line} when last heard, {replica['heard_ms'] // 1000:,} s ago ({replica['health']})"


def _render_warnings(result: JsonObject) -> Iterator[str]:
    return (f"Warning: {warning}" for warning in result.get("warnings", ()))
