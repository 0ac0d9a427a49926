"""The command ``/ecos plan``: in which order the open pull requests that depend on each other can merge."""

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.row import CommandGroup, CommandSpec
from bot.features.checks.verdict import NAMES, TEXTS, find_head, state_words
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    Speaker,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.plan_order import MergeStep, compute_merge_order_around, is_pull
from bot.orchestrator.say.wording import truncate_list
from bot.record.kind import kind
from bot.record.message import Message, MistakeNoted
from bot.state.cycles import ItemPath
from bot.text.mentions import Mention
from bot.text.templates import Markdown
from bot.vocabulary import IssueId, Permission

SHORT = 7
"""Digits of a commit that are shown."""


@dataclass(frozen=True, slots=True)
class Plan(Command):
    """Show the order for ``target`` (None: the thread's item)."""

    target: Mention | None = None


@kind("plan-shown")
class PlanShown(Message):
    item: IssueId


PLAN = CommandSpec(
    value=Plan,
    group=CommandGroup.CHECKS,
    permission=Permission.READ,
    acting=False,
    slots=(ArgumentSlot.TARGET,),
    build=lambda filled: Plan(filled.target),
    words=lambda command: format_item_argument(command.target),
    usage="/ecos plan [<item>]",
    examples=("/ecos plan", "/ecos plan WAZAA#29"),
)


def _plan(command: Plan, speaker: Speaker, situation: Situation) -> CommandAnswer:
    found = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    return CommandAnswer(found if isinstance(found, MistakeNoted) else PlanShown(found))


PLAN_MEANING = CommandHandler(Plan, _plan)


def _shown(message: PlanShown, audience: Audience) -> str:
    say = TEXTS[audience.language]
    found = compute_merge_order_around(message.item, audience)
    name = audience.render_item_link(message.item)
    if not (found.free or found.stopped):
        return str(say.plan_empty(name=name))
    free = [f"{nth}. {_step(step, audience, free=True)}" for nth, step in enumerate(found.free, 1)]
    stopped = [f"- {_step(step, audience)}" for step in found.stopped]
    parts = (
        say.plan_head(name=name) if free else "",
        "\n".join(truncate_list(free, audience)),
        say.plan_stops(name=name, any=bool(free)) if stopped else "",
        "\n".join(truncate_list(stopped, audience)),
        *(say.circle(names=_path(path, audience)) for path in found.circles),
        *(_half(path, audience) for path in found.halves),
        say.plan_foot() if audience.where is None else "",
    )
    return "\n\n".join(str(part) for part in parts if part)


def _step(step: MergeStep, audience: Audience, *, free: bool = False) -> str:
    say = TEXTS[audience.language]
    waits = (
        say.plan_wait(
            name=audience.render_item_link(one.item),
            pull=is_pull(one.item, audience),
            state=state_words(one, audience),
            free=free,
        )
        for one in step.waits[:NAMES]
    )
    return str(
        say.plan_row(
            name=audience.render_item_link(step.item),
            title=audience.render_title(step.item),
            commit=find_head(step.item, audience.state)[:SHORT],
            waits=Markdown(", ").join(waits),
            more=max(0, len(step.waits) - NAMES),
            unread=say.misread(count=step.unread) if step.unread else "",
        )
    )


def _path(path: ItemPath, audience: Audience) -> Markdown:
    more = [Markdown("…")] if len(path) > NAMES else []
    return Markdown(" → ").join([*map(audience.render_item_link, path[:NAMES]), *more])


def _half(path: ItemPath, audience: Audience) -> Markdown:
    """The open rest of a partly merged cycle, in merge order: each item needs the next one on the path."""
    left = [one for one in reversed(path) if audience.is_open(one)]
    names = Markdown(", ").join(map(audience.render_item_link, left[:NAMES]))
    return TEXTS[audience.language].plan_half(
        names=_path(path, audience), left=names, more=max(0, len(left) - NAMES)
    )


PLAN_WORDING = MessageRenderer(PlanShown, _shown)
