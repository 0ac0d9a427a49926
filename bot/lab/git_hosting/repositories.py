"""The bare git repositories behind the sandbox. Calls block, so the world does not change while git works."""

import hashlib
import os
import subprocess
import zlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from immutables import Map

from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.system.files import replace_file
from bot.vocabulary import RepoId

OLDEST_GIT = (2, 38)
"""The first that merges without a work tree."""
HEADS = "refs/heads/"
_SETTINGS = "[transfer]\nhideRefs = refs/sandbox\n[receive]\nautogc = false\n[core]\nfsync = none\n"


def plain_environment() -> dict[str, str]:
    """That of this process, but git reads none of the user's settings."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    return kept | {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}


@dataclass(slots=True)
class Repositories:
    """Implements the world's ``Git``. Methods raise CalledProcessError if git fails."""

    folder: Path
    environment: dict[str, str] = field(default_factory=plain_environment)
    _blobs: dict[bytes, bytes] = field(default_factory=dict)
    _trees: dict[tuple[str, str], str | None] = field(default_factory=dict)

    def path(self, repo: RepoId) -> Path:
        return self.folder.absolute() / f"{repo}.git"

    def create(self, repo: RepoId, default_branch: str) -> None:
        self.path(repo).mkdir(parents=True)
        self.run(repo, "init", "--bare", "--template=", f"--initial-branch={default_branch}")
        with (self.path(repo) / "config").open("a", encoding="utf-8") as config:
            config.write(_SETTINGS)

    def run(self, repo: RepoId, *arguments: str, given: bytes = b"", **variables: str) -> bytes:
        command = ["git", "--git-dir=.", *arguments]
        environment = self.environment | variables
        return subprocess.check_output(  # noqa: S603
            command, input=given, cwd=self.path(repo), env=environment, stderr=subprocess.PIPE
        )

    def commit(
        self, repo: RepoId, parent: str | None, files: Mapping[str, bytes | None], by: Signature
    ) -> str:
        stream = b"".join(_import_stream(parent, files, by))
        return self.run(repo, "fast-import", "--quiet", "--force", given=stream).decode().strip()

    def merge(
        self, repo: RepoId, base: str, head: str, by: Signature, parents: tuple[str, ...]
    ) -> str | None:
        tree = self._merged_tree(repo, base, head)
        if tree is None:
            return None
        header = f"tree {tree}\n" + "".join(f"parent {parent}\n" for parent in parents)
        text = f"{header}author {_identity(by)}\ncommitter {_identity(by)}\n\n{by.message}\n"
        data = b"commit %d\0%b" % (len(text.encode()), text.encode())
        sha = hashlib.sha1(data, usedforsecurity=False).hexdigest()
        self._write(repo, f"objects/{sha[:2]}/{sha[2:]}", zlib.compress(data))
        return sha

    def _write(self, repo: RepoId, name: str, data: bytes) -> None:
        """As git would, but without the time of its start, in which the whole sandbox waits."""
        path = self.path(repo) / name
        path.parent.mkdir(parents=True, exist_ok=True)
        new = self.path(repo) / "sandbox.new"
        new.write_bytes(data)
        replace_file(new, path)

    def conflicts(self, repo: RepoId, base: str, head: str) -> bool:
        return self._merged_tree(repo, base, head) is None

    def _merged_tree(self, repo: RepoId, base: str, head: str) -> str | None:
        if (base, head) not in self._trees:
            try:
                tree = self.run(repo, "merge-tree", "--write-tree", base, head).decode().strip()
            except subprocess.CalledProcessError as failed:
                if failed.returncode != 1:
                    raise
                tree = None
            self._trees[base, head] = tree
        return self._trees[base, head]

    def files(self, repo: RepoId, sha: str) -> Map[str, bytes]:
        rows = (
            row.split(b"\t", 1) for row in self.run(repo, "ls-tree", "-rz", sha).split(b"\0")[:-1]
        )
        ids = {path: entry.split()[2] for entry, path in rows if entry.split()[1] == b"blob"}
        if new := [*{*ids.values()} - self._blobs.keys()]:
            rest = self.run(repo, "cat-file", "--batch=%(objectsize)", given=b"\n".join(new))
            for blob in new:
                size, _, rest = rest.partition(b"\n")
                self._blobs[blob], rest = rest[: int(size)], rest[int(size) + 1 :]
        return Map({path.decode(errors="replace"): self._blobs[one] for path, one in ids.items()})

    def branches(self, repo: RepoId) -> dict[str, str]:
        """The newest commit of each, by name."""
        heads = self.path(repo) / HEADS  # nothing packs them
        return {
            Path(folder, name).relative_to(heads).as_posix(): Path(folder, name)
            .read_text("ascii")
            .strip()
            for folder, _, names in os.walk(heads)
            for name in names
            if not name.endswith(".lock")
        }

    def set_branches(self, repo: RepoId, tips: Mapping[str, str]) -> None:
        """Move these branches; ``NO_COMMIT`` deletes one. Git checks the name of each new branch."""
        existing = self.branches(repo) if tips else {}
        orders = ""
        for name, sha in tips.items():
            if name in existing and sha != NO_COMMIT:
                self._write(repo, HEADS + name, f"{sha}\n".encode())
            else:
                orders += f"update {HEADS}{name} {sha}\n"
        if orders:
            self.run(repo, "update-ref", "--stdin", given=orders.encode())

    def commits(self, repo: RepoId, sha: str, known: list[str]) -> Iterator[tuple[list[str], str]]:
        """Those of ``sha`` that ``known`` lack: each one's id with those of its parents, and its message."""
        limits = "".join(f"^{one}\n" for one in known).encode()
        log = self.run(repo, "log", "-z", "--format=%H %P%n%B", sha, "--stdin", given=limits)
        for entry in log.decode(errors="replace").split("\0")[:-1]:
            ids, _, message = entry.partition("\n")
            yield ids.split(), message.strip()


def _identity(by: Signature) -> str:
    return f"{by.login} <{by.login}@example.org> {by.at // 1000} +0000"


def _import_stream(
    parent: str | None, files: Mapping[str, bytes | None], by: Signature
) -> Iterator[bytes]:
    """The input of ``git fast-import`` for one commit. It prints the id."""

    def data(content: bytes) -> bytes:
        return b"data %d\n%b\n" % (len(content), content)

    yield f"commit refs/sandbox/newest\nmark :1\ncommitter {_identity(by)}\n".encode()
    yield data(by.message.encode())
    if parent is not None:
        yield f"from {parent}\n".encode()
    for path, content in files.items():
        quoted = b'"%b"' % b"".join(b"\\%03o" % byte for byte in path.encode())
        if content is None:
            yield b"D %b\n" % quoted
        else:
            yield b"M 100644 inline %b\n%b" % (quoted, data(content))
    yield b"\nget-mark :1\n"
