"""The facts that an adoption began or ended, and their tables in the state."""

from bot.basics.vocabulary import Index, InstallationId, Instant, IssueId
from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.record.fact import UnpromptedWritesToggled
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.state.feature_tables.adoption import ADOPTION_STOPS, Stop
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable

ADOPTED = FeatureTable("adopted", InstallationId, Index, whole=True)
"""For each installation in which ecos is adopted, the index of the log entry that adopted it."""
ADOPTION_THREADS = FeatureTable("adopted-in", InstallationId, tuple[IssueId, Instant], whole=True)
"""For each adopted installation, the thread and the time of the command. `/ecos undo` needs them."""


@kind("adopted")
class InstallationAdopted(UnpromptedWritesToggled):
    """Somebody allowed ecos to write on its own initiative in an installation, where it only observed before."""

    provenance: Provenance
    at: Instant
    item: IssueId | None = None
    """The thread in which the command was given, or ``None`` if it was given outside a thread."""


@kind("adoption-stopped")
class AdoptionStopped(UnpromptedWritesToggled):
    """Somebody ended the adoption in an installation."""

    provenance: Provenance


def _fold_adopted(branch: State, fact: InstallationAdopted, index: Index, now: Instant) -> None:
    ADOPTED.put(branch, fact.installation, index, index)
    ADOPTION_STOPS.discard(branch, fact.installation)
    if fact.item is not None:
        ADOPTION_THREADS.put(branch, fact.installation, (fact.item, fact.at), index)


def _fold_adoption_stopped(branch: State, fact: AdoptionStopped, index: Index, now: Instant) -> None:
    ADOPTION_STOPS.put(branch, fact.installation, Stop(index, fact.provenance.by == OPERATOR), index)
    ADOPTED.discard(branch, fact.installation)
    ADOPTION_THREADS.discard(branch, fact.installation)


FOLDS = (FactFold(InstallationAdopted, _fold_adopted), FactFold(AdoptionStopped, _fold_adoption_stopped))
