"""Finds the files and folders of this machine that package sources name, so that isolation can show them."""

import os
import re
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname

from bot.config.lenient_text import decode_for_search
from bot.runner.agents.fence.layouts import CREDENTIAL_PATTERN
from bot.runner.agents.source_variables import is_source_variable, names_settings_file
from bot.system.small_files import read_small_file


def list_source_paths(name: str, shell: Mapping[str, str]) -> list[Path]:
    """List the existing files and folders that the variable ``name`` of ``shell`` names with a whole path."""
    value = shell[name]
    home = shell.get("USERPROFILE") or shell.get("HOME", "")
    paths = []
    for word in dict.fromkeys((value, *re.split(r"[\s,|]+", value))):
        if address := re.search(r"\bfile://.*", word):  # It may follow the name of an index, or `sparse+`.
            path = url2pathname(urlsplit(address[0]).path)
        else:
            path = home + word[1:] if word.startswith("~/") else word
        if os.path.isabs(path) and (os.path.isfile(path) or os.path.isdir(path)):  # noqa: PTH112, PTH113, PTH117
            paths.append(Path(path))
    return [path for path in paths if not Path(home).is_relative_to(path)]  # That would show all of the user's files.


def list_password_files(shell: Mapping[str, str]) -> list[str]:
    """List the source variables that name a file of settings with a credential in it."""
    names = (name for name in filter(is_source_variable, shell) if names_settings_file(name))
    return [name for name in names if any(map(_may_have_credential, list_source_paths(name, shell)))]


def _may_have_credential(path: Path) -> bool:
    try:
        return bool(CREDENTIAL_PATTERN.search(decode_for_search(read_small_file(path))))
    except OSError:
        return True
