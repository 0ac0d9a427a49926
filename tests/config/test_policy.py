"""Tests that ``ecosystem.yml`` is parsed into the policy, and that invalid content is rejected with its line
and a fix.
"""

from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import CheckLevel, IssueRef, RepoName
from bot.config.policy import read_policy

WHOLE = """
owners: [gerivdb]
repositories:
  gerivdb/WAZAA: [wz]
  gerivdb/FLUENCE:
master_issues: ["gerivdb/WAZAA#29"]
relation_words: {leans on: depends-on}
trust: [[gerivdb/WAZAA, gerivdb/FLUENCE]]
language: fr
adopted: [GeriVDB]
"""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "ecosystem.yml"


def test_complete_policy_file_is_parsed(file: Path) -> None:
    file.write_text(WHOLE)
    read = read_policy(file)

    assert read.owners == ("gerivdb",)
    assert [row.alias for row in read.aliases] == ["WAZAA", "wz", "FLUENCE"]
    assert read.masters == (IssueRef(RepoName("gerivdb", "WAZAA"), 29),)
    assert read.adopted == ("GeriVDB",), "names are compared without case"


def test_repository_alias_may_contain_dots_underscores_hyphens_and_digits(file: Path) -> None:
    file.write_text("repositories: {o/r: [a.b, a_b, a-b, '2', R2]}")

    assert [row.alias for row in read_policy(file).aliases] == ["r", "a.b", "a_b", "a-b", "2", "R2"]


def test_blocked_label_may_be_named_no_if_quoted(file: Path) -> None:
    file.write_text('blocked_label: "no"')

    assert read_policy(file).blocked_label == "no"


def test_adopted_key_accepts_any_account_when_no_owners_are_listed(file: Path) -> None:
    file.write_text("adopted: [octo]")

    assert read_policy(file).adopted == ("octo",)


@pytest.mark.parametrize(
    ("text", "wazaa", "others"),
    [
        ("checks: gate", "gate", "gate"),
        ('checks: "Gate"', "gate", "gate"),
        ("checks:", None, None),
        ("checks: {default: advise, gerivdb/WAZAA: gate}", "gate", "advise"),
        ("checks:\n  'Gerivdb/wazaa': 'gate'", "gate", None),
    ],
)
def test_check_level_can_be_set_globally_or_per_repository(
    file: Path, text: str, wazaa: str | None, others: str | None
) -> None:
    file.write_text(text)
    levels = read_policy(file).checks
    named = {repo.casefold(): level for repo, level in levels.named}

    assert levels.default == (others and CheckLevel(others))
    assert named.get(RepoName("gerivdb", "wazaa"), levels.default) == (wazaa and CheckLevel(wazaa))


@pytest.mark.parametrize(
    ("text", "told"),
    [
        (f"master_issues: ['o/r#{'9' * 5_000}']", "is not owner/name#number"),
        ("owners: [a]\nlanguage: fr\nowners: [b]", "line 3: owners is given twice: keep one"),
        ("owners: [a]\n“owners”: [b]", "line 2: owners is given twice: keep one"),
        ("repositories:\n  o/r: [a]\n  o/r: [b]", "line 3: o/r is given twice: keep one"),
        ("owners: [a]\nadopted: [zzz]", "adopted: 'zzz' is not among the owners: list it there"),
        ("repositories: {o/r: [Café noir]}", "o/r: 'Café noir' is not read in commands"),
        ("repositories: {o/r: [my repo]}", "such as 'my-repo'"),
        ("repositories: {o/my repo: []}", "such as 'my-repo'"),
        ("repositories: {o/r: [a/b]}", "'a/b' is not read in commands and plain texts"),
        (f"repositories: {{o/r: [{'x' * 5_000}]}}", "at most 100"),
        ("[" * 9_000, "nested too deep"),
        ("- " * 2_000 + "a*", "nested too deep"),
        ('owners:\n  - "a\n    \\U00110000"', "line 3: an escape such as"),
        ("owners: [", "is not valid YAML"),
        pytest.param(f"%YAML {'1' * 5_000}.1\n---\nowners: [a]", "line 1: the version after %YAML", id="version"),
        ("blocked_label: no", "blocked_label: no may mean no label, or one of this name"),
        ("blocked_label: false", "remove the line, or quote the name"),
        (
            "relation_words: {enables: {relation: depends-on, invers: true}}",
            "relation_words: enables: invers: unknown key 'invers'; known are relation, inverse",
        ),
        ("checks: off", "line 1: checks: must be one of observe, advise, gate"),
        ("checks: {o/r: block}", "checks: o/r: must be one of observe, advise, gate"),
        ("checks: {WAZAA: gate}", "'WAZAA' is not owner/name"),
        ("owner: [a]", "unknown key 'owner'; known are owners"),
    ],
)
def test_invalid_policy_is_rejected_with_file_name_and_reason(file: Path, text: str, told: str) -> None:
    file.write_text(text)

    with pytest.raises(Misconfigured) as refused:
        read_policy(file)

    assert str(refused.value).startswith("ECOS_ECOSYSTEM: ")
    assert str(file) in str(refused.value)
    assert told in str(refused.value)
    assert len(str(refused.value)) < 400 + len(str(file))
