"""Tests the keys ``base_branches``, ``merge_method`` and ``delete_branches``, which only the operator may set."""

import subprocess

import pytest

from bot.basics.branch_names import is_usable_branch_name
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.config.document import parse_document
from bot.config.file_keys import ConfigFileReader
from bot.config.policy import find_policy_warnings, parse_policy
from bot.record.policy import BaseBranch, FileKind, MergeMethod, MergeMethods, Policy
from bot.replica.loosened_guards import describe_loosened_guards

API = RepoName("acme", "api")


def read(text: str) -> Policy:
    return parse_policy(parse_document(text, "ecosystem.yml"))


@pytest.mark.parametrize("branch", ["develop", "release/1.x", "1.10", "no", "intégration"])
def test_base_branch_is_read_as_it_is_written(branch: str) -> None:
    assert read(f"base_branches: {{acme/api: {branch}}}").base_branches == (BaseBranch(API, branch),)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", MergeMethods()),
        ("merge_method: Squash", MergeMethods(MergeMethod.SQUASH)),
        ("merge_method: {acme/api: rebase}", MergeMethods(None, ((API, MergeMethod.REBASE),))),
        (
            "merge_method: {default: squash, acme/api: merge}",
            MergeMethods(MergeMethod.SQUASH, ((API, MergeMethod.MERGE),)),
        ),
    ],
)
def test_merge_method_is_for_all_repositories_or_for_single_ones(text: str, expected: MergeMethods) -> None:
    assert read(text).merge_methods == expected


def test_branches_are_deleted_only_if_the_policy_says_so() -> None:
    assert (read("merge: true").delete_branches, read("delete_branches: true").delete_branches) == (False, True)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("base_branches: develop", "must be a mapping of names, such as {acme/api: develop}"),
        ("base_branches: {api: develop}", "'api' is not owner/name"),
        ("base_branches: {acme/*: develop}", "name each repository"),
        ("base_branches: {acme/api: a, Acme/API: b}", "Acme/API is given twice"),
        ("base_branches: {acme/api: }", "an empty row is not a name"),
        ("base_branches: {acme/api: [a, b]}", "is not a name"),
        ("base_branches: {acme/api: my branch}", "'my branch' is no name of a branch"),
        ("base_branches: {acme/api: --force}", "is no name of a branch"),
        ("base_branches: {acme/api: refs/heads/develop}", "write it as GitHub lists it"),
        ("base_branches: {acme/api: ecos/plan-1}", "runners push to the branches under ecos/"),
        ("merge_method: fast-forward", "must be one of merge, squash, rebase"),
        ("merge_method: [squash]", "must be one of merge, squash, rebase"),
        ("merge_method: {acme/api: true}", "acme/api: must be one of merge, squash, rebase"),
        ("delete_branches: all", "must be one of true"),
    ],
)
def test_wrong_value_is_refused_with_its_line(text: str, problem: str) -> None:
    with pytest.raises(Misconfigured, match="line 1: ") as refusal:
        read(text)

    assert problem in str(refusal.value)


@pytest.mark.parametrize("kind", [FileKind.OWNER, FileKind.REPOSITORY])
@pytest.mark.parametrize("text", ["base_branches: {acme/api: a}", "merge_method: squash", "delete_branches: true"])
def test_file_on_github_cannot_set_the_key(kind: FileKind, text: str) -> None:
    (mistake,) = ConfigFileReader(parse_document(text, "ecos.yml"), kind, API).mistakes

    assert mistake.cause == "server-only"


def test_base_in_a_repository_of_another_owner_gets_a_warning() -> None:
    (warning,) = find_policy_warnings(read("owners: [acme]\nbase_branches: {acne/api: develop}"))

    assert warning.startswith("acne/api of `base_branches` belongs to none of its owners")


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("", "delete_branches: true", "`delete_branches` is on now"),
        ("", "base_branches: {acme/api: a}", "new work in acme/api now starts from `a`"),
        ("base_branches: {acme/api: a}", "base_branches: {acme/api: b}", "new work in acme/api now starts from `b`"),
        ("base_branches: {acme/api: a}", "", "new work in acme/api now starts from its default branch"),
    ],
)
def test_running_bot_announces_the_change(before: str, after: str, expected: str) -> None:
    (warning,) = describe_loosened_guards(read(before), read(after))

    assert warning.startswith(expected)
    assert not [*describe_loosened_guards(read(after), read(after))]


@pytest.mark.slow
def test_branch_names_are_judged_as_git_judges_them() -> None:
    names = "a a/b a.b é a@b a#b a{b -a a- /a a/ a//b .a a/.b a. a..b a.lock a.lock/b a@{b HEAD a~ a^ a: a? a* a[ a\\b"
    for name in (*names.split(), "a b", "a\tb", ""):
        verdict = subprocess.run(("git", "check-ref-format", "--branch", name), capture_output=True, check=False)
        assert is_usable_branch_name(name) == (verdict.returncode == 0), name
