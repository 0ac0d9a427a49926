"""Records a repository's readers in the state."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, RepoId, UserId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import Inbound, RepositoryChanged
from bot.record.kind import Fact, kind
from bot.state import graph, keys
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("readers-observed")
class ReadersObserved(Fact):
    """The fact that these accounts can read ``repo``. An empty list means that the readers are unknown."""

    repo: RepoId
    readers: tuple[UserId, ...]


def record_readers(inbound: Inbound, situation: Situation) -> Decision:
    """Record a list of readers, unless its repository has changed since the list was read."""
    if not isinstance(inbound, RepositoryChanged) or inbound.readers is None:
        return EMPTY_DECISION
    listed = inbound.source.repository
    repository = situation.known.repositories.get(listed.id) if listed else None
    if repository is None or repository.snapshot != listed or repository.installation is None:
        return EMPTY_DECISION
    return Decision((ReadersObserved(repository.snapshot.id, inbound.readers),))


def _store_readers(branch: State, fact: ReadersObserved, index: Index, now: Instant) -> None:
    if (repository := branch.repositories.get(fact.repo)) is not None:
        repository = replace(repository, readers=fact.readers)
        branch.repositories = branch.repositories.set(fact.repo, repository)
        graph.bump_version(branch, keys.REPOSITORIES, index)


def _describe_readers(fact: ReadersObserved, log: LogFormatter) -> str:
    return f"accounts that can read {log.format_repository(fact.repo)}: {len(fact.readers) or 'unknown'}"


FOLD = FactFold(ReadersObserved, _store_readers)
DESCRIPTION = LogDescription(ReadersObserved, _describe_readers)
