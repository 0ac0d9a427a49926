"""Finds the values in a file of settings, such as ``.env``, that could be secrets.

A value counts if its name says so, if it is the password in an address, or if it looks random. No file is refused for
its syntax: one that no parser takes is still read line by line.
"""

import codecs
import re
from collections.abc import Iterator
from contextlib import suppress

import yaml

from bot.basics.toml import TomlError, load_toml
from bot.text.credential_files import list_assigned_values
from bot.text.lazy_pattern import compile_lazily
from bot.text.secrets import extract_secrets_from_variables

_SETTING = compile_lazily(
    r"""^[ \t#;-]*+ (?:(?:export|set)[ \t]++"?|\$env:)? ([\w./:@-]+?) [^\S\n]*+ (?:=|:(?=\s)) [^\S\n]*+ ([^\n]*)""",
    re.VERBOSE | re.MULTILINE | re.IGNORECASE,
)
"""Matches a line of ``.env``, INI, YAML or a shell's script, also if it is commented out."""
_QUOTED_VALUE = compile_lazily(r"""(["'`])((?:\\.|[^\\])*?)\1""", re.DOTALL)
_TRAILING_COMMENT = compile_lazily(r"\s[#;].*")
_NETRC_PASSWORD = compile_lazily(r"\bpassword[ \t]+(\S+)[ \t]*$", re.MULTILINE)
_FURTHER_SECRET_NAME = compile_lazily(r"(?:^|_)(?:SALT|PEPPER|PW|PWD|PAT|MDP|PSK)$", re.IGNORECASE)
_WORD_BORDER = compile_lazily(r"(?<=[a-z0-9])(?=[A-Z])|[.-]")
_PUBLIC_BLOCK = compile_lazily(r"-----BEGIN ((?:CERTIFICATE|(?:RSA )?PUBLIC KEY)-----)[^-]*+-----END \1")
_TOKEN = compile_lazily(r"[A-Za-z0-9+_-]{12,}+=*")
_KEY_LINE = compile_lazily(r"^[A-Za-z0-9+/]{12,}=*$", re.MULTILINE)
_UUID = compile_lazily(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_WORD = compile_lazily(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])|[0-9]+")
_MIN_RANDOM_CHARS = 12
_MAX_CHARS_PER_RANDOM_WORD = 3.5
"""Random text changes between digits, capitals and small letters more often than a name in camel case does."""
_HEXADECIMAL = compile_lazily(r"(?=.*[a-f])(?=.*[0-9])[0-9a-f]{16,}", re.IGNORECASE)


def extract_secrets_from_file(content: bytes) -> set[str]:
    """Return the values in ``content`` that could be secrets. A ``SecretScanner`` drops the short and common ones."""
    text = _decode_text(content)
    if "\0" in text:  # A database or a key store has no values that a text would quote.
        return set()
    text = _PUBLIC_BLOCK.sub("", text)
    secrets = {*extract_secrets_from_variables({"": text}), *_NETRC_PASSWORD.findall(text)}
    secrets.update(filter(_is_random, (*_TOKEN.findall(text), *_KEY_LINE.findall(text))))
    settings = [*_read_lines(text), *_read_document(text), *list_assigned_values(text)]
    if not settings and len(text.split()) == 1:  # The file is the secret.
        secrets.add(text.strip())
    for name, value in settings:
        spelled_name = _WORD_BORDER.sub("_", name)
        secrets.update(extract_secrets_from_variables({spelled_name: value}))
        is_one_token = re.fullmatch(r"[\w+/=.-]+", value) and any(map(_is_random, _TOKEN.findall(value)))
        if is_one_token or _FURTHER_SECRET_NAME.search(spelled_name):
            secrets.add(value)
    return secrets


def _decode_text(content: bytes) -> str:
    """Decode UTF-8, or the UTF-16 of Windows PowerShell, and end each line with a line feed."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        text = content.decode("utf-16", "replace")
    else:
        text = content.decode("utf-8-sig", "replace")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def _read_lines(text: str) -> Iterator[tuple[str, str]]:
    """Yield each name with its value. Programs differ on escapes and comments, so each reading is yielded."""
    for setting in _SETTING.finditer(text):
        name, rest = setting.groups()
        if quoted := _QUOTED_VALUE.match(text, setting.start(2)):
            yield name, quoted[2]
            yield name, re.sub(r"""\\([\\"'$`])""", r"\1", quoted[2])
        else:
            yield name, _TRAILING_COMMENT.sub("", rest).strip()


def _read_document(text: str) -> list[tuple[str, str]]:
    """List the texts of a document in TOML, YAML or JSON, each with the keys that lead to it."""
    with suppress(TomlError, RecursionError):
        return [*_walk_values("", load_toml(text), set())]
    with suppress(yaml.YAMLError, RecursionError):
        # JSON is YAML, apart from its tabs. This loader makes only texts, lists and mappings.
        documents = [*yaml.load_all(text.replace("\t", " "), yaml.BaseLoader)]
        return [(name, value) for name, value in _walk_values("", documents, set()) if name]
    return []


def _walk_values(name: str, value: object, visited: set[int]) -> Iterator[tuple[str, str]]:
    if isinstance(value, str):
        yield name, value
    elif isinstance(value, dict | list) and id(value) not in visited:  # Aliases of YAML could multiply the work.
        visited.add(id(value))
        for key, child in value.items() if isinstance(value, dict) else (("", child) for child in value):
            yield from _walk_values(f"{name}_{key}".strip("_"), child, visited)


def _is_random(token: str) -> bool:
    """Return whether a part of ``token`` looks generated, unlike ``shop_test_2024`` or ``ConnectionStrings``."""
    parts = [part for part in re.split("[_-]", token) if len(part) >= _MIN_RANDOM_CHARS]
    is_scrambled = any(len(part) <= _MAX_CHARS_PER_RANDOM_WORD * len(_WORD.findall(part)) for part in parts)
    return is_scrambled or bool(_UUID.search(token)) or any(map(_HEXADECIMAL.fullmatch, parts))
