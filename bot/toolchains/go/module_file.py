"""Reads ``go.mod``, ``go.work`` and their files of checksums, and compares two versions of each."""

import re
from collections.abc import Collection, Iterator

from msgspec import Struct, field

from bot.basics.record import Record
from bot.toolchains.toolchain import ResolvedPackage

_WORD_PATTERN = re.compile(r'//.*|"(?:[^"\\]|\\.)*"|`[^`]*`|[()]|(?:[^\s()/]|/(?!/))+')
_VERSION_PATTERN = re.compile(r"v\d+\.\d+\.\d+(?:-[\w.-]+)?(?:\+incompatible)?", re.ASCII)
_PSEUDO_VERSION_PATTERN = re.compile(r"[.-]\d{14}-([0-9a-f]{12})(?:\+incompatible)?$")
_GO_VERBS = ("go", "toolchain")
"""The directives that choose the version of Go. A library may raise them as it does any requirement."""
_DEFAULT_SOURCE = "Go modules"
"""The source of each module that Go finds by its name."""


class Replacement(Record):
    """A directive ``replace``."""

    module: str
    version: str
    """The only version that is replaced. It is empty if all are."""
    target: str
    """Another module, or a folder."""
    target_version: str
    """The version of the other module. It is empty for a folder."""


class ModuleFile(Struct):
    """The directives of a ``go.mod`` or ``go.work``."""

    versions: dict[str, str] = field(default_factory=dict)
    """The version of each required module."""
    replacements: list[Replacement] = field(default_factory=list)
    others: list[tuple[str, ...]] = field(default_factory=list)
    """The words of all other directives, and of malformed ones."""

    def list_values(self, verb: str) -> list[str]:
        """Return the argument of each directive ``verb``, such as ``use``."""
        return [words[1] for words in self.others if words[0] == verb and len(words) == 2]

    def get_value(self, verb: str) -> str:
        return next(iter(self.list_values(verb)), "")

    def find_replacement(self, module: str, version: str) -> Replacement | None:
        entries = {(entry.module, entry.version): entry for entry in self.replacements}
        return entries.get((module, version)) or entries.get((module, ""))

    def resolve(self, module: str) -> tuple[str, str]:
        """Return the module and the version that Go fetches for ``module``. A folder has no version."""
        version = self.versions.get(module, "")
        entry = self.find_replacement(module, version)
        return (entry.target, entry.target_version) if entry else (module, version)


def parse_module_file(text: str) -> ModuleFile:
    file = ModuleFile()
    for words in _iter_directives(text):
        match words:
            case ["require", module, version] if module not in file.versions and _VERSION_PATTERN.fullmatch(version):
                file.versions[module] = version
            case ["replace", module, "=>", target, *rest] if len(rest) < 2:
                file.replacements.append(Replacement(module, "", target, "".join(rest)))
            case ["replace", module, version, "=>", target, *rest] if len(rest) < 2:
                file.replacements.append(Replacement(module, version, target, "".join(rest)))
            case _:
                file.others.append(tuple(words))
    return file


def _iter_directives(text: str) -> Iterator[list[str]]:
    """Yield the words of each directive. One in a block begins with the block's verb."""
    block: list[str] = []
    for line in text.split("\n"):
        words = [word for word in _WORD_PATTERN.findall(line) if not word.startswith("//")]
        if len(words) == 2 and words[1] == "(" and not block:
            block = words[:1]
        elif words == [")"] and block:
            block = []
        elif words:
            yield [*block, *(word.strip('"`') for word in words)]
    if block:
        yield [*block, "("]


def read_go_version(version: str) -> tuple[int, ...]:
    """Return the numbers of a version of Go, such as ``1.22`` or ``1.22.3``, for comparisons."""
    return tuple(map(int, re.findall(r"\d{1,9}", re.split(r"[a-z]", version)[0])))


def read_commit(version: str) -> str:
    """Return the 12 digits of the commit in a pseudo-version, or an empty text for any other version."""
    match = _PSEUDO_VERSION_PATTERN.search(version)
    return match[1] if match else ""


def shorten_version(version: str) -> str:
    """Return the commit of a pseudo-version, or else the number of the release."""
    return read_commit(version) or version.removeprefix("v").removesuffix("+incompatible")


def list_required_packages(text: str) -> set[ResolvedPackage]:
    """List the versions of Go and of the modules that a file requires, apart from those in folders."""
    file = parse_module_file(text)
    packages = {ResolvedPackage(verb, value, _DEFAULT_SOURCE) for verb in _GO_VERBS for value in file.list_values(verb)}
    for module in file.versions:
        source, version = file.resolve(module)
        if version:
            packages.add(
                ResolvedPackage(module, shorten_version(version), _DEFAULT_SOURCE if source == module else source)
            )
    return packages


def changes_only_versions(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a file differ only in what ``list_required_packages`` shows."""
    old, new = (_list_settings(parse_module_file(text), packages) for text in (before, after))
    return bool(old) and old == new


def _list_settings(file: ModuleFile, packages: Collection[str]) -> list[object]:
    """Return the directives that a move must keep. Only the fork that is used for a library may change its version."""
    required = file.versions.keys() & set(packages)
    used = [file.find_replacement(module, file.versions[module]) for module in required]
    settings: list[object] = [words for words in file.others if words[0] not in _GO_VERBS or len(words) != 2]
    for entry in file.replacements:
        may_move = entry in used and _VERSION_PATTERN.fullmatch(entry.target_version)
        settings.append((entry.module, entry.version, entry.target) if may_move else entry)
    return settings


def keeps_checksums(before: str, after: str) -> bool:
    """Return whether a file of checksums is well-formed, and has no new checksum for a version that it had."""
    old_lines = {tuple(line.split()) for line in before.splitlines()}
    known = {words[:2] for words in old_lines}
    new_lines = {tuple(line.split()) for line in after.splitlines() if line.strip()}
    return bool(new_lines) and all(
        len(words) == 3 and words[2].startswith("h1:") and words[:2] not in known for words in new_lines - old_lines
    )
