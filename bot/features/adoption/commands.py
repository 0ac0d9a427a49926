"""The command ``/ecos adopt``, and how ``/ecos undo`` takes it back."""

from collections.abc import Iterator

from bot.commands.arguments import ArgumentSlot
from bot.commands.command import Command
from bot.commands.row import CommandGroup, CommandSpec
from bot.features.adoption.facts import ADOPTED_IN, Adopted, AdoptionStopped
from bot.features.adoption.texts import AdoptionConfirmed, AdoptionEnded, StopRefused
from bot.frozen import dataclass
from bot.orchestrator.inputs.adoption import is_adopted_by_owner, is_adopted_in_policy
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler
from bot.record.inbound import RepositorySnapshot
from bot.state.model import State
from bot.vocabulary import InstallationId, IssueId, Permission


@dataclass(frozen=True, slots=True)
class Adopt(Command):
    """Let ecos write on its own initiative here, or ``stop`` that."""

    stop: bool = False


ROWS = (
    CommandSpec(
        value=Adopt,
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(ArgumentSlot.STOP,),
        build=lambda filled: Adopt(bool(filled.stop)),
        words=lambda command: ("--stop" if command.stop else None,),
        usage="/ecos adopt [--stop]",
        examples=("/ecos adopt", "/ecos adopt --stop"),
    ),
)


def _adopt(command: Adopt, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Adopts ecos in the installation of the thread's repository; on the terminal in all installations."""
    if command.stop:
        return _stop(speaker.repository, speaker, situation.known)
    state = situation.known
    here = speaker.origin.item if speaker.origin else None
    observed = (one for one in _meant(state, speaker.repository) if not _is_adopted(one, state))
    facts = tuple(Adopted(one, speaker.provenance, speaker.at, here) for one in observed)
    return CommandAnswer(AdoptionConfirmed(news=bool(facts)), facts)


def _stop(where: RepositorySnapshot | None, speaker: Speaker, state: State) -> CommandAnswer:
    """Only the operator overrides the policy. Their stop is always logged, so that ecos cleans up again."""
    meant = _meant(state, where)
    if speaker.repository is not None:
        meant = tuple(one for one in meant if _is_adopted(one, state))
        if any(is_adopted_in_policy(_login(one, state), state) for one in meant):
            return CommandAnswer(StopRefused())
    facts = tuple(AdoptionStopped(one, speaker.provenance) for one in meant)
    return CommandAnswer(AdoptionEnded(bool(facts), everywhere=where is None), facts)


def _meant(state: State, where: RepositorySnapshot | None) -> tuple[InstallationId, ...]:
    """The installation of ``where``, or all of them."""
    known = state.repositories.get(where.id) if where else None
    asked = (known.installation,) if known else sorted(state.installations)
    return tuple(one for one in asked if one is not None)


def _is_adopted(installation: InstallationId, state: State) -> bool:
    return is_adopted_by_owner(_login(installation, state), installation, state)


def _login(installation: InstallationId, state: State) -> str:
    account = state.installations.get(installation)
    return account.login if account else ""


def _adopted_at(item: IssueId, state: State) -> Iterator[UndoableAct]:
    return (
        UndoableAct(item, "adopt", at)
        for thread, at in ADOPTED_IN.of(state).values()
        if thread == item
    )


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    return _stop(state.repositories[act.item.repo].snapshot, speaker, state)


MEANINGS = (
    CommandHandler(
        Adopt,
        _adopt,
        subject=lambda command: CommandSubject(matter="adoption", undoes=command.stop),
    ),
)
REVERSAL = UndoHandler(
    _adopted_at,
    _take_back,
    needed=Permission.MAINTAIN,
    enables=True,
)
