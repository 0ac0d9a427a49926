"""Decides whether a plan runs together, when a person approves its split or starts it in a comment. Pure."""

from collections.abc import Collection

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.split_drafts.texts import SplitMistake
from bot.record.snapshots import Actor
from bot.state.feature_tables.shared_runs import TogetherChosen, get_stored_together_choice
from bot.state.model import State
from bot.work.runnable import list_issues_to_run
from bot.work.shared_runs import find_other_plan_with_shared_run, runs_together_by_default
from bot.work.status import build_work_for_readers


class RunOptions(Record):
    """What the choice of a shared run depends on. It is gathered, since a decision sees only a part of the state."""

    is_together_by_default: bool = False
    other_plan: IssueId | None = None
    """Another plan whose shared run has some of the issues."""
    repos: tuple[RepoId, ...] = ()
    """The repositories of the open issues that the plan has already."""


def read_run_options(plan: IssueId, state: State) -> RunOptions:
    work = build_work_for_readers(state, None)
    return RunOptions(
        is_together_by_default=runs_together_by_default(plan, work),
        other_plan=find_other_plan_with_shared_run(plan, work),
        repos=tuple(sorted({issue.repo for issue in list_issues_to_run(plan, work)})),
    )


def choose_run(
    plan: IssueId, options: RunOptions, state: State, *, together: bool | None, by: Actor, writable: Collection[RepoId]
) -> TogetherChosen | SplitMistake | None:
    """Return the fact that records how ``plan`` runs, or why ``by`` cannot choose that, or None if nothing changes.

    ``together`` is None if the person has left it to the default.
    """
    stored = get_stored_together_choice(plan, state)
    if together is None and stored is None and options.is_together_by_default:
        together = True
    if together is None or together == stored:
        return None
    if options.other_plan and not stored:
        return SplitMistake("", "other-joint-run", options.other_plan)
    if together != bool(stored) and any(repo not in writable for repo in options.repos):
        return SplitMistake("", "forbidden-together" if together else "forbidden-apart")
    return TogetherChosen(plan, by, together)
