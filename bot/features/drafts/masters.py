"""The state of the master issues that are linked to an issue, as its readers may know it, and what changed. Pure."""

from collections.abc import Iterable, Iterator

from bot.features.drafts.facts import Mark, Status
from bot.features.drafts.table import seen_at
from bot.frozen import dataclass
from bot.orchestrator import adoption
from bot.orchestrator.audience import Audience, other_end
from bot.orchestrator.plan_work import plan_work
from bot.record.link import Link
from bot.state import repo_settings
from bot.state.claims import not_planned
from bot.vocabulary import IssueId, ItemKind, ItemState


@dataclass(frozen=True, slots=True)
class Progress:
    """``done`` and ``total`` as in the roll-up. ``finished``: the newest first, without unmerged pull requests.

    ``dropped``: closed as not planned, so not ``finished``.
    ``left``: open work. ``tasks``: unticked entries of checklists that stand for no item.
    """

    status: Status
    done: int
    total: int
    blockers: tuple[IssueId, ...]
    finished: tuple[IssueId, ...]
    dropped: tuple[IssueId, ...]
    left: tuple[IssueId, ...]
    tasks: tuple[str, ...]


def progress(item: IssueId, audience: Audience) -> Progress:
    work, entries = plan_work(item, audience)
    left = tuple(sorted(filter(audience.open, work)))
    tasks = tuple(entry.words for entry in entries if not entry.ticked)
    blockers = tuple(link.target for link in audience.blockers(item))
    total = len(work) + len(entries)
    done = total - len(left) - len(tasks)
    if not audience.open(item):
        status = Status.CLOSED
    elif blockers:
        status = Status.BLOCKED
    else:
        status = Status.DONE if 0 < total == done else Status.OPEN
    ended = [one for one in work if _has_ended(one, audience)]
    ended.sort(key=lambda one: (-audience.since(one), one))
    finished = tuple(one for one in ended if not not_planned(one, audience.state))
    dropped = tuple(one for one in ended if not_planned(one, audience.state))
    return Progress(status, done, total, blockers, finished, dropped, left, tasks)


def _has_ended(item: IssueId, audience: Audience) -> bool:
    known = audience.state.items[item]
    return known.state is (ItemState.CLOSED if known.kind is ItemKind.ISSUE else ItemState.MERGED)


def linked_masters(item: IssueId, audience: Audience) -> dict[IssueId, Link]:
    """Each with one of its links; one from ``item`` is preferred."""
    masters = repo_settings.masters(audience.state)
    links = sorted(audience.shown(item), key=lambda link: link.source == item)
    found = {other_end(link, item): link for link in links}
    return {one: found[one] for one in sorted(masters & found.keys()) if audience.state_of(one)}


def marks(item: IssueId, audience: Audience) -> Iterator[Mark]:
    """The status and the closed work of each master issue that is watched for ``item``."""
    for master in watched(item, audience):
        yield from _marks_of(master, audience)


def _marks_of(master: IssueId, audience: Audience) -> Iterator[Mark]:
    found = progress(master, audience)
    yield Mark(master, master, found.status)
    yield from (Mark(master, one, Status.DONE) for one in (*found.finished, *found.dropped))


def importing(audience: Audience) -> bool:
    """Whether a repository that the readers know is being read for the first time."""
    state = audience.state
    return any(
        audience.may_name(repo) and not state.suspended(state.repositories[repo].installation)
        for repo in state.imports
        if repo not in state.changed
    )


def watched(item: IssueId, audience: Audience) -> Iterable[IssueId]:
    """None where no updates are proposed, so that changes of that time are no news later.

    During an import, only those with news that was already waiting.
    """
    state = audience.state
    home = state.repositories[item.repo]
    proposes = (
        audience.open(item)
        and home.installation is not None
        and item in repo_settings.masters(state)
        and adoption.adopted(item.repo, state)
        and repo_settings.proposes_updates(state, home.snapshot)
    )
    linked = linked_masters(item, audience) if proposes else ()
    if not importing(audience):
        return linked
    seen = seen_at(item, state)
    return [one for one in linked if differences(seen, _marks_of(one, audience))[1]]


def differences(
    before: Iterable[Mark], now: Iterable[Mark]
) -> tuple[tuple[Mark, ...], tuple[Mark, ...]]:
    """The marks of master issues that only one side has, and the news: what changed at the others."""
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
