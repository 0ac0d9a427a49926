"""Judges by GitHub's branches and pull requests which branches ecos has moved, deleted and left."""

from dataclasses import dataclass, field

from bot.lab.sandbox.model.records import Ref
from tests.runner.mornings.habits import Habits
from tests.runner.mornings.hosting import DEFAULT_BRANCH, Hosting


@dataclass
class BranchOracle:
    hosting: Hosting
    habits: Habits
    default_tips: dict[str, str] = field(default_factory=dict)
    """The commit of each default branch that is not its repository's base."""
    of_people: set[tuple[str, str]] = field(default_factory=set)
    """The repository and the name of each branch that a person has made."""
    rewritten: set[Ref] = field(default_factory=set)
    """The branches of runners whose commits a person has replaced. They may stay or go."""

    def list_moved_default_branches(self):
        return [
            f"The default branch of {repository} has moved, although it has another base."
            for repository, tip in self.default_tips.items()
            if self.hosting.get_tip(repository, DEFAULT_BRANCH) != tip
        ]

    def list_wrong_deletions(self, before):
        """Say which branches of the earlier store ``before`` are gone, and should not be."""
        gone = (ref for ref in before.tips if ref not in self.hosting.store.tips)
        reasons = {ref: self._find_reason_to_keep(ref, before) for ref in gone}
        return [f"{ref.name} was deleted, although {reason}." for ref, reason in reasons.items() if reason]

    def list_left_branches(self):
        store = self.hosting.store
        return [
            ref.name for ref in store.tips if ref not in self.rewritten and not self._find_reason_to_keep(ref, store)
        ]

    def _find_reason_to_keep(self, ref, store):
        pulls = [item for item in store.issues_in(ref.repo) if item.branch]
        if not self.habits.deletes_branches:
            return "the policy deletes no branches"
        if (store.repositories[ref.repo].name, ref.name) in self.of_people:
            return "a person has made it"
        if not any(pull.merged_at and (pull.branch.ref, pull.branch.head) == (ref, store.tips[ref]) for pull in pulls):
            return "its last commit is not merged"
        if any(pull.open and ref.name in (pull.branch.into, pull.branch.ref.name) for pull in pulls):
            return "an open pull request uses it"
        return None
