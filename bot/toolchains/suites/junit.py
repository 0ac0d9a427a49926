"""Reads a report in the format JUnit XML, as a stream."""

from collections.abc import Callable, Mapping
from typing import BinaryIO, NoReturn
from xml.parsers import expat

from msgspec import Struct

from bot.toolchains.suites.conventions import RunCounts, RunReport

_MAX_DEPTH = 100
_CHUNK_BYTES = 2**20
"""Expat reads an unfinished tag again with each chunk, so small chunks would make a long message slow."""

CaseNamer = Callable[[Mapping[str, str]], str]
"""Takes the attributes of a ``testcase``, and returns the test's name."""


def read_junit(file: BinaryIO, name_case: CaseNamer) -> RunReport:
    """Return the tests in a report. Raises ValueError if it is malformed or cut, or has a DTD."""
    cases = _Cases(name_case)
    parser = expat.ParserCreate()
    parser.StartDoctypeDeclHandler = _refuse_doctype  # Only a DTD can declare entities.
    parser.StartElementHandler = cases.start_element
    parser.EndElementHandler = cases.end_element
    try:
        while chunk := file.read(_CHUNK_BYTES):
            parser.Parse(chunk)
        parser.Parse(b"", True)
    except (expat.ExpatError, LookupError) as error:
        raise ValueError(f"the report is no XML: {error}") from None
    counts = RunCounts(passed=len(cases.passing), failed=len(cases.failing), skipped=cases.skipped)
    if cases.announces_failure and not cases.failing:
        raise ValueError("the report counts a failure that it does not name")
    return RunReport(counts, tuple(cases.failing), passing=tuple(cases.passing), has_names=True)


def _refuse_doctype(*_declaration: object) -> NoReturn:
    raise ValueError("the report has a DTD")


class _OpenCase(Struct):
    name: str
    has_failed: bool = False
    is_skipped: bool = False


class _Cases:
    """Collects the outcomes of tests from the elements of a report."""

    def __init__(self, name_case: CaseNamer) -> None:
        self._name_case = name_case
        self._depth = 0
        self._case: _OpenCase | None = None
        self.failing: list[str] = []
        self.passing: list[str] = []
        self.skipped = 0
        self.announces_failure = False

    def start_element(self, tag: str, attributes: dict[str, str]) -> None:
        self._depth += 1
        if tag in ("testsuites", "testsuite"):
            self.announces_failure |= any(attributes.get(key, "0") != "0" for key in ("failures", "errors"))
        elif self._depth == 1:
            raise ValueError("the report is no JUnit XML")
        elif tag == "testcase":
            if self._case or not attributes.get("name"):
                raise ValueError("the report has an unfinished test")
            self._case = _OpenCase(self._name_case(attributes))
        elif self._case:
            self._case.has_failed |= tag in ("failure", "error")
            self._case.is_skipped |= tag == "skipped"
        if self._depth > _MAX_DEPTH:
            raise ValueError("the report is nested too deeply")

    def end_element(self, tag: str) -> None:
        self._depth -= 1
        if tag != "testcase" or self._case is None:
            return
        if self._case.has_failed:
            self.failing.append(self._case.name)
        elif self._case.is_skipped:
            self.skipped += 1
        else:
            self.passing.append(self._case.name)
        self._case = None
