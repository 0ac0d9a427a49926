"""Which acts of a story are played without waiting between them."""

from collections.abc import Iterator

from bot.basics.vocabulary import DAY
from bot.lab.sandbox.stories.story import LAST, Story, StoryAct

Scene = tuple[StoryAct, ...]
MOST = 8
"""The most acts in a scene of :func:`in_haste`, unless they are a burst."""
LONGEST = DAY
"""The most time in a scene of :func:`in_haste`: GitHub can send webhooks again for three days only."""
_WORDS = {
    *("open", "open-pull", "comment", "edit", "delete", "close", "reopen", "merge"),
    *("review", "review-comment"),
    *("label", "unlabel", "sub-issue", "un-sub-issue", "block", "unblock"),
}
"""What people write and do on items: only the last state counts."""


def as_written(story: Story) -> Iterator[Scene]:
    """One scene for each act; a repeated act is one scene with all its repetitions."""
    scene: list[StoryAct] = []
    for act in story.acts:
        scene.append(act)
        if act.rests:
            yield tuple(scene)
            scene.clear()


def in_haste(story: Story) -> Iterator[Scene]:
    """As few scenes as possible with the same result: commands and changes of rights or repositories have their own."""
    scene: list[StoryAct] = []
    for act in story.acts:
        alone = _stands_alone(act) or (scene and _stands_alone(scene[-1]))
        if scene and (alone or _is_full(scene) or act.at - scene[0].at > LONGEST):
            yield tuple(scene)
            scene.clear()
        scene.append(act)
    yield tuple(scene)


def _stands_alone(act: StoryAct) -> bool:
    """Whether ``act`` needs a scene of its own. One that names the App's newest comment needs that to exist."""
    if act.verb not in _WORDS or act.subject.endswith(LAST):
        return True
    return "/ecos" in str(act.fields.get("body", ""))


def _is_full(scene: list[StoryAct]) -> bool:
    return len(scene) >= MOST and scene[-1].rests
