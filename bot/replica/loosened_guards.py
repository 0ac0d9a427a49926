"""Says which guards a change of the policy loosens."""

from collections.abc import Iterator

from bot.basics.record import get_field_values
from bot.basics.vocabulary import CheckLevel, Relation
from bot.record.policy import Levels, Policy, RepositorySelection
from bot.state.repo_settings import DEFAULT_HOLD_LABELS


def describe_loosened_guards(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each thing that the policy ``after`` allows and the policy ``before`` did not.

    Nobody restarts ecos for such a change, and a ``git pull`` may have changed the file.
    """
    yield from _describe_loosened_agent_rules(before, after)
    yield from _describe_loosened_waits(before, after)
    yield from _describe_wider_reach(before, after)
    if any(group not in before.trust for group in after.trust):
        yield "`trust` has a new or changed group: its repositories may now show each other's items"
    if any(group not in before.share_code for group in after.share_code):
        yield "`share_code` has a new or changed group: its repositories may now show each other's code"
    if after.merge and not before.merge:
        yield "merging is on now: ecos merges pull requests when somebody with write access asks"
    if after.delete_branches and not before.delete_branches:
        yield "`delete_branches` is on now: ecos deletes a runner's branch once its pull request is merged"
    for base in after.base_branches:
        if base not in before.base_branches:
            yield f"new work in {base.repo} now starts from `{base.branch}`, and merges into it"
    for base in before.base_branches:
        if all(base.repo.casefold() != other.repo.casefold() for other in after.base_branches):
            yield f"new work in {base.repo} now starts from its default branch, and merges into it"
    if after.test_pull_requests and not before.test_pull_requests:
        yield "`test_pull_requests` is on now: a runner runs the code that people with write access push"
    if after.trust_same_readers and not before.trust_same_readers:
        yield "`trust_same_readers` is on now: private repositories may show each other's items"
    if after.close_issues and not before.close_issues:
        yield "`close_issues` is on now: ecos closes the issues that GitHub misses at a merge"
    if after.propose_updates and not before.propose_updates:
        yield "`propose_updates` is on now: ecos drafts updates without being asked"


def _describe_loosened_agent_rules(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each thing that agents may do under ``after``, and could not do under ``before``."""
    old_rules = before.agent_rules
    new_rules = after.agent_rules
    for rule, old_value in get_field_values(old_rules).items():
        if rule != "publish_done_note" and old_value and not getattr(new_rules, rule):
            yield f"`agent_rules` has no `{rule}` any more: agents are not bound by it now"
    if old_rules.runner_label and not new_rules.runner_label:
        yield "`agent_rules` has `label: false` now: a runner takes every ready issue of a maintainer"
    elif old_rules.runner_label and new_rules.label and new_rules.label != old_rules.runner_label:
        yield "`agent_rules` has another `label` now: a runner takes the issues that have it"
    if old_rules.max_releases and (new_rules.max_releases or 0) > old_rules.max_releases:
        yield "`agent_rules` has a higher `max_releases` now: agents may give an issue back more often"
    if new_rules.publish_done_note and not old_rules.publish_done_note:
        yield "`agent_rules` has `publish_done_note` now: agents' notes are also posted in public repositories"
    if any(agent not in before.agents for agent in after.agents):
        yield "`agents` has a new or changed agent: it may take work in its repositories"
    if new_rules.obey_roster and after.profiles != before.profiles:
        yield "skills or capacities have changed: they decide what may be claimed"


def _describe_loosened_waits(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each thing that made work or a merge wait under ``before``, and does not under ``after``."""
    names = {str(repo).casefold() for policy in (before, after) for repo, _ in policy.checks.named}
    if any(_is_gate(before.checks, name) and not _is_gate(after.checks, name) for name in (None, *names)):
        yield "`checks` has lost a `gate`: an open dependency does not fail the check there now"
    old_labels, new_labels = (
        DEFAULT_HOLD_LABELS if policy.hold_labels is None else policy.hold_labels for policy in (before, after)
    )
    if any(label not in new_labels for label in old_labels):
        yield "`hold_labels` has lost a label: issues that have it may be ready now"
    if any(phrase not in after.words for phrase in before.words if phrase.relation is Relation.DEPENDS_ON):
        yield "`relation_words` has lost words for a dependency: they make nothing wait now"


def _is_gate(levels: Levels, name: str | None) -> bool:
    """Return whether the check is a gate in the repository ``name``, or for None in those that are not named."""
    level = next((level for repo, level in levels.named if str(repo).casefold() == name), levels.default)
    return level is CheckLevel.GATE


def _describe_wider_reach(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each key by which ecos reads or writes in more places under ``after``."""
    if any(owner not in before.owners for owner in after.owners):
        yield "`owners` has a new account: ecos serves its repositories now"
    if any(owner not in before.adopted for owner in after.adopted):
        yield "`adopted` has a new account: ecos writes there without being asked now"
    if before.selection and _may_select_more(before.selection, after.selection):
        yield "`select` is wider now: ecos may serve more repositories"


def _may_select_more(before: RepositorySelection, after: RepositorySelection | None) -> bool:
    """Return whether ``after`` may select a repository that ``before`` does not."""
    if after is None:
        return True
    has_new_choice = not ({*after.names} <= {*before.names} and {*after.topics} <= {*before.topics})
    takes_all = not (after.names or after.topics)
    return (
        (bool(before.names or before.topics) and (has_new_choice or takes_all))
        or any(pattern not in after.exclude for pattern in before.exclude)
        or (after.forks and not before.forks)
        or (after.archived and not before.archived)
    )
