"""The command ``/ecos adopt``, and how ``/ecos undo`` takes it back."""

from collections.abc import Iterator

from bot.basics.vocabulary import InstallationId, IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.upkeep.adoption.facts import ADOPTION_THREADS, AdoptionStopped, InstallationAdopted
from bot.features.upkeep.adoption.texts import AdoptionConfirmed, AdoptionEnded, StopRefused
from bot.orchestrator.inputs.adoption import is_adopted_by_owner, is_adopted_in_policy
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, CommandSubject, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler
from bot.record.inbound import RepositorySnapshot
from bot.state.model import State


class Adopt(Command):
    """The command ``/ecos adopt``, which lets ecos write on its own initiative in an installation."""

    stop: bool = False
    """Whether the command ends the adoption instead."""


COMMAND_SPECS = (
    CommandSpec(
        value=Adopt,
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(ArgumentSlot.STOP,),
        build=lambda arguments: Adopt(bool(arguments.stop)),
        words=lambda command: ("--stop" if command.stop else None,),
        usage="/ecos adopt [--stop]",
        examples=("/ecos adopt", "/ecos adopt --stop"),
    ),
)


def _handle_adopt(command: Adopt, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Adopt ecos in the installation of the thread's repository, or on the terminal in all installations.

    With ``--stop``, end the adoption there instead.
    """
    if command.stop:
        return _stop_adoption(speaker.repository, speaker, situation.known)
    state = situation.known
    thread = speaker.origin.item if speaker.origin else None
    installations = _list_target_installations(state, speaker.repository)
    unadopted = (installation for installation in installations if not _is_adopted(installation, state))
    facts = tuple(
        InstallationAdopted(installation, speaker.provenance, speaker.at, thread) for installation in unadopted
    )
    return CommandAnswer(AdoptionConfirmed(news=bool(facts), has_installation=bool(installations)), facts)


def _stop_adoption(repository: RepositorySnapshot | None, speaker: Speaker, state: State) -> CommandAnswer:
    """End the adoption in the installation of ``repository``, or in all installations if that is ``None``.

    Only the operator can override a policy that lists the owner as adopted. The operator's stop is always
    logged, so that ecos cleans up again.
    """
    installations = _list_target_installations(state, repository)
    if speaker.repository is not None:
        installations = tuple(installation for installation in installations if _is_adopted(installation, state))
        if any(is_adopted_in_policy(_get_owner_login(installation, state), state) for installation in installations):
            return CommandAnswer(StopRefused())
    facts = tuple(AdoptionStopped(installation, speaker.provenance) for installation in installations)
    return CommandAnswer(AdoptionEnded(bool(facts), everywhere=repository is None), facts)


def _list_target_installations(state: State, repository: RepositorySnapshot | None) -> tuple[InstallationId, ...]:
    """Return the installation of ``repository``, or all installations if no known repository is given."""
    stored_repository = state.repositories.get(repository.id) if repository else None
    installations = (stored_repository.installation,) if stored_repository else sorted(state.installations)
    return tuple(installation for installation in installations if installation is not None)


def _is_adopted(installation: InstallationId, state: State) -> bool:
    return is_adopted_by_owner(_get_owner_login(installation, state), installation, state)


def _get_owner_login(installation: InstallationId, state: State) -> str:
    """Return the login of the account that has ``installation``, or an empty text if it is unknown."""
    account = state.installations.get(installation)
    return account.login if account else ""


def _list_undoable_adoptions(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """List the adoptions that were commanded in the thread of ``item``, as acts that ``/ecos undo`` can take back."""
    return (
        UndoableAct(item, "adopt", adopted_at)
        for thread, adopted_at in ADOPTION_THREADS.of(state).values()
        if thread == item
    )


def _undo_adoption(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    return _stop_adoption(state.repositories[act.item.repo].snapshot, speaker, state)


COMMAND_HANDLERS = (
    CommandHandler(
        Adopt, _handle_adopt, subject=lambda command: CommandSubject(matter="adoption", undoes=command.stop)
    ),
)
ADOPTION_REVERSAL = UndoHandler(_list_undoable_adoptions, _undo_adoption, needed=Permission.MAINTAIN, enables=True)
"""Tells ``/ecos undo`` how to find an adoption and how to take it back."""
