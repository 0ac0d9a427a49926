"""Finds the reasons why an open item is on hold, such as a question, a stop or a label."""

from collections.abc import Callable, Iterator, Mapping
from operator import attrgetter

from bot.basics.vocabulary import IssueId, ItemKind, RepoId
from bot.record.action import BLOCKED_LABEL
from bot.state import repo_settings
from bot.state.feature_tables.approvals import PLAN_APPROVERS
from bot.state.feature_tables.claims import find_pull_that_lost_work, get_stored_marks
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.holds import find_open_question, list_excess_release_times
from bot.state.feature_tables.kept_workflows import find_unapproved_workflows
from bot.state.feature_tables.shared_runs import (
    SHARED_RUN_MEMBERS,
    find_first_member,
)
from bot.text.skills import hash_label_as_skill
from bot.work.dependencies import DependencyGraph
from bot.work.reasons import ReasonKind, StatusReason, WorkStatus
from bot.work.stops import find_stopped_plan, has_own_stop

HoldLabelLookup = Callable[[RepoId], Mapping[str, str]]
"""Returns the names of the labels that can put an item of a repository on hold, by their digests."""


def find_hold_reasons(item: IssueId, work: DependencyGraph, get_hold_labels: HoldLabelLookup) -> Iterator[StatusReason]:
    """Yield the reasons why the open ``item`` is on hold."""
    yield from _find_holds_by_agents(item, work)
    if has_own_stop(item, work.state):
        yield StatusReason(ReasonKind.STOPPED)
    if work.state.items[item].kind is ItemKind.ISSUE and (plan := find_stopped_plan(item, work)):
        yield StatusReason(ReasonKind.STOPPED, (plan,))
    if questioned_issue := _find_shared_run_issue_to_restart_first(item, work):
        yield StatusReason(ReasonKind.PULL_CLOSED, (questioned_issue,))
    if pull := find_pull_that_lost_work(item, work.state):
        yield StatusReason(ReasonKind.WORK_REMOVED, (pull,))
    if (held := find_unapproved_workflows(item, work.state)) and not held.repaired_pull:
        yield StatusReason(ReasonKind.WORKFLOWS)
    yield from _find_holds_by_people(item, work, get_hold_labels)
    if work.is_linked(item) and (dropped_ancestors := work.find_dropped_ancestors(item)):
        yield StatusReason(ReasonKind.PARENT_DROPPED, dropped_ancestors)
    # A plan that is split goes on in the repositories of its issues.
    if work.state.repositories[item.repo].snapshot.archived and item not in PLAN_APPROVERS.of(work.state):
        yield StatusReason(ReasonKind.ARCHIVED)


def find_hold_for_parts(plan: IssueId, work: DependencyGraph, get_hold_labels: HoldLabelLookup) -> StatusReason | None:
    """Return the reason that the parts of ``plan`` get if it is on hold itself, or None.

    A stop has its own reason. A manual step waits for its parts, and an archived repository pauses no other one.
    """
    if plan not in work.state.items or not work.is_open(plan):
        return None
    holds = [*_find_holds_by_people(plan, work, get_hold_labels)]
    # An agent may have asked or given up because the issue was too large, and the approved split answers that.
    if plan not in PLAN_APPROVERS.of(work.state):
        holds += _find_holds_by_agents(plan, work)
    return StatusReason(ReasonKind.PLAN_ON_HOLD, (plan,), label=holds[0].label) if holds else None


def _find_holds_by_agents(item: IssueId, work: DependencyGraph) -> Iterator[StatusReason]:
    """Yield the reasons by which agents have left ``item`` to a person."""
    if question := find_open_question(item, work.state):
        reason_kind = ReasonKind.DROP_PROPOSED if question.not_planned else ReasonKind.QUESTION
        yield StatusReason(reason_kind, asker=str(question.by))
    if list_excess_release_times(item, work.state):
        yield StatusReason(ReasonKind.GIVEN_BACK)


def _find_holds_by_people(
    item: IssueId, work: DependencyGraph, get_hold_labels: HoldLabelLookup
) -> Iterator[StatusReason]:
    """Yield the reasons by which people have set ``item`` aside: its labels, and being a duplicate."""
    yield from (StatusReason(ReasonKind.LABEL, label=label) for label in _find_hold_labels(item, work, get_hold_labels))
    if not work.is_linked(item):
        return
    originals = sorted(work.get_neighbours(item).originals)
    if remaining_originals := tuple(
        original for original in originals if _takes_precedence_over_duplicate(original, item, work)
    ):
        yield StatusReason(ReasonKind.DUPLICATE, remaining_originals)


def _find_shared_run_issue_to_restart_first(item: IssueId, work: DependencyGraph) -> IssueId | None:
    """If the shared pull request of ``item`` was closed, return the other issue that must begin again first."""
    member = SHARED_RUN_MEMBERS.of(work.state).get(item)
    if member is None or member.pull is None or work.get_final_status(member.pull) is not WorkStatus.DROPPED:
        return None
    if is_reverted(member.pull, work.state):
        return None
    first_member = find_first_member(member.pull, work.state)
    if first_member is None or first_member == item:
        return None
    work.get_final_status(first_member)  # That makes it one of the consulted items.
    return first_member


def _find_hold_labels(item: IssueId, work: DependencyGraph, get_hold_labels: HoldLabelLookup) -> Iterator[str]:
    """Yield the names of the labels that put ``item`` on hold.

    The "blocked" label counts only if a person set it and the item has no blocker.
    """
    labels = get_stored_marks(item, work.state).marks.labels
    if not labels:
        return
    for name in filter(None, map(get_hold_labels(item.repo).get, labels)):
        label_set_by_ecos = work.state.written_aspects.get((item, BLOCKED_LABEL))
        if label_set_by_ecos is not None and hash_label_as_skill(label_set_by_ecos.text or "") == hash_label_as_skill(
            name
        ):
            continue
        has_blocker = work.is_blocked(item) or work.find_unmet_dependencies(item)
        if name != repo_settings.get_blocked_label(work.state, item.repo) or not has_blocker:
            yield name


def _takes_precedence_over_duplicate(original: IssueId, item: IssueId, work: DependencyGraph) -> bool:
    """Return whether ``original`` remains the work to do, so that its duplicate ``item`` is put on hold.

    Of two issues that are duplicates of each other, one remains work: the open one, or the older if both
    are open.
    """
    if work.resolve_duplicate(original) == item:
        return False
    is_mutual = item in work.get_neighbours(original).originals and work.is_open(original)
    get_creation_key = attrgetter("created_at", "id")
    return not is_mutual or get_creation_key(work.state.items[original]) < get_creation_key(work.state.items[item])
