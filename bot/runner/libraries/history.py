"""Answers which commits and releases of a library have the work of its merged pull requests."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Self

from bot.basics.branch_names import BRANCH_PREFIX
from bot.basics.vocabulary import IssueRef, PinKind, RepoName
from bot.runner.git.clone import BareClone
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerParts
from bot.toolchains.tags import is_same_version, read_tag_version, sort_releases
from bot.toolchains.toolchain import Pin

_TAG_PREFIX = "refs/tags/"
_COMMIT_PATTERN = re.compile("[0-9a-f]{7,64}")


@dataclass(frozen=True, slots=True)
class LibraryHistory:
    """The branches and tags of a library as GitHub has them now. Its methods raise Outage."""

    repository: RepoName
    mirror: BareClone
    refs: Mapping[str, str]
    default_branch: str
    branch: str
    """The branch that gets the work: the library's base, unless the work was merged only into its default branch."""
    merged_commit: str
    """The commit of ``branch`` that has all the needed pull requests. It is empty if none is merged."""

    @classmethod
    async def fetch(cls, parts: RunnerParts, repository: str, remote: RemoteRepository, pulls: Iterable[int]) -> Self:
        """Fetch the history of ``repository``, and find the commit that has its merged ``pulls``."""
        name = RepoName(*repository.split("/"))
        # GitHub is asked first, so that the mirror has each commit that it names.
        commits = [await parts.pulls.find_merge_commit(IssueRef(name, number)) for number in pulls]
        mirror = parts.workspaces.get_mirror(remote)
        refs = await mirror.fetch_everything(remote)
        for branch in dict.fromkeys((remote.base_branch, remote.default_branch)):
            if newest := await _find_newest_on_branch(mirror, refs.get(f"refs/heads/{branch}", ""), commits):
                return cls(name, mirror, refs, remote.default_branch, branch, newest)
        return cls(name, mirror, refs, remote.default_branch, remote.base_branch, "")

    @property
    def tip(self) -> str:
        """The newest commit of ``branch``."""
        return self.refs.get(f"refs/heads/{self.branch}", "")

    def resolve_ref(self, pin: Pin) -> str:
        """Return the branch, tag or commit that ``pin`` asks for. ``HEAD`` is the default branch, whatever the base."""
        return self.default_branch if pin.ref == "HEAD" else pin.ref

    @property
    def tags(self) -> dict[str, str]:
        return {ref: target for ref, target in self.refs.items() if ref.startswith(_TAG_PREFIX)}

    def is_lasting_branch(self, ref: str) -> bool:
        """Return whether ``ref`` names a branch, and not one that a runner has made for a pull request."""
        return f"refs/heads/{ref}" in self.refs and not ref.startswith(BRANCH_PREFIX)

    def has_tag_for(self, pin: Pin) -> bool:
        return any(is_same_version(pin.current, version) for version in self._read_versions(self.tags, pin))

    async def is_merge_or_descendant(self, commit: str) -> bool:
        """Return whether ``commit`` has the merged work, and is on ``branch``."""
        has_work = await _contains(self.mirror, commit, self.merged_commit)
        return has_work and await _contains(self.mirror, self.tip, commit)

    async def find_commit(self, pin: Pin) -> str:
        """Return the commit that the git pin ``pin`` gives now, or "" if the library has no such commit."""
        if not pin.current and pin.ref == "HEAD":
            return self.refs.get(f"refs/heads/{self.default_branch}", "")
        name = pin.current or pin.ref
        name = self.refs.get(_TAG_PREFIX + name) or self.refs.get(f"refs/heads/{name}") or name
        if not _COMMIT_PATTERN.fullmatch(name):
            return ""
        return (await self.mirror.git("rev-parse", "--verify", "--quiet", f"{name}^{{commit}}", ok=(0, 1))).strip()

    async def lacks_merged_work(self, pin: Pin) -> bool:
        """Return whether there is merged work that ``pin`` is not known to have."""
        if not self.merged_commit:
            return False
        if pin.kind is PinKind.COMMIT:
            return not await _contains(self.mirror, await self.find_commit(pin), self.merged_commit)
        versions = self._read_versions(await self._list_tags("--contains", self.merged_commit), pin)
        return not any(is_same_version(pin.current, version) for version in versions)

    async def list_releases(self, pin: Pin) -> list[str]:
        """List the releases of the package of ``pin`` that have the merged work, the oldest first."""
        return sort_releases(self._read_versions(await self._list_tags("--contains", self.merged_commit), pin))

    async def list_tags_at(self, commit: str) -> list[str]:
        return await self._list_tags("--points-at", commit)

    async def _list_tags(self, option: str, commit: str) -> list[str]:
        if not commit:
            return []
        output = await self.mirror.git("for-each-ref", "--format=%(refname:strip=2)", option, commit, _TAG_PREFIX)
        return output.splitlines()

    def _read_versions(self, tags: Iterable[str], pin: Pin) -> list[str]:
        names = (pin.package, pin.package.rpartition("/")[2], self.repository.name, *filter(None, [pin.folder]))
        return [*filter(None, (read_tag_version(tag.removeprefix(_TAG_PREFIX), names) for tag in tags))]


async def _find_newest_on_branch(mirror: BareClone, tip: str, commits: Iterable[str]) -> str:
    """Return the newest of ``commits`` that ``tip`` has in its history, or "" if it has none."""
    newest = ""
    for commit in commits:
        is_newer = not newest or await _contains(mirror, commit, newest)
        if is_newer and await _contains(mirror, tip, commit):
            newest = commit
    return newest


async def _contains(mirror: BareClone, newer: str, older: str) -> bool:
    """Return whether the commit ``newer`` has ``older`` in its history. Either may be unknown, or no commit id."""
    if not all(_COMMIT_PATTERN.fullmatch(commit) for commit in (newer, older)):
        return False
    common = await mirror.git("merge-base", newer, older, ok=(0, 1, 128))
    return common.startswith(older)
