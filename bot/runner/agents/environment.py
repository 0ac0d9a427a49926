"""Selects the environment variables for agents, set-up commands and test commands.

They get only a short list of variables, and no GitHub credential.
"""

import os
import sysconfig
from collections.abc import Iterable, Mapping

from bot.basics.errors import Misconfigured
from bot.config.installation import IN_AGENT_RUN_VARIABLE
from bot.config.notify import list_secret_addresses
from bot.config.variables import CREDENTIAL_NAME, is_credential
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES, USER_VARIABLES
from bot.text.secrets import SecretScanner, extract_secrets_from_variables

CERTIFICATE_VARIABLES = ("SSL_CERT_FILE", "SSL_CERT_DIR", "NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE")
_GIT_SETTINGS_VARIABLE = "GIT_CONFIG_PARAMETERS"
FIXED_VARIABLES = {
    IN_AGENT_RUN_VARIABLE: "1",
    "PYTHONUNBUFFERED": "1",  # output is the sign of life
    "NoDefaultCurrentDirectoryInExePath": "1",  # for batch files, which would run a repository's node.exe
    "GIT_TERMINAL_PROMPT": "0",
    "GIT_SSH_COMMAND": "false",
    "GIT_EDITOR": "true",
    # As with `git -c`. GIT_CONFIG_VALUE_0 would be empty, and the shells of Windows drop empty variables.
    _GIT_SETTINGS_VARIABLE: "'credential.helper=' 'core.askPass=' 'http.extraHeader=' 'core.longpaths=true'",
}
"""The variables that are always set to the same values, so that programs run without a terminal or git credentials."""
AGENT_COLOUR_VARIABLES = {"TERM": "dumb", "NO_COLOR": "1"}
"""The settings for colours that an agent gets. Other programs get the person's own."""
_COLOUR_VARIABLES = (
    *("TERM", "COLORTERM", "NO_COLOR", "FORCE_COLOR", "CLICOLOR", "CLICOLOR_FORCE"),
    *("PY_COLORS", "PYTHON_COLORS", "NODE_DISABLE_COLORS", "CARGO_TERM_COLOR"),
)
_ENCODING_VARIABLES = ("PYTHONUTF8", "PYTHONIOENCODING", "PYTHONLEGACYWINDOWSSTDIO", "PYTHONCOERCECLOCALE")
_LOCALE_VARIABLES = (
    *("LANGUAGE", "LC_COLLATE", "LC_MESSAGES", "LC_MONETARY", "LC_NUMERIC", "LC_TIME"),
    *("LC_ADDRESS", "LC_IDENTIFICATION", "LC_MEASUREMENT", "LC_NAME", "LC_PAPER", "LC_TELEPHONE"),
)


def build_git_variables(settings: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return the variable that gives git these ``settings`` in addition to the fixed ones."""
    quoted = ("'" + f"{key}={value}".replace("'", "'\\''") + "'" for key, value in settings)
    return {_GIT_SETTINGS_VARIABLE: " ".join((FIXED_VARIABLES[_GIT_SETTINGS_VARIABLE], *quoted))}


def select_base_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variables of ``environment`` that every program needs.

    The returned PATH has no relative folder, and includes the folder of ``ecos``.
    """
    names = (*SYSTEM_VARIABLES, *USER_VARIABLES, *CERTIFICATE_VARIABLES, "DO_NOT_TRACK")
    selected = {name: environment[name] for name in names if name in environment}
    proxies = {name: value for name, value in environment.items() if name in PROXY_VARIABLES and "@" not in value}
    folders = [*environment.get("PATH", os.defpath).split(os.pathsep), sysconfig.get_path("scripts")]
    absolute = [folder for folder in dict.fromkeys(folders) if os.path.isabs(folder.strip('"'))]  # noqa: PTH117
    return selected | proxies | {"PATH": os.pathsep.join(absolute)}


def select_colour_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the person's own settings for colours."""
    return {name: environment[name] for name in _COLOUR_VARIABLES if name in environment}


def select_encoding_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the person's own settings for encodings."""
    return {name: environment[name] for name in _ENCODING_VARIABLES if name in environment}


def select_locale_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the parts of the person's locale that are not among the base variables."""
    return {name: environment[name] for name in _LOCALE_VARIABLES if name in environment}


def refuse_credentials(variables: Mapping[str, str], environment: Mapping[str, str]) -> None:
    """Raise Misconfigured if one of ``variables`` holds a credential for GitHub or ecos, even under another name."""
    credentials = SecretScanner(read_credentials(environment))
    for name, value in variables.items():
        if is_credential(name, value) or credentials.find_known_secret_values(value):
            raise Misconfigured(
                f"{name} holds a credential for GitHub or ecos, which no agent gets: unset it, or remove it "
                "from the profile's variables"
            )


def read_credentials(environment: Mapping[str, str]) -> list[str]:
    """Return the secrets that the environment variables of GitHub and ecos hold."""
    return [
        *list_secret_addresses(environment),
        *extract_secrets_from_variables(
            {name: value for name, value in environment.items() if CREDENTIAL_NAME.fullmatch(name)}
        ),
    ]
