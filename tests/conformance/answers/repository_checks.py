"""Checks what ecos reads from real answers about accounts, repositories, their rules and their files."""

from base64 import b64decode

from bot.basics.vocabulary import Visibility
from bot.cli.scan.repositories import _parse_repository
from bot.dashboard.review.diffs import describe_file
from bot.features.pulls.merging.remote.branch_rules import list_merge_methods
from bot.github import reader
from bot.github.files import changed_lines, comparison, contents, git_objects, tree
from bot.runner_api.preflight.rights import check_token_scopes
from tests.conformance.answers.harness import ITEM


async def check_account(recording):
    row = recording.body
    user = reader.read_user(recording.answer)
    assert (user.id, user.login, user.bot) == (row["id"], row["login"], row["type"] == "Bot")


async def check_token_account(recording):
    await check_account(recording)
    missing = {"repo", "workflow"} - {*recording.answer.headers["x-oauth-scopes"].split(", ")}
    assert len(await check_token_scopes(recording.send)) == len(missing)


def _compare_scanned_repository(row):
    found = _parse_repository(row)
    assert (found.snapshot.id, found.snapshot.name.name) == (row["id"], row["name"])
    assert (found.snapshot.visibility is Visibility.PUBLIC) != row["private"]
    assert found.read_only != row.get("permissions", {}).get("push", True)


async def check_repository(recording):
    row = recording.body
    _compare_scanned_repository(row)
    assert reader.read_repository(recording.answer) == _parse_repository(row).snapshot
    remote = await recording.build_runner_client().fetch_repository(ITEM.repo)
    assert remote.clone_url == row["clone_url"]
    methods = list_merge_methods(await recording.build_merge_client().fetch_merge_settings(), [])
    assert ("merge" in methods) == row.get("allow_merge_commit", True)
    assert ("squash" in methods) == row.get("allow_squash_merge", True)


async def check_repositories(recording):
    for row in recording.body:
        _compare_scanned_repository(row)


async def check_permission(recording):
    row = recording.body
    permission = reader.read_permission(recording.answer, row["user"]["id"])
    assert permission.name.lower() == (row.get("role_name") or row["permission"])


async def check_collaborators(recording):
    roles = reader.read_collaborators(recording.answer)
    names = {user: role and role.name.lower() for user, role in roles.items()}
    assert names == {row["id"]: row.get("role_name") for row in recording.body}


async def check_branch(recording):
    tip = await recording.build_merge_client().fetch_branch_tip("main")
    assert tip == recording.body.get("commit", {}).get("sha", "")
    assert await recording.build_merge_client().is_protected("main") == recording.body["protected"]
    required = recording.body["protection"]["required_status_checks"]["contexts"]
    assert [*await recording.build_merge_client().fetch_required_checks("main")] == required


async def check_protection(recording):
    row = recording.body
    rules = await recording.build_merge_client().fetch_rules("main")
    types = {rule.type for rule in rules}
    assert ("pull_request" in types) == ("required_pull_request_reviews" in row)
    for switch in ("required_linear_history", "required_signatures", "lock_branch"):
        assert (switch in types) == row.get(switch, {}).get("enabled", False)


async def check_rules(recording):
    rules = await recording.build_merge_client().fetch_rules("main")
    assert [rule.type for rule in rules] == [row["type"] for row in recording.body]


async def check_commits(recording):
    if not recording.body:
        assert tree.read_newest_commit(recording.answer) is None
        return
    newest = recording.body[0]
    assert tree.read_newest_commit(recording.answer) == newest["sha"]
    assert git_objects.read_first_commit(recording.answer).sha == newest["sha"]
    parents = await recording.build_merge_client().fetch_parents(newest["sha"])
    assert parents == [parent["sha"] for parent in newest["parents"]]


async def check_comparison(recording):
    row = recording.body
    compared = comparison.read_comparison(recording.answer)
    for shown, file in zip(map(describe_file, compared.files), row.get("files", ()), strict=True):
        if file.get("patch") and shown.omitted != "cut":
            kinds = [line.kind for line in shown.lines]
            assert kinds.count("added") == file["additions"]
            assert kinds.count("removed") == file["deletions"]
    change = changed_lines.count_changed_lines(compared.files)
    assert changed_lines.collect_paths(change) == {file.filename for file in compared.files}
    merge_base = await recording.build_merge_client().fetch_merge_base("work", "main")
    assert merge_base == row["merge_base_commit"]["sha"]
    assert comparison.read_containment(recording.answer) == (row["ahead_by"] == 0)


async def check_contents(recording):
    row = recording.body
    is_file = isinstance(row, dict) and row["type"] == "file"
    expected = b64decode(row["content"]) if is_file else None
    assert contents.read_contents(recording.answer) == expected


async def check_tree(recording):
    rows = recording.body["tree"]
    sizes = {row["path"]: row["size"] for row in rows if row["mode"].startswith("100")}
    assert tree.read_tree(recording.answer).sizes == sizes
    entries = git_objects.read_tree_entries(recording.answer)
    assert {entry.path: entry.size for entry in entries if entry.is_regular_file} == sizes
