"""Runs the check of changed files on the last commits of a repository, and on breaks that it plants in the newest.

No code of the repository runs, and the repository stays as it is.
"""

import argparse
import asyncio
import codecs
import json
import posixpath
import re
import subprocess
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import aclosing
from dataclasses import dataclass
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from bot.lab.git_hosting.repositories import plain_environment
from bot.record.proof import FileFault
from bot.runner.git.program import Git, GitFailed
from bot.runner.testing.changed_files import check_changed_files
from bot.system.limited_process import LimitedProcessPool

MAX_TRIED_FILES = 100
"""So many files are looked at in the search for one that a break fits."""


@dataclass(frozen=True)
class Break:
    """A way to damage a file whose path and content match these patterns."""

    name: str
    fault: FileFault
    path: str
    content: bytes
    damage: Callable[[bytes], bytes]


def _double_first_key(content: bytes) -> bytes:
    return re.sub(rb"(?m)^(\w+):", rb"\1: x\n\1:", content, count=1)


def _add_mark(content: bytes) -> bytes:
    return codecs.BOM_UTF8 + content


_PAGE = r"(?i)^(?!.*template).*\.md$"
_CONFLICT = b"\n<<<<<<< HEAD\none\n=======\ntwo\n>>>>>>> topic\n"
BREAKS = (
    Break("dead link", FileFault.DEAD_LINK, _PAGE, b"", lambda page: page + b"\n\n[More](guide/none.md)\n"),
    Break("dead wiki link", FileFault.DEAD_LINK, _PAGE, rb"\n- \[\[\w", lambda page: page + b"\n\n[[None|more]]\n"),
    Break("doubled key in front matter", FileFault.DOUBLED_KEY, _PAGE, rb"\A---\n\w+:", _double_first_key),
    Break("doubled key", FileFault.DOUBLED_KEY, r"^(?!.*templates/).*\.ya?ml$", rb"\A\w+:", _double_first_key),
    Break("conflict", FileFault.CONFLICT_MARKER, r"\.(md|js|ps1|yaml)$", b"", lambda text: text + _CONFLICT),
    Break("mark in JSON", FileFault.GAINED_BYTE_ORDER_MARK, r"\.json$", rb"\A\{", _add_mark),
    Break("mark in a script", FileFault.GAINED_BYTE_ORDER_MARK, r"\.sh$", rb"\A#!", _add_mark),
    Break(
        "lost mark",
        FileFault.LOST_BYTE_ORDER_MARK,
        r"\.ps1$",
        rb"""(?s)\A\xef\xbb\xbf.*\n[^#\n]*= *["'][^"'\n]*[\xc2-\xf4]""",
        lambda ps: ps[3:],
    ),
    Break("cut JSON", FileFault.DOES_NOT_PARSE, r"^[^.]+\.json$", rb'\A\{\s*"', lambda text: text.rstrip()[:-1]),
    Break("garbled", FileFault.GARBLED, _PAGE, "é".encode(), lambda page: page.decode("latin-1").encode()),
    Break("UTF-16", FileFault.NOT_UTF8, r"\.ps1$", b".", lambda script: script.decode().encode("utf-16")),
)


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks file-history", description=__doc__)
    parser.add_argument("repositories", nargs="+", type=Path, metavar="GIT_DIR")
    parser.add_argument("--commits", type=int, default=200, metavar="N", help="along first parents")
    parser.add_argument("--seed", type=int, default=1, help="it chooses the files that get the breaks")
    options = parser.parse_args(arguments)
    for origin in options.repositories:
        with TemporaryDirectory(prefix="bench-") as folder:
            _run_git(Path(folder), "clone", "--quiet", "--bare", "--shared", str(origin.resolve()), ".")
            report = asyncio.run(_check_repository(Path(folder), options.commits, Random(options.seed)))
        print(json.dumps({"repository": str(origin), **report}, indent=2, ensure_ascii=False))
    return 0


async def _check_repository(clone: Path, commit_count: int, dice: Random) -> dict[str, object]:
    git = Git.from_user_environment(plain_environment()).in_folder(clone)
    commits = (await git("rev-list", "--first-parent", "--min-parents=1", f"-{commit_count}", "HEAD")).split()
    findings, unreadable, is_found = {}, [], {}
    async with aclosing(LimitedProcessPool(1)) as processes:
        for commit in commits:
            try:
                check = await check_changed_files(git, f"{commit}^", commit, processes)
            except GitFailed:  # The clone lacks one of its files.
                unreadable.append(commit)
                continue
            if check.broken:
                findings[commit] = [f"{file.path}:{file.line} {file.fault} {file.detail}" for file in check.broken]
        async for name, fault, change in _iter_breaks(git, clone, dice):
            _commit(clone, change)
            check = await check_changed_files(git, "HEAD", "planted", processes)
            is_found[name] = any(file.fault is fault for file in check.broken)
    return {"commits": len(commits), "unreadable": unreadable, "findings": findings, "found_breaks": is_found}


async def _iter_breaks(
    git: Git, clone: Path, dice: Random
) -> AsyncIterator[tuple[str, FileFault, dict[str, bytes | None]]]:
    """Yield the name, the fault and the change of each break that fits a file of the repository."""
    rows = (await git("ls-tree", "-r", "-z", "HEAD")).split("\0")
    paths = [row.partition("\t")[2] for row in rows if row.startswith("100")]
    dice.shuffle(paths)
    for kind in BREAKS:
        for path in [path for path in paths if re.search(kind.path, path)][:MAX_TRIED_FILES]:
            if re.search(kind.content, content := _run_git(clone, "cat-file", "blob", f"HEAD:{path}")):
                yield f"{kind.name}: {path}", kind.fault, {path: kind.damage(content)}
                break
    for path in [path for path in paths if path.endswith(".md")][:MAX_TRIED_FILES]:
        folder, name = posixpath.split(path)
        links = ("-e", f"[[{name.removesuffix('.md')}]]", "-e", f"]({name})")
        pages = f":(glob){posixpath.join(folder, '*.md')}"
        if await git("grep", "--fixed-strings", *links, "HEAD", "--", pages, f":!{path}", ok=(0, 1)):
            renamed = {posixpath.join(folder, "renamed.md"): _run_git(clone, "cat-file", "blob", f"HEAD:{path}")}
            yield f"renamed page: {path}", FileFault.DEAD_LINK, {path: None, **renamed}
            break


def _commit(clone: Path, change: Mapping[str, bytes | None]) -> None:
    """Put ``change`` on top of the newest commit, as the branch ``planted``. None deletes a file."""
    head = _run_git(clone, "rev-parse", "HEAD")
    stream = b"commit refs/heads/planted\ncommitter Ann <ann@example.org> 0 +0000\ndata 0\nfrom " + head
    for path, content in change.items():
        if content is None:
            stream += f"D {path}\n".encode()
        else:
            stream += f"M 644 inline {path}\ndata {len(content)}\n".encode() + content + b"\n"
    _run_git(clone, "fast-import", "--quiet", "--force", stdin=stream)


def _run_git(folder: Path, *arguments: str, stdin: bytes = b"") -> bytes:
    return subprocess.check_output(["git", *arguments], input=stdin, cwd=folder, env=plain_environment())
