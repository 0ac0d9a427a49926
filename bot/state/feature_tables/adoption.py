"""Where somebody has ended the adoption. ``features/adoption`` writes this table."""

from bot.frozen import dataclass
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, InstallationId, RepoId


@dataclass(frozen=True, slots=True)
class Stop:
    """``by_operator``: the stop overrides ``adopted`` in the policy, and ecos cleans up in muted threads too."""

    since: Index
    by_operator: bool


STOPPED = FeatureTable("adoption-stopped", InstallationId, Stop, whole=True)


def stop_in(repo: RepoId, state: State) -> Stop | None:
    known = state.repositories.get(repo)
    installation = known.installation if known else None
    return None if installation is None else STOPPED.of(state).get(installation)


def has_left(repo: RepoId, state: State) -> bool:
    """Whether the operator has stopped ecos in ``repo``."""
    stop = stop_in(repo, state)
    return stop is not None and stop.by_operator
