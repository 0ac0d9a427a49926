"""Decides what the rules of its base, apart from checks, mean for the merge of a pull request. Pure."""

from bot.features.pulls.merging.guards.pull_facts import PullFacts
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB, Halt
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage

MAX_NAMED_COMMITS = 5
_STATES_THAT_MAY_BREAK_RULES = ("blocked", "behind", "draft")
"""In any other state, GitHub has no objection, or has yet to look."""


def find_rule_stop(facts: PullFacts) -> Halt | None:
    """Stop a pull request that GitHub would refuse with each method."""
    demands = facts.demands
    shown = facts.shown
    if demands.is_archived:
        return _stop_for(MergeCause.ARCHIVED)
    if not demands.methods.allowed:
        return _stop_for(MergeCause.NO_METHOD)
    # A conflict also makes ``rebaseable`` false.
    if shown.mergeable and demands.methods.choose(can_rebase=shown.rebaseable is not False) is None:
        return _stop_for(MergeCause.NOT_REBASEABLE)
    if demands.unsigned_commits and shown.mergeable_state in _STATES_THAT_MAY_BREAK_RULES:
        names = tuple(commit[:7] for commit in demands.unsigned_commits[:MAX_NAMED_COMMITS])
        return Halt(MergeStage.PROTECTED, MergeNote(MergeCause.UNSIGNED_COMMITS, names))
    return None


def find_rule_halt(facts: PullFacts) -> Halt | None:
    """Stop as ``find_rule_stop`` does, or wait until GitHub has said whether it can rebase."""
    is_undecided = facts.demands.methods.is_undecided(facts.shown.rebaseable)
    return find_rule_stop(facts) or (WAIT_FOR_GITHUB if is_undecided else None)


def find_rule_stop_in_advance(facts: PullFacts) -> Halt | None:
    """Stop a pull request that a rule will keep out once its dependencies are merged."""
    demands = facts.demands
    may_break_rule = facts.shown.mergeable_state in _STATES_THAT_MAY_BREAK_RULES
    if may_break_rule and (demands.lacks_approvals or demands.is_locked):
        return Halt(MergeStage.PROTECTED)
    if demands.push_voids_approvals and facts.requested.pins:
        return _stop_for(MergeCause.PIN_VOIDS_APPROVAL)
    # GitHub takes some changes of workflows without that right. So a merge that awaits no other is simply tried.
    if facts.lacks_workflow_right:
        return Halt(MergeStage.FORBIDDEN, MergeNote(MergeCause.NO_WORKFLOW_RIGHT))
    return None


def _stop_for(cause: MergeCause) -> Halt:
    return Halt(MergeStage.PROTECTED, MergeNote(cause))
