"""The step that ``ecos init`` adds to a scan: it learns who can read the private repositories of personal accounts."""

from collections.abc import Iterable
from contextlib import suppress
from functools import partial

from bot.basics.vocabulary import RepoId, Visibility
from bot.cli.scan.repositories import Found
from bot.cli.scan.scanner import Scanner
from bot.features.upkeep.readers.listing import fetch_reader_change
from bot.features.upkeep.readers.short_names import find_revealed_texts
from bot.github.reader import NotOffered
from bot.state.model import State


async def record_repository_readers(scanner: Scanner, repositories: Iterable[Found]) -> None:
    """Log who can read the private repositories of personal accounts among ``repositories``.

    Then the texts whose short names an earlier scan could not resolve are read again.
    """

    async def record_readers(repo: RepoId) -> None:
        with suppress(NotOffered):  # The import reports a repository that GitHub refuses.
            if change := await fetch_reader_change(scanner.state.repositories[repo], scanner.send):
                await scanner.submit_inbound(change)

    snapshots = (repository.snapshot for repository in repositories if repository.is_personal)
    private = [snapshot.id for snapshot in snapshots if snapshot.visibility is Visibility.PRIVATE]
    if not private:
        return
    await scanner.run_import_tasks(*(partial(record_readers, repo) for repo in private))
    revealed = find_revealed_texts(State(), scanner.state, scanner.context.history)
    for _, inbound in filter(None, revealed):
        await scanner.submit_inbound(inbound)
