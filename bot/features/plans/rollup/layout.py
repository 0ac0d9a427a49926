"""Lays out the roll-up comment, whose wording is in ``texts``. This module is pure.

The comment is limited in size for any issue: each list has a share of it and says how much it left out. It
shows only what its readers may read, and no time except those of its contents, so that it changes only when
these do.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial
from itertools import chain, islice

from bot.basics.registry import Registry
from bot.basics.vocabulary import Instant, IssueId, ItemState, Relation, RepoId
from bot.features.plans.rollup.data import BlockedItem, RollupData
from bot.features.plans.rollup.suggestions import render_suggestions
from bot.features.plans.rollup.texts import TEXTS
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.reverts import render_revert_notices
from bot.orchestrator.say.wording import TEXTS as CORE
from bot.orchestrator.say.wording import format_day, render_link_phrase, take_rows_that_fit
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.cycles import ItemPath, SuccessorFunction, find_cycles
from bot.state.feature_tables.ci_runs import explain_unstarted_run
from bot.state.pending import WrittenAspect
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from bot.text.plain import truncate_line
from bot.text.templates import Markdown, TemplateMacros
from bot.work.breakdown import Place, count_open_parts, count_work_apart
from bot.work.count import count_filled_cells, count_plan
from bot.work.endings import is_dropped
from bot.work.plan import is_plan_open_with_all_work_done, list_entries_keeping_plan_open
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.suggestions import list_model_links
from bot.work.texts import render_also_open, render_reason, render_reasons, render_status, render_who_took_issue

MAX_VISIBLE_ROWS = 10
"""The most rows of each list that are shown at once. The others are in a collapsed section."""
MAX_COLLAPSED_LENGTH = 3_500
"""The most code points in the collapsed rows of each list. Together they stay below the 65,536 that GitHub allows."""
MAX_TITLE_LENGTH = 80
"""The most code points of a title or a task."""
MAX_TABLE_TITLE_LENGTH = 50
"""The most code points of a title in the table, so that the table is no wider than a comment."""
MAX_WORKFLOW_NAME_LENGTH = 30
"""The most code points of a workflow's name."""
MAX_NAMES_PER_ROW = 3
"""The most blockers, failed workflows or items of one piece that a row names."""
MAX_MENTIONS = 10
"""The most unconfirmed mentions that are listed."""
MAX_GRAPH_NODES = 16
"""The most nodes in the dependency graph, so that it is no higher than a screen or two."""
MAX_CYCLE_ITEMS = 6
"""The most items of a cycle that are named."""
PROGRESS_BAR_WIDTH = 12
MAX_LENGTH = 64_000
"""Where an opening and the lists together have more code points, the lists are left out."""

ROLL_UP_OPENINGS = Registry[Callable[[IssueId, Audience], str]]()
"""The functions that return what a roll-up shows above its progress, or nothing."""


def render_roll_up(
    item: IssueId, audience: Audience, last_write: WrittenAspect | None = None, draft: str | None = None
) -> str | None:
    """Render the roll-up comment of ``item``, or return ``None`` if there is nothing to show.

    It has the date of ``last_write``, or else today's. ``draft`` replaces its last line.
    """
    data = RollupData(item, audience)
    if data.is_empty:
        return draft
    texts = TEXTS[audience.language]
    changed_at = last_write.at if last_write else audience.now or audience.state.recorded_at
    heading = _render_heading(data, audience, changed_at)
    beside_count = sum(not task.ticked for task in data.progress.uncounted_tasks) if data.count.total else 0
    bar_note = texts.tasks_beside_total(count=beside_count) if beside_count else ""
    parts = (
        heading,
        *render_revert_notices(item, audience, audience.language),
        _render_master_status(item, audience, texts),
        _render_suggestions_reminder(data, audience, texts),
        _render_items_with_notes(texts.in_progress(), data.in_progress, data, audience, texts),
        _render_blocked_table(data, audience, texts),
        _render_items_with_notes(texts.on_hold(), data.on_hold, data, audience, texts),
        _render_failing_workflows(data, audience, texts),
        _render_cycles(data, audience, texts),
        _render_ready_items(data, audience, texts),
        _render_unfiled_tasks(data, audience, texts),
        bar_note,
        texts.settle_gaps() if data.has_open_gap else "",
        render_suggestions(item, audience),
        *_render_collapsed_lists(data, audience, texts),
        _render_mentions(data, audience, texts),
        *(
            texts.crowded(relation=relation.value, most=MAX_RELATIONS_PER_ISSUE[relation], count=count)
            for relation, count in data.crowded.items()
        ),
        _render_dependency_graph(data, audience, texts),
        f"---\n\n{draft}" if draft else f"<sub>{texts.foot()}</sub>",
    )
    openings = [f"{opening}\n\n---" for render in ROLL_UP_OPENINGS.rows if (opening := render(item, audience))]
    is_too_long = openings and sum(map(len, (*openings, *parts))) > MAX_LENGTH
    return "\n\n".join(filter(None, (*openings, *((parts[0], parts[-1]) if is_too_long else parts))))


def _render_collapsed_lists(data: RollupData, audience: Audience, texts: TemplateMacros) -> tuple[str, ...]:
    """Render the lists that need no attention: what is done, not counted, dropped or only related."""
    ticked = audience.get_entry_texts(data.item, [task for task in data.progress.counted_tasks if task.ticked])
    ticked_uncounted = audience.get_entry_texts(data.item, data.progress.ticked_uncounted_tasks)
    done = data.count.done
    dropped = data.count.dropped
    pulls = data.count.uncounted_pulls
    return (
        _render_collapsed_section(
            texts.done(count=done),
            chain(_render_done_rows(data, audience, texts), _render_task_rows(ticked, texts)),
            done,
            texts,
        ),
        _render_collapsed_section(
            texts.ticked(count=len(ticked_uncounted)),
            _render_task_rows(ticked_uncounted, texts),
            len(ticked_uncounted),
            texts,
        ),
        _render_collapsed_section(
            texts.uncounted_pulls(count=len(pulls)),
            (
                f"- {_render_item(pull, audience)}{_render_state(pull, audience)}{_render_origin(pull, data, texts)}"
                for pull in pulls
            ),
            len(pulls),
            texts,
        ),
        _render_collapsed_section(texts.dropped(count=dropped), _render_dropped_rows(data, audience), dropped, texts),
        _render_collapsed_section(
            texts.related(count=len(data.related)),
            _render_related_rows(data, audience, texts),
            len(data.related),
            texts,
        ),
    )


def _render_heading(data: RollupData, audience: Audience, changed_at: Instant) -> str:
    """Render the top of the roll-up: the plan's name, the progress bar, the parts of its total, and what is apart."""
    texts = TEXTS[audience.language]
    count = data.count
    remainder = texts.states(
        **count_open_parts(data.places, audience.work),
        criteria=len(data.progress.criteria),
        criteria_met=data.progress.ticked_criteria_count,
    )
    apart = texts.not_in_total(**count_work_apart(data.places, count))
    filled = count_filled_cells(PROGRESS_BAR_WIDTH, done=count.done, total=count.total, also_open=count.also_open)
    headline = texts.head(
        name=audience.render_item_link(data.item),
        bar="█" * filled + "░" * (PROGRESS_BAR_WIDTH - filled),
        done=count.done,
        total=count.total,
        remainder=remainder,
        suggestions=data.waiting_suggestions,
        changed=format_day(changed_at).replace("-", "\u2011"),  # no line breaks there
    )
    return f"{headline}\n\n{apart}" if apart else headline


def _render_master_status(item: IssueId, audience: Audience, texts: TemplateMacros) -> str:
    """Render the status of the master issue itself: that it can be closed, what keeps it open, or what blocks it."""
    work = audience.work
    if is_plan_open_with_all_work_done(item, work):
        entries = list_entries_keeping_plan_open(item, work)
        if not entries:
            return "" if list_model_links(item, work) else texts.closable()
        rows = (
            texts.loose_end(
                words=truncate_line(words, MAX_TITLE_LENGTH),
                unresolved=entry.unresolved,
                criterion=entry.ticked is False,
            )
            for entry, words in zip(entries, audience.get_entry_texts(item, entries), strict=True)
        )
        return _render_titled_list(texts.loose_ends(), rows, len(entries), texts)
    reasons = [
        reason for reason in work.explain_status(item).reasons if STATUS_BY_REASON[reason.why] is WorkStatus.BLOCKED
    ]
    if reasons:
        return texts.blocked(reasons=render_reasons(reasons, audience.render_item_link, audience.language))
    return ""


def _render_suggestions_reminder(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    """Render what stands beside the news that all work is done, while suggestions wait."""
    if data.waiting_suggestions and is_plan_open_with_all_work_done(data.item, audience.work):
        return texts.check_suggestions(count=data.waiting_suggestions)
    return ""


def _render_blocked_table(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    table_header = f"{texts.waits_head()}\n|---|---|---|"
    return _render_rows_with_overflow(
        (_render_blocked_row(blocked_item, data, audience, texts) for blocked_item in data.waits),
        len(data.waits),
        texts,
        table_header,
    )


def _render_blocked_row(blocked_item: BlockedItem, data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    names = [
        texts.blocker(name=audience.render_item_link(blocker), dropped=is_dropped(blocker, audience.state))
        for blocker in blocked_item.blockers[:MAX_NAMES_PER_ROW]
    ]
    causes = texts.some(names=Markdown(", ").join(names), more=len(blocked_item.blockers) - len(names))
    item = _render_item(blocked_item.item, audience, MAX_TABLE_TITLE_LENGTH) + _render_notes(
        blocked_item.item, audience, texts
    )
    item += _render_origin(blocked_item.item, data, texts)
    return f"| {item} | {causes or '?'} | {format_day(blocked_item.since)} |"


def _render_failing_workflows(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    def render_rows() -> Iterator[str]:
        for item, runs in data.failing.items():
            names = Markdown(", ").join(
                _render_workflow_link(run, item.repo, audience) for run in runs[:MAX_NAMES_PER_ROW]
            )
            more = max(0, len(runs) - MAX_NAMES_PER_ROW)
            location = (
                _render_item(item, audience, MAX_TABLE_TITLE_LENGTH)
                if item.number
                else texts.failing_branches(
                    repo=audience.render_repo_name(item.repo),
                    has_base=any(run.branch for run in runs),
                    has_default=not all(run.branch for run in runs),
                )
            )
            yield f"- {location} · {texts.some(names=names, more=more)}"

    if not data.failing:
        return ""
    shown_rows = take_rows_that_fit(islice(render_rows(), MAX_VISIBLE_ROWS), MAX_COLLAPSED_LENGTH)
    left_out = len(data.failing) - len(shown_rows)
    body = "\n".join((f"{texts.failing()}\n", *shown_rows))
    return f"{body}\n\n{texts.more(count=left_out)}" if left_out else body


def _render_workflow_link(run: RunSnapshot, repo: RepoId, audience: Audience) -> Markdown:
    """Render the name of the workflow, with a link to the workflow run."""
    words = audience.words(run.name) if run.name else None
    name = TEXTS[audience.language].workflow(name=truncate_line((words or "").strip(), MAX_WORKFLOW_NAME_LENGTH))
    if audience.where is not None:
        repo_name = audience.state.repositories[repo].snapshot.name
        name = Markdown(f"[{name}]({audience.pages}/{repo_name}/{run.page_path})")
    reason = explain_unstarted_run(run, audience.words)
    return name if reason is None else TEXTS[audience.language].never_started(workflow=name, reason=reason)


def _render_cycles(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    """Render the cycles of dependencies and of parts among the items that the roll-up shows.

    Only these items count, since whatever changes them changes the roll-up too.
    """
    shown_items = {data.item, *data.open, *data.related}
    work = audience.work

    def render_path(path: ItemPath) -> str:
        names = Markdown(" → ").join(map(audience.render_item_link, path[:MAX_CYCLE_ITEMS]))
        return texts.some(names=names, more=max(0, len(path) - MAX_CYCLE_ITEMS))

    paths = [
        path
        for successors in (lambda item: (blocker.item for blocker in work.find_blockers(item)), work.find_parents)
        for path in find_cycles(shown_items, partial(_list_successors_within, successors, shown_items))
    ]
    rows = (f"- {render_path(path)}" for path in paths)
    return f"{texts.circles()}\n\n{_render_rows_with_overflow(rows, len(paths), texts)}" if paths else ""


def _list_successors_within(
    successors: SuccessorFunction, allowed_items: Collection[IssueId], item: IssueId
) -> Iterator[IssueId]:
    """Return the successors of ``item`` that are among ``allowed_items``, in sorted order."""
    return (successor for successor in sorted(successors(item)) if successor in allowed_items)


def _render_items_with_notes(
    title: str, items: Sequence[IssueId], data: RollupData, audience: Audience, texts: TemplateMacros
) -> str:
    rows = (
        f"- {_render_item(item, audience)}{_render_notes(item, audience, texts)}{_render_origin(item, data, texts)}"
        for item in items
    )
    return _render_titled_list(title, rows, len(items), texts)


def _render_notes(item: IssueId, audience: Audience, texts: TemplateMacros) -> Markdown:
    """Render the end of an item's row: the progress of an inner plan, and the reasons that the row does not
    show yet.
    """
    work = audience.work
    notes = list[Markdown]()
    if work.find_child_work_items(item) or item in work.masters:
        inner = count_plan(item, work)
        also_open = render_also_open(inner.also_open, audience.language)
        notes += [texts.inner(done=inner.done, total=inner.total) + also_open] if inner.total else []
    for reason in work.explain_status(item).reasons:
        if reason.taken is not None:
            notes += (
                render_who_took_issue(reason.taken, audience.language),
                *map(audience.render_item_link, reason.items),
            )
        elif reason.why is ReasonKind.OPEN_PULL:
            notes.append(render_status(WorkStatus.IN_REVIEW, audience.language))
        elif reason.why is ReasonKind.ORDER and reason.plan:
            notes.append(texts.by_order(plan=audience.render_item_link(reason.plan)))
        elif reason.why not in (ReasonKind.WAITS, ReasonKind.WAITS_FOR_DROPPED, ReasonKind.OPEN_PARTS):
            notes.append(render_reason(reason, audience.render_item_link, audience.language))
    return Markdown("").join(Markdown(" · ") + note for note in notes)


def _render_origin(item: IssueId, data: RollupData, texts: TemplateMacros) -> Markdown:
    """Render the end of a row that says that ``item`` is outside the plan, or that only a model has linked it."""
    if data.places.get(item) is Place.OUTSIDE:
        return Markdown(" · ") + texts.outside()
    return Markdown(" · ") + texts.linked_by_model() if item in data.model_links else Markdown()


def _render_ready_items(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    def render_rows() -> Iterator[str]:
        for item in data.ready:
            awaited = texts.awaited(count=data.awaited[item])
            origin = _render_origin(item, data, texts)
            yield f"- {_render_item(item, audience)}{' · ' if awaited else ''}{awaited}{origin}"

    return _render_titled_list(texts.ready(), render_rows(), len(data.ready), texts)


def _render_done_rows(data: RollupData, audience: Audience, texts: TemplateMacros) -> Iterator[str]:
    for items in data.list_ended_pieces(WorkStatus.DONE):
        last = max(items, key=audience.get_state_change_time)
        merged = audience.get_item_state(last) is ItemState.MERGED
        ended_at = audience.get_state_change_time(last)
        yield (
            f"- {_render_piece(items, audience, texts)} · "
            f"{texts.ended(merged=merged, at=format_day(ended_at) if ended_at else '')}"
            f"{_render_origin(last, data, texts)}"
        )


def _render_dropped_rows(data: RollupData, audience: Audience) -> Iterator[str]:
    for items in data.list_ended_pieces(WorkStatus.DROPPED):
        reasons = audience.work.explain_status(items[0]).reasons
        explanation = render_reasons(reasons, audience.render_item_link, audience.language)
        yield f"- {_render_piece(items, audience, TEXTS[audience.language])} · {explanation}"


def _render_piece(items: Sequence[IssueId], audience: Audience, texts: TemplateMacros) -> str:
    """Render the items of one piece of work: the first with its title, and a few more by name."""
    names = [_render_item(items[0], audience), *map(audience.render_item_link, items[1:MAX_NAMES_PER_ROW])]
    return texts.some(names=Markdown(", ").join(names), more=len(items) - len(names))


def _render_unfiled_tasks(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    """Render the open tasks that have no issue.

    Once all work is done, those without a checkbox stand among what to check before closing instead.
    """
    goals = {} if is_plan_open_with_all_work_done(data.item, audience.work) else data.open_goals
    tasks_by_plan = {plan: [*tasks, *goals.get(plan, ())] for plan, tasks in data.open_tasks.items()}

    def render_rows() -> Iterator[str]:
        for plan, tasks in tasks_by_plan.items():
            inner_plan = "" if plan == data.item else f" · {audience.render_item_link(plan)}"
            for task, words in zip(tasks, audience.get_entry_texts(plan, tasks), strict=True):
                if task in goals.get(plan, ()):
                    render_task = texts.plain_task
                else:
                    render_task = texts.not_found if task.unresolved else texts.gap if task.gap_of else texts.task
                yield f"- {render_task(words=truncate_line(words, MAX_TITLE_LENGTH))}{inner_plan}"

    return _render_titled_list(texts.tasks(), render_rows(), sum(map(len, tasks_by_plan.values())), texts)


def _render_task_rows(tasks: Iterable[str], texts: TemplateMacros) -> Iterator[str]:
    return (f"- {texts.task(words=truncate_line(words, MAX_TITLE_LENGTH))}" for words in tasks)


def _render_related_rows(data: RollupData, audience: Audience, texts: TemplateMacros) -> Iterator[str]:
    for related_item, link in sorted(data.related.items(), key=lambda pair: (pair[1].relation, pair[0])):
        suffix = _render_state(related_item, audience)
        title = truncate_line((audience.get_title_text(related_item) or "").strip(), MAX_TITLE_LENGTH)
        yield f"- {texts.item(name=render_link_phrase(data.item, link, audience), title=title)}{suffix}"


def _render_state(item: IssueId, audience: Audience) -> str:
    """Render the end of a row that says whether ``item`` is open, closed or merged."""
    item_state = audience.get_item_state(item)
    return f" · {CORE[audience.language].state(value=item_state.value)}" if item_state else ""


def _render_mentions(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    """Render the items of unconfirmed links by name only, so as not to repeat the words of outsiders."""
    if not data.mentions:
        return ""
    names = Markdown(", ").join(map(audience.render_item_link, data.mentions[:MAX_MENTIONS]))
    return texts.mentions(
        names=texts.some(names=names, more=max(0, len(data.mentions) - MAX_MENTIONS)),
        first=str(audience.render_short_name(data.mentions[0])),
    )


def _render_dependency_graph(data: RollupData, audience: Audience, texts: TemplateMacros) -> str:
    """Render a collapsed Mermaid graph of the blocked items and their blockers, with as many of them as fit."""
    nodes: dict[IssueId, None] = {}
    drawn_count = 0
    for blocked_item in data.waits:
        extended_nodes = {**nodes, blocked_item.item: None, **dict.fromkeys(blocked_item.blockers[:MAX_NAMES_PER_ROW])}
        if len(extended_nodes) > MAX_GRAPH_NODES:
            break
        nodes = extended_nodes
        drawn_count = drawn_count + 1
    if not nodes:
        return ""
    edges = ((item, dependency.item) for item in nodes for dependency in audience.work.find_blockers(item))
    links = [Link(item, Relation.DEPENDS_ON, blocker) for item, blocker in edges]
    block = mermaid.render_item_flowchart([*nodes], links, audience)
    left_out = len(data.waits) - drawn_count
    more_waits = f"\n\n{texts.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{texts.graph()}</summary>\n\n{block}{more_waits}\n\n</details>"


def _render_item(item: IssueId, audience: Audience, max_title_length: int = MAX_TITLE_LENGTH) -> Markdown:
    """Render the name of ``item`` with its title. The title is missing once it is erased."""
    title = truncate_line((audience.get_title_text(item) or "").strip(), max_title_length)
    return TEXTS[audience.language].item(name=audience.render_item_link(item), title=title)


def _render_titled_list(title: str, rows: Iterator[str], count: int, texts: TemplateMacros) -> str:
    """Render ``title`` above a list of ``count`` rows, or nothing if there are no rows."""
    return f"{title}\n\n{_render_rows_with_overflow(rows, count, texts)}" if count else ""


def _render_rows_with_overflow(rows: Iterator[str], count: int, texts: TemplateMacros, table_header: str = "") -> str:
    """Render the first of the ``count`` rows, and the others in a collapsed section below them."""
    visible_rows = [*islice(rows, MAX_VISIBLE_ROWS)]
    if not visible_rows:
        return ""
    remaining_count = count - len(visible_rows)
    collapsed = _render_collapsed_section(texts.more(count=remaining_count), rows, remaining_count, texts, table_header)
    return "\n".join(filter(None, (table_header, *visible_rows))) + (f"\n\n{collapsed}" if collapsed else "")


def _render_collapsed_section(
    title: str, rows: Iterable[str], count: int, texts: TemplateMacros, table_header: str = ""
) -> str:
    """Render as many of the ``count`` rows as fit in a ``<details>`` element, and say how many were left out."""
    if not count:
        return ""
    shown_rows = take_rows_that_fit(rows, MAX_COLLAPSED_LENGTH)
    body = "\n".join(filter(None, (table_header, *shown_rows)))
    left_out = count - len(shown_rows)
    more = f"\n\n{texts.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{title}</summary>\n\n{body}{more}\n\n</details>"
