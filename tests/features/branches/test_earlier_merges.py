"""Pull requests that were merged into a side branch before the import."""

from bot.lab.sandbox import acts
from bot.orchestrator.sync.earlier_merges import find_pulls_on_side_branches, trace_merged_changes
from bot.record.snapshots import Branches
from bot.vocabulary import DAY, Instant, IssueId, RepoId
from bot.work.reasons import Status
from tests.features.branches.harness import HOME, import_anew, open_pull, settle, status_of
from tests.replica.harness import ReplicaHarness, place


def pull(head: str, base: str | None, merged_on: int = 0) -> Branches:
    return Branches.from_names(base, head, Instant(merged_on * DAY))


def waiting_on_day_100(*pulls: Branches) -> set[int]:
    merges = {IssueId(RepoId(1), nth): merge for nth, merge in enumerate(pulls) if merge.merged_at}
    open_pulls = [branches for branches in pulls if not branches.merged_at]
    return {
        item.number
        for item in find_pulls_on_side_branches(
            trace_merged_changes(merges), open_pulls, Instant(100 * DAY)
        )
    }


def test_imported_change_on_a_side_branch_is_done_when_that_is_merged() -> None:
    earlier = ReplicaHarness()
    carrier = open_pull(earlier, "Next", head="next")
    step = open_pull(earlier, "Step", base="next")
    earlier.act(acts.MergePull("anna", HOME, place(step).number))
    replica = import_anew(earlier)
    assert status_of(replica, step) is Status.IN_REVIEW

    replica.act(acts.MergePull("anna", HOME, place(carrier).number))
    settle(replica)

    assert status_of(replica, step) is Status.DONE


def test_only_changes_after_the_last_merge_of_their_branch_wait() -> None:
    assert waiting_on_day_100(
        pull("a", "dev", 10), pull("dev", None, 20), pull("b", "dev", 90)
    ) == {2}


def test_changes_on_a_branch_that_no_pull_request_delivers_are_done() -> None:
    history = (pull("a", "dev", 10), pull("b", "topic", 90), pull("topic", "dev", 95))
    assert waiting_on_day_100(*history, pull("dev", "experiment")) == set()


def test_old_change_waits_while_open_pull_requests_lead_to_the_default_branch() -> None:
    assert waiting_on_day_100(pull("a", "top", 10), pull("top", "low"), pull("low", None)) == {0}
