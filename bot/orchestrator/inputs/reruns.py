"""Tells whether ecos or a person must start failed CI again. Pure."""

from bot.basics.vocabulary import IssueId
from bot.orchestrator.inputs.adoption import is_adopted
from bot.record.snapshots import RunKind, RunSnapshot
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.model import State


def may_rerun_workflows(pull: IssueId, state: State) -> bool:
    return is_agent_pull(pull, state) and is_adopted(pull.repo, state)


def needs_person_to_rerun(pull: IssueId, run: RunSnapshot, state: State) -> bool:
    """Return whether ecos will not start ``run`` again: it may not, or that is no workflow of GitHub Actions."""
    return run.rerun_refused or run.kind is not RunKind.WORKFLOW or not may_rerun_workflows(pull, state)
