"""Writes a configuration that keeps ``gh`` signed out when an agent, a set-up command or a test starts it.

An empty folder is not enough: ``gh auth token`` would then print the token in the system's keyring.
"""

import os
from pathlib import Path

from bot.system.files import remove_tree
from bot.system.private_files import create_private_file

_CONFIG_FILES = {
    "config.yml": 'version: "1"\n',  # gh would ask GitHub in order to convert an older one
    "hosts.yml": "github.com:\n  user: nobody\n  oauth_token: agents-have-no-token\n",
}
"""The content of each of gh's configuration files, by file name."""


def write_gh_config(folder: Path) -> None:
    """Write a gh configuration with a useless token for github.com into ``folder``.

    gh prefers this token to the one in the keyring. Raises OSError.
    """
    for name, text in _CONFIG_FILES.items():
        remove_tree(folder / name)  # an agent may have left a link
        with os.fdopen(create_private_file(folder / name), "wb") as file:
            file.write(text.encode())
