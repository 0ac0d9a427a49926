"""With real git: a question about object ids starts git once, and nothing else is remembered."""

import os

import pytest

from bot.runner.git import fixed_answers
from bot.runner.git.fixed_answers import ask_once, read_tree_id
from bot.runner.git.program import Git, GitFailed

pytestmark = pytest.mark.anyio


async def create_repository(folder):
    identity = {"user.name": "Noor", "user.email": "noor@example.org"}
    git = Git({**os.environ, "GIT_DIR": str(folder), "GIT_TRACE": f"{folder}.trace"}, identity)
    await git("init", "--bare", "--template=")
    return git


async def commit_file(git, name):
    """Move the branch ``work`` to a new commit of an empty file, and return the commit and its tree."""
    blob = (await git("hash-object", "-w", "--stdin")).strip()
    tree = (await git("mktree", stdin=f"100644 blob {blob}\t{name}\n")).strip()
    commit = (await git("commit-tree", "-m", name, tree)).strip()
    await git("update-ref", "refs/heads/work", commit)
    return commit, tree


async def test_second_question_about_a_commit_starts_no_git(tmp_path):
    git = await create_repository(tmp_path / "clone")
    commit, tree = await commit_file(git, "a")

    assert [await read_tree_id(git, commit), await read_tree_id(git, commit)] == [tree, tree]
    assert (tmp_path / "clone.trace").read_text().count("git rev-parse") == 1


async def test_question_about_a_branch_follows_the_branch(tmp_path):
    git = await create_repository(tmp_path / "clone")
    for name in ("a", "b"):
        _, tree = await commit_file(git, name)
        assert await read_tree_id(git, "work") == tree


@pytest.mark.guard
async def test_answer_of_a_workspace_does_not_hold_for_the_clone_and_a_failure_is_forgotten(tmp_path):
    workspace = await create_repository(tmp_path / "workspace")
    clone = await create_repository(tmp_path / "clone")
    commit, tree = await commit_file(workspace, "a")
    await read_tree_id(workspace, commit)

    with pytest.raises(GitFailed):
        await read_tree_id(clone, commit)

    await clone("fetch", str(tmp_path / "workspace"), "work")
    assert await read_tree_id(clone, commit) == tree


async def test_answer_that_is_too_long_to_remember_is_returned():
    answer = "a" * fixed_answers.MAX_REMEMBERED_CHARACTERS

    class Talkative(Git):
        async def __call__(self, *_):
            return answer

    assert await ask_once(Talkative({}, {}), "ls-tree", about=["0" * 40]) == answer
