"""Names the operations for which pages have a control, with the access that each needs."""

from enum import StrEnum

from bot.basics.vocabulary import Permission
from bot.dashboard.submitting import FORM_PERMISSION


class Operation(StrEnum):
    """What a control does. ``controls.html`` has its label, and its form or link."""

    ALLOW = "allow"
    APPROVE_TEXT = "approve-text"
    APPROVE_WORKFLOWS = "approve-workflows"
    CLOSE_ON_GITHUB = "close-on-github"
    DROP = "drop"
    EDIT_COMMANDS = "edit-commands"
    EDIT_LINKS = "edit-links"
    END_RECURRING_CHANGE = "end-recurring-change"
    RAISE_LIMIT = "raise-limit"
    READ_LOG = "read-log"
    RELEASE = "release"
    RESUME = "resume"
    RETRY = "retry"
    REVERT = "revert"
    REVIEW = "review"
    RUN = "run"
    SEND_FEEDBACK = "send-feedback"
    SILENCE = "silence"
    SILENCE_FOR_GOOD = "silence-for-good"
    SPLIT = "split"

    @property
    def permission(self) -> Permission:
        """The least role in the item's repository. The control is offered by it, and its form checks it."""
        changes_work = (Operation.APPROVE_WORKFLOWS, Operation.DROP, Operation.END_RECURRING_CHANGE, Operation.REVERT)
        return Permission.WRITE if self in changes_work else FORM_PERMISSION
