"""The tutorial and the guides that continue it lead to a merge, and show what ecos really says."""

import os
from functools import partial

import pytest

from tests.end_to_end.up.terminal_harness import run_to_its_end, start_command
from tests.end_to_end.up.tutorial_reader import follow_page, follow_tutorial, matches_output, read_sections


@pytest.fixture
def newcomer(laptop):
    """A laptop without a token, and with the programs that git needs for submodules."""
    del laptop.environment["GH_TOKEN"], laptop.environment["ECOS_GITHUB_API_URL"]
    laptop.environment["PATH"] += f"{os.pathsep}{os.defpath}"
    return laptop


@pytest.mark.anyio
async def test_tutorial_leads_from_a_sentence_to_its_merge_with_one_terminal(newcomer):
    await follow_tutorial(partial(start_command, newcomer))


@pytest.mark.long
@pytest.mark.anyio
async def test_guides_lead_through_review_and_moved_pin_on_the_terminal(newcomer):
    parts = (
        read_sections("plan-to-merge.md", "1.", "2."),
        read_sections("dependent-repositories.md", "Put the library first", "Merge"),
        read_sections("reading-a-review.md", "Begin with", "Before you merge"),
        read_sections("dependent-repositories.md", "Merge", "With your own repositories"),
    )

    await follow_page("".join(parts), partial(start_command, newcomer), partial(run_to_its_end, newcomer))


@pytest.mark.parametrize(
    ("shown", "printed", "is_match"),
    [
        ("a\n…\nd", "a\nb\nc\nd", True),
        ("a\n…\nd", "a\nd", True),
        ("a\nd", "a\nb\nd", False),
        ("a", "a\nb", False),
        ("21:04:10 127.0.0.1:8030 at 5d1c0aa", "09:00:00 127.0.0.1:41 at 9b07e44", True),
        ("2 of 3 done", "3 of 3 done", False),
    ],
)
def test_only_ellipses_times_ports_and_hashes_match_other_text(shown, printed, is_match):
    assert matches_output(shown, printed) is is_match
