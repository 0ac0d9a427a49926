"""Builds the facts of a merge by hand. By default all is read, and nothing holds a pull request."""

from bot.basics.vocabulary import HOUR, IssueId
from bot.features.pulls.merging.checks.check_reports import PullChecks
from bot.features.pulls.merging.checks.ci_results import CiResults
from bot.features.pulls.merging.guards.pull_facts import FactGroup, MergeFacts, PullFacts, PullState
from bot.features.pulls.merging.request.candidate import Halt
from bot.record.snapshots import Actor
from bot.state.check_judge import CheckOutcome, CheckResult, judge_checks
from bot.state.feature_tables.merges import (
    ALREADY_READY,
    MergeCause,
    MergeNote,
    MergeRequest,
    MergeStage,
    RequestedPull,
)

LIB, APP, SITE, OTHER = (IssueId(repo, 9) for repo in (1, 2, 3, 4))
ISSUE = IssueId(1, 5)
ANNA = Actor(7, "anna")
ASKED_AT = 1_772_442_000_000
NOW = ASKED_AT + HOUR
REQUEST_ENTRY = 100


def make_check(name, outcome, began=0, **more):
    return CheckResult(name, name, CheckOutcome(outcome), began, **more)


def make_checks(*, expected=(), required=(), gate=None, is_whole=True, ready_at=0, began=0, results=(), **outcomes):
    """Return the judged checks of a commit, on which each named check has its outcome."""
    results = (*results, *(make_check(name, outcome, began) for name, outcome in outcomes.items()))
    gates = (make_check("ecos", gate),) if gate else ()
    report = judge_checks(results, [make_check(name, "missing") for name in expected])
    return PullChecks(report, CiResults(results, gates, is_whole), required, ready_at)


def make_pull(pull=LIB, *, requested=(), shown=(), state="clean", unread=(), **facts):
    """Return the facts of a pull request. ``requested`` and ``shown`` have the fields that differ from the usual."""
    return PullFacts(
        requested=RequestedPull(pull, "head", "main", **{"ready_at": ALREADY_READY, **dict(requested)}),
        shown=PullState(**{"head": "head", "base": "main", "mergeable": True, "mergeable_state": state, **dict(shown)}),
        read=frozenset(FactGroup).difference(unread),
        **{"checks": make_checks(tests="passed"), "base_commit": "tip", **facts},
    )


def make_merge(*pulls, left_out=(), now=NOW, despite_checks=False, without_ci=False, **more):
    request = MergeRequest(
        ANNA,
        ASKED_AT,
        tuple(facts.requested for facts in pulls),
        despite_checks,
        entry=REQUEST_ENTRY,
        without_ci=without_ci,
    )
    return MergeFacts(
        request=request, pulls={facts.requested.pull: facts for facts in (*pulls, *left_out)}, now=now, **more
    )


def stop(stage, cause=None, *items, names=(), **more):
    return Halt(MergeStage(stage), cause and MergeNote(MergeCause(cause), tuple(names), items, **more))


def wait(cause, *items, **more):
    return stop("waiting", cause, *items, **more)


def list_rows(table):
    """Return the arguments of ``parametrize`` for a table whose keys name its rows."""
    return {"argvalues": table.values(), "ids": list(table)}
