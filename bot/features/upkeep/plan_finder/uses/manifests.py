"""Fetches the manifests of base branches, and keeps them in memory. They may have credentials, so none is logged."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from copy import replace
from functools import partial
from hashlib import sha1

from cachetools import LRUCache

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, RepoId, RepoName
from bot.github.files.git_objects import build_blob_call, read_blob
from bot.github.files.tree import (
    DEFAULT_BRANCH,
    FileTree,
    build_file_texts_call,
    build_newest_commit_call,
    build_tree_call,
    read_file_texts,
    read_newest_commit,
    read_tree,
)
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.survey import Send
from bot.state.base_branches import find_configured_base
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.lock_files import is_lock_file
from bot.toolchains.table import is_manifest
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.uses.direct_pins import is_own_manifest

MAX_MANIFESTS = 200
"""The most files that count in a repository, those nearest to its root first."""
MAX_MANIFEST_BYTES = 500_000
MAX_LOCK_FILE_BYTES = 10_000_000
MAX_CACHED_BYTES = 20_000_000


class ManifestCache:
    """The manifests of all repositories. Its methods ask GitHub for what it lacks, and may raise Outage."""

    def __init__(self, context: WorkerContext, send: Send, *, has_graphql: bool = True) -> None:
        self._context = context
        self._send = send
        self._has_graphql = has_graphql
        self._trees: dict[RepoId, FileTree] = {}
        self._contents = LRUCache[str, bytes](MAX_CACHED_BYTES, len)
        """The files, by their ids in git."""

    async def store_tree(self, repo: RepoId, tree: FileTree) -> None:
        self._trees[repo] = await self._context.run_in_thread(partial(_select_manifests, tree))

    async def fetch_tree(self, repo: RepoId) -> FileTree:
        """Return the list of the manifests, lock files and submodules of ``repo``."""
        if repo not in self._trees:
            call = replace(build_tree_call(*self._locate(repo), self._find_base(repo) or DEFAULT_BRANCH), etag="")
            await self.store_tree(repo, read_tree(await self._send(call)))
        return self._trees[repo]

    async def fetch_head(self, repo: RepoId) -> str:
        call = build_newest_commit_call(*self._locate(repo), self._find_base(repo))
        return read_newest_commit(await self._send(call)) or ""

    async def fetch_files(self, repo: RepoId, lock_files: Collection[str] = ()) -> ProjectFiles:
        """Return the manifests of ``repo``. Lock files are large, so only ``lock_files`` have their text."""
        tree = await self.fetch_tree(repo)

        def is_wanted(path: str) -> bool:
            if is_lock_file(path):
                return path in lock_files and is_manifest(path) and tree.sizes[path] <= MAX_LOCK_FILE_BYTES
            return tree.sizes[path] <= MAX_MANIFEST_BYTES

        paths = [*filter(is_wanted, tree.sizes)]
        missing = [path for path in paths if tree.blobs[path] not in self._contents]
        if len(missing) > 1 and self._has_graphql:
            with suppress(Outage):  # Then each file is asked for alone.
                await self._prefetch_texts(repo, missing)
        return ProjectFiles(
            names={path.partition("/")[0] for path in tree.sizes},
            texts={path: decode_manifest(path, await self._fetch_blob(repo, tree.blobs[path])) for path in paths},
            submodules=tree.submodules,
            paths=tree.sizes.keys(),
        )

    async def _prefetch_texts(self, repo: RepoId, paths: Sequence[str]) -> None:
        """Cache many files with one request. One that was recoded, or has changed since the tree, gets another id."""
        call = build_file_texts_call(*self._locate(repo), self._find_base(repo) or DEFAULT_BRANCH, paths)
        for text in read_file_texts(await self._send(call), paths).values():
            content = (text or "").encode(errors="replace")
            blob = sha1(b"blob %d\0%b" % (len(content), content), usedforsecurity=False).hexdigest()
            with suppress(ValueError):  # it has grown larger than the whole cache
                self._contents[blob] = content

    async def _fetch_blob(self, repo: RepoId, blob: str) -> bytes:
        content = self._contents.get(blob)
        if content is None:
            content = read_blob(await self._send(build_blob_call(*self._locate(repo), blob)))
            if content is None:
                raise Outage("GitHub does not show a manifest that it has listed")
            self._contents[blob] = content
        return content

    def _find_base(self, repo: RepoId) -> str | None:
        return find_configured_base(self._context.state, repo)

    def _locate(self, repo: RepoId) -> tuple[InstallationId, RepoName]:
        repository = self._context.state.repositories.get(repo)
        if repository is None or repository.installation is None:
            raise Outage("a repository was removed while its manifests were read")
        return repository.installation, repository.snapshot.name


def _select_manifests(tree: FileTree) -> FileTree:
    paths = sorted(filter(is_own_manifest, tree.sizes), key=lambda path: (path.count("/"), path))[:MAX_MANIFESTS]
    return replace(
        tree, sizes={path: tree.sizes[path] for path in paths}, blobs={path: tree.blobs[path] for path in paths}
    )
