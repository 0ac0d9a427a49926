"""A pull request is never the parent of an issue, unless it is a master issue."""

from copy import replace

from bot.work.status import build_work_for_readers
from tests.replica.harness import ReplicaHarness, build_test_policy


def state_parts(replica: ReplicaHarness) -> None:
    replica.edit_body("anna", "WAZAA#30", "## Sub-issues\n- #31")
    replica.edit_body("anna", "FLUENCE#20", "Part of WAZAA#30")
    replica.comment("anna", "DevTools#162", "/ecos link WAZAA#30 as part-of")
    replica.run_until_idle()


def test_neither_text_nor_command_can_make_a_pull_request_the_parent_of_an_issue() -> None:
    replica = ReplicaHarness()
    state_parts(replica)
    assert replica.list_links() == {("WAZAA#30", "relates", "WAZAA#31"), ("FLUENCE#20", "relates", "WAZAA#30")}
    assert "cannot be the parent" in replica.list_reply_texts("DevTools#162")[0]


def test_sub_issues_of_a_pull_request_count_only_while_it_is_a_master_issue() -> None:
    replica = ReplicaHarness(policy=build_test_policy(master_issues=["gerivdb/WAZAA#30"]))
    state_parts(replica)
    replica.wait(120_000)
    assert "0 of 3 done" in replica.list_roll_up_texts("WAZAA#30")[0]

    work = build_work_for_readers(replace(replica.state, policy=build_test_policy()), None)

    assert not work.find_parts(replica.get_item_id("WAZAA#30"))
    assert not work.find_parents(replica.get_item_id("WAZAA#31"))
