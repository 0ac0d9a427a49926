"""Proposes an issue for each chosen user of a library that a plan changes. That needs no planner. Pure."""

from collections.abc import Sequence

from bot.basics.vocabulary import IssueId, RepoId
from bot.crews.split_draft import ProposedIssue
from bot.features.agents.split.verify import MAX_NEEDS_PER_ISSUE
from bot.features.agents.split_drafts.texts import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.uses import find_users
from bot.state.visibility import may_readers_know
from bot.work.manual_steps import is_manual_step
from bot.work.outside_dependents import list_open_work


def propose_dependent_issues(plan: IssueId, chosen: Sequence[RepoId], audience: Audience) -> tuple[ProposedIssue, ...]:
    """Return an issue for each of ``chosen``, if all are users that the open work of ``plan`` leaves out."""
    state = audience.state
    work = [item for item in list_open_work(plan, audience.work) if not is_manual_step(item, state)]
    changed = sorted({item.repo for item in work})
    if not set(chosen) <= set(find_users(state, changed)):
        return ()
    # An issue stands for its pull request.
    with_issue = {item.repo for item in work if not state.items[item].is_open_pull}
    work = [item for item in work if not (item.repo in with_issue and state.items[item].is_open_pull)]
    dependents = {repo: find_users(state, [repo]) for repo in (*changed, *chosen)}
    keys = {repo: f"N{number}" for number, repo in enumerate(chosen, start=1)}
    say = TEXTS[audience.language]
    issues = []
    for dependent, key in keys.items():
        libraries = [
            repo for repo in dependents if dependent in dependents[repo] and may_readers_know(state, repo, dependent)
        ]
        needs = [str(audience.render_short_name(item)) for item in work if item.repo in libraries]
        needs += (keys[repo] for repo in libraries if repo in keys and repo not in dependents[dependent])
        names = [state.repositories[repo].snapshot.name.name for repo in libraries]
        issue = ProposedIssue(
            key=key,
            repository=str(audience.render_repo_name(dependent)),
            title=str(say.user_issue_title(libraries=names)),
            body=str(say.user_issue_body()),
            skills=(),
            needs=tuple(needs[-MAX_NEEDS_PER_ISSUE:]),
            quote="",
            lines=(),
        )
        issues.append(issue)
    return tuple(issues)
