"""Stories of faults that people met, each played on the sandbox and audited like the demo's."""

import os
from pathlib import Path

import pytest

from tests.cli.played import play
from tests.conftest import CONFORMANCE

STORIES = sorted((Path(__file__).parents[2] / "stories").glob("*.yml"))
LONGER = (
    *("adopt-cannot-be-undone", "bot-activity-hides-signal", "claim-ends-unannounced"),
    *(
        "ended-draft-looks-open",
        "every-key",
        "moved-links",
        "renamed-account",
        "reply-limit",
        "returning",
        "sessions",
    ),
)
SHARED = ("adopt-by-edit", "moved-commands", "rename", "reselect")


@pytest.mark.parametrize(
    "story",
    [
        pytest.param(path, id=path.stem, marks=[pytest.mark.long] if path.stem in LONGER else [])
        for path in STORIES
    ],
)
def test_the_story_holds(story: Path, tmp_path: Path) -> None:
    assert play(tmp_path, story).audit().failures == ()


@pytest.mark.parametrize("name", SHARED)
def test_the_shared_story_holds(name: str, tmp_path: Path) -> None:
    story = Path(os.environ.get(CONFORMANCE, ""), "stories", f"{name}.yml")
    if not story.is_file():
        pytest.skip(f"no {story.name}: {CONFORMANCE} names no folder with stories")
    assert play(tmp_path, story).audit().failures == ()
