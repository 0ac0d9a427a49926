"""Reads the manifests and lock files of a default branch from GitHub, and the pins in them."""

from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.record.pins import KeptPin
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.table import find_pins, is_manifest
from bot.toolchains.toolchain import Library, ProjectFiles

MAX_MANIFESTS = 50
"""The most files that are read in a repository, those nearest to its root first."""
MAX_BYTES_PER_MANIFEST = 10_000_000


class ManifestReader:
    """Reads one repository again and again. That takes one request, and one for each file that has changed."""

    def __init__(self) -> None:
        self._contents: dict[str, bytes] = {}
        """The files of the last read, by their ids in git."""

    async def fetch_files(self, remote: RemoteRepository, base: str | None) -> ProjectFiles | None:
        """Return the files of ``base`` or else the default branch, or None if GitHub hides them. Raises Outage."""
        entries = await remote.fetch_tree_entries(base or "HEAD")
        if entries is None:
            return None
        manifests = [entry for entry in entries if entry.is_regular_file and is_manifest(entry.path)]
        manifests = sorted(manifests, key=lambda entry: entry.path.count("/"))[:MAX_MANIFESTS]
        for entry in manifests:
            if entry.sha in self._contents:
                continue
            if entry.size > MAX_BYTES_PER_MANIFEST or (content := await remote.fetch_blob(entry.sha)) is None:
                return None
            self._contents[entry.sha] = content
        self._contents = {entry.sha: self._contents[entry.sha] for entry in manifests}
        return ProjectFiles(
            names={entry.path.partition("/")[0] for entry in entries},
            texts={entry.path: decode_manifest(entry.path, self._contents[entry.sha]) for entry in manifests},
            submodules={entry.path: entry.sha for entry in entries if entry.is_submodule},
            paths={entry.path for entry in entries if entry.is_regular_file},
        )


def list_new_versions(kept: KeptPin, files: ProjectFiles, library: Library) -> list[str] | None:
    """List what ``files`` pin in place of ``kept``: nothing if the package is gone, ``None`` if the pin has stayed."""
    versions = {pin.current or pin.ref for pin in find_pins(files, library) if pin.package == kept.package}
    if versions:
        return sorted(versions) if versions.isdisjoint(("", kept.current)) else None
    # A malformed file has no pins either.
    name = _normalize_names(kept.package)
    return None if any(name in _normalize_names(text) for text in files.texts.values()) else []


def _normalize_names(text: str) -> str:
    return text.lower().replace("_", "-").replace(".", "-")
