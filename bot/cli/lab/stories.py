"""Finds and reads the story that ``--story`` names."""

from pathlib import Path

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.lab.sandbox.stories.story import Story, load_story

SHOWCASE_STORY = "showcase"
"""The story that ``ecos demo`` shows when it gets no options."""
AUDITED_STORY = "ecosystem"
"""The story that is played by default to check ecos. ``ecos sandbox`` takes its accounts from it too."""
TEAM_STORY = "agents"
"""The story after whose acts a team of agents works through the plan."""
RUNNER_STORY = "run"
"""The story after whose acts ``ecos run`` works through the plan."""
NIGHT_STORY = "night"
"""The story in whose repositories ``ecos run`` keeps working despite outages."""
TOGETHER_STORY = "together"
"""The story after whose acts the plan's issues run together and are merged."""
GITHUB_STORIES = ("github", "github-fr")
"""The story whose people use only GitHub, in English and in French."""
_BUILT_IN_STORIES_DIR = Path(__file__).parents[2] / "lab" / "sandbox" / "stories"


def resolve_story_path(story: str) -> Path:
    """Return the path of the built-in story with this name; otherwise treat ``story`` as the path of a file."""
    built_in = _BUILT_IN_STORIES_DIR / f"{story}.yml"
    return built_in if "/" not in story and built_in.exists() else Path(story)


def read_story(path: Path, *, needs_acts: bool = True) -> Story:
    """Load the story at ``path`` and print its warnings. Raises Misconfigured if it is unreadable or invalid."""
    try:
        story = load_story(path, needs_acts=needs_acts)
    except OSError as error:
        raise Misconfigured(f"--story: {path} cannot be read: {error.strerror}") from error
    for warning in story.doubts:
        click.echo(warning, err=True)
    return story


def build_story_error(path: Path, mistake: UserMistake) -> Misconfigured:
    """Return a Misconfigured error that reports ``mistake`` with the name of the story's file."""
    return Misconfigured(f"{path.name}, {mistake}")
