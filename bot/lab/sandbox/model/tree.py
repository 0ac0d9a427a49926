"""What a commit has at each path: a file, a symbolic link or a submodule."""

import hashlib
from collections import defaultdict
from collections.abc import Mapping
from enum import StrEnum

from bot.basics.persistent_map import Map
from bot.basics.record import Record


class Mode(StrEnum):
    """The kind of an entry, as git writes it."""

    FILE = "100644"
    EXECUTABLE = "100755"
    SYMLINK = "120000"
    SUBMODULE = "160000"


class Entry(Record):
    content: bytes
    """The content of a file, the target of a symbolic link, or the id of a submodule's commit."""
    mode: Mode = Mode.FILE

    @property
    def is_submodule(self) -> bool:
        return self.mode is Mode.SUBMODULE

    @property
    def sha(self) -> str:
        """The id that git gives to the content. For a submodule, that is its commit."""
        if self.is_submodule:
            return self.content.decode()
        blob = b"blob %d\0%b" % (len(self.content), self.content)
        return hashlib.sha1(blob, usedforsecurity=False).hexdigest()


Tree = Map[str, Entry]
"""All entries of a commit, by their path."""


def extract_files(tree: Tree) -> dict[str, bytes]:
    """Return the content of each file and symbolic link, by its path."""
    return {path: entry.content for path, entry in tree.items() if not entry.is_submodule}


def compute_tree_id(tree: Mapping[str, Entry]) -> str:
    """Compute the id that git gives to these entries."""
    return compute_folder_ids(tree)[""]


def compute_folder_ids(tree: Mapping[str, Entry]) -> dict[str, str]:
    """Compute the id that git gives to each folder, by its path. That of the root is empty."""
    folders = defaultdict[str, dict[str, Entry]](dict)
    rows = {}
    for path, entry in tree.items():
        name, _, rest = path.partition("/")
        if rest:
            folders[name][rest] = entry
        else:
            rows[name] = f"{entry.mode} {name}\0".encode(errors="surrogateescape") + bytes.fromhex(entry.sha)
    ids: dict[str, str] = {}
    for name, entries in folders.items():
        ids |= {f"{name}/{path}".removesuffix("/"): sha for path, sha in compute_folder_ids(entries).items()}
        # Git sorts a folder as if its name ended with a slash.
        rows[f"{name}/"] = f"40000 {name}\0".encode(errors="surrogateescape") + bytes.fromhex(ids[name])
    content = b"".join(rows[name] for name in sorted(rows))
    return ids | {"": hashlib.sha1(b"tree %d\0%b" % (len(content), content), usedforsecurity=False).hexdigest()}
