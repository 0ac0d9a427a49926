"""The row of git's submodules."""

import re
from collections.abc import Callable, Collection

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind
from bot.toolchains.checks import Proposal
from bot.toolchains.git_addresses import parse_git_address
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import Library, Link, LinkRequest, MoveRequest, Pin, PinMove, ProjectFiles, Toolchain

_MANIFEST = ".gitmodules"
_UPDATE = ("git", "submodule", "update", "--init", "--recursive")
_SETTING_PATTERN = re.compile(
    r'\s*(?P<key>path|url)\s*=\s*(?:"(?P<quoted>[^"\\]*)"|(?P<plain>[^"\\#;]*))\s*(?:[#;].*)?', re.IGNORECASE
)
_PATH_PATTERN = re.compile(r"\.?\w[\w .+@-]*(?:/\.?\w[\w .+@-]*)*")


class Submodule(Record):
    """One section of ``.gitmodules``."""

    path: str
    address: str
    """The address as it is written. One that begins with ``../`` is relative to the project's own."""


def list_submodules(text: str) -> list[Submodule]:
    """Return the submodules in the text of a ``.gitmodules``."""
    sections: dict[str, dict[str, str]] = {}
    settings: dict[str, str] = {}
    for line in text.removeprefix("\ufeff").splitlines():
        if header := re.match(r'\s*\[submodule\s+"(.+)"\]', line, re.IGNORECASE):
            settings = sections.setdefault(header[1], {})
        elif line.lstrip().startswith("["):
            settings = {}
        elif setting := _SETTING_PATTERN.fullmatch(line):
            settings[setting["key"].lower()] = setting["quoted"] or (setting["plain"] or "").strip()
    return [
        Submodule(section["path"], section["url"])
        for section in sections.values()
        if section.get("path") and section.get("url")
    ]


class Submodules(Toolchain):
    """Submodules, each of which pins a commit."""

    name = "submodules"
    manifests = (_MANIFEST,)

    def is_used(self, files: ProjectFiles) -> bool:
        return _MANIFEST in files.texts and bool(files.submodules)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        return Proposal(setup=(_UPDATE,))

    def is_install_command(self, command: Command) -> bool:
        return command[:1] == ("git",) and "submodule" in command

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        return [
            Pin(self.name, submodule.path, PinKind.COMMIT, files.submodules[submodule.path])
            for submodule in list_submodules(files.texts.get(_MANIFEST, ""))
            if submodule.path in files.submodules
            and _PATH_PATTERN.fullmatch(submodule.path)
            and _names_repository(submodule.address, library.repository)
        ]

    def prepare_link(self, request: LinkRequest) -> Link:
        # With the commit in the index, a later `git submodule update` keeps the link.
        staging = [
            _build_staging_command(unmerged_library.pin.package, unmerged_library.commit)
            for unmerged_library in request.unmerged_libraries
        ]
        paths = [unmerged_library.pin.package for unmerged_library in request.unmerged_libraries]
        return Link(commands=(*staging, (*_UPDATE, "--checkout", "--force", "--", *paths)))

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        return PinMove(
            commands=tuple(_build_staging_command(move.pin.package, move.target) for move in request.targets)
        )

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return (
            before.texts == after.texts
            and before.submodules.keys() == after.submodules.keys()
            and all(path in packages or commit == after.submodules[path] for path, commit in before.submodules.items())
        )


def _names_repository(address: str, repository: str) -> bool:
    """Return whether a submodule's address leads to ``repository``. In ``../name``, only the name can be compared."""
    repository = repository.lower()
    if parsed := parse_git_address(address):
        return parsed.leads_to(repository)
    relative = address.lower().removesuffix("/").removesuffix(".git")
    return relative in (f"../{repository.partition('/')[2]}", f"../../{repository}")


def _build_staging_command(path: str, commit: str) -> Command:
    return ("git", "update-index", "--cacheinfo", f"160000,{commit},{path}")
