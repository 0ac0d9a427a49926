"""Says whose agent may write a draft in place of a crew. Pure."""

from bot.config.variables import NO_AGENT
from bot.crews.port import Finished
from bot.features.plans.drafts.table import Draft
from bot.record.draft import CrewFault, DraftAuthorKind


def choose_drafting_profile(draft: Draft, default_profile: str) -> str:
    """Return the profile whose agent may write ``draft``, or an empty text if there is none.

    ``default_profile`` is the planner, if the user has agreed that it writes the drafts that people ask for.
    """
    is_automatic = draft.anew or draft.unasked
    profile = draft.agent or default_profile
    return "" if is_automatic or profile == NO_AGENT else profile


def has_lacked_model(finished: Finished) -> bool:
    """Return whether no model or no CrewAI was there. A model that only fails is not replaced by a paid agent."""
    return finished.engine is DraftAuthorKind.TEMPLATE and finished.fault in (None, CrewFault.ABSENT)
