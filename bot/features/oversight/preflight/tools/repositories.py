"""Finds the repositories in which agents will work."""

from collections.abc import Iterator
from typing import NamedTuple

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, RepoId, RepoName
from bot.config.values import quote_for_error
from bot.features.agents.batches.approval import resolve_source
from bot.features.agents.batches.changes import PREVIEW_STEP, changes_only_documents
from bot.features.agents.claims.barriers import list_agent_issues
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.agents.split_drafts.names import resolve_repository_field
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.record.policy import AGENT_NAME_PATTERN
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.run_requests import find_script
from bot.state.model import State
from bot.work.endings import find_reason_to_leave_out
from bot.work.runnable import is_plan, list_issues_to_run


def resolve_repository(name: str, state: State) -> RepositorySnapshot:
    """Return the repository called ``OWNER/REPO``. Raises UserMistake if the bot knows none."""
    owner, _, repo = name.partition("/")
    if (repository := state.resolve_repository_name(RepoName(owner, repo))) is None:
        raise UserMistake(
            f"ecos does not follow {quote_for_error(name)}: check the name, or add it to the repositories of ecos"
        )
    return repository.snapshot


def list_work_repositories(caller: Caller, plan: IssueId | None) -> list[RepoId]:
    """List the visible repositories with open or proposed issues for agents: those of ``plan``, or all."""
    work = caller.build_work_model()
    if plan is None:
        issues = list_agent_issues(caller.state)
    else:
        issues = list_issues_to_run(plan, work) if is_plan(plan, work) else []
    proposed = {repo for repo, _ in list_proposed_work(caller, plan)}
    if plan and proposed:  # What a script has got was checked before its own approval.
        issues = [issue for issue in issues if not find_script(issue, caller.state)]
    repos = proposed.union(issue.repo for issue in issues)
    return sorted(repos & caller.sees)


def find_plan_scripts(caller: Caller, plan: IssueId) -> set[str]:
    """Return the script of each open or proposed issue of ``plan``. An empty name stands for the agents."""
    work = caller.build_work_model()
    issues = list_issues_to_run(plan, work) if is_plan(plan, work) else []
    scripts = {find_script(issue, caller.state) for issue in issues}
    return scripts.union(script for _, script in list_proposed_work(caller, plan))


def list_document_repositories(caller: Caller, plan: IssueId) -> set[RepoId]:
    """List the repositories in which the proposal for ``plan`` is known, from its look, to change only documents."""
    proposed = [*_list_proposed_issues(caller, plan)]
    with_code = {row.repo for row in proposed if not row.changes_only_documents}
    work = caller.build_work_model()
    issues = list_issues_to_run(plan, work) if is_plan(plan, work) else []
    with_code.update(issue.repo for issue in issues if not find_script(issue, caller.state))
    return {row.repo for row in proposed} - with_code


def list_proposals(caller: Caller, plan: IssueId | None) -> Iterator[tuple[IssueId, str]]:
    """Yield the plan and the text of each proposed split: those of ``plan``, or all."""
    for draft in _list_split_drafts(caller.state, plan):
        yield draft.item, caller.get_stored_text(draft.body) or ""


def list_proposed_work(caller: Caller, plan: IssueId | None) -> Iterator[tuple[RepoId, str]]:
    """Yield the repository and the script, if any, of each proposed issue that is not for a person."""
    return ((row.repo, row.script) for row in _list_proposed_issues(caller, plan))


class _ProposedIssue(NamedTuple):
    repo: RepoId
    script: str
    changes_only_documents: bool


def _list_split_drafts(state: State, plan: IssueId | None) -> Iterator[Draft]:
    drafts = OPEN_DRAFTS.of(state).values()
    return (draft for draft in drafts if draft.purpose is DraftPurpose.SPLIT and plan in (None, draft.item))


def _list_proposed_issues(caller: Caller, plan: IssueId | None) -> Iterator[_ProposedIssue]:
    state = caller.state
    for draft in _list_split_drafts(state, plan):
        if (home := state.repositories.get(draft.item.repo)) is None:
            continue
        audience = Audience(state, caller.ports.history.get_text, "", home.snapshot)
        look = caller.get_stored_text(dict(draft.steps).get(PREVIEW_STEP)) or ""
        for issue in parse_split_draft(caller.get_stored_text(draft.body) or "").issues:
            if issue.is_manual:
                continue
            script = issue.profile if AGENT_NAME_PATTERN.fullmatch(issue.profile) else ""
            # A person may have given the issue another source or script since the look.
            work = resolve_source(issue.copy, audience) or script
            for repo in resolve_repository_field(issue.repository, audience):
                if not find_reason_to_leave_out(repo, state):
                    yield _ProposedIssue(repo, script, bool(work) and changes_only_documents(look, repo, work))
