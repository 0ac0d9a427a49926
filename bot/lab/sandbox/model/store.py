"""All records of the world in one frozen value, so that an older one can be kept for stale reads.

The store only keeps and finds records: it checks no rights and sends nothing.
"""

from collections.abc import Iterator

from msgspec import field

from bot.basics.persistent_map import Map
from bot.basics.record import Record, replace
from bot.basics.vocabulary import CommentId, DeliveryId, InstallationId, IssueId, Permission, RepoId, RepoName, UserId
from bot.lab.sandbox.model.check_records import CheckRun, CommitStatus, Queued, Required, WorkflowRun
from bot.lab.sandbox.model.git import Git
from bot.lab.sandbox.model.history import History
from bot.lab.sandbox.model.records import (
    GITHUB,
    App,
    Authorization,
    Comment,
    Commit,
    Delivery,
    Installation,
    Issue,
    Label,
    Links,
    Reaction,
    Ref,
    Repository,
    Target,
    Token,
    User,
)
from bot.lab.sandbox.model.relations import Relations
from bot.record.comment import CommentKind, split_comment_id

FIRST_ID = 1_000_001


class Store(Record):
    """``names`` also has the old names of renamed repositories; ``places``: issues by database id.

    ``tips``: the newest commit of each branch that has one; ``proposed``: the pull requests from each branch;
    ``checked``: the check runs of each commit, and ``statuses`` its statuses, oldest first.
    ``logs``: the log of each job that ran.

    ``registered``: Apps that were made from a manifest and have no key yet, by their code.
    ``moved``: the new place of a transferred issue, or None for a deleted one. ``comments`` and ``threads`` have
    reviews and review comments too.
    """

    app: App
    links: Links = GITHUB
    registered: Map[str, App] = Map()
    users: Map[UserId, User] = Map()
    logins: Map[str, UserId] = Map()
    repositories: Map[RepoId, Repository] = Map()
    names: Map[RepoName, RepoId] = Map()
    commits: Map[str, Commit] = Map()
    tips: Map[Ref, str] = Map()
    proposed: Map[Ref, tuple[IssueId, ...]] = Map()
    checks: Map[int, CheckRun] = Map()
    checked: Map[str, tuple[int, ...]] = Map()
    statuses: Map[str, tuple[CommitStatus, ...]] = Map()
    required: Map[RepoId, tuple[Required, ...]] = Map()
    workflows: Map[int, WorkflowRun] = Map()
    disabled_workflows: frozenset[tuple[RepoId, str]] = frozenset()
    """The path of each workflow that is disabled. An empty one stands for all of GitHub Actions."""
    logs: Map[int, str] = Map()
    queues: Map[RepoId, tuple[Queued, ...]] = Map()
    roles: Map[tuple[RepoId, UserId], Permission] = Map()
    issues: Map[IssueId, Issue] = Map()
    places: Map[int, IssueId] = Map()
    moved: Map[IssueId, IssueId | None] = Map()
    relations: Relations = field(default_factory=Relations)
    comments: Map[CommentId, Comment] = Map()
    threads: Map[IssueId, tuple[CommentId, ...]] = Map()
    reactions: Map[int, Reaction] = Map()
    reacted: Map[Target, tuple[int, ...]] = Map()
    labels: Map[int, Label] = Map()
    installations: Map[InstallationId, Installation] = Map()
    tokens: Map[str, Token] = Map()
    authorized: Map[str, Authorization] = Map()
    user_tokens: Map[str, UserId] = Map()
    token_scopes: tuple[str, ...] = ("repo", "workflow")
    """The scopes of people's classic and OAuth tokens. Only ``workflow`` is enforced."""
    deliveries: Map[DeliveryId, Delivery] = Map()
    open_items: Map[RepoId, int] = Map()
    last_numbers: Map[RepoId, int] = field(default_factory=Map)
    history: History = field(default_factory=History)
    git: Git | None = None
    last_review: int = 0
    next_id: int = FIRST_ID

    def fresh(self) -> tuple[Store, int]:
        """An unused database id, and the store in which it is used."""
        return replace(self, next_id=self.next_id + 1), self.next_id

    def fresh_review(self) -> tuple[Store, int]:
        """An unused number for a review or a review comment.

        GitHub counts them apart from comments, so numbers may be equal. Here they are equal as often as possible.
        """
        number = max(self.last_review + 1, *self.comments, 1)
        return replace(self, last_review=number), number

    def user_named(self, login: str) -> User | None:
        found = self.logins.get(login.casefold())
        return None if found is None else self.users[found]

    def repository_named(self, name: RepoName) -> Repository | None:
        """By current or former name, in any case."""
        found = self.names.get(name.casefold())
        return None if found is None else self.repositories.get(found)

    def full_name(self, repo: Repository) -> RepoName:
        return RepoName(self.users[repo.owner].login, repo.name)

    def with_user(self, user: User) -> Store:
        logins = self.logins.set(user.login.casefold(), user.id)
        return replace(self, users=self.users.set(user.id, user), logins=logins)

    def with_repository(self, repo: Repository) -> Store:
        names = self.names.set(self.full_name(repo).casefold(), repo.id)
        return replace(self, repositories=self.repositories.set(repo.id, repo), names=names)

    def with_issue(self, issue: Issue) -> Store:
        repo, before = issue.at.repo, self.issues.get(issue.at)
        last = max(self.last_numbers.get(repo, 0), issue.at.number)
        grown = issue.open - (before is not None and before.open)
        return replace(
            self,
            issues=self.issues.set(issue.at, issue),
            places=self.places.set(issue.id, issue.at),
            last_numbers=self.last_numbers.set(repo, last),
            open_items=self.open_items.set(repo, self.open_items.get(repo, 0) + grown),
        )

    def without_issue(self, issue: Issue, to: IssueId | None) -> Store:
        """The number stays used: ``moved`` says where the issue went, or that it is deleted."""
        repo = issue.at.repo
        return replace(
            self,
            issues=self.issues.delete(issue.at),
            places=self.places.delete(issue.id),
            moved=self.moved.set(issue.at, to),
            open_items=self.open_items.set(repo, self.open_items[repo] - issue.open),
        )

    def with_comment(self, comment: Comment) -> Store:
        thread = self.threads.get(comment.on, ())
        if comment.id not in thread:
            thread = (*thread, comment.id)
        return replace(
            self, comments=self.comments.set(comment.id, comment), threads=self.threads.set(comment.on, thread)
        )

    def without_comment(self, comment: Comment) -> Store:
        thread = tuple(kept for kept in self.threads[comment.on] if kept != comment.id)
        return replace(self, comments=self.comments.delete(comment.id), threads=self.threads.set(comment.on, thread))

    def with_check(self, run: CheckRun) -> Store:
        of_commit = self.checked.get(run.head_sha, ())
        if run.id not in of_commit:
            of_commit = (*of_commit, run.id)
        return replace(self, checks=self.checks.set(run.id, run), checked=self.checked.set(run.head_sha, of_commit))

    def checks_of(self, sha: str) -> tuple[CheckRun, ...]:
        """The newest run of each check of a commit, by the App that owns it and its name."""
        runs = (self.checks[one] for one in self.checked.get(sha, ()))
        return tuple({(run.app, run.name): run for run in runs}.values())

    def newest_job(self, run: WorkflowRun) -> CheckRun:
        """Return the job of the run's newest attempt, which has the status and the conclusion of the run."""
        return self.checks[run.jobs[-1]]

    def waiting_runs(self) -> list[WorkflowRun]:
        """List the workflow runs that wait to be run again, oldest first."""
        runs = sorted(self.workflows.values(), key=lambda run: run.id)
        return [run for run in runs if self.newest_job(run).status == "queued"]

    def statuses_of(self, sha: str) -> tuple[CommitStatus, ...]:
        """The newest status of each context."""
        statuses = self.statuses.get(sha, ())
        return tuple({status.context.casefold(): status for status in statuses}.values())

    def with_reaction(self, reaction: Reaction) -> Store:
        kept = (*self.reacted.get(reaction.on, ()), reaction.id)
        return replace(
            self, reactions=self.reactions.set(reaction.id, reaction), reacted=self.reacted.set(reaction.on, kept)
        )

    def without_reaction(self, reaction: Reaction) -> Store:
        kept = tuple(other for other in self.reacted[reaction.on] if other != reaction.id)
        return replace(self, reactions=self.reactions.delete(reaction.id), reacted=self.reacted.set(reaction.on, kept))

    def issue_with_id(self, number: int) -> Issue | None:
        """By database id, which is unique on this GitHub."""
        at = self.places.get(number)
        return None if at is None else self.issues[at]

    def issues_in(self, repo: RepoId) -> Iterator[Issue]:
        return (issue for at, issue in self.issues.items() if at.repo == repo)

    def default_branch(self, repo: RepoId) -> str:
        return self.repositories[repo].default_branch

    def open_from(self, ref: Ref) -> tuple[Issue, ...]:
        """The open pull requests that have this branch as their head."""
        pulls = (self.issues.get(at) for at in self.proposed.get(ref, ()))
        return tuple(one for one in pulls if one is not None and one.open)

    def comments_on(self, issue: IssueId) -> tuple[Comment, ...]:
        return tuple(self.comments[one] for one in self.threads.get(issue, ()))

    def conversation(self, issue: IssueId) -> tuple[CommentId, ...]:
        """The comments that GitHub lists for an issue: no reviews."""
        thread = self.threads.get(issue, ())
        return tuple(one for one in thread if split_comment_id(one)[0] is CommentKind.COMMENT)

    def pinned_on(self, issue: IssueId) -> Comment | None:
        return next((one for one in self.comments_on(issue) if one.pin is not None), None)

    def reactions_on(self, target: Target) -> tuple[Reaction, ...]:
        return tuple(self.reactions[one] for one in self.reacted.get(target, ()))

    def labels_in(self, repo: RepoId) -> tuple[Label, ...]:
        found = (label for label in self.labels.values() if label.repo == repo)
        return tuple(sorted(found, key=lambda label: label.id))

    def label_named(self, repo: RepoId, name: str) -> Label | None:
        wanted = name.casefold()
        return next((x for x in self.labels_in(repo) if x.name.casefold() == wanted), None)

    def installation_for(self, repo: Repository) -> Installation | None:
        """The installation that covers this repository, if there is one."""
        for one in self.installations.values():
            chosen = one.repositories is None or repo.id in one.repositories
            if one.account == repo.owner and chosen:
                return one
        return None

    def covered(self, installation: Installation) -> tuple[Repository, ...]:
        """Every repository that an installation covers, by id."""
        found = (
            repo
            for repo in self.repositories.values()
            if repo.owner == installation.account
            and (installation.repositories is None or repo.id in installation.repositories)
        )
        return tuple(sorted(found, key=lambda repo: repo.id))
