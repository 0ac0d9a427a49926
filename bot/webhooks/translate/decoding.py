"""Decodes the body of a webhook to the shape of its event. Never raises anything but ``Malformed``."""

from collections.abc import Callable, Mapping
from typing import Any

import msgspec

from bot.github.objects import GitHubShape
from bot.webhooks.translate.code_events import (
    CheckRunEvent,
    CheckSuiteEvent,
    MergeGroupEvent,
    PushEvent,
    StatusEvent,
    WorkflowRunEvent,
)
from bot.webhooks.translate.shapes import (
    CommentEvent,
    DependencyEvent,
    InstallationEvent,
    InstallationTargetEvent,
    IssueEvent,
    Malformed,
    PullRequestEvent,
    RepositoryEvent,
    ReviewCommentEvent,
    ReviewEvent,
    SubIssueEvent,
)


class ActionOnly(GitHubShape):
    """Any webhook payload, of which only the ``action`` is read."""

    action: str | None = None


_decoders: Mapping[str, Callable[[bytes], Any]] = {
    event: msgspec.json.Decoder(shape).decode
    for event, shape in {
        "issue_comment": CommentEvent,
        "issues": IssueEvent,
        "pull_request": PullRequestEvent,
        "pull_request_review": ReviewEvent,
        "pull_request_review_comment": ReviewCommentEvent,
        "sub_issues": SubIssueEvent,
        "issue_dependencies": DependencyEvent,
        "check_run": CheckRunEvent,
        "check_suite": CheckSuiteEvent,
        "merge_group": MergeGroupEvent,
        "push": PushEvent,
        "workflow_run": WorkflowRunEvent,
        "status": StatusEvent,
        "repository": RepositoryEvent,
        "installation": InstallationEvent,
        "installation_repositories": InstallationEvent,
        "installation_target": InstallationTargetEvent,
    }.items()
}
_decode_action_only = msgspec.json.Decoder(ActionOnly).decode


def decode_payload(event: str, body: bytes) -> Any:
    """Decode ``body`` as the payload of ``event``, which must be an event that has a decoder. Raises Malformed."""
    return _decode_or_raise_malformed(_decoders[event], body)


def decode_action(body: bytes) -> str | None:
    """Return the ``action`` field of a payload of any event. Raises Malformed."""
    action: str | None = _decode_or_raise_malformed(_decode_action_only, body).action
    return action


def _decode_or_raise_malformed(decode: Callable[[bytes], Any], body: bytes) -> Any:
    try:
        return decode(body)
    except RecursionError as error:
        raise Malformed("the body is nested too deeply") from error
    except msgspec.ValidationError as error:
        # Names of our own fields and types only: no shape has an enum or a dict to quote from.
        raise Malformed(f"the body is not what GitHub documents: {error}") from error
    except ValueError as error:
        raise Malformed("the body is not JSON in UTF-8") from error
