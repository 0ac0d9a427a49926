"""Reads ``go.mod``, ``go.work`` and their files of checksums, and compares two versions of each."""

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field

_WORD_PATTERN = re.compile(r'//.*|"(?:[^"\\]|\\.)*"|`[^`]*`|[()]|(?:[^\s()/]|/(?!/))+')
_VERSION_PATTERN = re.compile(r"v(\d{1,16})\.(\d{1,16})\.(\d{1,16})(-[\w.-]+)?(?:\+incompatible)?", re.ASCII)


@dataclass(frozen=True, slots=True)
class Replacement:
    """A directive ``replace``."""

    module: str
    version: str
    """The only version that is replaced. It is empty if all are."""
    target: str
    """Another module, or a folder."""
    target_version: str
    """The version of the other module. It is empty for a folder."""


@dataclass(slots=True)
class ModuleFile:
    """The directives of a ``go.mod`` or ``go.work``."""

    versions: dict[str, str] = field(default_factory=dict)
    """The version of each required module."""
    indirect: set[str] = field(default_factory=set)
    """The required modules that only other modules import."""
    replacements: list[Replacement] = field(default_factory=list)
    others: list[tuple[str, ...]] = field(default_factory=list)
    """The words of all other directives, and of malformed ones."""

    def list_values(self, verb: str) -> list[str]:
        """Return the argument of each directive ``verb``, such as ``use``."""
        return [words[1] for words in self.others if words[0] == verb and len(words) == 2]

    def get_value(self, verb: str) -> str:
        return next(iter(self.list_values(verb)), "")


def parse_module_file(text: str) -> ModuleFile:
    file = ModuleFile()
    for words, comment in _iter_directives(text):
        match words:
            case ["require", module, version] if module not in file.versions and _VERSION_PATTERN.fullmatch(version):
                file.versions[module] = version
                if re.match(r"//\s*indirect\b", comment):
                    file.indirect.add(module)
            case ["replace", module, "=>", target, *rest] if len(rest) < 2:
                file.replacements.append(Replacement(module, "", target, "".join(rest)))
            case ["replace", module, version, "=>", target, *rest] if len(rest) < 2:
                file.replacements.append(Replacement(module, version, target, "".join(rest)))
            case _:
                file.others.append(tuple(words))
    return file


def _iter_directives(text: str) -> Iterator[tuple[list[str], str]]:
    """Yield the words and the comment of each directive. One in a block begins with the block's verb."""
    block: list[str] = []
    for line in text.split("\n"):
        words = _WORD_PATTERN.findall(line)
        comment = words.pop() if words and words[-1].startswith("//") else ""
        if len(words) == 2 and words[1] == "(" and not block:
            block = words[:1]
        elif words == [")"] and block:
            block = []
        elif words:
            yield [*block, *(word.strip('"`') for word in words)], comment
    if block:
        yield [*block, "("], ""


def read_go_version(version: str) -> tuple[int, ...]:
    """Return the numbers of a version of Go, such as ``1.22`` or ``1.22.3``, for comparisons."""
    return tuple(map(int, re.findall(r"\d{1,9}", re.split(r"[a-z]", version)[0])))


def moves_only_in_module(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a ``go.mod`` differ only in versions of ``packages``, and in what those may need.

    The file does not say who needs a module. So indirect requirements may come, go and rise, but no direct one.
    """
    old = parse_module_file(before)
    new = parse_module_file(after)
    changed = {
        module for module in (*old.versions, *new.versions) if old.versions.get(module) != new.versions.get(module)
    }
    has_moved = bool(changed & set(packages)) or old.replacements != new.replacements
    return (
        bool(old.get_value("module"))
        and _list_sources(old, packages) == _list_sources(new, packages)
        and all(module in old.versions and module in new.versions for module in changed & set(packages))
        and all(has_moved and _may_be_needed(module, old, new) for module in changed - set(packages))
        and (old.others == new.others or (has_moved and _raises_only_go(old, new)))
    )


def _list_sources(file: ModuleFile, packages: Collection[str]) -> list[tuple[object, ...]]:
    """Return the replacements, without the versions to which those of ``packages`` lead."""
    return [
        (entry.module, entry.version, entry.target, bool(entry.target_version))
        if entry.module in packages
        else (entry,)
        for entry in file.replacements
    ]


def _may_be_needed(module: str, old: ModuleFile, new: ModuleFile) -> bool:
    if any(module in file.versions and module not in file.indirect for file in (old, new)):
        return False
    if module in old.versions and module in new.versions:
        return _rank_version(new.versions[module]) > _rank_version(old.versions[module])
    return True


def _rank_version(version: str) -> tuple[int, int, int, bool, str]:
    match = _VERSION_PATTERN.fullmatch(version)
    assert match is not None, "the parser has checked it"
    return int(match[1]), int(match[2]), int(match[3]), not match[4], match[4] or ""


def _raises_only_go(old: ModuleFile, new: ModuleFile) -> bool:
    """Return whether the other directives differ only in a later version of Go, which a module may demand."""
    old_rest, new_rest = (
        [words for words in file.others if not re.fullmatch(r"go [\d.]+|toolchain go[\d.]+", " ".join(words))]
        for file in (old, new)
    )
    is_later = read_go_version(new.get_value("go")) > read_go_version(old.get_value("go"))
    return is_later and old_rest == new_rest


def keeps_checksums(before: str, after: str) -> bool:
    """Return whether a file of checksums is well-formed, and has no new checksum for a version that it had."""
    old_lines = {tuple(line.split()) for line in before.splitlines()}
    known = {words[:2] for words in old_lines}
    new_lines = {tuple(line.split()) for line in after.splitlines() if line.strip()}
    return bool(new_lines) and all(
        len(words) == 3 and words[2].startswith("h1:") and words[:2] not in known for words in new_lines - old_lines
    )
