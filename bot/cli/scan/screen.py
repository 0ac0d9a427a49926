"""The progress bar of a scan, and the screens of plans. What people wrote is never read as markup."""

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from rich.progress import BarColumn, Progress, SpinnerColumn, TaskID, TextColumn, TimeElapsedColumn
from rich.text import Text

from bot.cli.output.formatting import counted, one_line, show, visible
from bot.cli.output.markdown import on_terminal
from bot.cli.output.styled import cell, console, print_table
from bot.cli.scan.report import Data
from bot.features.plan_finder.facts import ListGapReason
from bot.system.terminal import format_command_line, get_program_name, shell_quote
from bot.work.activity import Liveness

Row = tuple[str | Text, ...]
PLANS = 12
BLOCKED = 3
READY = 5
PLAN_FILES = 12
BAR = 10
FOLDED_NAMES = 3
"""So many of the dormant plans are named in their line, and of the empty ones."""
_GROUPS = (
    *(("waiting", "blocked"), ("in_progress", "in progress"), ("on_hold", "on hold")),
    *(("ready", "ready"), ("tasks", "without an issue"), ("dropped", "dropped")),
)
_OPEN = {key: words for key, words in _GROUPS if key in ("waiting", "in_progress", "ready")}
_TABLE = ("in_progress", "waiting", "ready", "on_hold", "tasks", "done", "dropped")
UNKNOWN = (
    "Rights unknown: GitHub does not tell who is a maintainer here, so links from everybody's texts count in this "
    "scan. A bot or an agent would not act on them."
)
NEXT = (
    "Saved in {}. Next: `ecos ready`, `ecos brief`, `ecos status 'REPO#N'`, or scan with --web. "
    "`ecos up` starts the bot, whose dashboard offers your checklists as plans."
)
GAPS = {
    ListGapReason.REFUSED: "GitHub does not show the files of {}: to find plans there, the token needs read access to contents.",
    ListGapReason.TRUNCATED: "There are too many files to list all plans of {}. `ecos split OWNER/REPO:PATH` takes any file.",
}
NOT_SAVED = "Not saved: `ecos serve` keeps {} up to date. `ecos status`, `ready` and `brief` answer from there."


@contextmanager
def progress_bar() -> Iterator[tuple[Progress, TaskID]]:
    """On standard error, if that is a terminal. It is gone at the end."""
    out = console(err=True)
    columns = (
        SpinnerColumn(),
        BarColumn(),
        TextColumn("{task.description}", markup=False),
        TimeElapsedColumn(),
    )
    with Progress(
        *columns,
        console=out,
        transient=True,
        disable=not out.is_terminal,
        refresh_per_second=4,
    ) as bar:
        yield bar, bar.add_task("Asking GitHub", total=None)


def show_screen(data: Data) -> None:
    _print(partial(_lines, data))


def show_plans(plans: list[Data], *, unfold: bool) -> None:
    """Print the open plans. Dormant and empty ones share one line, unless ``unfold``."""
    listed = _select_plans(plans, unfold=unfold)
    if not (on_terminal() and listed):
        _print(partial(_plans, plans, len(plans), unfold=unfold))
        return
    rows = [
        (
            _linked(plan),
            plan["title"],
            _bar(plan) + (" dormant" if plan["activity"] == Liveness.DORMANT else ""),
            *(str(plan[key] or "") for key in _OPEN),
        )
        for plan in listed
    ]
    show("")
    print_table(("item", "title", "done", *_OPEN.values()), rows)
    if not unfold and (folded := _fold_idle_plans(plans)):
        show_note(folded, err=False)


def _select_plans(plans: list[Data], *, unfold: bool) -> list[Data]:
    """Return the plans that get a row of their own."""
    if unfold:
        return [plan for plan in plans if plan["state"] == "open"]
    return [plan for plan in plans if plan["activity"] == Liveness.LIVE]


def _fold_idle_plans(plans: list[Data]) -> str:
    """Return the line that stands for all dormant and empty plans, if there are any."""
    groups = []
    for kind in (Liveness.DORMANT, Liveness.EMPTY):
        if names := [_short(plan["item"]) for plan in plans if plan["activity"] == kind]:
            more = ", …" if names[FOLDED_NAMES:] else ""
            groups.append(f"{len(names)} {kind} ({', '.join(names[:FOLDED_NAMES])}{more})")
    return f"{', '.join(groups)}: see `{get_program_name()} status --all`" if groups else ""


def show_roll_up(plan: Data, *, whole: bool = True) -> None:
    """Unless ``whole``, a terminal shows as much of the open work as fits on it."""
    if not on_terminal():
        _print(partial(_roll_up, plan))
        return
    out = console()
    work = plan["work"]
    title = Text.assemble(_linked(plan), "  ", (_safe(plan["title"]), "bold"))
    out.print(title, no_wrap=not whole, overflow="ellipsis")
    out.print(Text.assemble(_progress(plan), "\n"))
    keys = _TABLE if whole else _TABLE[: _TABLE.index("done")]
    groups = [[_row(one, ticked=key == "done") for one in work[key]] for key in keys]
    max_rows = sum(map(len, groups)) if whole else max(10, out.height - 9)
    rows = _fitting(groups, max_rows)
    if rows:
        print_table(("status", "item", "title", "why"), rows, wrap=whole)
    if plan["indirect"]:
        out.print(
            "\nWhat the plan needs only indirectly is listed, but not in its total.", style="dim"
        )
    if more := sum(map(len, work.values())) - len(rows):
        out.print(
            f"\n{more} more: {get_program_name()} status '{_short(plan['item'])}' --all",
            style="dim",
        )


def _fitting(groups: list[list[Row]], room: int) -> list[Row]:
    """The first rows of each group, so that a long one does not hide the others."""
    places = sorted((nth, at) for at, group in enumerate(groups) for nth in range(len(group)))
    return [groups[at][nth] for nth, at in sorted(places[:room], key=lambda one: one[::-1])]


def _row(one: Data, *, ticked: bool) -> Row:
    if "item" not in one:
        return ("done" if ticked else "no issue", "", one["title"], "")
    why = "; ".join(one["reasons"]).replace("`", "")
    return (one["status"].replace("_", " "), _linked(one), one["title"], why)


def _linked(one: Data) -> Text:
    return cell(_short(one["item"]), one["url"])


def show_note(words: str, *, err: bool) -> None:
    out = console(err=err)
    out.print(Text(f"\n{words}", "dim"), soft_wrap=not out.is_terminal)


def _print(lines: Callable[[int | None], Iterator[Text]]) -> None:
    """On a terminal, titles are cut at its width."""
    out = console()
    for line in lines(out.width if out.is_terminal else None):
        out.print(line, soft_wrap=True)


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
    counts = data["counts"]
    repos = data["repositories"]
    where = ", ".join(repos) if len(repos) <= 3 else f"{len(repos)} repositories"
    yield Text.assemble(
        (where, "bold"),
        f": {counts['items']:,} issues and pull requests, {counts['open']:,} open, {counted(counts['links'], 'link')}",
    )
    if data["plans"] or not data["plan_files"]:
        yield from _plans(data["plans"], PLANS, width)
    if data["plan_files"]:
        yield from _list_plan_files(data["plan_files"])
    yield _heading("Needs a person", "" if data["attention"] else "nothing")
    for one in data["attention"]:
        yield Text(f"  {_safe(one['text'])}")
        if one["url"] and one["url"] not in one["text"]:
            yield _address(one, "")
    if blocked := data["blocked"][:BLOCKED]:
        yield _heading("Blocked issues", f"{len(blocked)} of {counts['blocked']:,}")
    for one in blocked:
        yield _titled(one, width)
        yield _address(one, "; ".join(one["reasons"]))
    yield _heading("Ready to start", f"{min(READY, counts['ready'])} of {counts['ready']:,}")
    for one in data["ready"][:READY]:
        yield _titled(one, width)
        yield _address(one, f"{one['why']}, last active {one['active']}")


def _plans(
    plans: list[Data], most: int, width: int | None, *, unfold: bool = False
) -> Iterator[Text]:
    open_ = [one for one in plans if one["state"] == "open"]
    none = (
        "none found: a plan is an issue with sub-issues, a list of issues, or a label such as epic. "
        f"The dashboard of `{get_program_name()} up` offers plain checklists as plans"
    )
    yield _heading(
        "Plans", f"{len(open_)} open, {len(plans) - len(open_)} closed" if plans else none
    )
    listed = _select_plans(plans, unfold=unfold)
    for plan in listed[:most]:
        yield from _plan(plan, width)
    if listed[most:]:
        yield Text(f"  … and {len(listed) - most} more: --web and --json have all", "dim")
    if not unfold and (folded := _fold_idle_plans(plans)):
        yield Text(f"  {folded}", "dim")


def _list_plan_files(files: list[Data]) -> Iterator[Text]:
    """Each line is the command that splits a file. It is never cut, so that it can be copied."""
    hint = f"{len(files)} found. While `{get_program_name()} up` runs, these commands propose their issues"
    yield _heading("Plans in files", hint)
    for file in _select_files(files):
        target = shell_quote(f"{file['repository']}:{file['path']}")
        yield Text(f"  {format_command_line(f'split {target}')}")
    if more := len(files[PLAN_FILES:]):
        yield Text(f"  … and {more} more: --web and --json have all", "dim")


def _select_files(files: list[Data]) -> list[Data]:
    """Return the first files of each repository, so that one with many does not hide the others."""
    seen = Counter[str]()
    turns = []
    for place, file in enumerate(files):
        seen[file["repository"]] += 1
        turns.append((seen[file["repository"]], place))
    places = [place for _, place in sorted(turns)[:PLAN_FILES]]
    return [files[place] for place in sorted(places)]


def _plan(plan: Data, width: int | None) -> Iterator[Text]:
    yield _titled(plan, width)
    yield Text.assemble("    ", _progress(plan), "  ", (plan["url"], "dim"))


def _progress(plan: Data) -> Text:
    done = plan["done"]
    total = plan["total"]
    parts = [f"{done} of {total} done" if total else "no work is linked yet"]
    parts += [f"{plan[key]} {words}" for key, words in _GROUPS if plan[key]]
    if plan["criteria"]:
        parts.append(f"criteria: {plan['criteria_met']} of {plan['criteria']}")
    if plan["activity"] == Liveness.DORMANT:
        parts.append("dormant")
    if plan["state"] != "open":
        parts.append(plan["state"])
    return _bar(plan, " · ".join(parts))


def _bar(plan: Data, words: str = "") -> Text:
    done = plan["done"]
    total = plan["total"]
    filled = done * BAR // max(1, total)
    empty = "░" * (BAR - filled)
    return Text.assemble(("█" * filled, "green"), (empty, "dim"), f" {words or f'{done}/{total}'}")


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
