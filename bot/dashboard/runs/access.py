"""Decides who may see a profile, and who may read a run's output, which may quote all code that the run was given."""

from bot.basics.vocabulary import IssueId, Permission, RepoId, Visibility
from bot.dashboard.page import BotParts, Viewer
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.policy import Agent
from bot.state.feature_tables.agents import find_agent_repositories, find_consenting_user
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.pull_tests import find_commit_result
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.visibility import may_show_code

TRANSCRIPT_PERMISSION = Permission.WRITE
"""An agent may print any file of its machine, so public code does not make its transcript public."""


async def may_read_all_code(viewer: Viewer, parts: BotParts, issue: IssueId) -> bool:
    """Tell whether the viewer has the operator's key, or may read all code that the run of ``issue`` was given."""
    if viewer.user == DASHBOARD_OPERATOR:
        return True
    for repo in _find_sources(issue, parts):
        # The viewer's own state lacks a public repository that only hidden work links to.
        repository = parts.state.repositories.get(repo)
        if repository and repository.snapshot.visibility is Visibility.PUBLIC:
            continue
        if repo not in viewer.sees or not await viewer.has_permission(Permission.READ, repo):
            return False
    return True


async def may_read_transcript(viewer: Viewer, parts: BotParts, issue: IssueId) -> bool:
    may_write = await viewer.has_permission(TRANSCRIPT_PERMISSION, issue.repo)
    return may_write and await may_read_all_code(viewer, parts, issue)


def _find_sources(issue: IssueId, parts: BotParts) -> set[RepoId]:
    """Return the repository of ``issue``, and the siblings and private dependencies of all its attempts."""
    state = parts.state
    store = parts.reports.transcripts
    transcripts = store.list_transcripts(issue) if store else []
    sources = {issue.repo}.union(*(transcript.sources for transcript in transcripts))
    for pushed in PUSHED_COMMITS.of(state).get(issue, ()):
        sources.update(pushed.sources)
        if result := find_commit_result(pushed.pull, pushed.commit, state):
            sources.update(repo for repo, _ in result.siblings)
    run = AGENT_RUNS.of(state).get(issue)
    tokens = {transcript.token for transcript in transcripts}
    if run is None or any(attempt.token not in tokens for attempt in run.attempts):
        # Nothing says what that attempt was given, so all that it could have got counts.
        sources.update(repo for repo in state.repositories if may_show_code(state, repo, issue.repo))
    return sources


def list_profile_repositories(agent: Agent, parts: BotParts) -> list[RepoId]:
    """Return the repositories in which the profile ``agent`` may work, and in which ecos is installed."""
    repositories = parts.state.repositories
    return sorted(
        repo for repo in find_agent_repositories(agent, parts.state) if repositories[repo].installation is not None
    )


def can_see_profile(viewer: Viewer, agent: Agent, parts: BotParts) -> bool:
    """Return whether the viewer may see the profile, which requires seeing every repository in which it may work.

    A profile's usage and pauses reveal something about each of those repositories.
    """
    repos = list_profile_repositories(agent, parts)
    return bool(repos) and viewer.sees.issuperset(repos)


def is_profile_owner(viewer: Viewer, agent: Agent, parts: BotParts) -> bool:
    """Return whether the viewer is an operator, or the person for whom the agent acts."""
    owner = find_consenting_user(agent, parts.state)
    return bool(viewer.user and (viewer.operates or (owner and owner.id == viewer.user.id)))


async def may_start_agents(viewer: Viewer, repo: RepoId) -> bool:
    """Tell whether the viewer may press Run in ``repo``, which needs an operator with triage access.

    Run starts programs on the operator's machine, so no role on GitHub is enough by itself.
    """
    return viewer.operates and await viewer.has_permission(Permission.TRIAGE, repo)
