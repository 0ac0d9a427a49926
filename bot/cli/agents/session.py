"""``ecos session``: the tools for sessions as one command. A refusal exits with 1."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from difflib import get_close_matches
from typing import Any

import click

from bot.api.arguments import JsonObject
from bot.api.operation import Tool
from bot.cli.client import remote
from bot.cli.client.checkout import complete_item
from bot.cli.client.default_issue import chosen, first_master
from bot.cli.index import LOST_ITEM, starting
from bot.cli.operations import answer, arguments, read_text
from bot.cli.output.formatting import counted, marked, minute, one_line, show
from bot.cli.output.markdown import show_table
from bot.cli.terminal import confirm_erasure, json_option, pass_settings
from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.sessions import operations
from bot.record.session import NoteKind, Strategy
from bot.state.feature_tables.sessions import parse_iso_time

Given = dict[str, Any]
"""The options that were typed, by their names without the two dashes."""

CREATE = "create-distributed"
RESTORE = "restore-from-events"
KINDS = tuple(kind.value for kind in NoteKind)
ACTIONS = (CREATE, "join", *KINDS, "show", "list", "close", "erase", RESTORE)
VERBS = {one.partition("-")[0]: one for one in ACTIONS}
"""Each action can also be the first word: ``ecos session list``."""
WITH_TEXT = (*KINDS, "erase")
GOES_WITH = {
    "replicas": (CREATE,),
    "sync-strategy": (CREATE,),
    "timestamp": (RESTORE, "show"),
    "as-new": (RESTORE,),
    "size": ("show", "join", RESTORE),
    "yes": ("erase",),
}
LARGEST = 10_000_000
LISTS = ("tasks", "decisions", "findings", "notes")
_BOARD = ("doing", "todo", "done")
_NAME = re.compile(r"[0-9a-fA-F]{8}|\S*[#/]\S*")
_START = "Start one with `ecos session --create-distributed --issue 'REPO#12'`."
_MEANINGS = {
    Strategy.EVENTUAL: "every replica accepts notes, also while it is cut off, and Yjs clients can join",
    Strategy.STRONG: "every note goes through the log, so all see one order. A replica that is cut off accepts none",
}


@click.command("session")
@click.argument(
    "session", required=False, metavar="[ACTION] [SESSION]", shell_complete=starting(VERBS)
)
@click.argument("more", nargs=-1, metavar="[TEXT]")
@click.option("--issue", metavar="ITEM", help="The session's issue, in place of SESSION.")
@click.option(f"--{CREATE}", is_flag=True, help="Start a session, or join the issue's open one.")
@click.option("--replicas", type=click.IntRange(1, 100), metavar="N", help="Copies, at least.")
@click.option(
    "--sync-strategy",
    type=click.Choice([strategy.value for strategy in Strategy]),
    help="A Yjs document (the default), or through the log.",
)
@click.option("--join", is_flag=True, help="Take part, and read it.")
@click.option("--note", multiple=True, help="Write a note. TEXT may be - for standard input.")
@click.option("--finding", multiple=True, help="Write down what you found out.")
@click.option("--decision", multiple=True, help="Write down what was decided.")
@click.option("--todo", multiple=True, help="Add a task.")
@click.option("--doing", multiple=True, help="Take the task with this text.")
@click.option("--done", multiple=True, help="Finish the task with this text.")
@click.option("--show", is_flag=True, help="Read it, and see which replica is ahead.")
@click.option("--size", type=click.IntRange(2_000, LARGEST), metavar="N", help="Characters: 16000.")
@click.option("--list", is_flag=True, help="List all sessions, or those of an issue.")
@click.option("--close", is_flag=True, help="Close it, and propose its findings for the issue.")
@click.option("--erase", metavar="ID|pad|all", multiple=True, help="Erase permanently.")
@click.option("--yes", is_flag=True, help="Erase without a question.")
@click.option(f"--{RESTORE}", is_flag=True, help="Read it as it was at --timestamp.")
@click.option("--timestamp", metavar="TIME", help="Such as 2025-11-05T20:00:00Z.")
@click.option("--as-new", is_flag=True, help="Copy what is restored into a new session.")
@json_option()
@pass_settings
def session_command(environment: Mapping[str, str], /, **options: Any) -> int:
    """Share notes, findings, decisions and tasks with all who work on one goal.

    \b
    ecos session list
    ecos session create 'api#12'
    ecos session note 'The cache is the cause'    also finding, decision, todo, doing, done
    ecos session show                             also join, close
    ecos session restore --timestamp 2025-11-05T20:00:00Z
    ecos session erase ID

    Each ACTION is an option, too. SESSION is an id or an issue. Leave it out if you can see only one open session;
    `create` then takes the first master issue.

    An agent sets ECOS_TOKEN, and on another machine ECOS_URL.
    """  # noqa: D301 click's mark for lines that stay as they are
    given = _typed(options)
    if "session" in given:
        given["session"] = complete_item(given["session"], environment)
    explains = given.keys() - {"session", "replicas"} == {"sync-strategy"}
    action = "" if explains else _action(given)

    def request() -> JsonObject:
        return _run(environment, action, given) if action else _explained(environment, given)

    def show_text(result: JsonObject) -> None:
        show("\n".join(_lines(environment, action, result)))
        if result.get("sessions"):
            show_sessions(result["sessions"])

    return answer(request, show_text)


def call(environment: Mapping[str, str], tool: Tool[Any, Any], **given: Any) -> JsonObject:
    return dict(remote.request(environment, tool, arguments(tool.params, given)))


def accepted(result: JsonObject) -> JsonObject:
    """Raises UserMistake for a refusal."""
    if not result["ok"]:
        raise UserMistake(result["message"])
    return result


def _typed(options: Mapping[str, Any]) -> Given:
    given = {
        name.replace("_", "-"): one for name, one in options.items() if one not in (None, False, ())
    }
    if "session" in given:
        _read_words(given, given.pop("session"), *given.pop("more", ()))
    for name in given.keys() & {*WITH_TEXT}:
        given[name], *more = given[name]
        if more:
            raise click.UsageError(f"Give --{name} once, and run the command again for the next.")
    if "issue" in given:
        if "session" in given:
            raise click.UsageError("Give SESSION or --issue, not both. Put quotes around a text.")
        given["session"] = given.pop("issue")
    return given


def _read_words(given: Given, *words: str) -> None:
    """Add to ``given`` the options that the words stand for."""
    rest = [*words]
    if action := VERBS.get(verb := rest[0].lower()):
        del rest[0]
        if action not in WITH_TEXT:
            given[action] = True
        elif not rest or (len(rest) == 1 and "issue" not in given and _is_issue(rest[0])):
            text = "ID" if action == "erase" else "'TEXT'"
            raise click.UsageError(
                f"Something is missing: write `ecos session {verb} [SESSION] {text}`."
            )
        else:
            given[action] = (*given.get(action, ()), rest.pop())
        if action in WITH_TEXT and rest and not _NAME.fullmatch(rest[0]):
            raise click.UsageError("Put quotes around a text.")
    elif not _NAME.fullmatch(rest[0]) and not given.keys() & {*ACTIONS}:
        near = " or ".join(get_close_matches(rest[0].lower(), VERBS, 2))
        advice = f"Did you mean {near}?" if near else f"Use one of {', '.join(VERBS)}."
        raise click.UsageError(f"{rest[0]!r} is no action and no session. {advice}")
    if rest[1:]:
        raise click.UsageError("Give one SESSION. Put quotes around a text.")
    if rest:
        given["session"] = rest[0]


def _is_issue(word: str) -> bool:
    return re.fullmatch(r"\S+#[0-9]+", word) is not None


def _action(given: Given) -> str:
    default = "show" if given.keys() & {"session", "timestamp"} else "list"
    action, *others = [one for one in ACTIONS if one in given] or [default]
    if others:
        raise click.UsageError(f"Give --{action} or --{others[0]}, one at a time.")
    for name, actions in GOES_WITH.items():
        if name in given and action not in actions:
            raise click.UsageError(f"--{name} goes with --{' or --'.join(actions)}.")
    if action == RESTORE and "timestamp" not in given:
        raise click.UsageError("Add the time, such as --timestamp 2025-11-05T20:00:00Z.")
    return action


def _explained(environment: Mapping[str, str], given: Given) -> JsonObject:
    """With the open sessions, if a bot runs."""
    strategy = given["sync-strategy"]
    issue = given.get("session", "")
    replicas = f" --replicas {given['replicas']}" if "replicas" in given else ""
    message = (
        f"{strategy}: {_MEANINGS[strategy]}.\n"
        "Nothing was changed: a session keeps the strategy that it starts with. To start one:\n"
        f"  ecos session --{CREATE}{replicas} --sync-strategy {strategy} "
        f"--issue '{issue if '#' in issue else 'REPO#12'}'"
    )
    with suppress(Misconfigured, Outage, UserMistake):
        sessions = accepted(
            call(environment, operations.LIST, item=issue if "#" in issue else None)
        )["sessions"]
        return {"ok": True, "message": message, "sessions": [*filter(_is_open, sessions)]}
    return {"ok": True, "message": message, "sessions": []}


def _is_open(session: JsonObject) -> bool:
    return bool(session["status"] == "open")


def _run(environment: Mapping[str, str], action: str, given: Given) -> JsonObject:
    name, time, size = map(given.get, ("session", "timestamp", "size"))
    if action == "list":
        return call(environment, operations.LIST, item=name)
    if action == CREATE:
        strategy = given.get("sync-strategy")
        replicas = given.get("replicas")
        name = name or _default_issue(environment)
        return call(
            environment, operations.CREATE, item=name, sync_strategy=strategy, replicas=replicas
        )
    if name is None:
        name = _only(environment, time, reading=action in ("show", RESTORE))
    if action in KINDS:
        return call(
            environment, operations.NOTE, session=name, kind=action, text=read_text(given[action])
        )
    if action == "erase":
        if "yes" not in given:
            name = _confirmed(environment, name, given["erase"])
        return call(environment, operations.ERASE, session=name, note=given["erase"])
    if "as-new" in given:
        return call(environment, operations.RESTORE, session=name, timestamp=time)
    if action == "close":
        return call(environment, operations.CLOSE, session=name)
    tool = operations.JOIN if action == "join" else operations.SHOW
    return call(environment, tool, session=name, timestamp=time, size=size)


def _default_issue(environment: Mapping[str, str]) -> str:
    remote.address(environment)  # raises if no bot runs, which is to be corrected first
    if master := first_master(environment):
        return chosen(master)
    raise click.UsageError(f"A session needs an issue: add --issue 'REPO#12'.\n{LOST_ITEM}")


def _only(environment: Mapping[str, str], time: str | None, *, reading: bool) -> str:
    """The only open session. Raises UserMistake.

    For ``reading`` also an only closed one, or that of the first master issue; if it can, one that existed at ``time``.
    """
    sessions = accepted(call(environment, operations.LIST))["sessions"]
    if time and (at := parse_iso_time(time)) is not None:
        sessions = [
            one for one in sessions if (parse_iso_time(one["opened"]) or 0) <= at
        ] or sessions
    fit = [*filter(_is_open, sessions)] or (sessions if reading else [])
    if len(fit) == 1:
        return str(fit[0]["session"])
    master = first_master(environment) if fit and reading else None
    if master and any(one["item"] == master for one in fit):
        return chosen(master)
    if not sessions:
        raise UserMistake(f"There is no session. {_START}")
    head = "Which session? Add its id or its issue:" if fit else f"No session is open. {_START}"
    raise UserMistake("\n  ".join((head, *listed(fit or sessions))))


def _confirmed(environment: Mapping[str, str], name: str, what: str) -> str:
    """Show what would be erased, and ask. Returns the id: an issue may have another session by then."""
    seen = accepted(call(environment, operations.SHOW, session=name, size=LARGEST))
    texts = {one["id"]: one["text"] for kind in LISTS for one in seen[kind]}
    texts["pad"] = seen.get("pad")
    meant = {"all": contents(seen) or "no notes", "pad": "the pad"}.get(what, f"the note {what}")
    show(f"Session {seen['session']} of {seen['item']}: {meant}", err=True)
    if texts.get(what):
        show(marked(texts[what], "  "), err=True)
    confirm_erasure()
    return str(seen["session"])


def _lines(environment: Mapping[str, str], action: str, result: JsonObject) -> Iterator[str]:
    if result["ok"] and action == "list":
        yield result["message"] if result["sessions"] else f"There is no session. {_START}"
    elif result["ok"] and "tasks" in result:
        if action != "show" and "as_of" not in result:
            yield result["message"]
        yield from shown(result, remote.address(environment).url)
    else:
        yield from lines_of(result)
        if result.get("sessions"):
            yield "\nOpen sessions, with their strategies:"


def lines_of(result: JsonObject) -> Iterator[str]:
    yield result["message"]
    yield from _warnings(result)


def listed(sessions: list[JsonObject]) -> Iterator[str]:
    width = max((len(one["item"]) for one in sessions), default=0)
    for one in sessions:
        yield (
            f"{one['session']}  {one['item']:<{width}}  {one['status']:<6}  {one['sync_strategy']:<20}  "
            f"opened {minute(one['opened'])}  {', '.join(one['participants'])}"
        ).rstrip()


def show_sessions(sessions: list[JsonObject]) -> None:
    keys = ("session", "item", "status", "sync_strategy")
    rows = [
        (*(one[key] for key in keys), one["opened"][:10], ", ".join(one["participants"]))
        for one in sessions
    ]
    head = (*keys[:-1], "strategy", "opened", "participants")
    show_table(head, rows, "\n".join(listed(sessions)))


def shown(result: JsonObject, url: str) -> Iterator[str]:
    """``url``: where the caller reaches ecos. No text of a participant can pass for a line of ecos."""
    end = "open until" if result["status"] == "open" else "closed, kept until"
    status = f"as of {result['as_of']}" if "as_of" in result else f"{end} {result['ends'][:10]}"
    yield f"Session {result['session']} of {result['item']}, {status}"
    yield from (f"  {name:<14}{text}" for name, text in _head(result, url))
    if "since" in result:
        yield result["since"]
    yield from _warnings(result)
    if result["tasks"]:
        yield "\nTasks"
    width = max((len(task["by"]) for task in result["tasks"]), default=0)
    for task in sorted(result["tasks"], key=lambda task: _BOARD.index(task["status"])):
        yield f"  {task['id']}  {task['status']:<5}  {task['by']:<{width}}  > {one_line(task['text'])}"
    for name in filter(result.get, LISTS[1:]):
        yield f"\n{name.capitalize()}"
        for one in result[name]:
            yield f"  {one['id']}  {one['by']}, {one['at']}\n{marked(one['text'], '  ')}"
    if result.get("pad"):
        yield f"\nPad\n{marked(result['pad'], '  ')}"
    if left := "; ".join(f"{name}: {count}" for name, count in result["left_out"].items()):
        yield f"\nLeft out (see --size): {left}"
    elif not any(map(result.get, (*LISTS, "pad"))):
        yield "\nNo notes."


def contents(result: JsonObject) -> str:
    """How much a session has, such as "2 tasks, 1 note, the pad"; empty if it has nothing."""
    counts = result["counts"]
    parts = [counted(counts[name], name[:-1]) for name in LISTS if counts.get(name)]
    pad = result.get("pad") or result["left_out"].get("pad")
    return ", ".join([*parts, "the pad"] if pad else parts)


def _head(result: JsonObject, url: str) -> Iterator[tuple[str, str]]:
    sync = result.get("sync", {})
    yield "strategy", ": ".join(filter(None, (result["sync_strategy"], sync.get("meaning"))))
    for nth, replica in enumerate(sync.get("replicas", ())):
        yield "" if nth else "replicas", _replica(replica)
    names = (one["name"] + " (present)" * one["present"] for one in result["participants"])
    yield "participants", ", ".join(names) or "none"
    if result.get("path") and "as_of" not in result:
        yield "Yjs", f"ws{url[len('http') :].rstrip('/')}{result['path']}"


def _replica(one: JsonObject) -> str:
    if one["heard_ms"] is None:
        return f"{one['name']}: not heard yet"
    gaps = (f"{counted(one[way], 'update')} {way}" for way in ("ahead", "behind") if one[way])
    line = f"{one['name']}: {' and '.join(gaps) or 'in sync'}"
    if one["health"] == "alive":
        return line
    return f"{line} when last heard, {one['heard_ms'] // 1000:,} s ago ({one['health']})"


def _warnings(result: JsonObject) -> Iterator[str]:
    return (f"Warning: {one}" for one in result.get("warnings", ()))
