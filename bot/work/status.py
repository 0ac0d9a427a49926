"""Defines ``WorkModel``, which tells one viewer the status of each item, and what the item waits for."""

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cache, cached_property
from itertools import chain

from bot.basics.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, RepoId
from bot.record.snapshots import ItemSnapshot
from bot.state import repo_settings
from bot.state.feature_tables.activity import get_last_activity_time
from bot.state.feature_tables.approvals import PLAN_APPROVERS
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.shared_runs import (
    SHARED_RUN_MEMBERS,
    find_joined_pull,
    list_pull_members,
)
from bot.state.model import State
from bot.state.reachability import find_unreachable_repos
from bot.state.visibility import may_readers_know, may_readers_know_if_reachable
from bot.text.skills import hash_label_as_skill
from bot.work import no_work
from bot.work.dependencies import Dependency, DependencyGraph
from bot.work.endings import get_end_reason, is_open, is_open_by_revert
from bot.work.graph import find_reachable
from bot.work.hold_reasons import find_hold_for_parts, find_hold_reasons
from bot.work.manual_steps import MANUAL_STEP_LABEL, is_manual_step
from bot.work.reasons import STATUS_BY_REASON, ExplainedStatus, ReasonKind, StatusReason, WorkStatus
from bot.work.references import BlockerReference, build_reasons_for_unresolved_references
from bot.work.status_reasons import explain_revert, find_blocked_reasons, find_in_progress_reasons

_READY = ExplainedStatus(WorkStatus.READY)
_REASON_PRECEDENCE = {reason_kind: position for position, reason_kind in enumerate(STATUS_BY_REASON)}


def is_open_issue_in_served_repo(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an open issue in an unarchived repository where ecos is installed."""
    return is_open_in_served_repo(item, state) and state.items[item].kind is ItemKind.ISSUE


def is_open_in_served_repo(item: IssueId, state: State) -> bool:
    """Return whether the issue or pull request ``item`` is open, in an unarchived repository with ecos."""
    repository = state.repositories.get(item.repo)
    if repository is None or repository.installation is None or repository.snapshot.archived:
        return False
    return is_open(item, state)


def can_work_go_on(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an open issue with ecos. The repository of a split plan may be archived."""
    if item not in PLAN_APPROVERS.of(state):
        return is_open_issue_in_served_repo(item, state)
    return is_open(item, state) and state.repositories[item.repo].installation is not None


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
        self._holds_for_parts: dict[IssueId, StatusReason | None] = {}
        self._hold_labels_by_repo: dict[RepoId, Mapping[str, str]] = {}

    @cached_property
    def open_items_including_hidden(self) -> list[ItemSnapshot]:
        """All open items, including those that the viewer cannot see. Computing it reads all items."""
        open_state = ItemState.OPEN
        return [item for item in self.state.items.values() if item.state is open_state and self.is_open(item.id)]

    @cached_property
    def unreachable_repos(self) -> frozenset[RepoId]:
        """The repositories that the viewer does not see only because they are out of the token's reach."""
        unreachable = find_unreachable_repos(self.state.include_unreachable_repos())
        return frozenset(repo for repo in unreachable if self._would_see(repo) and not self.sees(repo))

    @cached_property
    def model_with_unreachable_repos(self) -> WorkModel:
        """The model as it would be if the unreachable repositories were visible, based on what was last known
        of them.
        """
        sees = self.sees
        unreachable = self.unreachable_repos
        wider_state = self.state.include_unreachable_repos()
        return WorkModel(wider_state, lambda repo: repo in unreachable or sees(repo), self._now, self._would_see)

    @property
    def items_read_so_far(self) -> Collection[IssueId]:
        own_items = super().items_read_so_far
        return (
            {*own_items, *self.model_with_unreachable_repos.items_read_so_far} if self.unreachable_repos else own_items
        )

    def list_unresolved_blocker_references(self, item: IssueId) -> list[BlockerReference]:
        """List the references to blockers of ``item`` that this viewer cannot resolve to an item.

        A reference into an unreachable repository is not among them: it blocks only if it already did before.
        """
        references = super().list_unresolved_blocker_references(item)
        if not self.unreachable_repos:
            return references
        unresolved_anyway = {
            reference.words for reference in self.model_with_unreachable_repos.list_unresolved_blocker_references(item)
        }
        return [reference for reference in references if reference.words in unresolved_anyway]

    def find_blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """Return the unmet dependencies of ``item`` if it is open, taking shared runs into account.

        An issue that is running in a shared run, or has joined one, does not wait for other work that has
        joined that run. Once it has joined, it does not wait for work that was taken out either, so that it
        can be tested without it.
        """
        blockers = super().find_blockers(item)
        if not blockers:
            return blockers
        member = SHARED_RUN_MEMBERS.of(self.state).get(item)
        plan = member.plan if member and member.pull is None else self.find_joined_plan(item)
        if plan is None:
            return blockers
        return tuple(
            blocker
            for blocker in blockers
            if not self.is_work_on_shared_run_branches(blocker.item, plan)
            and not (member and member.pull and self._lacks_only_removed_work(blocker.item, plan))
        )

    def _lacks_only_removed_work(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether ``item`` and all that it needs joined the run of ``plan``, even if some was taken out."""
        needs = find_reachable(item, self._list_unmet_dependencies_and_open_child_work)
        return all(
            self._is_on_shared_branch(needed, plan)
            or needed in REMOVED_WORK.of(self.state)
            or self._is_sub_plan_without_own_tasks(needed)
            for needed in chain((item,), needs)
        )

    def is_work_on_shared_run_branches(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether the open work of ``item``, and all that it needs, is on the branches of the shared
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
            if not (self._is_on_shared_branch(needed, plan) or self._is_sub_plan_without_own_tasks(needed)):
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
        items = {item, *find_reachable(item, self._list_open_child_work_without_shared_pulls)}
        return sorted(piece for piece in items if not self._is_sub_plan_without_own_tasks(piece))

    def _list_open_child_work_without_shared_pulls(self, item: IssueId) -> list[IssueId]:
        """List the open work of ``item``, without the pull requests of shared runs."""
        return [part for part in self.find_open_child_work_items(item) if not list_pull_members(part, self.state)]

    def _list_unmet_dependencies_and_open_child_work(self, item: IssueId) -> list[IssueId]:
        """List the items that must be finished before ``item``: its unmet dependencies and its open issues."""
        return [
            *(dependency.item for dependency in self.find_unmet_dependencies(item)),
            *self._list_open_child_work_without_shared_pulls(item),
        ]

    def _find_joined_pull(self, issue: IssueId) -> IssueId | None:
        """Return the pull request that ``issue`` has joined, if any, and count both among the consulted items."""
        member = SHARED_RUN_MEMBERS.of(self.state).get(issue)
        for item in filter(None, (issue, member.pull if member else None)):
            self.get_final_status(item)  # That makes it one of the consulted items.
        return find_joined_pull(issue, self.state)

    def _is_on_shared_branch(self, issue: IssueId, plan: IssueId) -> bool:
        """Return whether the open ``issue`` has its commit in the shared run of ``plan`` or needs none, and has no
        unresolved blocker.
        """
        return (
            self.find_joined_plan(issue) == plan
            and self.is_open(issue)
            and not self.list_unresolved_blocker_references(issue)
        )

    def find_joined_plan(self, issue: IssueId) -> IssueId | None:
        """Return the plan whose shared run has the commit of ``issue``, or has found that it needs no change."""
        if self._find_joined_pull(issue):
            return SHARED_RUN_MEMBERS.of(self.state)[issue].plan
        question = find_unconfirmed_no_change(issue, self.state)
        return question.unchanged_in if question else None

    def _is_sub_plan_without_own_tasks(self, item: IssueId) -> bool:
        """Return whether ``item`` is an open sub-plan whose work consists only of other items."""
        if not self.is_open(item) or not self.find_child_work_items(item) or item in SHARED_RUN_MEMBERS.of(self.state):
            return False
        has_tasks = any(entry.ticked is False and not entry.items for entry in self.list_plan_work_entries(item))
        if has_tasks or self.list_unresolved_blocker_references(item) or self.has_open_work_in_unreachable_repos(item):
            return False
        if item in self.masters or self.find_open_child_work_items(item):
            return True
        return no_work.is_finished_epic(item, self, self.is_item_or_its_original_done)

    def is_blocked(self, item: IssueId) -> bool:
        """Return whether ``item`` has a blocker, including one that is unresolved or in an unreachable repository."""
        return super().is_blocked(item) or bool(self.list_blockers_in_unreachable_repos(item))

    def list_blockers_in_unreachable_repos(self, item: IssueId) -> list[Dependency]:
        """List the blockers of ``item`` that are hidden while a repository is out of reach. Never name them
        to the viewer.
        """
        if not self.unreachable_repos:
            return []
        visible_blockers = {blocker.item for blocker in self.find_blockers(item)}
        return [
            blocker
            for blocker in self.model_with_unreachable_repos.find_blockers(item)
            if blocker.item not in visible_blockers
        ]

    def has_open_work_in_unreachable_repos(self, item: IssueId) -> bool:
        """Return whether ``item`` has open work that is hidden while a repository is out of reach."""
        return bool(self.unreachable_repos) and self.model_with_unreachable_repos.find_open_child_work_items(
            item
        ) != self.find_open_child_work_items(item)

    def _waits_for_unreachable_item(self, item: IssueId, visible_reasons: list[StatusReason]) -> bool:
        """Return whether ``item`` waits for something in a repository that is out of reach.

        That is so if a blocker there blocks it, or if it only seems ready or finished because a part or the
        like is hidden there.
        """
        if not self.unreachable_repos:
            return False
        seems_free = all(reason.why is ReasonKind.PARTS_DONE for reason in visible_reasons)
        has_other_reason = (
            reason.why is not ReasonKind.PARTS_DONE
            for reason in self.model_with_unreachable_repos.explain_status(item).reasons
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
        elif is_open_by_revert(item, self.state):
            yield explain_revert(item, self)
        elif not self.is_open(item):
            yield StatusReason(ReasonKind.SIDE_BRANCH)
        else:
            visible_reasons = [
                *find_hold_reasons(item, self, self._get_hold_labels_by_digest),
                *(find_blocked_reasons(item, self) if self.is_linked(item) else ()),
                *build_reasons_for_unresolved_references(item, self.list_unresolved_blocker_references(item)),
                *find_in_progress_reasons(item, self, self.count_idle_days),
            ]
            # A pull request stays in review, since people may still finish and merge it.
            if self.state.items[item].kind is ItemKind.ISSUE and (plan_hold := self.find_plan_hold(item)):
                visible_reasons.append(plan_hold)
            yield from visible_reasons
            if self._waits_for_unreachable_item(item, visible_reasons):
                yield StatusReason(ReasonKind.UNRESOLVED)
            if is_manual_step(item, self.state):
                is_blocked = self.is_blocked(item)
                reason_kind = ReasonKind.LATER_MANUAL_STEP if is_blocked else ReasonKind.MANUAL_STEP
                yield StatusReason(reason_kind, label=MANUAL_STEP_LABEL)

    def find_plan_hold(self, item: IssueId) -> StatusReason | None:
        """Return the hold of a plan that contains ``item`` at any depth, or None. No agent starts on such an item."""
        if not self.is_linked(item):
            return None
        plans = sorted(find_reachable(item, self.find_containing_items))
        return next(filter(None, map(self.find_hold_for_parts, plans)), None)

    def find_hold_for_parts(self, plan: IssueId) -> StatusReason | None:
        """Return the reason that the parts of ``plan`` get if it is on hold itself, or None. The result is cached."""
        if plan not in self._holds_for_parts:
            self._holds_for_parts[plan] = find_hold_for_parts(plan, self, self._get_hold_labels_by_digest)
        return self._holds_for_parts[plan]

    def is_manual_step_due(self, item: IssueId) -> bool:
        """Return whether ``item`` is a manual step that waits for nothing but its person."""
        return (
            is_manual_step(item, self.state)
            and self.explain_status(item).reasons[0].why is ReasonKind.MANUAL_STEP
            and not self.find_open_child_work_items(item)
        )

    def _get_hold_labels_by_digest(self, repo: RepoId) -> Mapping[str, str]:
        """Return the names of the labels that can put an item of ``repo`` on hold. The result is cached."""
        if repo not in self._hold_labels_by_repo:
            names = repo_settings.get_hold_labels(self.state, self.state.repositories[repo].snapshot)
            blocked_label = repo_settings.get_blocked_label(self.state, repo)
            self._hold_labels_by_repo[repo] = {
                hash_label_as_skill(label): label for label in (*names, blocked_label) if label
            }
        return self._hold_labels_by_repo[repo]

    def count_idle_days(self, item: IssueId) -> int:
        """Return the number of days since the last activity at ``item``, ignoring bots. It is 0 for an unknown item."""
        snapshot = self.state.items.get(item)
        return self.today - get_last_activity_time(snapshot, self.state) // DAY if snapshot else 0

    def list_awaited_items(self, item: IssueId) -> list[IssueId]:
        """List the open items that must end before the open ``item`` can: its blockers and its work."""
        if not self.is_open(item):
            return []
        blockers = (blocker.item for blocker in self.find_blockers(item) if self.is_open(blocker.item))
        return [*dict.fromkeys((*blockers, *self.find_open_child_work_items(item)))]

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
