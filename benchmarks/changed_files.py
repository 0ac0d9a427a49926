"""``changed-files``: the time and memory of holding changed files against the base, beside git reading the same blobs.

Run as a program, it measures one case, so that the peak of memory is that case's own.
"""

import asyncio
import json
import re
import resource
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from bot.lab.git_hosting.repositories import plain_environment
from bot.runner.git.program import Git
from bot.runner.testing.changed_files import check_changed_files

SUFFIXES = ("md", "py", "md", "json", "yml", "md", "py", "toml", "md", "xml")
LINES = 40
FOLDER_SIZE = 50
DELETION_STEP = 20
"""One of so many changed files is deleted. Each is a page that one other page links to."""
DOUBTFUL_LINKS = "[[file2]] [[missing]] [Voir](missing.md)\n"
"""They make ecos learn each of its conventions. Only the last one is a fault, since the base has no wiki link."""


def run(size: Size) -> dict[str, Any]:
    (few, _), *_, (many, files) = size.diffs
    cases = {
        f"{changed:,} {'with deletions' if deletes else 'edited'}": (changed, deletes)
        for changed, deletes in ((few, False), (few, True), (many, False), (many, True), (10 * many, True))
    }
    changes = {name: _invent_change(*case) for name, case in cases.items()}
    changes = {
        f"{few} with doubtful links": _invent_change(few, False) | {0: _invent_file(0) + DOUBTFUL_LINKS}
    } | changes
    names = list(changes)
    rows = Rows()
    with TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
        _run_git(folder, "init", "--quiet", "--bare")
        _commit(folder, "base", {number: _invent_file(number) for number in range(files)})
        for index, change in enumerate(changes.values()):
            _commit(folder, f"case{index}", change)
        for _ in range(size.repetitions):
            for index, (name, change) in enumerate(changes.items()):
                rows.add(name, _measure_ecos(folder, f"case{index}", change))
                rows.add(f"git, {name}", _measure_git(folder, f"case{index}", change))
    pairs = [*((name, f"git, {name}") for name in names), (names[-1], names[-2])]
    return {
        "name": "changed-files",
        "ecos": rows.table(names),
        "floor": rows.table(f"git, {name}" for name in names),
        "peers": {},
        "ratios": {f"CPU: {row} to {other}": rows.ratio(row, other, "cpu_s") for row, other in pairs},
    }


def _measure_ecos(folder: str, branch: str, change: Mapping[int, str | None]) -> Measures:
    command = [sys.executable, "-m", __name__, folder, branch]
    measures: Measures = json.loads(subprocess.check_output(command))
    expected = 1 + sum(text is None or DOUBTFUL_LINKS in text for text in change.values())
    if (measures.pop("faults"), measures.pop("unchecked")) != (expected, 0):
        raise SystemExit(f"the check of {branch} did not find exactly its {expected} faults")
    return measures


def _measure_git(folder: str, branch: str, change: Mapping[int, str | None]) -> Measures:
    """Let git list the tree, and print both versions of the changed files, and after a deletion all Markdown."""
    began, began_cpu = time.perf_counter(), _read_cpu_seconds()
    ids = re.findall(rb"\b(?!0{40})[0-9a-f]{40}\b", _run_git(folder, "diff-tree", "-r", "base", branch))
    listing = _run_git(folder, "ls-tree", "-r", branch)
    if None in change.values():
        ids += re.findall(rb"(\w{40})\t.*\.md\n", listing)
    _run_git(folder, "cat-file", "--batch", stdin=b"\n".join(ids))
    return {"time_s": time.perf_counter() - began, "cpu_s": _read_cpu_seconds() - began_cpu}


def _invent_change(count: int, deletes: bool) -> dict[int, str | None]:
    """Edit the first files, and break the second one."""
    change: dict[int, str | None] = {number: _invent_file(number, "modifié") for number in range(count)}
    change[1] = "def broken(:\n"
    return change | dict.fromkeys(range(0, count, DELETION_STEP) if deletes else ())


def _name_file(number: int) -> str:
    return f"area{number // 1000}/part{number // FOLDER_SIZE}/file{number}.{SUFFIXES[number % len(SUFFIXES)]}"


def _invent_file(number: int, word: str = "créé") -> str:
    values = [(f"key_{line}", f"Un texte {word} pour la ligne {line} de {number}") for line in range(LINES)]
    match SUFFIXES[number % len(SUFFIXES)]:
        case "md":
            return "".join(_iter_page(number, [value for _, value in values]))
        case "json":
            return json.dumps(dict(values), indent=2, ensure_ascii=False)
        case "yml":
            return "".join(f"{key}: {value}\n" for key, value in values)
        case "xml":
            return "<all>\n{}</all>\n".format("".join(f'<row id="{key}">{value}</row>\n' for key, value in values))
        case _:
            return "".join(f'{key} = "{value}"\n' for key, value in values)


def _iter_page(number: int, sentences: list[str]) -> Iterator[str]:
    first = number - number % len(SUFFIXES)
    yield f"---\ntitle: Page {number}\n---\n\n"
    yield from (f"{sentence}.\n\n" for sentence in sentences)
    yield from (f"- [Voir](../../{_name_file(first + offset)})\n" for offset in (1, 3, 4, 5))
    yield f"- [Site](https://example.org/{number})\n"
    if number == first + 2:
        yield f"- [Début](file{first}.md#top)\n"


def _commit(folder: str, branch: str, files: Mapping[int, str | None]) -> None:
    parts = [f"commit refs/heads/{branch}\ncommitter Ann <ann@example.org> 0 +0000\ndata 0\n"]
    if branch != "base":
        parts.append("from refs/heads/base\n")
    for number, text in files.items():
        path = _name_file(number)
        parts.append(f"D {path}\n" if text is None else f"M 644 inline {path}\ndata {len(text.encode())}\n{text}\n")
    # Git would make each file a delta of the one before, which no real repository has.
    _run_git(
        folder, "-c", "fastimport.unpackLimit=0", "fast-import", "--quiet", "--depth=0", stdin="".join(parts).encode()
    )


def _run_git(folder: str, *arguments: str, stdin: bytes = b"") -> bytes:
    command = ["git", *arguments]
    return subprocess.check_output(command, input=stdin, cwd=folder, env=plain_environment())


def _read_cpu_seconds() -> float:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


async def _measure_case(folder: Path, branch: str) -> Measures:
    git = Git.from_user_environment(plain_environment()).in_folder(folder)
    began, began_cpu = time.perf_counter(), _read_cpu_seconds()
    result = await check_changed_files(git, "base", branch)
    return {
        "time_s": time.perf_counter() - began,
        "cpu_s": _read_cpu_seconds() - began_cpu,
        "runner_mb": _read_peak_megabytes(),
        "largest_child_mb": resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1000,
        "faults": result.broken_count,
        "unchecked": result.unchecked_count,
    }


def _read_peak_megabytes() -> float:
    """Read this process's peak from Linux. ``getrusage`` would include that of its parent."""
    return int(Path("/proc/self/status").read_text("utf-8").partition("VmHWM:")[2].split()[0]) / 1000


if __name__ == "__main__":
    print(json.dumps(asyncio.run(_measure_case(Path(sys.argv[1]), sys.argv[2]))))
