"""Defines the table with the last approved split of each plan, and the facts that change it."""

from collections.abc import Callable, Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, Relation, RepoId, TextId
from bot.crews.split_draft import Passage
from bot.features.agents.split_drafts.entry_dependencies import select_awaited_repos
from bot.features.agents.split_drafts.passages.tables import FILED_PASSAGES, FiledPassages, PlanVersion
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.previews import CopyTask
from bot.record.reverts import RevertTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import PLAN_APPROVERS
from bot.state.feature_tables.batches import BATCH_ISSUES, PLANS_BEING_FILED, Batch
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES, FiledLine, FiledLines
from bot.state.feature_tables.reverts import REVERT_ISSUES, RevertIssue
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class SplitPart(Record):
    """One issue of an approved split. Its title and body are in the draft, under ``entry``."""

    key: str
    """The key of its entry. In a batch, a dot and its position follow."""
    repo: RepoId
    after: tuple[str, ...] = ()
    """The keys of the entries that it depends on."""
    waits_for: tuple[IssueId, ...] = ()
    """The existing items that it depends on."""
    unticked: tuple[str, ...] = ()
    """The keys of the unticked issues that it needed, and no longer depends on."""
    lines: tuple[int, ...] = ()
    """The start offsets of the plan's entries that it is for."""
    item: IssueId | None = None
    """The issue that it became on GitHub, once it is filed."""
    linked: bool = False
    closed: bool = False
    holds_up: tuple[IssueId, ...] = ()
    """The existing issues that depend on it."""
    passages: tuple[Passage, ...] = ()
    script: str = ""
    hides_plan: bool = False
    """Whether it was approved for readers who may not know of the plan."""
    is_left_out: bool = False
    """Whether it is not filed, since its repository can get no pull request, or GitHub kept failing there."""
    copy: CopyTask | None = None
    """What it copies. Its ``script`` is then ``COPY_PROFILE``."""
    revert: RevertTask | None = None
    """What it takes back. Its ``script`` is then ``REVERT_PROFILE``, and its words follow from this."""

    @property
    def entry(self) -> str:
        return self.key.partition(".")[0]

    @property
    def is_in_batch(self) -> bool:
        return self.key != self.entry


def list_awaited_parts(part: SplitPart, parts: Sequence[SplitPart]) -> Iterator[SplitPart]:
    """Yield those of a split's ``parts`` that ``part`` depends on."""
    for entry in part.after:
        own = [other.repo for other in parts if other.entry == part.entry]
        needed = {other.repo: other for other in parts if other.entry == entry}
        yield from (needed[repo] for repo in select_awaited_repos(part.repo, own, [*needed]))


class NewDependency(Record):
    """An approved dependency between two issues that the plan had already. ``key`` names it in the draft."""

    key: str
    link: Link


class Split(Record):
    """The last approved split of a plan, and how far its issues have been filed or closed."""

    draft: DraftId
    body: TextId
    by: Provenance
    """The person who approved the draft ``body``."""
    at: Instant
    """The time at which its last issue was linked, or else at which it was approved."""
    parts: tuple[SplitPart, ...]
    undone: Provenance | None = None
    """The person who undid the split, if anybody did."""
    underway: bool = True
    """Whether its issues are still being filed, or being closed if it is ``undone``."""
    dependencies: tuple[NewDependency, ...] = ()
    plan_version: PlanVersion | None = None
    """The version of the plan in which the passages of the parts are counted."""
    agent: str = ""
    """The value of ``--agent`` for its draft."""
    replaced_title: TextId | None = None
    """The plan's title at the approval, if the draft gives it another."""

    def get_part(self, key: str) -> SplitPart:
        return next(part for part in self.parts if part.key == key)

    def list_new_links(self) -> Iterator[Link]:
        """List the dependencies that this split adds to the issues that the plan had already."""
        yield from (dependency.link for dependency in self.dependencies)
        for part in self.parts:
            if part.item is not None:
                yield from (Link(item, Relation.DEPENDS_ON, part.item) for item in part.holds_up)


def _follow_transferred_item(split: Split, item: IssueId, new_item: IssueId) -> Split:
    """Return ``split`` with each reference to a transferred ``item`` in its parts and dependencies set to
    ``new_item``.
    """

    def move_link(link: Link) -> Link:
        source, target = (new_item if end == item else end for end in (link.source, link.target))
        return Link(source, link.relation, target)

    def move_part(part: SplitPart) -> SplitPart:
        holds_up = tuple(new_item if waiting == item else waiting for waiting in part.holds_up)
        return replace(part, item=new_item if part.item == item else part.item, holds_up=holds_up)

    parts = tuple(map(move_part, split.parts))
    dependencies = tuple(replace(dependency, link=move_link(dependency.link)) for dependency in split.dependencies)
    moved = replace(split, parts=parts, dependencies=dependencies)
    return split if moved == split else moved


SPLITS = FeatureTable("splits", IssueId, Split, moved=_follow_transferred_item)
SPLIT_ISSUES = FeatureTable("split-parts", IssueId, bool, carried=prefer_new_item_row)
"""The issues of all splits. The value is true once an approval has linked the issue, and false while it is
only recognised.
"""


@kind("split-approved")
class SplitApproved(Fact):
    """Records that a split of the plan ``item`` was approved, so that its issues are filed."""

    item: IssueId
    draft: DraftId
    body: TextId
    provenance: Provenance
    parts: tuple[SplitPart, ...]
    """The issues to file, each after those that it depends on."""
    dependencies: tuple[NewDependency, ...] = ()
    plan_version: PlanVersion | None = None
    """The version of the plan in which the passages are counted, if a part has any."""
    agent: str = ""
    replaced_title: TextId | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store an approved split, and record which lines of the plan its parts are for.

        The lines are recorded before their issues exist, so that they follow edits of the plan from now on.
        """
        split = Split(
            self.draft,
            self.body,
            self.provenance,
            now,
            self.parts,
            dependencies=self.dependencies,
            plan_version=self.plan_version,
            agent=self.agent,
            replaced_title=self.replaced_title,
        )
        SPLITS.put(branch, self.item, split, index)
        PLANS_BEING_FILED.put(branch, self.item, self.draft, index)
        PLAN_APPROVERS.put(branch, self.item, Actor(self.provenance.by, self.provenance.login), index)
        entries = PLAN_ENTRIES.of(branch).get(self.item)
        served = FILED_LINES.of(branch).get(self.item)
        new_lines = [FiledLine(start, part.key) for part in self.parts for start in part.lines]
        if entries is not None and new_lines:
            earlier_lines = served.lines if served and served.text == entries.text else ()
            lines = (*(line for line in earlier_lines if line.item), *new_lines)
            FILED_LINES.put(branch, self.item, FiledLines(entries.text, lines), index)

    def describe(self, log: LogFormatter) -> str:
        parts = ", ".join(f"{part.key} in {log.format_repository(part.repo)}" for part in self.parts)
        links = "".join(f"; {log.format_link(dependency.link)}" for dependency in self.dependencies)
        return f"draft {self.draft} splits {log.format_item(self.item)} into {parts or 'no new issue'}{links}"


@kind("part-linked")
class PartLinked(Fact):
    """Records that the part ``key`` of the split of ``item`` was filed as the issue ``new``, and has its links."""

    item: IssueId
    key: str
    new: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Mark a part as linked, and record its new issue for the plan's lines that it serves."""
        if (split := SPLITS.of(branch).get(self.item)) is not None:
            SPLITS.put(branch, self.item, replace(split, at=now), index)
            linked = split.get_part(self.key)
            if linked.is_in_batch:
                BATCH_ISSUES.put(branch, self.new, Batch(self.item, split.draft, linked.entry), index)
            if linked.script and not split.undone:
                approver = Actor(split.by.by, split.by.login)
                request = RunRequest(approver, linked.script, at=now, is_script=True, copy=linked.copy)
                RUN_REQUESTS.put(branch, self.new, request, index)
                if linked.revert:
                    REVERT_ISSUES.put(branch, self.new, RevertIssue(linked.revert, approver), index)
            if split.plan_version and linked.passages:
                filed = FiledPassages(self.item, split.plan_version, linked.passages)
                FILED_PASSAGES.put(branch, self.new, filed, index)
        update_split_part(branch, self.item, self.key, lambda part: replace(part, linked=True), index)
        SPLIT_ISSUES.put(branch, self.new, True, index)
        if (served := FILED_LINES.of(branch).get(self.item)) is not None:
            lines = tuple(
                FiledLine(line.start, item=self.new) if line.key == self.key else line for line in served.lines
            )
            FILED_LINES.put(branch, self.item, replace(served, lines=lines), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.key} of the split of {log.format_item(self.item)} is {log.format_item(self.new)}"


@kind("part-recognised")
class PartRecognised(Fact):
    """Records that ecos once filed ``part`` for the entries at ``lines`` in the description ``text`` of the
    plan ``item``.
    """

    item: IssueId
    part: IssueId
    text: TextId | None
    lines: tuple[int, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Record a recognised issue as part of a split, with its lines if the plan's text has not changed since."""
        SPLIT_ISSUES.put(branch, self.part, False, index)
        entries = PLAN_ENTRIES.of(branch).get(self.item)
        served = FILED_LINES.of(branch).get(self.item)
        if entries is not None and entries.text == self.text and self.lines:
            earlier_lines = served.lines if served and served.text == entries.text else ()
            new_lines = (FiledLine(start, item=self.part) for start in self.lines)
            FILED_LINES.put(branch, self.item, FiledLines(entries.text, (*earlier_lines, *new_lines)), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.part)} comes from a split of {log.format_item(self.item)}"


@kind("split-undone")
class SplitUndone(Fact):
    """Records that a person undid the split of ``item``, so that its issues are closed."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (split := SPLITS.of(branch).get(self.item)) is not None:
            SPLITS.put(branch, self.item, replace(split, undone=self.provenance, underway=True), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} undid the split of {log.format_item(self.item)}"


@kind("split-ended")
class SplitEnded(Fact):
    """Records that no write of the split of ``item`` is pending any more."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Mark a split as no longer underway, and forget the lines for which no issue was filed."""
        if (split := SPLITS.of(branch).get(self.item)) is not None:
            SPLITS.put(branch, self.item, replace(split, underway=False), index)
            PLANS_BEING_FILED.drop(branch, self.item, index)
        if (served := FILED_LINES.of(branch).get(self.item)) is not None:
            filed_lines = tuple(line for line in served.lines if line.item)
            FILED_LINES.put(branch, self.item, replace(served, lines=filed_lines), index)

    def describe(self, log: LogFormatter) -> str:
        return f"nothing is left to do for the split of {log.format_item(self.item)}"


def update_split_part(
    branch: State, plan: IssueId, key: str, update: Callable[[SplitPart], SplitPart], index: Index
) -> None:
    """Replace the part ``key`` in the split of ``plan`` with what ``update`` returns for it."""
    if (split := SPLITS.of(branch).get(plan)) is not None:
        parts = tuple(update(part) if part.key == key else part for part in split.parts)
        SPLITS.put(branch, plan, replace(split, parts=parts), index)
