"""The bare git repositories behind the sandbox. Calls block, so the world does not change while git works."""

import hashlib
import os
import re
import subprocess
import zlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from io import BytesIO
from pathlib import Path

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoId
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.tree import Entry, Mode, Tree, extract_files
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.runner.git.program import NULL_DEVICE, find_git_program
from bot.system.files import replace_file

OLDEST_GIT = (2, 38)
"""The first that merges without a work tree."""
HEADS = "refs/heads/"
TAGS = "refs/tags/"
_SETTINGS = """
[core]
fsync = none
longpaths = true
[receive]
autogc = false
[transfer]
hideRefs = refs/sandbox
[uploadpack]
allowAnySHA1InWant = true
allowFilter = true
"""
_TREE_ROW = re.compile(rb"(\d+) (\w+) (\w+)\t([^\0]+)\0")
"""The mode, type, id and path of an entry."""


def plain_environment() -> dict[str, str]:
    """That of this process, but git reads none of the user's settings."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    return kept | {"GIT_CONFIG_GLOBAL": NULL_DEVICE, "GIT_CONFIG_NOSYSTEM": "1"}


@dataclass(slots=True)
class Repositories:
    """Implements the world's ``Git``. Methods raise CalledProcessError if git fails."""

    folder: Path
    environment: dict[str, str] = field(default_factory=plain_environment)
    _blobs: dict[bytes, bytes] = field(default_factory=dict)
    _trees: dict[str, Tree] = field(default_factory=dict)
    _merged_trees: dict[tuple[str, str], str | None] = field(default_factory=dict)

    def path(self, repo: RepoId) -> Path:
        return self.folder.absolute() / f"{repo}.git"

    def create(self, repo: RepoId, default_branch: str) -> None:
        self.path(repo).mkdir(parents=True)
        self.run(repo, "init", "--bare", "--template=", f"--initial-branch={default_branch}")
        with (self.path(repo) / "config").open("a", encoding="utf-8") as config:
            config.write(_SETTINGS)

    def run(self, repo: RepoId, *arguments: str, given: bytes = b"", **variables: str) -> bytes:
        command = [find_git_program(os.environ.get("PATH")), "--git-dir=.", *arguments]
        environment = self.environment | variables
        return subprocess.check_output(  # noqa: S603
            command, input=given, cwd=self.path(repo), env=environment, stderr=subprocess.PIPE
        )

    def commit(self, repo: RepoId, parent: str | None, files: Mapping[str, Entry | None], by: Signature) -> str:
        stream = b"".join(_import_stream(parent, files, by))
        return self.run(repo, "fast-import", "--quiet", "--force", given=stream).decode().strip()

    def merge(self, repo: RepoId, base: str, head: str, by: Signature, parents: tuple[str, ...]) -> str | None:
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
        if (base, head) not in self._merged_trees:
            try:
                tree = self.run(repo, "merge-tree", "--write-tree", base, head).decode().strip()
            except subprocess.CalledProcessError as failed:
                if failed.returncode != 1:
                    raise
                tree = None
            self._merged_trees[base, head] = tree
        return self._merged_trees[base, head]

    def files(self, repo: RepoId, sha: str) -> dict[str, bytes]:
        return extract_files(self.read_tree(repo, sha))

    def read_tree(self, repo: RepoId, sha: str) -> Tree:
        if sha not in self._trees:
            self._trees[sha] = Map(self._list_entries(repo, sha))
        return self._trees[sha]

    def _list_entries(self, repo: RepoId, sha: str) -> Iterator[tuple[str, Entry]]:
        listing = self.run(repo, "ls-tree", "-rz", sha)
        rows = _TREE_ROW.findall(listing)
        self._load_blobs(repo, {content_id for _, kind, content_id, _ in rows if kind == b"blob"})
        for mode, kind, content_id, path in rows:
            content = self._blobs[content_id] if kind == b"blob" else content_id
            yield path.decode(errors="replace"), Entry(content, Mode(mode.decode()))

    def _load_blobs(self, repo: RepoId, blobs: set[bytes]) -> None:
        if new := [*blobs - self._blobs.keys()]:
            request = b"\n".join(new)
            output = BytesIO(self.run(repo, "cat-file", "--batch=%(objectsize)", given=request))
            for blob in new:
                self._blobs[blob] = output.read(int(output.readline()))
                output.readline()

    def read_blob(self, repo: RepoId, blob: str) -> bytes | None:
        output = self.run(repo, "cat-file", "--batch=%(objecttype)", given=blob.encode())
        kind, _, content = output.partition(b"\n")
        return content.removesuffix(b"\n") if kind == b"blob" else None

    def read_refs(self, repo: RepoId, prefix: str) -> dict[str, str]:
        """Return the id that each branch (``HEADS``) or tag (``TAGS``) names, by its name."""
        root = self.path(repo) / prefix  # nothing packs them
        return {
            Path(folder, name).relative_to(root).as_posix(): Path(folder, name).read_text("ascii").strip()
            for folder, _, names in os.walk(root)
            for name in names
            if not name.endswith(".lock")
        }

    def read_tags(self, repo: RepoId) -> dict[str, str]:
        tags = self.read_refs(repo, TAGS)
        peeled = self.run(repo, "rev-parse", *(f"{target}^{{}}" for target in tags.values())) if tags else b""
        return dict(zip(tags, peeled.decode().split(), strict=True))

    def set_branches(self, repo: RepoId, tips: Mapping[str, str]) -> None:
        """Move these branches; ``NO_COMMIT`` deletes one. Git checks the name of each new branch."""
        existing = self.read_refs(repo, HEADS) if tips else {}
        instructions = ""
        for name, sha in tips.items():
            if name in existing and sha != NO_COMMIT:
                self._write(repo, HEADS + name, f"{sha}\n".encode())
            else:
                instructions += f"update {HEADS}{name} {sha}\n"
        if instructions:
            self.run(repo, "update-ref", "--stdin", given=instructions.encode())

    def commits(self, repo: RepoId, sha: str, known: list[str]) -> Iterator[tuple[list[str], str, bool]]:
        """Those of ``sha`` that ``known`` lack: the ids of each and its parents, its message, and if it is signed."""
        limits = "".join(f"^{one}\n" for one in known).encode()
        log = self.run(repo, "rev-list", "--header", "--parents", sha, "--stdin", given=limits)
        for entry in log.decode(errors="replace").split("\0")[:-1]:
            headers, _, indented = entry.partition("\n\n")
            message = "\n".join(line.removeprefix("    ") for line in indented.split("\n"))
            yield headers.partition("\n")[0].split(), message.strip(), "\ngpgsig " in headers


def _identity(by: Signature) -> str:
    return f"{by.login} <{by.login}@example.org> {by.at // 1000} +0000"


def _import_stream(parent: str | None, files: Mapping[str, Entry | None], by: Signature) -> Iterator[bytes]:
    """The input of ``git fast-import`` for one commit. It prints the id."""

    def data(content: bytes) -> bytes:
        return b"data %d\n%b\n" % (len(content), content)

    yield f"commit refs/sandbox/newest\nmark :1\ncommitter {_identity(by)}\n".encode()
    yield data(by.message.encode())
    if parent is not None:
        yield f"from {parent}\n".encode()
    for path, entry in files.items():
        quoted = b'"%b"' % b"".join(b"\\%03o" % byte for byte in path.encode())
        if entry is None:
            yield b"D %b\n" % quoted
        elif entry.is_submodule:
            yield b"M %b %b %b\n" % (entry.mode.encode(), entry.content, quoted)
        else:
            yield b"M %b inline %b\n%b" % (entry.mode.encode(), quoted, data(entry.content))
    yield b"\nget-mark :1\n"
