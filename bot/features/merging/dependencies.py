"""Asks the gate of a pull request what keeps it from merging once some others are merged. Pure."""

from collections.abc import Collection
from dataclasses import replace

from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import DependencyFindings, collect_dependency_findings
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.claims import list_issues_closed_by as closed_by
from bot.state.feature_tables.joint_runs import list_pull_members
from bot.state.model import State
from bot.vocabulary import IssueId


def list_issues(pull: IssueId, state: State) -> set[IssueId]:
    """List the issues that ``pull`` closes. One may have joined it before its description says so."""
    return {*closed_by(pull, state), *list_pull_members(pull, state)}


def list_finished(merged: Collection[IssueId], audience: Audience) -> set[IssueId]:
    """List what is done once ``merged`` are on their default branches: these pull requests, and their issues.

    GitHub closes the issues a moment after the merge, and ecos may learn of both much later.
    """
    state = audience.state
    finished = set(merged)
    for issue in {issue for pull in merged for issue in list_issues(pull, state)}:
        if all(
            closer in merged or not audience.is_open(closer)
            for closer in find_closing_items(issue, state)
        ):
            finished.add(issue)
    return finished


def ask_gate(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> DependencyFindings:
    """Return the findings of the gate of ``pull``, as if ``merged`` were merged."""
    home = replace(audience, where=audience.state.repositories[pull.repo].snapshot)
    return collect_dependency_findings(pull, home, list_finished(merged, audience))


def list_visible_needs(
    pull: IssueId, merged: Collection[IssueId], audience: Audience
) -> list[IssueId]:
    """List the dependencies that ``audience`` sees open after ``merged``, also those hidden from the gate."""
    found = collect_dependency_findings(pull, audience, list_finished(merged, audience))
    return [dependency.item for dependency in found.open]


def list_obstacles(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """List what ``pull`` still waits for after ``merged``: its open dependencies, and texts that name nothing."""
    found = ask_gate(pull, merged, audience)
    open_items = [dependency.item for dependency in found.open]
    return open_items + [note.origin.item for note in found.misread]
