"""Pending work and its age: for ``ecos status``, ``ecos doctor`` and ``/metrics``.

Writes that are held back in a muted thread do not count.
"""

from collections import defaultdict
from collections.abc import Callable, Collection
from enum import StrEnum

from bot.frozen import dataclass
from bot.record.action import Action, Desired
from bot.state.feature_tables.silence import silent_until
from bot.state.model import State
from bot.state.reach import awaits_return, is_set_aside
from bot.vocabulary import Index, InstallationId, Instant, RepoId


class WaitKind(StrEnum):
    EVENTS = "events"
    """Received, and not decided yet."""
    IMPORTS = "imports"
    """Repositories that are not fully read yet."""
    UPDATES = "updates"
    """To be written on GitHub."""
    PARKED = "parked"
    """Causes that wait for a person's decision."""


@dataclass(frozen=True, slots=True)
class Backlog:
    """Pending work of one installation, oldest first. ``works``: causes, actions, or names from :func:`import_work`.

    ``since``: when the oldest arrived or, if some are failing, the time of their first failure.
    """

    what: WaitKind
    home: InstallationId | None
    works: tuple[str, ...]
    since: Instant


def import_work(repo: RepoId) -> str:
    return f"import:{repo}"


def backlog(
    state: State, recorded_at: Callable[[Index], Instant], but: Collection[str] = ()
) -> tuple[Backlog, ...]:
    """``recorded_at`` returns the time of a log entry. ``but``: the work to leave out.
    What waits for a repository that is out of reach is left out too.

    A newer update replaces a failing one, so the time of the first failure is tracked separately.
    """
    groups: dict[tuple[WaitKind, InstallationId | None], list[tuple[Index, str]]] = defaultdict(
        list
    )
    failing: dict[tuple[WaitKind, InstallationId | None], Instant] = {}
    for cause, one in state.waiting.items():
        if one.parked is None and awaits_return(one, state):
            continue
        what = WaitKind.EVENTS if one.parked is None else WaitKind.PARKED
        groups[what, _home(state, one.repo)].append((one.received, cause))
    for repo, since in state.imports.items():
        if import_work(repo) not in but and not state.is_out_of_reach(repo):
            groups[WaitKind.IMPORTS, _home(state, repo)].append((since, import_work(repo)))
    for action, pending in state.outbox.items():
        if (
            pending.settle_at is not None
            or _muted(pending.action, state)
            or is_set_aside(pending, state)
        ):
            continue  # The action is done and only awaits its last check, or it is held back.
        key = WaitKind.UPDATES, _home(state, pending.action.item.repo)
        groups[key].append((pending.place[0], action))
        if pending.since is not None:
            failing[key] = min(pending.since, failing.get(key, pending.since))
    order = list(WaitKind)
    return tuple(
        Backlog(
            what,
            home,
            tuple(work for _, work in sorted(works)),
            min(recorded_at(min(works)[0]), failing.get((what, home), state.recorded_at)),
        )
        for (what, home), works in sorted(
            groups.items(), key=lambda group: (order.index(group[0][0]), min(group[1]))
        )
    )


def _muted(action: Action, state: State) -> bool:
    silent = action.threads if isinstance(action, Desired) else ()
    return any(silent_until(item, state) > state.recorded_at for item in silent)


def _home(state: State, repo: RepoId | None) -> InstallationId | None:
    known = state.repositories.get(repo) if repo is not None else None
    return known.installation if known is not None else None
