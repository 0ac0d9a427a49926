"""The progress bar of a scan, and its one screen. What people wrote is never read as markup."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from rich.console import Console
from rich.progress import BarColumn, Progress, SpinnerColumn, TaskID, TextColumn, TimeElapsedColumn
from rich.text import Text

from bot.cli.formatting import counted, one_line, visible
from bot.cli.scan.report import Data

PLANS, BLOCKED, READY = 12, 3, 5
BAR = 10
_GROUPS = (
    *(("waiting", "waiting"), ("in_progress", "in progress"), ("on_hold", "on hold")),
    *(("ready", "ready"), ("tasks", "without an issue"), ("dropped", "dropped")),
)
UNKNOWN = (
    "Rights unknown: GitHub does not tell who is a maintainer here, so links from everybody's texts count in this "
    "scan. A bot or an agent would not act on them."
)
NEXT = "Saved in {}. Next: `ecos ready`, `ecos brief`, `ecos status 'REPO#N'`, or scan with --web."


@contextmanager
def progress_bar() -> Iterator[tuple[Progress, TaskID]]:
    """On standard error, if that is a terminal. It is gone at the end."""
    console = Console(stderr=True)
    columns = (
        SpinnerColumn(),
        BarColumn(),
        TextColumn("{task.description}", markup=False),
        TimeElapsedColumn(),
    )
    with Progress(
        *columns,
        console=console,
        transient=True,
        disable=not console.is_terminal,
        refresh_per_second=4,
    ) as bar:
        yield bar, bar.add_task("Asking GitHub", total=None)


def show_screen(data: Data) -> None:
    _print(partial(_lines, data))


def show_roll_up(plan: Data) -> None:
    _print(partial(_roll_up, plan))


def show_note(words: str, *, err: bool) -> None:
    console = Console(stderr=err)
    console.print(Text(f"\n{words}", "dim"), soft_wrap=not console.is_terminal)


def _print(lines: Callable[[int | None], Iterator[Text]]) -> None:
    """On a terminal, titles are cut at its width."""
    console = Console()
    for line in lines(console.width if console.is_terminal else None):
        console.print(line, soft_wrap=True)


def _roll_up(plan: Data, width: int | None) -> Iterator[Text]:
    yield from _plan(plan, width)
    for key, words in (*_GROUPS, ("done", "done")):
        if rows := plan["work"][key]:
            yield _heading(words.capitalize(), str(len(rows)))
        for one in rows:
            yield _titled(one, width)
            if "url" in one and key != "done":
                yield _address(one, "; ".join(one["reasons"]))


def _lines(data: Data, width: int | None) -> Iterator[Text]:
    counts, repos = data["counts"], data["repositories"]
    where = ", ".join(repos) if len(repos) <= 3 else f"{len(repos)} repositories"
    yield Text.assemble(
        (where, "bold"),
        f": {counts['items']:,} issues and pull requests, {counts['open']:,} open, {counted(counts['links'], 'link')}",
    )
    yield from _plans(data["plans"], width)
    yield _heading("Needs a person", "" if data["attention"] else "nothing")
    for one in data["attention"]:
        yield Text(f"  {_safe(one['text'])}")
        yield _address(one, "")
    if blocked := data["blocked"][:BLOCKED]:
        yield _heading("Blocked", f"{len(blocked)} of {counts['blocked']:,}")
    for one in blocked:
        yield _titled(one, width)
        yield _address(one, "; ".join(one["reasons"]))
    yield _heading("Ready to start", f"{min(READY, counts['ready'])} of {counts['ready']:,}")
    for one in data["ready"][:READY]:
        yield _titled(one, width)
        yield _address(one, f"{one['why']}, last active {one['active']}")


def _plans(plans: list[Data], width: int | None) -> Iterator[Text]:
    open_ = [one for one in plans if one["state"] == "open"]
    none = (
        "none found: a plan is an issue with sub-issues, a list of issues, or a label such as epic"
    )
    yield _heading(
        "Plans", f"{len(open_)} open, {len(plans) - len(open_)} closed" if plans else none
    )
    for one in open_[:PLANS]:
        yield from _plan(one, width)
    if open_[PLANS:]:
        yield Text(f"  … and {len(open_) - PLANS} more: --web and --json have all", "dim")


def _plan(plan: Data, width: int | None) -> Iterator[Text]:
    done, total = plan["done"], plan["total"]
    filled = done * BAR // max(1, total)
    said = [f"{done} of {total} done" if total else "no work is linked yet"]
    said += [f"{plan[key]} {words}" for key, words in _GROUPS if plan[key]]
    said += [] if plan["state"] == "open" else [plan["state"]]
    yield _titled(plan, width)
    yield Text.assemble(
        "    ",
        ("█" * filled, "green"),
        ("░" * (BAR - filled), "dim"),
        f" {' · '.join(said)}  ",
        (plan["url"], "dim"),
    )


def _heading(words: str, more: str) -> Text:
    return Text.assemble("\n", (words, "bold"), (f"  {more}" if more else "", "dim"))


def _titled(one: Data, width: int | None) -> Text:
    name = f"{_short(one['item'])}  " if "item" in one else "- "
    line = Text.assemble("  ", (name, "cyan"), _safe(one["title"]))
    if width is not None:
        line.truncate(width, overflow="ellipsis")
    return line


def _short(item: str) -> str:
    return item.partition("/")[2]


def _address(one: Data, more: str) -> Text:
    return Text.assemble("    ", f"{_safe(more)}  " if more else "", (one["url"], "dim"))


def _safe(words: str | None) -> str:
    return visible(one_line(words or ""))
