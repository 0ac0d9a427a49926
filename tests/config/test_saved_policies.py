"""``ecosystem.yml`` as editors save it and people type it: read as the same policy, or refused with the cause."""

from dataclasses import replace
from pathlib import Path

import pytest

from bot.cli.checkup.policy import check_policy
from bot.cli.main import main
from bot.config.policy import find_policy_warnings, read_policy, refuse_emptied_policy
from bot.errors import Misconfigured
from bot.state.model import State
from tests.cli.living import environment
from tests.config.variants import REFUSED, SAME, Save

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
"""What people write instead of a part of the policy, and mean the same."""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "ecosystem.yml"


@pytest.mark.parametrize("save", SAME.values(), ids=SAME)
def test_a_policy_is_the_same_however_it_was_saved(file: Path, save: Save) -> None:
    file.write_text(WHOLE, "utf-8")
    wanted = read_policy(file)

    file.write_bytes(save(WHOLE))

    assert read_policy(file) == wanted


@pytest.mark.parametrize(("save", "cause"), REFUSED.values(), ids=REFUSED)
def test_a_file_that_would_be_a_guess_is_refused(file: Path, save: Save, cause: str) -> None:
    file.write_bytes(save(WHOLE))

    with pytest.raises(Misconfigured, match=cause) as refused:
        read_policy(file)

    assert str(refused.value).startswith(f"ECOS_ECOSYSTEM: {file}: ")


@pytest.mark.parametrize(("clean", "typed"), TYPED.values(), ids=TYPED)
def test_what_can_only_mean_one_thing_is_read(file: Path, clean: str, typed: str) -> None:
    file.write_text(WHOLE, "utf-8")
    wanted = read_policy(file)
    assert clean in WHOLE

    file.write_text(WHOLE.replace(clean, typed), "utf-8")

    assert read_policy(file) == wanted


def test_a_name_is_what_was_written_and_not_what_yaml_makes_of_it(file: Path) -> None:
    file.write_text(
        "owners: [007, no, 2026-11-29, 1e3, 12:30]\nblocked_label: 404\n"
        "repositories: {o/on: [yes]}\nrelation_words: {no: {relation: uses, inverse: yes}}"
    )
    read = read_policy(file)

    assert read.owners == ("007", "no", "2026-11-29", "1e3", "12:30")
    assert read.blocked_label == "404"
    assert [row.alias for row in read.aliases] == ["on", "yes"]
    assert [(row.words, row.inverse) for row in read.words] == [("no", True)]


def test_a_repository_has_one_name_in_any_letter_case(file: Path) -> None:
    file.write_text("repositories: {gerivdb/WAZAA: [wz], Gerivdb/wazaa: [wz]}")

    assert {row.repo.casefold() for row in read_policy(file).aliases} == {
        read_policy(file).aliases[0].repo.casefold()
    }


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("trust: [a/b, a/c]", "line 1: trust: 'a/b' is not a group: trust is a list of groups"),
        ("owners: gerivdb", "line 1: owners: must be a list, such as [gerivdb]"),
        ("owners:\n- a\n-", "line 3: owners: an empty row is not a name: remove it"),
        ("owners: [a]\n\tlanguage: fr", "line 2: there is a tab where YAML needs spaces"),
        ("owners:\u00a0[a]\nlanguage: fr", "line 1: there is a no-break space"),
        ("```yaml\nowners: [a]\n```", "line 1: ` begins a value: quote the value, or remove"),
        ("owners: [a]\nlanguage: 'fr\n", "while scanning a quoted scalar from line 2"),
        ("owners: [a\a]", "line 1: the character U+0007 may not be in YAML: remove it"),
        ("owners: [a]\n---\nowners: [b]", "line 2: but found another document"),
        ("just words", "line 1: must be a mapping of names, such as owners: [gerivdb]"),
    ],
)
def test_what_is_refused_names_line_and_cause(file: Path, text: str, told: str) -> None:
    file.write_text(text, "utf-8")

    with pytest.raises(Misconfigured) as refused:
        read_policy(file)

    assert told in str(refused.value)


@pytest.mark.parametrize(
    "master_issues",
    ["\n- o/r#1\n- o/r #3", "\n- o/r#1\n- #3", " [o/r#1, # the plan\n o/r#2,\n o/r #3]"],
)
def test_a_number_that_yaml_takes_for_a_comment_is_explained(
    file: Path, master_issues: str
) -> None:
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
def test_what_is_hardly_meant_is_read_and_doubted(file: Path, text: str, told: str) -> None:
    file.write_text(text)

    (doubt,) = find_policy_warnings(read_policy(file))

    assert doubt.startswith(told)


def test_an_emptied_policy_is_told_at_the_start_and_by_the_doctor(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_text("# owners: [gerivdb]\n")
    given = environment(tmp_path / "data", "http://127.0.0.1:1/api")

    main(["serve"], given | {"ECOS_ECOSYSTEM": str(file), "ECOS_HOST": "nowhere.invalid"})
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    found = [str(one) for one in check_policy(state, "", running=False)]

    assert "it lists no `owners`" in capsys.readouterr().err
    assert found[-1].startswith("warn   policy: it lists no `owners`")


def test_owners_are_compared_without_letter_case(file: Path) -> None:
    file.write_text("owners: [GeriVDB]\nmaster_issues: [gerivdb/WAZAA#29]")

    assert list(find_policy_warnings(read_policy(file))) == []


def test_what_a_changed_policy_takes_away_is_told_before_the_restart(file: Path) -> None:
    file.write_text(
        "owners: [a]\nmaster_issues: [a/b#1, a/b#2]\nadopted: [a]\nblocked_label: wait\n"
    )
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    file.write_text("owners: [a]\nmaster_issues: [a/b#2]\n")
    found = "\n".join(map(str, check_policy(state, str(file), running=True)))

    assert "this file is not in force yet" in found
    assert "`master_issues` lacks a/b#1 now: ecos deletes the roll-ups there" in found
    assert "`adopted` lacks a now" in found
    assert "`blocked_label` was 'wait'" in found


def test_a_policy_that_was_emptied_is_refused(file: Path) -> None:
    file.write_text("owners: [a]\n")
    state = replace(State(), policy=read_policy(file), policy_hash="a hash")
    file.write_text("")

    assert "wrong  policy: ecos will not start with this file" in str(
        [str(one) for one in check_policy(state, str(file), running=True)]
    )
    with pytest.raises(Misconfigured, match="the file is empty now"):
        refuse_emptied_policy(state.policy, read_policy(file))
