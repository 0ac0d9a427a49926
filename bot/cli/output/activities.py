"""Words which command or agent runs now, for the terminal."""

from bot.runner_api.activity import Activity

_PURPOSES_BY_JOB_KIND = {
    **dict.fromkeys(("base_test", "preflight", "command_search"), "checks"),
    **dict.fromkeys(("head_test", "user_test"), "tests"),
    "merge_test": "merge test",
    "pin_trial": "test install",
    "planning": "planning",
    "plan_review": "review",
}


def name_job_purpose(kind: str) -> str:
    return _PURPOSES_BY_JOB_KIND.get(kind) or kind.replace("_", " ")


def describe_activity(activity: Activity) -> str:
    """Return a clause whose time comes before the name, since a narrow terminal cuts off the end."""
    minutes, seconds = divmod(activity.seconds, 60)
    time = f"{minutes} min {seconds} s" if minutes else f"{seconds} s"
    return {
        "command": f"running for {time}: {activity.name}",
        "agent": f"agent at work for {time}",
        "tool": f"agent waiting for its tool for {time}: {activity.name}",
        "silence": f"agent silent for {time}",
        "outage": f"gateway down, agent waiting for {time}: {activity.name}",
    }[activity.kind]
