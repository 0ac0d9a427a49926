"""Real git repositories, if the world has them: git then makes the commits, so clones have the same ones."""

from collections.abc import Mapping
from typing import Protocol

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, RepoId
from bot.lab.sandbox.model.tree import Entry, Tree


class Signature(Record):
    login: str
    at: Instant
    message: str


class Git(Protocol):
    """It only adds objects, so a change that is refused later leaves no trace. The store has the branches."""

    def commit(self, repo: RepoId, parent: str | None, files: Mapping[str, Entry | None], by: Signature) -> str:
        """The id of a commit that changes these files."""

    def merge(self, repo: RepoId, base: str, head: str, by: Signature, parents: tuple[str, ...]) -> str | None:
        """The id of a commit with ``parents`` whose files are the merge of both; ``None`` if there are conflicts."""

    def conflicts(self, repo: RepoId, base: str, head: str) -> bool: ...

    def read_tags(self, repo: RepoId) -> Mapping[str, str]:
        """Return the commit that each tag names, by the tag's name."""

    def read_tree(self, repo: RepoId, sha: str) -> Tree: ...

    def read_blob(self, repo: RepoId, blob: str) -> bytes | None:
        """Return the content with the id ``blob``, or ``None`` if the repository has none."""
