"""Finds the master issues whose roll-up may have changed, and the one that shows the draft."""

from collections.abc import Iterator
from operator import itemgetter

from bot.basics.vocabulary import IssueId, Relation, TextId
from bot.features.plans.rollup.branch_ci import shows_repository_of
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, RefreshItemAspect
from bot.record.inbound import CommentWritten, Inbound, InstallationChanged, ItemTransferred, RepositoryChanged
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state import repo_settings, table
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.ci_runs import CI_RUNS, list_latest_failed_runs
from bot.state.feature_tables.claims import CLAIM_TABLES, list_issues_closed_by
from bot.state.feature_tables.holds import HOLD_TABLES
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS
from bot.state.feature_tables.plans import (
    OVERRULED_PREDECESSORS,
    PASSAGE_WORK,
    PLAN_ENTRIES,
    TRACKED_MASTERS,
    list_gaps,
)
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.feature_tables.unlinked_pairs import UNLINKED_PAIRS
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.stops import has_own_stop


def list_roll_up_refreshes(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an action to refresh each roll-up that a decision may have changed, in the order of the items."""
    after = changes.after
    masters = repo_settings.find_master_issues(after) if changes.again else frozenset()
    for item in changes.again:
        if item in masters or (item, ROLL_UP_ASPECT) in after.written_aspects:
            yield RefreshItemAspect(item, ROLL_UP_ASPECT)
    for item in sorted({*_find_affected_masters(inbound, before, changes)} | _find_affected_draft_items(changes)):
        yield RefreshItemAspect(item, ROLL_UP_ASPECT)
    if isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred)):
        yield from _refresh_leaking_roll_ups(after)


def _refresh_leaking_roll_ups(state: State) -> Iterator[RefreshItemAspect]:
    """Yield a refresh for each roll-up that names a repository which its readers may no longer know of."""
    for (item, aspect), own_comment in sorted(state.written_aspects.items(), key=itemgetter(0)):
        if aspect == ROLL_UP_ASPECT and not all(may_readers_know(state, repo, item.repo) for repo in own_comment.names):
            yield RefreshItemAspect(item, aspect)


def _find_affected_masters(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[IssueId]:
    """Yield the master issues whose roll-up may show one of the changes. An issue may be yielded more than once."""
    masters = repo_settings.find_master_issues(changes.after)
    yield from TRACKED_MASTERS.find_changed_keys(changes.before, changes.after)
    if isinstance(inbound, CommentWritten) and _is_roll_up_edited_by_others(inbound, before):
        yield inbound.item.id
    yield from (
        master for master in masters if _get_body_id(master, changes.before) != _get_body_id(master, changes.after)
    )
    for moved in changes.moved:
        linked_masters = {*_find_linked_masters(changes, moved.item, masters)}
        dependencies = changes.list_dependency_links(moved.item) if moved.face or moved.waits else ()
        for link in dependencies:
            if link.target == moved.item:
                # roll-ups that show the source as blocked, or in a cycle
                linked_masters |= {*_find_linked_masters(changes, link.source, masters)}
        yield from (master for master in linked_masters if changes.is_visible_at(moved, master))
    yield from _find_masters_with_changed_ci(changes, masters)
    yield from _find_masters_with_changed_suggestions(changes, masters)
    for item in (
        *_find_items_with_changed_holder(changes),
        *_find_stopped_or_resumed_items(changes),
        *_find_plans_with_changed_passages(changes),
    ):
        yield from _find_linked_masters(changes, item, masters)


def _find_plans_with_changed_passages(changes: DecisionChanges) -> Iterator[IssueId]:
    """Yield the plans whose gaps have changed, or the work that answers their passages."""
    yield from PASSAGE_WORK.find_changed_keys(changes.before, changes.after)
    for plan in PLAN_ENTRIES.find_changed_keys(changes.before, changes.after):
        if list_gaps(plan, changes.before) != list_gaps(plan, changes.after):
            yield plan


def _find_masters_with_changed_suggestions(changes: DecisionChanges, masters: frozenset[IssueId]) -> Iterator[IssueId]:
    """Yield the master issues for which a suggestion was rejected, or waits again."""
    suggestions = PLAN_SUGGESTIONS.of(changes.after)
    yield from masters.intersection(PLAN_SUGGESTIONS.find_changed_keys(changes.before, changes.after))
    for item in UNLINKED_PAIRS.find_changed_keys(changes.before, changes.after):
        others = UNLINKED_PAIRS.of(changes.after).get(item, ())
        yield from (end for end in (item, *others) if end in masters and end in suggestions)


def _find_items_with_changed_holder(changes: DecisionChanges) -> Iterator[IssueId]:
    """Return the issues whose holder or stage changed."""
    before = changes.before
    after = changes.after
    items = {issue for pull in changes.faces for issue in list_issues_closed_by(pull, after)}
    for holding in (*CLAIM_TABLES, *HOLD_TABLES, KEPT_WORKFLOWS, REMOVED_WORK):
        items.update(holding.find_changed_keys(before, after))
    return (issue for issue in items if find_taken_reason(issue, before) != find_taken_reason(issue, after))


def _find_stopped_or_resumed_items(changes: DecisionChanges) -> Iterator[IssueId]:
    """Yield the issues whose agent run was stopped, or allowed again."""
    for item in AGENT_RUNS.find_changed_keys(changes.before, changes.after):
        if has_own_stop(item, changes.before) != has_own_stop(item, changes.after):
            yield item


def _find_masters_with_changed_ci(changes: DecisionChanges, masters: frozenset[IssueId]) -> Iterator[IssueId]:
    """Yield the master issues that show a pull request or a default branch whose failing workflows changed."""
    for item in CI_RUNS.find_changed_keys(changes.before, changes.after):
        if list_latest_failed_runs(changes.before, item) == list_latest_failed_runs(changes.after, item):
            continue
        if item.number:
            yield from _find_linked_masters(changes, item, masters)
            continue
        # An item with the number 0 stands for the default branch of its repository.
        for master in masters:
            if shows_repository_of(item, changes.after, master) and changes.readers.can_see_all(
                (item.repo,), master.repo
            ):
                yield master


def _get_body_id(item: IssueId, state: State) -> TextId | None:
    """Return the id of the body of ``item``, whose checklists a roll-up shows, or ``None`` if it has none."""
    snapshot = state.items.get(item)
    return snapshot.body if snapshot is not None else None


def _find_affected_draft_items(changes: DecisionChanges) -> set[IssueId]:
    """Return the items that show the draft before and after the changes, if the changes may affect it.

    Any change may affect the draft's text, and a change of an installation may move it to another item.
    """
    places = {adoption.find_adoption_issue(changes.after), adoption.find_adoption_issue(changes.before)}
    return {
        place
        for place in places
        if place is not None
        and (
            len(places) > 1
            or changes.readers.can_see_event(place.repo)
            or any(changes.is_visible_at(moved, place) for moved in changes.moved)
            or any(changes.readers.can_see_all((item.repo,), place.repo) for item in _find_reworded_items(changes))
        )
    }


def _find_reworded_items(changes: DecisionChanges) -> Iterator[IssueId]:
    """Find the items whose texts may block other work now, although no link changed.

    Only the words are compared, since the items that they refer to may be hidden.
    """
    states = changes.before, changes.after
    for origin in table.find_changed_keys(changes.before.statements, changes.after.statements):
        before, after = (_list_blocking_words(origin, state) for state in states)
        if before != after:
            yield origin.item
    for plan in PLAN_ENTRIES.find_changed_keys(*states):
        if _get_body_id(plan, changes.before) != _get_body_id(plan, changes.after):
            yield plan
    yield from OVERRULED_PREDECESSORS.find_changed_keys(*states)


def _list_blocking_words(origin: Origin, state: State) -> list[Span]:
    """Return the spans of the text at ``origin`` that name blockers."""
    statement = state.statements.get(origin)
    return [blocker.words for blocker in statement.blockers] if statement else []


def _is_roll_up_edited_by_others(inbound: CommentWritten, before: Situation) -> bool:
    """Return whether ``inbound`` says that somebody other than ecos edited the roll-up comment."""
    if inbound.source.sender.id == before.own_user:
        return False
    own_comment = before.known.written_aspects.get((inbound.item.id, ROLL_UP_ASPECT))
    return own_comment is not None and own_comment.comment == inbound.comment.id


def _find_linked_masters(changes: DecisionChanges, item: IssueId, masters: frozenset[IssueId]) -> Iterator[IssueId]:
    """Yield ``item`` if it is a master issue, and the master issues that are linked to it and may know of it."""
    linked = _select_linked_masters(changes.before, item, masters) | _select_linked_masters(
        changes.after, item, masters
    )
    if item in masters:
        yield item
    yield from (master for master in linked if changes.readers.can_see_all((item.repo,), master.repo))


def _select_linked_masters(state: State, item: IssueId, masters: frozenset[IssueId]) -> set[IssueId]:
    """Return the ``masters`` that a link joins with ``item``. It reads the links or the masters, whichever is less."""
    links = state.links_of.get(item, ())
    if len(links) <= len(Relation) * len(masters):
        return {end for link in links for end in (link.source, link.target) if end in masters}
    return {master for master in masters if _are_linked(state, item, master)}


def _are_linked(state: State, item: IssueId, master: IssueId) -> bool:
    directions = ((master, item), (item, master))
    return any(Link(source, relation, target) in state.links for relation in Relation for source, target in directions)
