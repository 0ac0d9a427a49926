"""A removed test is lost unless another one tries the same."""

import pytest

from tests.toolchains.suite_harness import plan

KEPT = "def test_add():\n    assert add(1, 2) == 3\n\n\n"
NEGATIVE = "def test_neg():\n    assert add(-1, -4) == -5\n"
OTHER = "def test_zero():\n    assert add(0, 0) == 0\n"
TABLE = "[\n    (1, 2, 3),\n    (-1, -4, -5),\n]"
PARAMETRISED = "@pytest.mark.parametrize('a,b,c', %s)\ndef test_sum(a, b, c):\n    assert add(a, b) == c\n"


def list_lost(before, edits, command="pytest"):
    return [test.label for test in plan(command, before, edits).lost_tests]


@pytest.mark.parametrize(
    "text",
    [
        KEPT,
        KEPT + OTHER,
        KEPT + OTHER + "# def test_neg():\n#     assert add(-1, -4) == -5\n",
        KEPT + NEGATIVE.replace("test_neg", "_test_neg") + OTHER,
        KEPT + "def test_negative():\n    assert add(-1, -4)\n",
        PARAMETRISED % "[(1, 2, 3), (0, 0, 0)]",
    ],
)
def test_removed_test_is_lost_whatever_else_is_added(text):
    assert list_lost({"test_a.py": KEPT + NEGATIVE}, {"test_a.py": text}) == ["test_a.py::test_neg"]


@pytest.mark.parametrize(
    "edits",
    [
        {"test_a.py": KEPT + NEGATIVE.replace("test_neg", "test_below_zero")},
        {"test_a.py": KEPT, "test_b.py": NEGATIVE},
        {"test_a.py": KEPT + "    assert add(-1, -4) == -5\n"},
        {"test_a.py": PARAMETRISED % TABLE},
        {"test_a.py": f"CASES = {TABLE}\n" + PARAMETRISED % "CASES"},
        {"test_a.py": KEPT + "class A(TestCase):\n    def test_b(self):\n        self.assertEqual(add(-1, -4), -5)\n"},
    ],
)
def test_renamed_moved_merged_or_parametrised_test_is_not_lost(edits):
    assert not list_lost({"test_a.py": KEPT + NEGATIVE}, edits)


def test_test_whose_twin_is_in_an_unchanged_file_is_not_lost():
    assert not list_lost({"test_a.py": KEPT + NEGATIVE, "test_b.py": NEGATIVE}, {"test_a.py": KEPT})


def test_skipped_test_is_not_lost():
    assert not list_lost({"test_a.py": f"{KEPT}@unittest.skip('old')\n{NEGATIVE}"}, {"test_a.py": KEPT})


def test_only_the_removed_one_of_two_tests_with_one_name_is_lost():
    twin = "def test_neg():\n    assert neg(7) == -7\n"
    before = {"test_a.py": NEGATIVE, "test_b.py": twin}
    assert list_lost(before, {"test_a.py": OTHER, "test_b.py": twin + KEPT}) == ["test_a.py::test_neg"]


@pytest.mark.parametrize(
    ("command", "path", "template", "name"),
    [
        (
            "jest",
            "a.test.js",
            "it('%s', () => {\n  expect(add(%s)).toBe(1)\n})\n",
            "neg",
        ),
        ("go test", "a_test.go", "func Test%s(t *testing.T) {\n\tif add(%s) != 1 {\n\t\tt.Fail()\n\t}\n}\n", "Testneg"),
        ("cargo test", "src/lib.rs", "#[test]\nfn %s() {\n    assert_eq!(add(%s), 1);\n}\n", "neg"),
        ("pwsh", "a.Tests.ps1", "It '%s' {\n    Add %s | Should -Be 1\n}\n", "neg"),
    ],
)
def test_lost_test_is_told_from_a_renamed_one_in_each_language(command, path, template, name):
    before = {path: template % ("neg", "-1, 2")}
    assert list_lost(before, {path: template % ("zero", "0, 1")}, command) == [f"{path}::{name}"]
    assert not list_lost(before, {path: template % ("minus", "-1, 2")}, command)


def test_docstring_without_its_examples_is_a_lost_test():
    before = {"a.py": "def neg(a):\n    '''\n    >>> neg(1)\n    -1\n    '''\n"}
    assert list_lost(before, {"a.py": "def neg(a):\n    '''Negates.'''\n"}, "pytest --doctest-modules") == ["a.py::neg"]
