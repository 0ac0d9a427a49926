"""What an outline omits follows the heading or the step that it belongs to."""

import pytest

from bot.features.agents.split_drafts.passages.file_text import encode_file_text, restore_file_lines

ADD, DROP, SHOW = (
    f"## Task {number}: {verb} users\n\n- [ ] Write it\n\nhidden {verb}\n\n### End\n\n"
    f"- [ ] Test\n- [ ] Commit\n\nhidden end of {verb}\n\n"
    for number, verb in enumerate(("Add", "Drop", "Show"), start=1)
)
TASKS = ADD + DROP + SHOW
ONE, TWO, THREE = (f"1. Do {word}\n\nhidden {word}\n\n" for word in ("one", "two", "three"))
CUT = "## hidden heading\n\nhidden rest"
EDITS = {
    "deleted": (TASKS, ADD + SHOW),
    "moved": (TASKS, SHOW + ADD + DROP),
    "deleted and renumbered": (TASKS, ADD + SHOW.replace("3", "2")),
    "moved and renumbered": (TASKS, SHOW.replace("3", "1") + ADD.replace("1", "3") + DROP),
    "renamed": (TASKS, TASKS.replace("Task 2: Drop users", "Tidy up")),
    "added": (TASKS, f"{ADD}## New\n\n- [ ] Write it\n\n{DROP}{SHOW}"),
    "ticked": (TASKS, TASKS.replace("[ ]", "[x]")),
    "end of a list deleted": (TASKS, TASKS.replace("- [ ] Commit\n", "")),
    "step deleted": (ONE + TWO + THREE, ONE + THREE),
    "step moved": (ONE + TWO + THREE, THREE + ONE + TWO),
    "end of a cut outline deleted": (TASKS + CUT, ADD + DROP + CUT),
}


@pytest.mark.parametrize(("file", "edited"), EDITS.values(), ids=EDITS)
def test_edit_of_the_outline_has_the_effect_of_the_same_edit_of_the_file(file, edited):
    hidden = {index for index, line in enumerate(file.split("\n")) if "hidden" in line}
    stored = encode_file_text(file, hidden | {index - 1 for index in hidden})
    outline = "\n\n".join(block for block in edited.split("\n\n") if "hidden" not in block).split("\n")

    restored = [*restore_file_lines(outline, stored)]

    assert [line for _, line in restored if line] == [*filter(None, edited.split("\n"))]
    assert [pair for pair in restored if pair[0]] == [*enumerate(outline, start=1)]
