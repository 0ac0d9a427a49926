"""Pull requests that were merged into a side branch before the import."""

from bot.basics.vocabulary import DAY, Instant, IssueId, RepoId
from bot.lab.sandbox import acts
from bot.orchestrator.sync.earlier_merges import find_pulls_on_side_branches, trace_merged_changes
from bot.record.snapshots import Branches
from bot.work.reasons import WorkStatus
from tests.features.pulls.branches.harness import MAIN_REPO, get_work_status, import_into_new_replica, open_pull, settle
from tests.replica.harness import ReplicaHarness, parse_issue_name


def pull(head: str, base: str | None, merged_on: int = 0) -> Branches:
    return Branches.from_names(base, head, Instant(merged_on * DAY))


def waiting_on_day_100(*pulls: Branches) -> set[int]:
    merges = {IssueId(RepoId(1), nth): merge for nth, merge in enumerate(pulls) if merge.merged_at}
    open_pulls = [branches for branches in pulls if not branches.merged_at]
    return {
        item.number
        for item in find_pulls_on_side_branches(trace_merged_changes(merges), open_pulls, Instant(100 * DAY))
    }


def test_imported_pull_request_merged_into_a_side_branch_is_done_once_the_branch_merges() -> None:
    earlier = ReplicaHarness()
    carrier = open_pull(earlier, "Next", head="next")
    step = open_pull(earlier, "Step", base="next")
    earlier.act(acts.MergePull("anna", MAIN_REPO, parse_issue_name(step).number))
    replica = import_into_new_replica(earlier)
    assert get_work_status(replica, step) is WorkStatus.IN_REVIEW

    replica.act(acts.MergePull("anna", MAIN_REPO, parse_issue_name(carrier).number))
    settle(replica)

    assert get_work_status(replica, step) is WorkStatus.DONE


def test_only_pull_requests_merged_after_their_base_branch_was_merged_are_pending() -> None:
    assert waiting_on_day_100(pull("a", "dev", 10), pull("dev", None, 20), pull("b", "dev", 90)) == {2}


def test_merges_into_a_branch_with_no_pull_request_to_the_default_branch_count_as_done() -> None:
    history = (pull("a", "dev", 10), pull("b", "topic", 90), pull("topic", "dev", 95))
    assert waiting_on_day_100(*history, pull("dev", "experiment")) == set()


def test_old_merge_is_pending_while_open_stacked_pull_requests_lead_to_the_default_branch() -> None:
    assert waiting_on_day_100(pull("a", "top", 10), pull("top", "low"), pull("low", None)) == {0}
