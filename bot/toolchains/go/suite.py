"""How Go projects keep their tests."""

import posixpath
import re
from collections.abc import Collection, Iterator
from pathlib import PurePosixPath

from bot.toolchains.go.suite_output import READERS
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import Change, CommitFiles, FileRole
from bot.toolchains.suites.conventions import SuiteConventions

_AFFECTS_OTHER_TESTS = re.compile(r"\bfunc\s+(?:TestMain|init)\b|\.Exit\(")


def _refine_role(path: str, role: FileRole, change: Change, _calls: Collection[Call]) -> FileRole:
    folder, name = posixpath.split(path)
    if name == "go.mod" and _list_ignored(change.before.read_text(path)) != _list_ignored(change.after.read_text(path)):
        return FileRole.UNTOLD
    if path in change.before.paths:
        return role
    if name.endswith("_test.go") and _AFFECTS_OTHER_TESTS.search(change.after.read_text(path)):
        return FileRole.CONFIGURATION
    # `go test ./...` leaves out a folder that has become a module of its own.
    if name == "go.mod" and any(
        other.startswith(f"{folder}/") and other.endswith("_test.go") for other in change.before.paths
    ):
        return FileRole.CONFIGURATION
    return role


def _name_package(path: str, files: CommitFiles) -> Iterator[str]:
    """Yield the import path of a file's package, since Go builds all its tests together."""
    folder = PurePosixPath(path).parent
    for root in (folder, *folder.parents) if path.endswith("_test.go") else ():
        if module := re.search(r'^module\s+"?([^\s"]+)', files.read_text(str(root / "go.mod")), re.MULTILINE):
            yield str(module[1] / folder.relative_to(root))
            return


def _list_ignored(manifest: str) -> list[str]:
    return re.findall(r"^ignore\b *(\([^)]*|.*)", manifest, re.MULTILINE)


GO_SUITE = SuiteConventions(
    source_suffixes=(".go",),
    test_patterns=("*_test.go",),
    package_manifests=("go.mod",),
    tools=("go", "gofmt", "golangci-lint"),
    test_call_patterns=("go test",),
    readers=READERS,
    refine_role=_refine_role,
    test_heading_pattern=r"func (?P<name>Test(?!Main\b)\w*)",
    name_test_file=_name_package,
)
