"""The check of changed files, on real git and with its real process."""

import asyncio
import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

import pytest

from bot.lab.git_hosting.repositories import plain_environment
from bot.record.proof import MAX_PROOF_ROWS, FileCheck
from bot.runner.git.program import Git
from bot.runner.testing import changed_files
from bot.runner.testing.changed_files import MAX_FILE_BYTES, check_changed_files

pytestmark = pytest.mark.slow

Files = Mapping[str, str | bytes | tuple[str, str]]
"""The content of each path, or its mode and content."""
PROSE = "".join(f"Line {number} of a longer text.\n" for number in range(20))


def check(folder: Path, before: Files, after: Files) -> FileCheck:
    stream = b""
    for branch, files in (("before", before), ("after", after)):
        stream += f"commit refs/heads/{branch}\ncommitter Ann <ann@example.org> 0 +0000\ndata 0\n".encode()
        for path, file in files.items():
            mode, text = file if isinstance(file, tuple) else ("100644", file)
            content = text.encode() if isinstance(text, str) else text
            if mode == "160000":
                stream += f"M {mode} {text!s} {path}\n".encode()
            else:
                stream += f"M {mode} inline {path}\ndata {len(content)}\n".encode() + content + b"\n"
    git = Git.from_user_environment(plain_environment()).in_folder(folder)
    subprocess.run(["git", "init", "--quiet", "--bare"], cwd=folder, env=git.environment, check=True)
    subprocess.run(["git", "fast-import", "--quiet"], input=stream, cwd=folder, env=git.environment, check=True)
    return asyncio.run(check_changed_files(git, "before", "after"))


def list_faults(result: FileCheck) -> list[str]:
    return [f"{file.path}:{file.line} {file.fault}" for file in result.broken]


def test_each_kind_of_fault_is_named_with_file_and_line(tmp_path: Path) -> None:
    before = {
        "a.py": "x = 1\n",
        "b.txt": "été\n",
        "c.md": "# Titre\nété\n",
        "é.md": "\n\n[a](old/d.md)",
        "old/d.md": "",
    }
    after: Files = {"a.py": "\nx = (\n", "b.txt": "été\n".encode("cp1252"), "c.md": "# Titre\nÃ©tÃ©\n"}

    result = check(tmp_path, before, {**after, "é.md": before["é.md"]})

    assert list_faults(result) == ["a.py:2 does-not-parse", "b.txt:1 not-utf-8", "c.md:2 garbled", "é.md:3 dead-link"]
    assert (result.checked_count, result.unchecked, result.changes_only_documents) == (3, (), False)


def test_empty_change_has_only_documents(tmp_path: Path) -> None:
    assert check(tmp_path, {"a.py": "("}, {"a.py": "("}) == FileCheck(changes_only_documents=True)


def test_moved_file_keeps_its_old_faults_and_gets_those_of_its_links(tmp_path: Path) -> None:
    page = f"[dead](no.md)\n[alive](LICENSE)\n{PROSE}"
    before = {"a.json": f"{{{PROSE}", "short.yml": "[", "page.md": page, "LICENSE": ""}
    after = {"b.json": f"{{{PROSE}!", "data/short.yml": "[1", "docs/other.md": page, "LICENSE": ""}

    result = check(tmp_path, before, after)

    assert list_faults(result) == ["docs/other.md:2 dead-link"]
    assert result.changes_only_documents


def test_garbled_word_that_comes_from_another_file_is_no_fault(tmp_path: Path) -> None:
    before = {"a.md": "cafÃ©\n", "gone.md": f"thÃ©\n{PROSE}"}

    assert check(tmp_path, before, {"a.md": "", "b.md": "Un cafÃ© ou un thÃ©\n"}).broken == ()


def test_binary_files_links_submodules_and_lfs_pointers_are_left_alone(tmp_path: Path) -> None:
    after: Files = {
        "a.json": "{}",
        "table.dat": "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n",
        "link.json": ("120000", "a.json"),
        "module.xml": ("160000", "1" * 40),
        "image.dat": b"\0\xff\xfe",
        "large.png": b"\0" * (MAX_FILE_BYTES + 1),
        "README.md": "[a](module.xml/docs/a.md) [b](link.json)",
    }

    assert check(tmp_path, {"a.json": "{}"}, after) == FileCheck(checked_count=1)


def test_files_beyond_the_limits_are_named_and_the_others_are_still_checked(tmp_path: Path) -> None:
    entities = "".join(f'<!ENTITY e{level + 1} "{f"&e{level};" * 10}">' for level in range(12))
    hostile = {
        "deep.json": "[" * 500_000,
        "deep.py": "x = " + "-" * 500_000 + "1",
        "deep.toml": "a = " + "[" * 500_000,
        "deep.yml": "[" * 500_000,
        "large.md": "a" * (MAX_FILE_BYTES + 1),
        "laughs.xml": f'<!DOCTYPE a [<!ENTITY e0 "ha">{entities}]><a>&e12;</a>',
    }

    result = check(tmp_path, {}, {**hostile, "z.json": "{"})

    assert result.unchecked == tuple(hostile)
    assert (list_faults(result), result.checked_count) == (["z.json:1 does-not-parse"], 1)


def test_long_list_of_faults_is_cut_and_counted(tmp_path: Path) -> None:
    links = "".join(f"[a]({number}.md)\n" for number in range(MAX_PROOF_ROWS))

    result = check(tmp_path, {}, {"a.md": links, "z.json": "{"})

    assert (len(result.broken), result.broken_count) == (MAX_PROOF_ROWS, MAX_PROOF_ROWS + 1)
    assert result.broken[0].path == "z.json"


def test_executable_file_is_no_document(tmp_path: Path) -> None:
    assert not check(tmp_path, {}, {"news": ("100755", "#!/bin/sh\n")}).changes_only_documents


@pytest.mark.parametrize("gone", ["rye.md", "é.md"])
def test_link_to_a_deleted_file_is_found_however_its_page_is_named_and_saved(tmp_path: Path, gone: str) -> None:
    link = f"\ufeff[a](/{gone})"
    pages: Files = {
        "a/b:c.MD": link,
        "big.markdown": link.encode("utf-16-be"),
        "little.mdx": link.encode("utf-16-le"),
        "wide.md": link.encode("utf-32-be"),
    }
    others: Files = {"link.md": ("120000", link), "notes.txt": link}

    result = check(tmp_path, {**pages, **others, gone: ""}, {**pages, **others})

    assert [file.path for file in result.broken] == [*pages]


@pytest.mark.guard
@pytest.mark.parametrize("other_page", ["a.md", "z.md"])
def test_lines_with_one_dead_link_do_not_hide_another_from_the_merge(tmp_path: Path, other_page: str) -> None:
    pages = {"a.md": "[a](no.md)\n" * (MAX_PROOF_ROWS + 5), "z.md": ""}
    pages[other_page] += "[b](gone.md)\n"

    result = check(tmp_path, {"LICENSE": ""}, {"LICENSE": "", **pages})

    assert [fault.detail for fault in result.broken] == ["no.md"] * (MAX_PROOF_ROWS - 1) + ["gone.md"]
    assert result.broken_count == MAX_PROOF_ROWS + 6


@pytest.mark.parametrize(
    ("neighbours", "is_broken"),
    [
        ({"data/a.json": "{a: 1}", "b.json": "{}"}, False),
        ({"data/old/a.json": "{a: 1}", "data/older/b.json": "{b: 1}", "data/old/c.json": "{}"}, False),
        ({"data/a.json": "{a: 1}", "data/b.json": "{}"}, True),
        ({"data/fixtures/bad.json": "{a: 1}"}, True),
        ({"data/a.yml": "[", "other/a.json": "{a: 1}"}, True),
    ],
)
def test_new_file_is_not_checked_if_most_of_its_neighbours_do_not_parse(tmp_path, neighbours, is_broken) -> None:
    result = check(tmp_path, neighbours, {**neighbours, "data/new.json": "{b: 2}"})

    assert (result.broken_count, result.unchecked) == ((1, ()) if is_broken else (0, ("data/new.json",)))


def test_file_that_parsed_before_is_broken_whatever_its_neighbours_are(tmp_path: Path) -> None:
    before = {"a.json": "{a: 1}", "b.json": "{b: 1}", "c.json": "{}"}

    assert list_faults(check(tmp_path, before, {**before, "c.json": "{c: 1}"})) == ["c.json:1 does-not-parse"]


def test_links_are_judged_by_the_pages_of_the_base(tmp_path: Path) -> None:
    before = {"docs/guide/a.md": "[b](guide/b.md)", "docs/guide/b.md": "", "Home.md": "[[rye]]", "bread/Rye.md": ""}
    after = {**before, "docs/guide/b.md": "[a](guide/a.md)\n[c](guide/c.md)", "bread/Wheat.md": ""}
    del after["bread/Rye.md"]

    assert list_faults(check(tmp_path, before, after)) == ["Home.md:1 dead-link", "docs/guide/b.md:2 dead-link"]


def test_pages_that_are_not_searched_in_time_are_named(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(changed_files, "MAX_SECONDS", -1)

    result = check(tmp_path, {"a.md": "[b](b.md)", "b.md": ""}, {"a.md": "[b](b.md)"})

    assert (result.broken, result.unchecked) == ((), ("a.md",))


def state_python(version: str) -> Files:
    return {"app/pyproject.toml": f'[project]\nrequires-python = ">={version}"\n'}


@pytest.mark.parametrize(("version", "is_broken"), [("3.9", True), ("3.99", False)])
def test_python_that_is_too_new_for_each_interpreter_is_not_checked(tmp_path, version, is_broken) -> None:
    before = {**state_python(version), "app/src/a.py": "a = 1\n"}

    result = check(tmp_path, before, {**before, "app/src/a.py": "a = soon 1\n"})

    assert (result.broken_count, result.unchecked) == ((1, ()) if is_broken else (0, ("app/src/a.py",)))
    assert result.missing_python == (0 if is_broken else 99)


def test_newer_python_is_judged_by_its_own_interpreter_before_and_after(tmp_path, monkeypatch) -> None:
    interpreter = tmp_path / "bin/python3.99"
    interpreter.parent.mkdir()
    # This Python knows the word "soon".
    interpreter.write_text(
        f'#!/bin/sh\ncase "$*" in *version_info*) echo 99;; *) sed "s/soon //" | {sys.executable} "$@";; esac\n'
    )
    interpreter.chmod(0o755)
    monkeypatch.setenv("PATH", str(interpreter.parent), prepend=os.pathsep)
    before = {**state_python("3.99"), "app/a.py": "a = soon 1\n", "app/b.py": "b = (\n"}
    after = {**before, "app/a.py": "a = soon 1\nb = (\n", "app/b.py": "c = (\n", "app/new.py": "a = soon 2\n"}

    result = check(tmp_path, before, after)

    assert [(file.path, file.line, file.detail) for file in result.broken] == [
        ("app/a.py", 2, "'(' was never closed (Python 3.99)")
    ]
    assert (result.checked_count, result.unchecked) == (3, ())
