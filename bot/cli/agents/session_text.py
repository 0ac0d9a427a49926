"""Sessions as the terminal shows them. No text of a participant can pass for a line of ecos."""

from collections.abc import Iterator

from bot.agents.tools import Result
from bot.cli.output.formatting import counted, marked, minute, one_line
from bot.cli.output.markdown import show_table

LISTS = ("tasks", "decisions", "findings", "notes")
_BOARD = ("doing", "todo", "done")


def said(result: Result) -> Iterator[str]:
    yield result["message"]
    yield from _warnings(result)


def listed(sessions: list[Result]) -> Iterator[str]:
    width = max((len(one["item"]) for one in sessions), default=0)
    for one in sessions:
        yield (
            f"{one['session']}  {one['item']:<{width}}  {one['status']:<6}  {one['sync_strategy']:<20}  "
            f"opened {minute(one['opened'])}  {', '.join(one['participants'])}"
        ).rstrip()


def show_sessions(sessions: list[Result]) -> None:
    keys = ("session", "item", "status", "sync_strategy")
    rows = [
        (*(one[key] for key in keys), one["opened"][:10], ", ".join(one["participants"]))
        for one in sessions
    ]
    head = (*keys[:-1], "strategy", "opened", "participants")
    show_table(head, rows, "\n".join(listed(sessions)))


def shown(result: Result, url: str) -> Iterator[str]:
    """``url``: where the caller reaches ecos."""
    end = "open until" if result["status"] == "open" else "closed, kept until"
    status = f"as of {result['as_of']}" if "as_of" in result else f"{end} {result['ends'][:10]}"
    yield f"Session {result['session']} of {result['item']}, {status}"
    yield from (f"  {name:<14}{text}" for name, text in _head(result, url))
    if "since" in result:
        yield result["since"]
    yield from _warnings(result)
    if result["tasks"]:
        yield "\nTasks"
    width = max((len(one["by"]) for one in result["tasks"]), default=0)
    for one in sorted(result["tasks"], key=lambda task: _BOARD.index(task["status"])):
        yield f"  {one['id']}  {one['status']:<5}  {one['by']:<{width}}  > {one_line(one['text'])}"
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


def contents(result: Result) -> str:
    """How much a session has, such as "2 tasks, 1 note, the pad"; empty if it has nothing."""
    counts = result["counts"]
    parts = [counted(counts[name], name[:-1]) for name in LISTS if counts.get(name)]
    pad = result.get("pad") or result["left_out"].get("pad")
    return ", ".join([*parts, "the pad"] if pad else parts)


def _head(result: Result, url: str) -> Iterator[tuple[str, str]]:
    sync = result.get("sync", {})
    yield "strategy", ": ".join(filter(None, (result["sync_strategy"], sync.get("meaning"))))
    for nth, replica in enumerate(sync.get("replicas", ())):
        yield "" if nth else "replicas", _replica(replica)
    names = (one["name"] + " (present)" * one["present"] for one in result["participants"])
    yield "participants", ", ".join(names) or "none"
    if result.get("path") and "as_of" not in result:
        yield "Yjs", f"ws{url[len('http') :].rstrip('/')}{result['path']}"


def _replica(one: Result) -> str:
    if one["heard_ms"] is None:
        return f"{one['name']}: not heard yet"
    gaps = (f"{counted(one[way], 'update')} {way}" for way in ("ahead", "behind") if one[way])
    line = f"{one['name']}: {' and '.join(gaps) or 'in sync'}"
    if one["health"] == "alive":
        return line
    return f"{line} when last heard, {one['heard_ms'] // 1000:,} s ago ({one['health']})"


def _warnings(result: Result) -> Iterator[str]:
    return (f"Warning: {one}" for one in result.get("warnings", ()))
