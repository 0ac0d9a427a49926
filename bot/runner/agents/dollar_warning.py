"""Builds the warning that a limit in dollars cannot stop a profile's agent."""

from bot.runner.agents.profiles import AgentLaunchProfile


def build_dollar_limit_warning(profile: AgentLaunchProfile) -> str | None:
    """Return the warning that a limit in dollars may not stop the agent of ``profile``, or None if such a
    limit works.
    """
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
