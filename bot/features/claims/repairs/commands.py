"""``/ecos repair``: for what no check and no verdict says, as when the pull request is in the reviewer's own name."""

from collections.abc import Iterator
from typing import ClassVar

from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.canonical import format_remark_argument
from bot.commands.command import Command, Remark
from bot.commands.row import CommandGroup, CommandSpec
from bot.features.claims.repairs.counting import count_from_request, store_count
from bot.features.claims.repairs.facts import RepairNoted
from bot.features.claims.repairs.lifting import SPENT, lift_for_request
from bot.features.claims.repairs.tracking import around
from bot.frozen import dataclass, replace
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    build_claim_holder,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.detail import Detail
from bot.record.inbound import CommandSubmitted, OperatorSpoke
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import Hindrance
from bot.record.text import Place, Span, make_salted_text
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.attempts import find_intervention_reason
from bot.state.feature_tables.claims import Holder, find_closing_items
from bot.state.feature_tables.repairs import (
    Flaw,
    RepairInstruction,
    Request,
    find_issue_for_repair,
    get_repair_state,
    is_agent_pull,
)
from bot.state.model import State
from bot.text.mentions import Mention
from bot.text.templates import Texts
from bot.vocabulary import IssueId, Permission

TEXTS = Texts(__file__)
KEPT_WISHES = 20
"""Of one pull request."""


@dataclass(frozen=True, slots=True)
class Repair(Command):
    target: Mention | None = None
    wish: Remark | None = None


@kind("wish-typed")
class WishTyped(Detail):
    """The words of ``ecos repair ITEM WORDS`` or of the dashboard, stored as a text, since no comment has them."""

    words: Span


@kind("repair-refused")
class RepairRefused(Message):
    """``item`` is no pull request that an agent may repair, and has none in its repository."""

    failed: ClassVar[bool] = True

    item: IssueId


@kind("repair-waits")
class RepairWaits(Message):
    """The repair was noted, but the time or money of the issue ``item`` is used up."""

    item: IssueId


def _read(filling: ArgumentParser) -> Repair:
    """Only the first word can name the item. A reference further on is part of the wish."""
    filling.parse_optional_target()
    return Repair(filling.filled.target, filling.consume_rest_of_line())


ROW = CommandSpec(
    value=Repair,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda _: Repair(),
    read=_read,
    words=lambda command: (*item_words(command.target), *format_remark_argument(command.wish)),
    usage="/ecos repair [<item>] [<words>]",
    examples=("/ecos repair", "/ecos repair WAZAA#30", "/ecos repair WAZAA#30 round half to even"),
)


def _pulls(item: IssueId, state: State) -> list[IssueId]:
    """The speaker's rights are known only for the repository of ``item``."""
    return [
        item,
        *sorted(pull for pull in find_closing_items(item, state) if pull.repo == item.repo),
    ]


def _ask(command: Repair, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.TRIAGE):
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "repair", "triage")
        )
    pulls = (pull for pull in _pulls(item, state) if is_agent_pull(pull, state))
    if (pull := next((pull for pull in pulls if find_issue_for_repair(pull, state)), None)) is None:
        return CommandAnswer(RepairRefused(item))
    by_agent = find_agent_by_bot_login(speaker.provenance.login, state) is not None
    wish = _find_wish(command, pull, speaker, situation)
    request = Request(f"asked:{situation.cause}", situation.now, wish=wish, by_agent=by_agent)
    repair = get_repair_state(pull, state)
    others = [earlier for earlier in repair.requests if earlier.flaw is not Flaw.ASKED]
    with_wishes = [earlier for earlier in repair.requests if earlier.wish][-KEPT_WISHES:]
    repair = replace(repair, requests=(*others, *with_wishes, request))
    if by_agent:
        return CommandAnswer(None, (RepairNoted(pull, repair),))
    counted = store_count(count_from_request(repair), pull, state)
    issue = find_issue_for_repair(pull, state)
    if issue is None or issue.repo != item.repo:  # The speaker's rights there are not known.
        return CommandAnswer(None, counted)
    if find_intervention_reason(issue, state) in SPENT:
        return CommandAnswer(RepairWaits(issue), counted)
    lifted = lift_for_request(issue, speaker.provenance.login, state, situation.now)
    return CommandAnswer(None, (*counted, *lifted))


def _find_wish(
    command: Repair, pull: IssueId, speaker: Speaker, situation: Situation
) -> RepairInstruction | None:
    """Return the command's words, unless they are on the pull request, where the agent reads them anyway."""
    if typed := situation.observed.details.get(WishTyped):
        return RepairInstruction(Holder(login=speaker.provenance.login), typed.words)
    if command.wish is None or speaker.origin is None or speaker.origin.item == pull:
        return None
    words = Span(speaker.text, command.wish.start, command.wish.end)
    return RepairInstruction(build_claim_holder(speaker, situation.known), words)


async def _store_typed_wish(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Store the words that were typed on the terminal. They are erased with the item that they are about."""
    if isinstance(asked.inbound, CommandSubmitted) and asked.inbound.remark:
        return (WishTyped(asked.inbound.remark),), ()
    if not isinstance(asked.inbound, OperatorSpoke):
        return (), ()
    for command, _ in asked.commands:
        if not isinstance(command, Repair) or command.wish is None:
            continue
        if item := _find_item(command, None, asked.state):
            text = make_salted_text(command.wish.words, asked.salt(), Place(item.repo, item.number))
            return (WishTyped(Span(text.id, 0, len(text.content))),), (text,)
    return (), ()


def _find_item(command: Repair, here: IssueId | None, state: State) -> IssueId | None:
    """Return the item that the command is about. ``here`` is ``None`` on the terminal."""
    if command.target is None:
        return here
    home = state.repositories.get(here.repo) if here else None
    found = name_lookup.look_up_mention(command.target, home.snapshot if home else None, state)
    return found[1] if found else None


def _reads(command: Repair, here: IssueId | None, state: State) -> Iterator[str]:
    item = _find_item(command, here, state)
    if not item:
        return
    for pull in _pulls(item, state):
        yield from around(pull, state)


def _refused(message: RepairRefused, audience: Audience) -> str:
    name = audience.render_item_link(message.item) if audience.can_see_item(message.item) else ""
    return TEXTS[audience.language].refused(name=name)


def _waits(message: RepairWaits, audience: Audience) -> str:
    name = audience.render_item_link(message.item) if audience.can_see_item(message.item) else ""
    return TEXTS[audience.language].waits(name=name)


MEANING = CommandHandler(
    Repair,
    _ask,
    _reads,
    lambda command, *place: find_other_repository(command.target, *place),
    in_order=True,
    subject=lambda command: CommandSubject((command.target,), (Hindrance.CLOSED, Hindrance.PUSHED)),
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_store_typed_wish)
WORDINGS = (MessageRenderer(RepairRefused, _refused), MessageRenderer(RepairWaits, _waits))
