"""What the crew of a split proposes, and what it asks the bot. Its input is a :class:`bot.crews.brief.Brief`.

Every text of a proposal is a model's, so it may contain anything until it is verified.
"""

from dataclasses import dataclass, replace
from enum import StrEnum

from bot.vocabulary import FactId

MOST_ISSUES = 15
MOST_DEPENDENCIES = 50
TITLE_LIMIT = 120
BODY_LIMIT = 2_000
QUOTE_LIMIT = 240
"""Limits of one proposal. Lengths are in code points; the last also applies to the reason for leaving a line out."""


@dataclass(frozen=True, slots=True)
class ProposedIssue:
    """``key`` names it within the proposal. ``repository``: as the readers of the plan would type it.

    ``body``: Markdown, with the acceptance criteria. ``needs``: keys of other proposed issues, and existing items such
    as ``api#12``. ``quote``: the words of the plan that it serves. ``lines``: the open lines that it covers.
    """

    key: str
    repository: str
    title: str
    body: str
    skills: tuple[str, ...]
    needs: tuple[str, ...]
    quote: str
    lines: tuple[FactId, ...]


class Verdict(StrEnum):
    """Why a part of the plan gets no issue."""

    DONE = "done"
    PERSON = "person"
    POSTPONED = "postponed"
    QUESTION = "question"
    OTHER = "other"


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A part of the plan for which no issue is proposed. ``why`` is empty if nobody gave a reason.

    ``line``: the id of an open line, or words of the plan's prose. ``files``: those that show that it is done, each
    as ``repository:path``.
    """

    line: str
    why: str
    verdict: Verdict = Verdict.OTHER
    files: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class ProposedDependency:
    """The existing issue ``item``, such as ``api#12``, should wait for the existing issues ``needs``."""

    item: str
    needs: tuple[str, ...]
    why: str


@dataclass(frozen=True, slots=True)
class Proposal:
    """``lines_read``: how many of the open lines the planner got, if the plan did not fit its context. ecos sets it."""

    issues: tuple[ProposedIssue, ...]
    left_out: tuple[LeftOut, ...]
    lines_read: int | None = None
    dependencies: tuple[ProposedDependency, ...] = ()


@dataclass(frozen=True, slots=True)
class Revision:
    """What the planner changes in a proposal.

    ``changed``: whole issues, new or under the key that they have. ``removed``: keys of issues, and lines that are
    no longer left out. ``left_out``: the entries that are new or differ. ``dependencies``: each replaces those of its
    item.
    """

    changed: tuple[ProposedIssue, ...]
    removed: tuple[str, ...] = ()
    left_out: tuple[LeftOut, ...] = ()
    dependencies: tuple[ProposedDependency, ...] = ()


def apply_revision(proposal: Proposal, revision: Revision) -> Proposal:
    """Return the whole proposal after the revision. What needed a removed issue needs what that one needed."""
    issues = {issue.key: issue for issue in proposal.issues}
    changed = {issue.key: issue for issue in revision.changed}
    issues.update(changed)
    for key in revision.removed:
        if key in issues and key not in changed:
            removed = issues.pop(key)
            issues = {name: _bypass(issue, removed) for name, issue in issues.items()}
    outdated = {*revision.removed, *(entry.line for entry in revision.left_out)}
    outdated.update(line for issue in revision.changed for line in issue.lines)
    kept = (entry for entry in proposal.left_out if entry.line not in outdated)
    replaced = {dependency.item for dependency in revision.dependencies}
    earlier = (entry for entry in proposal.dependencies if entry.item not in replaced)
    dependencies = tuple(entry for entry in (*earlier, *revision.dependencies) if entry.needs)
    return Proposal(tuple(issues.values()), (*kept, *revision.left_out), dependencies=dependencies)


def _bypass(issue: ProposedIssue, removed: ProposedIssue) -> ProposedIssue:
    if removed.key not in issue.needs:
        return issue
    needs = dict.fromkeys((*issue.needs, *removed.needs))
    kept = (name for name in needs if name not in (removed.key, issue.key))
    return replace(issue, needs=tuple(kept))


@dataclass(frozen=True, slots=True)
class Wish:
    """What a person wrote after ``/ecos split``.

    ``earlier``: the open proposal with people's edits, if there is one. ``unticked``: the keys that it has unticked.
    """

    words: str
    earlier: Proposal | None
    unticked: tuple[str, ...]


class Lookup(StrEnum):
    """What a crew can ask the bot. The last two are no tools of an agent."""

    SEARCH = "search_items"
    ITEM = "read_item"
    REPOSITORIES = "list_repositories"
    README = "read_readme"
    FILES = "list_files"
    CODE = "search_code"
    FILE = "read_file"
    COMMENTS = "comments"
    CHECK = "check"


CODE_LOOKUPS = (Lookup.FILES, Lookup.CODE, Lookup.FILE)
"""The tools that need the operator's consent."""


@dataclass(frozen=True, slots=True)
class FileQuestion:
    """The arguments of a tool for files. ``path``: a file or a folder; empty for the whole repository."""

    repository: str
    path: str
    words: str


@dataclass(frozen=True, slots=True)
class Question:
    """``argument``: words to search for, the name of an item or repository, or the room for comments in code points;
    or else a proposal or a :class:`FileQuestion` as JSON.
    """

    lookup: Lookup
    argument: str
