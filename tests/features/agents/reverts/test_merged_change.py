"""Histories that the simulated GitHub cannot make: a merge by a push, and a rebase that leaves commits out."""

import msgspec
import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.reverts.merged_change import (
    fetch_commits_with_work,
    fetch_merged_change,
    fetch_pulls_of_merge,
    fetch_tags_of_commits,
)
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github.port import GitHubAnswer
from bot.record.reverts import MergedChange

pytestmark = pytest.mark.anyio

TIME = "2026-03-02T09:00:00Z"


def name_commit(letter):
    return letter * 40


def describe_pull(number, head, merge):
    times = dict.fromkeys(("created_at", "updated_at", "merged_at"), TIME)
    return {
        "number": number,
        "title": "",
        "head": {"sha": name_commit(head)},
        "merge_commit_sha": name_commit(merge),
        **times,
    }


def describe_commit(letter, parents, message=""):
    parent_rows = [{"sha": name_commit(parent)} for parent in parents]
    return {"sha": name_commit(letter), "commit": {"message": message or letter}, "parents": parent_rows}


async def find_start(pull, history, pulls_by_commit, own_commits=()):
    """Return the letter of the base's commit before the merge of ``pull``, or None."""

    async def send(call):
        if call.path.endswith("/pulls/7/commits"):
            return GitHubAnswer(200, body=[*own_commits])
        if call.path.endswith("/commits"):
            return GitHubAnswer(200, body=history)
        if call.path.endswith("/pulls"):
            return GitHubAnswer(200, body=pulls_by_commit.get(call.path.split("/")[-2][0], []))
        return GitHubAnswer(422)  # A comparison may be too large.

    remote = RemoteRepository(send, 1, RepoName("acme", "api"))
    change = await fetch_merged_change(remote, msgspec.convert(pull, MergeablePull))
    return change and change.before[0]


@pytest.mark.parametrize(("parents", "start"), [("a", "a"), ("ae", None)])
async def test_pushed_commits_go_together_unless_one_of_them_is_a_merge(parents, start):
    pull = describe_pull(7, head="c", merge="c")
    history = [describe_commit("c", "b"), describe_commit("b", parents), describe_commit("a", "0")]

    assert await find_start(pull, history, {"c": [pull], "b": [pull]}) == start


@pytest.mark.parametrize(("second_parent", "start"), [("b", "a"), ("e", None)])
async def test_merge_commit_counts_only_if_it_has_merged_the_head_itself(second_parent, start):
    history = [describe_commit("c", f"a{second_parent}"), describe_commit("a", "0")]

    assert await find_start(describe_pull(7, head="b", merge="c"), history, {}) == start


@pytest.mark.parametrize(("pulls_of_lower", "start"), [([], "a"), ([describe_pull(6, head="d", merge="b")], "b")])
async def test_rebase_does_not_take_the_commit_that_another_pull_request_has_brought(pulls_of_lower, start):
    history = [describe_commit("c", "b", "Upper"), describe_commit("b", "a", "Lower"), describe_commit("a", "0")]
    own_commits = [describe_commit("d", "a", "Lower"), describe_commit("e", "d", "Upper")]

    assert await find_start(describe_pull(7, head="e", merge="c"), history, {"b": pulls_of_lower}, own_commits) == start


@pytest.mark.parametrize(
    ("commit_count", "old_tag_count", "is_complete"), [(3, 0, True), (251, 0, False), (3, 98, False)]
)
async def test_tag_of_a_branch_without_the_work_is_never_named_and_a_cut_list_is_incomplete(
    commit_count, old_tag_count, is_complete
):
    later = [describe_commit("b", "a"), describe_commit("c", "0"), describe_commit("d", "bc")]
    letters_by_tag = {"with": "b", "without": "c"} | {f"old{number}": "0" for number in range(old_tag_count)}

    async def send(call):
        if call.path.endswith("/tags"):
            tags = [{"name": tag, "commit": {"sha": name_commit(letter)}} for tag, letter in letters_by_tag.items()]
            return GitHubAnswer(200, body=tags)
        start = {"sha": name_commit("a")}
        return GitHubAnswer(200, body={"total_commits": commit_count, "commits": later, "merge_base_commit": start})

    remote = RemoteRepository(send, 1, RepoName("acme", "api"))
    commits = await fetch_commits_with_work(remote, MergedChange(7, name_commit("0"), name_commit("a")), "main")
    tags = await fetch_tags_of_commits(remote, [commits])

    assert (tags.names, tags.is_complete) == ({"with"}, is_complete)


async def test_rebase_does_not_take_its_own_commit_that_was_pushed_to_the_base_before():
    history = [describe_commit("c", "b", "Upper"), describe_commit("b", "a", "Lower"), describe_commit("a", "0")]
    own_commits = [history[1], describe_commit("e", "b", "Upper")]

    assert await find_start(describe_pull(7, head="e", merge="c"), history, {}, own_commits) == "b"


@pytest.mark.parametrize(("lower_merge", "numbers"), [("c", {6, 7}), ("f", {7})])
async def test_lower_pull_request_of_a_stack_is_found_although_the_merge_commit_names_only_the_top(
    lower_merge, numbers
):
    top = describe_pull(7, head="e", merge="c") | {"stack": {"base": {"ref": "main"}}}
    pulls_by_commit = {"c": [top], "e": [top], "d": [describe_pull(6, head="d", merge=lower_merge)], "a": []}

    async def send(call):
        if call.path.endswith("/pulls"):
            return GitHubAnswer(200, body=pulls_by_commit[call.path.split("/")[-2][0]])
        return GitHubAnswer(200, body=[describe_commit(*letters) for letters in ("ed", "da", "a0")])

    remote = RemoteRepository(send, 1, RepoName("acme", "api"))

    assert await fetch_pulls_of_merge(remote, msgspec.convert(top, MergeablePull)) == numbers


@pytest.mark.parametrize(("merged_at", "base"), [(TIME, "main"), (None, "lower")])
def test_pull_request_of_a_stack_has_the_base_of_its_stack_once_it_is_merged(merged_at, base):
    own_base = {"ref": "lower", "sha": name_commit("d"), "repo": {"id": 1, "default_branch": "main"}}
    fields = {"merged_at": merged_at, "base": own_base, "stack": {"base": {"ref": "main"}}}
    pull = msgspec.convert(describe_pull(7, head="e", merge="c") | fields, MergeablePull)

    assert (pull.base_name, pull.is_for_default_branch) == (base, base == "main")
