"""The status of an item, and the reasons for it. Every rule that changes a status is in this file."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache, cached_property
from operator import attrgetter

from bot.frozen import dataclass
from bot.record.action import BLOCKED_LABEL
from bot.record.link import Link, Origin
from bot.record.snapshots import ItemSnapshot
from bot.state import repo_settings
from bot.state.feature_tables.activity import moved_at
from bot.state.feature_tables.attempts import Need, need_of
from bot.state.feature_tables.branches import has_change_of, is_on_side_branch
from bot.state.feature_tables.claims import Stage, marked, taken
from bot.state.feature_tables.holds import excess_releases, open_question
from bot.state.feature_tables.plans import DIGESTS
from bot.state.feature_tables.waivers import WAIVED
from bot.state.model import State
from bot.state.visibility import may_know
from bot.text.skills import label_digest
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, Relation, RepoId
from bot.work.closing import closings, list_issues_to_close
from bot.work.graph import Graph, own_proofs, reached
from bot.work.reasons import STATUS_OF, Reason, Standing, Status, Why
from bot.work.references import (
    BlockerReference,
    explain_references,
    is_text_waived,
    read_references,
)

OUTSIDER_DAYS = 14
"""An outsider's pull request counts as work on an issue until it has been idle for this many days."""


@dataclass(frozen=True, slots=True)
class Dependency:
    """``of`` depends on ``item``, or on its duplicate ``named``. ``link`` has the evidence for that."""

    of: IssueId
    item: IssueId
    named: IssueId
    link: Link

    @property
    def listed_in(self) -> IssueId | None:
        """The plan whose entry states the dependency, if any."""
        ends = {self.link.source, self.link.target} - {self.named, self.of}
        return ends.pop() if ends else None


_READY = Standing(Status.READY)
_ORDER = {why: nth for nth, why in enumerate(STATUS_OF)}


def ending(item: IssueId, state: State) -> Why | None:
    """How ``item`` ended; ``None`` while it is open, unknown, or on a side branch."""
    known = state.items.get(item)
    if known is None or known.state is ItemState.OPEN:
        return None
    if known.kind is ItemKind.PULL_REQUEST:
        if is_on_side_branch(item, state):
            return None
        return Why.MERGED if known.state is ItemState.MERGED else Why.UNMERGED
    return Why.NOT_PLANNED if marked(item, state).marks.not_planned else Why.COMPLETED


def is_done(item: IssueId, state: State) -> bool:
    return (why := ending(item, state)) is not None and STATUS_OF[why] is Status.DONE


def is_dropped(item: IssueId, state: State) -> bool:
    return (why := ending(item, state)) is not None and STATUS_OF[why] is Status.DROPPED


def is_workable(item: IssueId, state: State) -> bool:
    """Whether ``item`` is an open issue in an unarchived repository where ecos is installed."""
    known, home = state.items.get(item), state.repositories.get(item.repo)
    if known is None or home is None or home.installation is None or home.snapshot.archived:
        return False
    return known.kind is ItemKind.ISSUE and known.state is ItemState.OPEN


class Work(Graph):
    """The model of work for one viewer, state and day. ``now`` defaults to the time of the newest entry."""

    def __init__(
        self, state: State, sees: Callable[[RepoId], bool], now: Instant | None = None
    ) -> None:
        super().__init__(state, sees)
        self.today = (now or state.recorded_at) // DAY
        self._dependencies: dict[IssueId, tuple[Dependency, ...]] = {}
        self._unmet: dict[IssueId, tuple[Dependency, ...]] = {}
        self._references: dict[IssueId, tuple[BlockerReference, ...]] = {}
        self._ends: dict[IssueId, Status | None] = {}
        self._standings: dict[IssueId, Standing] = {}
        self._holds: dict[RepoId, Mapping[str, str]] = {}

    @cached_property
    def all_open(self) -> list[ItemSnapshot]:
        """Also those that the viewer does not see. It reads all items."""
        is_open = ItemState.OPEN
        return [one for one in self.state.items.values() if one.state is is_open]

    @property
    def consulted(self) -> Collection[IssueId]:
        """The items that the answers so far depend on."""
        return self._near.keys() | self._ends

    def end(self, item: IssueId) -> Status | None:
        """Done or dropped, if ``item`` has an :func:`ending`. It reads no links, so it is faster than the status."""
        if item not in self._ends:
            why = ending(item, self.state)
            self._ends[item] = STATUS_OF[why] if why else None
        return self._ends[item]

    def is_open(self, item: IssueId) -> bool:
        known = self.state.items.get(item)
        return known is not None and known.state is ItemState.OPEN

    def status(self, item: IssueId) -> Status:
        return self.standing(item).status

    def standing(self, item: IssueId) -> Standing:
        if (known := self._standings.get(item)) is None:
            reasons = tuple(sorted(self._reasons(item), key=lambda one: _ORDER[one.why]))
            known = Standing(STATUS_OF[reasons[0].why], reasons) if reasons else _READY
            self._standings[item] = known
        return known

    def _reasons(self, item: IssueId) -> Iterator[Reason]:
        original = self.original(item)
        if (ended := ending(item, self.state)) is not None:
            yield Reason(ended) if original == item else Reason(Why.REPLACED, (original,))
        elif item not in self.state.items:
            yield Reason(Why.UPSTREAM)
        elif not self.is_open(item):
            yield Reason(Why.SIDE_BRANCH)
        else:
            yield from self._on_hold(item)
            yield from self._blocked(item) if self.is_linked(item) else ()
            yield from explain_references(item, self.unresolved(item))
            yield from self._under_way(item)

    def _on_hold(self, item: IssueId) -> Iterator[Reason]:
        if question := open_question(item, self.state):
            why = Why.DROP_PROPOSED if question.not_planned else Why.QUESTION
            yield Reason(why, asker=str(question.by))
        if excess_releases(item, self.state):
            yield Reason(Why.GIVEN_BACK)
        if need_of(item, self.state) is Need.STOPPED:
            yield Reason(Why.STOPPED)
        yield from (Reason(Why.LABEL, label=one) for one in self._hold_labels(item))
        if self.is_linked(item):
            originals = sorted(self.near(item).originals)
            if standing := tuple(one for one in originals if self._outlives(one, item)):
                yield Reason(Why.DUPLICATE, standing)
            if dropped := self.dropped_parents(item):
                yield Reason(Why.PARENT_DROPPED, dropped)
        if self.state.repositories[item.repo].snapshot.archived:
            yield Reason(Why.ARCHIVED)

    def _blocked(self, item: IssueId) -> Iterator[Reason]:
        groups: dict[tuple[Why, IssueId, IssueId | None], list[IssueId]] = {}
        for one in self.blockers(item):
            why = Why.WAITS_FOR_DROPPED if is_dropped(one.item, self.state) else Why.WAITS
            groups.setdefault((why, one.of, one.listed_in), []).append(one.item)
        for (why, holder, plan), items in groups.items():
            yield Reason(why, tuple(items), None if holder == item else holder, plan=plan)

    def _under_way(self, item: IssueId) -> Iterator[Reason]:
        state, linked = self.state, self.is_linked(item)
        if state.items[item].kind is ItemKind.PULL_REQUEST:
            yield Reason(Why.OPEN_PULL)
        if (held := taken(item, state)) is not None:
            reviewed = held.stage in (Stage.IN_REVIEW, Stage.MERGED)
            pull = (held.pull,) if held.pull and self.sees(held.pull.repo) else ()
            yield Reason(Why.HAS_PULL if reviewed else Why.TAKEN, pull, taken=held)
        if linked and not (held and held.pull) and (pulls := tuple(self._other_pulls(item))):
            yield Reason(Why.HAS_PULL, pulls)
        if linked and (pulls := self._implementing_pulls(item, held.pull if held else None)):
            yield Reason(Why.IMPLEMENTED, pulls)
        if linked and (parts := self.open_work(item)):
            yield Reason(Why.OPEN_PARTS, parts)
        if item in self.masters:
            yield Reason(Why.MASTER)
        if item in DIGESTS.of(state):
            yield Reason(Why.DIGEST)
        if state.repositories[item.repo].installation is None:
            yield Reason(Why.UPSTREAM)

    def _hold_labels(self, item: IssueId) -> Iterator[str]:
        """The labels that put ``item`` on hold. The "blocked" label counts only if set by hand without a blocker."""
        labels, home = marked(item, self.state).marks.labels, self.state.repositories[item.repo]
        if not labels:
            return
        if item.repo not in self._holds:
            names = repo_settings.hold_labels(self.state, home.snapshot)
            own = repo_settings.label_of(self.state, item.repo)
            self._holds[item.repo] = {label_digest(one): one for one in (*names, own) if one}
        for name in filter(None, map(self._holds[item.repo].get, labels)):
            ours = self.state.own.get((item, BLOCKED_LABEL))
            if ours is not None and label_digest(ours.text or "") == label_digest(name):
                continue
            if name != repo_settings.label_of(self.state, item.repo) or not self.is_blocked(item):
                yield name

    def _outlives(self, original: IssueId, item: IssueId) -> bool:
        """Of two issues that are duplicates of each other, one remains work: the open one, else the older."""
        if self.original(original) == item:
            return False
        mutual = item in self.near(original).originals and self.is_open(original)
        created = attrgetter("created_at", "id")
        return not mutual or created(self.state.items[original]) < created(self.state.items[item])

    def _other_pulls(self, item: IssueId) -> Iterator[IssueId]:
        """The open pull requests that close ``item`` and hold no claim: those of outsiders, and private ones."""
        near = self.near(item)
        links = (one for one in near.unconfirmed if one.relation is Relation.CLOSES)
        for pull in sorted({*near.closed_by, *(one.source for one in links if one.target == item)}):
            known = self.state.items.get(pull)
            recent = pull in near.closed_by or self.idle_days(pull) < OUTSIDER_DAYS
            if known is not None and known.is_open_pull and recent:
                yield pull

    def _implementing_pulls(self, item: IssueId, claimed: IssueId | None) -> tuple[IssueId, ...]:
        """The open pull requests that implement ``item``, except those that another reason names."""
        near = self.near(item)
        pulls = near.implemented_by.keys() - near.closed_by.keys()
        return tuple(sorted(pull for pull in pulls if pull != claimed and self.is_open(pull)))

    def idle_days(self, item: IssueId) -> int:
        known = self.state.items.get(item)
        return self.today - moved_at(known, self.state) // DAY if known else 0

    def original(self, item: IssueId) -> IssueId:
        """The original of an item that was closed as a duplicate; for any other item, the item itself."""
        if self.end(item) is not Status.DROPPED:
            return item
        at, seen = item, {item}
        while (originals := self.near(at).originals) and is_dropped(at, self.state):
            at = min(originals)
            if at in seen:
                return item
            seen.add(at)
        return at

    def ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """As in the graph, and above an ancestor that was closed as a duplicate also its original."""
        found = super().ancestors(item)
        for whole in (queue := [*found]):
            original = self.original(whole)
            if original != item and original not in found:
                above = {original: whole, **super().ancestors(original)}
                new = {up: below for up, below in above.items() if up != item and up not in found}
                found = {**found, **new}
                queue += new
        return found

    def heirs(self, item: IssueId) -> list[IssueId]:
        """The items that inherit blockers directly from ``item``: its parts, and those of its duplicates."""
        return [part for whole in self.stood_for(item) for part in self.parts(whole)]

    def dropped_parents(self, item: IssueId) -> tuple[IssueId, ...]:
        """The dropped ancestors of ``item``; none if it also belongs to a plan that is still wanted."""

        def given_up(one: IssueId) -> bool:
            return is_dropped(self.original(one), self.state)

        dropped = tuple(filter(given_up, self.ancestors(item)))
        if not dropped:
            return ()
        alive = reached(item, lambda one: (up for up in self.parents(one) if not given_up(up)))
        return () if any(not self.parents(one) for one in alive) else dropped

    def dependencies(self, item: IssueId) -> tuple[Dependency, ...]:
        """The direct dependencies of ``item``, done or not. A part never waits for its ancestors."""
        if (known := self._dependencies.get(item)) is None:
            known = self._dependencies[item] = self._resolved(item, self.needs(item))
        return known

    def _resolved(self, item: IssueId, needs: Mapping[IssueId, Link]) -> tuple[Dependency, ...]:
        if not needs:
            return ()
        wholes, found = self._exempt(item), dict[IssueId, Dependency]()
        for named in sorted(one for one in needs if not self._is_spared(needs[one], item)):
            target = self.original(named)
            if target != item and target not in wholes and (named == target or target not in found):
                found[target] = Dependency(item, target, named, needs[named])
        return tuple(found.values())

    def _is_spared(self, link: Link, item: IssueId) -> bool:
        """Whether the dependency is not done, but each text that states it names an alternative that is done."""
        record = self.state.links[link]
        if link.relation is not Relation.DEPENDS_ON or link.source != item:
            return False
        if not any(one.either for one in record.proofs) or record.by_deed:
            return False
        done = {
            (proof.origin, proof.either)
            for other in self.state.links_of[item]
            if other.relation is link.relation and other.source == item
            if self.sees(other.target.repo) and is_done(self.original(other.target), self.state)
            for proof in self.state.links[other].live
            if proof.either
        }
        proofs = (*record.weighty, *own_proofs(link, self.state))
        needless = all((one.origin, one.either) in done for one in proofs)
        return needless and not is_done(self.original(link.target), self.state)

    def _exempt(self, item: IssueId) -> Collection[IssueId]:
        """The ancestors that ``item`` never waits for.

        A pull request has none unless its own description says "Part of". Otherwise a comment could make its check
        pass."""
        known, origin = self.state.items.get(item), Origin(item)
        if known is not None and known.kind is ItemKind.PULL_REQUEST:
            links = (self.state.links[one] for one in self.near(item).parents.values())
            return self.ancestors(item) if any(one.confirmed_at(origin) for one in links) else ()
        return self.ancestors(item)

    def blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """The :meth:`unmet` dependencies of an open item; none for a closed one."""
        return self.unmet(item) if self.is_open(item) else ()

    def is_blocked(self, item: IssueId) -> bool:
        """Whether ``item`` has a blocker, resolved or not. It may be on hold as well."""
        return bool(self.blockers(item) or self.unresolved(item))

    def unresolved(self, item: IssueId) -> list[BlockerReference]:
        """The :meth:`references` of an open item that this viewer cannot resolve, unless they are waived."""
        return [
            reference
            for reference in (self.references(item) if self.is_open(item) else ())
            if reference.is_unresolved(self.sees)
            and not is_text_waived(item, reference.origin, self.state)
        ]

    def references(self, item: IssueId) -> Iterator[BlockerReference]:
        """The references to blockers of ``item`` and of its open ancestors that some viewer cannot resolve."""
        ancestors = filter(self.is_open, self.ancestors(item)) if self.is_linked(item) else ()
        for holder in (item, *ancestors):
            if holder not in self._references:
                self._references[holder] = tuple(
                    read_references(holder, self, self._counts_as_done)
                )
            yield from self._references[holder]

    def _counts_as_done(self, item: IssueId) -> bool:
        return is_done(self.original(item), self.state)

    def unmet(self, item: IssueId) -> tuple[Dependency, ...]:
        """The dependencies of ``item`` and of its open ancestors that are neither done nor waived."""
        if (known := self._unmet.get(item)) is None:
            needed = self._inherited(item)
            known = self._unmet[item] = tuple(one for one in needed if self.holds_up(item, one))
        return known

    def paths_to_dependencies(self, item: IssueId) -> Iterator[Dependency]:
        """The dependencies of ``item``, then of its ancestors. An ancestor's own work blocks none of its parts."""
        yield from self.dependencies(item)
        for whole in filter(self.is_open, wholes := self.ancestors(item)):
            for needed in self.dependencies(whole):
                inside = whole in self.ancestors(needed.item) or whole in self.wholes(needed.item)
                if not inside and needed.item not in wholes:
                    yield needed

    def _inherited(self, item: IssueId) -> Sequence[Dependency]:
        first: dict[IssueId, Dependency] = {}
        for needed in self.paths_to_dependencies(item):
            first.setdefault(needed.item, needed)
        return [*first.values()]

    def holds_up(self, item: IssueId, dependency: Dependency) -> bool:
        waiver = WAIVED.of(self.state).get(item)
        if waiver is not None:
            since = self.state.links[dependency.link].since
            if any(waiver.covers(one, since) for one in (dependency.item, dependency.named)):
                return False
        return not self.is_met(item, dependency)

    def is_met(self, item: IssueId, dependency: Dependency) -> bool:
        """Whether the dependency is done or, for a pull request, already merged into its head or base branch."""
        return is_done(dependency.item, self.state) or has_change_of(
            item, dependency.item, self.state
        )

    def to_merge(self, pull: IssueId) -> Iterator[tuple[Dependency, IssueId | None]]:
        """The dependencies of ``pull`` for merging, done or not, each with the issue it is inherited from, if any.

        Unlike its status, this includes the dependencies of the issues that it closes, and its author's unconfirmed
        ones. It excludes issues that the merge will close, unless somebody else stated that dependency.
        """
        near = self.near(pull)
        own = [link for link in near.unconfirmed if link.source == pull]
        closed = {issue for issue, by in closings(pull, self).items() if by.closes}
        for issue in list_issues_to_close(pull, self):
            needed = (one for one in self._inherited(issue) if one.item != pull)
            yield from ((one, issue) for one in needed if one.item not in closed)
        needs = {link.target: link for link in own if link.relation is Relation.DEPENDS_ON}
        for one in (*self._resolved(pull, needs), *self._inherited(pull)):
            if one.item not in closed or (one.of == pull and self._is_imposed(one)):
                yield one, None

    def _is_imposed(self, dependency: Dependency) -> bool:
        """Whether somebody other than the pull request's author states the dependency, outside the description."""
        record, author = self.state.links[dependency.link], self.state.items[dependency.of].author
        links = (
            record.declaration,
            *(one for one in record.weighty if one.origin != Origin(dependency.of)),
        )
        return any(one.provenance.by != author.id for one in links if one is not None)

    def open_work(self, item: IssueId) -> tuple[IssueId, ...]:
        """The open items in the work of ``item``, except those that wait for it. Master issues that only coordinate
        each other do not count as each other's work.
        """
        if not (work := self.work_of(item)):
            return ()
        parts, needed_by = self.parts(item), self.needed_by(item)
        peers = self.masters if item in self.masters else ()
        own = (one for one in work if one in parts or not (one in needed_by or one in peers))
        return tuple(sorted(filter(self.is_open, {*map(self.original, own)} - {item})))

    def awaited(self, item: IssueId) -> list[IssueId]:
        """The open items that must end before an open ``item`` can: its blockers and its work."""
        if not self.is_open(item):
            return []
        blockers = (one.item for one in self.blockers(item) if self.is_open(one.item))
        return [*dict.fromkeys((*blockers, *self.open_work(item)))]

    def stood_for(self, item: IssueId) -> Collection[IssueId]:
        """``item`` and the duplicates that it stands for."""
        if not self.near(item).duplicates:
            return (item,)
        duplicates = reached(item, lambda one: self.near(one).duplicates)
        return (item, *(one for one in duplicates if self.original(one) == item))

    def dependents(self, item: IssueId) -> list[IssueId]:
        """The open items that ``item`` blocks, with the parts that it blocks through them."""
        waiting = {other for one in self.stood_for(item) for other in self.needed_by(one)}
        for one in [*waiting]:
            waiting.update(reached(one, self.heirs))
        return sorted(one for one in waiting if any(by.item == item for by in self.blockers(one)))

    def served(self, item: IssueId) -> list[IssueId]:
        """The open items whose :meth:`open_work` includes an open ``item``."""
        found = set[IssueId]()
        for one in self.stood_for(item):
            parents, needs = self.parents(one), self.needs(one)
            peers = self.masters if one in self.masters else ()
            wholes = filter(self.is_open, self.wholes(one))
            found.update(up for up in wholes if up in parents or not (up in needs or up in peers))
        return sorted(found - {item})

    def obstacles(self, item: IssueId) -> tuple[Reason, ...]:
        """The reasons why ``item`` must not be closed as done."""
        stopping = (Why.WAITS, Why.WAITS_FOR_DROPPED, Why.UNRESOLVED, Why.OPEN_PARTS)
        return tuple(one for one in self.standing(item).reasons if one.why in stopping)


def for_readers(state: State, where: RepoId | None, now: Instant | None = None) -> Work:
    """The model for the readers of the repository ``where``; ``None`` is the terminal, which sees everything."""
    if where is None:
        return Work(state, state.repositories.__contains__, now)
    return Work(state, cache(lambda repo: may_know(state, repo, where)), now)
