"""Defines what GitHub says about merges into a branch, and finds the methods that this leaves.

https://docs.github.com/rest/repos/rules, https://docs.github.com/rest/branches/branch-protection
"""

from collections.abc import Iterable, Sequence

from bot.github.objects import GitHubAccount, GitHubShape
from bot.record.policy import MergeMethod


class _CallerRights(GitHubShape):
    push: bool = True


class MergeSettings(GitHubShape):
    """The settings of a repository that concern merges."""

    default_branch: str = ""
    allow_merge_commit: bool = True
    allow_squash_merge: bool = True
    allow_rebase_merge: bool = True
    permissions: _CallerRights | None = None
    """The role of the token's owner. For an App, GitHub denies each right here."""

    @property
    def is_read_only(self) -> bool:
        return self.permissions is not None and not self.permissions.push


class _RequiredCheck(GitHubShape):
    context: str


class RequiredContexts(GitHubShape):
    """The checks that a branch protection rule requires."""

    contexts: tuple[str, ...] = ()
    enforcement_level: str = ""


class PullRequirements(GitHubShape):
    """What a rule asks of a pull request."""

    required_approving_review_count: int = 0
    require_last_push_approval: bool = False
    dismiss_stale_reviews_on_push: bool = False
    dismiss_stale_reviews: bool = False
    """The same in a branch protection rule."""
    required_status_checks: tuple[_RequiredCheck, ...] = ()
    allowed_merge_methods: tuple[str, ...] | None = None

    @property
    def needs_approval(self) -> bool:
        return self.required_approving_review_count > 0 or self.require_last_push_approval

    @property
    def is_voided_by_push(self) -> bool:
        """Whether an approval counts only until the next push."""
        return self.require_last_push_approval or self.dismiss_stale_reviews_on_push or self.dismiss_stale_reviews


class BranchRule(GitHubShape):
    """One rule of a ruleset."""

    type: str = ""
    parameters: PullRequirements | None = None

    @property
    def awaits_check(self) -> bool:
        """Whether the rule can be met only by something that runs for the pull request."""
        return self.type in ("required_status_checks", "required_deployments", "workflows", "code_scanning")


class _PushRestrictions(GitHubShape):
    users: tuple[GitHubAccount, ...] = ()


class _ProtectionSwitch(GitHubShape):
    enabled: bool = False


class BranchProtection(GitHubShape):
    """A branch protection rule, which is older than rulesets. Only administrators can read it."""

    restrictions: _PushRestrictions | None = None
    required_pull_request_reviews: PullRequirements | None = None
    required_linear_history: _ProtectionSwitch | None = None
    required_signatures: _ProtectionSwitch | None = None
    lock_branch: _ProtectionSwitch | None = None

    def list_rules(self) -> list[BranchRule]:
        """List what this protection requires, in the form that rulesets have."""
        switches = {
            "required_linear_history": self.required_linear_history,
            "required_signatures": self.required_signatures,
            "lock_branch": self.lock_branch,
        }
        rules = [BranchRule(type=name) for name, switch in switches.items() if switch and switch.enabled]
        if reviews := self.required_pull_request_reviews:
            rules.append(BranchRule(type="pull_request", parameters=reviews))
        return rules


def requires_signatures(rules: Iterable[BranchRule]) -> bool:
    return any(rule.type == "required_signatures" for rule in rules)


def list_merge_methods(settings: MergeSettings, rules: Sequence[BranchRule]) -> list[MergeMethod]:
    """List the methods that the repository and all ``rules`` allow, the one that ecos prefers first."""
    switches = {
        MergeMethod.MERGE: settings.allow_merge_commit,
        MergeMethod.SQUASH: settings.allow_squash_merge,
        MergeMethod.REBASE: settings.allow_rebase_merge,
    }
    allowed = {method for method, is_on in switches.items() if is_on}
    if requires_signatures(rules):  # GitHub signs its merge commits and squashes, but no rebased commit.
        allowed.discard(MergeMethod.REBASE)
    for rule in rules:
        if rule.type == "required_linear_history":
            allowed.discard(MergeMethod.MERGE)
        if rule.parameters and rule.parameters.allowed_merge_methods:
            allowed.intersection_update(rule.parameters.allowed_merge_methods)
    return [method for method in switches if method in allowed]
