"""The last approved split of each plan, and the facts that change it."""

from collections.abc import Callable, Iterator

from bot.frozen import dataclass, replace
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR, OPERATOR
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES, FiledLine, FiledLines
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row
from bot.vocabulary import DraftId, Index, Instant, IssueId, Relation, RepoId, TextId


@dataclass(frozen=True, slots=True)
class Part:
    """An approved issue; its words are in the proposal, under ``key``. ``item``: what it became on GitHub.

    It depends on the parts ``after`` and on ``waits_for``, and no longer on the ``unticked`` ones. ``lines``: the
    starts of the plan's entries that it is for. ``holds_up``: the existing issues that depend on it.
    """

    key: str
    repo: RepoId
    after: tuple[str, ...] = ()
    waits_for: tuple[IssueId, ...] = ()
    unticked: tuple[str, ...] = ()
    lines: tuple[int, ...] = ()
    item: IssueId | None = None
    linked: bool = False
    closed: bool = False
    holds_up: tuple[IssueId, ...] = ()


@dataclass(frozen=True, slots=True)
class NewDependency:
    """An approved dependency between two issues that the plan had already. ``key`` names it in the proposal."""

    key: str
    link: Link


@dataclass(frozen=True, slots=True)
class Split:
    """``by`` approved the proposal ``body``. ``at``: when its last issue was linked, or else when it was approved.

    ``underway``: its issues are being filed, or closed if it is ``undone``.
    """

    draft: DraftId
    body: TextId
    by: Provenance
    at: Instant
    parts: tuple[Part, ...]
    undone: Provenance | None = None
    underway: bool = True
    dependencies: tuple[NewDependency, ...] = ()

    def part(self, key: str) -> Part:
        return next(one for one in self.parts if one.key == key)

    def list_new_links(self) -> Iterator[Link]:
        """List the dependencies that it gives to the issues that the plan had already."""
        yield from (dependency.link for dependency in self.dependencies)
        for part in self.parts:
            if part.item is not None:
                yield from (Link(item, Relation.DEPENDS_ON, part.item) for item in part.holds_up)


def without_local_login(by: Provenance) -> Provenance:
    """Call the person at the terminal "operator", since issues name who approved them."""
    return replace(by, login=DASHBOARD_OPERATOR.login) if by.by == OPERATOR else by


def _moved(split: Split, item: IssueId, to: IssueId) -> Split:
    def move_link(link: Link) -> Link:
        source, target = (to if end == item else end for end in (link.source, link.target))
        return Link(source, link.relation, target)

    def move_part(part: Part) -> Part:
        holds_up = tuple(to if waiting == item else waiting for waiting in part.holds_up)
        return replace(part, item=to if part.item == item else part.item, holds_up=holds_up)

    parts = tuple(map(move_part, split.parts))
    dependencies = tuple(replace(new, link=move_link(new.link)) for new in split.dependencies)
    moved = replace(split, parts=parts, dependencies=dependencies)
    return split if moved == split else moved


SPLITS = FeatureTable("splits", IssueId, Split, moved=_moved)
PARTS = FeatureTable("split-parts", IssueId, bool, carried=prefer_new_item_row)
"""The issues of all splits: true once an approval has linked one, false while it is only recognised."""


@kind("split-approved")
class SplitApproved(Fact):
    """``parts``: each after those that it depends on."""

    item: IssueId
    draft: DraftId
    body: TextId
    provenance: Provenance
    parts: tuple[Part, ...]
    dependencies: tuple[NewDependency, ...] = ()


@kind("part-linked")
class PartLinked(Fact):
    """The part ``key`` of the split of ``item`` was filed as ``new``, and has its links."""

    item: IssueId
    key: str
    new: IssueId


@kind("part-recognised")
class PartRecognised(Fact):
    """ecos once filed ``part`` for the entries at ``lines`` in the description ``text`` of the plan ``item``."""

    item: IssueId
    part: IssueId
    text: TextId | None
    lines: tuple[int, ...]


@kind("split-undone")
class SplitUndone(Fact):
    item: IssueId
    provenance: Provenance


@kind("split-ended")
class SplitEnded(Fact):
    """No write of the split of ``item`` is pending any more."""

    item: IssueId


def change(
    branch: State, plan: IssueId, key: str, how: Callable[[Part], Part], index: Index
) -> None:
    if (split := SPLITS.of(branch).get(plan)) is not None:
        parts = tuple(how(one) if one.key == key else one for one in split.parts)
        SPLITS.put(branch, plan, replace(split, parts=parts), index)


def _approve(branch: State, fact: SplitApproved, index: Index, now: Instant) -> None:
    """The lines are noted before their issues exist, so that they follow edits of the plan from now on."""
    split = Split(
        fact.draft, fact.body, fact.provenance, now, fact.parts, dependencies=fact.dependencies
    )
    SPLITS.put(branch, fact.item, split, index)
    entries = PLAN_ENTRIES.of(branch).get(fact.item)
    before = FILED_LINES.of(branch).get(fact.item)
    new = [FiledLine(start, one.key) for one in fact.parts for start in one.lines]
    if entries is not None and new:
        earlier = before.lines if before and before.text == entries.text else ()
        lines = (*(one for one in earlier if one.item), *new)
        FILED_LINES.put(branch, fact.item, FiledLines(entries.text, lines), index)


def _link(branch: State, fact: PartLinked, index: Index, now: Instant) -> None:
    if (split := SPLITS.of(branch).get(fact.item)) is not None:
        SPLITS.put(branch, fact.item, replace(split, at=now), index)
    change(branch, fact.item, fact.key, lambda part: replace(part, linked=True), index)
    PARTS.put(branch, fact.new, True, index)
    if (served := FILED_LINES.of(branch).get(fact.item)) is not None:
        lines = tuple(
            FiledLine(one.start, item=fact.new) if one.key == fact.key else one
            for one in served.lines
        )
        FILED_LINES.put(branch, fact.item, replace(served, lines=lines), index)


def _recognise(branch: State, fact: PartRecognised, index: Index, now: Instant) -> None:
    PARTS.put(branch, fact.part, False, index)
    entries = PLAN_ENTRIES.of(branch).get(fact.item)
    before = FILED_LINES.of(branch).get(fact.item)
    if entries is not None and entries.text == fact.text and fact.lines:
        earlier = before.lines if before and before.text == entries.text else ()
        found = (FiledLine(start, item=fact.part) for start in fact.lines)
        FILED_LINES.put(branch, fact.item, FiledLines(entries.text, (*earlier, *found)), index)


def _undo(branch: State, fact: SplitUndone, index: Index, now: Instant) -> None:
    if (split := SPLITS.of(branch).get(fact.item)) is not None:
        SPLITS.put(branch, fact.item, replace(split, undone=fact.provenance, underway=True), index)


def _end(branch: State, fact: SplitEnded, index: Index, now: Instant) -> None:
    if (split := SPLITS.of(branch).get(fact.item)) is not None:
        SPLITS.put(branch, fact.item, replace(split, underway=False), index)
    if (served := FILED_LINES.of(branch).get(fact.item)) is not None:
        filed = tuple(one for one in served.lines if one.item)
        FILED_LINES.put(branch, fact.item, replace(served, lines=filed), index)


def _approved(fact: SplitApproved, log: LogFormatter) -> str:
    parts = ", ".join(f"{one.key} in {log.format_repository(one.repo)}" for one in fact.parts)
    links = "".join(f"; {log.format_link(new.link)}" for new in fact.dependencies)
    return f"draft {fact.draft} splits {log.format_item(fact.item)} into {parts or 'no new issue'}{links}"


FOLDS = (
    Fold(SplitApproved, _approve),
    Fold(PartLinked, _link),
    Fold(PartRecognised, _recognise),
    Fold(SplitUndone, _undo),
    Fold(SplitEnded, _end),
)
SENTENCES = (
    LogDescription(SplitApproved, _approved),
    LogDescription(
        PartLinked,
        lambda fact, log: (
            f"{fact.key} of the split of {log.format_item(fact.item)} is {log.format_item(fact.new)}"
        ),
    ),
    LogDescription(
        PartRecognised,
        lambda fact, log: (
            f"{log.format_item(fact.part)} comes from a split of {log.format_item(fact.item)}"
        ),
    ),
    LogDescription(
        SplitUndone,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} undid the split of {log.format_item(fact.item)}"
        ),
    ),
    LogDescription(
        SplitEnded,
        lambda fact, log: f"nothing is left to do for the split of {log.format_item(fact.item)}",
    ),
)
