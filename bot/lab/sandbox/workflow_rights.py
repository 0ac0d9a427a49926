"""Who may add or change a workflow file, and GitHub's words for those who may not."""

from bot.basics.record import Record
from bot.lab.sandbox.caller import AsInstallation, AsUser, Caller
from bot.lab.sandbox.model.commits import changes
from bot.lab.sandbox.model.records import Branch
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store

WORKFLOW_FOLDER = ".github/workflows/"


class MissingWorkflowRight(Record):
    """What GitHub calls a token that may not write workflows, and the right that it lacks."""

    token_kind: str
    right: str

    def describe_refusal(self, path: str) -> str:
        return f"refusing to allow {self.token_kind} to create or update workflow `{path}` without {self.right}"


def find_missing_workflow_right(store: Store, caller: Caller) -> MissingWorkflowRight | None:
    """Return what ``caller`` lacks to write workflows, or None if it may."""
    match caller:
        case AsInstallation(token) if token.permissions.get("workflows") != "write":
            return MissingWorkflowRight("a GitHub App", "`workflows` permission")
        case AsUser(scoped_token_kind=str(kind)) if "workflow" not in store.token_scopes:
            return MissingWorkflowRight(kind, "`workflow` scope")
        case _:
            return None


def check_workflow_changes(store: Store, caller: Caller, branch: Branch) -> None:
    """Raise Refusal(403) if ``branch`` adds or changes a workflow, and ``caller`` may not merge that."""
    missing_right = find_missing_workflow_right(store, caller)
    if missing_right is None:
        return
    for path, status in changes(store, branch.base, branch.head).items():
        if path.startswith(WORKFLOW_FOLDER) and status != "removed":
            raise Refusal(403, missing_right.describe_refusal(path))
