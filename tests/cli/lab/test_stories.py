"""Regression stories for bugs that users met. Each is played on the sandbox and audited like the demo's story."""

from pathlib import Path

import pytest

from tests.cli.played import play_story_file
from tests.data_folders import OWN_DATA

pytestmark = pytest.mark.slow

STORIES = sorted(OWN_DATA.glob("stories/*.yml"))
LONGER = (
    "adopt-cannot-be-undone",
    "bot-activity-hides-signal",
    "claim-ends-unannounced",
    "ended-draft-looks-open",
    "every-key",
    "moved-links",
    "relations",
    "rename",
    "renamed-account",
    "reply-limit",
    "reselect",
    "returning",
    "sessions",
)


@pytest.mark.parametrize(
    "story",
    [pytest.param(path, id=path.stem, marks=[pytest.mark.long] if path.stem in LONGER else []) for path in STORIES],
)
def test_regression_story_passes_audit(story: Path, tmp_path: Path) -> None:
    assert play_story_file(tmp_path, story).audit().failures == ()
