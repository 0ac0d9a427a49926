"""Decides which readers can see a change.

A change that a thread's readers cannot see must not affect that thread: neither its text, nor the calls for
it, nor their timing. All functions are pure.
"""

from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.orchestrator.inputs.incoming_text import get_changed_repositories
from bot.record.inbound import Inbound, InstallationChanged
from bot.record.link import Link
from bot.state.model import State
from bot.state.visibility import may_readers_know


class ReaderVisibility(Record):
    """Tells what the readers of each repository may know of, before and after one decision."""

    before: State
    after: State
    reported: frozenset[RepoId]
    """The repositories whose name, readers or installation the event changes."""

    def can_see_all(self, required_repos: Iterable[RepoId], where: RepoId) -> bool:
        """Return whether the readers of ``where`` may know of all ``required_repos``, before or after the decision."""
        repos = tuple(required_repos)
        return any(all(may_readers_know(state, repo, where) for repo in repos) for state in (self.before, self.after))

    def can_see_event(self, where: RepoId) -> bool:
        """Return whether the readers of ``where`` may know of one of the repositories that the event changes."""
        return any(self.can_see_all((repo,), where) for repo in self.reported)


def build_reader_visibility(inbound: Inbound, before: State, after: State) -> ReaderVisibility:
    """Build the ``ReaderVisibility`` for the decision on ``inbound``.

    A change of an installation concerns all of its repositories, unless only some were added or removed.
    """
    repos = get_changed_repositories(inbound)
    if isinstance(inbound, InstallationChanged):
        installation = inbound.installation
        if before.installations.get(installation) != after.installations.get(installation):
            repos |= {
                repo for repo, repository in before.repositories.items() if repository.installation == installation
            }
    return ReaderVisibility(before, after, repos)


def get_link_repos(link: Link) -> frozenset[RepoId]:
    """Return the repositories at both ends of ``link``. A reader must know of both to know of the link."""
    return frozenset((link.source.repo, link.target.repo))
