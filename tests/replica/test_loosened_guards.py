"""A change of the policy that loosens a guard is warned of, and the opposite change is not."""

import pytest

from bot.record.policy import Policy
from bot.replica.loosened_guards import describe_loosened_guards
from tests.replica.harness import build_test_policy

PAIR = [["gerivdb/WAZAA", "gerivdb/KIVA"]]
LOOSENINGS = [
    ({"checks": "gate"}, {"checks": "advise"}),
    ({"checks": "gate"}, {"checks": {"default": "gate", "gerivdb/KIVA": "observe"}}),
    ({"checks": {"gerivdb/KIVA": "gate"}}, {}),
    ({}, {"hold_labels": ["blocked"]}),
    ({"relation_words": {"leans on": "depends-on"}}, {}),
    ({}, {"owners": ["gerivdb", "partner", "acme"]}),
    ({"adopted": ["gerivdb"]}, {}),
    ({"select": {"names": ["api"]}}, {}),
    ({"select": {"names": ["api"]}}, {"select": {"names": ["api", "web"]}}),
    ({"select": {"exclude": ["api", "web"]}}, {"select": {"exclude": ["api"]}}),
    ({}, {"agents": {"builder": {"repositories": ["gerivdb/KIVA"]}}}),
    ({"agent_rules": {"approve_filed": True}}, {}),
    ({"agent_rules": {"max_releases": "2"}}, {"agent_rules": {"max_releases": "3"}}),
    ({}, {"agent_rules": {"publish_done_note": True}}),
    ({}, {"trust": PAIR}),
    ({"trust": PAIR}, {"trust": PAIR, "share_code": PAIR}),
    ({"propose_updates": False}, {}),
    *(
        ({}, {key: True})
        for key in ("merge", "close_issues", "delete_branches", "test_pull_requests", "trust_same_readers")
    ),
]
WARNED_OF_BOTH_WAYS = {"base_branches", "profiles"}
NO_GUARDS = {
    *("aliases", "masters", "blocked_label", "language", "sets_language"),
    *("notify_when_free", "run_together", "merge_methods"),
}


@pytest.mark.parametrize(("strict", "loose"), LOOSENINGS, ids=str)
def test_only_the_change_to_the_looser_policy_is_warned_of(strict: dict, loose: dict) -> None:
    strict_policy, loose_policy = build_test_policy(**strict), build_test_policy(**loose)

    assert len([*describe_loosened_guards(strict_policy, loose_policy)]) == 1
    assert [*describe_loosened_guards(loose_policy, strict_policy)] == []


def test_each_key_of_the_policy_is_watched_or_known_to_be_no_guard() -> None:
    pairs = [(build_test_policy(**strict), build_test_policy(**loose)) for strict, loose in LOOSENINGS]
    keys = set(Policy.__struct_fields__)
    watched = {key for key in keys if any(getattr(strict, key) != getattr(loose, key) for strict, loose in pairs)}

    assert keys - watched == NO_GUARDS | WARNED_OF_BOTH_WAYS
