"""Defines the command ``/ecos plan``, which shows in which order interdependent open pull requests can merge."""

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.checks.rendering import MAX_NAMES_PER_SENTENCE, TEXTS, describe_dependency_state, find_head_commit
from bot.features.merging.selection import preview_merge
from bot.features.merging.texts import explain_merging_alone
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker, resolve_command_item
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.merge_ordering import MergeStep, is_pull
from bot.orchestrator.say.wording import truncate_list
from bot.record.kind import kind
from bot.record.message import Message, MistakeNoted
from bot.state.cycles import ItemPath
from bot.text.mentions import ItemMention
from bot.text.templates import Markdown
from bot.vocabulary import IssueId, Permission

SHORT_SHA_LENGTH = 7
"""The number of leading digits of a commit's hash that are shown."""


@dataclass(frozen=True, slots=True)
class Plan(Command):
    """The command ``/ecos plan``, which shows the merge order for an item."""

    target: ItemMention | None = None
    """The item whose merge order is shown, or ``None`` for the thread's item."""


@kind("plan-shown")
class PlanShown(Message):
    """The reply that shows the merge order for ``item``."""

    item: IssueId


PLAN_COMMAND_SPEC = CommandSpec(
    value=Plan,
    group=CommandGroup.CHECKS,
    permission=Permission.READ,
    acting=False,
    slots=(ArgumentSlot.TARGET,),
    build=lambda filled: Plan(filled.target),
    words=lambda command: format_item_argument(command.target),
    usage="/ecos plan [<item>]",
    examples=("/ecos plan", "/ecos plan acme/api#29"),
)


def _handle_plan(command: Plan, speaker: Speaker, situation: Situation) -> CommandAnswer:
    target = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    return CommandAnswer(target if isinstance(target, MistakeNoted) else PlanShown(target))


PLAN_COMMAND_HANDLER = CommandHandler(Plan, _handle_plan)


def _render_merge_order(message: PlanShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    preview = preview_merge(message.item, audience)
    order = preview.order
    name = audience.render_item_link(message.item)
    if not (order.free or order.stopped):
        return str(say.plan_empty(name=name))
    free_lines = [
        f"{position}. {_render_merge_step(step, audience, free=True)}" for position, step in enumerate(order.free, 1)
    ]
    stopped_lines = []
    for step in order.stopped:
        why = preview.alone.get(step.item)
        remark = f" · {explain_merging_alone(step.item, why, audience, audience.language)}" if why else ""
        stopped_lines.append(f"- {_render_merge_step(step, audience)}{remark}")
    parts = (
        say.plan_head(name=name) if free_lines else "",
        "\n".join(truncate_list(free_lines, audience)),
        say.plan_stops(name=name, any=bool(free_lines)) if stopped_lines else "",
        "\n".join(truncate_list(stopped_lines, audience)),
        *(say.circle(names=_render_cycle_path(path, audience)) for path in order.circles),
        *(_render_partly_merged_cycle(path, audience) for path in order.halves),
        say.plan_foot() if audience.where is None else "",
    )
    return "\n\n".join(str(part) for part in parts if part)


def _render_merge_step(step: MergeStep, audience: Audience, *, free: bool = False) -> str:
    """Render one pull request of the merge order, with its head commit and what it waits for."""
    say = TEXTS[audience.language]
    waits = (
        say.plan_wait(
            name=audience.render_item_link(dependency.item),
            pull=is_pull(dependency.item, audience),
            state=describe_dependency_state(dependency, audience),
            free=free,
        )
        for dependency in step.waits[:MAX_NAMES_PER_SENTENCE]
    )
    return str(
        say.plan_row(
            name=audience.render_item_link(step.item),
            title=audience.render_title(step.item),
            commit=find_head_commit(step.item, audience.state)[:SHORT_SHA_LENGTH],
            waits=Markdown(", ").join(waits),
            more=max(0, len(step.waits) - MAX_NAMES_PER_SENTENCE),
            unread=say.misread(count=step.unread) if step.unread else "",
        )
    )


def _render_cycle_path(path: ItemPath, audience: Audience) -> Markdown:
    ellipsis_suffix = [Markdown("…")] if len(path) > MAX_NAMES_PER_SENTENCE else []
    return Markdown(" → ").join([*map(audience.render_item_link, path[:MAX_NAMES_PER_SENTENCE]), *ellipsis_suffix])


def _render_partly_merged_cycle(path: ItemPath, audience: Audience) -> Markdown:
    """Render the items of a partly merged cycle that are still open, in merge order.

    That is the reverse of ``path``, on which each item needs the next one.
    """
    open_members = [member for member in reversed(path) if audience.is_open(member)]
    names = Markdown(", ").join(map(audience.render_item_link, open_members[:MAX_NAMES_PER_SENTENCE]))
    return TEXTS[audience.language].plan_half(
        names=_render_cycle_path(path, audience), left=names, more=max(0, len(open_members) - MAX_NAMES_PER_SENTENCE)
    )


PLAN_MESSAGE_RENDERER = MessageRenderer(PlanShown, _render_merge_order)
