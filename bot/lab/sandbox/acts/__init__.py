"""The acts of people on the web page, as values. ``by`` is a login, ``repo`` is ``owner/name``.

Each raises ``Refusal`` if GitHub would not allow it to that person.
"""

from typing import get_args

from bot.lab.sandbox.acts.code import (
    EndWorkflow,
    PressButton,
    Push,
    QueuePull,
    RequireCheck,
    RerunCheck,
    Texts,
    WriteFile,
)
from bot.lab.sandbox.acts.installations import (
    ChooseRepositories,
    Install,
    RenameAccount,
    Suspend,
    Uninstall,
    Unsuspend,
)
from bot.lab.sandbox.acts.items import (
    AddLabel,
    Assign,
    CloseIssue,
    Comment,
    DeleteComment,
    DeleteIssue,
    EditComment,
    EditIssue,
    MergePull,
    OpenIssue,
    OpenPull,
    PinComment,
    React,
    RemoveLabel,
    ReopenIssue,
    Review,
    TransferIssue,
    Unassign,
    UnpinComment,
    Unreact,
)
from bot.lab.sandbox.acts.relations import AddSubIssue, Block, RemoveSubIssue, Unblock
from bot.lab.sandbox.acts.repositories import (
    ArchiveRepository,
    ChangeVisibility,
    DeleteRepository,
    RenameRepository,
    SetRole,
    TransferRepository,
    UnarchiveRepository,
)

__all__ = [
    "ACT_TYPES", "Act", "AddLabel", "AddSubIssue", "ArchiveRepository", "Assign", "Block", "ChangeVisibility",
    "ChooseRepositories", "CloseIssue", "CodeAct", "Comment", "CommentAct", "DeleteComment", "DeleteIssue",
    "DeleteRepository", "EditComment", "EditIssue", "EndWorkflow", "Install", "InstallationAct", "ItemAct",
    "MergePull", "OpenIssue", "OpenPull", "PinComment", "PressButton", "PullAct", "Push", "QueuePull",
    "React", "ReactionAct", "RelationAct",
    "RemoveLabel", "RemoveSubIssue", "RenameAccount", "RenameRepository",
    "ReopenIssue", "RepositoryAct", "RequireCheck", "RerunCheck", "Review",
    "SetRole", "Suspend", "Texts", "TransferIssue", "TransferRepository", "UnarchiveRepository", "Unassign",
    "Unblock", "Uninstall", "UnpinComment", "Unreact", "Unsuspend", "WriteFile",
]  # fmt: skip

ItemAct = (
    CloseIssue | ReopenIssue | MergePull | DeleteIssue | TransferIssue | EditIssue
    | AddLabel | RemoveLabel | Assign | Unassign | Comment | Review
)  # fmt: skip
RepositoryAct = (
    OpenIssue | OpenPull | RenameRepository | ChangeVisibility | ArchiveRepository
    | UnarchiveRepository | TransferRepository | DeleteRepository | SetRole
)  # fmt: skip
RelationAct = AddSubIssue | RemoveSubIssue | Block | Unblock
CommentAct = EditComment | DeleteComment | PinComment | UnpinComment
ReactionAct = React | Unreact
InstallationAct = (
    Install | ChooseRepositories | Suspend | Unsuspend | Uninstall | RenameAccount
)  # fmt: skip
PullAct = Push | QueuePull | RerunCheck | PressButton
CodeAct = PullAct | WriteFile | RequireCheck | EndWorkflow
Act = CodeAct | ItemAct | RelationAct | RepositoryAct | CommentAct | ReactionAct | InstallationAct
ACT_TYPES: dict[str, type[Act]] = {kind.__name__: kind for kind in get_args(Act)}
"""Every act by the name it has on the control endpoint."""
