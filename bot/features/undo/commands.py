"""The command ``/ecos undo``, and its replies when nothing was taken back."""

from collections import Counter
from collections.abc import Iterator
from operator import attrgetter
from typing import ClassVar

from bot.commands.arguments import Arguments, ArgumentSlot
from bot.commands.canonical import format_item_argument, format_source_argument
from bot.commands.command import Command
from bot.commands.row import CommandGroup, CommandSpec
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    Speaker,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer, get_other_end
from bot.orchestrator.say.reversal import UNDO_HANDLERS, UndoableAct, UndoHandler
from bot.orchestrator.say.wording import render_link_sentence, render_unlink_command, truncate_list
from bot.record.inbound import RepositorySnapshot
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.mentions import Mention
from bot.text.templates import Markdown, Texts
from bot.vocabulary import DAY, IssueId, Permission


@kind("nothing-undone")
class NothingUndone(Message):
    """``late``: what was meant, if it is too old. ``others``: what can be taken back at ``item`` instead."""

    failed: ClassVar[bool] = True

    item: IssueId
    late: UndoableAct | None = None
    others: tuple[UndoableAct, ...] = ()


TEXTS = Texts(__file__)


def _nothing(message: NothingUndone, audience: Audience) -> str:
    say = TEXTS[audience.language]
    if message.late is not None:
        link = message.late.link
        return say.late(
            by_hand=render_unlink_command(link, audience) if link else "", what=message.late.what
        )
    if message.others:
        rows = [*_choices(message.others, message.item, audience)]
        return say.others(rows=[*map(Markdown, truncate_list(rows, audience))])
    return say.nothing()


def _choices(
    acts: tuple[UndoableAct, ...], item: IssueId, audience: Audience
) -> Iterator[Markdown]:
    """The command for each of ``acts``, and what it is about. The other item is named only where it is needed."""
    say = TEXTS[audience.language]
    count = Counter(act.what for act in acts)
    for act in acts:
        command = f"/ecos undo {act.what}"
        if act.link is not None and count[act.what] > 1:
            command += f" {audience.render_short_name(get_other_end(act.link, item))}"
        yield say.choice(
            command=command, link=render_link_sentence(act.link, audience) if act.link else ""
        )


WORDINGS = (MessageRenderer(NothingUndone, _nothing),)


@dataclass(frozen=True, slots=True)
class Undo(Command):
    """Take back the last act of ecos at ``source`` (None: the thread's item).

    ``what``: the last one with this name, such as "label"; ``target``: the last one that links this item.
    """

    what: str | None = None
    target: Mention | None = None
    source: Mention | None = None


_OF_LINKS = (None, "link", "unlink", "label", "sub-issue", "dependency")


def _built(filled: Arguments) -> Undo:
    """Only a link has another item, so ``undo split api#7`` means ``from api#7``."""
    if filled.what not in _OF_LINKS and filled.source is None:
        return Undo(filled.what, source=filled.target)
    return Undo(filled.what, filled.target, filled.source)


ROWS = (
    CommandSpec(
        value=Undo,
        group=CommandGroup.WRITING,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.TARGET, ArgumentSlot.SOURCE),
        build=_built,
        words=lambda command: (
            command.what,
            *format_item_argument(command.target),
            *format_source_argument(command.source),
        ),
        usage="/ecos undo [link|label|section|updates|summary|changelog|findings|bibliography|lines|split|sub-issue"
        "|dependency|adopt] [<item>] [from <item>]",
        has_more=True,
        examples=("/ecos undo", "/ecos undo label", "/ecos undo link FLUENCE#20"),
    ),
)


def _undo(command: Undo, speaker: Speaker, situation: Situation) -> CommandAnswer:
    here = resolve_command_item(command.source, ArgumentSlot.SOURCE, command, speaker, situation)
    if isinstance(here, MistakeNoted):
        return CommandAnswer(here)
    if speaker.repository is not None and speaker.repository.id != here.repo:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="undo"))
    other: IssueId | MistakeNoted | None = None
    if command.target is not None:
        other = resolve_command_item(
            command.target, ArgumentSlot.TARGET, command, speaker, situation
        )
    if isinstance(other, MistakeNoted):
        return CommandAnswer(other)
    acts = _acts(here, speaker, situation)
    recent = [act for act in acts if speaker.at - act.at < DAY]
    bare = command.what is None and other is None
    meant = _causes(recent, acts, situation.known) if bare else recent
    chosen = _last(meant, command.what, other)
    if chosen is None:
        made = [act for act in acts if acts[act].offered]
        late = _last([act for act in made if act not in recent], command.what, other)
        others = () if late else tuple(act for act in made if act in recent)
        return CommandAnswer(NothingUndone(here, late, others))
    reversal = acts[chosen]
    if not speaker.provenance.right.is_at_least(reversal.needed):
        needed = reversal.needed.name.lower()
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED, None, f"undo {chosen.what}", needed)
        )
    return reversal.take_back(chosen, speaker, situation)


def _acts(item: IssueId, speaker: Speaker, situation: Situation) -> dict[UndoableAct, UndoHandler]:
    """Ecos's acts at ``item``, as far as they may be named there, newest first."""
    known = situation.known
    where = speaker.repository
    found = {
        act: row
        for row in UNDO_HANDLERS.rows
        for act in row.acts(item, known)
        if not speaker.is_late_and_written_before(
            act.at
        )  # A late command cannot mean what ecos did after it.
        if where is None
        or act.link is None
        or all(
            may_readers_know(known, end.repo, where.id)
            for end in (act.link.source, act.link.target)
        )
    }
    return {act: found[act] for act in sorted(found, key=attrgetter("at"), reverse=True)}


def _causes(
    recent: list[UndoableAct], rows: dict[UndoableAct, UndoHandler], state: State
) -> list[UndoableAct]:
    """``recent`` without the acts that an adoption led to: they are undone with it."""
    began = max((act.at for act in recent if rows[act].enables), default=-1)
    return [act for act in recent if act.link is None or state.links[act.link].began_at > began]


def _last(acts: list[UndoableAct], what: str | None, other: IssueId | None) -> UndoableAct | None:
    """The newest matching act. Unless a kind is named, a link is undone together with all that it led to."""
    for act in acts:
        ends = (act.link.source, act.link.target) if act.link else ()
        if what in (None, act.what) and (other is None or other in ends):
            links = (one for one in acts if one.what == "link" and one.link == act.link)
            return act if what else next(links, act)
    return None


def _links(command: Undo, here: IssueId, where: RepositorySnapshot, state: State) -> Iterator[Link]:
    """The links that ``command`` may take back."""
    item = predict_command_item(command.source, here, where, state)
    if item is not None:
        yield from (
            act.link for row in UNDO_HANDLERS.rows for act in row.acts(item, state) if act.link
        )


MEANINGS = (CommandHandler(Undo, _undo, removes=_links),)
