"""What a pull request waits for, as far as its readers may know it. Pure."""

from collections.abc import Collection, Iterator

from bot.frozen import dataclass
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.guesses import guesses
from bot.orchestrator.say.unresolved import Cause, Unresolved, find_inherited, unresolved
from bot.record.link import Link, Origin
from bot.state.cycles import ItemPath, find_cycle_through_link
from bot.state.feature_tables.branches import list_base_pulls
from bot.state.feature_tables.waivers import WAIVERS, Waiver
from bot.state.model import Proof
from bot.vocabulary import Instant, IssueId, ItemState, Relation
from bot.work.closing import Closer, determine_issue_closers
from bot.work.references import is_text_waived
from bot.work.status import Work


@dataclass(frozen=True, slots=True)
class Dependency:
    """``proof``: the words that state the dependency, if any. ``done``: it is met. ``since``: when it was stated.
    ``closes``: the issue from which the pull request inherits it by closing that issue. ``either``: it is one of
    several alternatives.
    """

    item: IssueId
    state: ItemState | None
    proof: Proof | None
    done: bool
    since: Instant
    closes: IssueId | None = None
    waived: bool = False
    either: bool = False


@dataclass(frozen=True, slots=True)
class Findings:
    """``open``, ``waived`` and ``done``: the dependencies of ``item``. ``needed_by``: its dependents.

    ``unread``: the dependencies that it states or inherits and that lead to no link. ``misread``: those of them that
    count as open. ``circle``: a cycle through ``item``.

    The other fields never block. ``guessed``: dependencies that words may mean. ``based_on``: the open pull requests
    from its base branch. ``left_open``: the issues that it says it closes, and that its merge will not close.
    ``closed``: those that ecos will close.
    """

    item: IssueId
    open: tuple[Dependency, ...] = ()
    waived: tuple[Dependency, ...] = ()
    done: tuple[Dependency, ...] = ()
    needed_by: tuple[IssueId, ...] = ()
    unread: tuple[Unresolved, ...] = ()
    misread: tuple[Unresolved, ...] = ()
    guessed: tuple[tuple[Link, Proof], ...] = ()
    based_on: tuple[IssueId, ...] = ()
    left_open: tuple[tuple[IssueId, Closer], ...] = ()
    closed: tuple[IssueId, ...] = ()
    circle: ItemPath | None = None
    waiver: Waiver | None = None

    @property
    def free(self) -> bool:
        """Whether the pull request may merge."""
        return not self.open and not self.misread

    @property
    def excused(self) -> bool:
        """Whether the pull request would have to wait without the waiver."""
        lines = not self.misread and any(not one.inverse for one in self.unread)
        return bool(self.waived) or lines

    @property
    def silent(self) -> bool:
        """Whether there is nothing to report."""
        notes = self.guessed or self.based_on or self.left_open
        return not (self.open or self.waived or self.done or self.unread or notes)


def findings(item: IssueId, audience: Audience, beside: Collection[IssueId] = ()) -> Findings:
    """``beside``: pull requests that merge together with ``item``, so that it need not wait for them."""
    state = audience.state
    waiver = WAIVERS.of(audience.state).get(item)
    needed = needs(item, audience, beside)
    left = [one for one in needed if not one.done]
    waived = tuple(one for one in left if one.waived)
    inherited = tuple(find_inherited(item, audience))
    unread = (*unresolved(item, audience), *inherited)
    if audience.state.app is not None and not inherited and _has_lost(item, audience):
        unread += (Unresolved(Origin(item), 1, "", Cause.LOST),)
    closers = determine_issue_closers(item, audience.work).items()
    stated = {one.item for one in needed}
    return Findings(
        item,
        open=tuple(one for one in left if one not in waived),
        waived=waived,
        done=tuple(one for one in needed if one.done),
        needed_by=tuple(sorted(audience.work.find_stated_dependents(item))),
        unread=unread,
        misread=tuple(
            one for one in unread if not one.inverse and not is_text_waived(item, one.origin, state)
        ),
        guessed=tuple(one for one in _guessed(item, audience) if one[0].target not in stated),
        based_on=tuple(one for one in list_base_pulls(item, state) if one not in stated),
        left_open=tuple(one for one in closers if not one[1].closes_issue),
        closed=tuple(issue for issue, by in closers if by is Closer.ECOS),
        circle=_cycle(item, left, audience),
        waiver=waiver,
    )


def needs(
    item: IssueId, audience: Audience, beside: Collection[IssueId] = ()
) -> tuple[Dependency, ...]:
    """What ``item`` depends on, done or not."""
    return tuple({one.item: one for one in _needed(item, audience, beside)}.values())


def _needed(item: IssueId, audience: Audience, beside: Collection[IssueId]) -> Iterator[Dependency]:
    """The dependencies of the issues that ``item`` closes, then its own, which override them."""
    state = audience.state
    for one, closes in audience.work.find_merge_dependencies(item):
        record = state.links[one.link]
        done = audience.work.is_dependency_met(item, one) or one.item in beside
        yield Dependency(
            item=one.item,
            state=audience.state_of(one.item),
            proof=next(
                (proof for proof in record.active_proofs if audience.readable(proof.origin.item)),
                None,
            ),
            done=done,
            since=record.began_at,
            closes=closes,
            waived=not done and not audience.work.is_blocked_by(item, one),
            either=record.is_alternative,
        )


def _cycle(item: IssueId, left: list[Dependency], audience: Audience) -> ItemPath | None:
    def onward(step: IssueId) -> Iterator[IssueId]:
        return filter(
            audience.open, (one.item for one in audience.work.find_direct_dependencies(step))
        )

    for one in left:
        path = find_cycle_through_link(Link(item, Relation.DEPENDS_ON, one.item), onward)
        if path is not None:
            return path
    return None


def _guessed(item: IssueId, audience: Audience) -> Iterator[tuple[Link, Proof]]:
    """The guessed open dependencies of ``item``, from texts by its author or by people with triage rights."""
    state = audience.state
    known = state.items.get(item)
    for link, proof in guesses(audience.shown(item, confirmed=False), state).items():
        counts = proof.has_triage_rights or (
            known is not None and proof.provenance.by == known.author.id
        )
        waits = link.source == item and link.relation is Relation.DEPENDS_ON
        if waits and counts and audience.open(link.target):
            yield link, proof


def _has_lost(item: IssueId, audience: Audience) -> bool:
    """Whether ``item`` depends on an upstream item that is no longer public and that its own texts do not name, or
    on one that is out of reach.

    This reveals nothing: GitHub answers alike for another owner's private and deleted repositories.
    """
    state = audience.state
    if audience.work.has_unreachable_merge_blocker(item):
        return True
    lost = {
        repo
        for repo, one in state.repositories.items()
        if one.installation is None and not audience.may_name(repo)
        if not name_lookup.is_ours(one.snapshot.name, audience.where, state)
    }
    if not lost:
        return False
    work = Work(state, lambda repo: repo in lost or audience.may_name(repo), audience.now)
    return any(
        one.item.repo in lost and not work.is_dependency_met(item, one)
        for one, _ in work.find_merge_dependencies(item)
        if one.of != item or not state.links[one.link].active_proofs
    )
