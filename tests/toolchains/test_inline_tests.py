"""Tests that share a file with code or prose are left alone, put back, or given up."""

import pytest

from tests.toolchains.suite_harness import plan

MODULE = 'def é(a):\n    """Doubles.\n\n    >>> é(1)\n    2\n    """\n    return a * 2  # fast\n'
DOCUMENT = "Usage\n\n>>> double(1)\n2\n\nThe end.\n"
CRATE = """/// Doubles.
/// ```
/// assert_eq!(shop::double(3), 6);
/// ```
pub fn double(a: u8) -> u8 { a * 2 }

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn doubles() { let _ = ("}", '}'); assert_eq!(double(1), 2); }
}
"""
SCRIPT = "const double = a => a * 2\n\nif (import.meta.vitest) {\n  it('a', () => expect(double(1)).toBe(2))\n}\n"
FILES = {"a.py": MODULE, "docs/usage.rst": DOCUMENT, "src/lib.rs": CRATE, "a.ts": SCRIPT}
COMMANDS = {"src/lib.rs": "cargo test", "a.ts": "vitest run"}


def plan_edit(path, old, new, **other_edits):
    assert old in FILES[path]
    edited = FILES[path].replace(old, new).replace("a * 2", "a + a")
    return plan(COMMANDS.get(path, "pytest --doctest-modules"), FILES, {path: edited, **other_edits})


@pytest.mark.parametrize(
    ("path", "old", "new"),
    [
        ("a.py", "Doubles.", "Doubles a number."),
        ("a.py", "    2\n", "    2\n    >>> é(2)\n    4\n"),
        ("docs/usage.rst", "Usage", "How to use it"),
        ("docs/usage.rst", "The end.", ">>> double(2)\n4"),
        ("src/lib.rs", "Doubles.", "Doubles a number."),
        ("src/lib.rs", "    #[test]", "    #[test]\n    fn more() {}\n\n    #[test]"),
        ("a.ts", "const ", "let "),
    ],
)
def test_commit_that_keeps_the_tests_of_a_shared_file_needs_no_run(path, old, new):
    suite = plan_edit(path, old, new)
    assert (suite.changed_files, suite.untold_files) == ((), ())


@pytest.mark.parametrize(
    ("path", "old", "new"),
    [
        ("a.py", "    2\n", "    3\n"),
        ("a.py", "é(1)", "é(1)  # doctest: +SKIP"),
        ("a.py", "    >>> ", "    >>> é = lambda a: 2\n    >>> "),
        ("a.py", '    """Doubles.\n\n    >>> é(1)\n    2\n    """\n', ""),
        ("docs/usage.rst", "\n2\n", "\n3\n"),
        ("src/lib.rs", "(1), 2", "(1), 3"),
        ("src/lib.rs", "(3), 6", "(3), 7"),
        ("src/lib.rs", "/// ```\n/// assert", "/// ```no_run\n/// assert"),
        ("src/lib.rs", "    #[test]", "    #[ignore]\n    #[test]"),
        ("src/lib.rs", "#[cfg(test)]", "#[cfg(any())]\n#[cfg(test)]"),
        ("src/lib.rs", "use super::*;", "fn double(_: u8) -> u8 { 2 }"),
        ("src/lib.rs", CRATE[CRATE.index("\n#[cfg") :], ""),
        ("a.ts", "toBe(2)", "toBeDefined()"),
    ],
)
def test_changed_test_of_a_shared_file_is_put_back_on_the_new_code(path, old, new):
    suite = plan_edit(path, old, new)
    assert (suite.changed_files, suite.untold_files) == ((path,), ())
    assert suite.edits[path].decode() == FILES[path].replace("a * 2", "a + a")


@pytest.mark.parametrize(
    ("path", "old", "new", "other_edits"),
    [
        ("a.py", "def é", "def twice", {}),
        ("a.py", "def é", "__test__ = {}\ndef é", {}),
        ("src/lib.rs", "pub fn", "#[cfg(not(test))]\npub fn", {}),
        ("src/lib.rs", "/// Doubles.", "#![cfg(any())]", {}),
        ("src/lib.rs", "fn doubles", "fn other", {"src/more.rs": CRATE}),
        ("a.ts", "vitest)", "vitest && false)", {}),
    ],
)
def test_shared_file_is_untold_if_its_tests_cannot_be_put_back(path, old, new, other_edits):
    assert plan_edit(path, old, new, **other_edits).untold_files == (path,)


def test_renamed_document_runs_only_once_among_the_earlier_tests():
    suite = plan("pytest --doctest-glob=*.rst", {"a.rst": DOCUMENT}, {"a.rst": None, "b.rst": DOCUMENT})
    assert (suite.changed_files, suite.edits) == (("a.rst",), {"a.rst": DOCUMENT.encode(), "b.rst": b""})


def test_code_without_tests_is_no_doubt_where_all_tests_are_inline():
    assert not plan("cargo test", FILES | {"src/b.rs": ""}, {"src/b.rs": "fn b() {}"}).untold_files
