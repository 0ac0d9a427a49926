"""The facts that an adoption began or ended, and their tables in the state."""

from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.record.fact import WritingAllowed
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.state.feature_tables.adoption import ADOPTION_STOPS, Stop
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, InstallationId, Instant, IssueId

ADOPTED = FeatureTable("adopted", InstallationId, Index, whole=True)
"""Since which entry ecos is adopted in an installation."""
ADOPTED_IN = FeatureTable("adopted-in", InstallationId, tuple[IssueId, Instant], whole=True)
"""In which thread and when, for `/ecos undo`."""


@kind("adopted")
class Adopted(WritingAllowed):
    """Somebody allowed ecos to write on its own initiative in an installation, where it only observed before.

    ``item``: the thread of the command.
    """

    provenance: Provenance
    at: Instant
    item: IssueId | None = None


@kind("adoption-stopped")
class AdoptionStopped(WritingAllowed):
    """Somebody ended the adoption in an installation."""

    provenance: Provenance


def _adopt(branch: State, fact: Adopted, index: Index, now: Instant) -> None:
    ADOPTED.put(branch, fact.installation, index, index)
    ADOPTION_STOPS.discard(branch, fact.installation)
    if fact.item is not None:
        ADOPTED_IN.put(branch, fact.installation, (fact.item, fact.at), index)


def _stop(branch: State, fact: AdoptionStopped, index: Index, now: Instant) -> None:
    ADOPTION_STOPS.put(
        branch, fact.installation, Stop(index, fact.provenance.by == OPERATOR), index
    )
    ADOPTED.discard(branch, fact.installation)
    ADOPTED_IN.discard(branch, fact.installation)


FOLDS = (Fold(Adopted, _adopt), Fold(AdoptionStopped, _stop))
