"""Tests that ecos reads the settings file as a shell does, and that environment variables take precedence."""

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.config.folder import get_settings_path
from bot.config.settings import find_misspelt_variables
from bot.config.settings_file import (
    merge_settings_file,
    read_settings_file,
    render_settings_file,
    render_updated_settings_file,
)
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE
from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, TextEncoder

ODD = {"ECOS_APP_ID": "7", "ECOS_ECOSYSTEM": '/a b/it\'s $HOME/`x`/"y".yml', "EMPTY": ""}


@pytest.fixture(autouse=True)
def _private() -> Iterator[None]:
    before = os.umask(0o077)
    yield
    os.umask(before)


def write(folder: Path, text: str) -> None:
    get_settings_path(folder).write_text(text, "utf-8")


def test_ecos_and_a_shell_read_the_same_values_from_the_settings_file(tmp_path: Path) -> None:
    file = get_settings_path(tmp_path)
    write(tmp_path, render_settings_file(ODD))
    shell = ["sh", "-c", 'set -a; . "$0"; env -0', str(file)]
    told = subprocess.run(shell, capture_output=True, check=True, env={}).stdout.decode()

    assert read_settings_file(tmp_path) == ODD
    assert {f"{name}={value}" for name, value in ODD.items()} <= set(told.split("\0"))


@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_settings_file_is_read_the_same_across_encodings_and_line_endings(tmp_path: Path, save: TextEncoder) -> None:
    get_settings_path(tmp_path).write_bytes(save("# été\n" + render_settings_file(ODD)))

    assert read_settings_file(tmp_path) == ODD


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_settings_file_with_unsupported_or_damaged_encoding_is_rejected(
    tmp_path: Path, save: TextEncoder, cause: str
) -> None:
    get_settings_path(tmp_path).write_bytes(save("# été\n" + render_settings_file(ODD)))

    with pytest.raises(Misconfigured, match=cause):
        read_settings_file(tmp_path)


def test_environment_overrides_the_settings_file_including_data_dir_and_key(tmp_path: Path) -> None:
    write(tmp_path, f"A=1\nexport B='2'\n# C=3\n\nECOS_DATA_DIR=/else\n{PRIVATE_KEY_PATH_VARIABLE}=/else/app.pem\n")
    given = {"ECOS_DATA_DIR": str(tmp_path), "A": "own", "B": " "}

    assert merge_settings_file(given) == {**given, "B": "2", PRIVATE_KEY_PATH_VARIABLE: "/else/app.pem"}
    assert PRIVATE_KEY_PATH_VARIABLE not in merge_settings_file(given | {PRIVATE_KEY_VARIABLE: "a key"})


@pytest.mark.parametrize("name", ["ECOS_LLM_KEY_VARIABLE", "ECOS_LLM_KEY_FILE"])
def test_key_that_is_saved_with_an_address_does_not_follow_another_address(tmp_path: Path, name: str) -> None:
    write(tmp_path, f"ECOS_LLM_BASE_URL=http://gateway/v1\n{name}=KEY\n")
    given = {"ECOS_DATA_DIR": str(tmp_path)}

    assert name in merge_settings_file(given)
    assert name in merge_settings_file(given | {"ECOS_LLM_BASE_URL": "http://gateway/v1/"})
    assert name not in merge_settings_file(given | {"ECOS_LLM_BASE_URL": "http://colleague/v1"})


def test_world_readable_settings_file_is_rejected(tmp_path: Path) -> None:
    write(tmp_path, "ECOS_CREW_PYTHON=/bad/python\n")
    get_settings_path(tmp_path).chmod(0o644)

    with pytest.raises(Misconfigured, match="chmod 600"):
        merge_settings_file({"ECOS_DATA_DIR": str(tmp_path)})


def test_missing_settings_file_leaves_the_environment_unchanged(tmp_path: Path) -> None:
    given = {"ECOS_DATA_DIR": str(tmp_path)}

    assert merge_settings_file(given) is given


def test_relative_paths_in_the_settings_file_resolve_against_the_data_folder(tmp_path: Path) -> None:
    write(tmp_path, f"{PRIVATE_KEY_PATH_VARIABLE}=app.pem\nECOS_ECOSYSTEM=/etc/e.yml\nECOS_LLM_KEY_FILE=~/key\n")

    assert read_settings_file(tmp_path) == {
        PRIVATE_KEY_PATH_VARIABLE: str(tmp_path / "app.pem"),
        "ECOS_ECOSYSTEM": "/etc/e.yml",
        "ECOS_LLM_KEY_FILE": "~/key",
    }


def test_missing_settings_file_is_empty_but_unreadable_file_is_an_error(tmp_path: Path) -> None:
    assert read_settings_file(tmp_path / "none") == {}
    assert read_settings_file(Path(os.devnull)) == {}

    get_settings_path(tmp_path).mkdir()
    with pytest.raises(Misconfigured, match="cannot be read"):
        read_settings_file(tmp_path)


@pytest.mark.skipif(os.geteuid() != 0, reason="only root gives files away")
def test_settings_file_owned_by_another_user_is_rejected(tmp_path: Path) -> None:
    write(tmp_path, "ECOS_CREW_PYTHON=/bad/python\n")
    os.chown(get_settings_path(tmp_path), 4242, -1)

    with pytest.raises(Misconfigured, match=r"belongs to another user: .*4242"):
        read_settings_file(tmp_path)


@pytest.mark.parametrize("line", ["A=8000 # the bot's", "A='8000'  #", 'A=80"0"0', "A=8000"])
def test_trailing_comment_is_not_part_of_a_settings_value(tmp_path: Path, line: str) -> None:
    write(tmp_path, f"{line}\nB=a#b\nC= # nothing\n")

    assert read_settings_file(tmp_path) == {"A": "8000", "B": "a#b", "C": ""}
    shell = ["sh", "-c", '. "$0"; echo "$A $B $C"', str(get_settings_path(tmp_path))]
    told = subprocess.run(shell, capture_output=True, check=True, env={}, text=True).stdout
    assert told == "8000 a#b \n"


def test_duplicate_variable_in_the_settings_file_is_an_error(tmp_path: Path) -> None:
    write(tmp_path, "A=1\nB=1\nA=2\n")

    with pytest.raises(Misconfigured, match="line 3: A is set a second time"):
        read_settings_file(tmp_path)


@pytest.mark.parametrize("line", ["hidden", "A=hidden too", "A='hidden", "-A=hidden"])
def test_malformed_settings_line_is_reported_by_number_without_its_content(tmp_path: Path, line: str) -> None:
    write(tmp_path, f"B=1\n{line}\n")
    with pytest.raises(Misconfigured, match="line 2") as wrong:
        read_settings_file(tmp_path)

    assert "hidden" not in str(wrong.value)


PEM = "-----BEGIN KEY-----\n  hidden+/\n\n# hidden\nhidden==\n-----END KEY-----\n"


@pytest.mark.parametrize("quote", ["'", '"'])
@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_quoted_settings_value_may_span_several_lines(tmp_path: Path, quote: str, end: str) -> None:
    text = f"A=1\nexport {PRIVATE_KEY_VARIABLE}={quote}{PEM}{quote} # it's the key\nB=2\n"
    write(tmp_path, text.replace("\n", end))

    assert read_settings_file(tmp_path) == {"A": "1", PRIVATE_KEY_VARIABLE: PEM, "B": "2"}
    assert render_updated_settings_file(tmp_path, {"B": "3"}) == "A=1\nB=3\n"


@pytest.mark.parametrize(
    ("text", "told"),
    [
        (f"A='{PEM}'\nA=2", "line 8: A is set a second time"),
        (f"B=1\nA='{PEM}", "line 2: a quotation mark is not closed"),
        (f"B=1\nA={PEM}", "line 2: put the value of A in quotes"),
        (f"A='{PEM}' hidden", "line 1: put the value of A in quotes"),
        ("A='hidden\nECOS_PORT=1\n# it's hidden", "line 1: a quotation mark is not closed"),
        ("A=it's\nECOS_PORT=hidden's", "line 1: a quotation mark is not closed"),
    ],
)
def test_errors_in_multiline_values_report_the_line_without_leaking_the_value(
    tmp_path: Path, text: str, told: str
) -> None:
    """A forgotten quotation mark must not turn the next settings into a value."""
    write(tmp_path, text)
    with pytest.raises(Misconfigured, match=told) as wrong:
        read_settings_file(tmp_path)

    assert "hidden" not in str(wrong.value)


@pytest.mark.parametrize("name", ["ecos_port", "Ecos_Port", "ECOS_port"])
@pytest.mark.parametrize("more", ["", "ECOS_PORT=1"])
def test_lower_case_variable_name_in_the_settings_file_gets_a_warning(tmp_path: Path, name: str, more: str) -> None:
    write(tmp_path, f"{name}=9000\n{more}")

    assert list(find_misspelt_variables(merge_settings_file({"ECOS_DATA_DIR": str(tmp_path)}))) == [
        (name, "is no setting, so it is not read: do you mean ECOS_PORT?")
    ]
