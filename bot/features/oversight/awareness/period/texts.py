"""Words the status of plans over a period, for the terminal and the weekly digest. Pure."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from bot.basics.vocabulary import DAY, IssueId, Language
from bot.features.oversight.awareness.next_step.wording import FormatCommand, render_step
from bot.features.oversight.awareness.period.status import PeriodStatus, PlanStatus, list_obstacles
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import MAX_LIST_CHARS, format_day, format_minute, take_rows_that_fit
from bot.text.advice import indent_commands
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates
from bot.work.reasons import ReasonKind
from bot.work.texts import render_also_open, render_reasons, render_status

TEXTS = MessageTemplates(__file__)
MAX_ROWS = 5
"""The most rows of one list in a shortened status."""
MAX_READY_ROWS = 3
"""The most ready items that a text names as next. ``ecos ready`` has the others."""
MAX_NAMED_PLANS = 10
"""The most plans that one line of a shortened status names."""


def render_period_status(
    period: PeriodStatus, audience: Audience, *, is_short: bool, format_command: FormatCommand | None = None
) -> str:
    """Render ``period`` as Markdown. If it ``is_short``, long lists end with a count. A thread gets what fits."""
    texts = TEXTS[audience.language]
    heading = texts.heading(
        since=format_minute(period.since) if period.since % DAY else format_day(period.since),
        finished=len({piece for status in period.plans for piece in status.finished_pieces}),
        new=len({item for status in period.plans for item in status.new}),
        blocked=len({item for status in period.plans for item in status.blocked}),
        in_thread=audience.where is not None,
    )
    rendered = ("\n".join(_render_plan(status, audience, is_short, format_command)) for status in period.plans)
    paragraphs = take_rows_that_fit(rendered, MAX_LIST_CHARS) if audience.where else [*rendered]
    if omitted_count := len(period.plans) - len(paragraphs):
        paragraphs.append(texts.more_plans(count=omitted_count, since=format_day(period.since)))
    if period.quiet:
        quiet_line = texts.quiet(
            count=len(period.quiet),
            names=_join_names([status.plan for status in period.quiet], audience, is_short),
            suggestions=sum(status.suggestion_count for status in period.quiet),
        )
        paragraphs.append(quiet_line)
    return "\n\n".join((heading, *(paragraphs or [texts.no_plans()])))


def render_obstacles(item: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say why ``item`` is blocked or on hold, with the titles of what it waits for."""
    reasons = list_obstacles(item, audience.work)
    name = partial(_render_name_and_title, audience=audience)
    return render_reasons(reasons, name, language, audience.words, in_thread=False, advises=False)


def _render_plan(
    status: PlanStatus, audience: Audience, is_short: bool, format_command: FormatCommand | None
) -> Iterator[str]:
    language = audience.language
    texts = TEXTS[language]
    plan = status.plan
    end = audience.work.get_final_status(plan)

    def render_item(item: IssueId) -> Markdown:
        return texts.item(name=_render_name_and_title(item, audience), is_by_model=item in status.model_links)

    def render_piece(items: Sequence[IssueId]) -> Markdown:
        return Markdown(", ").join(map(render_item, items))

    def render_stuck_item(item: IssueId) -> Markdown:
        name = texts.this_plan() if item == plan else render_item(item)
        return texts.stuck(name=name, reasons=render_obstacles(item, audience, language))

    def render_started_item(item: IssueId) -> Markdown:
        reasons = audience.work.explain_status(item).reasons
        merged = [reason for reason in reasons if reason.why is ReasonKind.IMPLEMENTATION_MERGED]
        if not merged:
            return render_item(item)
        words = render_reasons(merged, audience.render_item_link, language, in_thread=False, advises=False)
        return texts.stuck(name=render_item(item), reasons=words)

    def render_list[Row](label: Markdown, rows: Sequence[Row], render_row: Callable[[Row], str]) -> Iterator[str]:
        shown = rows[:MAX_ROWS] if is_short else rows
        if len(rows) == 1:
            yield f"- {label} {render_row(rows[0])}"
        elif rows:
            yield f"- {label}"
            yield from (f"  - {render_row(row)}" for row in shown)
        if len(shown) < len(rows):
            yield f"  - {texts.more(count=len(rows) - len(shown))}"

    yield texts.plan(
        name=_render_name_and_title(plan, audience),
        end=render_status(end, language) if end else "",
        done=status.count.done,
        total=status.count.total,
        also_open=render_also_open(status.count.also_open, language),
        can_be_closed=status.can_be_closed,
        in_thread=audience.where is not None,
    )
    if status.inner_plans:
        yield f"- {texts.inner_plans(names=_join_names(status.inner_plans, audience, is_short))}"
    yield from render_list(texts.finished(), status.finished_pieces, render_piece)
    yield from render_list(texts.finished_parts(), status.finished_parts, render_item)
    yield from render_list(texts.merged_for_open_issues(), status.merged_for_open_issues, render_item)
    yield from render_list(texts.new(), status.new, render_item)
    yield from render_list(texts.blocked(), status.blocked, render_stuck_item)
    yield from render_list(texts.on_hold(), status.on_hold, render_stuck_item)
    yield from render_list(texts.in_progress(), status.in_progress, render_started_item)
    if status.step and (step := render_step(status.step, audience, language, format_command)):
        yield f"- {indent_commands(step)}"
    yield from render_list(texts.ready(), status.ready[:MAX_READY_ROWS], render_item)
    yield from render_list(texts.tasks(), status.tasks, quote_as_code)
    if status.suggestion_count:
        yield f"- {texts.waiting_suggestions(count=status.suggestion_count)}"


def _render_name_and_title(item: IssueId, audience: Audience) -> Markdown:
    return audience.render_item_link(item) + audience.render_title(item)


def _join_names(plans: Sequence[IssueId], audience: Audience, is_short: bool) -> Markdown:
    shown = plans[:MAX_NAMED_PLANS] if is_short else plans
    names = Markdown(", ").join(map(audience.render_item_link, shown))
    return TEXTS[audience.language].some(names=names, count=len(plans) - len(shown))
