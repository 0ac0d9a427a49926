"""Reads from a workflow's file which events can start it on a branch or for a pull request. The functions are pure.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-syntax#on
"""

from fnmatch import fnmatchcase

from bot.config.document import ConfigMistake, parse_document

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
_UNREAD_PATTERN_SIGNS = frozenset("?+[\\")
"""The signs that GitHub's patterns and ``fnmatch`` read differently."""


def can_run_again(file: bytes, branch: str, last_event: str) -> bool:
    """Return whether the workflow in ``file`` can run on ``branch`` by itself, or as it last did. In doubt, it can."""
    events = _parse_events(file)
    if not events:
        return True
    if _is_branch_filtered_out(branch, events.get("push")):
        del events["push"]
    return last_event in events or not events.keys() <= PULL_OR_MANUAL_EVENTS


def can_run_on_pull(file: bytes, head_branch: str, base_branch: str) -> bool:
    """Return whether a pull request, or a push to it, can start the workflow in ``file``. In doubt, it can."""
    events = _parse_events(file)
    branches = {"push": head_branch, "pull_request": base_branch, "pull_request_target": base_branch}
    return not events or any(
        event not in _EVENTS_WITHOUT_PULL and not _is_branch_filtered_out(branches.get(event, ""), filters)
        for event, filters in events.items()
    )


def _parse_events(file: bytes) -> dict[str, object]:
    """Return the events that start the workflow in ``file``, each with its filters, or none if they cannot be read."""
    if len(file) > MAX_WORKFLOW_FILE_BYTES:
        return {}
    try:
        workflow = parse_document(file.decode(errors="replace"), "a workflow", is_prose=True).value
    except ConfigMistake:
        return {}
    events = workflow.get("on") if isinstance(workflow, dict) else None
    return dict(events) if isinstance(events, dict) else dict.fromkeys(_list_strings(events))


def _is_branch_filtered_out(branch: str, filters: object) -> bool:
    """Return whether the ``filters`` of an event, such as ``push``, surely leave out ``branch``."""
    if not isinstance(filters, dict):
        return False
    if "branches" in filters:
        return _match_patterns(branch, _list_strings(filters["branches"])) is False
    if "branches-ignore" in filters:
        return _match_patterns(branch, _list_strings(filters["branches-ignore"])) is True
    return bool(filters.get("tags") or filters.get("tags-ignore"))


def _match_patterns(branch: str, patterns: list[str]) -> bool | None:
    """Return whether ``patterns`` select ``branch``, or None if ecos cannot tell. The last one that matches decides."""
    if not (branch and patterns):
        return None
    for pattern in reversed(patterns):
        # Unlike those of fnmatch, GitHub's `*` stops at a slash, and its `**/` also matches nothing.
        if _UNREAD_PATTERN_SIGNS.intersection(pattern) or "**/" in pattern:
            return None
        if fnmatchcase(branch, pattern.removeprefix("!")):
            return None if "*" in pattern and "/" in branch else not pattern.startswith("!")
    return False


def _list_strings(value: object) -> list[str]:
    """Return a string or a list of strings as a list, and anything else as an empty one."""
    entries = value if isinstance(value, list) else [value]
    strings = [entry for entry in entries if isinstance(entry, str)]
    return strings if len(strings) == len(entries) else []
