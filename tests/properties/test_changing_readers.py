"""While collaborators come and go, a private item is named exactly where all readers can read it."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from tests.features.upkeep.readers.account import (
    COLLABORATOR_REFRESH_MS,
    PLAN,
    TITLE,
    build_policy,
    build_store,
    set_access,
    shows_other_repository_title,
)
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

Move = tuple[str, str]
"""A person who joins or leaves a repository."""
moves = st.tuples(st.sampled_from(("tom", "rita")), st.sampled_from(("core", "app")))


@given(st.lists(st.tuples(st.lists(moves, max_size=3), st.booleans()), min_size=1, max_size=4))
@example([([("tom", "core")], False), ([("tom", "app")], False), ([("tom", "app")], True)])
@example([([("tom", "app")], False), ([("tom", "app"), ("tom", "core")], False)])
def test_private_issue_appears_in_comments_and_relations_only_while_all_readers_have_access(
    turns: list[tuple[list[Move], bool]],
) -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store()).run_until_idle()
    guests: dict[str, set[str]] = {"core": set(), "app": set()}
    for turn, restarts in turns:
        earlier_guests = set(guests["core"])
        for login, repo in turn:
            guests[repo] ^= {login}
            set_access(harness, login, repo, reads=login in guests[repo])
        written = len([*harness.iter_app_writes()])
        if restarts:
            harness.crash_and_restart()
        harness.wait(3_000)
        harness.comment("anna", PLAN, "/ecos status noor/app#1")
        harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle()

        outsiders = guests["core"] - guests["app"]
        assert shows_other_repository_title(harness) == (not outsiders)
        assert any(harness.world.store.relations.blockers.values()) == (guests["core"] == guests["app"])
        # Only somebody who has just left the other repository may see one more text that names it.
        if outsiders and (restarts or outsiders - earlier_guests):
            for deed in [*harness.iter_app_writes()][written:]:
                assert deed.kind == "comment-deleted" or TITLE not in deed.content
