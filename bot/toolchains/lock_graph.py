"""Decides whether two versions of a lock file differ only in what some packages need, whatever its format."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class LockedPackage:
    """One version of one package in a lock file, or a project of the repository itself."""

    name: str
    version: str
    """The version, with the commit if the package comes from git."""
    source: str
    """The registry, repository or folder. It is the same for all versions."""


@dataclass(frozen=True, slots=True)
class Dependency:
    """What a locked package asks for, and what it gets."""

    name: str
    package: LockedPackage
    requirement: str = ""
    """The range that is asked for, if the lock file records it."""


@dataclass(slots=True)
class LockGraph:
    """The packages of a lock file, and how they depend on each other."""

    dependencies: dict[LockedPackage, set[Dependency]] = field(default_factory=dict)
    contents: dict[LockedPackage, set[str]] = field(default_factory=dict)
    """What must never change for a package, such as its hash. Its copies in one lock file may disagree."""
    registries: set[str] = field(default_factory=set)
    """The sources from which a new package may come."""

    def add(self, package: LockedPackage, content: str, dependencies: Iterable[Dependency]) -> None:
        self.contents.setdefault(package, set()).add(content)
        self.dependencies.setdefault(package, set()).update(dependencies)

    def find_missing(self) -> set[LockedPackage]:
        """Return the packages that others depend on, but that have no entry."""
        used = {edge.package for edges in self.dependencies.values() for edge in edges}
        return used - self.contents.keys()

    def find_reachable(self, starts: Iterable[LockedPackage]) -> set[LockedPackage]:
        """Return ``starts`` and all that they depend on, directly or not."""
        reached: set[LockedPackage] = set()
        waiting = list(starts)
        while waiting:
            package = waiting.pop()
            if package not in reached:
                reached.add(package)
                waiting += (edge.package for edge in self.dependencies.get(package, ()))
        return reached


def changes_only_needed(before: LockGraph, after: LockGraph, names: Collection[str]) -> bool:
    """Return whether all differences follow from new versions of the packages ``names``, from their old sources."""
    added = after.contents.keys() - before.contents.keys()
    removed = before.contents.keys() - after.contents.keys()
    kept = before.contents.keys() & after.contents.keys()
    old_pins = {package for package in before.contents if package.name in names}
    new_pins = {package for package in added if package.name in names}
    old_sources = {(package.name, package.source) for package in old_pins}
    needed_before = before.find_reachable(old_pins) if new_pins else set()
    needed_after = after.find_reachable(new_pins)
    # A version that is replaced for all its dependents takes its own dependencies along.
    replaced = {old for old in removed if any(old.name == new.name for new in added)}
    return (
        after.find_missing() <= before.find_missing()
        and all((package.name, package.source) in old_sources for package in new_pins)
        and all(package.source in before.registries for package in added - new_pins)
        and added - new_pins <= _find_newly_required(before, after, needed_after)
        and removed <= needed_before | before.find_reachable(replaced)
        and all(after.contents[package] <= before.contents[package] for package in kept)
        and all(
            _follows_needed(before.dependencies[package], after.dependencies[package], needed_after)
            for package in kept - needed_before - needed_after
        )
    )


def _find_newly_required(
    before: LockGraph, after: LockGraph, dependents: Iterable[LockedPackage]
) -> set[LockedPackage]:
    """Return the packages that one of ``dependents`` asks for in a way in which it did not before."""
    old_requirements = {
        (package.name, dependency.name, dependency.requirement)
        for package, dependencies in before.dependencies.items()
        for dependency in dependencies
    }
    required = set()
    for package in dependents:
        is_new = package not in before.contents
        for dependency in after.dependencies.get(package, ()):
            # Without a recorded range, any new version may have raised it.
            may_be_raised = is_new and not dependency.requirement
            key = (package.name, dependency.name, dependency.requirement)
            if may_be_raised or key not in old_requirements:
                required.add(dependency.package)
    return required


def _follows_needed(old: set[Dependency], new: set[Dependency], needed: Collection[LockedPackage]) -> bool:
    """Return whether a package keeps its dependencies, but for other versions that are among ``needed``."""
    old_packages = _group_by_name(old)
    new_packages = _group_by_name(new)
    return old_packages.keys() == new_packages.keys() and all(
        package in old_packages[name]
        or (package in needed and any(package.name == known.name for known in old_packages[name]))
        for name, packages in new_packages.items()
        for package in packages
    )


def _group_by_name(dependencies: Iterable[Dependency]) -> dict[str, set[LockedPackage]]:
    packages: dict[str, set[LockedPackage]] = {}
    for dependency in dependencies:
        packages.setdefault(dependency.name, set()).add(dependency.package)
    return packages
