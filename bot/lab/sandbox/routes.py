"""The table of endpoints: method, path, required permissions, and handler."""

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import Literal

from bot.lab.sandbox import acts
from bot.lab.sandbox.call import Handler
from bot.lab.sandbox.endpoints import (
    actions,
    apps,
    checks,
    comments,
    commits,
    deliveries,
    events,
    files,
    graphql,
    issues,
    marks,
    pulls,
    relations,
    repositories,
    statuses,
)
from bot.lab.sandbox.model.records import Access

Need = tuple[tuple[str, Access], ...]
"""A token needs only one of these permissions."""
As = Literal["app", "token", "either", "nobody"]

_META: Need = (("metadata", "read"),)
_READ: Need = (("issues", "read"), ("pull_requests", "read"))
_WRITE: Need = (("issues", "write"), ("pull_requests", "write"))
_ISSUES: Need = (("issues", "read"),)
_ISSUES_WRITE: Need = (("issues", "write"),)
_CHECKS: Need = (("checks", "read"),)
_CHECKS_WRITE: Need = (("checks", "write"),)
_ACTIONS: Need = (("actions", "read"),)
_ACTIONS_WRITE: Need = (("actions", "write"),)
_STATUSES: Need = (("statuses", "read"),)
_FILES: Need = (("contents", "read"),)
_FILES_WRITE: Need = (("contents", "write"),)
_ADMINISTRATION: Need = (("administration", "read"),)
_PULLS: Need = (("pull_requests", "read"),)
_PULLS_WRITE: Need = (("pull_requests", "write"),)


@dataclass(frozen=True, slots=True)
class Route:
    """``{name}`` in a path stands for one segment, ``{path}`` and ``{basehead}`` for all that follows. What may name
    a branch may have slashes, so the first route that matches counts.

    ``creates``: counts as content for the secondary limits, as does removing a relation. ``act``: what a person needs
    the right for. ``takes``: the names of the query of a GET, or else of the body.
    """

    method: str
    path: str
    handler: Handler
    need: Need = _META
    caller: As = "token"
    creates: bool = False
    act: type[acts.Act] | None = None
    takes: str = ""


_R = "/repos/{owner}/{repo}"
_I = _R + "/issues/{issue_number}"
_C = _R + "/issues/comments/{comment_id}"
_P = _R + "/pulls/{pull_number}"
_L = _R + "/pulls/comments/{review_comment_id}"
_B = _I + "/dependencies/blocked_by"
_K = _R + "/check-runs/{check_run_id}"
_RUN = _R + "/actions/runs/{run_id}"
_JOB = _R + "/actions/jobs/{job_id}"
_D = "/app/hook/deliveries"


def _reactions(on: str, read: Need, write: Need) -> tuple[Route, ...]:
    return (
        Route("GET", on + "/reactions", marks.list_reactions, read, takes="content"),
        Route(
            "POST", on + "/reactions", marks.create_reaction, write, act=acts.React,
            takes="content",
        ),
        Route(
            "DELETE", on + "/reactions/{reaction_id}", marks.delete_reaction, write,
            act=acts.Unreact,
        ),
    )  # fmt: skip


ROUTES = (
    Route("POST", "/app-manifests/{code}/conversions", apps.convert, caller="nobody"),
    Route("GET", "/app", apps.show_app, caller="app"),
    Route("GET", "/app/hook/config", apps.show_hook, caller="app"),
    Route("GET", "/app/installations", apps.list_installations, caller="app"),
    Route("GET", "/app/installations/{installation_id}", apps.show_installation, caller="app"),
    Route(
        "POST", "/app/installations/{installation_id}/access_tokens", apps.mint_token,
        caller="app", takes="permissions repositories repository_ids",
    ),
    Route("GET", _D, deliveries.list_attempts, caller="app", takes="cursor status"),
    Route("GET", _D + "/{delivery_id}", deliveries.show_attempt, caller="app"),
    Route("POST", _D + "/{delivery_id}/attempts", deliveries.redeliver, caller="app"),
    Route("GET", _R + "/installation", apps.installation_of_repository, caller="app"),
    Route("GET", "/installation/repositories", apps.list_reached),
    Route("POST", "/graphql", graphql.answer, takes="query variables"),
    Route("GET", "/user", repositories.show_caller),
    Route("GET", "/user/repos", repositories.list_own, takes="affiliation direction sort"),
    Route("GET", "/orgs/{org}", repositories.show_organization, caller="either"),
    Route("GET", "/users/{username}", repositories.show_user, caller="either"),
    Route(
        "GET", "/orgs/{org}/repos", repositories.list_of_organization, caller="either",
        takes="direction sort type",
    ),
    Route(
        "GET", "/users/{username}/repos", repositories.list_of_user, caller="either",
        takes="direction sort type",
    ),
    Route("GET", _R, repositories.show_repository),
    Route("GET", _R + "/assignees", repositories.list_assignees),
    Route("GET", _R + "/assignees/{assignee}", repositories.check_assignee),
    Route("GET", _R + "/collaborators", repositories.list_collaborators),
    Route("GET", _R + "/collaborators/{username}/permission", repositories.show_permission),
    Route("GET", _R + "/issues", issues.list_issues, _READ, takes=issues.FILTERS),
    Route(
        "POST", _R + "/issues", issues.create_issue, _ISSUES_WRITE, creates=True,
        act=acts.OpenIssue, takes=issues.FIELDS,
    ),
    Route(
        "GET", _R + "/issues/comments", comments.list_of_repository, _READ,
        takes="direction since sort",
    ),
    Route("GET", _R + "/issues/events", events.list_events, _READ),
    Route("GET", _C, comments.show, _READ),
    Route("PATCH", _C, comments.update, _WRITE, act=acts.EditComment, takes="body"),
    Route("DELETE", _C, comments.delete, _WRITE, act=acts.DeleteComment),
    Route("PUT", _C + "/pin", comments.pin, _ISSUES_WRITE, act=acts.PinComment),
    Route("DELETE", _C + "/pin", comments.unpin, _ISSUES_WRITE, act=acts.UnpinComment),
    *_reactions(_C, _READ, _WRITE),
    Route("GET", _I, issues.show_issue, _READ),
    Route(
        "PATCH", _I, issues.update_issue, _WRITE, act=acts.EditIssue,
        takes=f"{issues.FIELDS} state state_reason",
    ),
    Route("GET", _I + "/comments", comments.list_of_issue, _READ, takes="since"),
    Route(
        "POST", _I + "/comments", comments.create, _WRITE, creates=True, act=acts.Comment,
        takes="body",
    ),
    Route("GET", _I + "/events", events.list_of_issue, _READ),
    Route("GET", _I + "/timeline", issues.list_timeline, _READ),
    Route("GET", _I + "/sub_issues", relations.list_sub_issues, _ISSUES),
    Route(
        "POST", _I + "/sub_issues", relations.add_sub_issue, _ISSUES_WRITE, creates=True,
        act=acts.AddSubIssue, takes="replace_parent sub_issue_id",
    ),
    Route(
        "DELETE", _I + "/sub_issue", relations.remove_sub_issue, _ISSUES_WRITE, creates=True,
        act=acts.RemoveSubIssue, takes="sub_issue_id",
    ),
    Route("GET", _I + "/parent", relations.show_parent, _ISSUES),
    Route("GET", _B, relations.list_blockers, _ISSUES),
    Route(
        "POST", _B, relations.add_blocker, _ISSUES_WRITE, creates=True, act=acts.Block,
        takes="issue_id",
    ),
    Route(
        "DELETE", _B + "/{issue_id}", relations.remove_blocker, _ISSUES_WRITE, creates=True,
        act=acts.Unblock,
    ),
    Route("GET", _I + "/dependencies/blocking", relations.list_blocked, _ISSUES),
    *_reactions(_I, _READ, _WRITE),
    Route("POST", _I + "/assignees", marks.assign, _WRITE, act=acts.Comment, takes="assignees"),
    Route("DELETE", _I + "/assignees", marks.unassign, _WRITE, act=acts.Comment, takes="assignees"),
    Route("GET", _I + "/labels", marks.list_labels_of_issue, _READ),
    Route("POST", _I + "/labels", marks.add_labels, _WRITE, act=acts.AddLabel, takes="labels"),
    Route("PUT", _I + "/labels", marks.set_labels, _WRITE, act=acts.AddLabel, takes="labels"),
    Route("DELETE", _I + "/labels", marks.remove_labels, _WRITE, act=acts.RemoveLabel),
    Route("DELETE", _I + "/labels/{name}", marks.remove_label, _WRITE, act=acts.RemoveLabel),
    Route("GET", _R + "/labels", marks.list_labels, _READ),
    Route("GET", _R + "/labels/{name}", marks.show_label, _READ),
    Route(
        "POST", _R + "/labels", marks.create_label, _WRITE, act=acts.AddLabel,
        takes="color description name",
    ),
    Route("GET", _R + "/pulls", issues.list_pulls, _PULLS, takes="base direction head sort state"),
    Route(
        "POST", _R + "/pulls", issues.create_pull, _PULLS_WRITE, creates=True, act=acts.OpenPull,
        takes="base body draft head title",
    ),
    Route(
        "POST", _R + "/check-runs", checks.create, _CHECKS_WRITE, act=acts.RerunCheck,
        takes=f"{checks.FIELDS} head_sha",
    ),
    Route("GET", _K, checks.show, _CHECKS),
    Route(
        "PATCH", _K, checks.update, _CHECKS_WRITE, act=acts.RerunCheck, takes=checks.FIELDS
    ),
    Route("GET", _K + "/annotations", checks.list_annotations, _CHECKS),
    Route("POST", _K + "/rerequest", checks.rerequest, _CHECKS_WRITE, act=acts.RerunCheck),
    Route(
        "GET", _R + "/commits/{ref}/check-runs", checks.list_of_commit, _CHECKS,
        takes="app_id check_name filter status",
    ),
    Route(
        "POST", _R + "/statuses/{sha}", statuses.create, (("statuses", "write"),),
        act=acts.RerunCheck, takes=statuses.FIELDS,
    ),
    Route("GET", _R + "/commits/{ref}/statuses", statuses.list_of_commit, _STATUSES),
    Route("GET", _R + "/commits/{ref}/status", statuses.show_combined, _STATUSES),
    Route("GET", _P, pulls.show, _PULLS),
    Route("GET", _P + "/merge", pulls.show_whether_merged, _PULLS),
    Route(
        "PUT", _P + "/merge", pulls.merge, _FILES_WRITE, creates=True, act=acts.MergePull,
        takes="commit_message commit_title merge_method sha",
    ),
    Route(
        "PUT", _P + "/update-branch", pulls.update_branch, _FILES_WRITE, act=acts.Push,
        takes="expected_head_sha",
    ),
    Route("GET", _R + "/contents/{path}", files.show_contents, _FILES, takes="ref"),
    Route("GET", _R + "/commits", commits.list_commits, _FILES, takes="sha"),
    Route("GET", _R + "/activity", commits.list_activity, _FILES, takes="activity_type ref"),
    Route("GET", _R + "/tags", commits.list_tags, _FILES),
    Route("GET", _R + "/compare/{basehead}", commits.compare, _FILES),
    Route("GET", _R + "/git/commits/{commit_sha}", commits.show_git_commit, _FILES),
    Route("GET", _R + "/git/trees/{ref}", files.show_tree, _FILES, takes="recursive"),
    Route("GET", _R + "/git/blobs/{file_sha}", files.show_blob, _FILES),
    Route(
        "GET", _R + "/actions/runs", actions.list_runs, _ACTIONS,
        takes="branch event head_sha status",
    ),
    Route("GET", _R + "/actions/permissions", actions.show_permissions, _ADMINISTRATION),
    Route("GET", _R + "/actions/workflows", actions.list_workflows, _ACTIONS),
    Route("GET", _R + "/actions/workflows/{workflow_id}", actions.show_workflow, _ACTIONS),
    Route("GET", _RUN, actions.show_run, _ACTIONS),
    Route("GET", _RUN + "/jobs", actions.list_jobs, _ACTIONS, takes="filter"),
    Route("POST", _RUN + "/rerun", actions.rerun, _ACTIONS_WRITE, act=acts.RerunCheck),
    Route(
        "POST", _RUN + "/rerun-failed-jobs", actions.rerun_failed_jobs, _ACTIONS_WRITE,
        act=acts.RerunCheck,
    ),
    Route("GET", _JOB, actions.show_job, _ACTIONS),
    Route("GET", _JOB + "/logs", actions.redirect_to_log, _ACTIONS),
    Route("GET", _R + "/rules/branches/{branch}", pulls.list_rules),
    Route("GET", _R + "/branches/{branch}/protection", pulls.show_protection, _ADMINISTRATION),
    Route("GET", _R + "/branches/{branch}", pulls.show_branch, _FILES),
    Route("GET", _P + "/commits", pulls.list_commits, _PULLS),
    Route("GET", _P + "/files", pulls.list_files, _PULLS),
    Route("GET", _R + "/commits/{sha}/pulls", pulls.list_of_commit, _PULLS),
    Route("GET", _P + "/reviews", comments.list_reviews, _PULLS),
    Route(
        "GET", _P + "/comments", comments.list_review_comments, _PULLS,
        takes="direction since sort",
    ),
    Route("GET", _P + "/reviews/{review_id}", comments.show_review, _PULLS),
    Route(
        "GET", _R + "/pulls/comments", comments.list_review_comments, _PULLS,
        takes="direction since sort",
    ),
    Route("GET", _L, comments.show_review_comment, _PULLS),
    Route(
        "POST", _P + "/comments", comments.create_review_comment, _PULLS_WRITE, creates=True,
        act=acts.Review, takes="body commit_id line path side",
    ),
    Route("DELETE", _L, comments.delete, _PULLS_WRITE, act=acts.DeleteComment),
    *_reactions(_L, _PULLS, _PULLS_WRITE),
)  # fmt: skip


def _pattern(path: str) -> re.Pattern[str]:
    numbers = re.sub(r"\{(\w+_(?:number|id))\}", r"(?P<\1>[0-9]{1,18})", path)
    with_path = re.sub(r"\{(path|basehead)\}", r"(?P<\1>.*)", numbers)
    with_branch = re.sub(r"\{(branch|ref|sha)\}", r"(?P<\1>.+)", with_path)
    return re.compile(re.sub(r"\{(\w+)\}", r"(?P<\1>[^/]+)", with_branch))


_COMPILED = tuple((route, _pattern(route.path)) for route in ROUTES)


def route_of(method: str, path: str) -> tuple[Route, dict[str, str]] | None:
    """The route and the arguments in the path."""
    matched = _match_route(method, path)
    if matched is None:
        return None
    route, found = matched
    return route, found.groupdict()


@lru_cache(maxsize=4096)
def _match_route(method: str, path: str) -> tuple[Route, re.Match[str]] | None:
    for route, pattern in _COMPILED:
        if route.method == method and (found := pattern.fullmatch(path)):
            return route, found
    return None
