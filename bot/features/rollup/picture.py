"""What a roll-up shows: each item of the work once, as done, waiting, taken or ready, and what is only related.

Pure. The checklists in the issue are work, too: an entry counts as the linked items that it names, else for itself.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import pairwise

from bot.features.rollup.runs import failing, home
from bot.frozen import dataclass
from bot.orchestrator import name_lookup
from bot.orchestrator.audience import Audience, other_end
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.claims import Taken, taken
from bot.state.places import MOST
from bot.text.outline import Entry, EntryKind, outline
from bot.text.reader import read
from bot.text.section import without_sections
from bot.vocabulary import Instant, IssueId, Relation

TASK_WORDS = 200
"""Code points of an entry of a checklist that are kept."""

_BETWEEN = re.compile(r"[\s,;&+/*_`\[\]]*(?:and|et)?[\s*_`\[\]]*")
"""What stands between the names in a list of items."""

_WORK = {
    (Relation.PART_OF, False),
    (Relation.IMPLEMENTS, False),
    (Relation.CLOSES, False),
    (Relation.COORDINATES, True),
    (Relation.DEPENDS_ON, True),
}
"""Which links count as work of the issue, as (relation, whether the issue is its source)."""


@dataclass(frozen=True, slots=True)
class Wait:
    """An open item, the open items and the failing workflows that it waits for, and since when it waits."""

    item: IssueId
    blockers: tuple[IssueId, ...]
    runs: tuple[RunSnapshot, ...]
    since: Instant


@dataclass(frozen=True, slots=True)
class Picture:
    """``done``: the newest first. ``waits``: the longest first. ``ready``: first what most others wait for.

    ``awaited``: how many of ``waits`` wait for an item. ``ticked``, ``unticked``: entries of checklists, in order.
    ``mentions``: items of unconfirmed links. ``failing``: pull requests that are no work, and default branches (number
    0), with the workflows that fail there. ``crowded``: how many relations there are where GitHub allows fewer.
    ``taken``: open work that somebody has; it is not among ``ready``.
    """

    item: IssueId
    done: tuple[IssueId, ...]
    waits: tuple[Wait, ...]
    ready: tuple[IssueId, ...]
    awaited: Counter[IssueId]
    ticked: tuple[str, ...]
    unticked: tuple[str, ...]
    related: dict[IssueId, Link]
    mentions: tuple[IssueId, ...]
    failing: Mapping[IssueId, tuple[RunSnapshot, ...]]
    crowded: Mapping[Relation, int]
    taken: Mapping[IssueId, Taken]

    @property
    def finished(self) -> int:
        return len(self.done) + len(self.ticked)

    @property
    def startable(self) -> int:
        return len(self.ready) + len(self.unticked)

    @property
    def in_progress(self) -> list[IssueId]:
        return sorted(self.taken.keys() - {wait.item for wait in self.waits})

    @property
    def total(self) -> int:
        return self.finished + len(self.waits) + len(self.in_progress) + self.startable

    @property
    def empty(self) -> bool:
        return not (self.total or self.related or self.mentions)


def is_work(link: Link, item: IssueId) -> bool:
    """Whether the other end of ``link`` is work of ``item``."""
    return (link.relation, link.source == item) in _WORK


def picture(item: IssueId, audience: Audience) -> Picture:
    links = audience.shown(item)
    near = {other_end(link, item): link for link in reversed(links)}
    mentions = {other_end(link, item) for link in audience.shown(item, confirmed=False)}
    tasks, listed = _checklists(item, audience, mentions | near.keys())
    work = {
        one
        for link in links
        if (one := other_end(link, item)) in listed or is_work(link, item)
        if audience.state_of(one) is not None
    }
    left = {one for one in work if audience.open(one)}
    waits = sorted(_waits(left, audience), key=lambda wait: (wait.since, wait.item))
    awaited = Counter(blocker for wait in waits for blocker in wait.blockers)
    held = {one: known for one in left if (known := taken(one, audience.state))}
    ready = left - {wait.item for wait in waits} - held.keys()
    return Picture(
        item,
        done=tuple(sorted(work - left, key=lambda one: (-audience.since(one), one))),
        waits=tuple(waits),
        ready=tuple(sorted(ready, key=lambda one: (-awaited[one], one))),
        awaited=awaited,
        taken=held,
        ticked=tuple(task.words for task in tasks if task.ticked),
        unticked=tuple(task.words for task in tasks if not task.ticked),
        related={one: link for one, link in near.items() if one not in work},
        mentions=tuple(sorted(mentions - near.keys())),
        failing=_failing(work, near.keys() - work, audience),
        crowded={
            relation: count
            for relation, count in _native(item, links).items()
            if count > MOST[relation]
        },
    )


def _native(item: IssueId, links: Iterable[Link]) -> Counter[Relation]:
    """How many parts and dependencies of ``item`` GitHub could show."""
    shown = {(Relation.PART_OF, False), (Relation.DEPENDS_ON, True)}  # and whether it is the source
    return Counter(one.relation for one in links if (one.relation, one.source == item) in shown)


def _failing(
    work: Collection[IssueId], related: Collection[IssueId], audience: Audience
) -> dict[IssueId, tuple[RunSnapshot, ...]]:
    branches = {home(one.repo) for one in work}
    found = ((one, failing(audience.state, one)) for one in sorted({*branches, *related}))
    return {one: runs for one, runs in found if runs}


def _waits(items: Collection[IssueId], audience: Audience) -> Iterator[Wait]:
    for one in items:
        links, runs = sorted(audience.blockers(one)), failing(audience.state, one)
        if links or runs:
            times = [
                max(audience.state.links[link].since, audience.since(link.target)) for link in links
            ]
            since = min(times + [run.at for run in runs])
            blockers = tuple(link.target for link in links)
            yield Wait(one, blockers, runs, max(since, audience.since(one)))


def _checklists(
    item: IssueId, audience: Audience, linked: Collection[IssueId]
) -> tuple[list[Entry], set[IssueId]]:
    """The entries of checklists in the text of ``item``: those that count for themselves, and the items of the others.

    An entry stands for linked items if it names nothing else, or names them first or in parentheses at its end.
    """
    state, where = audience.state, audience.where
    known = state.items.get(item)
    words = audience.words(known.body) if known and known.body else None
    tasks: list[Entry] = []
    listed: set[IssueId] = set()
    if words is None or state.app is None or "[" not in words:
        return tasks, listed
    words = without_sections(words)
    for entry in outline(read(words), name_lookup.grammar_of(state, state.app, where), TASK_WORDS):
        if entry.kind is not EntryKind.TASK:
            continue
        mentions = entry.mentions if _names_items(entry, words) else ()
        found = (name_lookup.look_up(mention, where, state) for mention in mentions)
        named = {one[1] for one in found if one is not None and one[1] in linked}
        listed |= named
        if not named:
            tasks.append(entry)
    return tasks, listed


def _names_items(entry: Entry, text: str) -> bool:
    """Whether ``entry`` begins with the names of items, or ends with them in parentheses."""
    if not entry.mentions:
        return False
    first, last = entry.mentions[0], entry.mentions[-1]
    before, after = text[entry.start : first.start], text[last.end : entry.end]
    pairs = pairwise(entry.mentions)
    if not all(_BETWEEN.fullmatch(text[one.end : other.start]) for one, other in pairs):
        return False
    ends = before.endswith(("(", "([")) and not after.strip(")]. ")
    return ends or not before.strip("*_`[<( ")
