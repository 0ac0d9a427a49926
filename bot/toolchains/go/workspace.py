"""Lists the modules of a repository."""

import re

from bot.toolchains.go.module_file import ModuleFile, parse_module_file
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.workspaces import list_members

MANIFEST = "go.mod"
WORKSPACE_FILE = "go.work"
CHECKSUM_FILE = "go.sum"


def read_file(files: ProjectFiles, path: str) -> ModuleFile:
    return parse_module_file(files.texts.get(path, ""))


def read_modules(files: ProjectFiles) -> dict[str, ModuleFile]:
    """Return the ``go.mod`` of each module of the project, by its folder, such as ``.`` or ``./tools``."""
    used = read_file(files, WORKSPACE_FILE).list_values("use") or ["."]
    has_root = MANIFEST in files.texts and ("." in used or "./" in used)
    root = {".": read_file(files, MANIFEST)} if has_root else {}
    members = list_members(files, MANIFEST, used)
    return root | {f"./{member}": read_file(files, f"{member}/{MANIFEST}") for member in members}


def map_offered_modules(files: ProjectFiles) -> dict[str, str]:
    """Return the folder of each module that others can fetch from the repository, by the module's name."""
    folders = {read_file(files, MANIFEST).get_value("module"): ""}
    for folder in list_members(files, MANIFEST, ["**"]):
        module = read_file(files, f"{folder}/{MANIFEST}").get_value("module")
        # Any other is a copy of somebody else's module, or data for tests.
        if re.search(rf"/{re.escape(folder)}(?:/v\d+)?$", module):
            folders.setdefault(module, folder)
    return folders


def is_module_of(module: str, repository: str) -> bool:
    """Return whether the name of ``module`` is the address of ``repository`` on github.com, or lies below it."""
    return f"{module}/".lower().startswith(f"github.com/{repository}/".lower())
