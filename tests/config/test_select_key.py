"""Tests the key ``select`` of ``ecosystem.yml``, which chooses the repositories to serve."""

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.config.document import parse_document
from bot.config.policy import compute_policy_hash, find_policy_warnings, parse_policy
from bot.record.policy import Policy, RepositoryCandidate, is_selected

REPOSITORIES = (
    RepositoryCandidate(RepoName("acme", "API-core"), topics=("backend",)),
    RepositoryCandidate(RepoName("acme", "api-old"), archived=True),
    RepositoryCandidate(RepoName("acme", "linux"), fork=True, topics=("backend",)),
    RepositoryCandidate(RepoName("acme", "web")),
    RepositoryCandidate(RepoName("other", "api-docs")),
)


def read(text: str) -> Policy:
    return parse_policy(parse_document(f"owners: [acme, other]\n{text}", "ecosystem.yml"))


@pytest.mark.parametrize(
    ("select", "names"),
    [
        ("", "API-core api-old linux web api-docs"),
        ("{}", "API-core web api-docs"),
        ("{forks: yes, archived: true}", "API-core api-old linux web api-docs"),
        ("{names: [Api-*]}", "API-core api-docs"),
        ("{names: [ACME/api-*]}", "API-core"),
        ("{names: [linux, api-old]}", "api-old linux"),
        ("{topics: [Backend]}", "API-core"),
        ("{topics: [backend], names: ['w?b'], forks: true}", "API-core linux web"),
        ("{exclude: ['other/*', web], names: [web, '*']}", "API-core"),
    ],
)
def test_select_filters_repositories_by_name_topic_fork_and_archive_status(select: str, names: str) -> None:
    selection = read(f"select: {select}").selection

    assert [r.name.name for r in REPOSITORIES if is_selected(selection, r)] == names.split()


@pytest.mark.parametrize(
    ("select", "words"),
    [
        ("[api]", "must be a mapping"),
        ("false", "must be a mapping"),
        ("{name: [api]}", "unknown key 'name'; known are names"),
        ("{names: api}", "must be a list"),
        ("{names: ['^api.*$']}", "is no pattern"),
        ("{names: [a/b/c]}", "is no pattern"),
        ("{exclude: [*-old]}", "if this is a pattern, quote it"),
        ("{names: [*]}", "if this is a pattern, quote it"),
        ("{topics: [two words]}", "is no topic"),
        ("{forks: maybe}", "must be one of true"),
    ],
)
def test_invalid_select_value_is_reported_with_its_line_number(select: str, words: str) -> None:
    with pytest.raises(Misconfigured, match=f"line 2.*{words}"):
        read(f"select: {select}")


def test_policy_without_select_key_keeps_its_previous_hash() -> None:
    assert compute_policy_hash(read("")) == "85c5d0f413e275ec56900c44c02c665c578838e872b2f50841cc3e2c60b63044"
    assert compute_policy_hash(read("select: {}")) != compute_policy_hash(read(""))


def test_master_issue_in_a_repository_excluded_by_select_gets_a_warning() -> None:
    masters = "master_issues: [acme/web#1]\n"

    assert "leaves out" in next(find_policy_warnings(read(f"{masters}select: {{names: [api]}}")))
    assert not [*find_policy_warnings(read(f"{masters}select: {{names: [api], topics: [backend]}}"))]
