"""Performs the acts of people, if GitHub would allow them."""

from collections.abc import Mapping
from copy import replace

from bot.basics.vocabulary import CommentId, Instant, IssueId, IssueRef, ItemKind, Permission, RepoId, RepoName, UserId
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes import (
    assignees,
    branches,
    checks,
    code,
    comments,
    dependencies,
    installations,
    issues,
    marks,
    queue,
    repositories,
    stacks,
    sub_issues,
    workflows,
)
from bot.lab.sandbox.changes.change import By, Change
from bot.lab.sandbox.model.branches import NewBranch
from bot.lab.sandbox.model.commits import Files
from bot.lab.sandbox.model.records import CLOSED_AS, Installation, Issue, Repository, StateReason, Target, User
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.permits import allow


def on_code(store: Store, user: User, repo: Repository, act: acts.CodeAct, now: Instant) -> Change:
    """Raises Refusal."""
    by = By(user.id)
    match act:
        case acts.WriteFile():
            allow(store, user, repo, type(act))
            return code.write_files(store, by, repo, now, contents({act.path: act.body}))
        case acts.RequireCheck():
            allow(store, user, repo, type(act))
            return checks.require(store, by, repo, act.check, off=act.off)
        case acts.RequireQueue():
            allow(store, user, repo, type(act))
            return queue.require(store, by, repo, off=act.off)
        case acts.SetWorkflow():
            allow(store, user, repo, type(act))
            return workflows.set_enabled(store, by, repo, act.path, enabled=act.enabled)
        case acts.EndWorkflow() | acts.EndCheck() | acts.SetStatus():
            on = repo if act.number is None else _pull(store, user, repo, act)
            allow(store, user, repo, type(act))
            return workflows.report(store, by, on, now, act)
        case _:
            return _on_pull(store, user, _pull(store, user, repo, act), act, now)


def _pull(store: Store, user: User, repo: Repository, act: acts.PullAct | acts.CiAct) -> Issue:
    item = store.issues.get(IssueId(repo.id, act.number or 0))
    allow(store, user, repo, type(act), item is not None and item.author == user.id)
    if item is None or item.branch is None:
        raise not_found()
    return item


def _on_pull(store: Store, user: User, pull: Issue, act: acts.PullAct, now: Instant) -> Change:
    by = By(user.id)
    match act:
        case acts.Push():
            return (code.rebase if act.rebase else code.push)(store, by, pull, now, contents(act.files))
        case acts.DeleteBranch():
            return branches.delete_head(store, by, pull, now)
        case acts.MarkReady():
            return code.mark_ready(store, by, pull, now)
        case acts.QueuePull():
            return (queue.remove if act.off else queue.add)(store, by, pull)
        case acts.StackPull():
            return (stacks.dissolve_stack if act.off else stacks.create_stack)(store, by, pull)
        case acts.RerunCheck():
            if act.check is None:
                return checks.rerequest_all(store, by, pull)
            return checks.rerequest(store, by, checks.named(store, pull, act.check))
        case acts.PressButton():
            return checks.press(store, by, checks.named(store, pull, act.check), act.button)


def contents(texts: acts.Texts) -> Files:
    """Raises Refusal for what is no path or no text."""
    if not isinstance(texts, Mapping):
        raise invalid("Commit", "files")
    for path, text in texts.items():
        if not path.strip("/") or not isinstance(text, str | None):
            raise invalid("Commit", "files")
    return {path: None if text is None else text.encode() for path, text in texts.items()}


def perform(store: Store, act: acts.Act, now: Instant) -> Change:
    """Raises Refusal: 404 for what this person cannot see, 403 for what they may not do."""
    user = _account(store, act.by)
    if isinstance(act, acts.CodeAct):
        return on_code(store, user, _repository(store, act.repo), act, now)
    if isinstance(act, acts.CommentAct):
        return _on_comment(store, user, act, now)
    match act:
        case (
            acts.Install() | acts.ChooseRepositories() | acts.Suspend() | acts.Unsuspend()
            | acts.Uninstall() | acts.RenameAccount()
        ):  # fmt: skip
            return _on_installation(store, user, act, now)
        case (
            acts.OpenIssue() | acts.OpenPull() | acts.RenameRepository()
            | acts.ChangeVisibility() | acts.ArchiveRepository() | acts.UnarchiveRepository()
            | acts.TransferRepository() | acts.DeleteRepository() | acts.SetRole()
            | acts.SetTopics() | acts.SetPullRequests()
        ):  # fmt: skip
            return _on_repository(store, user, act, now)
        case acts.AddSubIssue() | acts.RemoveSubIssue() | acts.Block() | acts.Unblock():
            return _on_relation(store, user, act, now)
        case acts.React() | acts.Unreact():
            return _on_reaction(store, user, act, now)
        case _:
            return _on_item(store, user, act, now)


def _account(store: Store, login: str) -> User:
    found = store.user_named(login)
    if found is None:
        raise Refusal(404, f"nobody here is called {login}")
    return found


def _repository(store: Store, name: RepoName) -> Repository:
    found = store.repository_named(name)
    if found is None:
        raise Refusal(404, f"there is no repository {name}")
    return found


def _on_comment(store: Store, user: User, act: acts.CommentAct, now: Instant) -> Change:
    one = store.comments.get(act.comment)
    if one is None:
        raise not_found()
    repo = store.repositories[one.on.repo]
    allow(store, user, repo, type(act), one.author == user.id)
    match act:
        case acts.EditComment():
            return comments.edit_comment(store, By(user.id), one, now, act.body)
        case acts.DeleteComment():
            return comments.delete_comment(store, By(user.id), one, now)
        case acts.PinComment():
            return comments.pin_comment(store, By(user.id), one, now)
        case acts.UnpinComment():
            return comments.unpin_comment(store, By(user.id), one)
        case acts.DismissReview():
            return comments.dismiss_review(store, By(user.id), one, now)
        case acts.ResolveThread():
            return comments.resolve_thread(store, By(user.id), one)


def _on_reaction(store: Store, user: User, act: acts.ReactionAct, now: Instant) -> Change:
    """Everybody who can read may react, and can remove only their own reactions."""
    repo, target = carrier(store, act.on)
    allow(store, user, repo, type(act))
    if isinstance(target, IssueId) and target not in store.issues:
        raise not_found()
    match act:
        case acts.React():
            return marks.add_reaction(store, By(user.id), target, now, act.content)
        case acts.Unreact():
            known = marks.reaction_by(store, user.id, target, act.content)
            if known is None:
                raise not_found()
            return marks.remove_reaction(store, known)


def carrier(store: Store, on: CommentId | IssueRef) -> tuple[Repository, Target]:
    """The target of a reaction, and its repository. The item of a reference need not exist. Raises Refusal."""
    if isinstance(on, IssueRef):
        repo = _repository(store, on.repo)
        return repo, IssueId(repo.id, on.number)
    comment = store.comments.get(on)
    if comment is None:
        raise not_found()
    return store.repositories[comment.on.repo], comment.id


def _on_repository(store: Store, user: User, act: acts.RepositoryAct, now: Instant) -> Change:
    repo, by = _repository(store, act.repo), By(user.id)
    allow(store, user, repo, type(act))
    match act:
        case acts.OpenIssue() | acts.OpenPull():
            kind = ItemKind.ISSUE if isinstance(act, acts.OpenIssue) else ItemKind.PULL_REQUEST
            new = issues.NewItem(repo.id, act.title, act.body or None, kind, act.number)
            if isinstance(act, acts.OpenPull):
                fork = user.id if act.fork else None
                branch = NewBranch(contents(act.files), act.head, act.base, fork, draft=act.draft)
                new = replace(new, branch=branch)
            return issues.open_item(store, by, new, now)
        case acts.RenameRepository():
            return repositories.rename(store, by, repo, act.name)
        case acts.ChangeVisibility():
            return repositories.change_visibility(store, by, repo, act.to)
        case acts.ArchiveRepository():
            return repositories.archive(store, by, repo)
        case acts.SetTopics():
            return repositories.set_topics(store, by, repo, act.topics)
        case acts.SetPullRequests():
            return repositories.set_pull_requests(store, by, repo, enabled=act.enabled)
        case acts.UnarchiveRepository():
            return repositories.unarchive(store, by, repo)
        case acts.TransferRepository():
            return repositories.transfer(store, by, repo, _account(store, act.owner))
        case acts.DeleteRepository():
            return repositories.delete(store, by, repo)
        case acts.SetRole():
            return repositories.set_role(store, by, repo, _account(store, act.user), act.role)


def _on_item(store: Store, user: User, act: acts.ItemAct, now: Instant) -> Change:
    repo, by = _repository(store, act.repo), By(user.id)
    item = store.issues.get(IssueId(repo.id, act.number))
    allow(store, user, repo, type(act), item is not None and item.author == user.id)
    if item is None:
        raise not_found()
    match act:
        case acts.Comment():
            return comments.create_comment(store, by, item, now, act.body)
        case acts.Review():
            create = comments.create_review_comment if act.at_line else comments.create_review
            return create(store, by, item, now, act)
        case acts.EditIssue():
            return _edit(store, by, item, act, now)
        case acts.CloseIssue():
            return issues.close_item(store, by, item, now, _reason(act))
        case acts.ReopenIssue():
            return issues.reopen_item(store, by, item, now)
        case acts.LockIssue():
            return issues.set_lock(store, by, item, now, is_locked=act.locked)
        case acts.MergePull():
            method = "squash" if act.squash else repo.merge_methods[0]
            merge = stacks.merge_stack if item.branch and item.branch.stack else code.merge_pull
            return merge(store, by, item, now, code.MergeOptions(method))
        case acts.DeleteIssue():
            return issues.delete_item(store, by, item)
        case acts.TransferIssue():
            to = _repository(store, act.to)
            if to.owner != repo.owner or not role_of(store, user, to).is_at_least(Permission.WRITE):
                raise Refusal(403, f"{user.login} may not move an issue to {act.to}")
            return issues.transfer_item(store, by, item, now, to)
        case acts.AddLabel():
            return marks.add_labels(store, by, item, now, (act.label,))
        case acts.RemoveLabel():
            return marks.remove_label(store, by, item, now, act.label)
        case acts.Assign() | acts.Unassign():
            return assignees.set_assignees(store, by, item, now, _assigned(store, item, act))


def _assigned(store: Store, item: Issue, act: acts.Assign | acts.Unassign) -> list[UserId]:
    person = _account(store, act.login)
    if isinstance(act, acts.Unassign):
        return [one for one in item.assignees if one != person.id]
    if person not in assignees.assignable(store, store.repositories[item.at.repo]):
        raise Refusal(422, f"{person.login} has no role in {act.repo} and cannot be assigned")
    return [*item.assignees, person.id]


def _on_relation(store: Store, user: User, act: acts.RelationAct, now: Instant) -> Change:
    """The role is needed where the relation is shown: at the parent, or at the blocked issue."""
    by, subject = By(user.id), _issue(store, user, IssueRef(act.repo, act.number))
    other = _issue(store, user, act.of if isinstance(act, _SUB) else act.on)
    ends = (subject, other)
    place = store.repositories[(other if isinstance(act, _SUB) else subject).at.repo]
    allow(store, user, place, type(act))
    match act:
        case acts.AddSubIssue():
            return sub_issues.add_sub_issue(store, by, ends, now, replacing=act.replace)
        case acts.RemoveSubIssue():
            return sub_issues.remove_sub_issue(store, by, ends, now)
        case acts.Block():
            return dependencies.add_blocker(store, by, ends, now)
        case acts.Unblock():
            return dependencies.remove_blocker(store, by, ends, now)


_SUB = (acts.AddSubIssue, acts.RemoveSubIssue)


def _issue(store: Store, user: User, at: IssueRef) -> Issue:
    """An issue that this person can see; a pull request has no relations."""
    repo = _repository(store, at.repo)
    item = store.issues.get(IssueId(repo.id, at.number))
    hidden = role_of(store, user, repo) is Permission.NONE
    if item is None or hidden or item.kind is not ItemKind.ISSUE:
        raise not_found()
    return item


def _reason(act: acts.CloseIssue) -> StateReason:
    if act.reason is None:
        return "completed" if act.completed else "not_planned"
    if act.reason not in CLOSED_AS:
        raise Refusal(422, f"the reason must be one of {', '.join(CLOSED_AS)}")
    return act.reason


def _edit(store: Store, by: By, item: Issue, act: acts.EditIssue, now: Instant) -> Change:
    title = item.title if act.title is None else act.title
    body = item.body if act.body is None else act.body
    made = issues.edit_item(store, by, item, now, (title, body))
    if act.base is None:
        return made
    if item.author != by.user:
        allow(store, store.users[by.user], store.repositories[item.at.repo], acts.Push)
    if item.branch and item.branch.stack and act.base != item.branch.into:
        raise Refusal(422, "Cannot change the base branch because the pull request is part of a stack.")
    aimed = issues.change_base(made.store, by, made.store.issues[item.at], now, act.base)
    return replace(aimed, happened=made.happened + aimed.happened)


def _on_installation(store: Store, user: User, act: acts.InstallationAct, now: Instant) -> Change:
    """GitHub requires an owner of the account; here everybody counts as one."""
    by, account = By(user.id), _account(store, act.account)
    match act:
        case acts.Install():
            chosen = None if act.repos is None else _chosen(store, act.repos)
            return installations.install(store, by, account, now, chosen)
        case acts.ChooseRepositories():
            one = _installation(store, account)
            return installations.choose(store, by, one, now, _chosen(store, act.repos))
        case acts.Suspend():
            return installations.suspend(store, by, _installation(store, account), now)
        case acts.Unsuspend():
            return installations.unsuspend(store, by, _installation(store, account), now)
        case acts.Uninstall():
            return installations.uninstall(store, by, _installation(store, account))
        case acts.RenameAccount():
            return installations.rename(store, by, account, act.login)


def _chosen(store: Store, names: tuple[RepoName, ...]) -> frozenset[RepoId]:
    return frozenset(_repository(store, name).id for name in names)


def _installation(store: Store, account: User) -> Installation:
    for one in store.installations.values():
        if one.account == account.id:
            return one
    raise Refusal(404, f"the App is not installed on {account.login}")
