"""Says who plans a split: a profile's agent, a language model, or nobody."""

from bot.config.variables import NO_AGENT
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.ports import Ports


def choose_planning_profile(default_profile: str, agent: str) -> str:
    """Return the profile that plans a split with ``--agent AGENT``, or an empty text if no agent does."""
    profile = agent or default_profile
    return "" if profile == NO_AGENT else profile


def has_planner(ports: Ports | WorkerContext, agent: str = "") -> bool:
    """Return whether an agent or a model plans a split. If neither does, ecos goes by the plan's outline.

    ``agent`` is the value of ``--agent``. For a revision, it is ``Draft.agent`` of the open draft.
    """
    return bool(choose_planning_profile(ports.planning_profile, agent)) or ports.may_have_model
