"""Tests ``ecosystem.yml`` as editors save it and people type it. It gives the same policy, or is rejected
with the reason.
"""

from copy import replace
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.checkup.policy import check_policy
from bot.cli.main import main
from bot.config.policy import find_policy_warnings, read_policy, refuse_emptied_policy
from bot.state.model import State
from tests.cli.living import build_bot_environment
from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, TextEncoder

WHOLE = """\
# Tout ce qui fait partie du système
owners: [gerivdb, octo]
repositories:
  gerivdb/WAZAA: [wz]
  gerivdb/FLUENCE:
master_issues: [gerivdb/WAZAA#29]
relation_words: {dépend de: depends-on}
trust: [[gerivdb/WAZAA, gerivdb/FLUENCE]]
blocked_label: bloqué
language: fr
adopted: [gerivdb]
"""
TYPED = {
    "typographic quotes": ("[gerivdb, octo]", "[“gerivdb”, ‘octo’]"),
    "spaces in quotes": ("[gerivdb, octo]", "['gerivdb ', ' octo']"),
    "one name in a row": ("[gerivdb, octo]", "\n- gerivdb\n- octo"),
    "a space before the number": ("[gerivdb/WAZAA#29]", "['gerivdb/WAZAA #29']"),
    "an empty mapping": ("FLUENCE:\n", "FLUENCE: {}\n"),
    "no short names": ("FLUENCE:\n", "FLUENCE: no\n"),
    "another letter case": ("language: fr", "language: FR"),
    "a key with nothing behind it": ("adopted: [gerivdb]", "adopted: [gerivdb]\n"),
}
"""Pairs of a part of the policy and another spelling that people use with the same meaning."""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "ecosystem.yml"


@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_policy_file_is_read_the_same_across_encodings_and_line_endings(file: Path, save: TextEncoder) -> None:
    file.write_text(WHOLE, "utf-8")
    wanted = read_policy(file)

    file.write_bytes(save(WHOLE))

    assert read_policy(file) == wanted


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_policy_file_with_unsupported_or_damaged_encoding_is_rejected(
    file: Path, save: TextEncoder, cause: str
) -> None:
    file.write_bytes(save(WHOLE))

    with pytest.raises(Misconfigured, match=cause) as refused:
        read_policy(file)

    assert str(refused.value).startswith(f"ECOS_ECOSYSTEM: {file}: ")


@pytest.mark.parametrize(("clean", "typed"), TYPED.values(), ids=TYPED)
def test_unambiguous_typing_variations_give_the_same_policy(file: Path, clean: str, typed: str) -> None:
    file.write_text(WHOLE, "utf-8")
    wanted = read_policy(file)
    assert clean in WHOLE

    file.write_text(WHOLE.replace(clean, typed), "utf-8")

    assert read_policy(file) == wanted


def test_names_in_the_policy_are_not_coerced_to_yaml_numbers_booleans_or_dates(file: Path) -> None:
    file.write_text(
        "owners: [007, no, 2026-11-29, 1e3, 12:30]\nblocked_label: 404\n"
        "repositories: {o/on: [yes]}\nrelation_words: {no: {relation: uses, inverse: yes}}"
    )
    read = read_policy(file)

    assert read.owners == ("007", "no", "2026-11-29", "1e3", "12:30")
    assert read.blocked_label == "404"
    assert [row.alias for row in read.aliases] == ["on", "yes"]
    assert [(row.words, row.inverse) for row in read.words] == [("no", True)]


def test_repository_names_in_the_policy_are_case_insensitive(file: Path) -> None:
    file.write_text("repositories: {gerivdb/WAZAA: [wz], Gerivdb/wazaa: [wz]}")

    assert {row.repo.casefold() for row in read_policy(file).aliases} == {read_policy(file).aliases[0].repo.casefold()}


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("trust: [a/b, a/c]", "line 1: trust: 'a/b' is not a group: trust is a list of groups"),
        ("owners: gerivdb", "line 1: owners: must be a list, such as [acme]"),
        ("owners:\n- a\n-", "line 3: owners: an empty row is not a name: remove it"),
        ("owners: [a]\n\tlanguage: fr", "line 2: there is a tab where YAML needs spaces"),
        ("owners:\u00a0[a]\nlanguage: fr", "line 1: there is a no-break space"),
        ("```yaml\nowners: [a]\n```", "line 1: ` begins a value: quote the value, or remove"),
        ("owners: [a]\nlanguage: 'fr\n", "while scanning a quoted scalar from line 2"),
        ("owners: [a\a]", "line 1: the character U+0007 may not be in YAML: remove it"),
        ("owners: [a]\n---\nowners: [b]", "line 2: but found another document"),
        ("just words", "line 1: must be a mapping of names, such as owners: [acme]"),
    ],
)
def test_malformed_policy_error_gives_line_and_reason(file: Path, text: str, told: str) -> None:
    file.write_text(text, "utf-8")

    with pytest.raises(Misconfigured) as refused:
        read_policy(file)

    assert told in str(refused.value)


@pytest.mark.parametrize(
    "master_issues", ["\n- o/r#1\n- o/r #3", "\n- o/r#1\n- #3", " [o/r#1, # the plan\n o/r#2,\n o/r #3]"]
)
def test_issue_number_parsed_as_a_yaml_comment_gets_an_explanatory_error(file: Path, master_issues: str) -> None:
    file.write_text(f"master_issues:{master_issues}")

    with pytest.raises(Misconfigured, match="#3 is not read: quote the whole name") as told:
        read_policy(file)

    assert "line 3: " in str(told.value)


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("", "it lists no `owners`"),
        ("# owners: [gerivdb]\n", "it lists no `owners`"),
        ("owners:\n", "it lists no `owners`"),
        ("owners: [octo]\nmaster_issues: [a/b#1]", "master issue a/b#1 belongs to none of its own"),
    ],
)
def test_policy_without_owners_or_with_a_foreign_master_issue_loads_with_a_warning(
    file: Path, text: str, told: str
) -> None:
    file.write_text(text)

    (doubt,) = find_policy_warnings(read_policy(file))

    assert doubt.startswith(told)


def test_serve_and_doctor_warn_about_a_policy_without_owners(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_text("# owners: [gerivdb]\n")
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")

    main(["serve"], given | {"ECOS_ECOSYSTEM": str(file), "ECOS_HOST": "nowhere.invalid"})
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    found = [str(finding) for finding in check_policy(state, "", running=False)]

    assert "it lists no `owners`" in capsys.readouterr().err
    assert found[-1].startswith("warn   ecosystem.yml: it lists no `owners`")


def test_owners_are_compared_without_letter_case(file: Path) -> None:
    file.write_text("owners: [GeriVDB]\nmaster_issues: [gerivdb/WAZAA#29]")

    assert list(find_policy_warnings(read_policy(file))) == []


def test_doctor_lists_settings_removed_from_the_policy_file_before_the_restart(file: Path) -> None:
    file.write_text("owners: [a]\nmaster_issues: [a/b#1, a/b#2]\nadopted: [a]\nblocked_label: wait\n")
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    file.write_text("owners: [a]\nmaster_issues: [a/b#2]\n")
    found = "\n".join(map(str, check_policy(state, str(file), running=True)))

    assert "this file is not in force yet" in found
    assert "`master_issues` lacks a/b#1 now: ecos deletes the roll-ups there" in found
    assert "`adopted` lacks a now" in found
    assert "`blocked_label` was 'wait'" in found


def test_replacing_the_active_policy_with_an_empty_file_is_rejected(file: Path) -> None:
    file.write_text("owners: [a]\n")
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    file.write_text("")

    assert "wrong  ecosystem.yml: ecos will not start with this file" in str(
        [str(finding) for finding in check_policy(state, str(file), running=True)]
    )
    with pytest.raises(Misconfigured, match="the file is empty now"):
        refuse_emptied_policy(state.policy, read_policy(file))
