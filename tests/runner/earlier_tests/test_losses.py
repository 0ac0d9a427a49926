"""How the tests that a commit has removed are named, and which of them a repair may remove."""

from copy import replace

import pytest

from bot.runner.testing.earlier_tests.losses import Losses, find_losses
from bot.runner.testing.earlier_tests.own_tests import OwnTests
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from tests.runner.testing.harness import CHANGED_TEST, build_run

TABLE = WrittenTest("slug.test.ts", "%s => %s", "it.each([['A', 'a'], ['B', 'b']])")
PLAIN = WrittenTest("slug.test.ts", "trims", "trim()")
GONE = frozenset({"A => a", "B => b", "trims"})


@pytest.mark.parametrize(
    ("path", "template"),
    [
        *(("a.test.ts", name) for name in ("%s => %s", "%j => %p", "$text => $slug.url", "${text} => ${f(x)}")),
        ("a.Tests.ps1", "<Text> => <Slug>"),
        ("a_spec.rb", "#{text} => #{slug}"),
    ],
)
def test_template_is_named_by_its_cases_or_else_by_its_file(path, template):
    tests = (WrittenTest(path, template, ""),)

    assert Losses(tests, GONE).list_names() == ("A => a", "B => b")
    assert Losses(tests).list_names() == (path,)


@pytest.mark.parametrize("name", ["renders <div>", "is 100% done"])
def test_name_without_a_placeholder_stays(name):
    assert Losses((WrittenTest("a.test.ts", name, ""),)).list_names() == (f"a.test.ts::{name}",)


def test_removed_table_is_lost_although_the_names_of_its_cases_lack_their_file():
    suite = replace(CHANGED_TEST, lost_tests=(replace(TABLE, name="%s=>%s"),))

    assert find_losses(suite, build_run(test="+x +A=>a"), build_run(test="+x")).list_names() == ("A=>a",)


@pytest.mark.parametrize(
    ("own", "names", "count"),
    [
        (TABLE, ("slug.test.ts::trims",), 2),
        (replace(PLAIN, body="trim( );"), ("A => a", "B => b"), 1),
        (replace(TABLE, body="another table"), ("A => a", "B => b", "slug.test.ts::trims"), 0),
        (replace(PLAIN, path="other.test.ts"), ("A => a", "B => b", "slug.test.ts::trims"), 0),
    ],
)
def test_only_the_tests_of_the_same_issue_are_excused(own, names, count):
    losses = Losses((TABLE, PLAIN), GONE).excuse(OwnTests(frozenset([own.without_layout])))

    assert (losses.list_names(), losses.excused_count) == (names, count)
