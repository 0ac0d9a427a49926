"""Fetches the files of base branches for one split: each repository at one commit, and in few requests.

GitHub's own search is not used, since it misses fresh and private code.
"""

import codecs
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct, field

from bot.basics.vocabulary import InstallationId, RepoId, RepoName
from bot.github.files import tree
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.files.tree import FileTree
from bot.orchestrator.runtime.context import WorkerContext
from bot.state.base_branches import find_configured_base
from bot.text.credential_files import is_likely_credential_path

MAX_FILE_BYTES = 500_000
"""The size of the largest file whose text is fetched."""
MAX_BATCH_FILES = 100
"""The most files that one request fetches for a search."""
MAX_BATCH_BYTES = 600_000
"""The most bytes that one request fetches for a search."""
MAX_REQUESTS_PER_SEARCH = 15
"""The most batches of files that one search requests."""
MAX_REQUESTS_PER_SPLIT = 40
"""The most batches of files that all searches of one split request together."""


class RepositoryFiles(Struct):
    """The file list of a repository at one commit, and the texts that were fetched from it so far."""

    installation: InstallationId
    name: RepoName
    commit: str
    whole_tree: FileTree
    tree: FileTree
    """The files of ``whole_tree`` without those whose names suggest credentials."""
    texts: dict[str, str | None] = field(default_factory=dict)
    """The texts fetched so far, by path, not yet screened for credentials. ``None`` marks a file that is not text."""


class CodeFetcher:
    """Fetches and caches the files of repositories for one split.

    The caller decides who may see the files. Each method raises ``Outage`` if GitHub does not answer.
    """

    def __init__(self, context: WorkerContext) -> None:
        self._context = context
        self._checkouts: dict[RepoId, RepositoryFiles] = {}
        self._requests_left = MAX_REQUESTS_PER_SPLIT
        self.missing_bases: dict[RepoId, str] = {}
        """The branches that the policy names as bases, and that GitHub was found to lack."""

    async def fetch_base_tip(self, repo: RepoId, installation: InstallationId, name: RepoName) -> str | None:
        """Return the newest commit of the repository's base branch, or ``None`` if it has none."""
        base = find_configured_base(self._context.state, repo)
        commit = tree.read_newest_commit(
            await self._context.send(tree.build_newest_commit_call(installation, name, base))
        )
        if base and commit is None:
            self.missing_bases[repo] = base
        return commit

    async def check_out(
        self, repo: RepoId, installation: InstallationId, name: RepoName, commit: str | None = None
    ) -> RepositoryFiles:
        """Return the repository's files as they were when this split first asked for them.

        That first call takes ``commit`` if it is given, and otherwise the newest commit.
        """
        if repo not in self._checkouts:
            send = self._context.send
            if commit is None:
                commit = await self.fetch_base_tip(repo, installation, name)
            whole_tree = FileTree({})
            if commit is not None:
                whole_tree = tree.read_tree(await send(tree.build_tree_call(installation, name, commit)))
            safe_tree = await self._context.run_in_thread(lambda: _drop_credential_files(whole_tree))
            checkout = RepositoryFiles(installation, name, commit or "", whole_tree, safe_tree)
            self._checkouts.setdefault(repo, checkout)
        return self._checkouts[repo]

    async def fetch_text(self, checkout: RepositoryFiles, path: str) -> str | None:
        """Return the text of a file of the checkout, or ``None`` if the file is too large or not text."""
        if checkout.texts.get(path) is None and checkout.tree.sizes[path] <= MAX_FILE_BYTES:
            call = build_contents_call(checkout.installation, checkout.name, path, checkout.commit)
            checkout.texts[path] = _decode_text_file(read_contents(await self._context.send(call)))
        return checkout.texts.get(path)

    async def fetch_texts(self, checkout: RepositoryFiles, paths: Iterable[str]) -> None:
        """Add as many of the first ``paths`` to ``checkout.texts`` as the limits allow."""
        missing = (path for path in paths if path not in checkout.texts)
        batches = list(_split_into_batches(missing, checkout.tree.sizes))
        for batch in batches[: min(MAX_REQUESTS_PER_SEARCH, self._requests_left)]:
            self._requests_left -= 1
            call = tree.build_file_texts_call(checkout.installation, checkout.name, checkout.commit, batch)
            checkout.texts.update(tree.read_file_texts(await self._context.send(call), batch))


def _drop_credential_files(whole_tree: FileTree) -> FileTree:
    sizes = {path: size for path, size in whole_tree.sizes.items() if not is_likely_credential_path(path)}
    return FileTree(sizes, whole_tree.is_complete)


def _split_into_batches(paths: Iterable[str], sizes: Mapping[str, int]) -> Iterator[list[str]]:
    batch: list[str] = []
    size = 0
    for path in paths:
        if batch and (len(batch) == MAX_BATCH_FILES or size + sizes[path] > MAX_BATCH_BYTES):
            yield batch
            batch = []
            size = 0
        batch.append(path)
        size += sizes[path]
    if batch:
        yield batch


def _decode_text_file(content: bytes | None) -> str | None:
    """Decode a file as UTF-8, or as UTF-16 if it has that byte order mark. Return ``None`` for a binary file."""
    if content is None:
        return None
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):  # as PowerShell writes it
        return content.decode("utf-16", errors="replace")
    return None if b"\0" in content else content.decode("utf-8-sig", errors="replace")
