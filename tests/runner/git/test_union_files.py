"""How a revert is merged into a file with ``merge=union``."""

import pytest

from bot.runner.git.union_files import merge_lines


@pytest.mark.parametrize(
    ("with_work", "today", "without_work", "merged"),
    [
        ("work old", "later work old", "old", "later old"),
        ("old work", "old work later", "old", "old later"),
        ("work more old", "work later more old", "old", "later old"),
        ("work old", "work new", "old", "new"),
        ("one two", "later one two", "removed one two", "later removed one two"),
        ("work old more", "later old", "old more", None),
        ("work old more", "old", "old more", "old"),
        ("work old", "reworded old", "old", None),
    ],
)
def test_only_the_lines_of_the_work_go_and_an_edit_of_them_is_a_conflict(with_work, today, without_work, merged):
    texts = (text.replace(" ", "\n") + "\n" for text in (with_work, today, without_work))

    assert merge_lines(*texts) == (merged and merged.replace(" ", "\n") + "\n")
