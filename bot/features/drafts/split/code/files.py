"""Fetches the files of default branches for one split: each repository at one commit, and in few requests.

GitHub's own search is not used, since it misses fresh and private code.
"""

import codecs
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from bot.github.files import tree
from bot.github.files.contents import contents_call, read_contents
from bot.github.files.tree import Tree
from bot.orchestrator.runtime.context import Context
from bot.text.credential_files import may_hold_credentials
from bot.vocabulary import InstallationId, RepoId, RepoName

LARGEST_FILE = 500_000
"""In bytes."""
BATCH_FILES = 100
BATCH_BYTES = 600_000
"""The most that one request fetches for a search."""
SEARCH_REQUESTS = 15
SPLIT_REQUESTS = 40
"""Such requests in one search, and in all searches of a split."""


@dataclass(slots=True)
class Checkout:
    """The files of a repository at ``commit``. ``tree`` is ``whole_tree`` without the names for credentials.

    ``texts``: what was fetched so far, not yet screened for credentials; ``None`` for a file that is no text.
    """

    installation: InstallationId
    name: RepoName
    commit: str
    whole_tree: Tree
    tree: Tree
    texts: dict[str, str | None] = field(default_factory=dict)


class CodeFiles:
    """The caller decides who may see them. Each method raises Outage."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._checkouts: dict[RepoId, Checkout] = {}
        self._requests_left = SPLIT_REQUESTS

    async def check_out(
        self, repo: RepoId, installation: InstallationId, name: RepoName, commit: str | None = None
    ) -> Checkout:
        """Return the repository as it was when this split first asked for it, which may have been for ``commit``."""
        if repo not in self._checkouts:
            send = self._context.send
            if commit is None:
                newest = await send(tree.newest_commit_call(installation, name))
                commit = tree.read_newest_commit(newest)
            listed = Tree({})
            if commit is not None:
                listed = tree.read_tree(await send(tree.tree_call(installation, name, commit)))
            shown = await self._context.run_in_thread(lambda: _drop_credential_files(listed))
            checkout = Checkout(installation, name, commit or "", listed, shown)
            self._checkouts.setdefault(repo, checkout)
        return self._checkouts[repo]

    async def fetch_text(self, checkout: Checkout, path: str) -> str | None:
        """Return the text of a file of the tree; ``None`` if it is too large or no text."""
        if checkout.texts.get(path) is None and checkout.tree.sizes[path] <= LARGEST_FILE:
            call = contents_call(checkout.installation, checkout.name, path, checkout.commit)
            checkout.texts[path] = _decode(read_contents(await self._context.send(call)))
        return checkout.texts.get(path)

    async def fetch_texts(self, checkout: Checkout, paths: Iterable[str]) -> None:
        """Add as many of the first ``paths`` to ``checkout.texts`` as the limits allow."""
        missing = (path for path in paths if path not in checkout.texts)
        batches = list(_divide(missing, checkout.tree.sizes))
        for batch in batches[: min(SEARCH_REQUESTS, self._requests_left)]:
            self._requests_left -= 1
            call = tree.texts_call(checkout.installation, checkout.name, checkout.commit, batch)
            checkout.texts.update(tree.read_texts(await self._context.send(call), batch))


def _drop_credential_files(listed: Tree) -> Tree:
    sizes = {path: size for path, size in listed.sizes.items() if not may_hold_credentials(path)}
    return Tree(sizes, listed.is_complete)


def _divide(paths: Iterable[str], sizes: Mapping[str, int]) -> Iterator[list[str]]:
    batch: list[str] = []
    size = 0
    for path in paths:
        if batch and (len(batch) == BATCH_FILES or size + sizes[path] > BATCH_BYTES):
            yield batch
            batch = []
            size = 0
        batch.append(path)
        size += sizes[path]
    if batch:
        yield batch


def _decode(content: bytes | None) -> str | None:
    if content is None:
        return None
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):  # as PowerShell writes it
        return content.decode("utf-16", errors="replace")
    return None if b"\0" in content else content.decode("utf-8-sig", errors="replace")
