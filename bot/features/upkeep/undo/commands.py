"""Defines the command ``/ecos undo``, and its replies for when nothing was undone."""

from collections import Counter
from collections.abc import Iterator
from operator import attrgetter
from typing import ClassVar

from bot.basics.vocabulary import DAY, IssueId, Permission
from bot.commands.arguments import ArgumentSlot, ParsedArguments
from bot.commands.canonical import format_item_argument, format_source_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    Speaker,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.undoable_acts import UNDO_HANDLERS, UndoableAct, UndoHandler
from bot.orchestrator.say.wording import render_link_sentence, render_unlink_command, truncate_list
from bot.record.inbound import RepositorySnapshot
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.mentions import ItemMention
from bot.text.templates import Markdown, MessageTemplates


@kind("nothing-undone")
class NothingUndone(Message):
    """The reply to an ``/ecos undo`` that found no act to revert."""

    failed: ClassVar[bool] = True

    item: IssueId
    late: UndoableAct | None = None
    """The act that the command meant, if that act is too old to undo."""
    others: tuple[UndoableAct, ...] = ()
    """The acts at ``item`` that can be undone instead."""

    def render(self, audience: Audience) -> str:
        texts = TEXTS[audience.language]
        if self.late is not None:
            link = self.late.link
            return texts.late(by_hand=render_unlink_command(link, audience) if link else "", what=self.late.what)
        if self.others:
            rows = [*_render_undo_choices(self.others, self.item, audience)]
            return texts.others(rows=[*map(Markdown, truncate_list(rows, audience))])
        return texts.nothing()


TEXTS = MessageTemplates(__file__)


def _render_undo_choices(acts: tuple[UndoableAct, ...], item: IssueId, audience: Audience) -> Iterator[Markdown]:
    """Yield, for each of ``acts``, the command that undoes it and the link that it concerns.

    The command names the other item only if several acts have the same name.
    """
    texts = TEXTS[audience.language]
    count_by_name = Counter(act.what for act in acts)
    for act in acts:
        command = f"/ecos undo {act.what}"
        if act.link is not None and count_by_name[act.what] > 1:
            command += f" {audience.render_short_name(get_other_end(act.link, item))}"
        yield texts.choice(command=command, link=render_link_sentence(act.link, audience) if act.link else "")


class Undo(Command):
    """The command that reverts ecos's latest act at an item."""

    what: str | None = None
    """If set, only acts with this name, such as "label", are considered."""
    target: ItemMention | None = None
    """If set, only acts that link this item are considered."""
    source: ItemMention | None = None
    """The item at which ecos acted. None means the item of the thread."""


_LINK_ACT_NAMES = (None, "link", "unlink", "label", "sub-issue", "dependency")
"""The values of ``Undo.what`` that can mean an act on a link, and so can be followed by the link's other item."""


def _build_undo_command(arguments: ParsedArguments) -> Undo:
    """Build the ``Undo`` command from its parsed arguments.

    Only a link has another item, so ``undo split api#7`` means ``undo split from api#7``.
    """
    if arguments.what not in _LINK_ACT_NAMES and arguments.source is None:
        return Undo(arguments.what, source=arguments.target)
    return Undo(arguments.what, arguments.target, arguments.source)


COMMAND_SPECS = (
    CommandSpec(
        value=Undo,
        group=CommandGroup.WRITING,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.TARGET, ArgumentSlot.SOURCE),
        build=_build_undo_command,
        words=lambda command: (
            command.what,
            *format_item_argument(command.target),
            *format_source_argument(command.source),
        ),
        usage="/ecos undo [link|label|section|updates|summary|changelog|findings|bibliography|lines|split|sub-issue"
        "|dependency|adopt] [<item>] [from <item>]",
        has_more=True,
        examples=("/ecos undo", "/ecos undo label", "/ecos undo link acme/web#20"),
    ),
)


def _handle_undo(command: Undo, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Revert the newest act of the last day that matches ``command``, or reply why nothing can be undone."""
    source_item = resolve_command_item(command.source, ArgumentSlot.SOURCE, command, speaker, situation)
    if isinstance(source_item, MistakeNoted):
        return CommandAnswer(source_item)
    if speaker.repository is not None and speaker.repository.id != source_item.repo:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="undo"))
    other_item: IssueId | MistakeNoted | None = None
    if command.target is not None:
        other_item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(other_item, MistakeNoted):
        return CommandAnswer(other_item)
    acts = _find_acts(source_item, speaker, situation)
    recent_acts = [act for act in acts if speaker.at - act.at < DAY]
    has_no_filter = command.what is None and other_item is None
    candidates = _drop_acts_caused_by_adoption(recent_acts, acts, situation.known) if has_no_filter else recent_acts
    chosen_act = _find_newest_act(candidates, command.what, other_item)
    if chosen_act is None:
        offered_acts = [act for act in acts if acts[act].offered]
        expired_act = _find_newest_act(
            [act for act in offered_acts if act not in recent_acts], command.what, other_item
        )
        alternatives = () if expired_act else tuple(act for act in offered_acts if act in recent_acts)
        return CommandAnswer(NothingUndone(source_item, expired_act, alternatives))
    if has_no_filter and (link := chosen_act.link):
        # A link that came with another act, such as an approval, is undone with that act.
        wholes = (act for act in candidates if link in acts[act].further_links(source_item, situation.known))
        chosen_act = next(wholes, chosen_act)
    reversal = acts[chosen_act]
    if not speaker.provenance.right.is_at_least(reversal.needed):
        needed_permission = reversal.needed.name.lower()
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED, None, f"undo {chosen_act.what}", needed_permission)
        )
    if other_item is None and reversal.take_back_command is not None:
        return reversal.take_back_command(chosen_act, speaker, situation)
    return reversal.take_back(chosen_act, speaker, situation)


def _find_acts(item: IssueId, speaker: Speaker, situation: Situation) -> dict[UndoableAct, UndoHandler]:
    """Return ecos's acts at ``item``, newest first, each with the reversal that undoes it.

    An act is left out if it came after the command, or if its link may not be named in the speaker's
    repository.
    """
    state = situation.known
    repository = speaker.repository
    reversal_by_act = {
        act: reversal
        for reversal in UNDO_HANDLERS.rows
        for act in reversal.acts(item, state)
        if not speaker.is_late_and_written_before(act.at)  # A late command cannot mean what ecos did after it.
        if repository is None
        or act.link is None
        or all(may_readers_know(state, end.repo, repository.id) for end in (act.link.source, act.link.target))
    }
    return {act: reversal_by_act[act] for act in sorted(reversal_by_act, key=attrgetter("at"), reverse=True)}


def _drop_acts_caused_by_adoption(
    recent_acts: list[UndoableAct], reversal_by_act: dict[UndoableAct, UndoHandler], state: State
) -> list[UndoableAct]:
    """Return ``recent_acts`` without the acts that an adoption led to, since those are undone together with
    the adoption.
    """
    adopted_at = max((act.at for act in recent_acts if reversal_by_act[act].enables), default=-1)
    return [
        act
        for act in recent_acts
        if act.link is None
        or act.link not in state.links  # `/ecos unlink` can leave no record of the link.
        or state.links[act.link].began_at > adopted_at
    ]


def _find_newest_act(acts: list[UndoableAct], act_name: str | None, other_item: IssueId | None) -> UndoableAct | None:
    """Return the newest act that has the name ``act_name`` and links ``other_item``. A filter that is None
    matches any act.

    Without ``act_name``, the act that created a link is returned in place of an act that this link led to.
    The link is then undone together with all its results.
    """
    for act in acts:
        ends = (act.link.source, act.link.target) if act.link else ()
        if act_name in (None, act.what) and (other_item is None or other_item in ends):
            link_acts = (candidate for candidate in acts if candidate.what == "link" and candidate.link == act.link)
            return act if act_name else next(link_acts, act)
    return None


def _list_undoable_links(
    command: Undo, thread_item: IssueId, repository: RepositorySnapshot, state: State
) -> Iterator[Link]:
    """Yield the links that ``command`` may remove."""
    item = predict_command_item(command.source, thread_item, repository, state)
    if item is None:
        return
    for reversal in UNDO_HANDLERS.rows:
        yield from (act.link for act in reversal.acts(item, state) if act.link)
        yield from reversal.further_links(item, state)


def _list_read_keys(command: Undo, thread_item: IssueId | None, state: State) -> Iterator[str]:
    item = thread_item
    if command.source:
        repository = state.repositories.get(thread_item.repo) if thread_item else None
        resolved = name_lookup.look_up_mention(command.source, repository.snapshot if repository else None, state)
        item = resolved[1] if resolved else None
    if item is not None:
        for reversal in UNDO_HANDLERS.rows:
            yield from map(make_item_key, reversal.reads(item, state))


COMMAND_HANDLERS = (CommandHandler(Undo, _handle_undo, reads=_list_read_keys, removes=_list_undoable_links),)
