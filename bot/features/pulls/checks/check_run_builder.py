"""Decides which pull requests should have a check run, what it should contain, and when to refresh it."""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import CheckLevel, Duration, Instant, IssueId, ItemKind, Relation
from bot.features.pulls.checks.facts import HEAD_CHECK, MERGE_QUEUE_ENTRIES, QUEUE_CHECK, CycleShown, ResultShown
from bot.features.pulls.checks.rendering import TEXTS, render_check_run
from bot.features.pulls.checks.reruns import (
    find_pulls_at_commit,
    find_pulls_sharing_check,
    list_closing_pulls,
    list_queued_pulls_up_to,
)
from bot.github.listing import OpenPull
from bot.github.objects import parse_shape
from bot.github.port import Call
from bot.github.writes.check_run import CheckRun, write_check_run
from bot.github.writes.classify import CallSuccess, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import build_repository_path
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import get_link_repos
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.adoption_draft import AdoptionScope
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import build_dependency_report
from bot.orchestrator.sync.import_pages import BODIES
from bot.record.action import Action, RefreshItemAspect
from bot.record.detail import CheckKept, Details
from bot.record.inbound import Inbound, InstallationChanged, ItemRefreshSweepDue, ItemTransferred, RepositoryChanged
from bot.record.link import Origin
from bot.state import table as window
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.pull_tests import PULL_TESTS, get_pull_tests
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.imports import SCANS, get_import_progress
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.state.visibility import may_readers_know
from bot.text.templates import Markdown
from bot.work.closing import determine_how_pull_closes_issues
from bot.work.merge_dependencies import (
    find_merge_dependencies,
    has_merge_blocker_in_unreachable_repo,
    list_unresolved_merge_blocker_references,
)

IMPORT_RECHECK_DELAY = Duration(5_000)
"""How long a check that waits for an import is delayed before it is considered again."""


def attach_check_run(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the check run to write, or with none if there is nothing to report."""
    return replace(task, write_input=build_check_run(action, audience))


def build_check_run(action: RefreshItemAspect, audience: Audience) -> CheckRun | None:
    """Return the check run that the pull request should show, or ``None`` if it needs none.

    A required check must exist even if there is nothing to report.
    """
    state = audience.state
    item = action.item
    snapshot = state.items.get(item)
    if snapshot is None or not snapshot.is_open_pull or not adoption.is_adopted(item.repo, state):
        return None
    commit = _find_commit_to_check(action, state)
    if commit is None:
        return None
    pulls = _list_pulls_merging_with_commit(action, commit, state)
    merged_by_queue = pulls if action.aspect == QUEUE_CHECK else ()
    reports = [build_dependency_report(pull, audience, merged_by_queue) for pull in pulls]
    level = get_check_level(state, item.repo)
    own_check = state.written_aspects.get((item, action.aspect))
    stored_run = own_check.details.get(CheckKept) if own_check else None
    is_written = stored_run is not None and stored_run.commit == commit
    is_required = level is CheckLevel.GATE or action.aspect == QUEUE_CHECK
    if not (is_required or is_written) and all(pull_report.is_empty for pull_report in reports):
        return None
    run = render_check_run(reports, commit, level, audience)
    hidden = tuple(repo for repo in (own_check.names if own_check else ()) if not audience.can_name_repo(repo))
    newly_hidden = {*hidden}.difference(stored_run.hidden if stored_run else ())
    cleared = str(TEXTS[audience.language].cleared()) if newly_hidden else ""
    cycle = next((pull_report.circle for pull_report in reports if pull_report.circle), ())
    result = ResultShown(run.conclusion, not all(pull_report.can_merge for pull_report in reports))
    return replace(run, known=stored_run, cleared=cleared, hidden=hidden, details=Details(CycleShown(cycle), result))


def request_refresh_if_outdated(item: IssueId, audience: Audience) -> ItemRefreshSweepDue | None:
    """Return a request to refresh the check of ``item`` if it differs from what it should show, else ``None``."""
    own_check = audience.state.written_aspects.get((item, HEAD_CHECK))
    snapshot = audience.state.items.get(item)
    if snapshot is None or not snapshot.is_open_pull or item.repo in audience.state.imports:
        return None
    work = audience.work
    has_dependencies = any(find_merge_dependencies(item, work)) or has_merge_blocker_in_unreachable_repo(item, work)
    if own_check is None and not (
        has_dependencies
        or list_unresolved_merge_blocker_references(item, work)
        or determine_how_pull_closes_issues(item, work)
    ):
        return None
    run = build_check_run(RefreshItemAspect(item, HEAD_CHECK), audience)
    return (
        None if run is None or (own_check and own_check.text == run.compute_digest()) else ItemRefreshSweepDue((item,))
    )


def find_earliest_write_time(action: RefreshItemAspect, context: WorkerContext) -> Instant:
    """Return the earliest time at which the check may be written.

    A check waits until an import has read its pull request for links, since it would wrongly pass before
    that.
    """
    state = context.state
    item = action.item
    import_progress = get_import_progress(state, item.repo)
    is_body_unread = (
        import_progress is not None
        and BODIES not in import_progress.finished_lists
        and item.number in import_progress.bodies
    )
    is_scan_pending = item.repo in state.imports and item.repo in SCANS.of(state)
    return Instant(context.now + IMPORT_RECHECK_DELAY if is_body_unread or is_scan_pending else 0)


def _find_commit_to_check(action: RefreshItemAspect, state: State) -> str | None:
    """Return the commit on which the check belongs, or ``None`` if the pull request has left the merge queue.

    The result is empty if no webhook has named the commit yet, so that GitHub must be asked for it.
    """
    if action.aspect == QUEUE_CHECK:
        group = MERGE_QUEUE_ENTRIES.of(state).get(action.item)
        return group.commit if group else None
    own_check = state.written_aspects.get((action.item, HEAD_CHECK))
    stored_run = own_check.details.get(CheckKept) if own_check else None
    return state.head_commits.get(action.item) or (stored_run.commit if stored_run else "")


def _list_pulls_merging_with_commit(action: RefreshItemAspect, commit: str, state: State) -> list[IssueId]:
    """Return the pull requests that would merge with ``commit``.

    In a merge queue, these include the pull requests that the commit is based on.
    """
    if action.aspect != QUEUE_CHECK:
        return find_pulls_at_commit(action.item.repo, commit, state) or [action.item]
    return list_queued_pulls_up_to(action.item, state)


async def write_pull_check(task: WriteTask) -> WriteResult:
    """Write the check run to GitHub.

    The newest commit of an imported pull request is not known, and is fetched first.
    """
    run = task.write_input
    if isinstance(run, CheckRun) and not run.commit:
        path = f"{build_repository_path(task)}/pulls/{task.action.item.number}"
        response = await send_and_classify(task, Call(task.installation, "GET", path), _parse_head_commit)
        if not isinstance(response, CallSuccess):
            return postpone_or_give_up(task, response)
        task = replace(task, write_input=replace(run, commit=response.body))
    return await write_check_run(task)


def _parse_head_commit(body: object) -> str:
    return parse_shape(body, OpenPull, "a pull request").head.sha


def list_check_refreshes(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield a refresh for every pull request whose check may have a different content after this decision."""
    after = changes.after
    changed = {*_list_affected_items(inbound, changes)}
    if not changed:
        return
    for item in sorted(changed | find_pulls_sharing_check(changed, after)):
        snapshot = after.items.get(item)
        repository = after.repositories.get(item.repo)
        if repository is None or repository.installation is None:
            continue
        if snapshot is not None and not snapshot.is_open_pull and is_imported(inbound):
            continue  # Most imported items are no open pull requests, and get no check.
        # A decision does not read every item, so an unknown one may be a pull request.
        if snapshot is None or snapshot.kind is ItemKind.PULL_REQUEST:
            yield RefreshItemAspect(item, HEAD_CHECK)
            if item in MERGE_QUEUE_ENTRIES.of(after):
                yield RefreshItemAspect(item, QUEUE_CHECK)


def _list_affected_items(inbound: Inbound, changes: DecisionChanges) -> Iterator[IssueId]:
    """Yield the items whose check may be affected by ``changes``. An item may be yielded several times."""
    before = changes.before
    after = changes.after
    yield from changes.again
    for table in (WAIVERS, MERGE_QUEUE_ENTRIES):
        yield from table.find_changed_keys(before, after)
    for pull in PULL_TESTS.find_changed_keys(before, after):
        if any(
            result.unmerged_libraries for state in (before, after) for result in get_pull_tests(pull, state).results
        ):
            yield pull
    yield from (pull for pull in BRANCHES.find_changed_keys(before, after) if pull in after.head_commits)
    for origin in window.find_changed_keys(before.statements, after.statements):
        if _extract_shown_text_parts(before, origin) != _extract_shown_text_parts(after, origin):
            yield origin.item
    heads = {*window.find_changed_keys(before.head_commits, after.head_commits)}
    yield from heads
    for item in heads:
        yield from _list_pulls_at_previous_head(item, before)  # They no longer share their commit with ``item``.
    for item in window.find_changed_keys(before.items, after.items):
        old_item = before.items.get(item)
        new_item = after.items.get(item)
        if new_item is not None and (old_item is None or old_item.body != new_item.body):
            yield item
    for item, aspect in window.find_changed_keys(before.written_aspects, after.written_aspects):
        if aspect in (HEAD_CHECK, QUEUE_CHECK):
            yield item
    for moved in changes.moved:
        if changes.is_visible_at(moved, moved.item):
            yield moved.item
        if moved.waits:
            yield from (moved.item, *list_closing_pulls(moved.item, after))
        if not moved.face:
            continue  # Neither its title nor its state has changed.
        for link in changes.list_dependency_links(moved.item):
            for dependent in (link.source, *list_closing_pulls(link.source, after)):
                is_visible = changes.readers.can_see_all(
                    get_link_repos(link), dependent.repo
                ) and changes.is_visible_at(moved, dependent)
                if link.target == moved.item and is_visible:
                    yield dependent
    if isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred)):
        for (item, aspect), own_check in after.written_aspects.items():
            names_hidden_repo = not all(may_readers_know(after, repo, item.repo) for repo in own_check.names)
            if aspect in (HEAD_CHECK, QUEUE_CHECK) and names_hidden_repo:
                yield item


def _extract_shown_text_parts(state: State, origin: Origin) -> object:
    """Return the parts of the text at ``origin`` that a check shows besides its links, or ``None`` if there
    are none.
    """
    statement = state.statements.get(origin)
    if not statement:
        return None
    notes = [piece for piece in statement.evidence if piece.guess or piece.keyword is not None]
    if statement.states_dependency or notes:
        return statement.text, statement.provenance, notes
    return None


def _list_pulls_at_previous_head(item: IssueId, before: State) -> Iterator[IssueId]:
    """Yield the pull requests that were at the head commit of ``item`` in the state ``before``."""
    head = before.head_commits.get(item)
    if head:
        yield from find_pulls_at_commit(item.repo, head, before)


def render_check_as_text(action: RefreshItemAspect, audience: Audience) -> str:
    """Render the check as plain text, for a preview."""
    run = build_check_run(action, audience)
    return f"({run.conclusion.value}: {run.title})\n{run.summary}" if run else "(no check)"


def render_adoption_preview(reach: AdoptionScope) -> Markdown | None:
    """Render how many pull requests would get a check if ecos were adopted, or return ``None`` if none would."""
    audience = reach.audience
    items = {
        link.source for link in reach.links if link.relation is Relation.DEPENDS_ON and reach.shows(link.source, link)
    }
    snapshots = (audience.state.items.get(item) for item in items)
    count = sum(snapshot is not None and snapshot.is_open_pull for snapshot in snapshots)
    return TEXTS[audience.language].preview(count=count) if count else None


def skip_unneeded_write(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt if GitHub already shows the check or none is needed, and ``None`` if it must be written.

    A check that was written earlier is not removed: it stays with its commit.
    """
    run = task.write_input
    action = task.action
    assert isinstance(action, RefreshItemAspect), "each check is kept up to date"
    if run is None:
        return WritePerformed(0, as_of=task.as_of, already=True)
    assert isinstance(run, CheckRun), "its plan is a check"
    own_check = state.written_aspects.get((action.item, action.aspect))
    if task.tries.uncertain or own_check is None or run.cleared or own_check.text != run.compute_digest():
        return None
    return WritePerformed(0, text=own_check.text, as_of=task.as_of, already=True)
