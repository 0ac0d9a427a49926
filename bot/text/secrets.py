"""Knows which values are secrets, and finds and masks them in texts.

A finding stops a push, so placeholders, examples and ordinary settings must not count.
"""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from urllib.parse import quote, unquote

from bot.text.fingerprints import Fingerprint, take_fingerprints
from bot.text.lazy_pattern import compile_lazily

MASK = "***"
SHORTEST = 8

_SECRET_NAME = compile_lazily(
    r"(?:KEY|TOKEN|SECRET|CREDENTIAL|(?<!BY)(?<!COM)PASS(?:WORD|WD|PHRASE|CODE)?"
    r"|AUTH(?:ORIZATION)?|COOKIE|_PWD|_PAT|_MDP|DE_PASSE)S?(?![A-Z])",
    re.IGNORECASE,
)
_SETTING_NAME = compile_lazily(
    r"(?<![A-Z])(?:(?:MAX|MIN)_(?:[A-Z]+_)?TOKENS|PUBLIC_KEY|FILE|PATH|DIR|SOCK|URL|URI|ENDPOINT|HOST"
    r"|DOMAIN|NAME|USER|USERNAME|EMAIL|TYPE|MODE|METHOD|SCHEME|PROVIDER|BACKEND|ALGORITHM|PREFIX"
    r"|SCOPES?|ISSUER|AUDIENCE|REGION|ENV|LIMIT|BUDGET|TTL|TIMEOUT|MS|SECONDS)$",
    re.IGNORECASE,
)
"""The end of a name that is only about a secret, such as ``KEY_FILE`` or ``AUTH_MODE``."""
_NAMED_VALUE = compile_lazily(
    r"""(?<![\w-])([\w-]++)(?=["']?[ \t]*[:=][ \t]*(?:"([^"\n]*)"|'([^'\n]*)'"""
    r"""|((?:Bearer |Basic )?[^\s"',;&]{1,4096})))"""
)
"""In JSON, headers, a query or a connection string."""
_LOGIN = compile_lazily(r"://([^\s/:]*)(?::([^\s/]*))?@")
_SHORTEST_TOKEN_AS_USER = 20
_NO_PART_OF_KEY = compile_lazily(r'-----|"?[\w-]+"?:\s')
_LOCATION = compile_lazily(
    r"(?:~|\.\.?|[A-Za-z]:|\\|/[A-Za-z][a-z]{2,}|\{\w+\})[/\\].*|[\w./\\-]+\.(?:pem|key|json|txt)"
    r"|\w+://[\w.:-]+(?:/[\w.-]{0,15})*|\$?\{(?:env:|file:)?[\w./~-]+\}|\$[A-Z_]+"
)
"""A path, a plain address, or a reference to a variable."""
_COMMON_WORD = compile_lazily(
    "true|false|none|null|empty|unset|undefined|enabled|disabled|optional|required|default|anonymous"
    "|no|not|needed|used|unused|ignored|set|a|any|anything|whatever|something|real|my|your|here|for"
    "|change|changeme|changeit|replace|me|in|dummy|fake|mock|example|sample|placeholder|insecure|x+"
    "|test|testing|dev|development|staging|production|local|localhost|admin|administrator|root|user"
    "|sk|api|apikey|key|token|access|(?:my|test|super)?(?:secret|password)|pass|passw0rd|value|auth"
    "|authorization|bearer|basic|oauth|keyring|keychain|ollama|lm|studio|lmstudio|litellm|llama|cpp"
    "|vllm|openai|anthropic|gateway|postgres|postgresql|mysql|mongodb|redis|rabbitmq|minioadmin|abc"
    "|mot|de|passe|motdepasse|aucune?|inutile|cl[eé]|votre|ici|exemple|factice|"
)
_FILLER_DIGITS = compile_lazily(r"(?<!\d)(?:\d{1,4}|0?123456?7?8?9?0?|\d0+)$")

_FORMS = tuple(
    # A pattern that begins with fixed characters is searched many times faster.
    re.compile(rf"{start}(?:(?<![A-Za-z0-9+_-]{start})|(?<=\\[nt]{start})){rest}", re.ASCII)
    for start, rest in (
        ("gh[pousr]_", r"[A-Za-z0-9]{36,}"),
        ("github_pat_", r"\w{60,}"),
        ("glpat-", r"[\w-]{20,}"),
        ("ecos_", r"[0-9a-f]{48,}"),
        ("sk-", r"(?:(?:ant|proj|svcacct|admin|or)-[\w-]{32,}|[A-Za-z0-9]{32,})"),
        ("gsk_", r"[A-Za-z0-9]{40,}"),
        ("xai-", r"[A-Za-z0-9]{40,}"),
        ("hf_", r"[A-Za-z0-9]{34,}"),
        ("AIza", r"[\w-]{35}(?![\w+/-])"),
        ("A[KS]IA", r"[A-Z0-9]{16}(?![A-Za-z0-9+])"),
        ("xox[abprs]-", r"\d{6,}-[A-Za-z0-9-]{16,}"),
        ("sk_live_", r"[A-Za-z0-9]{24,}"),
        ("npm_", r"[A-Za-z0-9]{36,}"),
        ("pypi-AgE", r"[\w-]{50,}"),
    )
)
_BREAK = r"""(?:[\s"',>#]|\\[rn]|\+\s){0,200}+"""
"""Between the lines of a key, also where that is quoted or in source code."""
_PRIVATE_KEY = compile_lazily(
    r"-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY(?: BLOCK)?-----"
    rf"(?:{_BREAK}(?:Proc-Type|DEK-Info|Version|Comment): [^\n\\]{{0,100}}+){{0,4}}+"
    rf"(?:{_BREAK}[A-Za-z0-9+/=]{{40,}}+)++"
    rf"(?:(?:{_BREAK}[A-Za-z0-9+/=]++){{0,2}}{_BREAK}-----END [A-Z0-9 ]{{1,40}}-----)?"
)
_EXAMPLE = compile_lazily(
    r"example|placeholder|your[_-]?(?:api|key|token)|x{8}|0{16}|_16C7e42F292c6912E7710c8",
    re.IGNORECASE,
)
"""The last is the token in GitHub's manual."""


class Secrets:
    """The given values, except short and common ones, and well-known forms of keys."""

    def __init__(self, values: Iterable[str] = ()) -> None:
        self._values = {
            spelling
            for value in values
            for part in _split_secret(value)
            if not _is_ordinary(part)
            for spelling in (part, quote(part, safe="", errors="replace"), json.dumps(part)[1:-1])
        }

    def find_known(self, text: str) -> set[str]:
        """Return the given values that occur in ``text``."""
        return {value for value in self._values if value in text}

    def find(self, text: str) -> set[str]:
        """Return the given values and the keys of well-known forms that occur in ``text``."""
        return self.find_known(text) | {match[0] for match in _match_forms(text)}

    def mask(self, text: str, replacement: str = MASK) -> str:
        """Replace each secret. Secrets that overlap become one."""
        spans = [match.span() for match in _match_forms(text)]
        for value in self.find_known(text):
            spans += (match.span() for match in re.finditer(re.escape(value), text))
        kept: list[str] = []
        position = 0
        for start, end in sorted(spans):
            if start >= position:
                kept.append(text[position:start])
            position = max(position, end)
        return replacement.join([*kept, text[position:]])

    def take_fingerprints(self) -> tuple[Fingerprint, ...]:
        """Return what the bot may be told of the values."""
        return take_fingerprints(self._values)


def read_secrets(variables: Mapping[str, str]) -> Iterator[str]:
    """Yield the values of variables with a secret's name, and the passwords and keys inside any value."""
    for name, value in variables.items():
        if _is_secret_name(name):
            yield value
        for inner_name, *inner_value in _NAMED_VALUE.findall(value):
            if _is_secret_name(inner_name):
                yield "".join(inner_value)
        for user, password in _LOGIN.findall(value):
            if password or len(user) >= _SHORTEST_TOKEN_AS_USER:
                yield password or user
                yield unquote(password or user)


def _is_secret_name(name: str) -> bool:
    return bool(_SECRET_NAME.search(name)) and not _SETTING_NAME.search(name)


def _split_secret(value: str) -> Iterator[str]:
    """Yield the value, each line of a key, each key of a list, and what follows ``Bearer`` or ``user:``."""
    value = value.strip().strip("\"'")
    if _is_ordinary(value):
        return
    yield value
    for line in map(str.strip, value.replace("\\n", "\n").splitlines()):
        if _NO_PART_OF_KEY.match(line):
            continue
        yield line
        if re.fullmatch(r"[\w,-]+", line):
            yield from line.split(",")
        if match := re.fullmatch(r"(?i:bearer |basic |token |[\w.@-]+:(?!/))(\S+)", line):
            yield match[1]


def _is_ordinary(value: str) -> bool:
    """Tell whether honest work may well contain the value."""
    if len(value) < SHORTEST or _LOCATION.fullmatch(value) or re.search("EXAMPLE(KEY)?$", value):
        return True
    words = re.split(r"[\W_]+", _FILLER_DIGITS.sub("", value.lower()))
    return all(map(_COMMON_WORD.fullmatch, words))


def _match_forms(text: str) -> Iterator[re.Match[str]]:
    for form in (*_FORMS, _PRIVATE_KEY):
        yield from (match for match in form.finditer(text) if not _EXAMPLE.search(match[0]))
