"""The commit that is published: its parents, its author, and what GitHub may answer."""

import json
import shutil
import subprocess
import sys

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.git.author import SigningFailed
from bot.runner.git.check import PublishRules
from bot.runner.git.push_errors import ContentRefused, NeedsPerson, PullClosed
from bot.runner.github.pulls import PullRequest
from bot.text.secrets import SecretScanner
from tests.github.tiny_server import Say, TinyServer
from tests.runner.git.origin import (
    REPO,
    FakeGitOrigin,
    commit_files,
    publish_changes,
    publish_workspace,
    run_git_command,
    write_files,
)

pytestmark = pytest.mark.anyio
posix = pytest.mark.skipif(sys.platform == "win32", reason="needs a shell")
PLAN_BRANCH = "ecos/plan-9"


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


def write_script(path, text):
    write_files(path.parent, {path.name: f"#!/bin/sh\n{text}\n"})
    path.chmod(0o700)


async def test_pull_request_retargeted_to_another_base_gets_no_new_commits_from_main(origin):
    run_git_command(origin.bare, "branch", "release", "main")
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    origin.push("main", {"unreleased.txt": "new"})
    fix = origin.push("release", {"fix.txt": "fix"})
    await work.prepare()
    origin.pulls[work.branch] = PullRequest(2, "open", base="release")

    await publish_workspace(work, {"c.txt": "c"})

    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt", "fix.txt"]
    assert run_git_command(origin.bare, "rev-parse", f"{work.branch}^2") == fix


@pytest.mark.slow
@pytest.mark.guard
@pytest.mark.parametrize("state", ["closed", "merged"])
async def test_work_after_a_closed_pull_request_starts_from_the_base_on_a_new_branch(origin, state):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"rejected.txt": "no"})
    origin.pulls[work.branch] = PullRequest(2, state, base="main")
    with pytest.raises(PullClosed):
        await publish_workspace(work, {"late.txt": "late"})

    again = await origin.open_prepared_workspace()
    await publish_workspace(again, {"b.txt": "b"})

    assert origin.files("ecos/1-add-it-2") == ["a.txt", "b.txt"]
    assert (
        run_git_command(work.shared_objects_folder.parent, "show", f"{again.set_aside_location.split()[0]}:late.txt")
        == "late"
    )


async def test_agents_git_reset_does_not_undo_a_human_commit(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    origin.push(work.branch, {"theirs.txt": "theirs"})
    await work.prepare()
    run_git_command(work.path, "reset", "--hard", "HEAD~")
    await publish_workspace(work, {"c.txt": "c"})
    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt", "theirs.txt"]


async def test_work_that_changed_after_its_check_is_not_published(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"b.txt": "b"})
    stale = await work.collect_changes()
    origin.push("main", {"theirs.txt": "theirs"})
    await work.prepare()
    assert not await publish_changes(work, stale)
    assert origin.branches() == ["main"]


@posix
@pytest.mark.parametrize("moment", ["after the last fetch", "during the push"])
async def test_push_does_not_restore_commits_force_removed_from_the_branch_just_before(origin, moment):
    fetch_hook = origin.folder / "pack"
    write_script(fetch_hook, 'exec "$@"')
    origin.configure(f"[uploadpack]\npackObjectsHook = {fetch_hook}\n")
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"private.txt": "private"})
    origin.push("main", {"a.txt": "something to fetch\n"})
    write_script(
        origin.bare / "hooks/pre-receive" if moment == "during the push" else fetch_hook,
        f'unset GIT_QUARANTINE_PATH; git branch --force {work.branch} main~; exec "$@"',
    )
    await publish_workspace(work, {"b.txt": "b"})
    assert origin.files(work.branch) == ["a.txt", "b.txt"]


@posix
@pytest.mark.parametrize(
    ("reason", "error"),
    [
        ("no b.txt here", ContentRefused),
        ("GH007: private address", Outage),
    ],
)
async def test_rejected_push_is_blamed_on_the_agent_only_if_the_reason_is_file_content(origin, reason, error):
    work = await origin.open_prepared_workspace()
    write_script(origin.bare / "hooks/pre-receive", f"echo '{reason}'; exit 1")
    with pytest.raises(error, match=reason):
        await publish_workspace(work, {"b.txt": "b"})


@pytest.mark.slow
@pytest.mark.parametrize("condition", ["gitdir:**/person/", "hasconfig:remote.*.url:**/origin.git"])
async def test_commit_identity_comes_from_the_users_conditional_git_config(origin, condition, monkeypatch):
    write_files(origin.folder, {"office": "[user]\nemail = mira@office.example\n"})
    origin.configure(f'[user]\nname = Mira\nemail = mira@home.example\n[includeIf "{condition}"]\npath = office\n')
    monkeypatch.chdir(origin.person)
    work = await origin.open_prepared_workspace()
    for checkout in (origin.person, work.path):
        run_git_command(checkout, "config", "user.name", "Somebody else")
    await publish_workspace(work, {"b.txt": "b"})
    assert run_git_command(origin.bare, "log", "-1", "--format=%an %ce", work.branch) == "Mira mira@office.example"


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs ssh-keygen")
async def test_commit_is_signed_and_a_locked_key_fails_without_a_prompt(origin):
    def use_new_key(name, passphrase):
        key = (origin.folder / name).as_posix()
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-f", key], check=True)
        origin.configure(f"[commit]\ngpgsign = yes\n[gpg]\nformat = ssh\n[user]\nsigningkey = {key}\n")

    use_new_key("locked", "made-up words")
    with pytest.raises(SigningFailed, match="passphrase"):
        await publish_workspace(await origin.open_prepared_workspace(), {"b.txt": "b"})

    use_new_key("open", "")
    await publish_workspace(await origin.open_prepared_workspace())
    assert "gpgsig" in run_git_command(origin.bare, "cat-file", "commit", "ecos/1-add-it")


@pytest.mark.slow
async def test_published_commit_has_no_closing_keyword_even_if_it_quotes_one(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"b.txt": "b"})
    changes = await work.collect_changes()
    await work.publish(changes, await work.build_commit(changes, 'Revert "Sort, fixes #2"'))
    assert "#2" not in run_git_command(origin.bare, "log", "-1", "--format=%B", work.branch)


@pytest.mark.slow
async def test_workspace_from_an_earlier_release_publishes_only_its_unpushed_changes(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"private.txt": "private"})
    commit_files(work.path, {".env": "A=1"})
    origin.push("main", {"theirs.txt": "theirs"})
    run_git_command(work.path, "pull", "--no-rebase", "--no-edit", str(origin.bare), "main")
    write_files(work.path, {".env": None, "b.txt": "b"})
    file = work.path.parents[1] / "1.json"
    record = json.loads(file.read_bytes())
    released = ("ref", "remote", "branch", "commit", "pushed", "busy", "set_up")
    file.write_text(json.dumps({key: record[key] for key in released}), "utf-8")
    run_git_command(origin.bare, "branch", "--force", work.branch, "main~")

    await publish_workspace(await origin.open_prepared_workspace())

    assert origin.files(work.branch) == ["a.txt", "b.txt", "theirs.txt"]
    assert ".env" not in run_git_command(origin.bare, "log", "--all", "--name-only")


@pytest.mark.slow
@pytest.mark.guard
async def test_agent_that_amends_the_pushed_commit_gets_its_files_published(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b", "debug.txt": "debug"})
    write_files(work.path, {"b.txt": "better", "debug.txt": None})
    run_git_command(work.path, "commit", "--all", "--amend", "--no-edit")
    await publish_workspace(work)
    assert run_git_command(origin.bare, "show", f"{work.branch}:b.txt") == "better"
    assert origin.files(work.branch) == ["a.txt", "b.txt"]


@posix
async def test_push_that_never_arrived_is_repeated_after_a_persons_commit(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    hook = origin.bare / "hooks/pre-receive"
    write_script(hook, "kill -9 $PPID")
    with pytest.raises(Outage):
        await publish_workspace(work, {"c.txt": "c"})
    hook.unlink()
    origin.push(work.branch, {"theirs.txt": "theirs"})

    await publish_workspace(await origin.open_prepared_workspace())

    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt", "theirs.txt"]


@posix
async def test_unacknowledged_push_is_not_repeated_after_a_person_removes_its_commit(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    hook = origin.bare / "hooks/reference-transaction"
    write_script(hook, '[ "$1" != committed ] || kill -9 $PPID')
    with pytest.raises(Outage):
        await publish_workspace(work, {"private.txt": "private"})
    hook.unlink()
    assert "private.txt" in origin.files(work.branch)
    run_git_command(origin.bare, "branch", "--force", work.branch, f"{work.branch}~")

    await publish_workspace(await origin.open_prepared_workspace(), {"c.txt": "c"})

    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt"]


async def test_file_that_a_person_removed_from_manually_pushed_work_is_not_restored(origin):
    work = await origin.open_prepared_workspace()
    with pytest.raises(NeedsPerson) as held:
        await publish_workspace(work, {".github/workflows/ci.yml": "on: fork\n", "private.txt": "private"})
    run_git_command(
        work.shared_objects_folder.parent, "push", str(origin.bare), str(held.value).split()[-1].strip("'\"")
    )
    origin.push(work.branch, {"private.txt": None})

    await publish_workspace(await origin.open_prepared_workspace(), {"b.txt": "b"})

    assert origin.files(work.branch) == ["a.txt", "b.txt"]


async def test_work_without_edits_pushes_only_a_merge_of_a_base_that_has_moved(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    history = origin.history(work.branch)
    await publish_workspace(work)
    assert origin.history(work.branch) == history

    base = origin.push("main", {"theirs.txt": "theirs"})
    await work.prepare()
    await publish_workspace(work)
    assert base in origin.history(work.branch)

    origin.push(work.branch, {"b.txt": "untested"})
    assert not await publish_changes(work, await work.collect_changes())


async def open_joint_workspace(origin):
    run_git_command(origin.bare, "branch", PLAN_BRANCH, "main")
    origin.push(PLAN_BRANCH, {"a.txt": "of the plan\n"})
    return await origin.runner().open_for_issue(IssueRef(REPO, 1), "Add it", shared=PLAN_BRANCH)


@pytest.mark.slow
@pytest.mark.guard
async def test_plan_branch_gets_a_clean_merge_of_its_base_only_with_work_and_apart_from_it(origin):
    work = await open_joint_workspace(origin)
    base = origin.push("main", {"theirs.txt": "theirs"})
    await work.prepare()
    await publish_workspace(work)
    assert base not in origin.history(PLAN_BRANCH)

    await publish_workspace(work, {"b.txt": "b"})
    assert run_git_command(origin.bare, "rev-parse", f"{PLAN_BRANCH}~^2") == base


async def test_plan_branch_gets_no_commit_with_the_markers_of_a_resolved_conflict(origin):
    work = await open_joint_workspace(origin)
    origin.push("main", {"a.txt": "theirs\n"})
    assert await work.prepare() == ("a.txt",)
    await publish_workspace(work, {"a.txt": "both\n"})
    assert "<<<" not in run_git_command(origin.bare, "log", "-p", "-m", PLAN_BRANCH)


async def test_work_is_not_pushed_to_a_plan_branch_that_was_merged_and_deleted_meanwhile(origin):
    work = await origin.runner().open_for_issue(IssueRef(REPO, 1), "Add it", shared=PLAN_BRANCH)
    await work.prepare()
    origin.pulls[PLAN_BRANCH] = PullRequest(2, "merged", base="main")
    await publish_workspace(work, {"b.txt": "b"})
    assert origin.branches() == [f"{PLAN_BRANCH}-2", "main"]


@posix
async def test_unacknowledged_push_to_a_plan_branch_is_not_repeated_after_a_revert(origin):
    work = await open_joint_workspace(origin)
    await work.prepare()
    hook = origin.bare / "hooks/reference-transaction"
    write_script(hook, '[ "$1" != committed ] || kill -9 $PPID')
    with pytest.raises(Outage):
        await publish_workspace(work, {"private.txt": "private"})
    hook.unlink()
    origin.push(PLAN_BRANCH, {"private.txt": None})
    await publish_workspace(work)
    assert origin.files(PLAN_BRANCH) == ["a.txt"]


async def test_work_is_not_pushed_to_its_earlier_branch_once_that_is_the_default_branch(origin):
    run_git_command(origin.bare, "branch", "ecos/1-old-title", "main")
    origin.default_branch = "ecos/1-old-title"
    with pytest.raises(Outage, match="default branch"):
        await publish_workspace(await origin.open_prepared_workspace(), {"b.txt": "b"})
    assert origin.files(origin.default_branch) == ["a.txt"]


@posix
async def test_secret_is_masked_in_the_commit_message_and_in_githubs_refusal(origin):
    secret = "made-up-7c41d09e5b"
    work = await origin.open_prepared_workspace(rules=PublishRules(SecretScanner([secret])))
    write_files(work.path, {"b.txt": "b"})
    changes = await work.collect_changes()
    commit = await work.build_commit(changes, f"Use {secret}")
    assert secret not in run_git_command(work.shared_objects_folder.parent, "show", commit)

    write_script(origin.bare / "hooks/pre-receive", f"echo 'push protection: {secret}'; exit 1")
    with pytest.raises(ContentRefused, match=r"push protection: \*\*\*$"):
        await work.publish(changes, commit)


@pytest.mark.slow
async def test_push_restores_no_deleted_tag_and_is_not_signed_despite_the_users_git_config(origin):
    origin.configure("[push]\nfollowTags = true\ngpgSign = true\n")
    run_git_command(origin.bare, "tag", "-m", "Withdrawn", "v1", "main")
    work = await origin.open_prepared_workspace()
    run_git_command(origin.bare, "tag", "--delete", "v1")
    await publish_workspace(work, {"b.txt": "b"})
    assert run_git_command(origin.bare, "tag") == ""


@pytest.mark.slow
@pytest.mark.guard
@posix
@pytest.mark.parametrize("status", [302, 401])
async def test_git_follows_no_redirect_and_asks_no_credential_helper(origin, status):
    async def refuse(_):
        return Say(status, headers={"WWW-Authenticate": "Basic", "Location": "/elsewhere"})

    write_script(origin.folder / "helper", "echo username=ann; echo password=made-up")
    origin.configure(f"[credential]\nhelper = {origin.folder / 'helper'}\n")
    origin.environment["no_proxy"] = "*"
    async with TinyServer(refuse) as server:
        origin.url = f"{server.url}/acme/api.git"
        with pytest.raises(Outage, match="cannot clone"):
            await origin.open_prepared_workspace()
    assert len(server.asked) == 1


async def test_work_that_undoes_a_persons_change_of_a_workflow_is_left_to_a_person(origin):
    run_git_command(origin.bare, "branch", "ecos/1-add-it", "main")
    origin.push("ecos/1-add-it", {".github/workflows/ci.yml": "safer"})
    work = await origin.open_prepared_workspace()
    with pytest.raises(NeedsPerson):
        await publish_workspace(work, {".github/workflows/ci.yml": "on: push\n"})


@pytest.mark.parametrize("moment", ["before", "after"])
async def test_work_is_not_taken_as_published_once_a_person_has_rejected_its_plan(origin, moment):
    async def find_branch_pull(repo, branch):
        has_ended = branch == PLAN_BRANCH and (moment == "before" or "b.txt" in origin.files(PLAN_BRANCH))
        return PullRequest(2, "closed", base="main") if has_ended else None

    work = await open_joint_workspace(origin)
    await work.prepare()
    origin.find_branch_pull = find_branch_pull
    with pytest.raises(PullClosed):
        await publish_workspace(work, {"b.txt": "b"})
    assert ("b.txt" in origin.files(PLAN_BRANCH)) == (moment == "after")


async def test_work_is_not_pushed_once_its_pull_request_is_closed_or_has_an_unsafe_base(origin):
    work = await origin.open_prepared_workspace()
    for pull, error in (
        (PullRequest(2, "closed", base="main"), PullClosed),
        (PullRequest(2, "open", base="-x"), Outage),
    ):
        origin.pulls[work.branch] = pull
        with pytest.raises(error, match=r"closed meanwhile|cannot use the branch"):
            await publish_workspace(work, {"b.txt": "b"})
    assert origin.branches() == ["main"]
