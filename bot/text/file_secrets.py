"""Finds the values in a file of settings, such as ``.env``, that could be secrets.

A value counts if its name says so, if it is the password in an address, or if it looks random. No file is refused for
its syntax: one that no parser takes is still read line by line.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from io import StringIO

import yaml
from dotenv import dotenv_values

from bot.basics.toml import TomlError, load_toml
from bot.text.credential_files import list_assigned_values
from bot.text.fingerprints import MAX_SECRET_CHARS, MIN_SECRET_CHARS
from bot.text.jsonc import parse_jsonc_object
from bot.text.lazy_pattern import compile_lazily
from bot.text.secrets import extract_secrets_from_variables

_SETTING = compile_lazily(
    r"""^[ \t#;-]*+ (?:(?:export|set)[ \t]++"?|\$env:)? ([\w./:@-]+?) [^\S\n]*+ (?:=|:(?=\s)) [^\S\n]*+ ([^\n]*)""",
    re.VERBOSE | re.MULTILINE | re.IGNORECASE,
)
"""Matches a line of INI, YAML or a shell's script, and a variable that is commented out or set again later."""
_SETTING_WITHOUT_SIGN = compile_lazily(
    r"^[ \t#]*+(?:setx|setenv|set(?:[ \t]++-\w+)++)[ \t]++(\w+)[ \t]++(.*)", re.MULTILINE | re.IGNORECASE
)
"""Matches how Windows, csh and fish set a variable."""
_XML_SETTING = compile_lazily(r'''\b(?:key|name)="([^"<]+)"\s+value="([^"<]+)"''')
_ENTRY_WITH_CHOSEN_NAME = compile_lazily(r"^(?:provider|model_providers|mcp|mcpServers|mcp_servers)\.[^.]+\.")
"""Matches where an agent's settings have the name of a server, which says nothing of the values below it."""
_QUOTED_VALUE = compile_lazily(r"""["'`“”„«‘’](.*)["'`“”»‘’]""")
_COMMENT_STARTS = (compile_lazily(r"(?:^|\s)[#;]"), compile_lazily("#"))
"""Where a comment begins in INI, and for Node's ``dotenv``."""
_REFERENCE = compile_lazily(r"\$\{(\w+)(?::?[-=]([^}]*))?\}")
_NETRC_PASSWORD = compile_lazily(r"\bpassword[ \t]+(\S+)(?:[ \t]+(?:login|account)[ \t]+\S+)*[ \t]*$", re.MULTILINE)
_PGPASS_PASSWORD = compile_lazily(r"^[\w.*-]+:(?:\d+|\*):[\w*-]+:[\w.@*-]+:(.+)", re.MULTILINE)
_FURTHER_SECRET_NAME = compile_lazily(r"(?:^|_)(?:SALT|PEPPER|PW|PWD|PAT|MDP|PSK)$", re.IGNORECASE)
_WORD_BORDER = compile_lazily(r"(?<=[a-z0-9])(?=[A-Z])|[.-]")
_PUBLIC_BLOCK = compile_lazily(r"-----BEGIN ((?:CERTIFICATE|(?:RSA )?PUBLIC KEY)-----)[^-]*+-----END \1")
_TOKEN = compile_lazily(r"[A-Za-z0-9+_-]{12,}+=*")
_KEY_LINE = compile_lazily(r"^[A-Za-z0-9+/]{12,}=*$", re.MULTILINE)
_UUID = compile_lazily(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_WORD = compile_lazily(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])|[0-9]+")
_PATH = compile_lazily(r"(?:~|\.\.?|[A-Za-z]:|/[A-Za-z][a-z]{2,})[/\\]")
_SIGN = compile_lazily(r"[^\w\s/.:,=+@-]")
"""Matches a sign that generators put into keys, and that addresses, dates and lists lack."""
_MIN_RANDOM_CHARS = 12
_MAX_CHARS_PER_RANDOM_WORD = 3.5
"""Random text changes between digits, capitals and small letters more often than a name in camel case does."""
_HEXADECIMAL = compile_lazily(r"(?=.*[a-f])(?=.*[0-9])[0-9a-f]{16,}", re.IGNORECASE)
_PART_OF_PLAIN_WORD = compile_lazily(r"(?:[a-zß-ÿ]{0,15}|[A-ZÀ-Þ]{1,15}|[a-z]{0,15}(?:[A-Z][a-zß-ÿ]{2,14})+)\d{0,4}")


def extract_secrets_from_file(text: str) -> dict[str, str]:
    """Return the values in ``text`` that could be secrets, each with the name of its variable, or an empty one.

    A ``SecretScanner`` drops the short and common ones.
    """
    text = _PUBLIC_BLOCK.sub("", text)
    variables = read_variables(text)
    settings = [*_read_lines(text), *list_assigned_values(text), *_XML_SETTING.findall(text), *_read_document(text)]
    passwords = [*_NETRC_PASSWORD.findall(text), *_PGPASS_PASSWORD.findall(text)]
    unnamed = [*extract_secrets_from_variables({"": text}), *passwords, *_list_random_words(text)]
    if len(text.split()) == 1 and (not settings or _is_random_as_a_whole(text.strip())):  # The file is the secret.
        unnamed.append(text.strip())
    secrets = dict.fromkeys(unnamed, "")
    for name, value in dict.fromkeys((*variables.items(), *settings)):
        for expansion in _list_expansions(value, variables):
            secrets |= dict.fromkeys(_extract_secrets_from_setting(name, expansion), name)
    # A key store in base64 has hundreds of short words, none of which gives anything away.
    for long_secret in [secret for secret in secrets if len(secret) > MAX_SECRET_CHARS]:
        for word in {*_TOKEN.findall(long_secret)}.difference(extract_secrets_from_variables({"": long_secret})):
            if len(word) < MIN_SECRET_CHARS:
                secrets.pop(word, None)
    return secrets


def extract_named_secrets(text: str) -> dict[str, str]:
    """Return the values in a JSON document whose own names say that they are secrets, and the passwords in addresses.

    A broken document has none.
    """
    secrets: dict[str, str] = {}
    with suppress(ValueError, RecursionError):
        for path, value in _walk_values("", parse_jsonc_object(text), set()):
            name = path.rpartition(".")[2]  # The rest may have the name of a project, such as ~/code/auth.
            secrets |= dict.fromkeys(extract_secrets_from_variables({_WORD_BORDER.sub("_", name): value}), name)
    return secrets


def read_variables(text: str) -> dict[str, str]:
    """Return the variables that ``text`` sets as a ``.env``. References to other variables stay as they are."""
    variables = dotenv_values(stream=StringIO(text), interpolate=False)
    # The library takes anything before an equals sign for a name, such as half a line of JSON.
    return {name: value for name, value in variables.items() if value and re.fullmatch(r"[\w.-]+", name)}


def extract_generated_secrets(value: str) -> list[str]:
    """Return what looks generated in the value of a variable, such as a licence or the key in a webhook's address."""
    if _PATH.match(value):  # Nix and temporary folders have hashes in their names.
        return []
    return [value, *_list_random_words(value)] if _is_random_as_a_whole(value) else _list_random_words(value)


def is_plain_word(value: str) -> bool:
    """Return whether a person may have chosen ``value`` as a name, such as ``bookshop`` or ``BookShop_dev2``."""
    has_word = re.search(r"[^\W\d_]{4}", value) is not None
    return has_word and all(map(_PART_OF_PLAIN_WORD.fullmatch, re.split("[-_. ]", value))) and not _is_random(value)


def _extract_secrets_from_setting(name: str, value: str) -> Iterator[str]:
    spelled_name = _WORD_BORDER.sub("_", _ENTRY_WITH_CHOSEN_NAME.sub("", name))
    yield from extract_secrets_from_variables({spelled_name: value})
    yield from _list_random_words(value)
    if _FURTHER_SECRET_NAME.search(spelled_name) or _is_random_as_a_whole(value):
        yield value
    for inner_name, inner_value in re.findall(r"(?:^|;) *([\w ]+)=([^;]+)", value):  # as in a connection string
        yield from extract_secrets_from_variables({inner_name: inner_value})


def _read_lines(text: str) -> Iterator[tuple[str, str]]:
    """Yield each name with its value. Programs differ on quotes, escapes and comments, so each reading is yielded."""
    joined = re.sub(r"\\\r?\n", "", text)  # as a shell reads a line that ends with a backslash
    settings = (*_SETTING.findall(text), *_SETTING.findall(joined), *_SETTING_WITHOUT_SIGN.findall(text))
    for name, rest in dict.fromkeys(settings):
        yield name, read_variables(f"VALUE= {rest}").get("VALUE", "")
        for line in (rest, *(comment_start.split(rest)[0] for comment_start in _COMMENT_STARTS)):
            if quoted := _QUOTED_VALUE.match(line):
                yield name, quoted[1]
            is_quoted_whole = quoted and not re.match(r"[^\s,;#]", line[quoted.end() :])
            if not is_quoted_whole and (line != rest or not re.search(r"#\s|\s#", rest)):
                yield name, line.strip()


def _list_expansions(value: str, variables: Mapping[str, str]) -> set[str]:
    """List what a shell or Docker Compose may make of ``value``, given the file's other ``variables``."""
    with_variables = _REFERENCE.sub(lambda match: variables.get(match[1]) or match[2] or match[0], value)
    with_defaults = _REFERENCE.sub(lambda match: match[2] or match[0], value)
    return {value, with_variables, with_defaults, value.replace("$$", "$"), re.sub(r"\\([$`])", r"\1", value)}


def _read_document(text: str) -> list[tuple[str, str]]:
    """List the texts of a document in JSON, TOML or YAML, each with the keys that lead to it."""
    with suppress(ValueError, RecursionError):
        return [*_walk_values("", parse_jsonc_object(text), set())]
    with suppress(TomlError, RecursionError):
        return [*_walk_values("", load_toml(text), set())]
    with suppress(yaml.YAMLError, RecursionError):
        # This loader makes only texts, lists and mappings. It also takes a list in JSON, apart from its tabs.
        documents = [*yaml.load_all(text.replace("\t", " "), yaml.BaseLoader)]
        return [(name, value) for name, value in _walk_values("", documents, set()) if name]
    return []


def _walk_values(name: str, value: object, visited: set[int]) -> Iterator[tuple[str, str]]:
    if isinstance(value, str):
        yield name, value
    elif isinstance(value, dict) and id(value) not in visited:  # Aliases of YAML could multiply the work.
        visited.add(id(value))
        for key, child in value.items():
            yield from _walk_values(f"{name}.{key}".strip("."), child, visited)
    elif isinstance(value, list) and id(value) not in visited:
        visited.add(id(value))
        for previous, child in zip(("", *value), value, strict=False):
            is_option = isinstance(previous, str) and re.fullmatch(r"--[\w-]+", previous)  # as in [--api-key, KEY]
            yield from _walk_values(f"{name} {previous}" if is_option else name, child, visited)


def _list_random_words(text: str) -> list[str]:
    return [*filter(_is_random, (*_TOKEN.findall(text), *_KEY_LINE.findall(text)))]


def _is_random_as_a_whole(value: str) -> bool:
    """Return whether ``value`` is one generated key, with or without signs, and no address or sentence that has one."""
    if re.search(r"\s|://", value):
        return False
    has_signs = _SIGN.search(value) is not None
    return bool(_list_random_words(value)) or (has_signs and _is_random(re.sub("[^A-Za-z0-9]", "", value)))


def _is_random(token: str) -> bool:
    """Return whether a part of ``token`` looks generated, unlike ``shop_test_2024`` or ``ConnectionStrings``."""
    parts = [part for part in re.split("[_-]", token) if len(part) >= _MIN_RANDOM_CHARS]
    is_scrambled = any(len(part) <= _MAX_CHARS_PER_RANDOM_WORD * len(_WORD.findall(part)) for part in parts)
    return is_scrambled or bool(_UUID.search(token)) or any(map(_HEXADECIMAL.fullmatch, parts))
