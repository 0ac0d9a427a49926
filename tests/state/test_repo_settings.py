"""The closest file decides, lists add up, and no owner decides about the repositories of another one."""

import pytest

from bot.config.document import parse_document
from bot.config.policy import compute_policy_hash, parse_policy
from bot.config.repository_file import parse_config_file
from bot.orchestrator.inputs.name_lookup import build_name_resolver
from bot.record.fact import InstallationObserved, RepositoryObserved, RepositoryRemoved
from bot.record.inbound import RepositorySnapshot
from bot.record.payload import FilesRead, PolicyAdopted
from bot.record.policy import ConfigFile, FileKind, FilePlace
from bot.state.repo_settings import (
    find_master_issues,
    get_blocked_label,
    get_check_level,
    resolve_settings,
)
from bot.vocabulary import (
    CheckLevel,
    InstallationId,
    IssueId,
    Language,
    RepoId,
    RepoName,
    UserId,
    Visibility,
)
from tests.state.logs import Writer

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
def log() -> Writer:
    log = Writer()
    policy = parse_policy(parse_document(SERVER, "ecosystem.yml"))
    log.write(PolicyAdopted(compute_policy_hash(policy), policy), "policy")
    log.find(InstallationObserved(InstallationId(5), UserId(7), "geri"))
    log.find(*(RepositoryObserved(one, InstallationId(5)) for one in (HOME, WAZAA, FLUENCE, SHOP)))
    return log


def keep(log: Writer, home: RepositorySnapshot, kind: FileKind, text: str) -> None:
    read = parse_config_file(text.encode(), kind, home.name)
    assert not read.mistakes
    log.write(FilesRead(((FilePlace(home.id, kind), ConfigFile(read.settings)),)), "files")


def meant(log: Writer, alias: str, where: RepositorySnapshot) -> str | None:
    found = build_name_resolver(where, log.state).resolve_name(alias)
    return None if found is None else found.name


def test_without_files_the_policy_of_the_server_applies(log: Writer) -> None:
    assert get_check_level(log.state, WAZAA.id) is CheckLevel.GATE
    assert get_check_level(log.state, SHOP.id) is CheckLevel.ADVISE
    assert get_check_level(log.state, RepoId(404)) is CheckLevel.OBSERVE
    assert get_blocked_label(log.state, WAZAA.id) == "blocked"


def test_the_closest_file_decides(log: Writer) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER + "checks: gate")
    keep(log, FLUENCE, FileKind.REPOSITORY, OWN)

    assert get_check_level(log.state, FLUENCE.id) is CheckLevel.OBSERVE
    assert get_check_level(log.state, HOME.id) is CheckLevel.GATE
    assert [get_blocked_label(log.state, one.id) for one in (WAZAA, FLUENCE)] == [
        "blocked",
        "waits",
    ]
    assert resolve_settings(log.state, FLUENCE).language is Language.FRENCH


def test_master_issues_of_all_files_count(log: Writer) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    keep(log, FLUENCE, FileKind.REPOSITORY, OWN)

    assert find_master_issues(log.state) == {
        IssueId(WAZAA.id, 29),
        IssueId(FLUENCE.id, 20),
        IssueId(FLUENCE.id, 7),
    }


def test_a_short_name_means_what_the_server_says_then_the_owner(log: Writer) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    keep(log, FLUENCE, FileKind.REPOSITORY, "repositories: {FLUENCE: [wz, f]}")

    assert [meant(log, name, FLUENCE) for name in ("flu", "wz", "f")] == [
        "FLUENCE",
        "WAZAA",
        "FLUENCE",
    ]
    assert meant(log, "thing", WAZAA) is None, "its owner is not of the ecosystem"


def test_a_file_changes_nothing_for_other_owners(log: Writer) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER + "checks: gate\nblocked_label: waits")
    there = resolve_settings(log.state, SHOP)

    assert get_check_level(log.state, SHOP.id) is CheckLevel.ADVISE
    assert (there.language, there.blocked_label, there.words) == (Language.ENGLISH, "blocked", ())
    assert meant(log, "wz", SHOP) is None


def test_a_level_follows_its_repository_to_another_name(log: Writer) -> None:
    renamed = RepositorySnapshot(
        WAZAA.id, RepoName("geri", "WAZAA-2"), WAZAA.owner, Visibility.PUBLIC
    )
    log.find(RepositoryObserved(renamed, InstallationId(5)))

    assert get_check_level(log.state, WAZAA.id) is CheckLevel.GATE


def test_a_file_ends_with_the_access_to_it(log: Writer) -> None:
    keep(log, HOME, FileKind.OWNER, OWNER)
    log.find(RepositoryObserved(HOME, None))
    assert resolve_settings(log.state, WAZAA).language is Language.ENGLISH

    log.find(RepositoryRemoved(HOME.id))
    assert not log.state.files
