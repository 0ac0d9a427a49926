"""Finds the tests that a commit removes, and of which no other test takes over what they tried. It only reads text."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from bot.toolchains.python.doctests import list_doctests
from bot.toolchains.suites.change import Change, CommitFiles, FileRole
from bot.toolchains.table import SUITES

MIN_KEPT_SHARE = 0.8
"""How much of a removed test's values and calls another must have, to count as its successor."""
MAX_SEARCHED_FILES = 200
"""The number of unchanged files of tests in which a removed test's twin is looked for."""

_TEST_HEADINGS = {
    suffix: re.compile(rf"^(?P<margin>[ \t]*)(?:{suite.test_heading_pattern})", re.MULTILINE)
    for suite in SUITES
    if suite.test_heading_pattern
    for suffix in suite.source_suffixes
}
_STRING = r""""(?:\\.|[^"\\\n])*+"|'(?:\\.|[^'\\\n])*+'|`(?:\\.|[^`\\])*+`"""
_LONG_STRING = r"""\"{3}(?s:.*?)\"{3}|'{3}(?s:.*?)'{3}"""
_HASH_COMMENT = re.compile(rf"(?<=:\n)[ \t]*r?(?:{_LONG_STRING})|#.*|(?P<string>{_LONG_STRING}|{_STRING})")
_SLASH_COMMENT = re.compile(rf"(?<!\\)//.*|(?<!\S)/\*(?s:.*?)(?:\*/|\Z)|(?P<string>{_STRING})")
_TRAIT = re.compile(rf"{_STRING}|(?<![\w.])-?\d[\w.]*|(?<=\.)[A-Za-z_]\w*|\b\w+(?=!?\()|\b(?:[A-Z]\w*|true|false|null)")
"""Matches what tells one test from another: a value, or the name of a function, an attribute or a type."""
_WORD_OF_FRAMEWORK = re.compile(
    r"assert\w*|expect|to[A-Z]\w*|(?:not|deep|strict|Strict|Deep)*[eE]qual|is|ok|to|be|should|Should|raises|throws"
    r"|_|T|(?:Error|Fatal)f?|Fail|async|function|it|test|mark|parametrize|fixture"
)
_FUNCTION = re.compile(r"^(?P<margin>[ \t]*)(?:(?:async )?(?:def|func|function|fn) (\w+)|x(?:it|test)\()", re.MULTILINE)
_PLACEHOLDER = re.compile(r"%[sdifjoOpc#$]|[$#]\{[^}]*\}?|\$(?:\([^)]*\)|[\w#]+(?:\.\w+)*)")
"""Matches what jest, vitest, a shell or a template of JavaScript or Ruby fills into a test's name."""
_PESTER_PLACEHOLDER = re.compile(rf"{_PLACEHOLDER.pattern}|<[\w.]+>")
_SKIP_MARK = re.compile(r"\.(?:skip|todo|xfail)\b(?!if)|#\[ignore")


@dataclass(frozen=True, slots=True)
class WrittenTest:
    """A test as it stands in a file, without its comments."""

    path: str
    name: str
    body: str

    @property
    def _fixed_words(self) -> list[str]:
        """The parts of its name around the placeholders."""
        return (_PESTER_PLACEHOLDER if self.path.endswith(".ps1") else _PLACEHOLDER).split(self.name)

    @property
    def without_layout(self) -> WrittenTest:
        """The test in a form that neither a formatter changes, nor another test that is added after it."""
        return WrittenTest(self.path, self.name, _squeeze(self.body).rstrip(")]}"))

    @property
    def is_template(self) -> bool:
        """Whether its name has placeholders, which a run fills in for each row of a table."""
        return len(self._fixed_words) > 1

    @property
    def label(self) -> str:
        """The name for people, if no run gives a better one. A template names no test, so its file stands for it."""
        return f"{self.path}::{self.name}" if self.name and not self.is_template else self.path

    def is_among(self, names: Iterable[str]) -> bool:
        """Return whether one of the ``names`` in a run's report may stand for this test."""
        # A title may be a template, of which only the start is certain.
        start = self._fixed_words[0] or self.path.rpartition("/")[2].partition(".")[0]
        pattern = re.compile(rf"(?<!\w){re.escape(start)}" + (r"(?!\w)" if start == self.name else ""))
        return any(pattern.search(name) or self.has_case(name) for name in names)

    def has_name(self, name: str) -> bool:
        """Return whether ``name`` is its label, or that of one of its cases."""
        return name == self.label or (self.is_template and self.has_case(name))

    def has_case(self, name: str) -> bool:
        """Return whether ``name``, from a run's report, has all the words of this test's name in their order."""
        if not self.is_template:
            return bool(self.name and re.search(rf"(?<!\w){re.escape(self.name)}(?!\w)", name))
        for words in self._fixed_words:
            position = name.find(words)
            if position < 0:
                return False
            name = name[position + len(words) :]
        return True


def list_written_tests(change: Change, roles: Mapping[str, FileRole]) -> list[WrittenTest]:
    """List the tests that the files of ``roles`` had before ``change``."""
    return _read_files(change.before, roles)[0]


def list_kept_tests(change: Change, roles: Mapping[str, FileRole]) -> list[WrittenTest]:
    """List the earlier tests in the files of ``roles`` whose names are still there."""
    names = {test.name for test in _read_files(change.after, roles)[0]}
    return [test for test in list_written_tests(change, roles) if test.name in names]


def find_lost_tests(change: Change, roles: Mapping[str, FileRole], other_files: Iterable[str]) -> list[WrittenTest]:
    """List the tests that ``change`` removes, unless they were renamed, moved, merged, split or parametrised.

    ``roles`` has the changed files that hold tests, and ``other_files`` the unchanged ones.
    """
    old_tests, old_rest = _read_files(change.before, roles)
    new_tests, new_rest = _read_files(change.after, roles)
    missing = Counter(test.name for test in old_tests) - Counter(test.name for test in new_tests)
    if not missing:
        return []
    old_bodies = {(test.name, _squeeze(test.body)) for test in old_tests}
    written = [test for test in new_tests if (test.name, _squeeze(test.body)) not in old_bodies]
    # The values of a parametrised test are in a table or a helper beside it.
    shared_traits = _collect_traits("\n".join(set(new_rest) - set(old_rest)))
    successors = [_collect_traits(test.body) | shared_traits for test in written]
    written_lines = {line for test in written for line in _list_lines(test.body)}
    lost = [
        test
        for test in old_tests
        if test.name in missing and not _SKIP_MARK.search(test.body) and not _lives_on(test, successors, written_lines)
    ]
    if lost:
        unchanged = dict.fromkeys(sorted(other_files)[:MAX_SEARCHED_FILES], FileRole.TEST)
        remaining = [*new_tests, *_read_files(change.after, unchanged)[0]]
        bodies = [{*_list_lines(test.body)} for test in remaining]
        lost = [test for test in lost if not any(map({*_list_lines(test.body)}.issubset, bodies))]
    return lost


def _lives_on(test: WrittenTest, successors: Sequence[set[str]], written_lines: set[str]) -> bool:
    traits = _collect_traits(test.body)
    if traits and any(len(traits & other) >= MIN_KEPT_SHARE * len(traits) for other in successors):
        return True
    lines = _list_lines(test.body)
    return sum(line in written_lines for line in lines) >= MIN_KEPT_SHARE * len(lines)


def _collect_traits(text: str) -> set[str]:
    return {trait.strip("\"'`") for trait in _TRAIT.findall(text) if not _WORD_OF_FRAMEWORK.fullmatch(trait)}


def _list_lines(body: str) -> list[str]:
    """List the lines that do something, in a form that a formatter does not change."""
    return [_squeeze(line) for line in body.splitlines() if _collect_traits(line) or "assert" in line]


def _squeeze(text: str) -> str:
    return re.sub(r"[\s;,]", "", text).replace("'", '"')


def _read_files(files: CommitFiles, roles: Mapping[str, FileRole]) -> tuple[list[WrittenTest], list[str]]:
    """Return the tests in the files of ``roles``, and the other lines that those tests can use."""
    tests: list[WrittenTest] = []
    rest: list[str] = []
    for path, role in roles.items():
        if role is FileRole.SHARED and path.endswith(".py"):
            with suppress(ValueError, RecursionError):
                tests += [WrittenTest(path, name, body) for name, body in list_doctests(files.read_text(path))]
        elif heading := _TEST_HEADINGS.get("." + path.rpartition(".")[2]):
            comment = _HASH_COMMENT if path.endswith((".py", ".ps1", ".sh", ".rb")) else _SLASH_COMMENT
            text = comment.sub(lambda match: match["string"] or "", files.read_text(path))
            blocks = [*_list_blocks(text, heading)]
            tests += [WrittenTest(path, _get_name(match), _get_body(match, end)) for match, end in blocks]
            if role is FileRole.TEST:
                rest += _drop_unused_functions(_cut_blocks(text, blocks), text).splitlines()
    return tests, rest


def _get_name(heading: re.Match[str]) -> str:
    return " ".join(re.sub(r"\\(.)", r"\1", heading["name"]).split())


def _get_body(heading: re.Match[str], end: int) -> str:
    """Return a test with the decorators above it, and with ``_`` for its name."""
    return heading.string[heading.start() : heading.start("name")] + "_" + heading.string[heading.end("name") : end]


def _list_blocks(text: str, heading: re.Pattern[str]) -> Iterator[tuple[re.Match[str], int]]:
    """Yield each match of ``heading``, and the end of what is indented below it."""
    position = 0
    while match := heading.search(text, position):
        next_block = re.compile(rf"^[ \t]{{0,{len(match['margin'])}}}[^\s)\]}}{{]", re.MULTILINE)
        found = next_block.search(text, match.end())
        position = found.start() if found else len(text)
        yield match, position


def _cut_blocks(text: str, blocks: Sequence[tuple[re.Match[str], int]]) -> str:
    starts = [0, *(end for _, end in blocks)]
    ends = [*(match.start() for match, _ in blocks), len(text)]
    return "".join(text[start:end] for start, end in zip(starts, ends, strict=True))


def _drop_unused_functions(rest: str, whole_text: str) -> str:
    """Return ``rest`` without the functions that nothing names, such as a test that was renamed to turn it off."""
    uses = Counter(re.findall(r"\w+", whole_text))
    return _cut_blocks(rest, [(match, end) for match, end in _list_blocks(rest, _FUNCTION) if uses[match[2]] < 2])
