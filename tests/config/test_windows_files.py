"""Tests files written on Windows: paths in double quotes, and the UTF-16 output of PowerShell 5."""

import json
import os
from types import SimpleNamespace

import pytest
import yaml

from bot.basics.errors import Misconfigured
from bot.cli.admin import group
from bot.cluster.group.founding import GroupFolder
from bot.config.document import parse_document, read_document
from bot.config.group import AUTHORITY_NAME
from bot.config.lenient_text import decode_leniently, decode_repository_file
from bot.config.plain_text import NotTextError, decode_text
from bot.config.settings_file import read_settings_file
from bot.config.values import read_key_file
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.runner.agents.profiles import load_profiles
from bot.system.private_files import write_private_file
from bot.system.small_files import MAX_SMALL_FILE_BYTES

PATHS = [
    r"C:\Program Files\nodejs\npx.cmd",
    r"C:\Users\nora\x",
    r"C:\new",
    r"C:\new folder",
    r"--out=Z:\new",
    r"cd C:\new",
    r"tool --out D:\new",
    r"type C:\notes.txt",
    r"start Z:\nodejs\bin",
    r"dir %APPDATA%\npm",
    r"c:\x64\tool",
    "C:\\tools\\",
    r"--config=D:\temp",
    r"\\nas\tools",
    r"%APPDATA%\npm",
    r".\run",
    r".venv\bin\python",
    r"node .\test.js",
    r".\new.cmd",
    r"my tools\setup",
    r"src\tests",
    r"pytest src\tests",
    r"src\new\tests",
    r"src\__tests__",
    r"venv\Lib",
    r"{workspace}\build",
    r"*\e2e",
    r"out\x64",
    r"lib\run.cmd",
]


@pytest.mark.parametrize("path", PATHS)
def test_windows_path_in_yaml_double_quotes_is_rejected_with_an_explanation(path):
    with pytest.raises(Misconfigured, match=r"line 2: .*backslash.*single quotes"):
        parse_document(f'kilo:\n  command: ["{path}", kilo]\n', "profiles.yml")


@pytest.mark.parametrize("path", [*PATHS, "C:\\Users\\René\\bin"])
def test_single_quoted_or_escaped_windows_path_is_parsed_unchanged(path):
    for text in (f"'{path}'", json.dumps(path), yaml.safe_dump(path)):
        assert parse_document(text, "profiles.yml").value == path


SCRIPTS = [
    "import os\nos.sep",
    "for x in y:\n\tprint(x)",
    'a\t"b c"\n',
    "cd x\nbuild.sh",
    "lint\ntest",
    "pip install -e .\npytest",
    "cd ..\r\nmake",
    "cd ~\nmake",
    "echo $HOME\nmake",
    "cd C:\\work\nbuild.cmd",
    "printf 'name\tvalue'",
    "lint\n\ttest",
    "lint\r\ntest",
    "café",
    "Follow plan A:\nbe brief",
    "Follow plan C:\nbe brief",
    "Option D:\ntest\nnothing else",
    "Plan B:\trun the tests",
    "Q:\nwhat now?\nA:\nnothing",
    "A:\nyes",
    "if x:\npass",
]


@pytest.mark.parametrize("script", SCRIPTS)
def test_escape_sequences_in_a_double_quoted_script_are_accepted(script):
    assert parse_document(json.dumps(script), "profiles.yml").value == script


@pytest.mark.parametrize("line", [r'allow: ["tests\new.pem"]', r'test: ["tools\nox.exe", -s]', r'command: ["bin\npx"]'])
def test_profile_path_with_accidental_newline_escape_is_rejected_with_an_explanation(line, tmp_path):
    file = tmp_path / "profiles.yml"
    file.write_text(f"claude:\n  {line}\n")
    with pytest.raises(Misconfigured, match=r"line 2: .*backslash.*single quotes"):
        load_profiles(file, {})


def test_prose_yaml_allows_newline_escapes_but_rejects_double_quoted_windows_paths():
    assert parse_document(r'"Plan A:\nrun.py"', "story", is_prose=True).value == "Plan A:\nrun.py"
    with pytest.raises(Misconfigured, match="single quotes"):
        parse_document(r'"In C:\Program Files\nodejs"', "story", is_prose=True)


@pytest.mark.parametrize("first", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("mark", ["", "\ufeff"])
def test_utf16_lines_appended_by_powershell_are_decoded_in_a_repositorys_file(first, mark):
    appended = f"{mark}B=Zoë\r\n{mark}C=3\r\n" if first != "utf-16" else "B=Zoë\r\nC=3\r\n"
    data = "A=é\n".encode(first) + appended.encode("utf-16-le")
    assert decode_repository_file(data) == decode_leniently(data) == "A=é\nB=Zoë\nC=3\n"


@pytest.mark.parametrize(
    ("data", "line"),
    [
        (b"A=1\n" + "B=2\r\n".encode("utf-16-le"), 2),
        (b"A=1\n" + "B=Zoë\r\n".encode("utf-16"), 2),
        ("A=1\r\n".encode("utf-16") + "B=Zoë!é\n".encode(), 2),
        ("A=1\r\n".encode("utf-16") + b"PORT=1", 2),
        ("A=1\r\n".encode("utf-16") + b"#\n", 2),
        ("\ufeffA=1\n".encode("utf-16-be") + b"}\n", 2),
        ("A=1\r\nB=2".encode("utf-16") + b"\r\n", 2),
        ("A=1\r\nB=2".encode("utf-16") + b"PORT=300", 2),
        ("\ufeffA=1\nB=“x”".encode("utf-16-be") + b"C=3\n", 2),
        ("\ufeffA=1\n".encode("utf-16-be") + b"PORT=300", 2),
        ("A=上\r\n".encode("utf-16") + b"PORT=3000\n" + "C=3\r\n".encode("utf-16-le"), 2),
        (b"A=1\nB=2" + "C=3\r\n".encode("utf-16-le"), 2),
        (b"A=1\n" + "B=2\r\n".encode("utf-16-le") + b"C=34\r\n", 2),
        ("A=1\r\n".encode("utf-16") + b"B=23\r\n", 2),
        ("A=1\r\n".encode("utf-16") + b"B=2\nC=3\n", 2),
        ("A=1\r\nB=2\r\n".encode("utf-16") + b"C=3\r\n", 3),
    ],
)
def test_mix_of_utf8_and_utf16_is_rejected_with_the_line_number(data, line):
    with pytest.raises(NotTextError, match=f"from line {line} on, UTF-8 and UTF-16 .* PowerShell"):
        decode_text(data)


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
@pytest.mark.parametrize(
    "text",
    ["A=在上面\n在上面\n", "A=1\n你好", "A=ਭਾਰਤ", "A=₹૧૦૦\n", "A=नमस्ते", "A=ください", "A=ഒരു ഊണ്\n", "A=1\nПривет"],
)
def test_other_script_in_utf16_is_not_mistaken_for_mixed_encodings(encoding, text):
    assert decode_text(f"\ufeff{text}".encode(encoding)) == text


@pytest.mark.parametrize(("first", "second"), [("utf-16-be", "utf-16-le"), ("utf-16-le", "utf-16-be")])
def test_mix_of_both_byte_orders_of_utf16_is_rejected_with_the_line_number(first, second):
    with pytest.raises(NotTextError, match="from line 2 on, UTF-16LE and UTF-16BE are mixed"):
        decode_text("\ufeffA=1\r\n".encode(first) + "B=2\r\n".encode(second))


def test_policy_with_mixed_encodings_is_not_edited(tmp_path):
    file = tmp_path / "ecosystem.yml"
    content = "language: fr\r\n".encode("utf-16") + b"# my note\n"
    file.write_bytes(content)

    with pytest.raises(Misconfigured, match=r"ecosystem\.yml cannot be read: from line 2 on, UTF-8 and UTF-16"):
        turn_on_merging(file)

    assert file.read_bytes() == content


def test_no_member_is_added_from_a_group_file_with_mixed_encodings(tmp_path, monkeypatch):
    files = GroupFolder(tmp_path)
    files.get_config_path(AUTHORITY_NAME).write_bytes(b"group: g1\n" + "# note\r\n".encode("utf-16-le"))
    monkeypatch.setattr(group, "send_group_request", lambda *_: SimpleNamespace(group="g1", members=()))

    with pytest.raises(Misconfigured, match=r"\.yml: from line 2 on, UTF-8 and UTF-16"):
        group.add_member({}, files, SimpleNamespace(name="d"))


def test_non_utf8_line_is_reported_even_after_a_utf8_byte_order_mark():
    with pytest.raises(NotTextError, match="line 2 is not in UTF-8"):
        decode_text("A=1\n".encode("utf-8-sig") + "B=é\n".encode("cp1252"))


@pytest.mark.parametrize(
    "read",
    [read_document, lambda path: read_settings_file(path.parent), lambda path: read_key_file("K", str(path), "a key")],
)
def test_config_file_over_the_size_limit_is_rejected(tmp_path, read):
    path = tmp_path / "ecos.env"
    write_private_file(path, "")
    os.truncate(path, MAX_SMALL_FILE_BYTES + 1)
    with pytest.raises(Misconfigured, match="larger than 1,000,000 bytes"):
        read(path)
