"""How far the writing of a draft has got, for comments, the terminal and the dashboard."""

from enum import StrEnum

from bot.crews.split.course import Part
from bot.features.drafts.table import Draft
from bot.frozen import dataclass
from bot.record.draft import Purpose


class Stage(StrEnum):
    STARTING = "starting"
    """No model has been asked yet."""
    MATCHING = "matching"
    PLANNING = "planning"
    REVIEWING = "reviewing"


@dataclass(frozen=True, slots=True)
class Progress:
    """``calls``: to the model, with the one that is under way. ``proposals``: how many the planner has made."""

    stage: Stage
    calls: int
    proposals: int


def find_progress(draft: Draft) -> Progress:
    proposals = sum(name.partition("-")[0] == Part.PLANNER for name, _ in draft.steps)
    if proposals:
        stage = Stage.REVIEWING
    elif not draft.spent.calls:
        stage = Stage.STARTING
    elif draft.purpose is Purpose.SPLIT:
        stage = Stage.PLANNING
    else:
        stage = Stage.MATCHING
    return Progress(stage, draft.spent.calls, proposals)
