"""The table of the code that reads each route's answers."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field

from tests.conformance.answers import ci_checks, item_checks, repository_checks, shapes
from tests.conformance.answers.harness import Recording


@dataclass(frozen=True)
class Readers:
    """How ecos reads a successful answer of one route."""

    shapes: tuple[type, ...] = ()
    """The types into which it parses the body, or each entry if the body is a list."""
    check: Callable[[Recording], Awaitable[None]] | None = None
    """Runs the functions that draw conclusions from the answer, and asserts what they return."""
    lists: Mapping[str, tuple[type, ...]] = field(default_factory=dict)
    """The types into which it parses the entries of a list in the body, by the list's key."""


_STATUS_ONLY = Readers(check=item_checks.check_status_only)

READERS = {
    "GET /user": Readers(shapes.ACCOUNT, repository_checks.check_token_account),
    "GET /users/{username}": Readers(shapes.ACCOUNT, repository_checks.check_account),
    "GET /user/repos": Readers(shapes.REPOSITORY, repository_checks.check_repositories),
    "GET /users/{username}/repos": Readers(shapes.REPOSITORY, repository_checks.check_repositories),
    "GET /orgs/{org}/repos": Readers(shapes.REPOSITORY, repository_checks.check_repositories),
    "GET /": Readers(shapes.REPOSITORY, repository_checks.check_repository),
    "GET /collaborators": Readers(shapes.COLLABORATOR, repository_checks.check_collaborators),
    "GET /collaborators/{username}/permission": Readers(shapes.PERMISSION, repository_checks.check_permission),
    "GET /branches/{branch}": Readers(shapes.BRANCH, repository_checks.check_branch),
    "GET /branches/{branch}/protection": Readers(shapes.PROTECTION, repository_checks.check_protection),
    "GET /rules/branches/{branch}": Readers(shapes.RULE, repository_checks.check_rules),
    "GET /commits": Readers(shapes.COMMIT, repository_checks.check_commits),
    "GET /compare/{basehead}": Readers(shapes.COMPARISON, repository_checks.check_comparison),
    "GET /contents/{path}": Readers(shapes.CONTENTS, repository_checks.check_contents),
    "GET /git/trees/{tree_sha}": Readers(shapes.TREE, repository_checks.check_tree),
    "GET /labels": Readers(shapes.LABEL),
    "GET /actions/runs": Readers(check=ci_checks.check_workflow_runs, lists={"workflow_runs": shapes.WORKFLOW_RUN}),
    "GET /actions/runs/{run_id}": Readers(shapes.WORKFLOW_RUN),
    "GET /actions/runs/{run_id}/jobs": Readers(check=ci_checks.check_jobs, lists={"jobs": shapes.JOB}),
    "GET /actions/workflows/{workflow_id}": Readers(shapes.WORKFLOW),
    "GET /check-runs/{check_run_id}/annotations": Readers(shapes.ANNOTATION),
    "GET /commits/{ref}/check-runs": Readers(
        shapes.CHECK_RUN_PAGE, ci_checks.check_check_runs, lists={"check_runs": shapes.CHECK_RUN}
    ),
    "GET /commits/{ref}/status": Readers(shapes.COMBINED_STATUS, ci_checks.check_statuses),
    "POST /statuses/{sha}": Readers(check=ci_checks.check_new_status),
    "GET /issues": Readers(shapes.ISSUE, item_checks.check_issues),
    "POST /issues": Readers(shapes.ISSUE, item_checks.check_new_issue),
    "GET /issues/events": Readers(shapes.EVENT, item_checks.check_events),
    "GET /issues/{issue_number}": Readers(shapes.ISSUE, item_checks.check_issue),
    "PATCH /issues/{issue_number}": Readers(shapes.ISSUE, item_checks.check_status_only),
    "GET /issues/{issue_number}/events": Readers(shapes.EVENT, item_checks.check_issue_events),
    "GET /issues/{issue_number}/timeline": Readers(check=item_checks.check_timeline),
    "GET /issues/{issue_number}/sub_issues": Readers(shapes.ISSUE, item_checks.check_issues),
    "GET /issues/{issue_number}/dependencies/blocked_by": Readers(shapes.ISSUE, item_checks.check_issues),
    "DELETE /issues/{issue_number}/labels/{name}": Readers(check=item_checks.check_label_removal),
    "GET /issues/{issue_number}/comments": Readers(shapes.COMMENT, item_checks.check_comments),
    "POST /issues/{issue_number}/comments": Readers(shapes.COMMENT, item_checks.check_new_comment),
    "GET /issues/comments/{comment_id}": Readers(shapes.COMMENT, item_checks.check_comment),
    "PATCH /issues/comments/{comment_id}": Readers(shapes.COMMENT, item_checks.check_comment),
    "GET /issues/comments/{comment_id}/reactions": Readers(shapes.REACTION, item_checks.check_reactions),
    "GET /pulls": Readers(shapes.PULL, item_checks.check_pulls),
    "POST /pulls": Readers(shapes.PULL),
    "GET /pulls/comments/{comment_id}": Readers(shapes.LINE_COMMENT, item_checks.check_comment),
    "GET /pulls/{pull_number}": Readers(shapes.PULL, item_checks.check_pull),
    "GET /pulls/{pull_number}/comments": Readers(shapes.LINE_COMMENT, item_checks.check_line_comments),
    "GET /pulls/{pull_number}/files": Readers(shapes.CHANGED_FILE),
    "GET /pulls/{pull_number}/reviews": Readers(shapes.REVIEW, item_checks.check_reviews),
    "PUT /pulls/{pull_number}/merge": Readers(check=item_checks.check_merge),
    "GET /pulls/{pull_number}/merge": _STATUS_ONLY,
    "POST /actions/runs/{run_id}/rerun-failed-jobs": _STATUS_ONLY,
    "POST /issues/{issue_number}/labels": _STATUS_ONLY,
    "POST /issues/{issue_number}/sub_issues": _STATUS_ONLY,
    "DELETE /issues/{issue_number}/sub_issue": _STATUS_ONLY,
    "POST /issues/{issue_number}/dependencies/blocked_by": _STATUS_ONLY,
    "DELETE /issues/{issue_number}/dependencies/blocked_by/{issue_id}": _STATUS_ONLY,
    "POST /issues/comments/{comment_id}/reactions": _STATUS_ONLY,
    "DELETE /issues/comments/{comment_id}/reactions/{reaction_id}": _STATUS_ONLY,
    "GET /actions/jobs/{job_id}/logs": Readers(),  # a redirect, which the HTTP client follows
}
