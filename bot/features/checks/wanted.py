"""Which pull requests should have a check, what it should say, and when to refresh it."""

from collections.abc import Iterator
from dataclasses import replace

from bot.features.checks.facts import CHECK, QUEUE_CHECK, QUEUED, CycleShown, ResultShown
from bot.features.checks.reruns import beside, closing, merging, on_commit
from bot.features.checks.verdict import TEXTS, report
from bot.github.listing import OpenPull
from bot.github.objects import parse
from bot.github.port import Call
from bot.github.writes.check_run import CheckRun, check_run
from bot.github.writes.classify import Success, ask, failure
from bot.github.writes.own_comments import repository_path
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import get_link_repos
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import collect_dependency_findings
from bot.orchestrator.say.proposal import AdoptionScope
from bot.orchestrator.sync.import_pages import BODIES
from bot.record.action import Action, Refresh
from bot.record.detail import CheckKept, Details
from bot.record.inbound import (
    Inbound,
    InstallationChanged,
    ItemTransferred,
    RepositoryChanged,
    SweepDue,
)
from bot.record.link import Origin
from bot.state import table as window
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.imports import SCANS, get_import_progress
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.state.visibility import may_readers_know
from bot.text.templates import Markdown
from bot.vocabulary import CheckLevel, Duration, Instant, IssueId, ItemKind, Relation
from bot.work.closing import determine_issue_closers

LOOK_AGAIN = Duration(5_000)


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with the wanted check; without one if there is nothing to report."""
    return replace(task, plan=wanted(action, audience))


def wanted(action: Refresh, audience: Audience) -> CheckRun | None:
    """The check; ``None`` if none is needed. A required check must exist even with nothing to report."""
    state = audience.state
    item = action.item
    known = state.items.get(item)
    if known is None or not known.is_open_pull or not adoption.is_adopted(item.repo, state):
        return None
    commit = _commit(action, state)
    if commit is None:
        return None
    pulls = _merging(action, commit, state)
    merged = pulls if action.aspect == QUEUE_CHECK else ()
    found = [collect_dependency_findings(one, audience, merged) for one in pulls]
    level = get_check_level(state, item.repo)
    own = state.own.get((item, action.aspect))
    kept = own.details.get(CheckKept) if own else None
    written = kept is not None and kept.commit == commit
    required = level is CheckLevel.GATE or action.aspect == QUEUE_CHECK
    if not (required or written) and all(one.is_empty for one in found):
        return None
    run = report(found, commit, level, audience)
    hidden = tuple(repo for repo in (own.names if own else ()) if not audience.can_name_repo(repo))
    news = {*hidden}.difference(kept.hidden if kept else ())
    cleared = str(TEXTS[audience.language].cleared()) if news else ""
    circle = next((one.circle for one in found if one.circle), ())
    result = ResultShown(run.conclusion, not all(one.can_merge for one in found))
    return replace(
        run,
        known=kept,
        cleared=cleared,
        hidden=hidden,
        details=Details(CycleShown(circle), result),
    )


def outdated(item: IssueId, audience: Audience) -> SweepDue | None:
    own = audience.state.own.get((item, CHECK))
    known = audience.state.items.get(item)
    if known is None or not known.is_open_pull or item.repo in audience.state.imports:
        return None
    work = audience.work
    waits = any(work.find_merge_dependencies(item)) or work.has_unreachable_merge_blocker(item)
    if own is None and not (
        waits or work.list_unresolved_merge_references(item) or determine_issue_closers(item, work)
    ):
        return None
    run = wanted(Refresh(item, CHECK), audience)
    return None if run is None or (own and own.text == run.digest()) else SweepDue((item,))


def rested(action: Refresh, context: Context) -> Instant:
    """A check waits until an import has read its pull request for links: before that, it would pass."""
    state = context.state
    item = action.item
    known = get_import_progress(state, item.repo)
    unread = (
        known is not None and BODIES not in known.finished_lists and item.number in known.bodies
    )
    unasked = item.repo in state.imports and item.repo in SCANS.of(state)
    return Instant(context.now + LOOK_AGAIN if unread or unasked else 0)


def _commit(action: Refresh, state: State) -> str | None:
    """The commit to check; empty if GitHub must be asked for it, since no webhook named it yet."""
    if action.aspect == QUEUE_CHECK:
        group = QUEUED.of(state).get(action.item)
        return group.commit if group else None
    own = state.own.get((action.item, CHECK))
    kept = own.details.get(CheckKept) if own else None
    return state.heads.get(action.item) or (kept.commit if kept else "")


def _merging(action: Refresh, commit: str, state: State) -> list[IssueId]:
    """The pull requests that would merge with ``commit``: in a merge queue also those that it is based on."""
    if action.aspect != QUEUE_CHECK:
        return on_commit(action.item.repo, commit, state) or [action.item]
    return merging(action.item, state)


async def check(task: Task) -> Result:
    """Write the check. The newest commit of a pull request that was imported is asked for first."""
    run = task.plan
    if isinstance(run, CheckRun) and not run.commit:
        path = f"{repository_path(task)}/pulls/{task.action.item.number}"
        seen = await ask(task, Call(task.installation, "GET", path), _head)
        if not isinstance(seen, Success):
            return failure(task, seen)
        task = replace(task, plan=replace(run, commit=seen.body))
    return await check_run(task)


def _head(body: object) -> str:
    return parse(body, OpenPull, "a pull request").head.sha


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Every pull request whose check may say something else now."""
    after = changes.after
    changed = {*_changed(inbound, changes)}
    if not changed:
        return
    for item in sorted(changed | beside(changed, after)):
        known = after.items.get(item)
        home = after.repositories.get(item.repo)
        if home is None or home.installation is None:
            continue
        if known is not None and not known.is_open_pull and is_imported(inbound):
            continue  # Most imported items are no open pull requests, and get no check.
        # A decision does not read every item, so an unknown one may be a pull request.
        if known is None or known.kind is ItemKind.PULL_REQUEST:
            yield Refresh(item, CHECK)
            if item in QUEUED.of(after):
                yield Refresh(item, QUEUE_CHECK)


def _changed(inbound: Inbound, changed: DecisionChanges) -> Iterator[IssueId]:
    before = changed.before
    after = changed.after
    yield from changed.again
    for table in (WAIVERS, QUEUED):
        yield from table.find_changed_keys(before, after)
    yield from (one for one in BRANCHES.find_changed_keys(before, after) if one in after.heads)
    for origin in window.find_changed_keys(before.statements, after.statements):
        if _says(before, origin) != _says(after, origin):
            yield origin.item
    heads = {*window.find_changed_keys(before.heads, after.heads)}
    yield from heads
    for item in heads:
        yield from _sharing(item, before)  # They no longer share their commit with ``item``.
    for item in window.find_changed_keys(before.items, after.items):
        was = before.items.get(item)
        now = after.items.get(item)
        if now is not None and (was is None or was.body != now.body):
            yield item
    for item, aspect in window.find_changed_keys(before.own, after.own):
        if aspect in (CHECK, QUEUE_CHECK):
            yield item
    for moved in changed.moved:
        if changed.is_visible_at(moved, moved.item):
            yield moved.item
        if moved.waits:
            yield from (moved.item, *closing(moved.item, after))
        if not moved.face:
            continue  # Neither its title nor its state has changed.
        for link in changed.list_dependency_links(moved.item):
            for one in (link.source, *closing(link.source, after)):
                seen = changed.readers.can_see_all(
                    get_link_repos(link), one.repo
                ) and changed.is_visible_at(moved, one)
                if link.target == moved.item and seen:
                    yield one
    if isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred)):
        for (item, aspect), own in after.own.items():
            hidden = not all(may_readers_know(after, repo, item.repo) for repo in own.names)
            if aspect in (CHECK, QUEUE_CHECK) and hidden:
                yield item


def _says(state: State, origin: Origin) -> object:
    """The parts of a text that a check shows besides its links, if any."""
    statement = state.statements.get(origin)
    if not statement:
        return None
    notes = [piece for piece in statement.evidence if piece.guess or piece.keyword is not None]
    if statement.waits or notes:
        return statement.text, statement.provenance, notes
    return None


def _sharing(item: IssueId, before: State) -> Iterator[IssueId]:
    head = before.heads.get(item)
    if head:
        yield from on_commit(item.repo, head, before)


def shown(action: Refresh, audience: Audience) -> str:
    """The check as text, for a preview."""
    run = wanted(action, audience)
    return f"({run.conclusion.value}: {run.title})\n{run.summary}" if run else "(no check)"


def preview(reach: AdoptionScope) -> Markdown | None:
    """The number of pull requests that would get a check."""
    audience = reach.audience
    items = {
        link.source
        for link in reach.links
        if link.relation is Relation.DEPENDS_ON and reach.shows(link.source, link)
    }
    known = (audience.state.items.get(item) for item in items)
    count = sum(one is not None and one.is_open_pull for one in known)
    return TEXTS[audience.language].preview(count=count) if count else None


def idle(task: Task, state: State) -> Performed | None:
    """The receipt if GitHub shows the check already, or if none is wanted. An old one stays with its commit."""
    run = task.plan
    action = task.action
    assert isinstance(action, Refresh), "each check is kept up to date"
    if run is None:
        return Performed(0, as_of=task.as_of, already=True)
    assert isinstance(run, CheckRun), "its plan is a check"
    own = state.own.get((action.item, action.aspect))
    if task.tries.uncertain or own is None or run.cleared or own.text != run.digest():
        return None
    return Performed(0, text=own.text, as_of=task.as_of, already=True)
