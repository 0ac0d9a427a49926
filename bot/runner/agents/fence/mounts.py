"""Decides which of this machine's paths a program inside bubblewrap sees. Pure: the disk is passed in.

Beside the system's folders and what it is given, it may read the PATH's folders and the installations that their
programs lead to. That never shows a broad folder, a clone, a credential or ecos's data.
"""

import posixpath
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

from bot.runner.agents.fence import layouts
from bot.runner.agents.fence.disk import Disk, Route, expand_pattern, is_within, list_ancestors, trace_path

Access = Literal["read", "write", "copy", "empty-folder", "empty-file"]
"""How a path is mounted. A copy is gone when the program ends. The last two cover what a mount above it would show."""
_CLONE_SEARCH_DEPTH = 3
_FIRST_LINE_BYTES = 256
_SETTINGS_BYTES = 2**16


@dataclass(frozen=True, slots=True)
class FenceRequest:
    """What one program needs, and what is known about its user. All paths are whole."""

    home: str
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The operator's variables, of which some move folders."""
    search_path: tuple[str, ...] = ()
    read: tuple[str, ...] = ()
    """The launch's own paths, and those that the operator has listed. They are shown with all that is in them."""
    write: tuple[str, ...] = ()
    agent_read: tuple[str, ...] = ()
    """The agent's settings. A ``*`` stands for any name."""
    agent_write: tuple[str, ...] = ()
    named_files: tuple[str, ...] = ()
    """The files that the profile's own commands, or the variables for certificates, name."""
    ecos_installations: tuple[str, ...] = ()
    """The Python and the virtual environment of ecos, which may lie in its clone."""
    ecos_package: str = ""
    private: tuple[str, ...] = ()
    """The data of ecos, and credentials, that are not in their usual places."""

    def locate(self, path: str) -> str:
        """Return where ``path`` is, which is whole or begins in the home folder, if variables move its folder."""
        for folder, variable in layouts.VARIABLES_BY_MOVABLE_FOLDER.items():
            moved_folder = self.variables.get(variable, "")
            if is_within(path, folder) and moved_folder.startswith("/"):
                return moved_folder + path.removeprefix(folder)
        return posixpath.join(self.home, path)


@dataclass(frozen=True, slots=True)
class Fence:
    """The files that a program sees. Whatever it writes elsewhere is gone when it ends."""

    mounts: Mapping[str, Access]
    """The access to each path, none of which has a link in it. A folder comes before what is in it."""
    links: Mapping[str, str]
    """The symbolic links that lead to the mounts, and lie in none."""

    def find_access(self, path: str) -> Access | None:
        return next((self.mounts[folder] for folder in list_ancestors(path) if folder in self.mounts), None)

    def shows(self, path: str) -> bool:
        return path in self.links or self.find_access(path) in ("read", "write", "copy")

    def find_hidden_stop(self, path: str, disk: Disk) -> str | None:
        """Return the first link or file on the way to ``path`` that is hidden, if there is one."""
        return next((stop for stop in trace_path(path, disk).stops if not self.shows(stop)), None)


def build_fence(request: FenceRequest, disk: Disk) -> Fence:
    return _FenceBuilder(request, disk).build()


def find_paths_to_list(program: str, fence: Fence, request: FenceRequest, disk: Disk) -> list[str]:
    """Return the narrowest paths that the operator must list to let ``program`` start. Without any, it is shown.

    Each is a file, or the virtual environment or ``node_modules`` that it lies in.
    """
    paths: list[str] = []
    for path in filter(None, (program, _read_interpreter(program, disk))):
        if disk.is_program(path) or path in request.named_files:
            hidden_stops = (stop for stop in trace_path(path, disk).stops if not fence.shows(stop))
            for stop in hidden_stops:
                folders = _list_own_folders(stop, request, disk)
                environments = [folder for folder in folders if _is_package_environment(folder, disk)]
                # A link may lead to a folder, which listing it would show whole.
                file = path if disk.find_kind(stop) == "link" else stop
                paths.append(min(environments, key=len, default=file))
    return list(dict.fromkeys(paths))


def find_clone(path: str, request: FenceRequest, disk: Disk) -> str | None:
    """Return the clone that ``path`` leads into, if there is one."""
    folders = _list_own_folders(posixpath.dirname(trace_path(path, disk).end), request, disk)
    return next((folder for folder in folders if disk.find_kind(f"{folder}/.git")), None)


def _list_own_folders(path: str, request: FenceRequest, disk: Disk) -> list[str]:
    """List ``path`` and the folders above it, without the home folder and those above that."""
    home = trace_path(request.home, disk).end
    return [folder for folder in list_ancestors(path) if not is_within(home, folder)]


def _is_package_environment(folder: str, disk: Disk) -> bool:
    return posixpath.basename(folder) == "node_modules" or disk.find_kind(f"{folder}/pyvenv.cfg") is not None


def _read_interpreter(program: str, disk: Disk) -> str | None:
    match = re.match(r"#![ \t]*(/[^\s\0]+)", disk.read_start(program, _FIRST_LINE_BYTES))
    return match[1] if match else None


class _FenceBuilder:
    def __init__(self, request: FenceRequest, disk: Disk) -> None:
        self._request = request
        self._disk = disk
        self._mounts: dict[str, Access] = {}
        self._links: dict[str, str] = {}
        self._installations = {"/etc", "/usr", "/usr/local"}
        self._visited: set[str] = set()
        self._home = self._resolve(request.home)
        self._system = [*map(self._resolve, layouts.SYSTEM_PATHS)]
        self._broad = [self._home, *self._locate_everywhere(layouts.BROAD_FOLDERS)]
        self._private = self._locate_everywhere((*layouts.PRIVATE_PATHS, *request.private))
        self._writable = [*map(self._resolve, request.write)]

    def build(self) -> Fence:
        request = self._request
        self._links |= trace_path(request.home, self._disk).links
        for path in filter(None, (*layouts.SYSTEM_PATHS, request.ecos_package)):
            self._mount(trace_path(path, self._disk), "read")
        for prefix in request.ecos_installations:
            self._add_ecos_installation(prefix)
        for folder in request.search_path:
            if folder.startswith("/"):
                self._add_program_folder(folder)
        for path in request.named_files:
            self._mount_if_allowed(path)
            self._add_program(path)
            if path in request.read:  # A script beside the profiles is private, and still needs its interpreter.
                self._add_interpreter(path)
        self._cover_private_paths()
        self._add_agent_paths(request.agent_read, "copy")
        self._add_agent_paths(request.agent_write, "write")
        self._add_given_paths()
        return self._build_fence()

    def _resolve(self, path: str) -> str:
        return trace_path(path, self._disk).end

    def _locate_everywhere(self, paths: tuple[str, ...]) -> list[str]:
        """Return the usual place of each path, and the one to which a variable moves it."""
        usual = (posixpath.join(self._home, path) for path in paths)
        return [*map(self._resolve, dict.fromkeys((*usual, *map(self._request.locate, paths))))]

    def _mount(self, route: Route, access: Access) -> None:
        if self._disk.find_kind(route.end) in ("folder", "file"):
            self._mounts[route.end] = access
            self._links |= route.links

    def _is_broad(self, path: str) -> bool:
        is_top_folder = path.count("/") == 1 and path not in self._system
        return is_top_folder or any(is_within(folder, path) for folder in self._broad)

    def _is_planted(self, route: Route) -> bool:
        """Return whether a program inside the fence could have written the end of ``route``, or a link on it."""
        return is_within(route.end, *self._writable) or self._has_planted_link(route)

    def _has_planted_link(self, route: Route) -> bool:
        return any(is_within(link, *self._writable) for link in route.links)

    def _is_private(self, path: str) -> bool:
        if is_within(path, *self._private) or layouts.WINDOWS_DRIVE.match(path):
            return True
        # People keep their home folder in git, and version managers and their plug-ins are clones.
        manager = self._find_version_manager(path)
        folders = list_ancestors(posixpath.dirname(manager) if manager else path)
        return any(self._has_private_mark(folder) for folder in folders if not is_within(self._home, folder))

    def _has_private_mark(self, folder: str) -> bool:
        marks = layouts.MARKS_OF_PRIVATE_FOLDERS
        return any(all(self._disk.find_kind(f"{folder}/{name}") for name in names) for names in marks)

    def _find_version_manager(self, path: str) -> str | None:
        """Return the folder of the version manager that ``path`` lies in. Elsewhere, its name may be a project's."""
        for match in layouts.VERSION_MANAGER_PATTERN.finditer(path):
            parent = path[: match.start()]
            if match[0].startswith("/.") or parent == "/opt" or (parent in self._broad and parent != self._home):
                return path[: match.end()]
        return None

    def _mount_if_allowed(self, path: str) -> bool:
        """Mount ``path`` for reading if that is allowed, and return whether it is."""
        route = trace_path(path, self._disk)
        if self._is_broad(route.end) or self._is_planted(route) or any(map(self._is_private, route.stops)):
            return False
        self._mount(route, "read")
        return True

    def _add_ecos_installation(self, prefix: str) -> None:
        self._installations.add(self._resolve(prefix))
        for part in layouts.INSTALLATION_PARTS:
            route = trace_path(f"{prefix}/{part}", self._disk)
            if not self._is_broad(route.end):
                self._mount(route, "read")
        for python in expand_pattern(prefix, "bin/python*", self._disk):
            self._mount(trace_path(python, self._disk), "read")

    def _add_program_folder(self, path: str) -> None:
        """Add a folder with programs, its installation, and what its programs lead to."""
        folder = self._resolve(path)
        if not self._mount_if_allowed(path) or folder in self._visited:
            return
        self._visited.add(folder)
        self._add_installation(folder)
        is_system = is_within(folder, *self._system)
        for name, kind in self._disk.list_folder(folder).items():
            program = f"{folder}/{name}"
            for pattern in layouts.PATHS_BY_PROGRAM.get(name, ()):
                for needed in expand_pattern("/", self._request.locate(pattern), self._disk):
                    self._mount_if_allowed(needed)
            if kind == "link" and not (is_system and self._stays_in_system(program)):
                self._add_program(program)
            elif kind == "file" and not is_system:
                self._add_interpreter(program)

    def _stays_in_system(self, link: str) -> bool:
        """Return whether ``link`` need not be followed. The system's folders have thousands."""
        target = self._disk.read_link(link)
        return not target.startswith("/") or is_within(target, *layouts.SYSTEM_PATHS)

    def _add_program(self, path: str) -> None:
        if path in self._visited or not self._disk.is_program(path) or not self._mount_if_allowed(path):
            return
        self._visited.add(path)
        # The interpreter of a virtual environment is a link, and needs the installations at both of its ends.
        for stop in trace_path(path, self._disk).stops:
            folder = posixpath.dirname(stop)
            if posixpath.basename(folder) in layouts.PROGRAM_FOLDER_NAMES:
                self._add_program_folder(folder)
            else:
                self._add_installation(folder)
        program_folder = posixpath.dirname(self._resolve(path))
        if is_within(posixpath.dirname(program_folder), self._resolve(self._request.locate(".local/share"))):
            self._add_unpacked_release(program_folder)
        self._add_interpreter(path)

    def _add_unpacked_release(self, folder: str) -> None:
        """Add a folder such as ``~/.local/share/tool/versions/1.0``. The tool's own folder also has its data."""
        if posixpath.dirname(folder) not in self._broad:
            self._mount_if_allowed(folder)

    def _add_interpreter(self, program: str) -> None:
        if self._disk.is_program(program) and (interpreter := _read_interpreter(program, self._disk)):
            self._add_program(interpreter)

    def _add_installation(self, folder: str) -> None:
        """Add what the programs in ``folder`` need of the folders around it."""
        prefix, name = posixpath.split(folder)
        if manager := self._find_version_manager(folder):
            self._add_version_manager(manager)
        elif "/node_modules/" in f"{folder}/":
            self._mount_if_allowed(f"{folder}/".partition("/node_modules/")[0] + "/node_modules")
        elif name in layouts.PROGRAM_FOLDER_NAMES and not is_within(self._home, prefix):
            self._add_prefix(prefix)

    def _add_version_manager(self, folder: str) -> None:
        if folder not in self._installations and self._mount_if_allowed(folder):
            self._installations.add(folder)
            for pattern in layouts.MANAGED_INSTALLATIONS:
                self._installations.update(expand_pattern(folder, pattern, self._disk))

    def _add_prefix(self, prefix: str) -> None:
        """Add the parts of the folder that has ``bin``, if it is an installation."""
        self._installations.add(prefix)
        if any(self._disk.find_kind(f"{prefix}/{mark}") for mark in layouts.MARKS_OF_WHOLE_INSTALLATIONS):
            self._mount_if_allowed(prefix)
        elif any(self._disk.find_kind(f"{prefix}/{name}") for name in layouts.LIBRARY_FOLDER_NAMES):
            for part in layouts.INSTALLATION_PARTS:
                self._mount_if_allowed(f"{prefix}/{part}")
        settings = self._disk.read_start(f"{prefix}/pyvenv.cfg", _SETTINGS_BYTES)
        if base := re.search(r"^home *= *(/.*)", settings, re.MULTILINE):
            self._add_program_folder(base[1].strip())

    def _cover_private_paths(self) -> None:
        """Cover what the mounts so far would show, and must not."""
        shown = self._build_fence()
        folders = [path for path in shown.mounts if path not in self._system]
        clones = [
            clone
            for folder in (*folders, *layouts.SYSTEM_FOLDERS_WITH_CLONES)
            for clone in self._find_marked_folders(folder, _CLONE_SEARCH_DEPTH)
        ]
        credentials = [
            self._resolve(path)
            for folder in {*folders, *self._installations}
            for pattern in layouts.REGISTRY_SETTINGS
            for path in expand_pattern(folder, pattern, self._disk)
            if layouts.CREDENTIAL_PATTERN.search(self._disk.read_start(path, _SETTINGS_BYTES))
        ]
        for path in (self._home, *self._private, *clones, *credentials):
            if shown.shows(path) and (kind := self._disk.find_kind(path)):
                self._mounts[path] = "empty-folder" if kind == "folder" else "empty-file"

    def _find_marked_folders(self, folder: str, depth: int) -> Iterator[str]:
        """Yield the clones and the folders of ecos up to ``depth`` levels below ``folder``."""
        if self._find_version_manager(folder):
            return
        entries = self._disk.list_folder(folder)
        if any(all(name in entries for name in names) for names in layouts.MARKS_OF_PRIVATE_FOLDERS):
            yield folder
        elif depth:
            for name, kind in entries.items():
                if kind == "folder" and name not in layouts.PACKAGE_FOLDER_NAMES:
                    yield from self._find_marked_folders(f"{folder}/{name}", depth - 1)

    def _add_agent_paths(self, patterns: tuple[str, ...], access: Access) -> None:
        """Add the agent's own paths. They may lie in a clone, as settings often do, but its ``.git`` stays hidden."""
        for pattern in patterns:
            for path in expand_pattern("/", pattern, self._disk):
                route = trace_path(path, self._disk)
                if not (self._is_broad(route.end) or self._is_planted(route) or path.endswith("/.git")):
                    self._mount(route, access)

    def _add_given_paths(self) -> None:
        """Add the paths that are shown with all that is in them, in place of any mount or cover there."""
        given: list[tuple[Route, Access]] = [(trace_path(path, self._disk), "read") for path in self._request.read]
        given += [(trace_path(path, self._disk), "write") for path in self._request.write]
        # A program could have replaced a listed path in its workspace by a link to anywhere.
        given = [(route, access) for route, access in given if not self._has_planted_link(route)]
        writable = [route.end for route, access in given if access == "write"]
        readable = [route.end for route, access in given if access == "read"]
        self._mounts = {
            path: access
            for path, access in self._mounts.items()
            if not is_within(path, *writable) and (access == "write" or not is_within(path, *readable))
        }
        for route, access in given:
            # What is listed for writing stays writable as a whole.
            if access == "write" or not is_within(route.end, *writable):
                self._mount(route, access)

    def _build_fence(self) -> Fence:
        """Return the mounts in their order, without those that change nothing."""
        mounts: dict[str, Access] = {}
        fence = Fence(mounts, {})
        for path, access in sorted(self._mounts.items()):
            outer_access = fence.find_access(path)
            # Kilo does not start unless it can rewrite its settings. A copy needs a folder of the fence's own.
            can_copy = outer_access in (None, "empty-folder") and self._disk.find_kind(path) == "file"
            own_access = "read" if access == "copy" and not can_copy else access
            if own_access == "write" or own_access != outer_access:
                mounts[path] = own_access
        return Fence(mounts, {path: target for path, target in self._links.items() if not fence.shows(path)})
