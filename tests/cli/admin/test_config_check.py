"""``ecos config check`` names every mistake with its line, in each of the three kinds of file."""

import json
from pathlib import Path

import pytest

from bot.cli.main import main
from bot.config.repository_file import parse_config_file
from bot.record.policy import FileKind
from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, REPOSITORY_ENCODINGS, TextEncoder

OWN = """\
# Réglages
repositories: {DevTools: [outils]}
master_issues: ["#29", 7, WAZAA#8]
relation_words: {dépend de: depends-on}
checks: gate
"""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    (tmp_path / ".github").mkdir()
    return tmp_path / ".github" / "ecos.yml"


def test_config_check_reports_all_errors_with_line_numbers(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file.write_text(
        "owners: [gerivdb]\nlanguages: fr\nmaster_issues:\n- '#1'\n- twelve\n- other/Repo#3\n"
        "checks: {default: gate}\nblocked_label: no\n"
    )
    code = main(["config", "check", str(file), "--repository", "gerivdb/WAZAA"], {})
    said = capsys.readouterr().out.splitlines()

    assert code == 1
    assert [line.removeprefix(f"{file}:").partition(":")[0] for line in said] == [*"125678"]
    assert "only the server's file may say this" in said[0]
    assert "known are repositories, master_issues" in said[1]
    assert "'twelve' is not #number" in said[2]
    assert "other/Repo belongs to another owner" in said[3]
    assert "write one level, for this repository, such as checks: gate" in said[4]


def test_config_check_infers_file_kind_from_name_and_folder(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / ".github").mkdir()
    for name, text, kind in (
        ("ecosystem.yml", "owners: [gerivdb]", "server"),
        (".github/ecosystem.yml", "master_issues: [WAZAA#29]", "owner"),
        (".github/ecos.yml", "master_issues: ['#29']", "repository"),
    ):
        (tmp_path / name).write_text(text)
        code = main(["config", "check", str(tmp_path / name), "--json"], {})
        said = json.loads(capsys.readouterr().out)

        assert (code, said["kind"], said["valid"], said["remarks"]) == (0, kind, True, [])

    (tmp_path / "settings.yml").write_text("language: fr")
    assert main(["config", "check", str(tmp_path / "settings.yml")], {}) == 2
    assert "add --kind server, owner or repository" in capsys.readouterr().err


@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_config_check_accepts_common_encodings_and_line_endings(file: Path, save: TextEncoder) -> None:
    file.write_bytes(save(OWN))

    assert main(["config", "check", str(file), "--repository", "gerivdb/WAZAA"], {}) == 0


@pytest.mark.parametrize("save", REPOSITORY_ENCODINGS.values(), ids=REPOSITORY_ENCODINGS)
def test_file_of_a_repository_is_accepted_in_an_encoding_that_a_policy_may_not_have(
    file: Path, save: TextEncoder, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_bytes(save(OWN))

    assert main(["config", "check", str(file), "--repository", "gerivdb/WAZAA"], {}) == 0
    assert main(["config", "check", str(file), "--kind", "server"], {}) == 1
    assert "save the file as UTF-8" in capsys.readouterr().out


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_config_check_rejects_file_with_invalid_encoding(
    file: Path, save: TextEncoder, cause: str, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_bytes(save(OWN))

    assert main(["config", "check", str(file)], {}) == 1
    assert cause in capsys.readouterr().out


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("a: &a [x]\nb: *a", ":2: error: *a refers to another part of the file"),
        (f"relation_words:\n{'# long' * 9_000}", "it is longer than 32,000 bytes"),
        (f"repositories: {{o/r: [{', '.join(f'r{n}' for n in range(4_000))}]}}", "too many names"),
        ("language: fr\n  checks: gate", ":2: error: mapping values are not allowed here"),
        ("- a", "must be a mapping of names, such as language: en"),
        (f"blocked_label: {'long' * 13}", ":1: error: blocked_label: GitHub takes at most 50"),
        ("relation_words: {Blocked-by: uses}", "these words mean depends-on everywhere"),
        ("language: en\nrepositories: !!map [x]", ":2: error: expected a mapping node"),
        *(
            (f'language: en\nblocked_label: "{escape}"', ":2: error: an escape such as")
            for escape in (r"\ud800", r"\UFFFFFFFF", r"\U00110000")
        ),
    ],
)
def test_config_check_rejects_unsafe_oversized_or_malformed_yaml(
    file: Path, text: str, told: str, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_text(text)

    assert main(["config", "check", str(file)], {}) == 1
    assert told in capsys.readouterr().out


@pytest.mark.parametrize(
    ("text", "line", "name"),
    [
        ("master_issues: [#29]", 1, "#29"),
        ("master_issues: [#29]\nlanguage: fr\nchecks: gate\n", 1, "#29"),
        ("language: fr\nmaster_issues: ['#1', WAZAA#2, #29]\n", 2, "#29"),
        ("language: fr\nmaster_issues:\n- #29\n", 3, "#29"),
        ("language: fr\nrepositories: {WAZAA: [#wz]}\n", 2, "#wz"),
    ],
)
def test_config_check_reports_unquoted_hash_that_yaml_reads_as_comment(
    file: Path, text: str, line: int, name: str, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_text(text)

    assert main(["config", "check", str(file)], {}) == 1
    (told,) = capsys.readouterr().out.splitlines()
    assert told.startswith(f"{file}:{line}: error: ")
    assert f"in YAML # begins a comment here, so {name} is not read: quote" in told


def test_config_file_accepts_json_style_surrogate_pair_escape() -> None:
    read = parse_config_file(rb'blocked_label: "\ud83d\ude00"', FileKind.REPOSITORY)

    assert (read.mistakes, read.settings.blocked_label) == ((), "\U0001f600")
