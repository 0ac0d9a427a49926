"""Commits: pushed to a pull request, written to the default branch, or merged, which closes issues by keyword."""

import re
from collections.abc import Iterator, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import Instant, IssueId, ItemKind, RepoId, RepoName, UserId
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import By, Change, Effect, Happening
from bot.lab.sandbox.changes.issues import close_item
from bot.lab.sandbox.changes.tell import about, about_item
from bot.lab.sandbox.markup import prose
from bot.lab.sandbox.model.commits import (
    Draft,
    Files,
    ancestry,
    changes,
    commit,
    is_default,
    parting,
    tip,
    tip_of,
)
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.merging import (
    check_merge_method,
    check_mergeable,
    check_needs_no_queue,
    check_signatures,
    conflicts,
    is_rebaseable,
    list_new_commits,
)
from bot.lab.sandbox.model.records import Commit, Issue, Ref, Repository, Stamp
from bot.lab.sandbox.model.refusal import Refusal, invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.permits import allow
from bot.lab.sandbox.shapes.commit import push as push_shape
from bot.lab.sandbox.shapes.pull import branch_of

_KEYWORD = r"\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):?[ \t]+"
_REPO = r"([\w-]+/[\w.-]+)"


@dataclass(frozen=True, slots=True)
class MergeOptions:
    """``title`` and ``message`` replace GitHub's own. ``passes_rules``: required checks do not bind who merges."""

    method: str
    title: str | None = None
    message: str | None = None
    passes_rules: bool = False


def close_named(
    store: Store, stamp: Stamp, pull: Issue, messages: Sequence[str]
) -> tuple[Store, tuple[Happening, ...]]:
    """Closes what the description and the commit ``messages`` name. A pull request is closed too, as on GitHub."""
    happenings: tuple[Happening, ...] = ()
    texts = (pull.body or "", *messages)
    named = (at for text in texts for at in named_to_close(store, pull.at.repo, text))
    for at in dict.fromkeys(named):
        item = store.issues.get(at)
        if item is None or not store.repositories[at.repo].closes_issues_on_merge:
            continue
        if at.repo == pull.at.repo or _may_close(store, stamp.by, item):
            made = close_item(store, By(stamp.by), item, stamp.at, "completed")
            store, happenings = made.store, happenings + made.happened
    return store, happenings


def _list_merged_messages(store: Store, pull: Issue, options: MergeOptions) -> list[str]:
    """List the commit messages that reach the base. A squash repeats them, unless it has a message of its own."""
    if store.git is None:  # The messages are made up.
        return []
    own = [] if options.method == "rebase" else [_write_message(store, pull, options)]
    if options.method == "squash" and options.message is not None:
        return own
    branch = branch_of(pull)
    commits = ancestry(store, branch.head) - ancestry(store, branch.base)
    return [*own, *(store.commits[sha].message for sha in sorted(commits))]


def named_to_close(store: Store, here: RepoId, text: str) -> Iterator[IssueId]:
    """The items with a keyword right before them: ``#5``, ``GH-5``, ``owner/name#5`` or an address."""
    address = rf"{re.escape(store.links.web)}/{_REPO}/(?:issues|pull)/"
    pattern = rf"{_KEYWORD}(?:GH-|{_REPO}?#|{address})([0-9]{{1,18}})\b"
    for short, long, number in re.findall(pattern, prose(text), re.IGNORECASE):
        if not (name := short or long):
            yield IssueId(here, int(number))
        elif repo := store.repository_named(RepoName(*name.split("/"))):
            yield IssueId(repo.id, int(number))


def _may_close(store: Store, user: UserId, item: Issue) -> bool:
    repo = store.repositories[item.at.repo]
    try:
        allow(store, store.users[user], repo, acts.CloseIssue, item.author == user)
    except Refusal:
        return False
    return True


def _moved(store: Store, ref: Ref, made: Commit) -> tuple[Store, tuple[Happening, ...]]:
    """The branch goes on to ``made``, and so do its open pull requests. The App gets no ``push`` from a fork."""
    before, stamp = tip_of(store, ref), made.author
    store = replace(store, tips=store.tips.set(ref, made.sha))
    pulls = [
        replace(one, branch=replace(branch_of(one), head=made.sha), updated_at=stamp.at) for one in store.open_from(ref)
    ]
    for one in pulls:
        store = store.with_issue(one)
    happenings: tuple[Happening, ...] = ()
    if ref.fork is None:
        payload = push_shape(store, ref.name, before, made)
        happenings = about(store, store.repositories[ref.repo], ("push", None), stamp.by, payload)
    for one in pulls:
        steps = {"before": before, "after": made.sha}
        happenings += about_item(store, one, "synchronize", stamp.by, steps)
    return store, happenings


def receive(store: Store, stamp: Stamp, ref: Ref, sha: str) -> Change:
    """``git push`` has set the branch to this commit, which the store has."""
    for pull in store.open_from(ref):
        branch = branch_of(pull)
        into = tip_of(store, Ref(ref.repo, branch.into)) or branch.base
        if ancestry(store, sha) & ancestry(store, into):
            rebased = replace(branch, base=parting(store, sha, into))
            store = store.with_issue(replace(pull, branch=rebased))
    store, happenings = _moved(store, ref, replace(store.commits[sha], author=stamp))
    effect = Effect("commits-pushed", ref.repo, ref.repo, None, sha, store.users[stamp.by].login)
    return Change(store, effect, happenings)


def mark_ready(store: Store, by: By, item: Issue, now: Instant) -> Change:
    """The pull request is no draft any more."""
    if not item.open or not branch_of(item).draft:
        raise invalid("PullRequest", "draft")
    after = replace(item, branch=replace(branch_of(item), draft=False), updated_at=now)
    store, login = store.with_issue(after), store.users[by.user].login
    effect = Effect("marked-ready", item.id, item.at.repo, item.at.number, "", login)
    return Change(store, effect, about_item(store, after, "ready_for_review", by.user))


def write_files(store: Store, by: By, repo: Repository, now: Instant, files: Files) -> Change:
    """One commit on the default branch."""
    before = tip(store, repo.id)
    message = f"Change {', '.join(files)}"
    name = repo.default_branch
    draft = Draft(repo.id, before, name, f"{before}/{name}", files, message)
    store, made = commit(store, Stamp(by.user, now), draft)
    store, happenings = _moved(store, Ref(repo.id, name), made)
    login = store.users[by.user].login
    effect = Effect("commits-pushed", repo.id, repo.id, None, made.sha, login)
    return Change(store, effect, happenings)


def push(store: Store, by: By, item: Issue, now: Instant, files: Files) -> Change:
    """One more commit on the branch of an open pull request."""
    if item.kind is not ItemKind.PULL_REQUEST or not item.open:
        raise invalid("PullRequest", "state")
    branch, repo = branch_of(item), item.at.repo
    name = branch.ref.name
    draft = Draft(repo, branch.head, name, f"{branch.head}/{name}", files, item.title, item.at)
    store, made = commit(store, Stamp(by.user, now), draft)
    store, happenings = _moved(store, branch.ref, made)
    login = store.users[by.user].login
    return Change(store, Effect("commits-pushed", item.id, repo, item.at.number, made.sha, login), happenings)


def rebase(store: Store, by: By, item: Issue, now: Instant, files: Files) -> Change:
    """The branch starts again from the newest commit of its base, with its own changes and ``files``."""
    branch = branch_of(item)
    base = tip_of(store, Ref(item.at.repo, branch.into)) or branch.base
    theirs = {path: store.commits[base].tree.get(path) for path in changes(store, branch.base, base)}
    moved = replace(item, branch=replace(branch, base=base))
    return push(store.with_issue(moved), by, moved, now, {**theirs, **brought(store, item), **files})


def merge_base_into_branch(store: Store, by: By, item: Issue, now: Instant) -> Change:
    """Add a merge of the base to the branch of a pull request. Raises Refusal(422)."""
    repo = item.at.repo
    branch = branch_of(item)
    name = branch.ref.name
    base = tip_of(store, Ref(repo, branch.into)) or branch.base
    if base == branch.base:
        raise Refusal(422, "There are no new commits on the base branch.")
    conflict = Refusal(422, "merge conflict between base and head")
    if conflicts(store, branch):
        raise conflict
    stamp = Stamp(by.user, now)
    message = f"Merge branch '{branch.into}' into {name}"
    if store.git is None:
        draft = Draft(repo, base, name, f"{branch.head}/{base}", brought(store, item), message)
        made = commit(store, stamp, draft)[1]
    else:
        signed = Signature(store.users[by.user].login, now, message)
        if (sha := store.git.merge(repo, base, branch.head, signed, (branch.head, base))) is None:
            raise conflict
        made = Commit(sha, base, repo, name, store.git, message, stamp)
    made = replace(made, parent=branch.head, merges=base, pull=item.at, is_signed=True)
    return receive(replace(store, commits=store.commits.set(made.sha, made)), stamp, branch.ref, made.sha)


def merge_pull(store: Store, by: By, item: Issue, now: Instant, options: MergeOptions) -> Change:
    """The base gets what the pull request changes."""
    if item.kind is not ItemKind.PULL_REQUEST or not item.open:
        raise invalid("PullRequest", "state")
    check_merge_method(store.repositories[item.at.repo], options.method)
    check_needs_no_queue(store, branch_of(item))
    check_mergeable(store, branch_of(item), passes_rules=options.passes_rules)
    if not options.passes_rules:
        check_signatures(store, branch_of(item), options.method)
    # The act of a person in a story merges despite a conflict.
    if options.method == "rebase" and not (conflicts(store, branch_of(item)) or is_rebaseable(store, branch_of(item))):
        raise Refusal(405, "This branch can't be rebased")
    *replayed, made = _make_commits(store, Stamp(by.user, now), item, options)
    store = replace(store, commits=store.commits.update({each.sha: each for each in replayed}))
    messages = _list_merged_messages(store, item, options)
    store, happenings = merged(store, made.author, item, made, messages)
    login = store.users[by.user].login
    effect = Effect("issue-merged", item.id, item.at.repo, item.at.number, "", login)
    return Change(store, effect, happenings)


def _name_squash(store: Store, item: Issue) -> str:
    """Return GitHub's default subject: that of the only commit, or else the title of the pull request."""
    branch = branch_of(item)
    commits = ancestry(store, branch.head) - ancestry(store, branch.base)
    subject = store.commits[branch.head].message.partition("\n")[0]
    return f"{subject if len(commits) == 1 else item.title} (#{item.at.number})"


def _write_message(store: Store, item: Issue, options: MergeOptions) -> str:
    is_squash = options.method == "squash"
    usual = _name_squash(store, item) if is_squash else f"Merge pull request #{item.at.number}"
    usual_message = item.title if options.method == "merge" else ""
    return f"{options.title or usual}\n\n{usual_message if options.message is None else options.message}".strip()


def _make_commits(store: Store, stamp: Stamp, item: Issue, options: MergeOptions) -> list[Commit]:
    """Make the new commits of the base, oldest first; without real git always one. Raises Refusal(405)."""
    repo, branch, message = item.at.repo, branch_of(item), _write_message(store, item, options)
    into, base = branch.into, tip_of(store, Ref(repo, branch.into))
    is_rebase = options.method == "rebase"
    if store.git is None or base is None:
        draft = Draft(repo, base, into, f"{base}/{into}", brought(store, item), message)
        return [replace(commit(store, stamp, draft)[1], is_signed=not is_rebase)]
    messages = {branch.head: message}
    if is_rebase:
        messages = {made.sha: made.message for made in list_new_commits(store, branch) if not made.merges}
    second_parent = branch.head if options.method == "merge" else None
    made, parent = [], base
    for head, words in messages.items():
        signed = Signature(store.users[stamp.by].login, stamp.at, words)
        parents = (parent, second_parent) if second_parent else (parent,)
        sha = store.git.merge(repo, base, head, signed, parents)
        if sha is None:
            raise Refusal(405, "Pull Request has merge conflicts")
        made.append(
            Commit(sha, parent, repo, into, store.git, words, stamp, merges=second_parent, is_signed=not is_rebase)
        )
        parent = sha
    return made


def merged(
    store: Store, stamp: Stamp, item: Issue, made: Commit, messages: Sequence[str] = ()
) -> tuple[Store, tuple[Happening, ...]]:
    """The base goes on to ``made``, which has the files of the pull request."""
    base, now = Ref(item.at.repo, branch_of(item).into), stamp.at
    carriers = () if is_default(store, base) else store.open_from(base)
    made = replace(made, branch=base.name, pull=(*carriers, item)[0].at)
    after = replace(
        item, open=False, closed_at=now, closed_by=stamp.by, merged_at=now, updated_at=now,
        branch=replace(branch_of(item), merged=made.sha),
    )  # fmt: skip
    store = replace(store, commits=store.commits.set(made.sha, made)).with_issue(after)
    happenings = about_item(store, after, "closed", stamp.by)
    store, pushed = _moved(store, base, made)
    store, closed = close_named(store, stamp, after, messages) if is_default(store, base) else (store, ())
    return store, (*happenings, *pushed, *closed)


def brought(store: Store, item: Issue) -> Files:
    """What the pull request changes."""
    branch = branch_of(item)
    touched = changes(store, branch.base, branch.head)
    return {path: store.commits[branch.head].tree.get(path) for path in touched}
