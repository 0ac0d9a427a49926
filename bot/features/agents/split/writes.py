"""Creates the issues of an approved split on GitHub, and closes them again after an undo.

All writes for one plan are done in order.
"""

import re
from collections.abc import Callable
from copy import replace
from functools import partial
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, Language, RepoId
from bot.features.agents.split.copying import append_passages
from bot.features.agents.split.origin import (
    digest_plan_entries,
    find_origin_plan,
    parse_split_origin,
    render_hidden_details,
    strip_hidden_details,
)
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.facts import (
    SPLIT_ISSUES,
    SPLITS,
    Split,
    SplitPart,
    list_awaited_parts,
    update_split_part,
)
from bot.features.agents.split_drafts.names import may_file_for_plan
from bot.features.agents.split_drafts.passages.whole_plan import read_plan_version
from bot.features.agents.split_drafts.texts import TEXTS
from bot.github import listing
from bot.github.objects import Comment, IssueWithLabels, extract_label_names, parse_shape, to_actor
from bot.github.own.seal import find_seal
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, fetch_pages_and_classify, postpone_or_give_up, send_and_classify
from bot.github.writes.marker import append_marker, find_marker, is_kept_comment_marker, is_same_body
from bot.github.writes.new_issue import CLOSE_AS_NOT_PLANNED, IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.own_comments import build_repository_path, build_thread_path
from bot.github.writes.single_call import skip_if_no_call
from bot.github.writes.task import GivenUp, WritePerformed, WritePostponed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details, WriteOutcomeDetail
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.state.feature_tables.claims import EXPIRED_CLAIM_COUNTS
from bot.state.feature_tables.holds import HOLD_TABLES
from bot.state.feature_tables.plans import FILED_LINES
from bot.state.feature_tables.reverts import is_restoring_task
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.repo_settings import get_blocked_label
from bot.state.views import get_issue_ref
from bot.state.visibility import may_show_code
from bot.text.section import strip_sections
from bot.text.skills import normalize_skill_name
from bot.text.templates import Markdown
from bot.work.endings import find_reason_to_leave_out
from bot.work.manual_steps import MANUAL_STEP_LABEL

MAX_RETRIES_IN_BATCH = 3
_SERVER_ERROR = re.compile(r"\A5[0-9]{2}\b")
"""Matches the reason of a write that GitHub has failed. A rate limit or a lost network is waited for."""


@kind("file-part")
class FilePart(Action):
    """The action that creates one issue of an approved split."""

    item: IssueId
    """The plan that is split."""
    draft: DraftId
    key: str
    repo: RepoId

    @property
    def required_repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo

    @classmethod
    def define_write(cls) -> WriteKind[FilePart]:
        return WriteKind(
            action=cls,
            target=make_item_target("split"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=_file_or_leave_out,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"file {action.key} of draft {action.draft} in {log.format_repository(action.repo)}"
            ),
            render=_prepare_filing,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Store in the split that this issue was created."""
        filed = done.details.get(IssueFiled)
        if filed is None or _find_split(self, branch) is None:
            return
        new_item = IssueId(self.repo, filed.number)
        update_split_part(branch, self.item, self.key, lambda part: replace(part, item=new_item), index)
        if done.details.get(PartWasThere) is not None:
            SPLIT_ISSUES.put(branch, new_item, False, index)


@kind("close-part")
class ClosePart(Action):
    """The action that closes an issue which ``FilePart`` created, unless somebody has touched it."""

    item: IssueId
    draft: DraftId
    key: str
    repo: RepoId | None = None
    """The repository of the issue. Older logs lack it."""

    @property
    def required_repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo or self.item.repo

    @classmethod
    def define_write(cls) -> WriteKind[ClosePart]:
        return WriteKind(
            action=cls,
            target=make_item_target("split"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.NONE,
            perform=_close_unless_touched,
            describe=lambda action, log: f"close {action.key} of draft {action.draft}, unless somebody has touched it",
            render=_prepare_closing,
            skip_if_unneeded=lambda task, state: skip_if_no_call(task),
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Store in the split that this issue was closed."""
        if done.details.get(PartClosed) is not None and _find_split(self, branch) is not None:
            update_split_part(branch, self.item, self.key, lambda part: replace(part, closed=True), index)


@kind("part-was-there")
class PartWasThere(WriteOutcomeDetail):
    """Records that the issue already existed on GitHub before this ledger tried to create it."""

    def describe(self, log: LogFormatter) -> str:
        return "ecos had filed it before"


@kind("part-closed")
class PartClosed(WriteOutcomeDetail):
    """Records that ecos closed an issue of a split as not planned."""

    def describe(self, log: LogFormatter) -> str:
        return "it is closed as not planned"


class IssueAsFiled(Record):
    """An issue as ecos created it, for detecting whether somebody has changed it since."""

    number: int
    title: str
    labels: frozenset[str]
    """All labels that ecos may have given the issue, case-folded."""


class NewPart(NewIssue):
    """An issue to create for a split, with the means to detect that GitHub has it already."""

    repeats: Callable[[IssueWithLabels], bool] = lambda _: False
    """Tests whether an issue that ecos created is this same issue, from a split that the ledger lacks."""
    since: Instant = Instant(0)
    """Only the issues that changed since this time are tested with ``repeats``."""
    probe: Call | None = None
    """In a batch, a request for the plan. If GitHub answers that, only the issue's repository is failing."""


class _IssueWithMilestone(IssueWithLabels):
    milestone: object = None


def _find_split(action: FilePart | ClosePart, state: State) -> Split | None:
    """Return the split that ``action`` belongs to, or ``None`` if the plan has no split from that draft."""
    split = SPLITS.of(state).get(action.item)
    return split if split is not None and split.draft == action.draft else None


def _find_written_issue(
    split: Split, part: SplitPart, audience: Audience, language: Language
) -> comment.WrittenIssue | None:
    """Return the entry of ``part`` in the approved draft. A revert has none, so ecos words its issues."""
    if part.revert:
        say = TEXTS[language]
        changes = part.revert.changes
        # An agent may get this issue as its task, so it quotes no title, which an outsider may have written.
        title = str(say.revert_issue_title(changes=changes, restores=is_restoring_task(part.revert, audience.state)))
        body = str(say.revert_issue_body(changes=changes, base=part.revert.base)).strip()
        return comment.WrittenIssue(
            key=part.entry, title=title, repository="", skills=(), needs=(), lines=(), body=body
        )
    issues = comment.parse_split_draft(audience.words(split.body) or "").issues
    return next((proposed for proposed in issues if proposed.key == part.entry), None)


def _attach_issue_content(task: WriteTask, action: FilePart | ClosePart, audience: Audience) -> WriteTask:
    """Return ``task`` aimed at the issue's repository, with the issue's title, labels and body.

    The task is returned unchanged if those texts are erased, or may no longer be published in that
    repository.
    """
    state = audience.state
    split = _find_split(action, audience.state)
    if split is None:
        return task
    part = split.get_part(action.key)
    repo = part.repo
    if repo not in state.repositories or not may_file_for_plan(
        repo, action.item.repo, state, is_chosen=part.hides_plan
    ):
        return task
    repository = state.repositories[repo]
    language = replace(audience, where=repository.snapshot).language
    issue = _find_written_issue(split, part, audience, language)
    if issue is None or repository.installation is None:
        return task
    texts = TEXTS[language]
    body = issue.body
    passages = part.passages
    if passages and split.plan_version and may_show_code(state, action.item.repo, repo):
        whole = read_plan_version(action.item, split.plan_version, state, audience.words)
        if whole.lacks_file or not whole.text:
            return task
        body = append_passages(body, passages, whole, language)
    footer = texts.footer(
        name=Markdown(str(get_issue_ref(state, action.item))), draft=split.draft, login=split.by.login
    )
    if part.hides_plan:
        footer = texts.footer_without_plan()
    skills = (f"skill:{normalize_skill_name(skill)}" for skill in issue.skills)
    label = MANUAL_STEP_LABEL if issue.is_manual else state.policy.agent_rules.runner_label
    labels = tuple(dict.fromkeys(filter(None, (*skills, None if part.script else label))))
    if issue.is_manual:
        body += f"\n\n{texts.manual_note(label=label)}"
    return replace(
        task,
        repo=repository.snapshot.name,
        installation=repository.installation,
        write_input=NewIssue(issue.title, labels),
        text=f"{body}\n\n---\n{footer}".lstrip(),
    )


def _prepare_filing(task: WriteTask, action: FilePart, audience: Audience) -> WriteTask:
    """Return ``task`` with the issue to create, or unchanged if nothing is to be created.

    Nothing is created after an undo, unless an earlier attempt may have created the issue already. Nor is an
    issue created if one of the split's issues that it waits for is missing.
    """
    split = _find_split(action, audience.state)
    if split is None or (split.undone and not task.tries.count):
        return task
    part = split.get_part(action.key)
    earlier_issues = [earlier.item for earlier in list_awaited_parts(part, split.parts)]
    if None in earlier_issues or (part.is_in_batch and find_reason_to_leave_out(part.repo, audience.state)):
        return task
    prepared = _attach_issue_content(task, action, audience)
    if not isinstance(prepared.write_input, NewIssue):
        return prepared
    line_digests = _digest_lines_of_issue(action, audience)
    blockers = (*filter(None, earlier_issues), *part.waits_for)
    details = "" if part.hides_plan else render_hidden_details(line_digests, blockers)
    is_same_issue = partial(_is_same_issue, action, prepared.write_input.title, line_digests, audience.state)
    since = audience.state.items[action.item].created_at
    write_input = NewPart(prepared.write_input.title, prepared.write_input.labels, is_same_issue, since)
    if part.is_in_batch:
        write_input = replace(write_input, probe=Call(task.installation, "GET", build_thread_path(task)))
    return replace(prepared, write_input=write_input, text=f"{prepared.text}{details}")


def _digest_lines_of_issue(action: FilePart, audience: Audience) -> frozenset[str]:
    """Return the digests of the plan lines that the issue of ``action`` is created for."""
    served = FILED_LINES.of(audience.state).get(action.item)
    if served is None:
        return frozenset()
    starts = {line.start for line in served.lines if line.key == action.key}
    digests = digest_plan_entries(audience.words(served.text) or "")
    return frozenset(digest for start, digest in digests.items() if start in starts)


def _is_same_issue(
    action: FilePart, title: str, line_digests: frozenset[str], state: State, issue: IssueWithLabels
) -> bool:
    """Return whether ``issue`` was created for the same plan with this title or for one of these lines.

    An issue that was closed as not planned does not count.
    """
    item = IssueId(action.repo, issue.number)
    origin = parse_split_origin(issue.body or "")
    if origin is None and SPLITS.of(state)[action.item].get_part(action.key).hides_plan:
        is_unknown = item not in SPLIT_ISSUES.of(state) and issue.state == "open"
        has_footer = any(TEXTS[language].footer_without_plan() in (issue.body or "") for language in Language)
        return is_unknown and has_footer and issue.title == title
    if origin is None or find_origin_plan(origin, state) != action.item:
        return False
    is_sibling = any(part.item == item for part in SPLITS.of(state)[action.item].parts)
    if is_sibling or SPLIT_ISSUES.of(state).get(item) or issue.extract_marks().not_planned:
        return False
    return issue.title == title or bool(origin.lines & line_digests)


async def _file_or_leave_out(task: WriteTask) -> WriteResult:
    """Create the issue. In a batch, give up a repository that keeps failing, since all later issues wait for it."""
    result = await _file_unless_present(task)
    probe = task.write_input.probe if isinstance(task.write_input, NewPart) else None
    if not isinstance(result, WritePostponed) or probe is None or task.tries.failure_count < MAX_RETRIES_IN_BATCH:
        return result
    if _SERVER_ERROR.search(result.reason) and isinstance(await send_and_classify(task, probe), CallSuccess):
        return GivenUp(result.reason, result.uncertain)
    return result


async def _file_unless_present(task: WriteTask) -> WriteResult:
    """Create the issue, unless GitHub already has it from a split that the ledger lacks."""
    write_input = task.write_input
    if not isinstance(write_input, NewPart) or task.tries.uncertain:
        return await file_issue(task)

    def list_duplicate_numbers(body: Any) -> list[int]:
        issues = parse_shape(body, list[IssueWithLabels], "issues")
        own_issues = (issue for issue in issues if to_actor(issue.user).id == task.me)
        return [issue.number for issue in own_issues if write_input.repeats(issue)]

    call = listing.add_since_filter(listing.build_items_call(task.installation, task.repo), write_input.since)
    duplicates = await fetch_pages_and_classify(task, call, list_duplicate_numbers)
    if not isinstance(duplicates, CallSuccess):
        return postpone_or_give_up(task, duplicates)
    if not duplicates.body:  # `file_issue` need not search again
        return await file_issue(replace(task, tries=replace(task.tries, unlogged=None)))
    details = Details(IssueFiled(min(duplicates.body)), PartWasThere())
    return WritePerformed(duplicates.status, already=True, details=details)


def _prepare_closing(task: WriteTask, action: ClosePart, audience: Audience) -> WriteTask:
    """Return ``task`` with the issue to close as ecos created it, or unchanged if the issue must be left alone."""
    split = _find_split(action, audience.state)
    part = split.get_part(action.key) if split else None
    prepared = _attach_issue_content(task, action, audience)
    if split is None or part is None or part.item is None or not isinstance(prepared.write_input, NewIssue):
        return task
    if part.item.repo != part.repo or _is_in_use(part.item, split, audience):
        return task
    blocked_label = get_blocked_label(audience.state, part.repo) or ""
    labels = frozenset(label.casefold() for label in (*prepared.write_input.labels, blocked_label))
    return replace(prepared, write_input=IssueAsFiled(part.item.number, prepared.write_input.title, labels))


def _is_in_use(item: IssueId, split: Split, audience: Audience) -> bool:
    """Return whether ``item`` is worked on or on hold, or an item outside of the split relies on it."""
    state = audience.state
    neighbours = audience.work.get_neighbours(item)
    has_lapse_or_hold = any(item in table.of(state) for table in (EXPIRED_CLAIM_COUNTS, *HOLD_TABLES))
    relying = {
        *neighbours.parts,
        *neighbours.closed_by,
        *neighbours.served_by,
        *neighbours.needed_by,
        *neighbours.duplicates,
    }
    held_up = (link.source for link in split.list_new_links() if link.target == item)
    others = relying - {*held_up, *(part.item for part in split.parts)}
    return has_lapse_or_hold or find_taken_reason(item, state) is not None or bool(others)


async def _close_unless_touched(task: WriteTask) -> WriteResult:
    """Close the issue as not planned, unless somebody has edited it, triaged it or commented on it.

    The issue is read from GitHub first, since ecos may not have heard of the latest edit or comment.
    """
    assert isinstance(task.write_input, IssueAsFiled)
    path = f"{build_repository_path(task)}/issues/{task.write_input.number}"
    call = Call(task.installation, "GET", path)
    response = await send_and_classify(task, call, lambda body: parse_shape(body, _IssueWithMilestone, "an issue"))
    if not isinstance(response, CallSuccess):
        return postpone_or_give_up(task, response)
    issue = response.body
    closed = Details(PartClosed())
    if issue.state == "closed":
        closed_by_ecos = task.tries.uncertain and issue.state_reason == "not_planned"
        return WritePerformed(response.status, already=True, details=closed if closed_by_ecos else Details())
    body = strip_hidden_details(strip_sections(issue.body))
    body = seal.strip_seal() if (seal := find_seal(body)) else body
    written = append_marker(task.text or "", find_marker(body) or "")
    has_other_labels = any(
        label.casefold() not in task.write_input.labels for label in extract_label_names(issue.labels)
    )
    triaged = has_other_labels or issue.assignees or issue.milestone or issue.state_reason == "reopened"
    if triaged or issue.title != task.write_input.title or not is_same_body(body, written):
        return WritePerformed(response.status, already=True)
    activity = await fetch_pages_and_classify(
        task, Call(task.installation, "GET", f"{path}/comments"), _parse_activity_comments
    )
    if not isinstance(activity, CallSuccess):
        return postpone_or_give_up(task, activity)
    if activity.body:
        return WritePerformed(response.status, already=True)
    close_response = await send_and_classify(task, Call(task.installation, "PATCH", path, body=CLOSE_AS_NOT_PLANNED))
    if not isinstance(close_response, CallSuccess):
        return postpone_or_give_up(task, close_response)
    return WritePerformed(close_response.status, request_id=close_response.request_id, details=closed)


def _parse_activity_comments(body: Any) -> list[Comment]:
    """Return the comments that show activity on an issue: those of people, and ecos's report of an agent's attempt."""
    comments = parse_shape(body, list[Comment], "comments")
    return [
        issue_comment
        for issue_comment in comments
        if not to_actor(issue_comment.user).bot or is_kept_comment_marker(find_marker(issue_comment.body or ""), "run")
    ]
