"""Collects the repositories and files that an agent gets for a plan. All readers of the plan may see them."""

from pathlib import PurePosixPath
from urllib.parse import unquote

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.crews.brief import Brief
from bot.features.agents.split.by_agent.neighbours import select_neighbours
from bot.features.agents.split_drafts.code.files import CodeFetcher
from bot.features.agents.split_drafts.earlier_work.mentions import list_repositories_meant_by_items
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.features.agents.split_drafts.passages import footer
from bot.features.agents.split_drafts.repositories import (
    find_named_repositories,
    find_repository_words,
    list_plan_repositories,
)
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.readings import InputFile
from bot.state.feature_tables.uses import list_uses
from bot.text.credential_files import redact_file_for_model
from bot.text.hidden_text import strip_hidden_text
from bot.text.plan.source_mark import parse_source_file_mark


class SourceFile(Record):
    """The version of the file on GitHub from which a master issue was made."""

    repo: RepoId
    commit: str
    path: PurePosixPath


def find_source_file(plan: IssueId, audience: Audience) -> SourceFile | None:
    """Return the file that the footer of ``plan`` links to, if its readers may know of that repository."""
    body = audience.state.items[plan].body
    description = (body and audience.words(body)) or ""
    links = footer.FILE_LINK.findall(description) if parse_source_file_mark(description) else []
    if not links:
        return None
    name, commit, path = links[-1]
    repo = resolve_repository_name(name, audience)
    return None if repo is None else SourceFile(repo, commit, PurePosixPath(unquote(path)))


def list_wanted_repositories(brief: Brief, audience: Audience) -> list[RepoId]:
    """List the repositories of the plan, of its file, of feedback, and of the draft that the feedback revises.

    A library or user of one of them counts wherever the plan has its name, since the work may well be there.
    """

    def resolve(name: str) -> RepoId | None:
        return resolve_repository_name(name, audience)

    text = f"{brief.title}\n\n{brief.text}"
    repos = list_plan_repositories(brief, text, audience)
    if not brief.chosen_repositories:
        repos += list_repositories_meant_by_items(text, audience)
    if source := find_source_file(brief.target, audience):
        repos.append(source.repo)
    if brief.wish:
        repos += find_named_repositories(brief.wish.words, resolve)
        earlier_issues = brief.wish.earlier.issues if brief.wish.earlier else ()
        repos += filter(None, (resolve(issue.repository) for issue in earlier_issues))
    pairs = [{use.library, use.user} for use in list_uses(audience.state)]
    tied = {repo for pair in pairs if not pair.isdisjoint(repos) for repo in pair}
    repos += [repo for _, repo in find_repository_words(text, resolve) if repo in tied]
    return [*dict.fromkeys(repos)]


async def fetch_neighbours(source: SourceFile, plan_text: str, context: WorkerContext) -> list[InputFile]:
    """Fetch the neighbours of the plan's file at its commit, which the base branch may lack. Raises Outage."""
    repository = context.state.repositories[source.repo]
    if repository.installation is None:
        return []
    fetcher = CodeFetcher(context)
    files = await fetcher.check_out(source.repo, repository.installation, repository.snapshot.name, source.commit)
    paths = map(PurePosixPath, files.tree.sizes)
    names = (path.name for path in paths if path.parent == source.path.parent and path != source.path)
    neighbours = []
    for name in select_neighbours(names, plan_text):
        text = await fetcher.fetch_text(files, str(source.path.with_name(name)))
        if text := redact_file_for_model(text or ""):
            neighbours.append(InputFile(name, strip_hidden_text(text)))
    return neighbours
