"""Decides which values are secrets, and finds and masks them in texts.

A match stops a push, so placeholders, examples and ordinary settings must not count as secrets.
"""

import json
import re
from collections.abc import Iterable, Iterator, KeysView, Mapping
from functools import cached_property
from typing import Self
from urllib.parse import quote, unquote

from bot.text.fingerprints import Fingerprint, compute_secret_fingerprints
from bot.text.github_tokens import WHOLE_TOKEN_FORMS
from bot.text.lazy_pattern import compile_lazily

MASK = "***"
MIN_SECRET_LENGTH = 8
_MAX_VALUES_WITHOUT_INDEX = 300
"""With more values, each position of a text is looked up, instead of the text being searched for each value."""

_SECRET_NAME = compile_lazily(
    r"(?:KEY|TOKEN|SECRET|CREDENTIAL|(?<!BY)(?<!COM)PASS(?:WORD|WD|PHRASE|CODE)?"
    r"|AUTH(?:ORIZATION)?|COOKIE|_PWD|_PAT|_MDP|DE_PASSE)S?(?![A-Z])",
    re.IGNORECASE,
)
_SETTING_NAME_SUFFIX = compile_lazily(
    r"(?<![A-Z])(?:(?:MAX|MIN)_(?:[A-Z]+_)?TOKENS|PUBLIC_KEY|FILE|PATH|DIR|SOCK|URL|URI|ENDPOINT|HOST"
    r"|DOMAIN|NAME|USER|USERNAME|EMAIL|TYPE|MODE|METHOD|SCHEME|PROVIDER|BACKEND|ALGORITHM|PREFIX"
    r"|SCOPES?|ISSUER|AUDIENCE|REGION|ENV|LIMIT|BUDGET|TTL|TIMEOUT|MS|SECONDS"
    r"|HELPER|ENV_VAR|(?-i:env_?[kK]ey))$",  # With these, the settings of agents name a program or a variable.
    re.IGNORECASE,
)
"""Matches the end of a name that describes a secret without holding one, such as ``KEY_FILE`` or ``AUTH_MODE``."""
_NAME_VALUE_PAIR = compile_lazily(
    r"""(?<![\w-])([\w-]++)(?=["']?[ \t]*[:=][ \t]*(?:"([^"\n]*)"|'([^'\n]*)'"""
    r"""|((?:Bearer |Basic )?[^\s"',;&]{1,4096})))"""
)
"""Matches a name and its value in JSON, in headers, in a query or in a connection string."""
_URL_CREDENTIALS = compile_lazily(r"://([^\s/:]*)(?::([^\s/]*))?@")
_MIN_TOKEN_AS_USER_LENGTH = 20
"""The length from which the user name in a URL without a password is taken for a token."""
_KEY_HEADER_LINE = compile_lazily(r'-----|"?[\w-]+"?:\s')
_PATH_OR_REFERENCE = compile_lazily(
    r"(?:~|\.\.?|[A-Za-z]:|\\|/[A-Za-z][a-z]{2,}|\{\w+\})[/\\].*|[\w./\\-]+\.(?:pem|key|json|txt)"
    r"|\w+://[\w.:-]+(?:/[\w.-]{0,15})*|\$?\{(?:env:|file:)?[\w./~-]+\}|\$[A-Z_]+|0\.\d+"
)
"""Matches a path, a plain URL, a reference to a variable, or a fraction such as the price of a token."""
_RARE_SIGN = compile_lazily(r"[^\w\s./\\:~${}-]")
_MIN_RARE_SIGNS_OF_KEY = 4
"""With so many different signs a value is a key, even if it begins like a path or has no letters."""
_BASE64_LIKE_PATH = compile_lazily(r"(?=.*[+=])/[A-Za-z0-9+/]+=*")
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

_KNOWN_KEY_PATTERNS = tuple(
    # A pattern that begins with fixed characters is searched many times faster.
    re.compile(rf"{start}(?:(?<![A-Za-z0-9+_-]{start})|(?<=\\[nt]{start})){rest}", re.ASCII)
    for start, rest in (
        *WHOLE_TOKEN_FORMS,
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
_KEY_LINE_BREAK = r"""(?:[\s"',>#]|\\[rn]|\+\s){0,200}+"""
"""Matches what separates the lines of a private key, also where the key is quoted or embedded in source code."""
_PRIVATE_KEY = compile_lazily(
    r"-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY(?: BLOCK)?-----"
    rf"(?:{_KEY_LINE_BREAK}(?:Proc-Type|DEK-Info|Version|Comment): [^\n\\]{{0,100}}+){{0,4}}+"
    rf"(?:{_KEY_LINE_BREAK}[A-Za-z0-9+/=]{{40,}}+)++"
    rf"(?:(?:{_KEY_LINE_BREAK}[A-Za-z0-9+/=]++){{0,2}}{_KEY_LINE_BREAK}-----END [A-Z0-9 ]{{1,40}}-----)?"
)
_PRIVATE_KEY_BORDER = compile_lazily(r"-----(BEGIN|END) [A-Z0-9 ]{0,20}PRIVATE KEY")
_FULL_KEY_LINE = compile_lazily(r"[A-Za-z0-9+/=]{40,}")
_LAST_KEY_LINE = compile_lazily(r"(?<![^\s:|])[A-Za-z0-9+/=]{4,}+$")
_MAX_LINES_BETWEEN_KEY_LINES = 20
_EXAMPLE_KEY_HINT = compile_lazily(
    r"example|placeholder|your[_-]?(?:api|key|token)|x{8}|0{16}|_16C7e42F292c6912E7710c8", re.IGNORECASE
)
"""Matches the signs that a key is only an example. The last alternative is from the token in GitHub's manual."""


class SecretScanner:
    """Finds and masks secrets in texts: the given values, and keys in well-known formats.

    Given values that are short or common are ignored. If they come as a mapping, it has the name of each.
    """

    def __init__(self, values: Iterable[str] = ()) -> None:
        names: Mapping[str, str] = values if isinstance(values, Mapping) else {}
        self._names_by_value = {
            spelling: names.get(value, "")
            for value in values
            for part in _split_secret_into_parts(value)
            if not _is_harmless_value(part)
            for spelling in (part, quote(part, safe="", errors="replace"), json.dumps(part)[1:-1])
        }

    @classmethod
    def merge(cls, scanners: Iterable[Self]) -> Self:
        """Return a scanner with the values of all ``scanners``. The last name of a value counts."""
        merged = cls()
        for scanner in scanners:
            merged._names_by_value |= scanner._names_by_value  # noqa: SLF001 they are of this class
        return merged

    def without(self, values: Iterable[str]) -> Self:
        """Return a scanner for which ``values`` are no secrets."""
        remaining = self.merge([self])
        for value in values:
            remaining._names_by_value.pop(value, None)  # noqa: SLF001 it is of this class
        return remaining

    @property
    def values(self) -> KeysView[str]:
        """The given values and their secret parts, in each spelling that is searched for."""
        return self._names_by_value.keys()

    def list_names(self, secrets: Iterable[str]) -> list[str]:
        """List the names of those ``secrets`` that have one. A name that quotes a secret is masked."""
        return sorted({self.mask(name) for name in map(self._names_by_value.get, secrets) if name})

    def find_known_secret_values(self, text: str) -> set[str]:
        """Return those of the values passed to the constructor that occur in ``text``."""
        if len(self.values) <= _MAX_VALUES_WITHOUT_INDEX:
            return {value for value in self.values if value in text}
        index = self._values_by_ending
        return {
            value
            for end in range(MIN_SECRET_LENGTH, len(text) + 1)
            for value in index.get(text[end - MIN_SECRET_LENGTH : end], ())
            if text.endswith(value, 0, end)
        }

    @cached_property
    def _values_by_ending(self) -> dict[str, list[str]]:
        index: dict[str, list[str]] = {}
        for value in self.values:
            index.setdefault(value[-MIN_SECRET_LENGTH:], []).append(value)
        return index

    def find(self, text: str) -> set[str]:
        """Return the secrets that occur in ``text``: the given values, and keys in well-known formats."""
        return self.find_known_secret_values(text) | {match[0] for match in _match_known_key_patterns(text)}

    def mask(self, text: str, replacement: str = MASK) -> str:
        """Replace each secret in ``text`` with ``replacement``. Secrets that overlap are replaced as one."""
        return mask_values(text, self.find_known_secret_values(text), replacement)

    def compute_fingerprints(self) -> tuple[Fingerprint, ...]:
        """Return the fingerprints of the given values, which the bot may be told in place of the values themselves."""
        return compute_secret_fingerprints(self.values)


class PrivateKeyMasker:
    """Masks private keys in output that arrives line by line, of which a ``SecretScanner`` sees too little at once."""

    def __init__(self) -> None:
        self._lines_left = 0
        """For how many lines more of a key is expected. Headers or another stream may come between."""
        self._follows_key_line = False

    def mask_lines(self, text: str) -> str:
        if not self._lines_left and "PRIVATE KEY" not in text:
            return text
        return "\n".join(map(self._mask_line, text.split("\n")))

    def _mask_line(self, line: str) -> str:
        borders = _PRIVATE_KEY_BORDER.findall(line)
        if self._lines_left and line:
            line, count = _FULL_KEY_LINE.subn(MASK, line)
            if self._follows_key_line:
                line = _LAST_KEY_LINE.sub(MASK, line)
            self._follows_key_line = count > 0
            self._lines_left = _MAX_LINES_BETWEEN_KEY_LINES if count else self._lines_left - 1
        if borders:
            self._lines_left = _MAX_LINES_BETWEEN_KEY_LINES if borders[-1] == "BEGIN" else 0
        return line


def mask_values(text: str, values: Iterable[str], replacement: str = MASK) -> str:
    """Mask ``values``, which are known to be secrets, and keys in well-known formats."""
    spans = [match.span() for match in _match_known_key_patterns(text)]
    for value in values:
        spans += (match.span() for match in re.finditer(re.escape(value), text))
    safe_parts: list[str] = []
    position = 0
    for start, end in sorted(spans):
        if start >= position:
            safe_parts.append(text[position:start])
        position = max(position, end)
    return replacement.join([*safe_parts, text[position:]])


def extract_secrets_from_variables(variables: Mapping[str, str]) -> Iterator[str]:
    """Yield the values of the variables whose name suggests a secret, and the passwords and keys inside any value."""
    for name, value in variables.items():
        if _does_name_suggest_secret(name):
            yield value
        for inner_name, *inner_value in _NAME_VALUE_PAIR.findall(value):
            if _does_name_suggest_secret(inner_name):
                yield "".join(inner_value)
        for user, password in _URL_CREDENTIALS.findall(value):
            if password or len(user) >= _MIN_TOKEN_AS_USER_LENGTH:
                yield password or user
                yield unquote(password or user)


def _does_name_suggest_secret(name: str) -> bool:
    return bool(_SECRET_NAME.search(name)) and not _SETTING_NAME_SUFFIX.search(name)


def _split_secret_into_parts(value: str) -> Iterator[str]:
    """Yield the value and its secret parts: each line of a key, each key of a list, and what follows
    ``Bearer`` or ``user:``.
    """
    written = value.strip()
    value = written.strip("\"'")
    if _is_harmless_value(value):
        return
    yield value
    if written[0] != written[-1]:  # A quote at only one end is a sign of the key.
        yield written
    for line in map(str.strip, value.replace("\\n", "\n").splitlines()):
        if _KEY_HEADER_LINE.match(line):
            continue
        yield line
        if re.fullmatch(r"[\w,-]+", line):
            yield from line.split(",")
        if match := re.fullmatch(r"(?i:bearer |basic |token |[\w.@-]+:(?!/))(\S+)", line):
            yield match[1]


def _is_harmless_value(value: str) -> bool:
    """Return whether legitimate work may well contain ``value``, since it is short, a path, an example or
    only common words.
    """
    if len(value) < MIN_SECRET_LENGTH:
        return True
    if len({*_RARE_SIGN.findall(value)}) >= _MIN_RARE_SIGNS_OF_KEY or _BASE64_LIKE_PATH.fullmatch(value):
        return False
    if _PATH_OR_REFERENCE.fullmatch(value) or re.search("EXAMPLE(KEY)?$", value):
        return True
    if re.fullmatch("-----[A-Z0-9 ]+-----", value):  # the first line of a key
        return True
    words = re.split(r"[\W_]+", _FILLER_DIGITS.sub("", value.lower()))
    return all(map(_COMMON_WORD.fullmatch, words))


def _match_known_key_patterns(text: str) -> Iterator[re.Match[str]]:
    """Yield the matches of private keys and of keys in well-known formats, except those that are examples."""
    for pattern in (*_KNOWN_KEY_PATTERNS, _PRIVATE_KEY):
        yield from (match for match in pattern.finditer(text) if not _EXAMPLE_KEY_HINT.search(match[0]))
