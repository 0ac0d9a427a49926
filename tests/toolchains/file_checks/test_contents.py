"""The syntax, the encoding and the accents of one changed file."""

import sys

import pytest

from bot.toolchains.file_checks.contents import check_content

FRENCH = "À l\u2019été, « où ça\u00a0? » — déjà vu\u00a0: cœur, août…\n"
SOUND_FILES = {
    "a.py": 'name = "été\\d"\nprint(name is 1)\n',
    "a.json": '{"name": "été",\n "large": 1%s}\n' % ("0" * 5000),
    "a.jsonl": '{"a": 1}\n\n{"a": "é"}\n',
    "a.yml": "a: &x !Ref été\nb: *x\n---\n- !!python/object/apply:os.getcwd []\n",
    "a.toml": 'name = "été"\ntext = """\na\n"""\n',
    "a.xml": '<?xml version="1.0" encoding="UTF-16"?>\n<!DOCTYPE a SYSTEM "no.dtd">\n<a>été&nbsp;</a>\n',
    "a.md": f"---\ntitle: été\n---\n{FRENCH}",
    "toml.md": '+++\ntitle = "été"\n+++\n',
    "rule.md": "---\n\nA text: with: colons\n\n---\n",
    "heading.md": "---\n# Title\nSome [words\n---\n",
    "open.md": "---\nNote: a text: more\n",
    "tsconfig.base.json": '{\n// a "comment\n"a": "http://x/*", /* b */ "c": [1,],\n}',
    ".vscode/settings.json": "// nothing yet\n",
    "empty.json": "\n",
    "empty.xml": "",
}


def list_faults(path: str, old: str | bytes, new: str | bytes) -> list[str]:
    old_content, content = (text.encode() if isinstance(text, str) else text for text in (old, new))
    result = check_content(path, old_content, path, content)
    faults = [f"{fault.line} {fault.fault}" for fault in result.faults]
    garbled = [f"{line} {word}" for word, line in result.garbling.added.items()]
    return faults + garbled + ["unchecked"] * result.is_beyond_limits


@pytest.mark.parametrize("path", SOUND_FILES)
def test_sound_file_has_no_fault_however_windows_saves_it(path: str) -> None:
    text = SOUND_FILES[path]
    for encoding in ("utf-8", "utf-8-sig", "utf-16", "cp1252"):
        content = text.replace("\n", "\r\n").encode(encoding)
        assert list_faults(path, "", content) == []
        assert list_faults(path, text.encode(encoding), content) == []
    assert list_faults(path, text.encode("utf-16"), text) == []
    assert list_faults(path, text, text.encode("utf-8-sig")) == []


@pytest.mark.parametrize(
    ("path", "old", "new", "line"),
    [
        ("a.py", "", "a = 1\nreturn a\n", 2),
        ("A.JSON", "{}", '{\n"a": 1 // no\n}', 2),
        ("a.json", "{}", "", 1),
        ("a.jsonl", "", "{}\n{\n", 2),
        ("tsconfig.json", "", '/*\n*/ {"a" 1}', 2),
        ("a.yaml", "", "a: 1\nb: c: d\n", 2),
        ("a.yaml", "", "a: 1\nb: 'c\nd: 1\n", 2),
        ("a.yaml", "", "a: &x 1\n---\nb: *x\n", 3),
        ("a.yaml", "", "é: 1\nb: \x01\n", 2),
        ("a.toml", "", "a = 1\na = 2\n", 2),
        ("a.xml", "", "<a>\n<b></a>", 2),
        ("a.md", "", "---\na: 1\ntitle: b: c\n---\n", 3),
        ("a.md", "", "+++\na = \n+++\n", 2),
        ("a.md", "---\na: 1\n---\nText", "---\na: 1\nText", 1),
        ("a.md", "---\na: 1\nb: 2\n---\n", "---\na 1\nb: 2\n---\n", 3),
    ],
)
def test_file_that_newly_does_not_parse_is_a_fault(path: str, old: str, new: str, line: int) -> None:
    assert list_faults(path, old, new) == [f"{line} does-not-parse"]
    assert list_faults(path, old.encode("utf-16"), new.encode("utf-16")) == [f"{line} does-not-parse"]
    assert list_faults(path, new, f"{new}\n") == []


def test_python_that_is_newer_than_the_runner_is_no_fault() -> None:
    expected = ["unchecked"] if sys.version_info < (3, 12) else []

    assert list_faults("a.py", "", "def first[T](items: list[T]) -> T: ...\n") == expected
    assert list_faults("a.py", "type Beds = int\n", "type Beds = int\ntype Rows = int\n") == []


@pytest.mark.parametrize(
    ("new", "line"),
    [
        ("a\nété\n".encode("cp1252"), 2),
        ("a\nété\n".encode("utf-16"), 1),
        ("été\n".encode("utf-16-le"), 1),
        ("a\nété\n".encode() + "more\r\n".encode("utf-16-le"), 3),
    ],
)
def test_text_that_is_no_longer_utf8_is_a_fault(new: bytes, line: int) -> None:
    assert list_faults("a.txt", "a\nété\n", new) == [f"{line} not-utf-8"]


@pytest.mark.parametrize("code_page", ["cp1252", "latin-1", "cp850", "cp437"])
@pytest.mark.parametrize("word", ["été", "à", "hôtel", "Sûr", "l\u2019eau", "—", "Việt", "não", "привет", "✅"])
def test_utf8_that_was_read_in_a_code_page_is_garbled(word: str, code_page: str) -> None:
    garbled = word.encode().decode(code_page)

    assert list_faults("a.txt", "", f"a\nb {garbled} c\n") == [f"2 {garbled}"]


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("café", "caf\ufffd", ["1 caf\ufffd"]),
        ("un café noir", "un caf? noir", ["1 caf?"]),
        ("un café noir", "un caf?? noir", ["1 caf??"]),
        ("un cœur brisé", "un c?ur brisé", ["1 c?ur"]),
        ("VOILÔ", "VOILÃ”", ["1 VOILÃ”"]),
        ("cafÃ©", "cafÃ©\nthÃ©", ["2 thÃ©"]),
        ("a\nun cafÃ©", "le cafÃ© noir\na", []),
        ("cafÃ©", "café", []),
        ("un café", "un café?", []),
        ("un café\u00a0?", "un café ?", []),
        ("| ✅ |", "| ? |", []),
        ("你好吗", "你好?", []),
    ],
)
def test_only_new_garbling_is_a_fault(old: str, new: str, expected: list[str]) -> None:
    assert list_faults("a.txt", old, new) == expected


@pytest.mark.parametrize(
    "text",
    [
        FRENCH,
        "«\u00a0ÉTÉ\u00a0» «\u00a0café\u00a0» À\u00a0demain, Âge, CAFÉ…",
        "SÃO PAULO, “AMANHÃ”, «IRMÃ», «irmã», MAÇÃ\u00a0e «está»…",
        "ĐÃ\u00a0xong, Tiếng Việt, CHÂU Â\u0301",
        "„Spaß“ ”PÅ” 5 Å² «Ã»",
        "├── a\n│ ┌─┬┐\n└─┤b├┤ ╔═╗ ──été",
        "Replace `Ã©` and '\ufffd', and \"cafÃ©\" by café.",
    ],
)
def test_correct_text_is_not_garbled(text: str) -> None:
    assert list_faults("a.txt", "", text) == []
