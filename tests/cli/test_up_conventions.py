"""``ecos up`` proposes the base and the merge method that the merged pull requests of a repository show."""

import pytest

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import RepoName
from bot.cli.output.questions import parse_row_numbers
from bot.cli.up.conventions.offer import _write_checked
from bot.cli.up.conventions.rule import find_conventions
from bot.config.policy import read_policy
from bot.features.pulls.merging.policy_key import add_policy_entries
from bot.github.merged_pulls import MergedPull, MergeHistory, read_merge_histories
from bot.github.port import GitHubAnswer

API = RepoName("acme", "api")
PLAIN = MergedPull("main", "feature")
DEVELOP = MergedPull("develop", "feature")
SQUASH = MergedPull("main", "feature", is_squashed=True)
RELEASE = MergedPull("main", "develop")


@pytest.mark.parametrize(
    ("pulls", "proposed"),
    [
        ([], []),
        ([PLAIN] * 5, []),
        ([DEVELOP], []),
        ([DEVELOP] * 2, ["develop"]),
        ([DEVELOP, PLAIN] * 2, []),
        ([SQUASH, SQUASH, PLAIN], ["squash"]),
        ([SQUASH, PLAIN] * 2, []),
        ([MergedPull("develop", "feature", is_squashed=True), RELEASE, RELEASE] * 2, ["develop", "squash"]),
        ([MergedPull("main", "bump", is_by_bot=True)] * 12 + [DEVELOP] * 2, ["develop"]),
        ([MergedPull("develop", head=None)] * 2, ["develop"]),
        ([PLAIN] * 6 + [DEVELOP] * 14, []),
        ([DEVELOP] * 6 + [PLAIN] * 14, ["develop"]),
        ([MergedPull("master", "feature", is_base_deleted=True)] * 3, []),
        ([MergedPull("ecos/plan-1", "feature")] * 3, []),
        ([MergedPull("refs/heads/main", "feature")] * 3, []),
    ],
)
def test_only_what_most_recent_ordinary_pull_requests_show_is_proposed(pulls, proposed):
    assert [row.value for row in find_conventions(API, MergeHistory("main", tuple(pulls)))] == proposed


@pytest.mark.parametrize("setting", ["allows_merge_commits", "allows_squashes"])
def test_squash_is_not_proposed_if_the_repository_leaves_no_choice(setting):
    assert [*find_conventions(API, MergeHistory("main", (SQUASH,) * 3, **{setting: False}))] == []


def read_pull(merge_commit):
    pull = {
        "baseRefName": "main",
        "baseRef": {"name": "main"},
        "headRefName": "fix",
        "isCrossRepository": False,
        "author": None,
        "mergeCommit": merge_commit,
        "commits": {"nodes": [{"commit": {"message": "Fix it"}}]},
    }
    shown = {"defaultBranchRef": {"name": "main"}, "mergeCommitAllowed": True, "squashMergeAllowed": True}
    data = {"r0": None, "r1": shown | {"pullRequests": {"nodes": [pull, None]}}}
    histories = read_merge_histories(GitHubAnswer(200, {}, {"data": data}), [RepoName("acme", "gone"), API])
    assert histories.keys() == {API}
    return histories[API].pulls[0]


@pytest.mark.parametrize(
    ("message", "parents", "is_squashed"), [("Fix it (#3)", 1, True), ("Fix it", 1, False), ("Fix it (#3)", 2, False)]
)
def test_squash_is_told_from_a_rebase_and_a_merge_commit(message, parents, is_squashed):
    assert read_pull({"message": message, "parents": {"totalCount": parents}}).is_squashed is is_squashed


def test_pull_request_without_merge_commit_is_no_squash():
    assert not read_pull(None).is_squashed


def test_refused_query_is_an_outage_and_no_empty_history():
    with pytest.raises(Outage):
        read_merge_histories(GitHubAnswer(200, {}, {"data": None, "errors": [{"message": "timeout"}]}), [API])


@pytest.mark.parametrize(
    "lines",
    [
        "",
        "base_branches:\n",
        "base_branches:   # ours\nchecks: observe\n",
        "base_branches: {}\n",
        "base_branches: {acme/web: next}  # ours\n",
        "base_branches:\n    # ours\n    acme/web: next\nchecks: observe\n",
        "base_branches:\r\n  acme/web: next\r\n",
    ],
)
@pytest.mark.parametrize("branch", ["develop", "null", "1.10", "a,b}#'é"])
def test_base_is_added_to_the_policy_which_keeps_its_entries_and_comments(tmp_path, lines, branch):
    file = tmp_path / "ecosystem.yml"
    file.write_bytes(f"owners: [acme]\nmerge_method: {{acme/web: rebase}}\n{lines}".encode())

    add_policy_entries(file, {"base_branches": {"acme/api": branch}, "merge_method": {"acme/api": "squash"}})

    policy = read_policy(file)
    earlier = {"web": "next"} if "next" in lines else {}
    assert {base.repo.name: base.branch for base in policy.base_branches} == {"api": branch, **earlier}
    assert {repo.name: method for repo, method in policy.merge_methods.named} == {"api": "squash", "web": "rebase"}
    assert ("# ours" in file.read_text("utf-8")) == ("# ours" in lines)


def test_policy_that_cannot_take_an_entry_stays_and_the_error_has_the_line(tmp_path):
    file = tmp_path / "ecosystem.yml"
    file.write_text("{owners: [acme]}")

    with pytest.raises(Misconfigured, match=r"add `base_branches: {acme/api: develop}` to"):
        add_policy_entries(file, {"base_branches": {"acme/api": "develop"}})

    assert file.read_text() == "{owners: [acme]}"


def test_method_that_was_written_during_the_question_is_kept(tmp_path):
    file = tmp_path / "ecosystem.yml"
    file.write_text("owners: [acme]\nmerge_method: rebase\n")

    with pytest.raises(Misconfigured, match="yourself"):
        add_policy_entries(file, {"merge_method": {"acme/api": "squash"}})

    assert read_policy(file).merge_methods.default == "rebase"


@pytest.mark.parametrize(
    ("answer", "numbers"),
    [
        ("Y", {1, 2, 3, 4}),
        ("no", set()),
        ("1, 3-4", {1, 3, 4}),
        ("2 2", {2}),
        *((wrong, None) for wrong in ("0", "5", "3-2", "1 y", "-1", "²", "not 2", ",")),
    ],
)
def test_answer_takes_all_rows_none_or_the_numbered_ones(answer, numbers):
    assert parse_row_numbers(answer, 4) == numbers


def test_failure_to_remember_the_checked_repositories_is_reported(tmp_path, capsys):
    (tmp_path / "data").write_text("A file lies where the folder should be.")
    file = tmp_path / "data" / "checked"

    _write_checked(file, [1])

    assert f"may ask again, since {file} cannot be written" in capsys.readouterr().out
