"""Finds the master issues whose roll-up GitHub forbids, as it does for an App in a locked conversation."""

from http import HTTPStatus

from bot.basics.vocabulary import IssueId
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.record.action import RefreshItemAspect
from bot.state import repo_settings
from bot.state.fold.refusals import find_last_refusal
from bot.state.model import State
from bot.work.status import is_open_issue_in_served_repo


def list_refused_roll_ups(state: State) -> list[IssueId]:
    """List the open master issues at which GitHub has forbidden the last write of the roll-up."""
    return [
        master
        for master in sorted(repo_settings.find_master_issues(state))
        if (refusal := find_last_refusal(state, RefreshItemAspect(master, ROLL_UP_ASPECT)))
        and refusal.status == HTTPStatus.FORBIDDEN
        and is_open_issue_in_served_repo(master, state)
    ]
