"""The patterns of a workflow's filters mean what they mean on GitHub."""

import pytest

from bot.features.pulls.ci.filter_patterns import MAX_FILTER_LENGTH, is_readable_filter, is_selected


@pytest.mark.parametrize(
    ("pattern", "selected", "left_out"),
    [
        ("main", "main", "Main mains mai"),
        ("release/*", "release/1 release/", "release/1/fix release"),
        ("release/**", "release/1 release/1/fix", "releases/1"),
        ("**.py", "a.py src/deep/a.py", "a.pyc apy"),
        ("**/setup.py", "setup.py a/b/setup.py", "mysetup.py a/mysetup.py"),
        ("docs/**/*.md", "docs/a.md docs/a/b/c.md", "docs.md src/docs/a.md"),
        ("*.tsx?", "a.ts a.tsx", "a.tsxx a.tsy src/a.ts"),
        ("v[13-5].[0-9]+", "v1.0 v4.27", "v2.0 v1. v1.2a v-.1"),
        (r"c\+\+/\*", "c++/*", "c++/a cc/*"),
    ],
)
def test_pattern_selects_the_names_that_it_matches_whole(pattern, selected, left_out):
    assert is_readable_filter([pattern])
    assert [name for name in f"{selected} {left_out}".split() if is_selected(name, [pattern])] == selected.split()


def test_last_pattern_that_matches_decides():
    patterns = ["docs/**", "!**.png", "docs/logo.png"]
    assert [is_selected(f"docs/{name}", patterns) for name in ("a.md", "a.png", "logo.png")] == [True, False, True]


@pytest.mark.parametrize("patterns", [[], ["main", "v[1"], ["?a"], ["*+"], ["a\\"], ["a" * MAX_FILTER_LENGTH, "b"]])
def test_filter_that_is_empty_malformed_or_huge_is_not_read(patterns):
    assert not is_readable_filter(patterns)


def test_pattern_on_which_a_regular_expression_would_backtrack_for_ever_is_matched():
    assert not is_selected("a" * 80, ["*a" * 40 + "b"])
