"""The variables that an agent, a set-up command and a test command get: a short list, and no GitHub credential."""

import os
import sysconfig
from collections.abc import Iterable, Mapping

from bot.config.installation import IN_RUN
from bot.config.variables import CREDENTIAL_NAME, is_credential
from bot.errors import Misconfigured
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES, USER_VARIABLES
from bot.text.secrets import Secrets, read_secrets

_CERTIFICATES = ("SSL_CERT_FILE", "SSL_CERT_DIR", "NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE")
FIXED = {
    IN_RUN: "1",
    "TERM": "dumb",
    "NO_COLOR": "1",
    "PYTHONUNBUFFERED": "1",  # output is the sign of life
    "PYTHONIOENCODING": "utf-8",
    "NoDefaultCurrentDirectoryInExePath": "1",  # for batch files, which would run a repository's node.exe
    "GIT_TERMINAL_PROMPT": "0",
    "GIT_SSH_COMMAND": "false",
    "GIT_EDITOR": "true",
    # As with `git -c`. GIT_CONFIG_VALUE_0 would be empty, and the shells of Windows drop empty variables.
    "GIT_CONFIG_PARAMETERS": "'credential.helper=' 'core.askPass=' 'http.extraHeader='",
}


def of_machine(given: Mapping[str, str]) -> dict[str, str]:
    """What every program needs. The PATH has no relative folder, and leads to ``ecos``."""
    names = (*SYSTEM_VARIABLES, *USER_VARIABLES, *_CERTIFICATES, "DO_NOT_TRACK")
    kept = {name: given[name] for name in names if name in given}
    proxies = {
        name: text for name, text in given.items() if name in PROXY_VARIABLES and "@" not in text
    }
    folders = [*given.get("PATH", os.defpath).split(os.pathsep), sysconfig.get_path("scripts")]
    absolute = [one for one in dict.fromkeys(folders) if os.path.isabs(one.strip('"'))]  # noqa: PTH117
    return kept | proxies | {"PATH": os.pathsep.join(absolute)}


def listed(names: Iterable[str], given: Mapping[str, str]) -> dict[str, str]:
    """Those of ``names`` that are set. Raises Misconfigured if one has a credential under another name."""
    own = Secrets(read_credentials(given))
    kept = {name: given[name] for name in names if name in given}
    for name, text in kept.items():
        if is_credential(name, text) or own.find_known(text):
            raise Misconfigured(
                f"{name} holds a credential for GitHub or ecos, which no agent gets: unset it, or remove it "
                "from the profile's variables"
            )
    return kept


def read_credentials(given: Mapping[str, str]) -> list[str]:
    """Return the secrets in the variables of GitHub and ecos."""
    return [
        *read_secrets(
            {name: text for name, text in given.items() if CREDENTIAL_NAME.fullmatch(name)}
        )
    ]
