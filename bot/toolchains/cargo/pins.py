"""Finds the pins of a library's crates."""

import re
from collections.abc import Iterable, Mapping
from copy import replace

from bot.basics.vocabulary import PinKind
from bot.toolchains.cargo.lock import list_direct_entries, list_entries
from bot.toolchains.cargo.manifest import Declaration
from bot.toolchains.cargo.versions import read_lower_bound
from bot.toolchains.cargo.workspace import Crate, map_crates
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.toolchain import Library, Pin

ROW_NAME = "cargo"
_NAME_PATTERN = re.compile(r"\w[\w-]*", re.ASCII)
_CURRENT_PATTERN = re.compile(r"[\w.+-]*", re.ASCII)


def find_locked_pins(lock: str, library: Library) -> list[Pin]:
    """List the pins in the text of a lock file. Of several versions of a crate, the project's own choice counts."""
    crates = map_crates(library.files)
    pins: dict[str, Pin] = {}
    for entry in (*list_direct_entries(lock), *reversed(list_entries(lock))):
        if entry.is_from_repository(library.repository):
            pins.setdefault(entry.name, Pin(ROW_NAME, entry.name, PinKind.COMMIT, entry.commit, ref=entry.ref))
        elif entry.is_from_registry and entry.name in crates and crates[entry.name].may_be_published:
            pins.setdefault(entry.name, Pin(ROW_NAME, entry.name, PinKind.RELEASE, entry.version))
    # A crate of the library that a locked one newly needs will enter the lock file with it.
    waiting = [name for name in pins if name in crates]
    while waiting:
        user = waiting.pop()
        for dependency in crates[user].dependencies:
            is_brought = "path" in dependency.settings and not dependency.settings.get("optional")
            if is_brought and dependency.crate in crates.keys() - pins.keys():
                pins[dependency.crate] = replace(pins[user], package=dependency.crate)
                waiting.append(dependency.crate)
    return _complete_pins(pins.values(), crates)


def find_declared_pins(declarations: Iterable[Declaration], library: Library) -> list[Pin]:
    """List the pins among ``declarations``. For each crate, the first one counts."""
    crates = map_crates(library.files)
    pins: dict[str, Pin | None] = {}
    for declaration in declarations:
        name = declaration.crate
        pin = None
        if declaration.is_from_repository(library.repository):
            commit = declaration.ref if is_commit_id(declaration.ref) else ""
            pin = Pin(ROW_NAME, name, PinKind.COMMIT, commit, ref=declaration.ref)
        elif declaration.is_from_registry and name in crates and crates[name].may_be_published:
            pin = Pin(ROW_NAME, name, PinKind.RELEASE, read_lower_bound(declaration.requirement))
        pins.setdefault(name, pin)
    return _complete_pins(filter(None, pins.values()), crates)


def _complete_pins(found: Iterable[Pin], crates: Mapping[str, Crate]) -> list[Pin]:
    """Return the pins that are safe in a command, with their folders."""
    return [
        replace(pin, folder=crates[pin.package].folder) if pin.package in crates else pin
        for pin in found
        if _NAME_PATTERN.fullmatch(pin.package) and _CURRENT_PATTERN.fullmatch(pin.current)
    ]
