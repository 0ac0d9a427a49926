"""Answers which commits and releases of a library have the work of its merged pull requests."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Self

from bot.runner.git.clone import BareClone
from bot.runner.git.project_files import read_project_files
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerParts
from bot.toolchains.tags import read_tag_version, sort_releases
from bot.toolchains.toolchain import Library, Pin
from bot.vocabulary import IssueRef, PinKind, RepoName

_TAG_PREFIX = "refs/tags/"


@dataclass(frozen=True, slots=True)
class LibraryHistory:
    """The branches and tags of a library as GitHub has them now. Its methods raise Outage."""

    repository: RepoName
    mirror: BareClone
    refs: Mapping[str, str]
    tip: str
    """The newest commit of the default branch."""
    merged_commit: str
    """The commit of the default branch that has all the needed pull requests. It is empty if none is merged."""

    @classmethod
    async def fetch(cls, parts: RunnerParts, repository: str, remote: RemoteRepository, pulls: Iterable[int]) -> Self:
        """Fetch the history of ``repository``, and find the commit that has its merged ``pulls``."""
        name = RepoName(*repository.split("/"))
        # GitHub is asked first, so that the mirror has each commit that it names.
        commits = [await parts.pulls.find_merge_commit(IssueRef(name, number)) for number in pulls]
        mirror = parts.workspaces.get_mirror(remote)
        refs = await mirror.fetch_everything(remote)
        tip = refs.get(f"refs/heads/{remote.default_branch}", "")
        newest = ""
        for commit in commits:
            is_newer = not newest or await _contains(mirror, commit, newest)
            if is_newer and await _contains(mirror, tip, commit):
                newest = commit
        return cls(name, mirror, refs, tip, newest)

    @property
    def tags(self) -> dict[str, str]:
        return {ref: target for ref, target in self.refs.items() if ref.startswith(_TAG_PREFIX)}

    async def read_library(self) -> Library:
        """Read the library's manifests as they are with the merged work."""
        files = await read_project_files(self.mirror.git, self.merged_commit or self.tip)
        return Library(str(self.repository), files)

    async def is_on_default_branch(self, commit: str) -> bool:
        return await _contains(self.mirror, self.tip, commit)

    async def lacks_merged_work(self, pin: Pin) -> bool:
        """Return whether there is merged work that ``pin`` is not known to have."""
        if not self.merged_commit:
            return False
        if pin.kind is PinKind.COMMIT:
            return not await _contains(self.mirror, pin.current, self.merged_commit)
        return pin.current not in await self._list_tagged_versions(pin)

    async def list_targets(self, pin: Pin) -> list[str]:
        """List the commits or the releases with the merged work that ``pin`` could move to, the oldest first."""
        if not self.merged_commit:
            return []
        if pin.kind is PinKind.COMMIT:
            # The tip is what stands in once the work is merged, so the tests may need it.
            return [*dict.fromkeys((self.merged_commit, self.tip))]
        return sort_releases(await self._list_tagged_versions(pin))

    async def _list_tagged_versions(self, pin: Pin) -> list[str]:
        """List the versions whose tags have the merged work."""
        output = await self.mirror.git(
            "for-each-ref", "--format=%(refname)", "--contains", self.merged_commit, _TAG_PREFIX
        )
        names = (pin.package, pin.package.rpartition("/")[2], self.repository.name)
        tags = (ref.removeprefix(_TAG_PREFIX) for ref in output.splitlines())
        return [*filter(None, (read_tag_version(tag, names) for tag in tags))]


async def _contains(mirror: BareClone, newer: str, older: str) -> bool:
    """Return whether the commit ``newer`` has ``older`` in its history. Either may be unknown, or no commit id."""
    if not all(re.fullmatch("[0-9a-f]{7,64}", commit) for commit in (newer, older)):
        return False
    common = await mirror.git("merge-base", newer, older, ok=(0, 1, 128))
    return common.startswith(older)
