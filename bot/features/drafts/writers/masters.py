"""The state of the master issues that are linked to an issue, as its readers may know it, and what changed. Pure."""

from collections.abc import Iterable, Iterator

from bot.features.drafts.facts import Mark, Status
from bot.features.drafts.table import seen_at
from bot.frozen import dataclass
from bot.orchestrator.inputs import adoption
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record.link import Link
from bot.state import repo_settings
from bot.state.imports import find_repos_in_first_import
from bot.vocabulary import IssueId
from bot.work import plan
from bot.work.endings import get_end_reason, is_done
from bot.work.reasons import ReasonKind


@dataclass(frozen=True, slots=True)
class Progress:
    """``done`` and ``total`` as in the roll-up. ``finished``: the newest first, without unmerged pull requests.

    ``dropped``: closed as not planned. ``ended``: finished and dropped work, and dependencies that ended. ``left``:
    open work. ``tasks``: unticked entries of checklists that stand for no item.
    """

    status: Status
    done: int
    total: int
    blockers: tuple[IssueId, ...]
    finished: tuple[IssueId, ...]
    dropped: tuple[IssueId, ...]
    left: tuple[IssueId, ...]
    tasks: tuple[str, ...]
    ended: tuple[IssueId, ...]


def progress(item: IssueId, audience: Audience) -> Progress:
    found = plan.compute_progress(item, audience.work)
    state = audience.state
    work = found.items
    done = found.done
    total = found.total
    left = tuple(sorted(filter(audience.is_open, work)))
    tasks = tuple(audience.get_entry_texts(item, [one for one in found.tasks if not one.ticked]))
    blockers = tuple(one.item for one in audience.work.find_blockers(item))
    if not audience.is_open(item):
        status = Status.CLOSED
    elif audience.work.is_blocked(item):
        status = Status.BLOCKED
    else:
        status = Status.DONE if plan.can_be_closed(item, audience.work) else Status.OPEN
    newest = sorted(work, key=lambda one: (-audience.get_state_change_time(one), one))
    finished = tuple(one for one in newest if is_done(one, state))
    dropped = tuple(one for one in newest if get_end_reason(one, state) is ReasonKind.NOT_PLANNED)
    needed = (
        one.item for one in audience.work.find_direct_dependencies(item) if one.item not in work
    )
    over = (one for one in needed if get_end_reason(one, state) not in (None, ReasonKind.UNMERGED))
    ended = (*finished, *dropped, *over)
    return Progress(
        status=status,
        done=done,
        total=total,
        blockers=blockers,
        finished=finished,
        dropped=dropped,
        left=left,
        tasks=tasks,
        ended=ended,
    )


def linked_masters(item: IssueId, audience: Audience) -> dict[IssueId, Link]:
    """The master issues linked to ``item``, each with one of its links; a link from ``item`` is preferred."""
    masters = repo_settings.find_master_issues(audience.state)
    links = sorted(audience.list_visible_links(item), key=lambda link: link.source == item)
    found = {get_other_end(link, item): link for link in links}
    return {
        one: found[one] for one in sorted(masters & found.keys()) if audience.get_item_state(one)
    }


def marks(item: IssueId, audience: Audience) -> Iterator[Mark]:
    """The status and the closed work of each master issue that is watched for ``item``."""
    for master in watched(item, audience):
        yield from _marks_of(master, audience)


def _marks_of(master: IssueId, audience: Audience) -> Iterator[Mark]:
    found = progress(master, audience)
    yield Mark(master, master, found.status)
    yield from (Mark(master, one, Status.DONE) for one in found.ended)


def importing(audience: Audience) -> bool:
    """Whether a repository that the readers know is being read for the first time."""
    return any(map(audience.can_name_repo, find_repos_in_first_import(audience.state)))


def watched(item: IssueId, audience: Audience) -> Iterable[IssueId]:
    """The master issues to watch for ``item``. None while updates are off, so that those changes are no news later.

    During an import, only those with news that was already waiting.
    """
    state = audience.state
    home = state.repositories[item.repo]
    proposes = (
        audience.is_open(item)
        and home.installation is not None
        and item in repo_settings.find_master_issues(state)
        and adoption.is_adopted(item.repo, state)
        and repo_settings.should_propose_updates(state, home.snapshot)
    )
    linked = linked_masters(item, audience) if proposes else ()
    if not importing(audience):
        return linked
    seen = seen_at(item, state)
    return [one for one in linked if differences(seen, _marks_of(one, audience))[1]]


def differences(
    before: Iterable[Mark], now: Iterable[Mark]
) -> tuple[tuple[Mark, ...], tuple[Mark, ...]]:
    """The marks of master issues that only one side has, and the news: the changed marks of the other master issues."""
    old, new = ({(one.master, one.item): one.status for one in side} for side in (before, now))
    both = {master for master, item in old.keys() & new.keys() if master == item}
    changed = [
        Mark(*key, new.get(key)) for key in sorted(old | new) if old.get(key) != new.get(key)
    ]
    return (
        tuple(one for one in changed if one.master not in both),
        tuple(one for one in changed if one.master in both),
    )


def applied(before: Iterable[Mark], changes: Iterable[Mark]) -> tuple[Mark, ...]:
    latest = {(one.master, one.item): one for one in (*before, *changes)}
    return tuple(latest[key] for key in sorted(latest) if latest[key].status is not None)
