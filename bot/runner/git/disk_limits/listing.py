"""Reads and changes how a disk that ignores case spells its files. No link is followed."""

import posixpath
import secrets
import unicodedata
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import Path

from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.name_rules import choose_disk_names, list_prefixes
from bot.system.files import allow_long_path, is_link, replace_file


class DiskListing:
    """The names below ``root``. Each folder is read once, when it is first needed."""

    def __init__(self, root: Path, limits: DiskLimits) -> None:
        self._root = allow_long_path(root)
        self._limits = limits
        self._names_by_folder: dict[str, dict[str, str]] = {}

    def _read_names(self, folder: str) -> dict[str, str]:
        """Return each name in ``folder``, by itself and by its lower case."""
        if folder not in self._names_by_folder:
            names = []
            with suppress(FileNotFoundError, NotADirectoryError, PermissionError):
                if not folder or (self._has_exactly(folder) and not is_link(self._root / folder)):
                    names = [entry.name for entry in (self._root / folder).iterdir()]
            if self._limits.decomposes_accents:
                names = [unicodedata.normalize("NFC", name) for name in names]
            self._names_by_folder[folder] = {name.lower(): name for name in names} | {name: name for name in names}
        return self._names_by_folder[folder]

    def _has_exactly(self, path: str) -> bool:
        folder, name = posixpath.split(path)
        return self._read_names(folder).get(name) == name

    def has_all_exactly(self, paths: Iterable[str]) -> bool:
        return all(map(self._has_exactly, paths))

    def has_path(self, path: str) -> bool:
        return self._has_exactly(self.spell_path(path))

    def has_file(self, path: str) -> bool:
        """Return whether ``path`` is a file or a link."""
        file = self._root / self.spell_path(path)
        return self.has_path(path) and (file.is_symlink() or file.is_file())

    def spell_path(self, path: str) -> str:
        """Return ``path`` as the disk spells it, as far as it exists."""
        spelled = ""
        for name in path.split("/"):
            names = self._read_names(spelled)
            spelled = posixpath.join(spelled, names.get(name) or names.get(name.lower(), name))
        return spelled

    def spell_paths(self, paths: Iterable[str]) -> dict[str, str]:
        return {path: self.spell_path(path) for path in paths}

    def rename_to(self, paths: Collection[str]) -> None:
        """Give files and folders the case of ``paths``. The listing is out of date afterwards."""
        names = choose_disk_names(paths)
        prefixes = {prefix for path in paths for prefix in list_prefixes(self.spell_path(path))}
        for prefix in sorted(filter(self._has_exactly, prefixes), reverse=True):
            wanted = posixpath.join(posixpath.dirname(prefix), names[prefix.lower()])
            if not self._has_exactly(wanted):
                _change_case(self._root / prefix, self._root / wanted)


def _change_case(path: Path, target: Path) -> None:
    replace_file(path, target)
    if any(entry.name == path.name for entry in path.parent.iterdir()):  # Some disks take that for no change.
        detour = path.with_name(secrets.token_hex(4))
        replace_file(path, detour)
        replace_file(detour, target)
