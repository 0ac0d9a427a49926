"""Describes the status of plans over a period as JSON and the dashboard have it. Pure."""

from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, Language
from bot.features.oversight.awareness.next_step.wording import FormatCommand, StepDescription, describe_step
from bot.features.oversight.awareness.period.status import PeriodStatus, PlanStatus
from bot.features.oversight.awareness.period.texts import render_obstacles
from bot.orchestrator.say.audience import Audience
from bot.text.markdown.strip import strip_markdown
from bot.work.reasons import WorkStatus


class ItemRow(Record, kw_only=True):
    """A plan, or an item of its work."""

    name: str
    repository: str
    number: int
    title: str
    url: str
    status: WorkStatus
    linked_by_model: bool


class StuckRow(Record, kw_only=True):
    """An item that is blocked or on hold."""

    item: ItemRow
    reason: str
    blockers: tuple[ItemRow, ...]


class PlanDescription(Record, kw_only=True):
    """The status of one plan. :class:`PlanStatus` explains the lists."""

    plan: ItemRow
    done: int
    total: int
    also_open: int
    can_be_closed: bool
    inner_plans: tuple[ItemRow, ...]
    finished: tuple[ItemRow, ...]
    new: tuple[ItemRow, ...]
    blocked: tuple[StuckRow, ...]
    on_hold: tuple[StuckRow, ...]
    in_progress: tuple[ItemRow, ...]
    next_step: StepDescription | None
    ready: tuple[ItemRow, ...]
    tasks: tuple[str, ...]
    suggestions: int
    """The number of suggestions that wait."""


class PeriodDescription(Record, kw_only=True):
    """The status of several plans, from ``since`` until now."""

    since: Instant
    plans: tuple[PlanDescription, ...]
    quiet: tuple[PlanDescription, ...]


def describe_period_status(
    period: PeriodStatus, audience: Audience, language: Language, format_command: FormatCommand | None = None
) -> PeriodDescription:
    return PeriodDescription(
        since=period.since,
        plans=tuple(_describe_plan(status, audience, language, format_command) for status in period.plans),
        quiet=tuple(_describe_plan(status, audience, language, format_command) for status in period.quiet),
    )


def _describe_plan(
    status: PlanStatus, audience: Audience, language: Language, format_command: FormatCommand | None
) -> PlanDescription:
    def describe_item(item: IssueId) -> ItemRow:
        repository = audience.state.repositories[item.repo].snapshot.name
        return ItemRow(
            name=f"{repository.name}#{item.number}",
            repository=str(repository),
            number=item.number,
            title=audience.get_title_text(item) or "",
            url=audience.format_item_url(item),
            status=audience.work.get_status(item),
            linked_by_model=item in status.model_links,
        )

    def describe_items(items: Iterable[IssueId]) -> tuple[ItemRow, ...]:
        return tuple(map(describe_item, items))

    def describe_stuck_item(item: IssueId) -> StuckRow:
        return StuckRow(
            item=describe_item(item),
            reason=strip_markdown(render_obstacles(item, audience, language), keeps_backticks=True),
            blockers=describe_items(blocker.item for blocker in audience.work.find_blockers(item)),
        )

    return PlanDescription(
        plan=describe_item(status.plan),
        done=status.count.done,
        total=status.count.total,
        also_open=status.count.also_open,
        can_be_closed=status.can_be_closed,
        inner_plans=describe_items(status.inner_plans),
        finished=describe_items(status.finished),
        new=describe_items(status.new),
        blocked=tuple(map(describe_stuck_item, status.blocked)),
        on_hold=tuple(map(describe_stuck_item, status.on_hold)),
        in_progress=describe_items(status.in_progress),
        next_step=describe_step(status.step, audience, language, format_command) if status.step else None,
        ready=describe_items(status.ready),
        tasks=status.tasks,
        suggestions=status.suggestion_count,
    )
