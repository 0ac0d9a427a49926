"""Finds the master issues whose roll-up may have changed, and the one that shows the proposal."""

from collections.abc import Iterator
from operator import itemgetter

from bot.features.rollup.comment import ROLL_UP
from bot.features.rollup.runs import shown_at
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, Refresh
from bot.record.inbound import (
    CommentWritten,
    Inbound,
    InstallationChanged,
    ItemTransferred,
    RepositoryChanged,
)
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state import repo_settings, table
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    InterventionReason,
    find_intervention_reason,
)
from bot.state.feature_tables.claims import CLAIM_TABLES, find_taken_reason, list_issues_closed_by
from bot.state.feature_tables.holds import HOLD_TABLES
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS, PLAN_ENTRIES, TRACKED_MASTERS
from bot.state.feature_tables.runs import CI_RUNS, list_latest_failed_runs
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import IssueId, Relation, TextId


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """In the order of the items."""
    after = changes.after
    masters = repo_settings.find_master_issues(after) if changes.again else frozenset()
    for item in changes.again:
        if item in masters or (item, ROLL_UP) in after.own:
            yield Refresh(item, ROLL_UP)
    for item in sorted({*_masters(inbound, before, changes)} | _proposals(changes)):
        yield Refresh(item, ROLL_UP)
    if isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred)):
        yield from _telling_too_much(after)


def _telling_too_much(state: State) -> Iterator[Refresh]:
    """The roll-ups that name something that may not be named there any more."""
    for (item, aspect), own in sorted(state.own.items(), key=itemgetter(0)):
        if aspect == ROLL_UP and not all(
            may_readers_know(state, repo, item.repo) for repo in own.names
        ):
            yield Refresh(item, aspect)


def _masters(inbound: Inbound, before: Situation, changed: DecisionChanges) -> Iterator[IssueId]:
    masters = repo_settings.find_master_issues(changed.after)
    yield from TRACKED_MASTERS.find_changed_keys(changed.before, changed.after)
    if isinstance(inbound, CommentWritten) and _tampered(inbound, before):
        yield inbound.item.id
    yield from (one for one in masters if _body(one, changed.before) != _body(one, changed.after))
    for moved in changed.moved:
        near = {*_near(changed, moved.item, masters)}
        dependencies = (
            changed.list_dependency_links(moved.item) if moved.face or moved.waits else ()
        )
        for link in dependencies:
            if link.target == moved.item:
                # roll-ups that show the source as blocked, or in a cycle
                near |= {*_near(changed, link.source, masters)}
        yield from (one for one in near if changed.is_visible_at(moved, one))
    yield from _failing(changed, masters)
    for item in (*_taken(changed), *_stopped(changed)):
        yield from _near(changed, item, masters)


def _taken(changed: DecisionChanges) -> Iterator[IssueId]:
    """The issues whose holder or stage changed."""
    before = changed.before
    after = changed.after
    items = {one for pull in changed.faces for one in list_issues_closed_by(pull, after)}
    for holding in (*CLAIM_TABLES, *HOLD_TABLES):
        items.update(holding.find_changed_keys(before, after))
    return (one for one in items if find_taken_reason(one, before) != find_taken_reason(one, after))


def _stopped(changed: DecisionChanges) -> Iterator[IssueId]:
    """The issues whose run was stopped, or allowed again."""
    states = changed.before, changed.after
    for item in AGENT_RUNS.find_changed_keys(*states):
        if (
            len(
                {
                    find_intervention_reason(item, state) is InterventionReason.STOPPED
                    for state in states
                }
            )
            > 1
        ):
            yield item


def _failing(changed: DecisionChanges, masters: frozenset[IssueId]) -> Iterator[IssueId]:
    """The master issues that show a pull request or a default branch whose failing workflows changed."""
    for item in CI_RUNS.find_changed_keys(changed.before, changed.after):
        if list_latest_failed_runs(changed.before, item) == list_latest_failed_runs(
            changed.after, item
        ):
            continue
        if item.number:
            yield from _near(changed, item, masters)
            continue
        # An item with the number 0 stands for the default branch of its repository.
        for master in masters:
            if shown_at(item, changed.after, master) and changed.readers.can_see_all(
                (item.repo,), master.repo
            ):
                yield master


def _body(item: IssueId, state: State) -> TextId | None:
    """The text of ``item``, whose checklists a roll-up shows."""
    known = state.items.get(item)
    return known.body if known is not None else None


def _proposals(changed: DecisionChanges) -> set[IssueId]:
    """The proposal's item before and after. Any change may affect its text; an installation's may move it."""
    places = {
        adoption.find_proposal_issue(changed.after),
        adoption.find_proposal_issue(changed.before),
    }
    return {
        place
        for place in places
        if place is not None
        and (
            len(places) > 1
            or changed.readers.can_see_event(place.repo)
            or any(changed.is_visible_at(moved, place) for moved in changed.moved)
            or any(
                changed.readers.can_see_all((item.repo,), place.repo)
                for item in _find_reworded(changed)
            )
        )
    }


def _find_reworded(changed: DecisionChanges) -> Iterator[IssueId]:
    """Find the items whose texts may block other work now, although no link changed.

    Only the words are compared, since what they lead to may be hidden.
    """
    states = changed.before, changed.after
    for origin in table.find_changed_keys(changed.before.statements, changed.after.statements):
        before, after = (_list_blocking_words(origin, state) for state in states)
        if before != after:
            yield origin.item
    for plan in PLAN_ENTRIES.find_changed_keys(*states):
        if _body(plan, changed.before) != _body(plan, changed.after):
            yield plan
    yield from OVERRULED_PREDECESSORS.find_changed_keys(*states)


def _list_blocking_words(origin: Origin, state: State) -> list[Span]:
    statement = state.statements.get(origin)
    return [blocker.words for blocker in statement.blockers] if statement else []


def _tampered(inbound: CommentWritten, before: Situation) -> bool:
    """Whether somebody edited the comment that ecos keeps."""
    if inbound.source.sender.id == before.own_user:
        return False
    own = before.known.own.get((inbound.item.id, ROLL_UP))
    return own is not None and own.comment == inbound.comment.id


def _near(
    changed: DecisionChanges, item: IssueId, masters: frozenset[IssueId]
) -> Iterator[IssueId]:
    """``item`` itself if it is a master issue, and the master issues that are linked to it and may know of it."""
    for master in masters:
        linked = any(_linked(state, item, master) for state in (changed.before, changed.after))
        if master == item or (linked and changed.readers.can_see_all((item.repo,), master.repo)):
            yield master


def _linked(state: State, item: IssueId, master: IssueId) -> bool:
    """Whether a link joins the two. Its cost does not depend on how many other links ``item`` has."""
    links = state.links_of.get(item, ())
    if len(links) <= len(Relation):
        return any(master in (link.source, link.target) for link in links)
    ways = ((master, item), (item, master))
    return any(
        Link(one, relation, other) in state.links for relation in Relation for one, other in ways
    )
