"""Reads what the rules of its base ask of a pull request, apart from checks. Its coroutines raise Outage.

``mergeable_state`` is not enough: it names no rule, and says only "behind" or "draft" if that is so too.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.remote.branch_rules import MergeSettings, list_merge_methods, requires_signatures
from bot.features.pulls.merging.remote.merge_method import MethodOptions, fetch_method_options
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github.changes import ListEndpoint, Review
from bot.github.objects import GitHubShape
from bot.record.policy import MergeMethod
from bot.state.model import State


class BaseDemands(Record):
    """How a pull request stands with the rules of its base. The defaults stop nothing."""

    methods: MethodOptions = MethodOptions()
    unsigned_commits: tuple[str, ...] = ()
    """Its commits without a verified signature, if a rule requires one."""
    is_archived: bool = False
    is_locked: bool = False
    """Whether only those who bypass a rule may change the base."""
    lacks_approvals: bool = False
    push_voids_approvals: bool = False
    """Whether it needs an approval, and a new one after each push."""


class _Verification(GitHubShape):
    verified: bool


class _CommitDetails(GitHubShape):
    verification: _Verification | None = None


class VerifiedCommit(GitHubShape):
    """A commit of a pull request, with what GitHub says of its signature."""

    sha: str
    commit: _CommitDetails

    @property
    def is_unsigned(self) -> bool:
        return self.commit.verification is not None and not self.commit.verification.verified


async def fetch_base_demands(
    pull: IssueId, shown: MergeablePull, remote: RemoteRepository, state: State
) -> BaseDemands:
    rules = await remote.fetch_rules_if_protected(shown.base_name)
    # Reading the repository's methods uses up the rate limit, and it always has one that takes a rebaseable branch.
    is_any_method_fine = shown.rebaseable and list_merge_methods(MergeSettings(), rules) == [*MergeMethod]
    review_rules = [rule.parameters for rule in rules if rule.parameters and rule.parameters.needs_approval]
    needed_approvals = max((rule.required_approving_review_count for rule in review_rules), default=0)
    return BaseDemands(
        methods=MethodOptions() if is_any_method_fine else await fetch_method_options(pull, shown, remote, state),
        unsigned_commits=await _fetch_unsigned_commits(pull, remote) if requires_signatures(rules) else (),
        is_archived=state.repositories[pull.repo].snapshot.archived,
        is_locked=any(rule.type in ("lock_branch", "update") for rule in rules),
        lacks_approvals=needed_approvals > 0 and await _has_fewer_approvals(pull, needed_approvals, remote),
        push_voids_approvals=any(rule.is_voided_by_push for rule in review_rules),
    )


async def _fetch_unsigned_commits(pull: IssueId, remote: RemoteRepository) -> tuple[str, ...]:
    commits = await remote.fetch_list(ListEndpoint("commits", f"pulls/{pull.number}/commits", VerifiedCommit))
    return tuple(commit.sha for commit in commits or () if commit.is_unsigned)


async def _has_fewer_approvals(pull: IssueId, needed: int, remote: RemoteRepository) -> bool:
    """Return whether too few people have approved, even if GitHub should count each of them."""
    reviews = await remote.fetch_list(ListEndpoint("reviews", f"pulls/{pull.number}/reviews", Review))
    if reviews is None:
        return False
    approvers = {review.user.id if review.user else None for review in reviews if review.state.upper() == "APPROVED"}
    return len(approvers) < needed
