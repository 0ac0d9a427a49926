"""Computes the status of an item, and the reasons for it."""

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cache, cached_property
from itertools import chain
from operator import attrgetter

from bot.record.action import BLOCKED_LABEL
from bot.record.link import Origin
from bot.record.snapshots import ItemSnapshot
from bot.state import repo_settings
from bot.state.feature_tables.activity import get_last_activity_time
from bot.state.feature_tables.claims import ClaimStage, find_pull_that_lost_work, get_stored_marks
from bot.state.feature_tables.holds import find_open_question, find_unconfirmed_no_change, list_excess_release_times
from bot.state.feature_tables.joint_runs import (
    JOINT_RUN_MEMBERS,
    find_first_member,
    find_joined_pull,
    list_pull_members,
)
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.feature_tables.removed_work import REMOVED_WORK, is_work_removed
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.state.reachability import find_unreachable_repos
from bot.state.visibility import may_readers_know, may_readers_know_if_reachable
from bot.text.skills import hash_label_as_skill
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, Relation, RepoId
from bot.work import no_work
from bot.work.closing import determine_how_pull_closes_issues, list_issues_pull_is_said_to_close
from bot.work.dependencies import Dependency, DependencyGraph
from bot.work.endings import get_end_reason, is_dropped
from bot.work.graph import find_reachable
from bot.work.manual_steps import MANUAL_STEP_LABEL, is_manual_step
from bot.work.neighbours import NO_LINKED_ITEMS
from bot.work.reasons import STATUS_BY_REASON, ExplainedStatus, ReasonKind, StatusReason, WorkStatus
from bot.work.references import BlockerReference, build_reasons_for_unresolved_references
from bot.work.stops import find_stopped_plan, has_own_stop

OUTSIDER_PULL_IDLE_DAYS = 14
"""An outsider's pull request counts as work on an issue until it has been idle for this many days."""


_READY = ExplainedStatus(WorkStatus.READY)
_REASON_PRECEDENCE = {reason_kind: position for position, reason_kind in enumerate(STATUS_BY_REASON)}


def is_open_issue_in_served_repo(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an open issue in an unarchived repository where ecos is installed."""
    snapshot = state.items.get(item)
    repository = state.repositories.get(item.repo)
    if snapshot is None or repository is None or repository.installation is None or repository.snapshot.archived:
        return False
    return snapshot.kind is ItemKind.ISSUE and snapshot.state is ItemState.OPEN


class WorkModel(DependencyGraph):
    """The model of work: it answers which items are done, blocked or ready, for one viewer, one state and one day.

    ``now`` defaults to the time of the newest log entry. An item that waits for something in a repository
    that is out of reach goes on waiting, if ``would_see`` says that the viewer would otherwise see that
    repository.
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
        self.now = now or state.recorded_at
        self._would_see = would_see
        self.today = self.now // DAY
        self._explained_statuses: dict[IssueId, ExplainedStatus] = {}
        self._has_joined_cache: dict[tuple[IssueId, IssueId], bool] = {}
        self._hold_labels_by_repo: dict[RepoId, Mapping[str, str]] = {}

    @cached_property
    def open_items_including_hidden(self) -> list[ItemSnapshot]:
        """All open items, including those that the viewer cannot see. Computing it reads all items."""
        open_state = ItemState.OPEN
        return [item for item in self.state.items.values() if item.state is open_state]

    @cached_property
    def _unreachable_repos(self) -> frozenset[RepoId]:
        """The repositories that the viewer does not see only because they are out of the token's reach."""
        unreachable = find_unreachable_repos(self.state.include_unreachable_repos())
        return frozenset(repo for repo in unreachable if self._would_see(repo) and not self.sees(repo))

    @cached_property
    def _model_with_unreachable_repos(self) -> "WorkModel":
        """The model as it would be if the unreachable repositories were visible, based on what was last known
        of them.
        """
        sees = self.sees
        unreachable = self._unreachable_repos
        wider_state = self.state.include_unreachable_repos()
        return WorkModel(wider_state, lambda repo: repo in unreachable or sees(repo), self._now, self._would_see)

    @property
    def items_read_so_far(self) -> Collection[IssueId]:
        own_items = super().items_read_so_far
        return (
            {*own_items, *self._model_with_unreachable_repos.items_read_so_far}
            if self._unreachable_repos
            else own_items
        )

    def list_unresolved_blocker_references(self, item: IssueId) -> list[BlockerReference]:
        """List the references to blockers of ``item`` that this viewer cannot resolve to an item.

        A reference into an unreachable repository is not among them: it blocks only if it already did before.
        """
        references = super().list_unresolved_blocker_references(item)
        if not self._unreachable_repos:
            return references
        unresolved_anyway = {
            reference.words for reference in self._model_with_unreachable_repos.list_unresolved_blocker_references(item)
        }
        return [reference for reference in references if reference.words in unresolved_anyway]

    def find_blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """Return the unmet dependencies of ``item`` if it is open, taking joint runs into account.

        An issue that is running in a joint run, or has joined one, does not wait for other work that has
        joined that run. Once it has joined, it does not wait for work that was taken out either, so that it
        can be tested without it.
        """
        blockers = super().find_blockers(item)
        if not blockers:
            return blockers
        member = JOINT_RUN_MEMBERS.of(self.state).get(item)
        plan = member.plan if member and member.pull is None else self.find_joined_plan(item)
        if plan is None:
            return blockers
        return tuple(
            blocker
            for blocker in blockers
            if not self.is_work_on_joint_run_branches(blocker.item, plan)
            and not (member and member.pull and self._lacks_only_removed_work(blocker.item, plan))
        )

    def _lacks_only_removed_work(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether ``item`` and all that it needs joined the run of ``plan``, even if some was taken out."""
        needs = find_reachable(item, self._list_unmet_dependencies_and_open_child_work)
        return all(
            self._is_on_joint_branch(needed, plan)
            or needed in REMOVED_WORK.of(self.state)
            or self._is_sub_plan_without_own_tasks(needed)
            for needed in chain((item,), needs)
        )

    def is_work_on_joint_run_branches(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether the open work of ``item``, and all that it needs, is on the branches of the joint
        run of ``plan``.
        """
        has_joined = self._has_joined_cache
        if (item, plan) in has_joined:
            return has_joined[item, plan]

        def list_unchecked_needs(piece: IssueId) -> list[IssueId]:
            needs = self._list_unmet_dependencies_and_open_child_work(piece)
            return [need for need in needs if not has_joined.get((need, plan))]

        checked = []
        for needed in chain((item,), find_reachable(item, list_unchecked_needs)):
            if not (self._is_on_joint_branch(needed, plan) or self._is_sub_plan_without_own_tasks(needed)):
                has_joined[item, plan] = False
                return False
            checked.append((needed, plan))
        # All that these need was checked too, so a long chain is walked only once.
        has_joined.update(dict.fromkeys(checked, True))
        return True

    def list_leaf_items(self, item: IssueId) -> list[IssueId]:
        """List ``item`` itself or, if it is a sub-plan, its open work at any depth that is not just a
        container of parts.
        """
        items = {item, *find_reachable(item, self._list_open_child_work_without_joint_pulls)}
        return sorted(piece for piece in items if not self._is_sub_plan_without_own_tasks(piece))

    def _list_open_child_work_without_joint_pulls(self, item: IssueId) -> list[IssueId]:
        """List the open work of ``item``, without the pull requests of joint runs."""
        return [part for part in self.find_open_child_work_items(item) if not list_pull_members(part, self.state)]

    def _list_unmet_dependencies_and_open_child_work(self, item: IssueId) -> list[IssueId]:
        """List the items that must be finished before ``item``: its unmet dependencies and its open issues."""
        return [
            *(dependency.item for dependency in self.find_unmet_dependencies(item)),
            *self._list_open_child_work_without_joint_pulls(item),
        ]

    def _find_joined_pull(self, issue: IssueId) -> IssueId | None:
        """Return the pull request that ``issue`` has joined, if any, and count both among the consulted items."""
        member = JOINT_RUN_MEMBERS.of(self.state).get(issue)
        for item in filter(None, (issue, member and member.pull)):
            self.get_final_status(item)  # That makes it one of the consulted items.
        return find_joined_pull(issue, self.state)

    def _is_on_joint_branch(self, issue: IssueId, plan: IssueId) -> bool:
        """Return whether the open ``issue`` has its commit in the joint run of ``plan`` or needs none, and has no
        unresolved blocker.
        """
        return (
            self.find_joined_plan(issue) == plan
            and self.is_open(issue)
            and not self.list_unresolved_blocker_references(issue)
        )

    def find_joined_plan(self, issue: IssueId) -> IssueId | None:
        """Return the plan whose joint run has the commit of ``issue``, or has found that it needs no change."""
        if self._find_joined_pull(issue):
            return JOINT_RUN_MEMBERS.of(self.state)[issue].plan
        question = find_unconfirmed_no_change(issue, self.state)
        return question.unchanged_in if question else None

    def _is_sub_plan_without_own_tasks(self, item: IssueId) -> bool:
        """Return whether ``item`` is an open sub-plan whose work consists only of other items."""
        if not self.is_open(item) or not self.find_child_work_items(item) or item in JOINT_RUN_MEMBERS.of(self.state):
            return False
        has_tasks = any(entry.ticked is False and not entry.items for entry in self.list_plan_work_entries(item))
        if has_tasks or self.list_unresolved_blocker_references(item) or self.has_open_work_in_unreachable_repos(item):
            return False
        if item in self.masters or self.find_open_child_work_items(item):
            return True
        return no_work.is_finished_epic(item, self, self._is_item_or_its_original_done)

    def is_blocked(self, item: IssueId) -> bool:
        """Return whether ``item`` has a blocker, including one that is unresolved or in an unreachable repository."""
        return super().is_blocked(item) or bool(self.list_blockers_in_unreachable_repos(item))

    def list_blockers_in_unreachable_repos(self, item: IssueId) -> list[Dependency]:
        """List the blockers of ``item`` that are hidden while a repository is out of reach. Never name them
        to the viewer.
        """
        if not self._unreachable_repos:
            return []
        visible_blockers = {blocker.item for blocker in self.find_blockers(item)}
        return [
            blocker
            for blocker in self._model_with_unreachable_repos.find_blockers(item)
            if blocker.item not in visible_blockers
        ]

    def has_open_work_in_unreachable_repos(self, item: IssueId) -> bool:
        """Return whether ``item`` has open work that is hidden while a repository is out of reach."""
        return bool(self._unreachable_repos) and self._model_with_unreachable_repos.find_open_child_work_items(
            item
        ) != self.find_open_child_work_items(item)

    def has_merge_blocker_in_unreachable_repo(self, pull: IssueId) -> bool:
        """Return whether ``pull`` has an unmet dependency that is hidden while a repository is out of reach."""
        if not self._unreachable_repos:
            return False
        visible_dependencies = {dependency.item for dependency, _ in self.find_merge_dependencies(pull)}
        hidden_dependencies = (
            dependency
            for dependency, _ in self._model_with_unreachable_repos.find_merge_dependencies(pull)
            if dependency.item not in visible_dependencies
        )
        return any(
            not self._model_with_unreachable_repos.is_dependency_met(pull, dependency)
            for dependency in hidden_dependencies
        )

    def _waits_for_unreachable_item(self, item: IssueId, visible_reasons: list[StatusReason]) -> bool:
        """Return whether ``item`` waits for something in a repository that is out of reach.

        That is so if a blocker there blocks it, or if it only seems ready or finished because a part or the
        like is hidden there.
        """
        if not self._unreachable_repos:
            return False
        seems_free = all(reason.why is ReasonKind.PARTS_DONE for reason in visible_reasons)
        has_other_reason = (
            reason.why is not ReasonKind.PARTS_DONE
            for reason in self._model_with_unreachable_repos.explain_status(item).reasons
        )
        return bool(self.list_blockers_in_unreachable_repos(item)) or (seems_free and any(has_other_reason))

    def get_status(self, item: IssueId) -> WorkStatus:
        """Return the status of ``item``, such as ready, blocked or done."""
        return self.explain_status(item).status

    def explain_status(self, item: IssueId) -> ExplainedStatus:
        """Return the status of ``item`` together with all reasons for it. The result is cached."""
        if (explained := self._explained_statuses.get(item)) is None:
            reasons = tuple(sorted(self._find_status_reasons(item), key=lambda reason: _REASON_PRECEDENCE[reason.why]))
            explained = ExplainedStatus(STATUS_BY_REASON[reasons[0].why], reasons) if reasons else _READY
            self._explained_statuses[item] = explained
        return explained

    def _find_status_reasons(self, item: IssueId) -> Iterator[StatusReason]:
        """Yield all reasons why ``item`` is not ready, in no particular order."""
        original = self.resolve_duplicate(item)
        if (end_reason := get_end_reason(item, self.state)) is not None:
            yield (StatusReason(end_reason) if original == item else StatusReason(ReasonKind.REPLACED, (original,)))
        elif item not in self.state.items:
            yield StatusReason(ReasonKind.UPSTREAM)
        elif not self.is_open(item):
            yield StatusReason(ReasonKind.SIDE_BRANCH)
        else:
            visible_reasons = [
                *self._find_hold_reasons(item),
                *(self._find_blocked_reasons(item) if self.is_linked(item) else ()),
                *build_reasons_for_unresolved_references(item, self.list_unresolved_blocker_references(item)),
                *self._find_in_progress_reasons(item),
            ]
            yield from visible_reasons
            if self._waits_for_unreachable_item(item, visible_reasons):
                yield StatusReason(ReasonKind.UNRESOLVED)
            if is_manual_step(item, self.state):
                is_blocked = self.is_blocked(item)
                reason_kind = ReasonKind.LATER_MANUAL_STEP if is_blocked else ReasonKind.MANUAL_STEP
                yield StatusReason(reason_kind, label=MANUAL_STEP_LABEL)

    def is_manual_step_due(self, item: IssueId) -> bool:
        """Return whether ``item`` is a manual step that waits for nothing but its person."""
        return (
            is_manual_step(item, self.state)
            and self.explain_status(item).reasons[0].why is ReasonKind.MANUAL_STEP
            and not self.find_open_child_work_items(item)
        )

    def _find_hold_reasons(self, item: IssueId) -> Iterator[StatusReason]:
        """Yield the reasons why the open ``item`` is on hold."""
        if question := find_open_question(item, self.state):
            reason_kind = ReasonKind.DROP_PROPOSED if question.not_planned else ReasonKind.QUESTION
            yield StatusReason(reason_kind, asker=str(question.by))
        if list_excess_release_times(item, self.state):
            yield StatusReason(ReasonKind.GIVEN_BACK)
        if has_own_stop(item, self.state):
            yield StatusReason(ReasonKind.STOPPED)
        if self.state.items[item].kind is ItemKind.ISSUE and (plan := find_stopped_plan(item, self)):
            yield StatusReason(ReasonKind.STOPPED, (plan,))
        if questioned_issue := self._find_joint_run_issue_to_restart_first(item):
            yield StatusReason(ReasonKind.PULL_CLOSED, (questioned_issue,))
        if pull := find_pull_that_lost_work(item, self.state):
            yield StatusReason(ReasonKind.WORK_REMOVED, (pull,))
        yield from (StatusReason(ReasonKind.LABEL, label=label) for label in self._find_hold_labels(item))
        if self.is_linked(item):
            originals = sorted(self.get_neighbours(item).originals)
            if remaining_originals := tuple(
                original for original in originals if self._takes_precedence_over_duplicate(original, item)
            ):
                yield StatusReason(ReasonKind.DUPLICATE, remaining_originals)
            if dropped_ancestors := self.find_dropped_ancestors(item):
                yield StatusReason(ReasonKind.PARENT_DROPPED, dropped_ancestors)
        if self.state.repositories[item.repo].snapshot.archived:
            yield StatusReason(ReasonKind.ARCHIVED)

    def _find_joint_run_issue_to_restart_first(self, item: IssueId) -> IssueId | None:
        """If the joint pull request of ``item`` was closed, return the other issue that must begin again first."""
        member = JOINT_RUN_MEMBERS.of(self.state).get(item)
        if member is None or member.pull is None or self.get_final_status(member.pull) is not WorkStatus.DROPPED:
            return None
        first_member = find_first_member(member.pull, self.state)
        if first_member is None or first_member == item:
            return None
        self.get_final_status(first_member)  # That makes it one of the consulted items.
        return first_member

    def _find_blocked_reasons(self, item: IssueId) -> Iterator[StatusReason]:
        """Yield the reasons why ``item`` is blocked, one for each group of blockers of the same kind and source."""
        groups: dict[tuple[ReasonKind, IssueId, IssueId | None], list[Dependency]] = {}
        for blocker in self.find_blockers(item):
            reason_kind = ReasonKind.WAITS_FOR_DROPPED if is_dropped(blocker.item, self.state) else ReasonKind.WAITS
            key = (ReasonKind.ORDER if blocker.order else reason_kind, blocker.of, blocker.stating_plan)
            groups.setdefault(key, []).append(blocker)
        for (reason_kind, dependent, plan), blockers in groups.items():
            yield StatusReason(
                reason_kind,
                items=tuple(blocker.item for blocker in blockers),
                through=None if dependent == item else dependent,
                plan=plan,
                quotes=tuple(blocker.order for blocker in blockers if blocker.order),
            )

    def _find_reason_issue_is_not_work(self, issue: IssueId) -> Iterator[StatusReason]:
        """Yield the reason, if any, why ``issue`` is not work that anybody could start.

        The issue must not be a master issue, and must have no open part.
        """
        if no_work.is_discussion(issue, self.state):
            yield StatusReason(ReasonKind.DISCUSSION)
        elif no_work.is_bot_maintained_list(issue, self):
            yield StatusReason(ReasonKind.STANDING_LIST)
        elif no_work.is_list_of_unconfirmed_or_missing_items(issue, self):
            yield StatusReason(ReasonKind.BARE_LIST)
        elif self.is_linked(issue) and no_work.is_finished_epic(issue, self, self._is_item_or_its_original_done):
            yield StatusReason(ReasonKind.PARTS_DONE)
        elif pulls := self._find_merged_implementations(issue):
            yield StatusReason(ReasonKind.IMPLEMENTATION_MERGED, pulls)

    def _find_in_progress_reasons(self, item: IssueId) -> Iterator[StatusReason]:
        """Yield the reasons why the open ``item`` is in progress or in review."""
        state = self.state
        is_linked = self.is_linked(item)
        if state.items[item].kind is ItemKind.PULL_REQUEST:
            yield StatusReason(ReasonKind.OPEN_PULL)
        if (taken_by := find_taken_reason(item, state)) is not None:
            is_in_review = taken_by.stage in (ClaimStage.IN_REVIEW, ClaimStage.MERGED)
            pull = (taken_by.pull,) if taken_by.pull and self.sees(taken_by.pull.repo) else ()
            yield StatusReason(ReasonKind.HAS_PULL if is_in_review else ReasonKind.TAKEN, pull, taken=taken_by)
        if (
            is_linked
            and not (taken_by and taken_by.pull)
            and (pulls := tuple(self._find_unclaimed_closing_pulls(item)))
        ):
            yield StatusReason(ReasonKind.HAS_PULL, pulls)
        if is_linked and (pulls := self._find_implementing_pulls(item, taken_by.pull if taken_by else None)):
            yield StatusReason(ReasonKind.IMPLEMENTED, pulls)
        if is_linked and (parts := self.find_open_child_work_items(item)):
            yield StatusReason(ReasonKind.OPEN_PARTS, parts)
        elif item not in self.masters and state.items[item].kind is ItemKind.ISSUE:
            yield from self._find_reason_issue_is_not_work(item)
        if item in self.masters:
            yield StatusReason(ReasonKind.MASTER)
        if item in DIGEST_DUE_TIMES.of(state):
            yield StatusReason(ReasonKind.DIGEST)
        if state.repositories[item.repo].installation is None:
            yield StatusReason(ReasonKind.UPSTREAM)

    def _find_hold_labels(self, item: IssueId) -> Iterator[str]:
        """Yield the names of the labels that put ``item`` on hold.

        The "blocked" label counts only if a person set it and the item has no blocker.
        """
        labels = get_stored_marks(item, self.state).marks.labels
        repository = self.state.repositories[item.repo]
        if not labels:
            return
        if item.repo not in self._hold_labels_by_repo:
            names = repo_settings.get_hold_labels(self.state, repository.snapshot)
            blocked_label = repo_settings.get_blocked_label(self.state, item.repo)
            self._hold_labels_by_repo[item.repo] = {
                hash_label_as_skill(label): label for label in (*names, blocked_label) if label
            }
        for name in filter(None, map(self._hold_labels_by_repo[item.repo].get, labels)):
            label_set_by_ecos = self.state.own.get((item, BLOCKED_LABEL))
            if label_set_by_ecos is not None and hash_label_as_skill(
                label_set_by_ecos.text or ""
            ) == hash_label_as_skill(name):
                continue
            has_blocker = self.is_blocked(item) or self.find_unmet_dependencies(item)
            if name != repo_settings.get_blocked_label(self.state, item.repo) or not has_blocker:
                yield name

    def _takes_precedence_over_duplicate(self, original: IssueId, item: IssueId) -> bool:
        """Return whether ``original`` remains the work to do, so that its duplicate ``item`` is put on hold.

        Of two issues that are duplicates of each other, one remains work: the open one, or the older if both
        are open.
        """
        if self.resolve_duplicate(original) == item:
            return False
        is_mutual = item in self.get_neighbours(original).originals and self.is_open(original)
        get_creation_key = attrgetter("created_at", "id")
        return not is_mutual or get_creation_key(self.state.items[original]) < get_creation_key(self.state.items[item])

    def _find_unclaimed_closing_pulls(self, item: IssueId) -> Iterator[IssueId]:
        """Yield the open pull requests that close ``item`` but hold no claim on it: those of outsiders, and
        private ones.
        """
        neighbours = self.get_neighbours(item)
        unconfirmed_links = (link for link in neighbours.unconfirmed if link.relation is Relation.CLOSES)
        for pull in sorted(
            {*neighbours.closed_by, *(link.source for link in unconfirmed_links if link.target == item)}
        ):
            if is_work_removed(item, pull, self.state):
                continue
            snapshot = self.state.items.get(pull)
            still_counts = pull in neighbours.closed_by or self.count_idle_days(pull) < OUTSIDER_PULL_IDLE_DAYS
            if snapshot is not None and snapshot.is_open_pull and still_counts:
                yield pull

    def _find_implementing_pulls(self, item: IssueId, claimed_pull: IssueId | None) -> tuple[IssueId, ...]:
        """Return the open pull requests that implement ``item``, except those that another status reason
        already names.
        """
        neighbours = self.get_neighbours(item)
        pulls = neighbours.implemented_by.keys() - neighbours.closed_by.keys()
        pulls = {pull for pull in pulls if not is_work_removed(item, pull, self.state)}
        return tuple(sorted(pull for pull in pulls if pull != claimed_pull and self.is_open(pull)))

    def _find_merged_implementations(self, issue: IssueId) -> tuple[IssueId, ...]:
        """Find the pull requests that implement ``issue`` and were merged since it was last opened.

        They do not count while somebody has taken the issue, or another pull request is open for it.
        """
        state = self.state
        pulls = self.get_neighbours(issue).implemented_by if self.is_linked(issue) else NO_LINKED_ITEMS
        if not pulls or find_taken_reason(issue, state) or any(map(self.is_open, pulls)):
            return ()
        opened_at = state.since.get(issue, 0)
        snapshots = filter(None, map(state.items.get, pulls))
        merged = (
            pull.id
            for pull in snapshots
            if pull.state is ItemState.MERGED and not is_work_removed(issue, pull.id, state)
        )
        return tuple(sorted(pull for pull in merged if state.since.get(pull, 0) >= opened_at))

    def count_idle_days(self, item: IssueId) -> int:
        """Return the number of days since the last activity at ``item``, ignoring bots. It is 0 for an unknown item."""
        snapshot = self.state.items.get(item)
        return self.today - get_last_activity_time(snapshot, self.state) // DAY if snapshot else 0

    def find_dropped_ancestors(self, item: IssueId) -> tuple[IssueId, ...]:
        """Return the dropped ancestors of ``item``, or nothing if it also belongs to a plan that is still wanted."""

        def is_given_up(candidate: IssueId) -> bool:
            return is_dropped(self.resolve_duplicate(candidate), self.state)

        dropped = tuple(filter(is_given_up, self.find_ancestors(item)))
        if not dropped:
            return ()
        wanted_ancestors = find_reachable(
            item, lambda part: (parent for parent in self.find_parents(part) if not is_given_up(parent))
        )
        return () if any(not self.find_parents(ancestor) for ancestor in wanted_ancestors) else dropped

    def find_merge_dependencies(self, pull: IssueId) -> Iterator[tuple[Dependency, IssueId | None]]:
        """Yield the dependencies that must be met before ``pull`` is merged, whether or not they are done.

        Each comes with the issue from which it is inherited, if any. Unlike the status of the pull request,
        this includes the dependencies of the issues that it closes, and its author's unconfirmed ones. It
        excludes issues that the merge will close, unless somebody else stated that dependency.
        """
        neighbours = self.get_neighbours(pull)
        unconfirmed_links = [link for link in neighbours.unconfirmed if link.source == pull]
        issues_to_close = {
            issue for issue, closer in determine_how_pull_closes_issues(pull, self).items() if closer.closes_issue
        }
        for issue in list_issues_pull_is_said_to_close(pull, self):
            dependencies = [
                dependency for dependency in self._list_merge_gating_dependencies(issue) if dependency.item != pull
            ]
            if find_joined_pull(issue, self.state) == pull:
                # A sub-plan cannot be closed before the merge that finishes its work.
                dependencies = [
                    dependency
                    for dependency in dependencies
                    if not issues_to_close.issuperset(self.list_leaf_items(dependency.item))
                ]
            yield from ((dependency, issue) for dependency in dependencies if dependency.item not in issues_to_close)
        unconfirmed_dependencies = {
            link.target: link for link in unconfirmed_links if link.relation is Relation.DEPENDS_ON
        }
        for dependency in (
            *self._build_dependencies_from_links(pull, unconfirmed_dependencies),
            *self._list_merge_gating_dependencies(pull),
        ):
            if dependency.item not in issues_to_close or (
                dependency.of == pull and self._is_stated_by_other_than_pull_author(dependency)
            ):
                yield dependency, None

    def _list_merge_gating_dependencies(self, item: IssueId) -> list[Dependency]:
        """List the own and inherited dependencies of ``item`` that can hold up a merge: all but those from a
        plan's order.
        """
        return [dependency for dependency in self._list_distinct_dependencies(item) if not dependency.order]

    def list_unresolved_merge_blocker_references(self, pull: IssueId) -> list[BlockerReference]:
        """List the unresolved references to blockers of ``pull`` and of the issues that it closes, waived or not."""
        items = (pull, *list_issues_pull_is_said_to_close(pull, self))
        references = dict.fromkeys(
            reference for item in items for reference in self.find_possibly_unresolved_blocker_references(item)
        )
        return [reference for reference in references if reference.is_unresolved(self.sees) and not reference.by_order]

    def _is_stated_by_other_than_pull_author(self, dependency: Dependency) -> bool:
        """Return whether somebody other than the pull request's author states ``dependency``, outside the
        description.
        """
        record = self.state.links[dependency.link]
        author = self.state.items[dependency.of].author
        sources = (
            record.declaration,
            *(proof for proof in record.confirming_proofs if proof.origin != Origin(dependency.of)),
        )
        return any(source.provenance.by != author.id for source in sources if source is not None)

    def find_open_child_work_items(self, item: IssueId) -> tuple[IssueId, ...]:
        """Return the open items in the direct work of ``item``, except those that wait for it and are not its parts.

        Master issues that only coordinate each other do not count as each other's work.
        """
        if not (work_items := self.find_child_work_items(item)):
            return ()
        parts = self.find_parts(item)
        dependents = self.find_stated_dependents(item)
        peers = self.masters if item in self.masters else ()
        own_work = (
            work_item
            for work_item in work_items
            if work_item in parts or not (work_item in dependents or work_item in peers)
        )
        return tuple(sorted(filter(self.is_open, {*map(self.resolve_duplicate, own_work)} - {item})))

    def list_awaited_items(self, item: IssueId) -> list[IssueId]:
        """List the open items that must end before the open ``item`` can: its blockers and its work."""
        if not self.is_open(item):
            return []
        blockers = (blocker.item for blocker in self.find_blockers(item) if self.is_open(blocker.item))
        return [*dict.fromkeys((*blockers, *self.find_open_child_work_items(item)))]

    def list_open_containing_items(self, item: IssueId) -> list[IssueId]:
        """List the open items whose open work includes the open ``item``. This is the inverse of
        :meth:`find_open_child_work_items`.
        """
        containing_items = set[IssueId]()
        for alias in self.list_item_and_duplicates(item):
            parents = self.find_parents(alias)
            dependencies = self.find_stated_dependencies(alias)
            peers = self.masters if alias in self.masters else ()
            candidates = filter(self.is_open, self.find_containing_items(alias))
            containing_items.update(
                candidate
                for candidate in candidates
                if candidate in parents or not (candidate in dependencies or candidate in peers)
            )
        return sorted(containing_items - {item})

    def find_reasons_against_closing(self, item: IssueId) -> tuple[StatusReason, ...]:
        """Return the reasons why ``item`` must not be closed as done: its blockers and its open parts."""
        preventing_kinds = (
            ReasonKind.WAITS,
            ReasonKind.WAITS_FOR_DROPPED,
            ReasonKind.UNRESOLVED,
            ReasonKind.OPEN_PARTS,
        )
        reasons = tuple(reason for reason in self.explain_status(item).reasons if reason.why in preventing_kinds)
        if not reasons and self.has_open_work_in_unreachable_repos(item):
            return (StatusReason(ReasonKind.UNRESOLVED),)
        return reasons


def build_work_for_readers(state: State, reader_repo: RepoId | None, now: Instant | None = None) -> WorkModel:
    """Build the model of work as the readers of the repository ``reader_repo`` may see it.

    If ``reader_repo`` is None, the model has everything, even the repositories that are out of reach.
    """
    if reader_repo is None:
        return WorkModel(state, state.repositories.__contains__, now)
    sees = cache(lambda repo: may_readers_know(state, repo, reader_repo))
    return WorkModel(state, sees, now, lambda repo: may_readers_know_if_reachable(state, repo, reader_repo))
