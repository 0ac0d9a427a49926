"""The command ``/ecos adopt``, and how ``/ecos undo`` takes it back."""

from collections.abc import Iterator

from bot.commands.arguments import Slot
from bot.commands.command import Command
from bot.commands.row import CommandSpec, Group
from bot.features.adoption.facts import ADOPTED_IN, Adopted, AdoptionStopped
from bot.features.adoption.texts import AdoptionConfirmed, AdoptionEnded, StopRefused
from bot.frozen import dataclass
from bot.orchestrator.inputs.adoption import adopted_by, listed
from bot.orchestrator.inputs.command_answer import Answer, CommandHandler, Speaker, Subject
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import Act, Reversal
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
        group=Group.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(Slot.STOP,),
        build=lambda filled: Adopt(bool(filled.stop)),
        words=lambda command: ("--stop" if command.stop else None,),
        usage="/ecos adopt [--stop]",
        examples=("/ecos adopt", "/ecos adopt --stop"),
    ),
)


def _adopt(command: Adopt, speaker: Speaker, situation: Situation) -> Answer:
    """Adopts ecos in the installation of the thread's repository; on the terminal in all installations."""
    if command.stop:
        return _stop(speaker.repository, speaker, situation.known)
    state = situation.known
    here = speaker.origin.item if speaker.origin else None
    observed = (one for one in _meant(state, speaker.repository) if not _is_adopted(one, state))
    facts = tuple(Adopted(one, speaker.provenance, speaker.at, here) for one in observed)
    return Answer(AdoptionConfirmed(news=bool(facts)), facts)


def _stop(where: RepositorySnapshot | None, speaker: Speaker, state: State) -> Answer:
    """Only the operator overrides the policy. Their stop is always logged, so that ecos cleans up again."""
    meant = _meant(state, where)
    if speaker.repository is not None:
        meant = tuple(one for one in meant if _is_adopted(one, state))
        if any(listed(_login(one, state), state) for one in meant):
            return Answer(StopRefused())
    facts = tuple(AdoptionStopped(one, speaker.provenance) for one in meant)
    return Answer(AdoptionEnded(bool(facts), everywhere=where is None), facts)


def _meant(state: State, where: RepositorySnapshot | None) -> tuple[InstallationId, ...]:
    """The installation of ``where``, or all of them."""
    known = state.repositories.get(where.id) if where else None
    asked = (known.installation,) if known else sorted(state.installations)
    return tuple(one for one in asked if one is not None)


def _is_adopted(installation: InstallationId, state: State) -> bool:
    return adopted_by(_login(installation, state), installation, state)


def _login(installation: InstallationId, state: State) -> str:
    account = state.installations.get(installation)
    return account.login if account else ""


def _adopted_at(item: IssueId, state: State) -> Iterator[Act]:
    return (
        Act(item, "adopt", at) for thread, at in ADOPTED_IN.of(state).values() if thread == item
    )


def _take_back(act: Act, speaker: Speaker, situation: Situation) -> Answer:
    state = situation.known
    return _stop(state.repositories[act.item.repo].snapshot, speaker, state)


MEANINGS = (
    CommandHandler(
        Adopt, _adopt, subject=lambda command: Subject(matter="adoption", undoes=command.stop)
    ),
)
REVERSAL = Reversal(
    _adopted_at,
    _take_back,
    needed=Permission.MAINTAIN,
    enables=True,
)
