"""The status of an item, and the reasons for it."""

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cache, cached_property
from itertools import chain
from operator import attrgetter

from bot.record.action import BLOCKED_LABEL
from bot.record.link import Origin
from bot.record.snapshots import ItemSnapshot
from bot.state import repo_settings
from bot.state.feature_tables.activity import moved_at
from bot.state.feature_tables.attempts import Need, need_of
from bot.state.feature_tables.claims import Stage, marked, taken
from bot.state.feature_tables.holds import excess_releases, open_question
from bot.state.feature_tables.joint_runs import (
    MEMBERS,
    find_first_member,
    find_joined_pull,
    list_members,
)
from bot.state.feature_tables.plans import DIGESTS
from bot.state.model import State
from bot.state.reach import find_out_of_reach
from bot.state.visibility import may_know, may_know_in_reach
from bot.text.skills import label_digest
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, Relation, RepoId
from bot.work import no_work
from bot.work.closing import closings, list_issues_to_close
from bot.work.dependencies import Dependency, DependencyGraph
from bot.work.endings import ending, is_dropped
from bot.work.graph import reached
from bot.work.near import NONE
from bot.work.reasons import STATUS_OF, Reason, Standing, Status, Why
from bot.work.references import BlockerReference, explain_references

OUTSIDER_DAYS = 14
"""An outsider's pull request counts as work on an issue until it has been idle for this many days."""


_READY = Standing(Status.READY)
_ORDER = {why: nth for nth, why in enumerate(STATUS_OF)}


def is_workable(item: IssueId, state: State) -> bool:
    """Whether ``item`` is an open issue in an unarchived repository where ecos is installed."""
    known = state.items.get(item)
    home = state.repositories.get(item.repo)
    if known is None or home is None or home.installation is None or home.snapshot.archived:
        return False
    return known.kind is ItemKind.ISSUE and known.state is ItemState.OPEN


class Work(DependencyGraph):
    """The model of work for one viewer, state and day. ``now`` defaults to the time of the newest entry.

    What waits for a repository that is out of reach goes on waiting, if the viewer ``would_see`` that otherwise.
    """

    def __init__(
        self,
        state: State,
        sees: Callable[[RepoId], bool],
        now: Instant | None = None,
        would_see: Callable[[RepoId], bool] = lambda _: True,
    ) -> None:
        super().__init__(state, sees)
        self._now = now
        self._would_see = would_see
        self.today = (now or state.recorded_at) // DAY
        self._standings: dict[IssueId, Standing] = {}
        self._joined: dict[tuple[IssueId, IssueId], bool] = {}
        self._holds: dict[RepoId, Mapping[str, str]] = {}

    @cached_property
    def all_open(self) -> list[ItemSnapshot]:
        """Also those that the viewer does not see. It reads all items."""
        is_open = ItemState.OPEN
        return [one for one in self.state.items.values() if one.state is is_open]

    @cached_property
    def _lost(self) -> frozenset[RepoId]:
        """The repositories that the viewer does not see only because they are out of reach."""
        lost = find_out_of_reach(self.state.with_out_of_reach())
        return frozenset(repo for repo in lost if self._would_see(repo) and not self.sees(repo))

    @cached_property
    def _in_reach(self) -> "Work":
        """The model as it would be with the lost repositories, by what was last known of them."""
        sees = self.sees
        lost = self._lost
        wider = self.state.with_out_of_reach()
        return Work(wider, lambda repo: repo in lost or sees(repo), self._now, self._would_see)

    @property
    def consulted(self) -> Collection[IssueId]:
        own = super().consulted
        return {*own, *self._in_reach.consulted} if self._lost else own

    def unresolved(self, item: IssueId) -> list[BlockerReference]:
        """A reference into a lost repository is not among them: it blocks only if it did before."""
        references = super().unresolved(item)
        if not self._lost:
            return references
        anyway = {reference.words for reference in self._in_reach.unresolved(item)}
        return [reference for reference in references if reference.words in anyway]

    def blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """An issue that runs in a joint run, or has joined it, does not wait for other work that has joined."""
        blockers = super().blockers(item)
        member = MEMBERS.of(self.state).get(item) if blockers else None
        if member is None or (member.pull and not self._find_joined_pull(item)):
            return blockers
        return tuple(
            blocker for blocker in blockers if not self.has_joined(blocker.item, member.plan)
        )

    def has_joined(self, item: IssueId, plan: IssueId) -> bool:
        """Whether the open work of ``item``, and all that it needs, is on the branches of the run of ``plan``."""
        if (item, plan) not in self._joined:
            self._joined[item, plan] = all(
                self._is_on_branch(needed, plan) or self._is_only_its_parts(needed)
                for needed in chain((item,), reached(item, self._list_needed))
            )
        return self._joined[item, plan]

    def list_pieces(self, item: IssueId) -> list[IssueId]:
        """List ``item``, or for a sub-plan the open work at any depth that has no parts itself."""
        items = {item, *reached(item, self._list_open_issues)}
        return sorted(piece for piece in items if not self._is_only_its_parts(piece))

    def _list_open_issues(self, item: IssueId) -> list[IssueId]:
        """List the open work of ``item``, without the pull requests that issues have joined."""
        return [part for part in self.open_work(item) if not list_members(part, self.state)]

    def _list_needed(self, item: IssueId) -> list[IssueId]:
        return [*(needed.item for needed in self.unmet(item)), *self._list_open_issues(item)]

    def _find_joined_pull(self, issue: IssueId) -> IssueId | None:
        member = MEMBERS.of(self.state).get(issue)
        for item in filter(None, (issue, member and member.pull)):
            self.end(item)  # That makes it one of the consulted items.
        return find_joined_pull(issue, self.state)

    def _is_on_branch(self, issue: IssueId, plan: IssueId) -> bool:
        if not self._find_joined_pull(issue) or not self.is_open(issue) or self.unresolved(issue):
            return False
        return MEMBERS.of(self.state)[issue].plan == plan

    def _is_only_its_parts(self, item: IssueId) -> bool:
        """Whether ``item`` is an open sub-plan that has no work besides other items."""
        if not self.is_open(item) or not self.work_of(item) or item in MEMBERS.of(self.state):
            return False
        has_tasks = any(entry.ticked is False and not entry.items for entry in self.entries(item))
        if has_tasks or self.unresolved(item) or self.has_lost_work(item):
            return False
        if item in self.masters or self.open_work(item):
            return True
        return no_work.is_finished_epic(item, self, self._counts_as_done)

    def is_blocked(self, item: IssueId) -> bool:
        return super().is_blocked(item) or bool(self.lost_blockers(item))

    def lost_blockers(self, item: IssueId) -> list[Dependency]:
        """The blockers of ``item`` that do not show while a repository is out of reach. Never name them."""
        if not self._lost:
            return []
        shown = {blocker.item for blocker in self.blockers(item)}
        return [blocker for blocker in self._in_reach.blockers(item) if blocker.item not in shown]

    def has_lost_work(self, item: IssueId) -> bool:
        """Whether ``item`` has open work that does not show while a repository is out of reach."""
        return bool(self._lost) and self._in_reach.open_work(item) != self.open_work(item)

    def has_lost_to_merge(self, pull: IssueId) -> bool:
        """Whether ``pull`` has an unmet dependency that does not show while a repository is out of reach."""
        if not self._lost:
            return False
        shown = {needed.item for needed, _ in self.to_merge(pull)}
        hidden = (needed for needed, _ in self._in_reach.to_merge(pull) if needed.item not in shown)
        return any(not self._in_reach.is_met(pull, needed) for needed in hidden)

    def _waits_for_lost(self, item: IssueId, shown: list[Reason]) -> bool:
        """Whether a lost blocker holds ``item``, or it only seems ready or finished without a lost part or the like."""
        if not self._lost:
            return False
        seems_free = all(reason.why is Why.PARTS_DONE for reason in shown)
        held = (
            reason.why is not Why.PARTS_DONE for reason in self._in_reach.standing(item).reasons
        )
        return bool(self.lost_blockers(item)) or (seems_free and any(held))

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
            shown = [
                *self._on_hold(item),
                *(self._blocked(item) if self.is_linked(item) else ()),
                *explain_references(item, self.unresolved(item)),
                *self._under_way(item),
            ]
            yield from shown
            if self._waits_for_lost(item, shown):
                yield Reason(Why.UNRESOLVED)

    def _on_hold(self, item: IssueId) -> Iterator[Reason]:
        if question := open_question(item, self.state):
            why = Why.DROP_PROPOSED if question.not_planned else Why.QUESTION
            yield Reason(why, asker=str(question.by))
        if excess_releases(item, self.state):
            yield Reason(Why.GIVEN_BACK)
        if need_of(item, self.state) is Need.STOPPED:
            yield Reason(Why.STOPPED)
        if asked := self._find_asked_member(item):
            yield Reason(Why.PULL_CLOSED, (asked,))
        yield from (Reason(Why.LABEL, label=one) for one in self._hold_labels(item))
        if self.is_linked(item):
            originals = sorted(self.near(item).originals)
            if standing := tuple(one for one in originals if self._outlives(one, item)):
                yield Reason(Why.DUPLICATE, standing)
            if dropped := self.dropped_parents(item):
                yield Reason(Why.PARENT_DROPPED, dropped)
        if self.state.repositories[item.repo].snapshot.archived:
            yield Reason(Why.ARCHIVED)

    def _find_asked_member(self, item: IssueId) -> IssueId | None:
        """Find the other issue that must begin again first, if the joint pull request of ``item`` was closed."""
        member = MEMBERS.of(self.state).get(item)
        if member is None or member.pull is None or self.end(member.pull) is not Status.DROPPED:
            return None
        first = find_first_member(member.pull, self.state)
        if first is None or first == item:
            return None
        self.end(first)  # That makes it one of the consulted items.
        return first

    def _blocked(self, item: IssueId) -> Iterator[Reason]:
        groups: dict[tuple[Why, IssueId, IssueId | None], list[Dependency]] = {}
        for blocker in self.blockers(item):
            why = Why.WAITS_FOR_DROPPED if is_dropped(blocker.item, self.state) else Why.WAITS
            key = (Why.ORDER if blocker.order else why, blocker.of, blocker.listed_in)
            groups.setdefault(key, []).append(blocker)
        for (why, holder, plan), blockers in groups.items():
            yield Reason(
                why,
                items=tuple(blocker.item for blocker in blockers),
                through=None if holder == item else holder,
                plan=plan,
                quotes=tuple(blocker.order for blocker in blockers if blocker.order),
            )

    def _no_work(self, issue: IssueId) -> Iterator[Reason]:
        """Yield why an issue that is no master issue and has no open part is nothing to start."""
        if no_work.is_discussion(issue, self.state):
            yield Reason(Why.DISCUSSION)
        elif no_work.is_standing_list(issue, self):
            yield Reason(Why.STANDING_LIST)
        elif no_work.is_bare_list(issue, self):
            yield Reason(Why.BARE_LIST)
        elif self.is_linked(issue) and no_work.is_finished_epic(issue, self, self._counts_as_done):
            yield Reason(Why.PARTS_DONE)
        elif pulls := self._find_merged_implementations(issue):
            yield Reason(Why.IMPLEMENTATION_MERGED, pulls)

    def _under_way(self, item: IssueId) -> Iterator[Reason]:
        state = self.state
        linked = self.is_linked(item)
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
        elif item not in self.masters and state.items[item].kind is ItemKind.ISSUE:
            yield from self._no_work(item)
        if item in self.masters:
            yield Reason(Why.MASTER)
        if item in DIGESTS.of(state):
            yield Reason(Why.DIGEST)
        if state.repositories[item.repo].installation is None:
            yield Reason(Why.UPSTREAM)

    def _hold_labels(self, item: IssueId) -> Iterator[str]:
        """The labels that put ``item`` on hold. The "blocked" label counts only if set by hand without a blocker."""
        labels = marked(item, self.state).marks.labels
        home = self.state.repositories[item.repo]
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
            has_blocker = self.is_blocked(item) or self.unmet(item)
            if name != repo_settings.label_of(self.state, item.repo) or not has_blocker:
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

    def _find_merged_implementations(self, issue: IssueId) -> tuple[IssueId, ...]:
        """Find the pull requests that implement ``issue`` and were merged since it was last opened.

        They do not count while somebody has taken the issue, or another pull request is open for it.
        """
        state = self.state
        pulls = self.near(issue).implemented_by if self.is_linked(issue) else NONE
        if not pulls or taken(issue, state) or any(map(self.is_open, pulls)):
            return ()
        opened_at = state.since.get(issue, 0)
        known = filter(None, map(state.items.get, pulls))
        merged = (pull.id for pull in known if pull.state is ItemState.MERGED)
        return tuple(sorted(pull for pull in merged if state.since.get(pull, 0) >= opened_at))

    def idle_days(self, item: IssueId) -> int:
        known = self.state.items.get(item)
        return self.today - moved_at(known, self.state) // DAY if known else 0

    def dropped_parents(self, item: IssueId) -> tuple[IssueId, ...]:
        """The dropped ancestors of ``item``; none if it also belongs to a plan that is still wanted."""

        def given_up(one: IssueId) -> bool:
            return is_dropped(self.original(one), self.state)

        dropped = tuple(filter(given_up, self.ancestors(item)))
        if not dropped:
            return ()
        alive = reached(item, lambda one: (up for up in self.parents(one) if not given_up(up)))
        return () if any(not self.parents(one) for one in alive) else dropped

    def to_merge(self, pull: IssueId) -> Iterator[tuple[Dependency, IssueId | None]]:
        """The dependencies of ``pull`` for merging, done or not, each with the issue it is inherited from, if any.

        Unlike its status, this includes the dependencies of the issues that it closes, and its author's unconfirmed
        ones. It excludes issues that the merge will close, unless somebody else stated that dependency.
        """
        near = self.near(pull)
        own = [link for link in near.unconfirmed if link.source == pull]
        closed = {issue for issue, by in closings(pull, self).items() if by.closes}
        for issue in list_issues_to_close(pull, self):
            needed = [one for one in self._gating(issue) if one.item != pull]
            if find_joined_pull(issue, self.state) == pull:
                # A sub-plan cannot be closed before the merge that finishes its work.
                needed = [
                    dependency
                    for dependency in needed
                    if not closed.issuperset(self.list_pieces(dependency.item))
                ]
            yield from ((one, issue) for one in needed if one.item not in closed)
        needs = {link.target: link for link in own if link.relation is Relation.DEPENDS_ON}
        for one in (*self._resolved(pull, needs), *self._gating(pull)):
            if one.item not in closed or (one.of == pull and self._is_imposed(one)):
                yield one, None

    def _gating(self, item: IssueId) -> list[Dependency]:
        """The own and inherited dependencies of ``item`` that may hold a gate."""
        return [needed for needed in self._inherited(item) if not needed.order]

    def unresolved_to_merge(self, pull: IssueId) -> list[BlockerReference]:
        """The unresolved references of ``pull`` and of the issues that it closes, waived or not."""
        items = (pull, *list_issues_to_close(pull, self))
        references = dict.fromkeys(found for item in items for found in self.references(item))
        return [
            found for found in references if found.is_unresolved(self.sees) and not found.by_order
        ]

    def _is_imposed(self, dependency: Dependency) -> bool:
        """Whether somebody other than the pull request's author states the dependency, outside the description."""
        record = self.state.links[dependency.link]
        author = self.state.items[dependency.of].author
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
        parts = self.parts(item)
        needed_by = self.needed_by(item)
        peers = self.masters if item in self.masters else ()
        own = (one for one in work if one in parts or not (one in needed_by or one in peers))
        return tuple(sorted(filter(self.is_open, {*map(self.original, own)} - {item})))

    def awaited(self, item: IssueId) -> list[IssueId]:
        """The open items that must end before an open ``item`` can: its blockers and its work."""
        if not self.is_open(item):
            return []
        blockers = (one.item for one in self.blockers(item) if self.is_open(one.item))
        return [*dict.fromkeys((*blockers, *self.open_work(item)))]

    def served(self, item: IssueId) -> list[IssueId]:
        """The open items whose :meth:`open_work` includes an open ``item``."""
        found = set[IssueId]()
        for one in self.stood_for(item):
            parents = self.parents(one)
            needs = self.needs(one)
            peers = self.masters if one in self.masters else ()
            wholes = filter(self.is_open, self.wholes(one))
            found.update(up for up in wholes if up in parents or not (up in needs or up in peers))
        return sorted(found - {item})

    def obstacles(self, item: IssueId) -> tuple[Reason, ...]:
        """The reasons why ``item`` must not be closed as done."""
        stopping = (Why.WAITS, Why.WAITS_FOR_DROPPED, Why.UNRESOLVED, Why.OPEN_PARTS)
        shown = tuple(one for one in self.standing(item).reasons if one.why in stopping)
        if not shown and self.has_lost_work(item):
            return (Reason(Why.UNRESOLVED),)
        return shown


def for_readers(state: State, where: RepoId | None, now: Instant | None = None) -> Work:
    """The model for the readers of the repository ``where``; ``None`` has everything, even what is out of reach."""
    if where is None:
        return Work(state, state.repositories.__contains__, now)
    sees = cache(lambda repo: may_know(state, repo, where))
    return Work(state, sees, now, lambda repo: may_know_in_reach(state, repo, where))
