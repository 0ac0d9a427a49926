"""Which lines of a changed test file a verdict points to."""

import pytest

from bot.runner.testing.earlier_tests.places import list_patch_places


@pytest.mark.parametrize(
    ("hunks", "places"),
    [
        ([], ["a.py"]),
        (["-3,0 +4,2", "-7 +9"], ["a.py:9"]),
        (["-3,0 +4"], ["a.py:4"]),
        (["-1,2 +0,0", "-8,3 +5,0"], ["a.py:1", "a.py:5"]),
    ],
)
def test_places_are_the_edited_or_removed_lines_or_else_the_added_ones(hunks, places):
    assert list_patch_places("a.py", "".join(f"@@ {hunk} @@\n" for hunk in hunks)) == places
