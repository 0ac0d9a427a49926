"""Compares the manifests and lock files of two commits, one file at a time."""

from collections.abc import Callable

from bot.toolchains.toolchain import ProjectFiles


def accepts_each_change(before: ProjectFiles, after: ProjectFiles, accepts: Callable[[str, str, str], bool]) -> bool:
    """Return whether both have the same files and submodules, and ``accepts`` holds for each file that differs.

    ``accepts`` gets the file's path, its old text and its new text.
    """
    return (
        before.texts.keys() == after.texts.keys()
        and before.submodules == after.submodules
        and all(old == after.texts[path] or accepts(path, old, after.texts[path]) for path, old in before.texts.items())
    )
