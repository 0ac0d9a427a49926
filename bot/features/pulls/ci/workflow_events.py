"""Reads from a workflow's file which events can start it on a branch or for a pull request. The functions are pure.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-syntax#on
"""

from collections.abc import Collection

from bot.basics.record import Record
from bot.config.document import ConfigMistake, parse_document
from bot.features.pulls.ci.filter_patterns import is_readable_filter, is_selected

MAX_WORKFLOW_FILE_BYTES = 64_000
"""The events of a larger file are not read, since parsing it would hold up other work."""
PULL_OR_MANUAL_EVENTS = frozenset(
    {"pull_request", "pull_request_target", "merge_group", "workflow_call", "workflow_dispatch"}
)
"""The events that never start a workflow on the default branch by themselves."""
_EVENTS_WITHOUT_PULL = frozenset(
    {"schedule", "release", "issues", "issue_comment", "label", "milestone", "page_build", "discussion", "delete"}
    | {"merge_group", "workflow_call", "workflow_dispatch", "workflow_run", "repository_dispatch"}
)
"""The usual events whose runs do not come to the commit of a pull request by themselves."""
_TYPES_OF_EACH_HEAD = frozenset({"opened", "synchronize"})
"""The types of ``pull_request`` that a workflow needs to run on each head."""


class ChangedPaths(Record):
    """The paths that a push or a pull request changes."""

    paths: Collection[str]
    is_whole: bool
    """Whether there are no others."""


_UNKNOWN_PATHS = ChangedPaths((), is_whole=False)


def can_run_again(file: bytes, branch: str, last_event: str) -> bool:
    """Return whether the workflow in ``file`` can run on ``branch`` by itself, or as it last did. In doubt, it can."""
    events = _parse_events(file)
    if not events:
        return True
    if _passes_branch_filter(branch, events.get("push")) is False:
        del events["push"]
    return last_event in events or not events.keys() <= PULL_OR_MANUAL_EVENTS


def can_run_on_pull(file: bytes, head_branch: str, base_branch: str) -> bool:
    """Return whether a pull request, or a push to it, can start the workflow in ``file``. In doubt, it can."""
    events = _parse_events(file)
    branches = {"push": head_branch, "pull_request": base_branch, "pull_request_target": base_branch}
    return not events or any(
        event not in _EVENTS_WITHOUT_PULL and _passes_branch_filter(branches.get(event, ""), filters) is not False
        for event, filters in events.items()
    )


def must_run_on_pull(file: bytes, head_branch: str, base_branch: str, changed: ChangedPaths) -> bool:
    """Return whether each head of a pull request starts the workflow in ``file``. In doubt, it does not.

    ``head_branch`` is empty for a fork.
    """
    events = _parse_events(file)
    if "pull_request" in events:
        filters = events["pull_request"]
        types = filters.get("types") if isinstance(filters, dict) else None
        has_types = types is None or _TYPES_OF_EACH_HEAD.issubset(_list_strings(types))
        if has_types and _passes_branch_filter(base_branch, filters) and _passes_path_filter(changed, filters):
            return True
    if not (head_branch and "push" in events):
        return False
    # For this event, only the paths of the last push count.
    filters = events["push"]
    return bool(_passes_branch_filter(head_branch, filters) and _passes_path_filter(_UNKNOWN_PATHS, filters))


def may_run_on_push(file: bytes, branch: str, changed: ChangedPaths) -> bool:
    """Return whether a push to ``branch`` can start the workflow in ``file``. In doubt, it can."""
    events = _parse_events(file)
    if "push" not in events:
        return not events
    filters = events["push"]
    return False not in (_passes_branch_filter(branch, filters), _passes_path_filter(changed, filters))


def read_workflow_name(file: bytes) -> str:
    """Return the name that the workflow in ``file`` gives itself, or "" if it has none."""
    name = _parse_key(file, "name")
    return name if isinstance(name, str) else ""


def read_job_names(file: bytes) -> list[str]:
    """Return the name of each job of the workflow in ``file``, or none if they cannot be read."""
    jobs = _parse_key(file, "jobs")
    if not isinstance(jobs, dict):
        return []
    return [str(job.get("name", key) if isinstance(job, dict) else key) for key, job in jobs.items()]


def _parse_key(file: bytes, key: str) -> object:
    """Return the value of ``key`` at the top of a workflow's ``file``, or None if it cannot be read."""
    if len(file) > MAX_WORKFLOW_FILE_BYTES:
        return None
    try:
        workflow = parse_document(file.decode(errors="replace"), "a workflow", is_prose=True).value
    except ConfigMistake:
        return None
    return workflow.get(key) if isinstance(workflow, dict) else None


def _parse_events(file: bytes) -> dict[str, object]:
    """Return the events that start the workflow in ``file``, each with its filters, or none if they cannot be read."""
    events = _parse_key(file, "on")
    return dict(events) if isinstance(events, dict) else dict.fromkeys(_list_strings(events))


def _passes_branch_filter(branch: str, filters: object) -> bool | None:
    """Return whether the ``filters`` of an event let ``branch`` pass, or None if ecos cannot tell."""
    if not isinstance(filters, dict):
        return True
    for key in ("branches", "branches-ignore"):
        if key in filters:
            patterns = _list_strings(filters[key])
            if not (branch and is_readable_filter(patterns)):
                return None
            return is_selected(branch, patterns) == (key == "branches")
    return not (filters.get("tags") or filters.get("tags-ignore"))


def _passes_path_filter(changed: ChangedPaths, filters: object) -> bool | None:
    """Return whether the ``filters`` of an event let one of the ``changed`` paths pass, or None if ecos cannot tell."""
    if not isinstance(filters, dict):
        return True
    for key in ("paths", "paths-ignore"):
        if key in filters:
            patterns = _list_strings(filters[key])
            if not is_readable_filter(patterns):
                return None
            if any(is_selected(path, patterns) == (key == "paths") for path in changed.paths):
                return True
            return False if changed.is_whole else None
    return True


def _list_strings(value: object) -> list[str]:
    """Return a string or a list of strings as a list, and anything else as an empty one."""
    entries = value if isinstance(value, list) else [value]
    strings = [entry for entry in entries if isinstance(entry, str)]
    return strings if len(strings) == len(entries) else []
