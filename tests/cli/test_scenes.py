"""How a story's acts are split into scenes, whose acts are played without waiting for the bot."""

from pathlib import Path

from bot.lab.demo.scenes import in_haste
from bot.lab.sandbox.stories.story import parse_story

SMALL = (Path(__file__).parent / "small.yml").read_text("utf-8")


def hasty(acts: list[str]) -> list[int]:
    """How many acts each scene has."""
    head = SMALL[: SMALL.index("acts:")]
    listed = "".join(f"  - {act}\n" for act in acts)
    story = parse_story(f"{head}acts:\n{listed}expect: []\n", "small.yml")
    return [len(scene) for scene in in_haste(story)]


def test_story_act_referring_to_apps_last_comment_gets_its_own_scene() -> None:
    subjects = ("docs#3", "docs#3", "docs#3 last", "docs#3", "docs#3")
    acts = [f'{{at: 2026-03-02, by: anna, edit: "{subject}", body: New}}' for subject in subjects]
    assert hasty(acts) == [2, 1, 2]


def test_story_scene_never_spans_more_than_githubs_webhook_retention() -> None:
    days = ("02", "03", "04", "04", "08")
    acts = [f'{{at: 2026-03-{day}, by: anna, edit: "docs#3", body: New}}' for day in days]
    assert hasty(acts) == [2, 2, 1]
