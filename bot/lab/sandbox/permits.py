"""Which role GitHub requires for each act, and whether a person has it."""

from bot.basics.vocabulary import Permission
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.refusal import Refusal, RepositoryBlocked, not_found
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store

_NEEDED: dict[type[acts.Act], Permission] = {
    acts.OpenIssue: Permission.READ,
    acts.OpenPull: Permission.READ,
    acts.Comment: Permission.READ,
    acts.Review: Permission.READ,
    acts.React: Permission.READ,
    acts.Unreact: Permission.READ,
    acts.CloseIssue: Permission.TRIAGE,
    acts.ReopenIssue: Permission.TRIAGE,
    acts.AddLabel: Permission.TRIAGE,
    acts.RemoveLabel: Permission.TRIAGE,
    acts.Assign: Permission.TRIAGE,
    acts.Unassign: Permission.TRIAGE,
    acts.AddSubIssue: Permission.TRIAGE,
    acts.RemoveSubIssue: Permission.TRIAGE,
    acts.Block: Permission.TRIAGE,
    acts.Unblock: Permission.TRIAGE,
    acts.EditIssue: Permission.TRIAGE,
    acts.LockIssue: Permission.WRITE,
    acts.Push: Permission.WRITE,
    acts.DeleteBranch: Permission.WRITE,
    acts.MarkReady: Permission.WRITE,
    acts.WriteFile: Permission.WRITE,
    acts.RerunCheck: Permission.WRITE,
    acts.QueuePull: Permission.WRITE,
    acts.StackPull: Permission.WRITE,
    acts.RequireQueue: Permission.ADMIN,
    acts.EndWorkflow: Permission.WRITE,
    acts.EndCheck: Permission.WRITE,
    acts.SetStatus: Permission.WRITE,
    acts.DismissReview: Permission.WRITE,
    acts.ResolveThread: Permission.WRITE,
    acts.RequireCheck: Permission.ADMIN,
    acts.SetWorkflow: Permission.ADMIN,
    acts.PressButton: Permission.WRITE,
    acts.EditComment: Permission.WRITE,
    acts.DeleteComment: Permission.WRITE,
    acts.PinComment: Permission.WRITE,
    acts.UnpinComment: Permission.WRITE,
    acts.MergePull: Permission.WRITE,
    acts.TransferIssue: Permission.WRITE,
    acts.DeleteIssue: Permission.ADMIN,
    acts.RenameRepository: Permission.ADMIN,
    acts.ChangeVisibility: Permission.ADMIN,
    acts.ArchiveRepository: Permission.ADMIN,
    acts.UnarchiveRepository: Permission.ADMIN,
    acts.TransferRepository: Permission.ADMIN,
    acts.DeleteRepository: Permission.ADMIN,
    acts.SetRole: Permission.ADMIN,
    acts.SetPullRequests: Permission.ADMIN,
    acts.SetTopics: Permission.MAINTAIN,
}
OWN = (
    acts.EditIssue, acts.EditComment, acts.DeleteComment, acts.CloseIssue, acts.ReopenIssue,
    acts.Push, acts.MarkReady,
)  # fmt: skip
"""What authors may do to their own items, comments and pull requests without the role."""

_EVEN_ARCHIVED = (acts.UnarchiveRepository, acts.DeleteRepository)


def allow(store: Store, user: User, repo: Repository, act: type[acts.Act], own: bool = False) -> None:
    """Raises Refusal: 404 for what this person cannot see, 403 for what they may not do."""
    role = role_of(store, user, repo)
    if role is Permission.NONE:
        raise not_found()
    if repo.block_reason:
        raise RepositoryBlocked(repo.block_reason)
    if repo.archived and act not in _EVEN_ARCHIVED:
        raise Refusal(403, "Repository was archived so is read-only.")
    if act is acts.OpenPull and not repo.has_pull_requests:
        raise not_found()
    if not role.is_at_least(_NEEDED[act]) and not (own and act in OWN):
        raise Refusal(403, f"{user.login} may not do this in {store.full_name(repo)}")
