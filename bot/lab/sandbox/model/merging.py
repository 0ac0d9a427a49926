"""Which checks a repository requires before a merge, and which of them a commit has not passed."""

from copy import replace
from dataclasses import dataclass
from typing import Literal

from bot.basics.vocabulary import Instant, RepoId, Visibility
from bot.lab.sandbox.model.check_records import CheckRun, Required
from bot.lab.sandbox.model.commits import ancestry, changes, sort_oldest_first, tip_of
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.records import Branch, Commit, Issue, Ref, Repository
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store

PASSED = ("success", "neutral", "skipped")
MERGEABILITY_DELAY = 500
"""Milliseconds that GitHub takes to find out whether a pull request can be merged."""
MAX_REBASED_COMMITS = 100
Why = Literal["expected", "in progress", "failing"]
_WHY: dict[str, Why | None] = {"success": None, "pending": "in progress", "failure": "failing", "error": "failing"}


@dataclass(frozen=True, slots=True)
class Missing:
    """A required check that does not allow to merge."""

    check: str
    why: Why


def has_rules(store: Store, repo: RepoId) -> bool:
    """On the free plan only public repositories have. Rules from the time when one was public have no effect."""
    found = store.repositories[repo]
    return found.visibility is Visibility.PUBLIC or not store.users[found.owner].free


def check_plan(store: Store, repo: RepoId) -> None:
    """Raises Refusal(403) in GitHub's words."""
    if not has_rules(store, repo):
        raise Refusal(403, "Upgrade to GitHub Pro or make this repository public to enable this feature.")


def required_in(store: Store, repo: RepoId) -> tuple[Required, ...]:
    return store.required.get(repo, ()) if has_rules(store, repo) else ()


def missing(store: Store, repo: RepoId, sha: str) -> tuple[Missing, ...]:
    """If a check run and a status have the same name, both must pass. A rule that names an App takes no status."""
    runs, statuses = store.checks_of(sha), store.statuses_of(sha)
    found = []
    for rule in required_in(store, repo):
        own = [run for run in runs if run.name == rule.check and rule.app in (None, run.app)]
        reasons = [_why(run) for run in own[-1:]] + [
            _WHY[status.state] for status in statuses if status.is_of(rule.check) and not rule.app
        ]
        why: Why | None = next(filter(None, reasons), None) if reasons else "expected"
        if why is not None:
            found.append(Missing(rule.check, why))
    return tuple(found)


def _why(run: CheckRun) -> Why | None:
    if run.status != "completed":
        return "in progress"
    return None if run.conclusion in PASSED else "failing"


def missing_on(store: Store, branch: Branch) -> tuple[Missing, ...]:
    """Only the default branch requires checks."""
    repo = branch.ref.repo
    return missing(store, repo, branch.head) if branch.into == store.default_branch(repo) else ()


def conflicts(store: Store, branch: Branch) -> bool:
    """Whether the branch and its base have changed one file in different ways. With real git: the same lines."""
    tip = tip_of(store, Ref(branch.ref.repo, branch.into)) or branch.base
    both = changes(store, branch.base, branch.head).keys() & changes(store, branch.base, tip)
    if both and store.git is not None:
        return store.git.conflicts(branch.ref.repo, tip, branch.head)
    return bool(both and both & changes(store, tip, branch.head).keys())


def list_new_commits(store: Store, branch: Branch) -> list[Commit]:
    """List the commits of the branch that its base lacks, oldest first."""
    tip = tip_of(store, Ref(branch.ref.repo, branch.into)) or branch.base
    lacking = ancestry(store, branch.head) - ancestry(store, tip)
    return [store.commits[sha] for sha in sort_oldest_first(store, lacking) if sha in store.commits]


def is_rebaseable(store: Store, branch: Branch) -> bool:
    """Whether each commit applies to the base, and the result is that of a merge. A rebase leaves merges out."""
    commits = list_new_commits(store, branch)
    if len(commits) > MAX_REBASED_COMMITS or all(made.merges for made in commits):
        return False
    if any(_is_merge_with_edits(store, made) for made in commits):
        return False
    has_merge = any(made.merges for made in commits)
    # The commits before a merge of the base began at an older commit of it.
    start = (commits[0].parent if has_merge else None) or branch.base
    steps = (replace(branch, head=made.sha, base=start) for made in commits[:-1])
    return not any(conflicts(store, step) for step in (branch, *steps))


def _is_merge_with_edits(store: Store, made: Commit) -> bool:
    if not (store.git and made.parent and made.merges):
        return False
    signed = Signature(store.users[made.author.by].login, made.author.at, made.message)
    clean = store.git.merge(made.repo, made.parent, made.merges, signed, ())
    return clean is None or store.git.read_tree(made.repo, clean) != made.tree


def _needs_signatures(store: Store, branch: Branch) -> bool:
    repo = store.repositories[branch.ref.repo]
    return repo.needs_signatures and has_rules(store, repo.id) and branch.into == repo.default_branch


def lacks_signatures(store: Store, branch: Branch) -> bool:
    """Whether a rule refuses a commit of the branch. That blocks even a squash, which GitHub would sign."""
    return _needs_signatures(store, branch) and not all(made.is_signed for made in list_new_commits(store, branch))


def check_signatures(store: Store, branch: Branch, method: str) -> None:
    """Raise Refusal(405) in GitHub's words if the merge would bring the base an unsigned commit."""
    if method == "rebase" and _needs_signatures(store, branch):
        raise Refusal(
            405, "Base branch requires signed commits. Rebase merges cannot be automatically signed by GitHub"
        )
    if lacks_signatures(store, branch):
        raise Refusal(405, "Repository rule violations found\n\nCommits must have verified signatures.")


def is_behind(store: Store, branch: Branch) -> bool:
    """Whether a rule wants the branch to have the newest commit of its base, and it does not."""
    repo = store.repositories[branch.ref.repo]
    is_bound = repo.is_strict and has_rules(store, repo.id) and branch.into == repo.default_branch
    return is_bound and tip_of(store, Ref(repo.id, branch.into)) not in (None, branch.base)


def is_unstable(store: Store, branch: Branch) -> bool:
    """Whether the newest run of a check, or the newest status of a context, has not passed."""
    runs = {run.name: _why(run) for run in store.checks_of(branch.head)}
    statuses = [_WHY[status.state] for status in store.statuses_of(branch.head)]
    return any(runs.values()) or any(statuses)


def has_just_moved(store: Store, sha: str | None, now: Instant) -> bool:
    """Whether this head or base is so new that GitHub has not tried the merge with it yet."""
    commit = store.commits.get(sha or "")
    return commit is not None and 0 <= now - commit.author.at < MERGEABILITY_DELAY


def check_merge_method(repo: Repository, method: str) -> None:
    """Raise Refusal(405) unless ``repo`` allows ``method``."""
    if method not in repo.merge_methods:
        raise Refusal(405, f"The method {method} is not allowed on this repository.")


def lacks_approvals(store: Store, pull: Issue) -> bool:
    """Tell whether a ruleset asks for more approvals than ``pull`` has."""
    repo = store.repositories[pull.at.repo]
    if not (pull.branch and pull.branch.into == repo.default_branch and has_rules(store, repo.id)):
        return False
    approvers = {review.author for review in store.comments_on(pull.at) if review.verdict == "approved"}
    return len(approvers) < repo.required_approvals


def is_blocked(store: Store, pull: Issue, branch: Branch) -> bool:
    """Whether a rule is unmet. One that restricts updates always is, although some may bypass it."""
    repo = store.repositories[pull.at.repo]
    is_restricted = repo.updaters is not None and branch.into == repo.default_branch
    lacks_checks = bool(missing_on(store, branch))
    return is_restricted or lacks_checks or lacks_approvals(store, pull) or lacks_signatures(store, branch)


def check_pull_rule(store: Store, pull: Issue, method: str) -> None:
    """Raise Refusal(405) if a ruleset forbids ``method``, or asks for approvals that ``pull`` lacks."""
    repo = store.repositories[pull.at.repo]
    if not (pull.branch and pull.branch.into == repo.default_branch and has_rules(store, repo.id)):
        return
    if method not in repo.rule_merge_methods or lacks_approvals(store, pull):
        raise Refusal(405, "Repository rule violations found")


def check_needs_no_queue(store: Store, branch: Branch) -> None:
    """Raise Refusal(405) if only the merge queue may merge ``branch``."""
    repo = store.repositories[branch.ref.repo]
    if repo.needs_merge_queue and has_rules(store, repo.id) and branch.into == repo.default_branch:
        raise Refusal(405, "Repository rule violations found\n\nChanges must be made through the merge queue")


def check_mergeable(store: Store, branch: Branch, *, passes_rules: bool = False) -> None:
    """Raises Refusal(405) in GitHub's words."""
    if branch.draft:
        raise Refusal(405, "Pull Request is still a draft")
    if passes_rules:
        return
    if is_behind(store, branch):
        raise Refusal(405, "Head branch is out of date")
    lacking = missing_on(store, branch)
    if lacking:
        rules = "\n\n".join(f'Required status check "{one.check}" is {one.why}.' for one in lacking)
        raise Refusal(405, f"Repository rule violations found\n\n{rules}")
