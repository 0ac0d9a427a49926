"""Describes the read-only copies from which a working tree fetches its private git dependencies.

Such a copy is a bare repository inside the tree's ``.git``. It has only refs, and borrows the objects of the
runner's mirror of that repository. A mirror has no unpublished work, and never pushes.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

SERVED_FOLDER_NAME = "ecos-served"
SERVED_ADDRESS_PATTERN = re.compile(rf"\.git(?:[/\\]|%2F)+{SERVED_FOLDER_NAME}(?:[/\\]|%2F)+[0-9]")
"""Matches the address of a served copy, which means nothing on another machine."""
SERVED_SETTINGS_PATH = f".git/{SERVED_FOLDER_NAME}/settings"
"""The file in a working tree with the settings that lead git to the copies."""
_CONFIG = """\
[core]
\tbare = true
[uploadpack]
\tallowAnySHA1InWant = true
[receive]
\thideRefs = refs
"""


@dataclass(frozen=True, slots=True)
class ServedCopy:
    """The branches and tags of the repository with GitHub's ``id``."""

    id: int
    objects: Path
    """The mirror's folder of git objects."""
    refs: Mapping[str, str]
    default_branch: str

    def list_files(self) -> dict[str, str]:
        """Return the text of each file of the copy, by its path from the working tree's ``.git``."""
        files = {
            "HEAD": f"ref: refs/heads/{self.default_branch}\n",
            "config": _CONFIG,
            "packed-refs": "".join(f"{commit} {ref}\n" for ref, commit in self.refs.items()),
            "refs/.keep": "",
            "objects/info/alternates": f"{self.objects.as_posix()}\n",
        }
        folder = _locate_served_copy(Path(), self).relative_to(".git")
        return {(folder / name).as_posix(): text for name, text in files.items()}


def format_served_address(tree: Path, copy: ServedCopy) -> str:
    """Return the address from which git fetches ``copy``. From a plain path, a clone would borrow its objects."""
    address = _locate_served_copy(tree, copy).with_suffix("").as_uri()
    # Git for Windows does not find `file:///C:/…` if the path has an apostrophe.
    return address.replace("file:///", "file://") if tree.drive else address


def _locate_served_copy(tree: Path, copy: ServedCopy) -> Path:
    """Return the folder of ``copy``. Git finds it with and without its suffix, as it does on GitHub."""
    return tree / ".git" / SERVED_FOLDER_NAME / f"{copy.id}.git"
