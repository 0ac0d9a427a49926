"""The table of the installations where somebody has stopped ecos from writing by itself.

``features/upkeep/adoption`` writes this table.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Index, InstallationId, RepoId
from bot.state.model import State
from bot.state.tables import FeatureTable


class Stop(Record):
    """The record that somebody ended the adoption of ecos for an installation."""

    since: Index
    by_operator: bool
    """Whether the operator made the stop. It then overrides the policy's ``adopted``, and muted threads are
    cleaned too.
    """


ADOPTION_STOPS = FeatureTable("adoption-stopped", InstallationId, Stop, whole=True)


def find_adoption_stop(repo: RepoId, state: State) -> Stop | None:
    """Return the stop that applies to the installation of ``repo``, or None if there is none."""
    repository = state.repositories.get(repo)
    installation = repository.installation if repository else None
    return None if installation is None else ADOPTION_STOPS.of(state).get(installation)


def is_stopped_by_operator(repo: RepoId, state: State) -> bool:
    """Return whether the operator has stopped ecos in ``repo``."""
    stop = find_adoption_stop(repo, state)
    return stop is not None and stop.by_operator
