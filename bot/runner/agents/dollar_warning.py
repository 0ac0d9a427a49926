"""Builds the warning that a limit in dollars cannot stop a profile's agent."""

from bot.runner.agents.profile import AgentLaunchProfile

MAX_SHORT_ATTEMPT_SECONDS = 3600
"""A runner does not learn the minutes of ``ecos run set``. They count as limited if an attempt gets no more time."""


def build_dollar_limit_warning(profile: AgentLaunchProfile, seconds_left: float | None) -> str | None:
    """Return the warning that a limit in dollars may not stop the agent of ``profile`` within ``seconds_left``.

    The result is None if such a limit works, or if the minutes are limited too, as the warning advises.
    """
    if "minutes" in profile.limits or (seconds_left is not None and seconds_left <= MAX_SHORT_ATTEMPT_SECONDS):
        return None
    settings = (*profile.wrapper, *profile.command, *profile.arguments, *profile.environment.values())
    agent_enforces_limit = any("{dollars}" in setting for setting in settings)
    reports_each_step = profile.output == "mini" and not profile.acp
    if agent_enforces_limit or reports_each_step:
        return None
    return (
        f"A limit in dollars may not stop {profile.name} in time. Its agent is not given the limit, and may report "
        "its cost only at the end, or not at all. A limit in minutes works, "
        f"such as `ecos run set {profile.name} --minutes 30`."
    )
