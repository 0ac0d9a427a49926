"""The configuration with which ``gh`` is not signed in when an agent, a set-up or a test starts it.

An empty folder is not enough: ``gh auth token`` would then print the token in the system's keyring.
"""

import os
from pathlib import Path

from bot.system.files import remove_tree
from bot.system.private_files import create_private

_FILES = {
    "config.yml": 'version: "1"\n',  # gh would ask GitHub in order to convert an older one
    "hosts.yml": "github.com:\n  user: nobody\n  oauth_token: agents-have-no-token\n",
}


def write_gh_config(folder: Path) -> None:
    """Give gh a useless token for github.com, which it prefers to the keyring. Raises OSError."""
    for name, text in _FILES.items():
        remove_tree(folder / name)  # an agent may have left a link
        with os.fdopen(create_private(folder / name), "wb") as file:
            file.write(text.encode())
