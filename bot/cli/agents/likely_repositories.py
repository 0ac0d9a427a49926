"""Guesses from the ledger in which repositories an agent will work."""

from bot.basics.vocabulary import RepoName
from bot.cli.client.ledger import LedgerView
from bot.features.agents.claims.barriers import list_agent_issues
from bot.features.agents.split_drafts.names import can_file_issues
from bot.features.upkeep.plan_finder.facts import FILE_LISTS
from bot.work.status import is_open_issue_in_served_repo


def list_likely_agent_repositories(ledger: LedgerView) -> list[RepoName]:
    """Return the repositories in which an agent will probably work.

    Those with issues that an agent may take come first, then those with other open issues by their last
    change, and then the rest by their last push.
    """
    state = ledger.state
    newest_first = sorted(state.items, key=lambda item: -state.items[item].updated_at)
    issues = (*list_agent_issues(ledger.state), *newest_first)
    with_issues = [item.repo for item in issues if is_open_issue_in_served_repo(item, state)]
    pushed_at = {repo: files.pushed_at for repo, files in FILE_LISTS.of(state).items()}
    by_last_push = sorted(state.repositories, key=lambda repo: (-pushed_at.get(repo, 0), repo))
    return [
        state.repositories[repo].snapshot.name
        for repo in dict.fromkeys((*with_issues, *by_last_push))
        if can_file_issues(repo, state)
    ]
