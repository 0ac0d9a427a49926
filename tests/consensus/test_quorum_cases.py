"""Tests that quorums and membership changes match etcd/raft's own test cases, including their charts and errors."""

from pathlib import Path

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index
from bot.consensus.quorum import INFINITE_INDEX, JointMajority, MajorityQuorum, NodeId, VoteResult
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.progress import FollowerProgress, InflightLimit, reconcile_progress
from tests.consensus.datadriven import Case, find_case_folder, read_cases
from tests.consensus.harness import parse_membership_changes
from tests.consensus.pictures import render_progress, render_quorum_chart

pytestmark = pytest.mark.slow

POLLS = {VoteResult.PENDING: "VotePending", VoteResult.LOST: "VoteLost", VoteResult.WON: "VoteWon"}


def parse_majority(case: Case, name: str) -> MajorityQuorum:
    given = case.arguments.get(name, ())
    return MajorityQuorum(frozenset(NodeId(int(word)) for word in given if word != "zero"))


def parse_joint_voters(case: Case) -> JointMajority:
    return JointMajority(parse_majority(case, "cfg"), parse_majority(case, "cfgj"))


def list_voters_in_order(case: Case) -> list[NodeId]:
    """Return the voters in the order in which the case's two lists first name them. The case gives its values
    in this order.
    """
    named = [*case.arguments.get("cfg", ()), *case.arguments.get("cfgj", ())]
    return [NodeId(int(word)) for word in dict.fromkeys(named) if word != "zero"]


def run_quorum_case(case: Case) -> str:
    voters = parse_joint_voters(case)
    if case.command == "vote":
        given = dict(zip(list_voters_in_order(case), case.arguments.get("votes", ()), strict=True))
        return POLLS[voters.tally_votes({node: vote == "y" for node, vote in given.items() if vote != "_"})]
    given = dict(zip(list_voters_in_order(case), case.arguments.get("idx", ()), strict=True))
    acked = {node: Index(int(acked_index)) for node, acked_index in given.items() if acked_index != "_"}
    index = voters.compute_commit_index(acked)
    shown = render_quorum_chart(voters.voters, acked)
    return f"{shown}∞" if index == INFINITE_INDEX else f"{shown}\n{index}"


class MembershipCaseRunner:
    """Runs the membership cases of one file, and carries the configuration from case to case."""

    def __init__(self) -> None:
        self.configuration = Configuration()
        self.progress: dict[NodeId, FollowerProgress] = {}
        self.count = 0

    def case(self, case: Case) -> str:
        before = self.configuration
        try:
            match case.command:
                case "simple":
                    after = before.apply_simple_change(parse_membership_changes(case))
                case "enter-joint":
                    leave = case.arguments.get("autoleave") == ("true",)
                    after = before.enter_joint(parse_membership_changes(case), auto_leave=leave)
                case _:
                    after = before.leave_joint()
        except UserMistake as mistake:
            return str(mistake)
        finally:
            self.count += 1
        last, window = Index(self.count - 1), InflightLimit(10, 2**62)
        self.configuration = after
        self.progress = reconcile_progress(self.progress, after, last, window)
        shown = [f"{node}: {render_progress(progress)}" for node, progress in self.progress.items()]
        return "\n".join([str(after), *shown])


def find_mismatches(files: list[Path], *, members: bool) -> tuple[int, list[str]]:
    count, wrong = 0, []
    for file in files:
        state = MembershipCaseRunner()
        for case in read_cases(file):
            count += 1
            got = state.case(case) if members else run_quorum_case(case)
            if got.split("\n") != [line.rstrip() for line in case.expected]:
                wrong.append(f"{case.where}\n{got}")
    return count, wrong


def test_quorum_commit_and_vote_results_match_etcd_raft_test_cases() -> None:
    count, wrong = find_mismatches(sorted(find_case_folder("quorum").glob("*.txt")), members=False)

    print(f"{count} cases of quorum agree")
    assert wrong == []
    assert count == 127


def test_membership_changes_match_etcd_raft_test_cases() -> None:
    count, wrong = find_mismatches(sorted(find_case_folder("confchange").glob("*.txt")), members=True)

    print(f"{count} cases of confchange agree")
    assert wrong == []
    assert count == 58
