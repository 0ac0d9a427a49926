"""The two branches of a pull request: its head, and the base that it is to be merged into."""

import re
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import UserId
from bot.lab.sandbox.model.commits import Draft, Files, ancestry, commit, is_default, parting, tip_of
from bot.lab.sandbox.model.records import Branch, Issue, Ref, Stamp
from bot.lab.sandbox.model.refusal import Refusal, invalid, unfit
from bot.lab.sandbox.model.store import Store

_NO_NAME = re.compile(r"[\x00-\x20~^:?*\[\\]|\.\.|//|@\{|^[-/.]|[/.]$|^$")


@dataclass(frozen=True, slots=True)
class NewBranch:
    """Without a ``head``, the branch is named after the number. ``fork``: the owner of the fork that it is in."""

    files: Files = field(default_factory=dict)
    head: str | None = None
    base: str | None = None
    fork: UserId | None = None
    draft: bool = False


def with_branch(store: Store, pull: Issue, new: NewBranch) -> tuple[Store, Issue]:
    """The pull request with its head. A branch that does not exist is made, with one commit. Raises Refusal(422)."""
    name = f"change-{pull.at.number}" if new.head is None else new.head
    if not isinstance(name, str) or _NO_NAME.search(name):
        raise invalid("PullRequest", "head")
    ref = Ref(pull.at.repo, name, new.fork)
    into = store.default_branch(ref.repo) if new.base is None else new.base
    base, head = base_for(store, pull, ref, into), tip_of(store, ref)
    if head is None and store.git is not None and not new.files:
        raise invalid("PullRequest", "head")
    if head is None:
        seed = f"{pull.at.repo}#{pull.at.number}"
        draft = Draft(pull.at.repo, base, name, seed, new.files, pull.title, pull.at)
        store, made = commit(store, Stamp(pull.author, pull.created_at), draft)
        store = replace(store, tips=store.tips.set(ref, made.sha))
        head = made.sha
    elif new.files:
        raise unfit("PullRequest", f"The branch {name} exists: push the files to it")
    else:
        base = parting(store, head, base)
        if not is_default(store, ref):
            known = replace(store.commits[head], pull=pull.at)
            store = replace(store, commits=store.commits.set(head, known))
    proposed = store.proposed.set(ref, (*store.proposed.get(ref, ()), pull.at))
    branch = Branch(ref, into, head, base, draft=new.draft)
    return replace(store, proposed=proposed), replace(pull, branch=branch)


def aimed(store: Store, pull: Issue, branch: Branch, into: str) -> Branch:
    """The branch as it is now, to be merged into that one. Raises Refusal(422)."""
    base = base_for(store, pull, branch.ref, into)
    head = tip_of(store, branch.ref) or branch.head
    return replace(branch, into=into, head=head, base=parting(store, head, base))


def check_reopening(store: Store, branch: Branch) -> None:
    """Raise Refusal(422) unless the branch still has the commit at which its pull request was closed."""
    head = tip_of(store, branch.ref)
    if head is None or branch.head not in ancestry(store, head):
        fate = "has been deleted" if head is None else "was force-pushed or recreated"
        raise unfit("PullRequest", f"state cannot be changed. The {branch.ref.name} branch {fate}.")


def base_for(store: Store, pull: Issue, head: Ref, into: str) -> str:
    """The newest commit of the base. Raises Refusal(422) if GitHub allows no pull request between the two."""
    base = tip_of(store, Ref(head.repo, into)) if isinstance(into, str) else None
    repo = store.repositories[head.repo]
    if base is None:
        message = f"Validation Failed: {store.full_name(repo)} has no branch {into}"
        raise Refusal(422, message, errors=invalid("PullRequest", "base").errors)
    if base == tip_of(store, head):
        raise unfit("PullRequest", f"No commits between {into} and {head.name}")
    for other in store.open_from(head):
        if other.at != pull.at and other.branch is not None and other.branch.into == into:
            label = f"{store.users[head.fork or repo.owner].login}:{head.name}"
            raise unfit("PullRequest", f"A pull request already exists for {label}.")
    return base
