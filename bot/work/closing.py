"""Which issues the merge of a pull request closes, and who does that."""

from collections.abc import Callable
from enum import Enum
from typing import Protocol

from bot.record.link import Link, Origin
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import closed_by, is_promised
from bot.state.feature_tables.joint_runs import list_members
from bot.state.model import State
from bot.state.repo_settings import closes_issues
from bot.vocabulary import IssueId, ItemKind, ItemState, Relation, RepoId
from bot.work.graph import Graph


class Closer(Enum):
    GITHUB = "github"
    ECOS = "ecos"
    SIDE_BRANCH = "side-branch"
    """This value and the following ones are reasons why the issue stays open."""
    PLAN = "plan"
    WORDS = "words"

    @property
    def closes(self) -> bool:
        return self in (Closer.GITHUB, Closer.ECOS)


class Model(Protocol):
    """What this file needs of ``Work``."""

    state: State

    @property
    def sees(self) -> Callable[[RepoId], bool]: ...

    @property
    def masters(self) -> frozenset[IssueId]: ...

    def open_work(self, item: IssueId) -> tuple[IssueId, ...]: ...


def closings(pull: IssueId, work: Model) -> dict[IssueId, Closer]:
    """The open issues that the description of ``pull`` closes, whose holder named it in ``done``, or that joined it.

    Empty while its branches are unknown. Statements that an earlier version of ecos read are left out.
    """
    state = work.state
    branches = BRANCHES.of(state).get(pull)
    statement = state.statements.get(Origin(pull))
    if branches is None:
        return {}
    found: dict[IssueId, Closer] = {}
    stated_evidence = statement.evidence if statement else ()
    for one in stated_evidence:
        issue = one.link.target
        if one.keyword is None or one.link.source != pull or not _is_open_issue(issue, work):
            continue
        if branches.base:
            found[issue] = Closer.SIDE_BRANCH
        elif one.keyword:
            found[issue] = Closer.GITHUB
        else:
            found[issue] = closer_by_words(issue, work)
    for issue in closed_by(pull, state):
        promised = is_promised(Link(pull, Relation.CLOSES, issue), state)
        if promised and _is_open_issue(issue, work) and found.get(issue) is not Closer.GITHUB:
            found[issue] = Closer.ECOS
    found = {
        issue: by
        for issue, by in found.items()
        if state.links[Link(pull, Relation.CLOSES, issue)].stands
    }
    for issue in list_members(pull, state):
        if _is_open_issue(issue, work):
            found.setdefault(issue, Closer.SIDE_BRANCH if branches.base else Closer.ECOS)
    return found


def list_issues_to_close(pull: IssueId, graph: Graph) -> list[IssueId]:
    """List the issues that ``pull`` is said to close, also by an author without rights. It waits for their blockers."""
    near = graph.near(pull)
    own = (link for link in near.unconfirmed if link.source == pull)
    return sorted(
        {*near.closes, *(link.target for link in own if link.relation is Relation.CLOSES)}
    )


def closer_by_words(issue: IssueId, work: Model) -> Closer:
    """Who closes ``issue`` if a description says so in words that GitHub does not recognize."""
    home = work.state.repositories[issue.repo]
    if issue in work.masters or work.open_work(issue):
        return Closer.PLAN
    allowed = home.installation is not None and closes_issues(work.state, home.snapshot)
    return Closer.ECOS if allowed else Closer.WORDS


def _is_open_issue(item: IssueId, work: Model) -> bool:
    known = work.state.items.get(item) if work.sees(item.repo) else None
    return known is not None and known.kind is ItemKind.ISSUE and known.state is ItemState.OPEN
