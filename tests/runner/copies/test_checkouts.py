"""Tests how a source is read from real git, and how its copy is written into a checkout."""

from types import SimpleNamespace

import pytest

from bot.record.previews import CopySource, CopyState
from bot.runner.copies.errors import CopyRefused, SourceMissing, SourceTooLarge
from bot.runner.copies.rules import RegularFile, SourceFiles
from bot.runner.copies.source import MAX_COPY_BYTES, MAX_COPY_FILES, load_source
from bot.runner.copies.target import apply_copy, compare_copy, write_copy
from bot.runner.git.program import Git
from bot.runner.pushes.ownership import COPY_TRAILER
from tests.runner.git.origin import (
    ISOLATED_GIT_ENVIRONMENT,
    FakeGitOrigin,
    commit_files,
    publish_workspace,
    run_git_command,
    write_files,
)

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

GIT = Git.from_user_environment(ISOLATED_GIT_ENVIRONMENT)
HOOK = "hooks/pré commit"
FIRST, SECOND, THIRD = ("#!/bin/sh\n" + "echo vérifié\n" * 9 + f"exit {number}\n" for number in range(3))
LIKE_WINDOWS = {"core.autocrlf": "true", "core.fileMode": "false", "core.symlinks": "false"}


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


async def load(origin, path, commit="", repo=7):
    parts = SimpleNamespace(pulls=origin, workspaces=origin.runner())
    return await load_source(parts, "acme/api", CopySource(repo, path, commit))


def push_with_mode(origin, path, mode):
    blob = run_git_command(origin.person, "rev-parse", f"HEAD:{path}")
    run_git_command(origin.person, "update-index", "--cacheinfo", f"{mode},{blob},{path}")
    run_git_command(origin.person, "commit", "-m", "Change a mode")
    run_git_command(origin.person, "push", str(origin.bare), "HEAD:main")


def make_checkout(folder, files, settings=None):
    folder.mkdir()
    run_git_command(folder, "init", "--template=")
    commit_files(folder, files)
    for name, value in (settings or {}).items():
        run_git_command(folder, "config", name, value)
    return folder


async def read_staged(checkout, path):
    """Return the mode and the content that ``path`` has after ``git add``."""
    git = GIT.in_folder(checkout)
    await git("add", "--all")
    return (await git("ls-files", "--stage", "--", path))[:6], await git("cat-file", "blob", f":{path}")


@pytest.mark.parametrize("settings", [{}, LIKE_WINDOWS], ids=["plain", "like Windows"])
async def test_hook_arrives_executable_with_the_line_ends_of_each_repository(origin, tmp_path, settings):
    origin.push("main", {HOOK: FIRST})
    origin.push("main", {HOOK: SECOND.replace("\n", "\r\n")})
    push_with_mode(origin, HOOK, "100755")
    source = await load(origin, HOOK)
    assert source.source.commit == origin.history("main")[0]
    cases = [
        ({HOOK: FIRST}, CopyState.BEHIND, "\n"),
        ({HOOK: FIRST.replace("\n", "\r\n")}, CopyState.BEHIND, "\r\n"),
        ({HOOK: FIRST.replace("é", "e")}, CopyState.CHANGED, "\n"),
        ({}, CopyState.MISSING, "\r\n"),
        ({".gitattributes": "* text=auto\n"}, CopyState.MISSING, "\n"),
    ]
    for number, (files, state, line_end) in enumerate(cases):
        checkout = make_checkout(tmp_path / str(number), files, settings)
        assert (await apply_copy(GIT, checkout, source)).state is state
        assert await read_staged(checkout, HOOK) == ("100755", SECOND.replace("\n", line_end))
        assert (await apply_copy(GIT, checkout, source)).state is CopyState.EQUAL


async def test_folder_gets_new_files_loses_deleted_ones_and_keeps_its_own(origin, tmp_path):
    picture = "\0\r\n\n"
    origin.push("main", {HOOK: FIRST, "hooks/gone": "old\n", "hooks-old/x": "other\n"})
    origin.push("main", {HOOK: SECOND, "hooks/gone": None, "hooks/lib/[a].png": picture, "hooks/empty": ""})
    checkout = make_checkout(tmp_path / "web", {HOOK: FIRST, "hooks/gone": "old\n", "hooks/own": "mine\n"})
    assert (await apply_copy(GIT, checkout, await load(origin, "hooks/"))).state is CopyState.BEHIND
    files = {path.name: path.read_bytes().decode() for path in checkout.glob("hooks*/**/*") if path.is_file()}
    assert files == {"pré commit": SECOND, "[a].png": picture, "empty": "", "own": "mine\n"}


async def test_versions_count_from_before_a_rename_and_up_to_the_commit(origin, tmp_path):
    origin.push("main", {"check": FIRST})
    origin.push("main", {"check": SECOND})
    origin.push("main", {"check": None, HOOK: SECOND})
    commit = origin.push("main", {"check": "another file\n"})
    origin.push("main", {HOOK: THIRD})
    source = await load(origin, HOOK, commit)
    cases = {FIRST: "behind", SECOND: "equal", THIRD: "changed", "another file\n": "changed"}
    for number, (text, state) in enumerate(cases.items()):
        checkout = make_checkout(tmp_path / str(number), {HOOK: text})
        assert (await apply_copy(GIT, checkout, source)).state == state


def commit_at(folder, day, files, message="Change files", author="Ann"):
    """Commit ``files`` on a day of January 2020."""
    write_files(folder, files)
    run_git_command(folder, "add", "--all")
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(ISOLATED_GIT_ENVIRONMENT, "GIT_COMMITTER_DATE", f"2020-01-{day:02}T12:00:00Z")
        run_git_command(folder, "commit", "-m", message, f"--author={author} <someone@example.com>")


def push_person(origin):
    run_git_command(origin.person, "push", str(origin.bare), "HEAD:main")


async def test_deletion_is_the_owners_unless_it_followed_the_source_or_was_undone(origin, tmp_path):
    commit_at(origin.person, 1, {HOOK: FIRST, "hooks/other": "other\n"})
    commit_at(origin.person, 10, {HOOK: None})
    commit_at(origin.person, 20, {HOOK: SECOND})
    push_person(origin)
    source = await load(origin, "hooks")
    cases = [
        ([(5, {HOOK: None})], (HOOK,)),
        ([(15, {HOOK: None})], ()),
        ([(25, {HOOK: None})], (HOOK,)),
        ([(25, {HOOK: None}, f"Copy\n\n{COPY_TRAILER}")], ()),
        ([(25, {HOOK: None, "hooks/mine": FIRST})], (HOOK,)),
        ([(5, {HOOK: None}), (6, {HOOK: FIRST})], ()),
        ([(15, {HOOK: None}), (21, {HOOK: SECOND}), (22, {HOOK: None})], (HOOK,)),
    ]
    for number, (commits, removed) in enumerate(cases):
        checkout = make_checkout(tmp_path / str(number), {HOOK: FIRST, "hooks/other": "other\n"})
        for commit in commits:
            commit_at(checkout, *commit)
        assert (await apply_copy(GIT, checkout, source)).removed_paths == removed
        assert (checkout / HOOK).exists() == (not removed)


async def test_removed_file_that_git_ignores_holds_up_only_its_own_return(origin, tmp_path):
    origin.push("main", {HOOK: FIRST, "hooks/local": "a\n"})
    origin.push("main", {HOOK: SECOND})
    source = await load(origin, "hooks")
    checkout = make_checkout(tmp_path / "web", {HOOK: FIRST, "hooks/local": "a\n"})
    commit_files(checkout, {"hooks/local": None, ".gitignore": "local\n"})

    assert [*(await apply_copy(GIT, checkout, source)).written] == [HOOK]
    with pytest.raises(CopyRefused, match="git ignores hooks/local here"):
        await compare_copy(GIT.in_folder(checkout), source, restores=True)


async def test_renamed_file_or_folder_is_moved_and_its_old_path_tells_the_new_one(origin, tmp_path):
    origin.push("main", {"check": FIRST, "old/lib/a": "a\n", "old/b": "b\n", "LICENSE": "free\n"})
    origin.push(
        "main",
        {"check": None, "bin/check": FIRST, "old/lib/a": None, "old/b": None, "new/lib/a": "a\n", "new/b": "b\n"},
    )
    origin.push("main", {"bin/check": None, HOOK: SECOND, "LICENSE": None, "new/LICENSE": "free\n"})
    checkout = make_checkout(tmp_path / "web", {"check": FIRST, "old/lib/a": "a\n", "LICENSE": "free\n"})

    for old, new, moved in (("check", HOOK, "check"), ("old", "new", "old/lib/a")):
        outcome = await apply_copy(GIT, checkout, await load(origin, new))
        assert (outcome.state, outcome.deleted, (checkout / old).exists()) == (CopyState.BEHIND, (moved,), False)
        with pytest.raises(SourceMissing, match=f"acme/api has renamed {old} to {new} on main"):
            await load(origin, old)


async def test_authors_are_those_since_the_version_that_the_copy_replaces(origin, tmp_path):
    person = origin.person
    commit_at(person, 1, {HOOK: FIRST, "hooks/other": "1\n"}, author="Early")
    run_git_command(person, "checkout", "-b", "side")
    commit_at(person, 2, {HOOK: "# one\n" + FIRST}, author="Sam Côté")
    run_git_command(person, "checkout", "main")
    commit_at(person, 3, {HOOK: SECOND}, author="Known")
    commit_at(person, 4, {"hooks/other": "2\n", "a.txt": "two\n"}, author="Elsewhere")
    run_git_command(person, "merge", "--no-edit", "side")
    push_person(origin)
    source = await load(origin, "hooks")
    checkout = make_checkout(tmp_path / "web", {HOOK: SECOND, "hooks/other": "2\n"})

    outcome = await apply_copy(GIT, checkout, source)

    assert await source.history.list_authors(outcome.replaced_digests) == ("Ann", "Sam Côté")


async def test_source_has_no_authors_where_a_copy_only_gets_the_bit_or_the_line_ends(origin, tmp_path):
    origin.push("main", {HOOK: FIRST})
    origin.push("main", {HOOK: SECOND})
    source = await load(origin, HOOK)

    outcome = await apply_copy(GIT, make_checkout(tmp_path / "web", {HOOK: SECOND.replace("\n", "\r\n")}), source)

    assert (outcome.state, await source.history.list_authors(outcome.replaced_digests)) == (CopyState.BEHIND, ())


async def test_authors_of_a_moved_copy_are_not_those_from_before_its_version(origin, tmp_path):
    commit_at(origin.person, 1, {"check": FIRST}, author="Early")
    commit_at(origin.person, 2, {"check": None, HOOK: SECOND}, author="Sam")
    push_person(origin)
    source = await load(origin, HOOK)

    outcome = await apply_copy(GIT, make_checkout(tmp_path / "web", {"check": FIRST}), source)

    assert await source.history.list_authors(outcome.replaced_digests) == ("Sam", "Ann")


@pytest.mark.parametrize("how", ["merged", "squashed", "in the merge itself"])
async def test_deletion_that_comes_with_a_merge_is_the_owners(origin, tmp_path, how):
    origin.push("main", {HOOK: FIRST})
    checkout = make_checkout(tmp_path / "web", {HOOK: FIRST})
    run_git_command(checkout, "checkout", "-b", "side")
    commit_files(checkout, {"side": ""} if how == "in the merge itself" else {HOOK: None})
    run_git_command(checkout, "checkout", "-")
    commit_files(checkout, {"other": ""})
    run_git_command(checkout, "merge", "--squash" if how == "squashed" else "--no-commit", "side")
    commit_files(checkout, {HOOK: None} if how == "in the merge itself" else {})

    outcome = await apply_copy(GIT, checkout, await load(origin, HOOK))

    assert (outcome.state, outcome.removed_paths, outcome.written) == (CopyState.CHANGED, (HOOK,), {})


@pytest.mark.parametrize(("message", "state"), [("Tidy up", "changed"), (f"Copy\n\n{COPY_TRAILER}", "missing")])
async def test_deletion_of_the_old_name_is_the_owners_unless_a_copy_made_it(origin, tmp_path, message, state):
    commit_at(origin.person, 1, {"bin/check": FIRST})
    commit_at(origin.person, 10, {"bin/check": None, HOOK: FIRST})
    push_person(origin)
    checkout = make_checkout(tmp_path / "web", {"bin/check": FIRST})
    commit_at(checkout, 15, {"bin/check": None}, message)

    assert (await apply_copy(GIT, checkout, await load(origin, HOOK))).state == state


async def test_new_empty_file_is_no_rename_of_one_that_the_source_has_deleted_elsewhere(origin, tmp_path):
    origin.push("main", {HOOK: FIRST, "lib/__init__.py": ""})
    origin.push("main", {"hooks/.gitkeep": "", "lib/__init__.py": None})
    checkout = make_checkout(tmp_path / "web", {HOOK: FIRST, "lib/__init__.py": ""})

    outcome = await apply_copy(GIT, checkout, await load(origin, "hooks"))

    assert ([*outcome.written], outcome.deleted) == (["hooks/.gitkeep"], ())


async def test_old_path_tells_the_new_one_although_it_was_edited_while_the_rename_waited_on_a_branch(origin):
    person = origin.person
    commit_at(person, 1, {"check": FIRST})
    run_git_command(person, "checkout", "-b", "side")
    commit_at(person, 2, {"check": None, "bin/check": FIRST})
    run_git_command(person, "checkout", "main")
    commit_at(person, 3, {"check": SECOND})
    run_git_command(person, "merge", "--no-edit", "side")
    push_person(origin)

    with pytest.raises(SourceMissing, match="has renamed check to bin/check"):
        await load(origin, "check")


async def test_source_that_cannot_be_copied_is_refused(origin):
    many = {f"many/{number}": "" for number in range(MAX_COPY_FILES + 1)}
    pointer = "version https://git-lfs.github.com/spec/v1\n"
    origin.push("main", {"big": "x" * (MAX_COPY_BYTES + 1), "lfs/data": pointer, "links/one": "../a.txt", **many})
    push_with_mode(origin, "links/one", "120000")
    cases = [
        (("a.tx",), SourceMissing, "acme/api has no a.tx on main"),
        (("a.txt", "1" * 40), SourceMissing, "commit 1111111 is no longer on main"),
        (("a.txt", "", 8), SourceMissing, "another repository is called acme/api now"),
        (("big",), SourceTooLarge, "has 5,000,001 bytes"),
        (("many",), SourceTooLarge, "has 201 files"),
        (("lfs",), CopyRefused, "lfs/data is in Git LFS"),
        (("links",), CopyRefused, "links/one is a symbolic link"),
        (("../a.txt",), CopyRefused, "from the repository's root"),
    ]
    for arguments, error, message in cases:
        with pytest.raises(error, match=message):
            await load(origin, *arguments)


async def test_target_with_something_in_the_way_is_refused_and_unchanged(origin, tmp_path):
    origin.push("main", {HOOK: FIRST})
    source = await load(origin, HOOK)
    cases = {
        "hooks is a file here": {"hooks": "text\n"},
        f"git ignores {HOOK} here": {".gitignore": "hooks/\n"},
        "such as Git LFS": {".gitattributes": "hooks/* filter=lfs\n"},
    }
    for number, (message, files) in enumerate(cases.items()):
        checkout = make_checkout(tmp_path / str(number), files)
        with pytest.raises(CopyRefused, match=message):
            await apply_copy(GIT, checkout, source)
        assert not run_git_command(checkout, "status", "--porcelain", "--ignored")


async def test_ignore_list_of_the_user_does_not_stop_a_copy(origin, tmp_path):
    origin.push("main", {HOOK: FIRST})
    write_files(tmp_path, {"ignore": "hooks\n"})
    checkout = make_checkout(tmp_path / "web", {}, {"core.excludesFile": (tmp_path / "ignore").as_posix()})
    await apply_copy(GIT, checkout, await load(origin, HOOK))
    assert (checkout / HOOK).read_bytes() == FIRST.encode()


async def test_workspace_on_a_disk_like_that_of_windows_publishes_modes_and_line_ends_exactly(origin):
    origin.configure("[core]\nautocrlf = true\n")
    await origin.open_prepared_workspace(2)
    run_git_command(origin.folder / "runner/7/git", "config", "core.filemode", "false")
    workspace = await origin.open_prepared_workspace()
    files = {
        "hooks/no-shebang": RegularFile(b"exit 0\n", is_executable=True),
        "hooks/library.sh": RegularFile(FIRST.encode()),
        "hooks/check.cmd": RegularFile(b"@echo off\r\n"),
    }

    async with workspace.edit_index() as git:
        await write_copy(git, await compare_copy(git, SourceFiles(CopySource(7, "hooks"), files, {})))
    await publish_workspace(workspace)

    origin.default_branch = workspace.branch
    assert (await load(origin, "hooks")).files == files
