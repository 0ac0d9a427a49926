"""Asks the gate of a pull request what keeps it from merging once some others are merged. Pure."""

from collections.abc import Collection
from dataclasses import replace

from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import Findings, findings
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import closed_by, closers
from bot.vocabulary import IssueId


def list_finished(merged: Collection[IssueId], audience: Audience) -> set[IssueId]:
    """List what is done once the pull requests ``merged`` are: those for the default branch, and their issues.

    GitHub closes the issues a moment after the merge, and ecos may learn of both much later.
    """
    state = audience.state
    branches = BRANCHES.of(state)
    pulls = {pull for pull in merged if pull not in branches or not branches[pull].base}
    issues = {issue for pull in pulls for issue in closed_by(pull, state)}
    return pulls | {
        issue for issue in issues if pulls.issuperset(filter(audience.open, closers(issue, state)))
    }


def ask_gate(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> Findings:
    """Return the findings of the gate of ``pull``, as if ``merged`` were merged."""
    home = replace(audience, where=audience.state.repositories[pull.repo].snapshot)
    return findings(pull, home, list_finished(merged, audience))


def list_obstacles(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """List what ``pull`` still waits for after ``merged``: its open dependencies, and texts that name nothing."""
    found = ask_gate(pull, merged, audience)
    open_items = [dependency.item for dependency in found.open]
    return open_items + [note.origin.item for note in found.misread]
