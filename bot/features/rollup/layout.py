"""The layout of the roll-up comment; its words are in ``texts``.

Pure, and limited in size for any issue: each list has a share of the comment and says how much it left out. It shows
only what its readers may read, and no time except those of its contents, so that it changes only when these do.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import partial
from itertools import chain, islice

from bot.features.rollup.data import RollupData, Wait
from bot.features.rollup.texts import TEXTS
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS as CORE
from bot.orchestrator.say.wording import format_day, render_link_phrase, take_rows_that_fit
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.cycles import ItemPath, SuccessorFunction, find_cycles
from bot.state.places import MAX_RELATIONS_PER_ISSUE
from bot.text.plain import shortened
from bot.text.templates import Macros, Markdown
from bot.vocabulary import Instant, IssueId, ItemState, Relation, RepoId
from bot.work.endings import is_dropped
from bot.work.plan import compute_progress, is_work_done, list_unfinished_entries
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, Status
from bot.work.texts import render_reason, render_reasons, render_status, render_taken

ROWS = 10
"""Rows of each list that are shown at once; the others are folded."""
SHARE = 3_500
"""Code points of the folded rows of each list, at most; all together stay below the 65,536 that GitHub allows."""
TITLE = 80
SHORT_TITLE = 50
"""Code points of a title or task, at most; the short ones are for the table, so that it is no wider than a comment."""
WORKFLOW = 30
"""Code points of a workflow's name, at most."""
BLOCKERS = 3
"""The most blockers that are named for one item."""
MENTIONS = 10
"""The most unconfirmed mentions that are listed."""
DRAWN = 16
"""Nodes of the graph, at most, so that it is no higher than a screen or two."""
IN_CYCLE = 6
"""The most items of a cycle that are named."""
BAR = 12


def roll_up(
    item: IssueId, audience: Audience, changed: Instant | None = None, proposal: str | None = None
) -> str | None:
    """The roll-up of ``item``, dated ``changed`` or now; ``None`` if there is nothing to show.

    ``proposal`` replaces its last line.
    """
    shown = RollupData(item, audience)
    if shown.empty:
        return proposal
    say = TEXTS[audience.language]
    ticked = audience.get_entry_texts(item, [task for task in shown.progress.tasks if task.ticked])
    done = shown.progress.done
    dropped = shown.progress.dropped
    parts = (
        _head(shown, audience, say, changed or audience.now or audience.state.recorded_at),
        _own_status(item, audience, say),
        _with_reasons(say.in_progress(), shown.in_progress, audience, say),
        _waits(shown, audience, say),
        _with_reasons(say.on_hold(), shown.on_hold, audience, say),
        _failing(shown, audience, say),
        _cycles(shown, audience, say),
        _ready(shown, audience, say),
        _listed(say.tasks(), _list_open_tasks(shown, audience, say), shown.counts()["tasks"], say),
        _fold(
            say.done(count=done), chain(_done(shown, audience, say), _tasks(ticked, say)), done, say
        ),
        _fold(say.dropped(count=dropped), _dropped(shown, audience), dropped, say),
        _fold(
            say.related(count=len(shown.related)),
            _related(shown, audience, say),
            len(shown.related),
            say,
        ),
        _mentions(shown, audience, say),
        *(
            say.crowded(
                relation=relation.value, most=MAX_RELATIONS_PER_ISSUE[relation], count=count
            )
            for relation, count in shown.crowded.items()
        ),
        _graph(shown, audience, say),
        f"---\n\n{proposal}" if proposal else f"<sub>{say.foot(indirect=shown.indirect)}</sub>",
    )
    return "\n\n".join(part for part in parts if part)


def _head(shown: RollupData, audience: Audience, say: Macros, changed: Instant) -> str:
    counts = shown.counts()
    filled = counts["done"] * BAR // max(1, counts["total"])
    return say.head(
        name=audience.render_item_link(shown.item),
        bar="█" * filled + "░" * (BAR - filled) if any(counts.values()) else "",
        **counts,
        changed=format_day(changed).replace("-", "\u2011"),  # no line breaks there
    )


def _own_status(item: IssueId, audience: Audience, say: Macros) -> str:
    work = audience.work
    if is_work_done(item, work):
        entries = list_unfinished_entries(item, work)
        if not entries:
            return say.closable()
        rows = (
            say.loose_end(
                words=shortened(words, TITLE),
                unresolved=entry.unresolved,
                criterion=entry.ticked is False,
            )
            for entry, words in zip(entries, audience.get_entry_texts(item, entries), strict=True)
        )
        return _listed(say.loose_ends(), rows, len(entries), say)
    reasons = [
        one
        for one in work.explain_status(item).reasons
        if STATUS_BY_REASON[one.why] is Status.BLOCKED
    ]
    if reasons:
        return say.blocked(
            reasons=render_reasons(reasons, audience.render_item_link, audience.language)
        )
    return ""


def _waits(shown: RollupData, audience: Audience, say: Macros) -> str:
    head = f"{say.waits_head()}\n|---|---|---|"
    return _first_rows(
        (_wait(one, audience, say) for one in shown.waits), len(shown.waits), say, head
    )


def _wait(wait: Wait, audience: Audience, say: Macros) -> str:
    names = [
        say.blocker(name=audience.render_item_link(one), dropped=is_dropped(one, audience.state))
        for one in wait.blockers[:BLOCKERS]
    ]
    causes = say.some(names=Markdown(", ").join(names), more=len(wait.blockers) - len(names))
    item = _item(wait.item, audience, SHORT_TITLE) + _remarks(wait.item, audience, say)
    return f"| {item} | {causes or '?'} | {format_day(wait.since)} |"


def _failing(shown: RollupData, audience: Audience, say: Macros) -> str:
    def rows() -> Iterator[str]:
        for item, runs in shown.failing.items():
            names = Markdown(", ").join(_run(one, item.repo, audience) for one in runs[:BLOCKERS])
            more = max(0, len(runs) - BLOCKERS)
            where = (
                _item(item, audience, SHORT_TITLE)
                if item.number
                else say.default_branch(repo=audience.render_repo_name(item.repo))
            )
            yield f"- {where} · {say.some(names=names, more=more)}"

    if not shown.failing:
        return ""
    kept = take_rows_that_fit(islice(rows(), ROWS), SHARE)
    left_out = len(shown.failing) - len(kept)
    body = "\n".join((f"{say.failing()}\n", *kept))
    return f"{body}\n\n{say.more(count=left_out)}" if left_out else body


def _run(run: RunSnapshot, repo: RepoId, audience: Audience) -> Markdown:
    """The name of the workflow, with a link to the run."""
    words = audience.words(run.name) if run.name else None
    name = TEXTS[audience.language].workflow(name=shortened((words or "").strip(), WORKFLOW))
    if audience.where is None:
        return name
    home = audience.state.repositories[repo].snapshot.name
    return Markdown(f"[{name}]({audience.pages}/{home}/{run.page_path})")


def _cycles(shown: RollupData, audience: Audience, say: Macros) -> str:
    """The cycles among the items shown here: whatever changes them changes the roll-up, too."""
    inside = {shown.item, *shown.open, *shown.related}
    work = audience.work

    def names(path: ItemPath) -> str:
        names = Markdown(" → ").join(map(audience.render_item_link, path[:IN_CYCLE]))
        return say.some(names=names, more=max(0, len(path) - IN_CYCLE))

    paths = [
        path
        for onward in (
            lambda item: (one.item for one in work.find_blockers(item)),
            work.find_parents,
        )
        for path in find_cycles(inside, partial(_steps, onward, inside))
    ]
    rows = (f"- {names(path)}" for path in paths)
    return f"{say.circles()}\n\n{_first_rows(rows, len(paths), say)}" if paths else ""


def _steps(
    onward: SuccessorFunction, inside: Collection[IssueId], item: IssueId
) -> Iterator[IssueId]:
    return (one for one in sorted(onward(item)) if one in inside)


def _with_reasons(title: str, items: Sequence[IssueId], audience: Audience, say: Macros) -> str:
    rows = (f"- {_item(one, audience)}{_remarks(one, audience, say)}" for one in items)
    return _listed(title, rows, len(items), say)


def _remarks(item: IssueId, audience: Audience, say: Macros) -> Markdown:
    """The progress of an inner plan, and the reasons that the row does not show otherwise."""
    work = audience.work
    lines = list[Markdown]()
    if work.find_work_items(item) or item in work.masters:
        inner = compute_progress(item, work)
        lines += [say.inner(done=inner.done, total=inner.total)] if inner.total else []
    for one in work.explain_status(item).reasons:
        if one.taken is not None:
            lines += (
                render_taken(one.taken, audience.language),
                *map(audience.render_item_link, one.items),
            )
        elif one.why is ReasonKind.OPEN_PULL:
            lines.append(render_status(Status.IN_REVIEW, audience.language))
        elif one.why is ReasonKind.ORDER and one.plan:
            lines.append(say.by_order(plan=audience.render_item_link(one.plan)))
        elif one.why not in (ReasonKind.WAITS, ReasonKind.WAITS_FOR_DROPPED, ReasonKind.OPEN_PARTS):
            lines.append(render_reason(one, audience.render_item_link, audience.language))
    return Markdown("").join(Markdown(" · ") + one for one in lines)


def _ready(shown: RollupData, audience: Audience, say: Macros) -> str:
    def rows() -> Iterator[str]:
        for one in shown.ready:
            awaited = say.awaited(count=shown.awaited[one])
            yield f"- {_item(one, audience)}{' · ' if awaited else ''}{awaited}"

    return _listed(say.ready(), rows(), len(shown.ready), say)


def _done(shown: RollupData, audience: Audience, say: Macros) -> Iterator[str]:
    for items in shown.ended(Status.DONE):
        last = max(items, key=audience.get_state_change_time)
        merged = audience.get_item_state(last) is ItemState.MERGED
        at = audience.get_state_change_time(last)
        yield f"- {_piece(items, audience, say)} · {say.ended(merged=merged, at=format_day(at) if at else '')}"


def _dropped(shown: RollupData, audience: Audience) -> Iterator[str]:
    for items in shown.ended(Status.DROPPED):
        reasons = audience.work.explain_status(items[0]).reasons
        why = render_reasons(reasons, audience.render_item_link, audience.language)
        yield f"- {_piece(items, audience, TEXTS[audience.language])} · {why}"


def _piece(items: Sequence[IssueId], audience: Audience, say: Macros) -> str:
    names = [_item(items[0], audience), *map(audience.render_item_link, items[1:BLOCKERS])]
    return say.some(names=Markdown(", ").join(names), more=len(items) - len(names))


def _list_open_tasks(shown: RollupData, audience: Audience, say: Macros) -> Iterator[str]:
    for plan, tasks in shown.open_tasks.items():
        for task, words in zip(tasks, audience.get_entry_texts(plan, tasks), strict=True):
            row = say.not_found if task.unresolved else say.task
            inner_plan = "" if plan == shown.item else f" · {audience.render_item_link(plan)}"
            yield f"- {row(words=shortened(words, TITLE))}{inner_plan}"


def _tasks(tasks: Iterable[str], say: Macros) -> Iterator[str]:
    return (f"- {say.task(words=shortened(words, TITLE))}" for words in tasks)


def _related(shown: RollupData, audience: Audience, say: Macros) -> Iterator[str]:
    for one, link in sorted(shown.related.items(), key=lambda pair: (pair[1].relation, pair[0])):
        known = audience.get_item_state(one)
        suffix = f" · {CORE[audience.language].state(value=known.value)}" if known else ""
        title = shortened((audience.get_title_text(one) or "").strip(), TITLE)
        yield f"- {say.item(name=render_link_phrase(shown.item, link, audience), title=title)}{suffix}"


def _mentions(shown: RollupData, audience: Audience, say: Macros) -> str:
    """Names only: the words of people without the right are not repeated."""
    if not shown.mentions:
        return ""
    names = Markdown(", ").join(map(audience.render_item_link, shown.mentions[:MENTIONS]))
    return say.mentions(
        names=say.some(names=names, more=max(0, len(shown.mentions) - MENTIONS)),
        first=str(audience.render_short_name(shown.mentions[0])),
    )


def _graph(shown: RollupData, audience: Audience, say: Macros) -> str:
    """The items that wait, with what they wait for; as many as fit."""
    nodes: dict[IssueId, None] = {}
    drawn = 0
    for wait in shown.waits:
        more = {**nodes, wait.item: None, **dict.fromkeys(wait.blockers[:BLOCKERS])}
        if len(more) > DRAWN:
            break
        nodes = more
        drawn = drawn + 1
    if not nodes:
        return ""
    needed = ((one, by.item) for one in nodes for by in audience.work.find_blockers(one))
    links = [Link(one, Relation.DEPENDS_ON, blocker) for one, blocker in needed]
    block = mermaid.render_item_flowchart([*nodes], links, audience)
    left_out = len(shown.waits) - drawn
    more_waits = f"\n\n{say.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{say.graph()}</summary>\n\n{block}{more_waits}\n\n</details>"


def _item(item: IssueId, audience: Audience, most: int = TITLE) -> Markdown:
    """The name with the title, which is missing once it is erased."""
    title = shortened((audience.get_title_text(item) or "").strip(), most)
    return TEXTS[audience.language].item(name=audience.render_item_link(item), title=title)


def _listed(title: str, rows: Iterator[str], count: int, say: Macros) -> str:
    return f"{title}\n\n{_first_rows(rows, count, say)}" if count else ""


def _first_rows(rows: Iterator[str], count: int, say: Macros, head: str = "") -> str:
    """The first of ``count`` rows, and the others folded below them."""
    first = [*islice(rows, ROWS)]
    if not first:
        return ""
    left = count - len(first)
    folded = _fold(say.more(count=left), rows, left, say, head)
    return "\n".join(filter(None, (head, *first))) + (f"\n\n{folded}" if folded else "")


def _fold(title: str, rows: Iterable[str], count: int, say: Macros, head: str = "") -> str:
    if not count:
        return ""
    kept = take_rows_that_fit(rows, SHARE)
    body = "\n".join(filter(None, (head, *kept)))
    left_out = count - len(kept)
    more = f"\n\n{say.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{title}</summary>\n\n{body}{more}\n\n</details>"
