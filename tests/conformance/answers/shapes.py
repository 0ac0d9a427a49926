"""The types into which ecos parses each route's answers, and a comparison of their values with the JSON."""

import pkgutil
from collections.abc import Iterator
from datetime import datetime
from importlib import import_module
from pathlib import Path
from typing import Any, get_args

import msgspec

import bot
from bot.github.objects import GitHubShape


def find_shapes(*names: str) -> tuple[type, ...]:
    """Return the types with the ``names``, each of which is ``module:Type`` below ``bot``."""
    return tuple(pkgutil.resolve_name(f"bot.{name}") for name in names)


ACCOUNT = find_shapes("github.objects:GitHubAccount", "runner.github.pushes:TokenAccount")
REPOSITORY = find_shapes(
    "cli.checkup.gates:_GateRepository",
    "cli.scan.repositories:_ScanCandidateRepository",
    "features.pulls.merging.remote.branch_rules:MergeSettings",
    "github.changes:PushedRepository",
    "runner.github.remote:RemoteRepository",
    "runner.github.pulls:_ListedRepository",
)
ISSUE = find_shapes(
    "cli.scan.estimated_rights:_AuthoredText",
    "cli.trial.repository:_Item",
    "features.plans.native.relation:IssueWithRelationCounts",
    "features.plans.rollup.comment_pin:_IssueWithPinnedComment",
    "features.agents.split.writes:_IssueWithMilestone",
    "github.changes:ChangedItem",
    "github.own.attribution:_IssueOrComment",
    "github.writes.label:_LabeledIssue",
    "runner.github.comments:_BodyResponse",
    "runner.github.pulls:_IssueResponse",
)
COMMENT = find_shapes(
    "cli.scan.estimated_rights:_AuthoredText",
    "features.pulls.merging.comments.fetching:_RepositoryComment",
    "github.changes:ChangedComment",
    "github.comment:_CommentBody",
    "github.listing:_ThreadComment",
    "github.own.attribution:_MarkedComment",
    "github.writes.own_comments:ThreadComment",
    "runner.github.comments:_BodyResponse",
)
LINE_COMMENT = find_shapes(
    "github.changes:ChangedComment", "github.feedback:LineComment", "github.listing:_LineComment"
)
PULL = find_shapes(
    "features.pulls.merging.remote.remote_repository:MergeablePull",
    "features.agents.split_drafts.earlier_work.changes:_Pull",
    "github.feedback:MergeablePull",
    "github.files.comparison:PullCommitRange",
    "github.listing:OpenPull",
    "orchestrator.sync.branch_work:_Pull",
    "runner.github.pulls:PullTexts",
    "runner.github.pulls:_ListedPullResponse",
    "runner.github.pulls:_SinglePullResponse",
)
EVENT = find_shapes("github.changes:IssueEvent", "github.writes.assignee:_AssignmentEvent")
REVIEW = find_shapes("github.changes:Review")
REACTION = find_shapes("github.thumbs:GitHubReaction")
LABEL = find_shapes("messaging.label_names:_LabelWithName")
COLLABORATOR = find_shapes("github.reader:_Collaborator")
PERMISSION = find_shapes("github.reader:_UserPermission")
BRANCH = find_shapes(
    "runner.jobs.kinds.preflight:_ShownBranch", "features.pulls.merging.remote.remote_repository:_Branch"
)
PROTECTION = find_shapes("features.pulls.merging.remote.branch_rules:BranchProtection")
RULE = find_shapes("cli.checkup.gates:_BranchRule", "features.pulls.merging.remote.branch_rules:BranchRule")
COMMIT = find_shapes(
    "features.pulls.merging.remote.base_demands:VerifiedCommit",
    "features.pulls.merging.remote.remote_repository:_PullCommit",
    "github.files.comparison:ComparedCommit",
    "github.files.git_objects:_Commit",
    "github.files.tree:_CommitWithSha",
    "runner.github.pushes:CommitAccounts",
)
COMPARISON = find_shapes("github.files.comparison:CommitComparison", "github.files.git_objects:_Comparison")
CHANGED_FILE = find_shapes("features.upkeep.config_files.check:_ChangedFile")
CONTENTS = find_shapes("github.files.contents:_FileContents")
TREE = find_shapes("github.files.git_objects:_Tree", "github.files.tree:_Tree")
WORKFLOW = find_shapes("github.ci:Workflow")
WORKFLOW_RUN = find_shapes("github.evidence.failures:_WorkflowRun")
JOB = find_shapes("github.evidence.failures:_DetailedJob")
CHECK_RUN = find_shapes("github.evidence.failures:_DetailedCheck")
CHECK_RUN_PAGE = find_shapes("github.writes.check_run:_CheckRunPage")
ANNOTATION = find_shapes("github.evidence.failures:DetailedAnnotation")
COMBINED_STATUS = find_shapes("github.ci:CombinedStatus", "github.writes.commit_status:_CombinedStatus")

UNRECORDED = find_shapes(
    "features.agents.reverts.merged_change:_Tag",
    # The routes of an App
    "cli.new_app.exchange:_ConversionResponse",
    "github.app_permissions:InstallationGrant",
    "github.objects:GitHubInstallation",
    "github.reader:App",
    "github.reader:_RepositoryPage",
    "github.reconcile:_AttemptJson",
    "github.reconcile:_DeliveryWithRequest",
    # GraphQL
    "github.changes:_EditedText",
    "github.feedback:_ReviewThread",
    "github.files.tree:_Blob",
    "github.merged_pulls:_Repository",
    "github.own.attribution:_LastBodyEdit",
    "github.writes.single_call:_MutationResponse",
    # Other routes
    "cli.checkup.registration:_RateLimitResponse",
    "features.pulls.merging.remote.remote_repository:_FolderEntry",
    "features.pulls.merging.remote.removed_commits:_ForcedPush",
    "github.ci:ActionsPermissions",
    "features.pulls.merging.remote.remote_repository:_FolderEntry",
    "github.files.git_objects:_Blob",
    "github.files.git_objects:_GitCommit",
    "runner.github.pushes:BranchActivity",
)
"""The types of answers of which there is no recording."""


def assert_same_values(parsed: object, json: Any) -> None:
    """Assert that each field of ``parsed`` that GitHub sent has GitHub's value."""
    if isinstance(parsed, GitHubShape):
        for name in json.keys() & parsed.__struct_fields__:
            assert_same_values(getattr(parsed, name), json[name])
    elif isinstance(parsed, list | tuple):
        for entry, entry_json in zip(parsed, json, strict=True):
            assert_same_values(entry, entry_json)
    elif isinstance(parsed, datetime):
        assert parsed == datetime.fromisoformat(json)
    else:
        assert parsed == json


def list_shipped_shapes() -> Iterator[type]:
    """Yield each type into which ecos parses an answer or a part of one."""
    root = Path(bot.__file__).parent
    for path in root.rglob("*.py"):
        parts = path.relative_to(root).with_suffix("").parts
        if parts[0] in ("lab", "webhooks") or "bot.github" not in path.read_text("utf-8"):
            continue
        module = import_module(".".join(("bot", *parts)).removesuffix(".__init__"))
        for value in vars(module).values():
            if _is_shape(value) and value.__module__ == module.__name__:
                yield value


def list_shapes_within(annotation: Any) -> Iterator[type]:
    """Yield the types that ``annotation`` names, with their base classes and the types of their fields."""
    parts = get_args(annotation)
    if _is_shape(annotation):
        yield from annotation.__mro__
        parts = [field.type for field in msgspec.structs.fields(annotation)]
    for part in parts:
        yield from list_shapes_within(part)


def _is_shape(value: object) -> bool:
    return isinstance(value, type) and issubclass(value, GitHubShape)
