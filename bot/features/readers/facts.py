"""Records a repository's readers in the state."""

from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import Inbound, RepositoryChanged
from bot.record.kind import Fact, kind
from bot.state import graph, keys
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, RepoId, UserId


@kind("readers-observed")
class ReadersObserved(Fact):
    repo: RepoId
    readers: tuple[UserId, ...]


def record_readers(inbound: Inbound, situation: Situation) -> Decision:
    """Record a list of readers, unless its repository has changed since the list was read."""
    if not isinstance(inbound, RepositoryChanged) or inbound.readers is None:
        return EMPTY_DECISION
    listed = inbound.source.repository
    home = situation.known.repositories.get(listed.id) if listed else None
    if home is None or home.snapshot != listed or home.installation is None:
        return EMPTY_DECISION
    return Decision((ReadersObserved(home.snapshot.id, inbound.readers),))


def _store_readers(branch: State, fact: ReadersObserved, index: Index, now: Instant) -> None:
    if (home := branch.repositories.get(fact.repo)) is not None:
        home = replace(home, readers=fact.readers)
        branch.repositories = branch.repositories.set(fact.repo, home)
        graph.bump_version(branch, keys.REPOSITORIES, index)


def _describe_readers(fact: ReadersObserved, say: LogFormatter) -> str:
    return f"accounts that can read {say.format_repository(fact.repo)}: {len(fact.readers) or 'unknown'}"


FOLD = Fold(ReadersObserved, _store_readers)
DESCRIPTION = LogDescription(ReadersObserved, _describe_readers)
