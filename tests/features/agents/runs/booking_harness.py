"""Builds the accounts of profiles and the runs of issues by hand. Times and costs are small whole numbers."""

from bot.basics.vocabulary import Relation
from bot.record.snapshots import Branches
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, ProfileAccount
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, Run
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimHolder
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request
from tests.state.harness import ISSUE, NOW, PULL, TODAY, add_link, add_rows, build_state

PROFILE = "coder"
RUNNER = "laptop"
TOKEN = 10
LASTING = 300_000
SLOT = ClaimHolder(PROFILE, instance="laptop-1")


def book(item=ISSUE, token=TOKEN, **fields):
    """Return the booking of a running attempt."""
    usual = {"runner": RUNNER, "slot": SLOT.instance, "digest": "digest", "lasting": LASTING, "seen": NOW}
    return AttemptBooking(item, token, **usual | fields)


def build_attempt(token=TOKEN, **fields):
    return AgentAttempt(1, PROFILE, SLOT.instance, 1, token, NOW, **fields)


def build_account_row(limits=None, profile=PROFILE, **fields):
    """Return the row of an account whose ``limits`` a person has chosen."""
    return PROFILE_ACCOUNTS, profile, ProfileAccount(chosen=tuple((limits or {}).items()), **{"day": TODAY} | fields)


def build_run_row(*attempts, **fields):
    return AGENT_RUNS, ISSUE, Run(NOW, attempts, **fields)


def build_running_state(booking=None, limits=None, repairs=(), **account):
    """Return a state in which the attempt of ``booking`` runs, and has its claim."""
    return build_state(
        build_account_row(limits, running=(booking or book(),), **account),
        build_run_row(build_attempt(repairs=repairs)),
        (CLAIMS, ISSUE, Claim(SLOT, TOKEN, LASTING, NOW)),
    )


def add_pull_to_repair(state, key="asked"):
    """Return ``state`` with the profile's pull request for the issue, for which a repair was requested just now."""
    repair = RepairState(PROFILE, requests=(Request(key, NOW),))
    state = add_rows(state, (BRANCHES, PULL, Branches("", "head")), (REPAIRS, PULL, repair))
    return add_link(state, PULL, Relation.CLOSES, ISSUE)
