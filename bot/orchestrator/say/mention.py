"""Finds whom a comment mentions when agents' work needs a person. Pure."""

from bot.basics.vocabulary import OPERATOR, IssueId, Visibility
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import PLAN_APPROVERS
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.shared_runs import SHARED_RUNS
from bot.state.model import State
from bot.text.templates import Markdown
from bot.work.pulls import list_issues_worked_on
from bot.work.status import WorkModel, build_work_for_readers


def find_login_to_mention(item: IssueId, state: State, work: WorkModel | None = None) -> str | None:
    """Return the login of whoever started ``item`` or approved its plan. ``item`` may be a plan or a pull request.

    The result is None if nobody gave that work to agents. It is also None with a personal token, since GitHub
    does not notify people of what is written in their name. Calls for many items share a ``work`` that sees all.
    """
    if state.app is None or state.app.as_user:
        return None
    related = _list_related_items(item, work or build_work_for_readers(state, None))
    starters = [starter for other in related for starter in _list_starters(other, state)]
    if people := [starter for starter in starters if starter.id != OPERATOR and not starter.bot]:
        return people[0].login
    if not starters and not any(other in AGENT_RUNS.of(state) for other in related):
        return None
    # The operator has no account on GitHub. In a public repository, an author may be a stranger.
    for other in related:
        author = state.items[other].author
        is_public = state.repositories[other.repo].snapshot.visibility is Visibility.PUBLIC
        if other.repo == item.repo and author.login and not (author.bot or is_public):
            return author.login
    return state.repositories[item.repo].snapshot.name.owner


def render_mention(item: IssueId, state: State) -> Markdown:
    """Render ``@login`` for the result of :func:`find_login_to_mention`, or nothing."""
    login = find_login_to_mention(item, state)
    return Markdown(f"@{login}" if login else "")


def _list_related_items(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List ``item``, or its issues if it is a pull request, then their plans, nearest first, and then its parts."""
    state = work.state
    related = sorted(list_issues_worked_on(item, state, with_inferred=False)) or [item]
    for part in related:
        related += sorted({*work.find_containing_items(part)} - {*related})
    related += sorted(work.find_child_work_items(item))
    return [other for other in related if other in state.items]


def _list_starters(item: IssueId, state: State) -> list[Actor]:
    """List who has approved the split of ``item`` itself, or has asked to run it."""
    approver = PLAN_APPROVERS.of(state).get(item)
    requests = (RUN_REQUESTS.of(state).get(item), SHARED_RUNS.of(state).get(item))
    return [*filter(None, [approver]), *(request.by for request in requests if request)]
