"""The step that ``ecos init`` adds to a scan: it learns who can read the private repositories of personal accounts."""

from collections.abc import Iterable
from functools import partial

from bot.cli.scan.repositories import Found
from bot.cli.scan.scanner import Scanner
from bot.features.readers.listing import fetch_reader_change
from bot.features.readers.short_names import find_revealed_texts
from bot.state.model import State
from bot.vocabulary import RepoId, Visibility


async def learn_readers(scanner: Scanner, repositories: Iterable[Found]) -> None:
    """Log the readers, and read the texts again whose short names an earlier scan could not resolve."""

    async def read_list(repo: RepoId) -> None:
        if change := await fetch_reader_change(scanner.state.repositories[repo], scanner.send):
            await scanner.say(change)

    snapshots = (found.snapshot for found in repositories if found.is_personal)
    private = [snapshot.id for snapshot in snapshots if snapshot.visibility is Visibility.PRIVATE]
    if not private:
        return
    await scanner.run_all(*(partial(read_list, repo) for repo in private))
    revealed = find_revealed_texts(State(), scanner.state, scanner.context.history)
    for _, due in filter(None, revealed):
        await scanner.say(due)
