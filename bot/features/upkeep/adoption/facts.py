"""The facts that an adoption began or ended, and their tables in the state."""

from bot.basics.vocabulary import OPERATOR, Index, InstallationId, Instant, IssueId
from bot.record.fact import UnpromptedWritesToggled
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.state.feature_tables.adoption import ADOPTION_STOPS, Stop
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

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        ADOPTED.put(branch, self.installation, index, index)
        ADOPTION_STOPS.discard(branch, self.installation)
        if self.item is not None:
            ADOPTION_THREADS.put(branch, self.installation, (self.item, self.at), index)

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{format_provenance(self.provenance)} allowed ecos to write by itself in installation {self.installation}"
        )


@kind("adoption-stopped")
class AdoptionStopped(UnpromptedWritesToggled):
    """Somebody ended the adoption in an installation."""

    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        ADOPTION_STOPS.put(branch, self.installation, Stop(index, self.provenance.by == OPERATOR), index)
        ADOPTED.discard(branch, self.installation)
        ADOPTION_THREADS.discard(branch, self.installation)

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{format_provenance(self.provenance)} stopped ecos from writing by "
            f"itself in installation {self.installation}"
        )
