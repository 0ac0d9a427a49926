"""Reports the work that ecos still has to do, and its age, for ``ecos status``, ``ecos doctor`` and ``/metrics``.

Writes that are held back in a muted thread do not count.
"""

from collections import defaultdict
from collections.abc import Callable, Collection
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index, InstallationId, Instant, RepoId
from bot.record.action import Action, DesiredStateAction
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.state.reachability import is_action_out_of_reach, is_cause_out_of_reach


class BacklogKind(StrEnum):
    """The kinds of work that can be waiting for ecos."""

    EVENTS = "events"
    """Events that were received and are not decided yet."""
    IMPORTS = "imports"
    """Repositories that are not fully read yet."""
    UPDATES = "updates"
    """Updates that are still to be written on GitHub."""
    PARKED = "parked"
    """Causes that wait for a person's decision."""


class InstallationBacklog(Record):
    """The pending work of one kind for one installation."""

    what: BacklogKind
    home: InstallationId | None
    """The installation that the work belongs to, or None if it belongs to none."""
    works: tuple[str, ...]
    """The pending causes, action ids, or names from :func:`format_import_name`, oldest first."""
    since: Instant
    """When the oldest work arrived or, if some of the work is failing, the time of its first failure."""


def format_import_name(repo: RepoId) -> str:
    """Return the name under which the import of ``repo`` appears in a backlog."""
    return f"import:{repo}"


def list_backlogs(
    state: State, get_entry_time: Callable[[Index], Instant], excluded: Collection[str] = ()
) -> tuple[InstallationBacklog, ...]:
    """Return the pending work, with one ``InstallationBacklog`` for each kind of work and installation.

    ``get_entry_time`` returns the time of a log entry. ``excluded`` names the imports to leave out. Work that
    waits for a repository that is out of reach is left out too.

    A newer update replaces a failing one, so the time of the first failure is tracked separately.
    """
    groups: dict[tuple[BacklogKind, InstallationId | None], list[tuple[Index, str]]] = defaultdict(list)
    first_failures: dict[tuple[BacklogKind, InstallationId | None], Instant] = {}
    for cause, waiting in state.waiting_causes.items():
        if waiting.parked is None and is_cause_out_of_reach(waiting, state):
            continue
        kind = BacklogKind.EVENTS if waiting.parked is None else BacklogKind.PARKED
        groups[kind, _get_installation(state, waiting.repo)].append((waiting.received, cause))
    for repo, since in state.imports.items():
        if format_import_name(repo) not in excluded and not state.is_out_of_reach(repo):
            groups[BacklogKind.IMPORTS, _get_installation(state, repo)].append((since, format_import_name(repo)))
    for action, pending in state.outbox.items():
        if (
            pending.settle_at is not None
            or _is_in_muted_thread(pending.action, state)
            or is_action_out_of_reach(pending, state)
        ):
            continue  # The action is done and only awaits its last check, or it is held back.
        key = BacklogKind.UPDATES, _get_installation(state, pending.action.item.repo)
        groups[key].append((pending.place[0], action))
        if pending.since is not None:
            first_failures[key] = min(pending.since, first_failures.get(key, pending.since))
    kind_sequence = list(BacklogKind)
    return tuple(
        InstallationBacklog(
            kind,
            installation,
            tuple(work for _, work in sorted(pending_work)),
            min(get_entry_time(min(pending_work)[0]), first_failures.get((kind, installation), state.recorded_at)),
        )
        for (kind, installation), pending_work in sorted(
            groups.items(), key=lambda group: (kind_sequence.index(group[0][0]), min(group[1]))
        )
    )


def _is_in_muted_thread(action: Action, state: State) -> bool:
    threads = action.affected_threads if isinstance(action, DesiredStateAction) else ()
    return any(get_silence_end(item, state) > state.recorded_at for item in threads)


def _get_installation(state: State, repo: RepoId | None) -> InstallationId | None:
    repository = state.repositories.get(repo) if repo is not None else None
    return repository.installation if repository is not None else None
