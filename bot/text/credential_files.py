"""Recognizes files that hold credentials, by their names and their contents."""

import re

from bot.text.secrets import Secrets, read_secrets

_PRIVATE_NAME = re.compile(
    r"""(?:^|/)(?: \.env(?:[._-][^/]+)? | [^/]+\.env | id_(?:rsa|dsa|ecdsa|ed25519)(?:[_-][^/.]+)?
      | [^/]+\.(?:p12|pfx|jks|keystore|ppk) | [._]netrc | \.git-credentials
      | \.pypirc | \.pgpass | \.aws/credentials )$""",
    re.IGNORECASE | re.VERBOSE,
)
_DOUBTFUL_NAME = re.compile(
    r"""(?:^|/)(?: \.(?:npmrc|envrc|htpasswd|dockercfg) | \.docker/config\.json | \.kube/config | kubeconfig
      | [^/]+\.(?:pem|key|p8|kdbx|tfvars|tfstate(?:\.backup)?) | \.(?:ssh|gnupg|secrets)/.+
      | (?:[^/]*[._-])?(?:secrets?|credentials?|passwords?|service[_-]?account)
        (?:(?:[._-][^/]*)?\.(?:json|ya?ml|toml|ini|cfg|conf|txt|xml|csv|properties))?
      | secrets/[^/.]+(?:\.(?:json|ya?ml|txt|toml|ini|cfg|conf))?
      | (?:token|api[_-]?keys?|cookies)\.(?:json|txt) | ^auth\.json | local\.settings\.json
      | \.dev\.vars | \.vault[_-]?pass(?:word)? )$""",
    re.IGNORECASE | re.VERBOSE,
)
"""Such files often hold credentials. That is too unsure to stop a push, but a model can do without them."""
_EXAMPLE_NAME = re.compile(
    r"(?:\b|_)(?:ex[ae]mple|sample|template|dist|defaults?)\b[^/]*$", re.IGNORECASE
)
_KEY_FILE = re.compile(r"\s*-----BEGIN [A-Z0-9 ]*PRIVATE KEY|PuTTY-User-Key-File-")
_LITERAL = re.compile(r"(?=.*[0-9])[^\s(\[{]+")
"""Tells the value in ``password = "h4x9…"`` from the code in ``token = read(file)``."""
_ASSIGNMENTS = tuple(
    re.compile(pattern, re.VERBOSE | re.MULTILINE)
    for pattern in (
        r"""(?<![\w-]) ([\w-]++) ["']?\]? [ \t]*+
            (?: :=? | =>? | \|\| | \?\? | (?<=["']), | :[\w .|\[\]]{1,60}= ) [ \t]*+
            (?: \w++\( (?:default=)? )? ["'] (?:Bearer[ ]|Basic[ ])? ([^\s"']++) ["']""",
        r"<([\w-]++)> ([^\s<]++) </",
        r"^ENV [ ]++ (\w++) [ ]++ (\S++)",
    )
)
"""Names with their values in source code, XML and a Dockerfile."""


def is_private_name(path: str) -> bool:
    return _PRIVATE_NAME.search(path) is not None


def is_example_name(path: str) -> bool:
    return _EXAMPLE_NAME.search(path) is not None


def is_key_file(text: str) -> bool:
    return _KEY_FILE.match(text) is not None


def may_hold_credentials(path: str) -> bool:
    """Tell by its path alone whether a file must be kept from a model."""
    is_suspect = is_private_name(path) or _DOUBTFUL_NAME.search(path) is not None
    return is_suspect and not is_example_name(path)


def screen_file(text: str) -> str | None:
    """Return what a model may read of a file: nothing if it has a key, else its text with passwords masked."""
    if is_key_file(text) or Secrets().find(text):
        return None
    return mask_credentials(text)


def mask_credentials(text: str) -> str:
    """Mask keys of well-known forms, and values that the text itself calls a password or a key."""
    named = list(read_secrets({"": text}))
    for form in _ASSIGNMENTS:
        for name, value in form.findall(text):
            named += read_secrets({name: value})
    return Secrets(filter(_LITERAL.fullmatch, named)).mask(text)
