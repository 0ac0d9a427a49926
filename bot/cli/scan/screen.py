"""Draws the progress bar of a scan and the screens of plans. What people wrote is never read as markup."""

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from textwrap import indent

from rich.progress import BarColumn, Progress, SpinnerColumn, TaskID, TextColumn, TimeElapsedColumn
from rich.text import Text

from bot.basics.vocabulary import Language
from bot.cli.output.formatting import collapse_whitespace, format_count, print_safe_text, replace_hidden_characters
from bot.cli.output.markdown import is_stdout_terminal
from bot.cli.output.styled import build_cell, create_console, print_table
from bot.cli.scan.rows import PlanRollUp, ScannedItem, ScannedPlan, ScanSummary, WorkGroup, WorkTask
from bot.features.plans.rollup.texts import TEXTS
from bot.features.upkeep.plan_finder.facts import ListGapReason
from bot.features.upkeep.plan_finder.report import PlanFileLink
from bot.system.terminal import format_command_line, get_program_name, shell_quote
from bot.work.activity import PlanLiveness
from bot.work.breakdown import OpenParts
from bot.work.count import count_filled_cells
from bot.work.reasons import WorkStatus
from bot.work.texts import render_also_open

Row = tuple[str | Text, ...]
MAX_PLANS_SHOWN = 12
MAX_BLOCKED_SHOWN = 3
MAX_READY_SHOWN = 5
MAX_PLAN_FILES_SHOWN = 12
BAR_WIDTH = 10
MAX_FOLDED_NAMES = 3
"""How many dormant plans, and how many empty ones, are named in the line that stands for them all."""
_GROUP_LABELS: dict[WorkGroup, str] = {
    "waiting": "blocked",
    "in_progress": "in progress",
    "on_hold": "on hold",
    "ready": "ready",
    "tasks": "not filed yet",
    "goals": "not filed yet, without a checkbox",
    "dropped": "dropped",
    "done": "done",
    "uncounted_ticked": "ticked tasks without an issue",
    "uncounted_pulls": "pull requests for the plan, outside the total",
}
_TABLE_GROUP_SEQUENCE: tuple[WorkGroup, ...] = (
    "in_progress",
    "waiting",
    "ready",
    "on_hold",
    "tasks",
    "goals",
    "done",
    "uncounted_ticked",
    "uncounted_pulls",
    "dropped",
)
_TASK_STATUS_BY_GROUP = {
    "tasks": "not filed yet",
    "goals": "not filed yet",
    "done": "done",
    "uncounted_ticked": "ticked",
}
_ROLL_UP_TEXTS = TEXTS[Language.ENGLISH]
_FINISHED_PLAN_NOTE = "All its work is done, so it can be closed."
UNKNOWN_RIGHTS_NOTE = (
    "Permissions unknown: GitHub does not tell who is a maintainer here, so links from everybody's texts count in this "
    "scan. A bot or an agent would not act on them."
)
NEXT_STEPS_NOTE = (
    "Saved in {}.\n"
    "  Ready to start: `ecos ready`\n"
    "  Needs you: `ecos brief`\n"
    "  One plan: `ecos status 'REPO#N'`\n"
    "  In a browser: scan with --web\n"
    "  Start the bot, whose dashboard offers your checklists as plans: `ecos up`"
)
PLAN_FILE_GAP_NOTES = {
    ListGapReason.REFUSED: (
        "GitHub does not show the files of {}: to find plans there, the token needs read access to contents."
    ),
    ListGapReason.TRUNCATED: (
        "There are too many files to list all plans of {}.\n  Split any file: `ecos split OWNER/REPO:PATH`"
    ),
}
NOT_SAVED_NOTE = "Not saved: `ecos serve` keeps {} up to date. `ecos status`, `ready` and `brief` answer from there."


@contextmanager
def show_progress_bar() -> Iterator[tuple[Progress, TaskID]]:
    """Show a progress bar on standard error, if that is a terminal, and remove it when the block ends."""
    output = create_console(err=True)
    columns = (SpinnerColumn(), BarColumn(), TextColumn("{task.description}", markup=False), TimeElapsedColumn())
    with Progress(
        *columns, console=output, transient=True, disable=not output.is_terminal, refresh_per_second=4
    ) as bar:
        yield bar, bar.add_task("Asking GitHub", total=None)


def show_scan_summary(data: ScanSummary) -> None:
    _print_lines(partial(_render_scan_summary, data))


def show_plans(plans: list[ScannedPlan], *, unfold: bool, are_detected: bool) -> None:
    """Print the open plans. Dormant and empty ones share one line, unless ``unfold``.

    ``are_detected`` says that a scan has found them by their looks. A server has only those that it tracks.
    """
    listed = _select_plans(plans, unfold=unfold)
    if not (is_stdout_terminal() and listed):
        _print_lines(partial(_render_plan_list, plans, len(plans), unfold=unfold, are_detected=are_detected))
        return
    rows: list[Row] = [
        (
            _build_item_link(plan),
            plan["title"] or "",
            _render_table_progress(plan),
            *(str(count or "") for count in _count_table_columns(plan["open_parts"])),
        )
        for plan in listed
    ]
    print_safe_text("")
    print_table(("item", "title", "done", "blocked", "in progress", "ready", _name_last_column(listed)), rows)
    if not unfold and (folded := _summarize_idle_plans(plans)):
        show_note(folded, err=False)


def _count_table_columns(parts: OpenParts) -> tuple[int, int, int, int]:
    """Sum ``parts`` into the four columns that fit a narrow terminal: blocked, in progress, ready and the rest."""
    in_progress = parts["in_progress"] + parts["in_review"]
    return parts["blocked"], in_progress, parts["ready"], parts["on_hold"] + parts["unfiled"]


def _name_last_column(plans: list[ScannedPlan]) -> str:
    """Name the column that sums up work on hold and unfiled tasks by what it has for ``plans``."""
    if not any(plan["open_parts"]["unfiled"] for plan in plans):
        return "on hold"
    return "hold/unfiled" if any(plan["open_parts"]["on_hold"] for plan in plans) else "not filed"


def _render_table_progress(plan: ScannedPlan) -> Text:
    """Return a plan's progress bar for the table of all plans, with a note on what else is notable."""
    progress = _render_bar(plan)
    if plan["can_be_closed"]:
        progress += " can be closed"
    elif plan["activity"] == PlanLiveness.DORMANT:
        progress += " dormant"
    if plan["suggestions"]:
        progress += f", {format_count(plan['suggestions'], 'suggestion')}"
    return progress


def _select_plans(plans: list[ScannedPlan], *, unfold: bool) -> list[ScannedPlan]:
    """Return the plans that get a row of their own."""
    if unfold:
        return [plan for plan in plans if plan["state"] == "open"]
    return [plan for plan in plans if plan["activity"] == PlanLiveness.LIVE or plan["suggestions"]]


def _summarize_idle_plans(plans: list[ScannedPlan]) -> str:
    """Return the line that stands for all dormant and empty plans, if there are any."""
    idle_plans = [plan for plan in plans if not plan["suggestions"]]
    groups = []
    for kind in (PlanLiveness.DORMANT, PlanLiveness.EMPTY):
        if names := [_strip_owner(plan["item"]) for plan in idle_plans if plan["activity"] == kind]:
            more = ", …" if names[MAX_FOLDED_NAMES:] else ""
            label = "without issues yet" if kind is PlanLiveness.EMPTY else kind
            groups.append(f"{len(names)} {label} ({', '.join(names[:MAX_FOLDED_NAMES])}{more})")
    return f"{', '.join(groups)}\n  Show all: `{get_program_name()} status --all`" if groups else ""


def show_roll_up(plan: PlanRollUp, *, whole: bool = True, headline: str = "") -> None:
    """Print a plan with its progress and its work.

    Without ``whole``, a terminal shows only as much of the open work as fits on it, or of the finished work if
    none is open. A ``headline`` takes the place of the bar on a terminal. A pipe gets both, for scripts.
    """
    if headline and plan["state"] != "open":
        headline += f" · {plan['state']}"
    if not is_stdout_terminal():
        _print_lines(partial(_render_roll_up, plan, headline))
        return
    output = create_console()
    work = plan["work"]
    title = Text.assemble(_build_item_link(plan), "  ", (_sanitize_line(plan["title"]), "bold"))
    output.print(title, no_wrap=not whole, overflow="ellipsis")
    output.print(Text(headline, "bold") if headline else _render_progress(plan))
    if apart := _describe_work_apart(plan):
        output.print(Text(apart, "dim"))
    if own_status := _describe_own_status(plan):
        output.print(Text(own_status))
    output.print()
    open_keys = _TABLE_GROUP_SEQUENCE[: _TABLE_GROUP_SEQUENCE.index("done")]
    has_open_work = any(work[key] for key in open_keys)
    keys = open_keys if has_open_work and not whole else _TABLE_GROUP_SEQUENCE
    groups = [[_build_work_row(entry, key) for entry in work[key]] for key in keys]
    max_rows = sum(map(len, groups)) if whole else max(10, output.height - 8)
    rows = _select_rows_that_fit(groups, max_rows)
    if rows:
        print_table(("status", "item", "title", "why"), rows, wrap=whole)
    if hidden_count := sum(map(len, work.values())) - len(rows):
        output.print(
            f"\n{hidden_count} more: {get_program_name()} status '{_strip_owner(plan['item'])}' --all", style="dim"
        )


def _describe_own_status(plan: ScannedPlan) -> str:
    """Return a sentence about the plan's own issue if it can be closed, is blocked or is on hold."""
    if plan["can_be_closed"]:
        return _FINISHED_PLAN_NOTE
    if plan["status"] in (WorkStatus.BLOCKED, WorkStatus.ON_HOLD):
        return _sanitize_line(f"It is {plan['status']}: {_join_reasons(plan)}.")
    return ""


def _join_reasons(entry: ScannedItem) -> str:
    """Return why an item has its status, or that it can be closed if it is a finished plan."""
    return _FINISHED_PLAN_NOTE if entry.get("can_be_closed") else "; ".join(entry["reasons"])


def _select_rows_that_fit(groups: list[list[Row]], max_rows: int) -> list[Row]:
    """Return at most ``max_rows`` rows, taking the first ones of each group so that a long group hides no other."""
    positions = sorted(
        (row_index, group_index) for group_index, group in enumerate(groups) for row_index in range(len(group))
    )
    return [
        groups[group_index][row_index]
        for row_index, group_index in sorted(positions[:max_rows], key=lambda position: position[::-1])
    ]


def _build_work_row(entry: ScannedItem | WorkTask, group: WorkGroup) -> Row:
    if "item" not in entry:
        return (_TASK_STATUS_BY_GROUP[group], "", entry["title"], "")
    reasons = _join_reasons(entry).replace("`", "")
    return (entry["status"].replace("_", " "), _build_item_link(entry), entry["title"] or "", reasons)


def _build_item_link(item: ScannedItem) -> Text:
    return build_cell(_strip_owner(item["item"]), item["url"])


def show_note(words: str, *, err: bool) -> None:
    """Print ``words`` dimmed, after an empty line."""
    output = create_console(err=err)
    output.print(Text(f"\n{words}", "dim"), soft_wrap=not output.is_terminal)


def _print_lines(render_lines: Callable[[int | None], Iterator[Text]]) -> None:
    """Print the lines that ``render_lines`` yields. It gets the terminal's width to cut titles at, or None in
    a pipe.
    """
    output = create_console()
    for line in render_lines(output.width if output.is_terminal else None):
        output.print(line, soft_wrap=True)


def _render_roll_up(plan: PlanRollUp, headline: str, width: int | None) -> Iterator[Text]:
    yield from _render_plan(plan, width, headline)
    if own_status := _describe_own_status(plan):
        yield Text(f"    {own_status}")
    for key, label in _GROUP_LABELS.items():
        if rows := plan["work"][key]:
            yield _render_heading(label.capitalize(), str(len(rows)))
        for entry in rows:
            yield _render_title_line(entry, width)
            if "url" in entry and key != "done":
                yield _render_url_line(entry["url"], _join_reasons(entry))


def _render_scan_summary(data: ScanSummary, width: int | None) -> Iterator[Text]:
    counts = data["counts"]
    repos = data["repositories"]
    scope = ", ".join(repos) if len(repos) <= 3 else f"{len(repos)} repositories"
    yield Text.assemble(
        (scope, "bold"),
        f": {counts['items']:,} issues and pull requests, "
        f"{counts['open']:,} open, {format_count(counts['links'], 'link')}",
    )
    if data["plans"] or not data["plan_files"]:
        yield from _render_plan_list(data["plans"], MAX_PLANS_SHOWN, width)
    if data["plan_files"]:
        yield from _render_plan_files(data["plan_files"])
    yield _render_heading("Needs a person", "" if data["attention"] else "nothing")
    for reminder in data["attention"]:
        yield Text(f"  {_sanitize_line(reminder['text'])}")
        if reminder["url"] and reminder["url"] not in reminder["text"]:
            yield _render_url_line(reminder["url"], "")
    if blocked := data["blocked"][:MAX_BLOCKED_SHOWN]:
        yield _render_heading("Blocked issues", f"{len(blocked)} of {counts['blocked']:,}")
    for entry in blocked:
        yield _render_title_line(entry, width)
        yield _render_url_line(entry["url"], "; ".join(entry["reasons"]))
    yield _render_heading("Ready to start", f"{min(MAX_READY_SHOWN, counts['ready'])} of {counts['ready']:,}")
    for issue in data["ready"][:MAX_READY_SHOWN]:
        yield _render_title_line(issue, width)
        yield _render_url_line(issue["url"], f"{issue['why']}, last active {issue['active']}")


def _render_plan_list(
    plans: list[ScannedPlan], max_plans: int, width: int | None, *, unfold: bool = False, are_detected: bool = True
) -> Iterator[Text]:
    open_plans = [plan for plan in plans if plan["state"] == "open"]
    reason = (
        "none found: a plan is an issue with sub-issues, a list of issues, or a label such as epic"
        if are_detected
        else f"none is tracked: `{get_program_name()} track ISSUE` makes an issue a plan"
    )
    no_plans_hint = f"{reason}. The dashboard of `{get_program_name()} up` offers plain checklists as plans"
    yield _render_heading(
        "Plans", f"{len(open_plans)} open, {len(plans) - len(open_plans)} closed" if plans else no_plans_hint
    )
    listed = _select_plans(plans, unfold=unfold)
    for plan in listed[:max_plans]:
        yield from _render_plan(plan, width)
        if plan["can_be_closed"]:
            yield Text(f"    {_FINISHED_PLAN_NOTE}")
    if listed[max_plans:]:
        yield Text(f"  … and {len(listed) - max_plans} more: --web and --json have all", "dim")
    if not unfold and (folded := _summarize_idle_plans(plans)):
        yield Text(indent(folded, "  "), "dim")


def _render_plan_files(files: list[PlanFileLink]) -> Iterator[Text]:
    """Yield a heading, and for each plan file the command that splits it.

    A command is never cut, so that it can be copied.
    """
    hint = f"{len(files)} found. While `{get_program_name()} up` runs, these commands propose their issues"
    yield _render_heading("Plans in files", hint)
    for file in _select_files(files):
        target = shell_quote(f"{file['repository']}:{file['path']}")
        yield Text(f"  {format_command_line(f'split {target}')}")
    if more := len(files[MAX_PLAN_FILES_SHOWN:]):
        yield Text(f"  … and {more} more: --web and --json have all", "dim")


def _select_files(files: list[PlanFileLink]) -> list[PlanFileLink]:
    """Return the first files of each repository, so that one with many does not hide the others."""
    counts = Counter[str]()
    ranks = []
    for index, file in enumerate(files):
        counts[file["repository"]] += 1
        ranks.append((counts[file["repository"]], index))
    indexes = [index for _, index in sorted(ranks)[:MAX_PLAN_FILES_SHOWN]]
    return [files[index] for index in sorted(indexes)]


def _render_plan(plan: ScannedPlan, width: int | None, headline: str = "") -> Iterator[Text]:
    yield _render_title_line(plan, width)
    if headline:
        yield Text(f"    {headline}")
    yield Text.assemble("    ", _render_progress(plan), "  ", (plan["url"], "dim"))
    if apart := _describe_work_apart(plan):
        yield Text(f"    {apart}", "dim")


def _describe_work_apart(plan: ScannedPlan) -> str:
    return str(_ROLL_UP_TEXTS.not_in_total(**plan["not_in_total"]))


def _render_progress(plan: ScannedPlan) -> Text:
    """Return a plan's progress bar, followed by the parts of its total."""
    done = plan["done"]
    total = plan["total"]
    without_work = "no work is left" if plan["dropped"] else "no work is linked yet"
    parts = [f"{done} of {total} done" if total else without_work]
    if open_parts := _ROLL_UP_TEXTS.states(**plan["open_parts"], criteria=0, criteria_met=0):
        parts.append(str(open_parts).strip("· "))
    if plan["suggestions"]:
        parts.append(f"{format_count(plan['suggestions'], 'suggestion')} to check")
    if plan["criteria"]:
        parts.append(f"criteria met: {plan['criteria_met']} of {plan['criteria']}")
    if plan["activity"] == PlanLiveness.DORMANT:
        parts.append("dormant")
    if plan["state"] != "open":
        parts.append(plan["state"])
    return _render_bar(plan, " · ".join(parts))


def _render_bar(plan: ScannedPlan, label: str = "") -> Text:
    done = plan["done"]
    total = plan["total"]
    also_open = plan["also_open"]
    filled = count_filled_cells(BAR_WIDTH, done=done, total=total, also_open=also_open)
    label = label or f"{done}/{total}{render_also_open(also_open, Language.ENGLISH)}"
    empty = "░" * (BAR_WIDTH - filled)
    return Text.assemble(("█" * filled, "green"), (empty, "dim"), f" {label}")


def _render_heading(title: str, detail: str) -> Text:
    return Text.assemble("\n", (title, "bold"), (f"  {detail}" if detail else "", "dim"))


def _render_title_line(entry: ScannedItem | WorkTask, width: int | None) -> Text:
    name = f"{_strip_owner(entry['item'])}  " if "item" in entry else "- "
    line = Text.assemble("  ", (name, "cyan"), _sanitize_line(entry["title"]))
    if width is not None:
        line.truncate(width, overflow="ellipsis")
    return line


def _strip_owner(item: str) -> str:
    return item.partition("/")[2]


def _render_url_line(url: str, detail: str) -> Text:
    return Text.assemble("    ", f"{_sanitize_line(detail)}  " if detail else "", (url, "dim"))


def _sanitize_line(words: str | None) -> str:
    return replace_hidden_characters(collapse_whitespace(words or ""))
