"""Finds and reads the story that ``--story`` names."""

from pathlib import Path

import click

from bot.errors import Misconfigured, UserMistake
from bot.lab.sandbox.stories.story import Story, load_story

SHOWCASE = "showcase"
"""What a plain ``ecos demo`` shows."""
AUDITED = "ecosystem"
"""What is played to check ecos, and what ``ecos sandbox`` has."""
TEAM = "agents"
"""After the acts of this story, a team works through its plan."""
RUN = "run"
"""After the acts of this story, ``ecos run`` works through its plan."""
NIGHT = "night"
"""In the repositories of this story, ``ecos run`` works through outages."""
TOGETHER = "together"
"""After the acts of this story, its plan runs together and is merged."""
_OURS = Path(__file__).parents[2] / "lab" / "sandbox" / "stories"


def story_path(story: str) -> Path:
    """A story of ecos by its name, or a file."""
    ours = _OURS / f"{story}.yml"
    return ours if "/" not in story and ours.exists() else Path(story)


def read_story(path: Path) -> Story:
    """Raises Misconfigured if the story is wrong."""
    try:
        story = load_story(path)
    except OSError as error:
        raise Misconfigured(f"--story: {path} cannot be read: {error.strerror}") from error
    for doubt in story.doubts:
        click.echo(doubt, err=True)
    return story


def wrong_story(path: Path, mistake: UserMistake) -> Misconfigured:
    """``mistake`` with the name of the file."""
    return Misconfigured(f"{path.name}, {mistake}")
