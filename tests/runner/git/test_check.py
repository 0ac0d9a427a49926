"""Which files the check before a push refuses, and which it leaves out of the agent's changes."""

import os
import time

import pytest

from bot.record.proof import UnpublishedChange, UnpublishedReason
from bot.runner.git import check
from bot.runner.git.check import PathProblem, PublishRules
from bot.runner.git.push_errors import ContentRefused
from bot.text.secrets import SecretScanner
from tests.runner.git.origin import (
    UNKNOWN_TOKEN,
    FakeGitOrigin,
    commit_files,
    publish_workspace,
    run_git_command,
    write_files,
)

pytestmark = pytest.mark.anyio
KEY = "made-up-7c41d09e5b"
MARKERS = f"{'<' * 7} Updated upstream\none\n{'=' * 7}\ntwo\n{'>' * 7} Stashed changes\n"


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


async def test_secrets_and_other_refused_files_block_the_push_and_never_enter_the_history(origin, monkeypatch):
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 1_000)
    work = await origin.open_prepared_workspace(rules=PublishRules(SecretScanner([KEY])))
    files = {"key.py": KEY, "web/.env.local": "A=1", "big.bin": "x" * 1_001, "notes.md": MARKERS}
    (work.path / "wide.txt").write_bytes(KEY.encode("utf-16"))
    commit_files(work.path, files | {".env.example": "A=", "site/page.js": "hello"})
    write_files(work.path, {"app/page.js": "hello"})
    run_git_command(work.path, "init", "app")

    assert (await work.collect_changes()).problems == {
        "key.py": PathProblem.SECRET,
        "wide.txt": PathProblem.SECRET,
        "web/.env.local": PathProblem.PRIVATE_FILE,
        "big.bin": PathProblem.TOO_LARGE,
        "notes.md": PathProblem.MARKERS,
        "app": PathProblem.NESTED,
    }
    with pytest.raises(ContentRefused, match=r"key\.py holds a secret") as refusal:
        await publish_workspace(work)
    assert KEY not in str(refusal.value)
    assert origin.branches() == ["main"]

    (work.path / "app/.git").rename(origin.folder / "away")
    await publish_workspace(work, dict.fromkeys((*files, "wide.txt")))
    assert origin.files(work.branch) == [".env.example", "a.txt", "app/page.js", "site/page.js"]
    assert KEY not in run_git_command(origin.bare, "log", "-p", "--all")


@pytest.mark.parametrize("save", [write_files, commit_files])
async def test_tool_artifacts_and_line_ending_changes_do_not_count_as_changes(origin, save):
    origin.push("main", {"opencode.json": "{}"})
    work = await origin.open_prepared_workspace()
    litter = ("__pycache__/a.pyc", "web/node_modules/x/i.js", "env/pyvenv.cfg", "env/bin/pip", ".aider.chat.history.md")
    save(work.path, dict.fromkeys(litter, "x") | {"a.txt": "one\r\n", "opencode.json": "{ }"})
    assert (await work.collect_changes()).files == ()
    assert (work.path / "a.txt").read_bytes() == b"one\n"
    assert await work.list_unpublished() == (UnpublishedChange("a.txt", UnpublishedReason.LINE_ENDS),)


@pytest.mark.slow
@pytest.mark.parametrize("save", [write_files, commit_files])
async def test_line_endings_follow_the_users_git_config_and_not_the_workspaces(origin, save):
    origin.configure("[core]\nautocrlf = true\n")
    work = await origin.open_prepared_workspace()
    run_git_command(work.path, "config", "core.autocrlf", "false")
    save(work.path, {"a.txt": "one\r\ntwo\r\n"})
    await publish_workspace(work)
    assert run_git_command(origin.bare, "diff", "--numstat", "main", work.branch) == "1\t0\ta.txt"


@pytest.mark.slow
@pytest.mark.guard
async def test_gitignored_source_files_are_reported_unless_the_setup_command_made_them(origin):
    origin.push("main", {".gitignore": "lib/\ngenerated/\n*.log\n"})
    work = await origin.open_prepared_workspace()
    await work.begin_set_up()
    write_files(work.path, {"generated/schema.py": ""})
    await work.finish_set_up()
    write_files(work.path, {"src/lib/cart.ts": "", "run.log": ""})
    assert await work.list_unpublished() == (UnpublishedChange("src/lib/cart.ts", UnpublishedReason.IGNORED),)
    os.utime(work.path / "generated/schema.py", (0, time.time() + 1))
    assert UnpublishedChange("generated/schema.py", UnpublishedReason.BY_PRODUCT) in await work.list_unpublished()


async def test_modified_file_deleted_on_the_base_branch_stays_a_conflict_until_it_is_deleted(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"a.txt": "more\n", "b.txt": "b"})
    origin.push("main", {"a.txt": None})
    assert await work.prepare() == ("a.txt",)
    commit_files(work.path, {"a.txt": "still more\n"})
    assert (await work.collect_changes()).problems == {"a.txt": PathProblem.DELETED}

    await publish_workspace(work, {"a.txt": None})
    assert origin.files(work.branch) == ["b.txt"]


@pytest.mark.long
async def test_binary_conflict_is_reported_until_the_agent_stages_the_file(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"logo.png": "\0ours"})
    base = origin.push("main", {"logo.png": "\0theirs"})
    await work.prepare()
    assert (await work.collect_changes()).problems == {"logo.png": PathProblem.CONFLICT}

    await work.prepare()
    run_git_command(work.path, "add", "logo.png")
    await publish_workspace(work)
    assert run_git_command(origin.bare, "rev-parse", f"{work.branch}^2") == base


@pytest.mark.slow
@pytest.mark.guard
async def test_removing_a_workspace_preserves_a_nested_repository_and_reports_its_location(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"site/page.js": "hello"})
    run_git_command(work.path, "init", "site")
    await work.remove()
    assert (origin.folder / work.set_aside_location / "site/page.js").exists()


@pytest.mark.slow
async def test_added_trailing_newline_counts_as_a_change(origin):
    origin.push("main", {"cart.py": "total = 1"})
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"cart.py": "total = 1\n"})
    assert (await work.collect_changes()).files == ("cart.py",)


async def test_tool_artifact_counts_as_a_change_once_the_profile_allows_its_path(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"opencode.json": "{}", "a.pyc": ""})
    assert (await work.collect_changes()).files == ()
    again = await origin.open_prepared_workspace(rules=PublishRules(allowed=["opencode.json"]))
    assert (await again.collect_changes()).files == ("opencode.json",)


@pytest.mark.slow
async def test_file_of_a_failed_attempt_is_left_out_once_git_ignores_it(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {".env": "A=1", "out/page.html": ""})
    assert (await work.collect_changes()).problems
    write_files(work.path, {".gitignore": ".env\nout/\n", "out/wanted.html": ""})
    run_git_command(work.path, "add", "--force", "out/wanted.html")
    await publish_workspace(work)
    assert origin.files(work.branch) == [".gitignore", "a.txt", "out/wanted.html"]


@pytest.mark.parametrize("committed", [None, "\0other"])
async def test_agents_stash_conflict_without_markers_is_detected(origin, committed):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"a.txt": "stashed\n"})
    run_git_command(work.path, "stash")
    commit_files(work.path, {"a.txt": committed})
    with pytest.raises(AssertionError):
        run_git_command(work.path, "stash", "pop")
    assert (await work.collect_changes()).problems == {"a.txt": PathProblem.CONFLICT}


@pytest.mark.long
async def test_rename_rename_conflict_is_detected_and_can_be_resolved(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"a.txt": None, "ours.txt": "one\n"})
    origin.push("main", {"a.txt": None, "theirs.txt": "one\n"})
    await work.prepare()
    assert {*(await work.collect_changes()).problems} == {"ours.txt", "theirs.txt"}

    await work.prepare()
    run_git_command(work.path, "add", "theirs.txt")
    await publish_workspace(work, {"ours.txt": None})
    assert origin.files(work.branch) == ["theirs.txt"]


@pytest.mark.slow
async def test_conflict_in_a_submodule_goes_to_the_agent(origin):
    def point_submodule(branch, digit):
        run_git_command(origin.person, "fetch", str(origin.bare), branch)
        run_git_command(origin.person, "checkout", "--detach", "FETCH_HEAD")
        run_git_command(origin.person, "update-index", "--add", "--cacheinfo", f"160000,{digit * 40},lib")
        run_git_command(origin.person, "commit", "-m", "Move the submodule")
        run_git_command(origin.person, "push", str(origin.bare), f"HEAD:refs/heads/{branch}")

    point_submodule("main", "1")
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    point_submodule(work.branch, "2")
    point_submodule("main", "3")
    assert await work.prepare() == ("lib",)
    assert (await work.collect_changes()).problems == {"lib": PathProblem.CONFLICT}


@pytest.mark.slow
async def test_work_that_merges_the_base_is_checked_without_the_files_of_the_base(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    origin.push("main", {".env": "A=1"})
    await work.prepare()
    write_files(work.path, {"b.txt": UNKNOWN_TOKEN})
    assert (await work.collect_changes()).problems == {"b.txt": PathProblem.SECRET}
