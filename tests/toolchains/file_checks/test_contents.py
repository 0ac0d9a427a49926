"""The syntax, the encoding and the accents of one changed file."""

import pytest

from bot.toolchains.file_checks.contents import History, check_content

FRENCH = "À l\u2019été, « où ça\u00a0? » — déjà vu\u00a0: cœur, août…\n"
SOUND_FILES = {
    "a.py": 'name = "été\\d"\nprint(name is 1)\n',
    "a.json": '{"name": "été",\n "large": 1%s}\n' % ("0" * 5000),
    "a.jsonl": '{"a": 1}\n\n{"a": "é"}\n',
    "a.yml": "a: &x !Ref été\nb: *x\n---\n- !!python/object/apply:os.getcwd []\n",
    "a.toml": 'name = "été"\ntext = """\na\n"""\n',
    "newer.toml": "grid = {\n  rows = 4, # of 9\n}\nstart = 07:30\n",
    "keys.yml": "a: {b: 1}\nc:\n- b: b\n- b: 1\n1: x\n'1': y\n<<: {}\n<<: {}\n---\na: 1\n",
    "keys.json": '{"a": {"a": "a", "b": "\\"b\\": {"}, "b": [{"c": 1}, {"c": 2}], "//": "", "//": ""}',
    "conflicts.md": "Title\n=======\n\n```diff\n<<<<<<< HEAD\n>>>>>>> main\n```\n~~~\n<<<<<<< HEAD\n~~~\n",
    "prompt.txt": "<<<<<<< SEARCH\na\n=======\nb\n>>>>>>> REPLACE\n>>>>>>>>>>>>\n",
    "conflicts.adoc": "----\n<<<<<<< HEAD\n----\n",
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
    if result.refusal and result.refusal.history is not History.REFUSED:
        faults.append(f"{result.refusal.fault.line} does-not-parse")
    return faults + garbled + ["unchecked"] * result.is_unchecked


@pytest.mark.parametrize("path", SOUND_FILES)
def test_sound_file_has_no_fault_however_windows_saves_it(path: str) -> None:
    text = SOUND_FILES[path]
    for encoding in ("utf-8", "utf-8-sig", "utf-16", "cp1252"):
        content = text.replace("\n", "\r\n").encode(encoding)
        assert list_faults(path, "", content) == []
        assert list_faults(path, text.encode(encoding), content) == []
    assert list_faults(path, text.encode("utf-16"), text) == []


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
        ("a.toml", "", "a = {\n  b = 1,\n}\nc =\n", 4),
        ("a.yml", "", "a: '{{ b }}'\nc: d: e\n", 2),
        ("a.yml", "", "on: {a: ${{ b }}}\n", 1),
        ("a.yml", "", "paths:\n  - *.md\n", 2),
        ("a.json", "", '{"a": {{"b": 1}}}', 1),
        ("a.py", "", "a = f'{{b}}' +\n", 1),
        (".github/ISSUE_TEMPLATE/a.md", "", "---\nname: b: c\n---\n", 2),
        ("content/commands/a.md", "", "---\ntitle: b: c\n---\n", 2),
        (".claude/agents/a.md", "---\nname: a\n---\n", "---\nname: a: b\n---\n", 2),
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


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("chart/a.yaml", "{{- if .Values.a }}\nkind: A\n{{- else }}\nkind: B\n{{- end }}\n"),
        ("chart/a.yaml", 'labels:\n  {{- include "labels" . | nindent 2 }}\nname: {{ .Name }}-web\n'),
        ("a.yml", "{% for host in hosts %}\n- {{ host }}\n{% endfor %}\n"),
        ("a.yml", "{# note: a #}\nb: 1\n"),
        ("a.py", "{% if web %}import flask{% endif %}\n"),
        (".github/instructions/a.instructions.md", "---\napplyTo: **/*.py\n---\n"),
        ("a.json", '{"port": ${PORT}}'),
        ("search.json", '---\nlayout: null\n---\n[{% for post in site.posts %}"{{ post.url }}"{% endfor %}]'),
        ("{{cookiecutter.name}}/a.py", "import {{ cookiecutter.name }}\n"),
        ("archetypes/a.md", "+++\ndate = {{ .Date }}\n+++\n"),
        ("a.yml", "a: &base.été 1\nb: *base.été\n"),
        (".claude/commands/a.md", "---\nargument-hint: [a] [b]\n---\n"),
        ("pdf/SKILL.md", "---\nname: pdf\ndescription: Use when: a form is open\n---\n"),
        ("a.json", b"{\0}\0"),
        ("a.json", "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n"),
    ],
)
def test_new_file_for_another_parser_is_named_as_not_checked(path: str, text: str | bytes) -> None:
    assert list_faults(path, "", text) == ["unchecked"]


def test_template_is_a_fault_only_in_a_file_that_parsed_at_the_same_path() -> None:
    template = "{{- if .Values.a }}\na: 1\n{{- end }}\n"

    assert list_faults("a.yml", "a: 1\n", template) == ["1 does-not-parse"]
    assert list_faults("a.yml", template, f"{template}b: 2\n") == ["unchecked"]
    assert check_content("k8s/a.yml", b"a: 1\n", "chart/a.yml", template.encode()).is_unchecked


def test_first_front_matter_of_an_agent_is_not_checked_and_later_edits_are_quiet() -> None:
    page = "---\nargument-hint: [a] [b]\n---\nText\n"

    assert list_faults(".claude/commands/a.md", "Text\n", page) == ["unchecked"]
    assert list_faults(".claude/commands/a.md", page, f"{page}More\n") == []


@pytest.mark.parametrize(
    ("path", "new", "line"),
    [
        ("a.yml", "seen: [a]\nheard: [b]\n'seen': [c]\n", 3),
        ("a.yml", "- x:\n    a: {b: 1}\n    c: [a]\n    a: 2\n", 4),
        ("a.json", '{"a": {"é": 1,\n"b": {},\n"\\u00e9": 2}}', 3),
        ("a.jsonl", '{"a": 1}\n{"a": 1, "a": 2}\n', 2),
        ("tsconfig.json", '{ // "a": {\n"a": 1,\n"a": 2,}', 3),
        ("a.md", "---\ntags: [a]\ntags: [b]\n---\n", 3),
    ],
)
def test_newly_doubled_key_is_a_fault(path: str, new: str, line: int) -> None:
    assert list_faults(path, "", new) == [f"{line} doubled-key"]
    assert list_faults(path, new, f"{new}\n") == []


def test_key_that_was_doubled_elsewhere_excuses_no_other() -> None:
    old = "z: {a: 1, a: 2}\n"

    assert list_faults("a.yml", old, f"y: {{a: 1, a: 2}}\n{old}") == ["1 doubled-key"]
    assert list_faults("a.yml", old, old.replace("z", "y")) == []


@pytest.mark.parametrize(
    ("path", "new", "line"),
    [
        ("a.md", "```\na\n```\n<<<<<<< HEAD\n```\nb\n=======\nc\n>>>>>>> main\n```\n", 4),
        ("a.md", "```\nnot closed\n>>>>>>> 1a2b3c4 (Add a)\n", 3),
        ("a.md", "- ```\n<<<<<<< HEAD\n  ```\n", 2),
        ("a.md", "    ```\n<<<<<<< HEAD\n\n```\na\n```\n", 2),
        ("a.md", "`<pre>`\n<<<<<<<\n`</pre>`\n", 2),
        ("a.rst", "A\n~~~\n<<<<<<< HEAD\nB\n~~~\n", 3),
        ("a.json", '{\r\n<<<<<<< HEAD\r\n"a": 1\r\n=======\r\n>>>>>>> main\r\n}', 2),
    ],
)
def test_new_conflict_marker_is_the_one_fault_of_its_file(path: str, new: str, line: int) -> None:
    assert list_faults(path, "", new) == [f"{line} conflict-marker"]
    assert list_faults(path, new, f"\n{new}") == []


@pytest.mark.parametrize(
    ("path", "old", "new", "fault"),
    [
        ("a.json", "{}", "\ufeff{}", "gained"),
        ("a.toml", "a = 1", "\ufeffa = 1", "gained"),
        ("hook", "#!/bin/sh\n", "\ufeff#!/bin/sh\n", "gained"),
        ("new.sh", "", "\ufeff#!/bin/sh\n", "gained"),
        ("a.ps1", "\ufeff'été'", "'été'", "lost"),
        ("a.PSM1", "'a'".encode("utf-16"), "'été'", "lost"),
        ("a.json", "\ufeff{}", "{}", ""),
        ("a.json", "\ufeff{}", "\ufeff[]", ""),
        ("a.md", "a", "\ufeffa", ""),
        ("a.rs", "#![no_std]", "\ufeff#![no_std]", ""),
        ("a.ps1", "\ufeff'été'", "'summer'", ""),
        ("a.ps1", "'été'", "\ufeff'été'", ""),
    ],
)
def test_byte_order_mark_is_a_fault_only_where_readers_mind(path: str, old: str | bytes, new: str, fault: str) -> None:
    assert list_faults(path, old, new) == ([f"1 {fault}-byte-order-mark"] if fault else [])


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


def test_file_of_the_registry_may_become_utf16() -> None:
    assert list_faults("a.reg", "[HKEY_USERS]\n", "[HKEY_USERS]\n".encode("utf-16")) == []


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


@pytest.mark.parametrize(
    ("script", "is_harmless"),
    [
        ("# Un été\nGet-Date # déjà", True),
        ("'it''s' ; \"a`\"$($b.Count) ${c}\" `\n  -d\n<#\n  Un été\n#>\n@'\nit's\n'@\n# ✅ done\n--% a", True),
        ("# été\n'été'", False),
        ("'a\n# été\n'", False),
        ('"a`"\n# été\n"', False),
        ('@"\n"\n# été\n"@', False),
        ('"$(Get-Item " # été")"', False),
        ("Get-Item a#été", False),
        ("Get-Item a` #été", False),
        ("${a #été} = 1", False),
        ("cmd --% a # été", False),
        ("<# a #> été", False),
        ("<# été", False),
        ("#Requires -Modules Été", False),
        ("<#\n.SYNOPSIS\nUn été\n#>", False),
        ("# .SYNOPSIS\n  # Un été", False),
        ("# 夏\nGet-Date", False),
    ],
)
def test_script_may_lose_its_byte_order_mark_if_only_plain_comments_need_it(script: str, is_harmless: bool) -> None:
    assert list_faults("a.ps1", f"\ufeff{script}", script) == ([] if is_harmless else ["1 lost-byte-order-mark"])
