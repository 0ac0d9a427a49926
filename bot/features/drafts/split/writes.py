"""Files the issues of an approved split, and closes them again. All writes of a plan are done in order."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

from bot.features.drafts.split import comment
from bot.features.drafts.split.facts import PARTS, SPLITS, Split, change
from bot.features.drafts.split.origin import (
    digest_lines,
    find_plan,
    read_origin,
    without_details,
    write_details,
)
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import destinations
from bot.frozen import dataclass
from bot.github import listing
from bot.github.objects import Comment, MarkedIssue, actor, label_names, parse
from bot.github.own.seal import seal_in
from bot.github.port import Call
from bot.github.writes.classify import Success, ask, ask_all, failure
from bot.github.writes.marker import marker_of, marks_kept, same_body, signed
from bot.github.writes.new_issue import NOT_PLANNED, IssueFiled, NewIssue, close_twins, file_issue
from bot.github.writes.own_comments import repository_path
from bot.github.writes.planned import unplanned
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogDescription
from bot.record.action import Action
from bot.record.detail import Details, WriteDetail
from bot.record.kind import kind
from bot.record.payload import Done
from bot.state.feature_tables.claims import EXPIRED_CLAIM_COUNTS, find_taken_reason
from bot.state.feature_tables.holds import HOLD_TABLES
from bot.state.feature_tables.plans import FILED_LINES
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.repo_settings import get_blocked_label
from bot.state.views import get_issue_ref
from bot.text.section import without_sections
from bot.text.skills import skill_in
from bot.text.templates import Markdown
from bot.vocabulary import DraftId, Index, Instant, IssueId, RepoId


@kind("file-part")
class FilePart(Action):
    """``item``: the plan."""

    item: IssueId
    draft: DraftId
    key: str
    repo: RepoId

    @property
    def repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo


@kind("close-part")
class ClosePart(Action):
    """Close what ``FilePart`` filed, unless somebody has touched it. Older logs lack the part's ``repo``."""

    item: IssueId
    draft: DraftId
    key: str
    repo: RepoId | None = None

    @property
    def repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo or self.item.repo


@kind("part-was-there")
class PartWasThere(WriteDetail):
    """GitHub had the issue before this ledger tried to file it."""


@kind("part-closed")
class PartClosed(WriteDetail):
    pass


@dataclass(frozen=True, slots=True)
class Filed:
    """An issue as ecos filed it. ``labels``: all that ecos may have given it, case-folded."""

    number: int
    title: str
    labels: frozenset[str]


@dataclass(frozen=True, slots=True)
class NewPart(NewIssue):
    """``repeats``: whether an issue of ecos is this part, from a split that the ledger lacks. It changed ``since``."""

    repeats: Callable[[MarkedIssue], bool] = lambda _: False
    since: Instant = Instant(0)


class _Issue(MarkedIssue):
    milestone: object = None


def _split(action: FilePart | ClosePart, state: State) -> Split | None:
    split = SPLITS.of(state).get(action.item)
    return split if split is not None and split.draft == action.draft else None


def _in_repository(task: Task, action: FilePart | ClosePart, audience: Audience) -> Task:
    """With the issue's title and text. Without them if they are erased, or may not be in its repository any more."""
    state = audience.state
    split = _split(action, audience.state)
    if split is None:
        return task
    repo = split.part(action.key).repo
    if repo not in destinations(action.item, audience):
        return task
    issues = comment.read(audience.words(split.body) or "").issues
    issue = next((one for one in issues if one.key == action.key), None)
    home = state.repositories[repo]
    if issue is None or home.installation is None:
        return task
    footer = TEXTS[replace(audience, where=home.snapshot).language].footer(
        name=Markdown(str(get_issue_ref(state, action.item))),
        draft=split.draft,
        login=split.by.login,
    )
    skills = (f"skill:{skill_in(one)}" for one in issue.skills)
    labels = tuple(dict.fromkeys(filter(None, (*skills, state.policy.agent_rules.label))))
    return replace(
        task,
        repo=home.snapshot.name,
        installation=home.installation,
        plan=NewIssue(issue.title, labels),
        text=f"{issue.body}\n\n---\n{footer}".lstrip(),
    )


def _to_file(task: Task, action: FilePart, audience: Audience) -> Task:
    """Nothing after an undo, unless it may be filed already; nothing whose blocker is missing."""
    split = _split(action, audience.state)
    if split is None or (split.undone and not task.tries.count):
        return task
    if any(split.part(key).item is None for key in split.part(action.key).after):
        return task
    there = _in_repository(task, action, audience)
    if not isinstance(there.plan, NewIssue):
        return there
    part = split.part(action.key)
    lines = _digest_own_lines(action, audience)
    siblings = filter(None, (split.part(key).item for key in part.after))
    details = write_details(lines, (*siblings, *part.waits_for))
    repeats = partial(_repeats, action, there.plan.title, lines, audience.state)
    since = audience.state.items[action.item].created_at
    plan = NewPart(there.plan.title, there.plan.labels, repeats, since)
    return replace(there, plan=plan, text=f"{there.text}{details}")


def _digest_own_lines(action: FilePart, audience: Audience) -> frozenset[str]:
    served = FILED_LINES.of(audience.state).get(action.item)
    if served is None:
        return frozenset()
    starts = {line.start for line in served.lines if line.key == action.key}
    digests = digest_lines(audience.words(served.text) or "")
    return frozenset(digest for start, digest in digests.items() if start in starts)


def _repeats(
    action: FilePart, title: str, lines: frozenset[str], state: State, issue: MarkedIssue
) -> bool:
    """Whether ``issue`` was filed for the same plan with this title or for one of these lines, and was not dropped."""
    item = IssueId(action.repo, issue.number)
    origin = read_origin(issue.body or "")
    if origin is None or find_plan(origin, state) != action.item:
        return False
    is_sibling = any(part.item == item for part in SPLITS.of(state)[action.item].parts)
    if is_sibling or PARTS.of(state).get(item) or issue.marks().not_planned:
        return False
    return issue.title == title or bool(origin.lines & lines)


async def _file(task: Task) -> Result:
    """File the issue, unless GitHub has it from a split that the ledger lacks."""
    plan = task.plan
    if not isinstance(plan, NewPart) or task.tries.uncertain:
        return await file_issue(task)

    def list_repeated(body: Any) -> list[int]:
        issues = parse(body, list[MarkedIssue], "issues")
        own = (issue for issue in issues if actor(issue.user).id == task.me)
        return [issue.number for issue in own if plan.repeats(issue)]

    call = listing.changed_since(listing.items_call(task.installation, task.repo), plan.since)
    found = await ask_all(task, call, list_repeated)
    if not isinstance(found, Success):
        return failure(task, found)
    if not found.body:  # `file_issue` need not search again
        return await file_issue(replace(task, tries=replace(task.tries, unlogged=None)))
    details = Details(IssueFiled(min(found.body)), PartWasThere())
    return Performed(found.status, already=True, details=details)


def _to_close(task: Task, action: ClosePart, audience: Audience) -> Task:
    split = _split(action, audience.state)
    part = split.part(action.key) if split else None
    there = _in_repository(task, action, audience)
    if split is None or part is None or part.item is None or not isinstance(there.plan, NewIssue):
        return task
    if part.item.repo != part.repo or _is_worked_on(part.item, split, audience):
        return task
    blocked = get_blocked_label(audience.state, part.repo) or ""
    labels = frozenset(one.casefold() for one in (*there.plan.labels, blocked))
    return replace(there, plan=Filed(part.item.number, there.plan.title, labels))


def _is_worked_on(item: IssueId, split: Split, audience: Audience) -> bool:
    """Also if an item outside the split relies on it."""
    state = audience.state
    near = audience.work.get_neighbours(item)
    held = any(item in table.of(state) for table in (EXPIRED_CLAIM_COUNTS, *HOLD_TABLES))
    relying = {*near.parts, *near.closed_by, *near.served_by, *near.needed_by, *near.duplicates}
    held_up = (link.source for link in split.list_new_links() if link.target == item)
    others = relying - {*held_up, *(part.item for part in split.parts)}
    return held or find_taken_reason(item, state) is not None or bool(others)


async def _close(task: Task) -> Result:
    """GitHub is asked, since ecos may not have heard of the latest edit or comment."""
    assert isinstance(task.plan, Filed)
    path = f"{repository_path(task)}/issues/{task.plan.number}"
    call = Call(task.installation, "GET", path)
    seen = await ask(task, call, lambda body: parse(body, _Issue, "an issue"))
    if not isinstance(seen, Success):
        return failure(task, seen)
    issue = seen.body
    closed = Details(PartClosed())
    if issue.state == "closed":
        ours = task.tries.uncertain and issue.state_reason == "not_planned"
        return Performed(seen.status, already=True, details=closed if ours else Details())
    body = without_details(without_sections(issue.body))
    body = seal.removed() if (seal := seal_in(body)) else body
    written = signed(task.text or "", marker_of(body) or "")
    labelled = any(one.casefold() not in task.plan.labels for one in label_names(issue.labels))
    triaged = labelled or issue.assignees or issue.milestone or issue.state_reason == "reopened"
    if triaged or issue.title != task.plan.title or not same_body(body, written):
        return Performed(seen.status, already=True)
    touches = await ask_all(task, Call(task.installation, "GET", f"{path}/comments"), _touches)
    if not isinstance(touches, Success):
        return failure(task, touches)
    if touches.body:
        return Performed(seen.status, already=True)
    done = await ask(task, Call(task.installation, "PATCH", path, body=NOT_PLANNED))
    if not isinstance(done, Success):
        return failure(task, done)
    return Performed(done.status, request_id=done.request_id, details=closed)


def _touches(body: Any) -> list[Comment]:
    """The comments of people, and ecos's report of an agent's attempt."""
    comments = parse(body, list[Comment], "comments")
    return [
        one
        for one in comments
        if not actor(one.user).bot or marks_kept(marker_of(one.body or ""), "run")
    ]


def _note(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    action = pending.action
    filed = done.details.get(IssueFiled)
    assert isinstance(action, FilePart | ClosePart)
    if _split(action, branch) is None:
        return
    if filed is not None and isinstance(action, FilePart):
        new = IssueId(action.repo, filed.number)
        change(branch, action.item, action.key, lambda part: replace(part, item=new), index)
        if done.details.get(PartWasThere) is not None:
            PARTS.put(branch, new, False, index)
    elif done.details.get(PartClosed) is not None:
        change(branch, action.item, action.key, lambda part: replace(part, closed=True), index)


RECEIPTS = (ReceiptHandler(FilePart, _note), ReceiptHandler(ClosePart, _note))
SENTENCES = (
    LogDescription(PartClosed, lambda *_: "it is closed as not planned"),
    LogDescription(PartWasThere, lambda *_: "ecos had filed it before"),
)
WRITES = (
    WriteKind(
        action=FilePart,
        target=make_item_target("split"),
        urgency=Urgency.ONCE,
        late_duplicate=LateWriteHarm.TWIN,
        perform=_file,
        settle=close_twins,
        describe=lambda action, log: (
            f"file {action.key} of draft {action.draft} in {log.format_repository(action.repo)}"
        ),
        worded=_to_file,
    ),
    WriteKind(
        action=ClosePart,
        target=make_item_target("split"),
        urgency=Urgency.ONCE,
        late_duplicate=LateWriteHarm.NONE,
        perform=_close,
        describe=lambda action, log: (
            f"close {action.key} of draft {action.draft}, unless somebody has touched it"
        ),
        worded=_to_close,
        idle=lambda task, state: unplanned(task),
    ),
)
