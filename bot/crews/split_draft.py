"""Defines what the crew of a split proposes, and what it may ask the bot.

The crew's input is a :class:`bot.crews.brief.Brief`. A model wrote every text of a draft, so it may
contain anything until it is verified.
"""

from copy import replace
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.vocabulary import FactId, IssueId

MAX_PROPOSED_ISSUES = 50
MAX_PROPOSED_DEPENDENCIES = 50
MAX_PROPOSED_TITLE_LENGTH = 120
"""The maximum length of a proposed issue's title, in code points."""
MAX_PROPOSED_BODY_LENGTH = 2_000
"""The maximum length of a proposed issue's body, in code points."""
MAX_QUOTE_LENGTH = 240
"""The maximum length of a quote from the plan, and of the reason for leaving a line out, in code points."""
MAX_REPLY_LENGTH = 2_000
PLAN_FEEDBACK_FIELDS = ("concerned", "reply")
"""The fields of an answer that only feedback for a plan at work asks for."""


@dataclass(frozen=True, slots=True, order=True)
class Passage:
    """The lines ``first`` to ``last`` of a plan's whole text, both included. Lines count from 1."""

    first: int
    last: int

    @property
    def numbers(self) -> range:
        return range(self.first, self.last + 1)

    def __str__(self) -> str:
        return str(self.first) if self.first == self.last else f"{self.first}-{self.last}"


@dataclass(frozen=True, slots=True)
class ProposedIssue:
    """One new issue that the planner proposes."""

    key: str
    """The name of the issue within the draft."""
    repository: str
    """The issue's repository, as the readers of the plan would type it."""
    title: str
    body: str
    """The issue's text in Markdown, with the acceptance criteria."""
    skills: tuple[str, ...]
    needs: tuple[str, ...]
    """What the issue depends on: keys of other proposed issues, and existing items such as ``api#12``."""
    quote: str
    """The words of the plan that the issue serves."""
    lines: tuple[FactId, ...]
    """The open lines of the plan that the issue covers."""
    is_manual: bool = False
    """Whether the issue is a step for a person, which no agent takes."""
    passages: tuple[Passage, ...] = ()
    """The parts of the plan that filing copies below ``body``. Several issues may share one."""


class LeftOutKind(StrEnum):
    """Why a part of the plan gets no issue."""

    DONE = "done"
    PERSON = "person"
    """Only a person can do it. The planner should have proposed a manual step, and ecos makes one."""
    POSTPONED = "postponed"
    QUESTION = "question"
    OTHER = "other"


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A part of the plan for which no issue is proposed."""

    line: str
    """The id of an open line, or words from the plan's prose."""
    why: str
    """The reason for leaving the part out. It is empty if nobody gave one."""
    verdict: LeftOutKind = LeftOutKind.OTHER
    files: tuple[str, ...] = ()
    """The files that show that the part is done, each as ``repository:path``."""


@dataclass(frozen=True, slots=True)
class ProposedDependency:
    """A draft that the existing issue ``item``, such as ``api#12``, should wait for the existing issues
    ``needs``.
    """

    item: str
    needs: tuple[str, ...]
    why: str


@dataclass(frozen=True, slots=True)
class SplitDraft:
    """The planner's split of a plan: new issues, parts that are left out, and dependencies between existing issues."""

    issues: tuple[ProposedIssue, ...]
    left_out: tuple[LeftOut, ...]
    lines_read: int | None = None
    """How many of the open lines the planner got, if the plan did not fit its context. Ecos sets this, not
    the model.
    """
    dependencies: tuple[ProposedDependency, ...] = ()
    concerned: tuple[str, ...] = ()
    """The existing issues that are to get feedback."""
    reply: str = ""
    """The planner's words to the person who made feedback."""
    title: str = ""
    """A title for a plan that was typed as a sentence."""


@dataclass(frozen=True, slots=True)
class Revision:
    """The changes that the planner makes to an earlier draft."""

    changed: tuple[ProposedIssue, ...]
    """Whole issues that are new, or that replace the issue with the same key."""
    removed: tuple[str, ...] = ()
    """The keys of issues to remove, and the lines that are no longer left out."""
    left_out: tuple[LeftOut, ...] = ()
    """The left-out parts that are new or have changed."""
    dependencies: tuple[ProposedDependency, ...] = ()
    """New dependencies, each of which replaces the earlier ones of its item."""
    concerned: tuple[str, ...] = ()
    reply: str = ""


def apply_revision(split_draft: SplitDraft, revision: Revision) -> SplitDraft:
    """Return the whole draft after ``revision``. An issue that needed a removed issue inherits that
    issue's needs. A manual step stays one.
    """
    issues = {issue.key: issue for issue in split_draft.issues}
    manual_keys = {issue.key for issue in split_draft.issues if issue.is_manual}
    changed = {
        issue.key: replace(issue, is_manual=True) if issue.key in manual_keys else issue for issue in revision.changed
    }
    issues.update(changed)
    for key in revision.removed:
        if key in issues and key not in changed:
            removed = issues.pop(key)
            issues = {name: _inherit_needs_of_removed(issue, removed) for name, issue in issues.items()}
    outdated_lines = {*revision.removed, *(entry.line for entry in revision.left_out)}
    outdated_lines.update(line for issue in revision.changed for line in issue.lines)
    still_left_out = (entry for entry in split_draft.left_out if entry.line not in outdated_lines)
    replaced_items = {dependency.item for dependency in revision.dependencies}
    earlier_dependencies = (entry for entry in split_draft.dependencies if entry.item not in replaced_items)
    dependencies = tuple(entry for entry in (*earlier_dependencies, *revision.dependencies) if entry.needs)
    return SplitDraft(
        issues=tuple(issues.values()),
        left_out=(*still_left_out, *revision.left_out),
        dependencies=dependencies,
        concerned=revision.concerned or split_draft.concerned,
        reply=revision.reply or split_draft.reply,
        title=split_draft.title,
    )


def _inherit_needs_of_removed(issue: ProposedIssue, removed: ProposedIssue) -> ProposedIssue:
    """Return ``issue`` with its dependency on ``removed``, if it has one, replaced by the dependencies of
    ``removed``.
    """
    if removed.key not in issue.needs:
        return issue
    needs = dict.fromkeys((*issue.needs, *removed.needs))
    remaining_needs = (name for name in needs if name not in (removed.key, issue.key))
    return replace(issue, needs=tuple(remaining_needs))


@dataclass(frozen=True, slots=True)
class IssueAtWork:
    """An open issue of a plan that agents work on, as the planner of feedback sees it."""

    id: IssueId
    item: str
    state: str
    title: str
    task: str
    summary: str
    """What its agents reported of their work."""
    open_findings: str = ""
    """The objections of reviewing models and the newly failing tests, which the member may refer to."""


@dataclass(frozen=True, slots=True)
class EarlierPlanFeedback:
    """A wish to which a new one may refer."""

    words: str
    your_reply: str


@dataclass(frozen=True, slots=True)
class SplitInstructions:
    """The instructions that a person wrote after ``/ecos split``, with the draft that they refer to."""

    words: str
    earlier: SplitDraft | None
    """The open draft with people's edits, if there is one."""
    unticked: tuple[str, ...]
    """The keys of the issues that are unticked in the open draft."""
    issues_at_work: tuple[IssueAtWork, ...] = ()
    """The issues that the planner may send the words to, if they are feedback for a plan at work."""
    earlier_wishes: tuple[EarlierPlanFeedback, ...] = ()
    """The oldest first."""


class LookupKind(StrEnum):
    """The kinds of questions that a crew can ask the bot. All but the last three are tools of an agent."""

    SEARCH = "search_items"
    ITEM = "read_item"
    REPOSITORIES = "list_repositories"
    README = "read_readme"
    FILES = "list_files"
    CODE = "search_code"
    FILE = "read_file"
    COMMENTS = "comments"
    NAMED_ITEMS = "named_items"
    CHECK = "check"


CODE_LOOKUPS = (LookupKind.FILES, LookupKind.CODE, LookupKind.FILE)
"""The tools that read a repository's files, which need the operator's consent."""


@dataclass(frozen=True, slots=True)
class FileQuestion:
    """The arguments of a tool that lists, searches or reads files."""

    repository: str
    path: str
    """A file or a folder. It is empty for the whole repository."""
    words: str


@dataclass(frozen=True, slots=True)
class LookupQuestion:
    """A question that the crew of a split asks the bot: the kind of lookup and its argument."""

    lookup: LookupKind
    argument: str
    """The argument of the lookup, whose meaning depends on its kind.

    It is words to search for, the name of an item or repository, the room for comments in code points, or
    else a draft or a :class:`FileQuestion` as JSON.
    """
