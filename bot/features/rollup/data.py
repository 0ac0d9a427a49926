"""What a roll-up shows: the progress of a plan, its open items by status, and what is only related. Pure."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping

from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience, other_end
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.feature_tables.runs import failing, home
from bot.state.places import MOST
from bot.vocabulary import Instant, IssueId, Relation
from bot.work.order import sort_out
from bot.work.plan import Progress, progress, scope
from bot.work.reasons import TAKEN, Status

Pieces = tuple[tuple[IssueId, ...], ...]
"""Pieces of work, each as the items that it stands for."""


@dataclass(frozen=True, slots=True)
class Wait:
    """A blocked item, what blocks it, and since when."""

    item: IssueId
    blockers: tuple[IssueId, ...]
    since: Instant


@dataclass(frozen=True, slots=True)
class RollupData:
    """``done`` and ``dropped``: the newest first. ``waits``: the longest first. ``ready``: the best first.

    ``in_progress`` includes what is in review. ``awaited``: how many items wait for each one. ``mentions``: items
    of unconfirmed links. ``failing``: linked pull requests, and default branches (number 0), with the workflows that
    fail there. ``crowded``: how many relations there are where GitHub allows fewer.
    """

    item: IssueId
    progress: Progress
    done: Pieces
    dropped: Pieces
    waits: tuple[Wait, ...]
    in_progress: tuple[IssueId, ...]
    on_hold: tuple[IssueId, ...]
    ready: tuple[IssueId, ...]
    awaited: Counter[IssueId]
    related: dict[IssueId, Link]
    mentions: tuple[IssueId, ...]
    failing: Mapping[IssueId, tuple[RunSnapshot, ...]]
    crowded: Mapping[Relation, int]

    @property
    def open(self) -> tuple[IssueId, ...]:
        return *(one.item for one in self.waits), *self.in_progress, *self.on_hold, *self.ready

    @property
    def empty(self) -> bool:
        return not (self.progress.pieces or self.open or self.related or self.mentions)

    @property
    def indirect(self) -> bool:
        """Whether the lists show more than the plan's own open pieces: blockers, or the work of inner plans."""
        return len(self.open) > sum(bool(one.items) for one in self.progress.ended(None))

    def counts(self) -> dict[str, int]:
        """``tasks``: the unticked entries that stand for no item."""
        return {
            "done": self.progress.done,
            "total": self.progress.total,
            "waiting": len(self.waits),
            "in_progress": len(self.in_progress),
            "ready": len(self.ready),
            "on_hold": len(self.on_hold),
            "tasks": sum(not one.ticked for one in self.progress.tasks),
            "dropped": len(self.dropped),
        }

    def task_words(self, audience: Audience) -> tuple[list[str], list[str]]:
        """The words of the entries that stand for no item: the ticked ones, and the others."""
        tasks = self.progress.tasks
        pairs = [*zip(tasks, audience.tasks(self.item, tasks), strict=True)]
        ticked = [words for one, words in pairs if one.ticked]
        return ticked, [words for one, words in pairs if not one.ticked]


def picture(item: IssueId, audience: Audience) -> RollupData:
    work, links = audience.work, audience.shown(item)
    near = {other_end(link, item): link for link in reversed(links)}
    mentions = {other_end(link, item) for link in audience.shown(item, confirmed=False)}
    found, left = progress(item, work), scope(item, work)
    by_status, counted = sort_out(left, work), found.items
    waits = [_wait(one, audience) for one in by_status.having(Status.BLOCKED)]
    direct = Counter(blocker for wait in waits for blocker in wait.blockers)
    return RollupData(
        item,
        found,
        done=_ended(found, Status.DONE, audience),
        dropped=_ended(found, Status.DROPPED, audience),
        waits=tuple(sorted(waits, key=lambda wait: (wait.since, wait.item))),
        in_progress=tuple(sorted(by_status.having(*TAKEN))),
        on_hold=tuple(sorted(by_status.having(Status.ON_HOLD))),
        ready=tuple(one.item for one in by_status.ready),
        awaited=Counter(direct | Counter({one.item: one.frees for one in by_status.ready})),
        related={one: link for one, link in near.items() if one not in counted and one not in left},
        mentions=tuple(sorted(mentions - near.keys())),
        failing=_failing(counted & near.keys(), near, audience),
        crowded={
            relation: count
            for relation, count in _native(item, links).items()
            if count > MOST[relation]
        },
    )


def _ended(found: Progress, end: Status, audience: Audience) -> Pieces:
    """The pieces that ended as ``end``, each with only its items that have this status."""
    pieces = (
        tuple(item for item in one.items if audience.work.status(item) is end)
        for one in found.ended(end)
        if one.items
    )
    return tuple(sorted(pieces, key=lambda items: (-max(map(audience.since, items)), items)))


def _native(item: IssueId, links: Iterable[Link]) -> Counter[Relation]:
    """How many parts and dependencies of ``item`` GitHub could show."""
    shown = {(Relation.PART_OF, False), (Relation.DEPENDS_ON, True)}  # and whether it is the source
    return Counter(one.relation for one in links if (one.relation, one.source == item) in shown)


def _failing(
    work: Collection[IssueId], linked: Collection[IssueId], audience: Audience
) -> dict[IssueId, tuple[RunSnapshot, ...]]:
    branches = {home(one.repo) for one in work}
    found = (
        (one, tuple(run for run in failing(audience.state, one) if not _is_update(run, audience)))
        for one in sorted({*branches, *linked})
    )
    return {one: runs for one, runs in found if runs}


def _is_update(run: RunSnapshot, audience: Audience) -> bool:
    """Whether it is a run of Dependabot that an older ecos stored. Only its name shows that."""
    name = audience.words(run.name) if run.name else None
    return re.search(r" - Update #\d+$", name or "") is not None


def _wait(item: IssueId, audience: Audience) -> Wait:
    blockers = sorted(audience.work.blockers(item), key=lambda one: one.item)
    links = audience.state.links
    since = min(max(links[one.link].since, audience.since(one.item)) for one in blockers)
    return Wait(item, tuple(one.item for one in blockers), max(since, audience.since(item)))
