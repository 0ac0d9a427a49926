"""Undoes what a wrapped set-up does to git's settings and hooks, since git later runs outside the wrapper."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from bot.system.files import is_link, make_link, remove_tree, write_script

_SETTINGS_NAMES = ("config", "config.worktree", "commondir", "hooks")
"""The entries of a git folder that can make git start a program."""
_PLAIN_SECTION = re.compile(r'\[(core|extensions|(remote|branch|submodule) "[^"\\]+")\]')
_PLAIN_SETTING = re.compile(
    r"\t(?P<key>repositoryformatversion|filemode|bare|logallrefupdates|symlinks|ignorecase|longpaths"
    r"|precomposeunicode|objectformat|refstorage|worktree|url|fetch|remote|merge|active)"
    r' = (?P<value>(?!\s)[^"\\#;]+(?<!\s))'
)
"""A line that git writes for a new clone, without quotes or comments."""


@dataclass(frozen=True, slots=True)
class _SavedEntry:
    """A file, or a link."""

    content: bytes = b""
    is_script: bool = False
    link_target: Path | None = None


@dataclass(frozen=True, slots=True)
class _GitSettings:
    """The settings of one clone, of its submodules, and of other repositories inside it."""

    folders: dict[Path, dict[Path, _SavedEntry]]
    """The settings and hooks of each git folder."""
    detours: dict[Path, _SavedEntry]
    """The links and ``.git`` files that may lead git to a folder that is not among ``folders``."""


@contextmanager
def restore_git_settings(trees: Sequence[Path]) -> Iterator[None]:
    """Undo what the block does to the settings and hooks in ``trees``. Raises OSError."""
    with ExitStack() as stack:
        for tree in map(Path.resolve, trees):
            stack.callback(_restore_clone, tree, _read_clone(tree))
        yield


def _restore_clone(tree: Path, before: _GitSettings) -> None:
    after = _read_clone(tree)
    for path, _ in after.detours.items() - before.detours.items():
        remove_tree(path)
    for folder, entries in after.folders.items():
        wanted = before.folders.get(folder, {})
        config = folder / "config"
        # A submodule that the set-up has cloned does not work without its settings.
        if folder not in before.folders and config in entries:
            wanted = {config: _SavedEntry(_keep_plain_settings(entries[config], folder, tree))}
        _replace_entries(entries, wanted)


def _replace_entries(present: Mapping[Path, _SavedEntry], wanted: Mapping[Path, _SavedEntry]) -> None:
    for path, _ in present.items() - wanted.items():
        remove_tree(path)
    for path, entry in wanted.items() - present.items():
        path.parent.mkdir(exist_ok=True)
        remove_tree(path)
        if entry.link_target:
            make_link(path, entry.link_target)
        elif entry.is_script:
            write_script(path, entry.content)
        else:
            path.write_bytes(entry.content)


def _keep_plain_settings(config: _SavedEntry, folder: Path, tree: Path) -> bytes:
    kept_lines = []
    is_plain_section = False
    for line in config.content.decode(errors="replace").splitlines():
        if line.startswith("["):
            is_plain_section = bool(_PLAIN_SECTION.fullmatch(line))
        else:
            setting = _PLAIN_SETTING.fullmatch(line)
            if not (setting and setting["value"].isprintable()):
                continue
            if setting["key"] == "worktree" and not _resolve_inside(folder / setting["value"], tree):
                continue
        if is_plain_section:
            kept_lines.append(f"{line}\n")
    return "".join(kept_lines).encode()


def _read_clone(tree: Path) -> _GitSettings:
    settings = _GitSettings(folders={}, detours={})
    pending = [tree]
    while pending:
        folder = pending.pop()
        pending += (path for path in _list_subfolders(folder) if path.name != ".git")
        marker = folder / ".git"
        if not os.path.lexists(marker):
            continue
        if git_folder := _find_git_folder(marker, tree):
            settings.folders[git_folder] = _read_git_folder(git_folder)
            _add_modules(git_folder / "modules", settings)
        else:
            settings.detours[marker] = _read_entry(marker)
    return settings


def _list_subfolders(folder: Path) -> list[Path]:
    """List the folders in ``folder`` that are no links. A container may have left an unreadable one."""
    with suppress(OSError), os.scandir(folder) as entries:
        return [Path(entry) for entry in entries if entry.is_dir() and not is_link(Path(entry))]
    return []


def _find_git_folder(marker: Path, tree: Path) -> Path | None:
    """Return the folder in ``tree`` that a ``.git`` is or names, unless that ``.git`` is a link."""
    if is_link(marker):
        return None
    if marker.is_dir():
        return marker
    text = _read_entry(marker).content.decode(errors="surrogateescape").rstrip("\r\n")
    if not (text.startswith("gitdir: ") and text.isprintable()):
        return None
    folder = _resolve_inside(marker.parent / text.removeprefix("gitdir: "), tree)
    # In any other folder, "config" and "hooks" may be the person's own files.
    return folder if folder and ".git" in folder.relative_to(tree).parts else None


def _resolve_inside(path: Path, tree: Path) -> Path | None:
    resolved = Path(os.path.realpath(path))
    return resolved if resolved.is_relative_to(tree) else None


def _add_modules(path: Path, settings: _GitSettings) -> None:
    """Add the git folders of submodules at or below ``path``, also of those that are not checked out."""
    if os.path.lexists(path) and is_link(path):
        settings.detours[path] = _read_entry(path)
    elif path.is_dir():
        is_git_folder = (path / "HEAD").is_file() or (path / "config").is_file()
        if is_git_folder:
            settings.folders[path] = _read_git_folder(path)
        for child in path.iterdir():
            if not (is_git_folder and child.name in ("objects", "refs", "logs")):
                _add_modules(child, settings)


def _read_git_folder(folder: Path) -> dict[Path, _SavedEntry]:
    paths = [folder / name for name in _SETTINGS_NAMES if os.path.lexists(folder / name)]
    hooks = folder / "hooks"
    if hooks.is_dir() and not is_link(hooks):
        paths += hooks.iterdir()
    return {path: _read_entry(path) for path in paths if is_link(path) or not path.is_dir()}


def _read_entry(path: Path) -> _SavedEntry:
    if is_link(path):
        return _SavedEntry(link_target=path.readlink())
    content = path.read_bytes() if path.is_file() else b""
    return _SavedEntry(content, is_script=os.access(path, os.X_OK))
