"""Decides which readers can see a change.

Pure. A change that a thread's readers cannot see must not affect that thread: not its text, calls or their timing.
"""

from collections.abc import Iterable

from bot.frozen import dataclass
from bot.orchestrator.inputs.incoming_text import repositories_of
from bot.record.inbound import Inbound, InstallationChanged
from bot.record.link import Link
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import RepoId


@dataclass(frozen=True, slots=True)
class Readers:
    """The readers of each repository, before and after one decision.

    ``reported``: the repositories whose name, readers or installation the event changes.
    """

    before: State
    after: State
    reported: frozenset[RepoId]

    def know(self, needed: Iterable[RepoId], where: RepoId) -> bool:
        """Whether the readers of ``where`` may know of all of ``needed``, before or after the decision."""
        repos = tuple(needed)
        return any(
            all(may_readers_know(state, repo, where) for repo in repos)
            for state in (self.before, self.after)
        )

    def hear(self, where: RepoId) -> bool:
        """Whether the readers of ``where`` may know of one of the repositories that the event changes."""
        return any(self.know((repo,), where) for repo in self.reported)


def readers(inbound: Inbound, before: State, after: State) -> Readers:
    """The readers for a decision on ``inbound``. A change of an installation concerns all of its repositories, unless
    only some were added or removed.
    """
    repos = repositories_of(inbound)
    if isinstance(inbound, InstallationChanged):
        id_ = inbound.installation
        if before.installations.get(id_) != after.installations.get(id_):
            repos |= {
                repo for repo, known in before.repositories.items() if known.installation == id_
            }
    return Readers(before, after, repos)


def ends(link: Link) -> frozenset[RepoId]:
    """The repositories that one must know of to know of ``link``."""
    return frozenset((link.source.repo, link.target.repo))
