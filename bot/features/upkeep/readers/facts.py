"""Records a repository's readers in the state."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, RepoId, UserId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound, RepositoryChanged
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state import graph, keys
from bot.state.model import State


@kind("readers-observed")
class ReadersObserved(Fact):
    """The fact that these accounts can read ``repo``. An empty list means that the readers are unknown."""

    repo: RepoId
    readers: tuple[UserId, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (repository := branch.repositories.get(self.repo)) is not None:
            repository = replace(repository, readers=self.readers)
            branch.repositories = branch.repositories.set(self.repo, repository)
            graph.bump_version(branch, keys.REPOSITORIES, index)

    def describe(self, log: LogFormatter) -> str:
        return f"accounts that can read {log.format_repository(self.repo)}: {len(self.readers) or 'unknown'}"


def record_readers(inbound: Inbound, situation: Situation) -> Decision:
    """Record a list of readers, unless its repository has changed since the list was read."""
    if not isinstance(inbound, RepositoryChanged) or inbound.readers is None:
        return EMPTY_DECISION
    listed = inbound.source.repository
    repository = situation.known.repositories.get(listed.id) if listed else None
    if repository is None or repository.snapshot != listed or repository.installation is None:
        return EMPTY_DECISION
    return Decision((ReadersObserved(repository.snapshot.id, inbound.readers),))
