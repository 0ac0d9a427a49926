"""Tests of how the server's policy, an owner's settings file and a repository's settings file are combined.

The most specific file wins, lists are merged, and an owner's file does not affect the repositories of other
owners.
"""

import pytest

from bot.basics.vocabulary import CheckLevel, InstallationId, IssueId, Language, RepoId, RepoName, UserId, Visibility
from bot.config.document import parse_document
from bot.config.policy import compute_policy_hash, parse_policy
from bot.config.repository_file import parse_config_file
from bot.orchestrator.inputs.name_lookup import build_name_resolver
from bot.record.fact import InstallationObserved, RepositoryObserved, RepositoryRemoved
from bot.record.inbound import RepositorySnapshot
from bot.record.payload import ConfigFilesRead, PolicyAdopted
from bot.record.policy import ConfigFile, ConfigFileLocation, FileKind
from bot.state.base_branches import find_configured_base
from bot.state.repo_settings import (
    find_chosen_merge_method,
    find_master_issues,
    get_blocked_label,
    get_check_level,
    resolve_settings,
)
from tests.state.logs import LogBuilder

HOME, WAZAA, FLUENCE, SHOP = (
    RepositorySnapshot(RepoId(number), RepoName(owner, name), UserId(number), Visibility.PUBLIC)
    for number, (owner, name) in enumerate(
        [("geri", ".github"), ("geri", "WAZAA"), ("geri", "FLUENCE"), ("partner", "Shop")], start=1
    )
)
SERVER = """
owners: [geri, partner]
repositories: {geri/FLUENCE: [flu]}
master_issues: [geri/WAZAA#29]
blocked_label: blocked
checks: {default: advise, geri/WAZAA: gate}
"""
OWNER = """
repositories: {WAZAA: [flu, wz], stranger/Thing: [thing]}
master_issues: [FLUENCE#20]
relation_words: {leans on: depends-on}
language: fr
"""
OWN = """
master_issues: ["#7"]
blocked_label: waits
checks: observe
"""


@pytest.fixture
def log() -> LogBuilder:
    log = LogBuilder()
    policy = parse_policy(parse_document(SERVER, "ecosystem.yml"))
    log.write(PolicyAdopted(compute_policy_hash(policy), policy), "policy")
    log.record_decision(InstallationObserved(InstallationId(5), UserId(7), "geri"))
    log.record_decision(
        *(RepositoryObserved(repository, InstallationId(5)) for repository in (HOME, WAZAA, FLUENCE, SHOP))
    )
    return log


def keep(log: LogBuilder, home: RepositorySnapshot, kind: FileKind, text: str) -> None:
    read = parse_config_file(text.encode(), kind, home.name)
    assert not read.mistakes
    log.write(ConfigFilesRead(((ConfigFileLocation(home.id, kind), ConfigFile(read.settings)),)), "files")


def meant(log: LogBuilder, alias: str, where: RepositorySnapshot) -> str | None:
    found = build_name_resolver(where, log.state).resolve_name(alias)
    return None if found is None else found.name


def test_server_policy_applies_without_settings_files(log: LogBuilder) -> None:
    assert get_check_level(log.state, WAZAA.id) is CheckLevel.GATE
    assert get_check_level(log.state, SHOP.id) is CheckLevel.ADVISE
    assert get_check_level(log.state, RepoId(404)) is CheckLevel.OBSERVE
    assert get_blocked_label(log.state, WAZAA.id) == "blocked"


def test_repository_settings_override_owner_settings_which_override_server_policy(log: LogBuilder) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER + "checks: gate")
    keep(log, FLUENCE, FileKind.REPOSITORY, OWN)

    assert get_check_level(log.state, FLUENCE.id) is CheckLevel.OBSERVE
    assert get_check_level(log.state, HOME.id) is CheckLevel.GATE
    assert [get_blocked_label(log.state, repository.id) for repository in (WAZAA, FLUENCE)] == ["blocked", "waits"]
    assert resolve_settings(log.state, FLUENCE).language is Language.FRENCH


def test_master_issues_from_all_settings_files_are_combined(log: LogBuilder) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    keep(log, FLUENCE, FileKind.REPOSITORY, OWN)

    assert find_master_issues(log.state) == {IssueId(WAZAA.id, 29), IssueId(FLUENCE.id, 20), IssueId(FLUENCE.id, 7)}


def test_master_issues_are_found_again_only_after_a_change_that_concerns_them(log: LogBuilder) -> None:
    masters = find_master_issues(log.state)
    log.record_decision(InstallationObserved(InstallationId(6), UserId(8), "partner"))
    assert find_master_issues(log.state) is masters

    keep(log, HOME, FileKind.OWNER, OWNER)
    assert find_master_issues(log.state) == {*masters, IssueId(FLUENCE.id, 20)}
    log.record_decision(RepositoryObserved(HOME, None))
    assert find_master_issues(log.state) == masters


def test_repository_alias_resolves_by_server_then_owner_then_repository_settings(log: LogBuilder) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    keep(log, FLUENCE, FileKind.REPOSITORY, "repositories: {FLUENCE: [wz, f]}")

    assert [meant(log, name, FLUENCE) for name in ("flu", "wz", "f")] == ["FLUENCE", "WAZAA", "FLUENCE"]
    assert meant(log, "thing", WAZAA) is None, "its owner is not of the ecosystem"


def test_owner_settings_file_does_not_affect_other_owners(log: LogBuilder) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER + "checks: gate\nblocked_label: waits")
    there = resolve_settings(log.state, SHOP)

    assert get_check_level(log.state, SHOP.id) is CheckLevel.ADVISE
    assert (there.language, there.blocked_label, there.words) == (Language.ENGLISH, "blocked", ())
    assert meant(log, "wz", SHOP) is None


def test_check_level_survives_repository_rename(log: LogBuilder) -> None:
    renamed = RepositorySnapshot(WAZAA.id, RepoName("geri", "WAZAA-2"), WAZAA.owner, Visibility.PUBLIC)
    log.record_decision(RepositoryObserved(renamed, InstallationId(5)))

    assert get_check_level(log.state, WAZAA.id) is CheckLevel.GATE


def test_base_and_merge_method_survive_repository_rename(log: LogBuilder) -> None:
    keys = "base_branches: {geri/wazaa: develop}\nmerge_method: {default: squash, geri/WAZAA: rebase}"
    policy = parse_policy(parse_document(SERVER + keys, "ecosystem.yml"))
    log.write(PolicyAdopted(compute_policy_hash(policy), policy), "policy with bases")
    renamed = RepositorySnapshot(WAZAA.id, RepoName("geri", "WAZAA-2"), WAZAA.owner, Visibility.PUBLIC)
    log.record_decision(RepositoryObserved(renamed, InstallationId(5)))

    assert [find_configured_base(log.state, repo.id) for repo in (WAZAA, SHOP)] == ["develop", None]
    assert [find_chosen_merge_method(log.state, repo.id) for repo in (WAZAA, SHOP)] == ["rebase", "squash"]


def test_settings_file_stops_applying_when_app_loses_access_to_its_repository(log: LogBuilder) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    log.record_decision(RepositoryObserved(HOME, None))
    assert resolve_settings(log.state, WAZAA).language is Language.ENGLISH

    log.record_decision(RepositoryRemoved(HOME.id))
    assert not log.state.config_files
