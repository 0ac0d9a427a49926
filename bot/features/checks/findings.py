"""What a pull request waits for, as far as its readers may know it. Pure."""

from collections.abc import Collection, Iterator

from bot.features.checks.trailers import Named, named
from bot.frozen import dataclass
from bot.orchestrator import name_lookup
from bot.orchestrator.audience import Audience
from bot.record.link import Link
from bot.state.circles import Path, circle_through
from bot.state.model import Proof, State
from bot.state.waivers import WAIVED, Waiver
from bot.text.mentions import Mention
from bot.vocabulary import Instant, IssueId, ItemState, Relation
from bot.work.status import is_done


@dataclass(frozen=True, slots=True)
class Dependency:
    """``said``: the words that state it, if any do. ``done``: nothing waits for it any more. ``since``: when it was
    stated. ``closes``: the issue that waits for it, if that is not the pull request itself, which closes it.
    """

    item: IssueId
    state: ItemState | None
    said: Proof | None
    done: bool
    since: Instant
    closes: IssueId | None = None
    waived: bool = False


@dataclass(frozen=True, slots=True)
class Findings:
    """``open``, ``waived`` and ``done``: what ``item`` depends on. ``needed_by``: what depends on it.

    ``unread``: what lines of its description state as dependencies, and what is none. ``late``: those of them that
    exist, although they were not read as dependencies. ``misread``: those of them that count as open. ``circle``: a
    path through it that ends where it begins.
    """

    item: IssueId
    open: tuple[Dependency, ...] = ()
    waived: tuple[Dependency, ...] = ()
    done: tuple[Dependency, ...] = ()
    needed_by: tuple[IssueId, ...] = ()
    unread: tuple[Named, ...] = ()
    late: tuple[Named, ...] = ()
    misread: tuple[Named, ...] = ()
    circle: Path | None = None
    waiver: Waiver | None = None

    @property
    def free(self) -> bool:
        """Whether it may merge."""
        return not self.open and not self.misread

    @property
    def excused(self) -> bool:
        """Whether it would have to wait without the waiver."""
        lines = not self.misread and any(not one.inverse for one in self.unread)
        return bool(self.waived) or lines

    @property
    def silent(self) -> bool:
        """Whether it depends on nothing, and never did."""
        return not (self.open or self.waived or self.done or self.unread)


def findings(item: IssueId, audience: Audience, beside: Collection[IssueId] = ()) -> Findings:
    """``beside``: pull requests that merge together with ``item``, so that it need not wait for them."""
    state, waiver = audience.state, WAIVED.of(audience.state).get(item)
    needed = needs(item, audience, beside)
    left = [one for one in needed if not one.done]
    waived = tuple(one for one in left if one.waived)
    unread = dict(_unread(item, audience))
    known = state.items.get(item)
    excused = waiver is not None and known is not None and waiver.body == known.body
    return Findings(
        item,
        open=tuple(one for one in left if one not in waived),
        waived=waived,
        done=tuple(one for one in needed if one.done),
        needed_by=tuple(sorted(audience.work.needed_by(item))),
        unread=tuple(unread),
        late=tuple(one for one, late in unread.items() if late),
        misread=() if excused else tuple(one for one in unread if not one.inverse),
        circle=_circle(item, left, audience),
        waiver=waiver,
    )


def needs(
    item: IssueId, audience: Audience, beside: Collection[IssueId] = ()
) -> tuple[Dependency, ...]:
    """What ``item`` depends on, done or not."""
    return tuple({one.item: one for one in _needed(item, audience, beside)}.values())


def _needed(item: IssueId, audience: Audience, beside: Collection[IssueId]) -> Iterator[Dependency]:
    """What the issues that it closes wait for, then what it waits for itself, so that the latter counts."""
    state = audience.state
    for one, closes in audience.work.to_merge(item):
        record = state.links[one.link]
        done = is_done(one.item, state) or one.item in beside
        yield Dependency(
            one.item,
            audience.state_of(one.item),
            next((proof for proof in record.live if audience.readable(proof.origin.item)), None),
            done,
            record.since,
            closes,
            waived=not done and not audience.work.holds_up(item, one),
        )


def _circle(item: IssueId, left: list[Dependency], audience: Audience) -> Path | None:
    def onward(step: IssueId) -> Iterator[IssueId]:
        return filter(audience.open, (one.item for one in audience.work.dependencies(step)))

    for one in left:
        path = circle_through(Link(item, Relation.DEPENDS_ON, one.item), onward)
        if path is not None:
            return path
    return None


def _unread(item: IssueId, audience: Audience) -> Iterator[tuple[Named, bool]]:
    """Names that lead to no item which readers can see, hidden or missing alike; and, with true, those that do today.

    The latter are no links yet, since a text is read once.
    """
    state, where = audience.state, audience.where
    known = state.items.get(item)
    text = audience.words(known.body) if known is not None and known.body else None
    if text is None or state.app is None:
        return
    found = {
        one: _found(one.mention, audience) if one.mention else None
        for one in named(text, name_lookup.grammar_of(state, state.app, where))
    }
    # what stands beside a wrong name is linked once that is corrected
    wrong = {one.line for one, other in found.items() if other is None}
    for one, other in found.items():
        if other is None:
            yield one, False
        elif other != item and one.line not in wrong and not _linked(item, other, state):
            yield one, True


def _found(mention: Mention, audience: Audience) -> IssueId | None:
    """The item that is meant, if readers can see it."""
    found = name_lookup.look_up(mention, audience.where, audience.state)
    known = found is not None and found[1] in audience.state.items
    return found[1] if found and known and audience.readable(found[1]) else None


def _linked(item: IssueId, other: IssueId, state: State) -> bool:
    """Whether a dependency between them is known, even if somebody overruled it."""
    ways = ((item, other), (other, item))
    return any(Link(one, Relation.DEPENDS_ON, to) in state.links for one, to in ways)
