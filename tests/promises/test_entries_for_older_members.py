"""A member of a group that runs the last release can read each entry that this version may write beside it.

A group refuses a kind, or a version of a kind, until all members have it: see ``VersionCheckedLog``. That
protects the older member only if each kind whose values have grown has a new version.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from dataclasses import make_dataclass
from enum import Enum
from pathlib import Path

import pytest

from tests.end_to_end.process import ROOT
from tests.promises.releases_harness import LAST_RELEASE, get_release_python, unpack_release
from tests.promises.shapes import describe_type

DESCRIBE_KINDS = """
import json, runpy, sys
from bot.cluster.group.versions import get_own_version
from bot.features.feature_list import register_features
from bot.record.kind import CLASS_BY_KIND

register_features()
describe_type = runpy.run_path(sys.argv[1])["describe_type"]
types = {f"{kind}@{version}": CLASS_BY_KIND[kind] for kind, version in get_own_version().kinds}
print(json.dumps({name: describe_type("", shape, defaults=True) for name, shape in types.items()}))
"""


def describe_kinds(python: str, variables: dict[str, str]) -> dict[str, list[str]]:
    """Return the lines of ``describe_type`` for each kind and its version, in the code that ``variables`` select."""
    command = (python, "-P", "-c", DESCRIBE_KINDS, ROOT / "tests/promises/shapes.py")
    return json.loads(subprocess.run(command, env=os.environ | variables, stdout=subprocess.PIPE, check=True).stdout)


def list_facts(lines: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yield the path and the fact of each line, with one fact for each value of an enum."""
    for line in lines:
        path, fact = line.split(maxsplit=1)
        values = fact.removeprefix("one of ").split() if fact.startswith("one of ") else [fact]
        yield from ((path, value) for value in values)


def list_unreadable(old_lines: Iterable[str], new_lines: Iterable[str]) -> list[str]:
    """List what a new type can hold or leave out that a reader with the old type refuses.

    That reader skips a named field that it does not know, with all that is in it.
    """
    old, new = set(list_facts(old_lines)), set(list_facts(new_lines))
    old_fields, new_fields = (
        {path for path, fact in facts if fact.startswith(("required", "default "))} for facts in (old, new)
    )
    skipped = {field for field in new_fields - old_fields if re.search(r"(?<!>)\.\w+$", field)}
    added = (
        f"{path} {fact}"
        for path, fact in new - old
        if not fact.startswith(("required", "default "))
        if skipped.isdisjoint(path[: name.end()] for name in re.finditer(r"\w+", path))
    )
    lost = (f"{path} is missing" for path, fact in old if fact == "required" and path not in new_fields)
    return sorted((*added, *lost))


@pytest.mark.slow
def test_kind_has_a_new_version_if_the_last_release_cannot_read_it(tmp_path: Path) -> None:
    released = describe_kinds(get_release_python(LAST_RELEASE), unpack_release(LAST_RELEASE, tmp_path))
    current = describe_kinds(sys.executable, {"PYTHONPATH": str(ROOT)})

    unraised = released.keys() & current.keys()
    assert "received@1" in unraised
    unreadable = {kind: lines for kind in unraised if (lines := list_unreadable(released[kind], current[kind]))}
    assert unreadable == {}, "Raise their versions in bot/record/upcasters.py."


Few = Enum("Few", {"A": "a"})
More = Enum("More", {"A": "a", "B": "b"})


@pytest.mark.parametrize(
    ("fields", "unreadable"),
    [
        ({"why": Few, "why_not": tuple[More, ...]}, []),
        ({"why": More}, ['.why "b"']),
        ({"why": Few | None}, [".why null"]),
        ({"reason": Few}, [".why is missing"]),
    ],
)
def test_only_a_new_field_is_readable_for_an_older_type(fields: dict[str, object], unreadable: list[str]) -> None:
    old, new = (make_dataclass("Record", hints.items()) for hints in ({"why": Few}, fields))

    assert list_unreadable(*(describe_type("", shape, defaults=True) for shape in (old, new))) == unreadable
