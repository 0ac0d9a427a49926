"""Knows the environment variables with which people tell installers where packages come from.

An installer that runs without one takes a package of the same name from the public registry. Case never counts, since
npm reads both, and Windows changes it.
"""

import re
from collections.abc import Iterable

from bot.text.secrets import SecretScanner, extract_secrets_from_variables

_NPM = "P?NPM_CONFIG_"
"""The prefix of npm's settings, which pnpm, Bun and Yarn 1 read too."""
_NPM_HOST = r"(?://[^\s=]+:)?"
"""What makes a setting of npm hold for one registry, as in ``npm_config_//npm.acme.test/:_authToken``."""

_SOURCES = (
    r"PIP_(?:(?:EXTRA_)?INDEX_URL|PYPI_URL|NO_INDEX|FIND_LINKS|TRUSTED_HOSTS?|CERT|PROXY|KEYRING_PROVIDER)",
    r"UV_(?:(?:DEFAULT_|NO_)?INDEX|(?:EXTRA_)?INDEX_URL|INDEX_STRATEGY|FIND_LINKS|TORCH_BACKEND|NO_CONFIG)",
    r"UV_(?:INSECURE_HOST|NATIVE_TLS|SYSTEM_CERTS|KEYRING_PROVIDER|(?:PYTHON|PYPY)_INSTALL_MIRROR)",
    r"POETRY_(?:REPOSITORIES_\w+_URL|CERTIFICATES_\w+(?<!CLIENT)_CERT|PYPI_MIRROR_URL)",
    r"PIPENV_PYPI_MIRROR|PDM_PYPI_(?:\w+_)?URL|(?:CONDA|MAMBA)_(?:(?:DEFAULT_)?CHANNELS|CHANNEL_(?:ALIAS|PRIORITY))",
    rf"(?:{_NPM}|YARN_)(?:(?:@[\w.-]+:)?REGISTRY|{_NPM_HOST}(?:CA|CAFILE|ALWAYS[_-]AUTH)|STRICT[_-]SSL)",
    rf"{_NPM}(?:REGISTRIES|REPLACE[_-]REGISTRY[_-]HOST)",
    r"YARN_(?:NPM_(?:REGISTRY_SERVER|REGISTRIES|SCOPES|ALWAYS_AUTH)|RC_FILENAME)",
    r"YARN_(?:UNSAFE_HTTP_WHITELIST|HTTPS_CA_FILE_PATH|ENABLE_STRICT_SSL)",
    r"BUN_CONFIG_REGISTRY|COREPACK_(?:NPM_REGISTRY|INTEGRITY_KEYS)",
    r"GO(?:PROXY|PRIVATE|NOPROXY|SUMDB|NOSUMDB|INSECURE|VCS|AUTH)",
    r"CARGO_(?:REGISTRIES_\w+_(?:INDEX|PROTOCOL|CREDENTIAL_PROVIDER)|SOURCE_\w+|HTTP_CAINFO)",
    r"CARGO_REGISTRY_(?:DEFAULT|GLOBAL_CREDENTIAL_PROVIDERS)|BUNDLE_MIRROR__\S+",
    r"JSR_URL|RUSTUP_DIST_SERVER|MVNW_REPOURL|MAVEN_MIRROR_URL|COURSIER_REPOSITORIES|RESTORESOURCES",
    r"PUB_HOSTED_URL|HEX_MIRROR(?:_URL)?|JULIA_PKG_SERVER|RENV_CONFIG_REPOS_OVERRIDE",
)
_SETTINGS_FILES = (rf"(?:PIP|UV|PDM|PIXI)_CONFIG_FILE|{_NPM}(?:USER|GLOBAL)CONFIG|GOENV|CONDARC|MAMBARC|GEMRC",)
_USER_NAMES = (
    r"(?:UV_INDEX_\w+|POETRY_HTTP_BASIC_\w+|PDM_PYPI(?:_\w+)?|COREPACK_NPM)_USERNAME",
    rf"{_NPM}//[^\s=]+:USERNAME",
)
_PASSWORDS = (
    r"(?:UV_INDEX_\w+|POETRY_HTTP_BASIC_\w+|PDM_PYPI(?:_\w+)?|COREPACK_NPM)_PASSWORD",
    r"(?:PIP|POETRY_CERTIFICATES_\w+)_CLIENT_CERT",
    rf"{_NPM}{_NPM_HOST}(?:_AUTH|_AUTHTOKEN|_PASSWORD)",
    r"YARN_NPM_AUTH_(?:TOKEN|IDENT)|BUN_CONFIG_TOKEN|COREPACK_NPM_TOKEN|CARGO_REGISTRIES_\w+_TOKEN",
)
"""What signs in at a source. A token that only publishes, such as ``CARGO_REGISTRY_TOKEN``, is not among them."""

SETTINGS_FOLDER_VARIABLES = ("CARGO_HOME", "POETRY_CONFIG_DIR", "POETRY_HOME")
"""The variables that move the folder in which an installer finds its sources, and keeps its credentials."""


def _compile(patterns: Iterable[str]) -> re.Pattern[str]:
    return re.compile("|".join(patterns), re.IGNORECASE | re.ASCII)


_ANY_PATTERN = _compile((*_SOURCES, *_SETTINGS_FILES, *_USER_NAMES, *_PASSWORDS))
_SETTINGS_FILE_PATTERN = _compile(_SETTINGS_FILES)
_USER_NAME_PATTERN = _compile(_USER_NAMES)
_PASSWORD_PATTERN = _compile(_PASSWORDS)
_TOKEN_AS_USER_PATTERN = re.compile(r"[\w-]{20,}")
_SIGN_IN_PATTERN = re.compile(r"(?<=://)[^\s/]*@")


def is_source_variable(name: str) -> bool:
    """Return whether the variable names a source of packages, or is needed to reach one."""
    return bool(_ANY_PATTERN.fullmatch(name))


def names_settings_file(name: str) -> bool:
    return bool(_SETTINGS_FILE_PATTERN.fullmatch(name))


def has_password(name: str, value: str) -> bool:
    """Return whether the source variable ``name`` holds a password or a token."""
    if _PASSWORD_PATTERN.fullmatch(name):
        return bool(value)
    if _USER_NAME_PATTERN.fullmatch(name):  # Some registries take their token as the user's name.
        return bool(_TOKEN_AS_USER_PATTERN.fullmatch(value))
    # The name says nothing here: `GOAUTH=netrc` and the public keys of Corepack are no secrets.
    is_in_address = "://" in value and any(extract_secrets_from_variables({"": value}))
    return is_in_address or bool(SecretScanner().find(value))


def remove_sign_in(value: str) -> str:
    """Return ``value`` without the user and the password of each address in it."""
    return _SIGN_IN_PATTERN.sub("", value)
