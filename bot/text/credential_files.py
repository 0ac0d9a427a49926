"""Recognizes files that hold credentials, by their names and their contents."""

import re

from bot.text.lazy_pattern import compile_lazily
from bot.text.secrets import SecretScanner, extract_secrets_from_variables

_CREDENTIAL_FILE_NAME = compile_lazily(
    r"""(?:^|/)(?: \.env(?:[._-][^/]+)? | [^/]+\.env | id_(?:rsa|dsa|ecdsa|ed25519)(?:[_-][^/.]+)?
      | [^/]+\.(?:p12|pfx|jks|keystore|ppk) | [._]netrc | \.git-credentials
      | \.pypirc | \.pgpass | \.aws/credentials )$""",
    re.IGNORECASE | re.VERBOSE,
)
_SUSPECT_FILE_NAME = compile_lazily(
    r"""(?:^|/)(?: \.(?:npmrc|envrc|htpasswd|dockercfg) | \.docker/config\.json | \.kube/config | kubeconfig
      | [^/]+\.(?:pem|key|p8|kdbx|tfvars|tfstate(?:\.backup)?) | \.(?:ssh|gnupg|secrets)/.+
      | (?:[^/]*[._-])?(?:secrets?|credentials?|passwords?|service[_-]?account)
        (?:(?:[._-][^/]*)?\.(?:json|ya?ml|toml|ini|cfg|conf|txt|xml|csv|properties))?
      | secrets/[^/.]+(?:\.(?:json|ya?ml|txt|toml|ini|cfg|conf))?
      | (?:token|api[_-]?keys?|cookies)\.(?:json|txt) | ^auth\.json | local\.settings\.json
      | \.dev\.vars | \.vault[_-]?pass(?:word)? )$""",
    re.IGNORECASE | re.VERBOSE,
)
"""Matches files that often hold credentials. That is too uncertain to stop a push, but a model can do without them."""
_EXAMPLE_FILE_NAME = compile_lazily(r"(?:\b|_)(?:ex[ae]mple|sample|template|dist|defaults?)\b[^/]*$", re.IGNORECASE)
_PRIVATE_KEY_HEADER = compile_lazily(r"\s*-----BEGIN [A-Z0-9 ]*PRIVATE KEY|PuTTY-User-Key-File-")
_LITERAL_VALUE = compile_lazily(r"(?=.*[0-9])[^\s(\[{]+")
"""Matches a literal value, as in ``password = "h4x9…"``, but not code, as in ``token = read(file)``."""
_ASSIGNMENT_PATTERNS = tuple(
    re.compile(pattern, re.VERBOSE | re.MULTILINE)
    for pattern in (
        r"""(?<![\w-]) ([\w-]++) ["']?\]? [ \t]*+
            (?: :=? | =>? | \|\| | \?\? | (?<=["']), | :[\w .|\[\]]{1,60}= ) [ \t]*+
            (?: \w++\( (?:default=)? )? ["'] (?:Bearer[ ]|Basic[ ])? ([^\s"']++) ["']""",
        r"<([\w-]++)> ([^\s<]++) </",
        r"^ENV [ ]++ (\w++) [ ]++ (\S++)",
    )
)
"""Patterns that capture a name and its value in source code, in XML and in a Dockerfile."""


def is_credential_file_name(path: str) -> bool:
    """Return whether ``path`` has a name that is used for credentials, such as ``.env`` or ``id_rsa``."""
    return _CREDENTIAL_FILE_NAME.search(path) is not None


def is_example_file_name(path: str) -> bool:
    """Return whether the name of the file marks it as an example or a template, as in ``.env.example``."""
    return _EXAMPLE_FILE_NAME.search(path) is not None


def starts_with_private_key_header(text: str) -> bool:
    """Return whether ``text`` begins with the header of a private key."""
    return _PRIVATE_KEY_HEADER.match(text) is not None


def is_likely_credential_path(path: str) -> bool:
    """Return whether a file must be kept from a model, judging by its path alone."""
    is_suspect = is_credential_file_name(path) or _SUSPECT_FILE_NAME.search(path) is not None
    return is_suspect and not is_example_file_name(path)


def redact_file_for_model(text: str) -> str | None:
    """Return what a model may read of a file: None if the file contains a key, otherwise its text with
    passwords masked.
    """
    if starts_with_private_key_header(text) or SecretScanner().find(text):
        return None
    return mask_credentials(text)


def mask_credentials(text: str) -> str:
    """Mask keys of well-known forms, and values that the text itself calls a password or a key."""
    secret_values = list(extract_secrets_from_variables({"": text}))
    for name, value in list_assigned_values(text):
        secret_values += extract_secrets_from_variables({name: value})
    return SecretScanner(filter(_LITERAL_VALUE.fullmatch, secret_values)).mask(text)


def list_assigned_values(text: str) -> list[tuple[str, str]]:
    """List each name to which source code, XML or a Dockerfile gives a literal value, with that value."""
    return [pair for pattern in _ASSIGNMENT_PATTERNS for pair in pattern.findall(text)]
