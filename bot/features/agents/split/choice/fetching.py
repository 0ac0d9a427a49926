"""Fetches what a choice needs. Topics and forks are not in the state, so they cost no request at rest."""

from collections.abc import Awaitable, Callable, Sequence

from bot.basics.record import replace
from bot.features.agents.previews.asking import preview_change
from bot.features.agents.split.choice.rule import (
    ChoiceFacts,
    ChoiceScope,
    ListedRepository,
    list_repositories_to_search,
)
from bot.features.agents.split.choice.selectors import Selector, has_only_names, list_searches
from bot.features.agents.split_drafts.names import can_file_issues
from bot.github import reader
from bot.github.listing import fetch_all_pages
from bot.github.port import Call, Outcome
from bot.orchestrator.jobs.poster import JobPoster
from bot.orchestrator.runtime.freshness import FreshnessTracker
from bot.record.previews import PreviewQuestion


async def fetch_choice_facts(
    selectors: Sequence[Selector],
    scope: ChoiceScope,
    send: Callable[[Call], Awaitable[Outcome]],
    freshness: FreshnessTracker,
    poster: JobPoster,
) -> ChoiceFacts:
    """Fetch GitHub's lists of repositories, unless ``selectors`` are only names, and have a runner do their searches.

    Raises Outage, ChoiceRefused and PreviewFailed.
    """
    if has_only_names(selectors):
        return ChoiceFacts()
    usable = [repo for repo in scope.visible if can_file_issues(repo, scope.state)]
    installations = {scope.state.repositories[repo].installation for repo in usable}
    listed = {}
    for installation in sorted(filter(None, installations)):
        call = reader.build_installation_repositories_call(installation)
        for repository in await fetch_all_pages(send, call, reader.read_full_repositories):
            listed[repository.id] = ListedRepository(
                snapshot=repository.to_snapshot(),
                is_fork=bool(repository.fork),
                has_issues=repository.has_issues is not False,
                topics=repository.topics or (),
            )
    facts = ChoiceFacts(listed, failing=frozenset(filter(freshness.is_unreadable, usable)))
    if searches := list_searches(selectors):
        question = PreviewQuestion(searches=tuple(dict.fromkeys(map(str, searches))))
        look = await preview_change(list_repositories_to_search(selectors, scope, facts), question, poster)
        return replace(
            facts, found={sighting.repo: sighting.found for sighting in look.sightings if not sighting.fault}
        )
    return facts
