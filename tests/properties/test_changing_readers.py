"""While collaborators come and go, a private item is named exactly where all readers can read it."""

from hypothesis import example, given
from hypothesis import strategies as st

from tests.features.readers.account import (
    NOTICED,
    PLAN,
    TITLE,
    build_policy,
    build_store,
    names_piece,
    set_access,
)
from tests.replica.harness import ReplicaHarness

Move = tuple[str, str]
"""A person who joins or leaves a repository."""
moves = st.tuples(st.sampled_from(("tom", "rita")), st.sampled_from(("core", "app")))


@given(st.lists(st.tuples(st.lists(moves, max_size=3), st.booleans()), min_size=1, max_size=4))
@example([([("tom", "core")], False), ([("tom", "app")], False), ([("tom", "app")], True)])
@example([([("tom", "app")], False), ([("tom", "app"), ("tom", "core")], False)])
def test_comments_and_relations_follow_the_collaborators(
    turns: list[tuple[list[Move], bool]],
) -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store()).flow()
    guests: dict[str, set[str]] = {"core": set(), "app": set()}
    for turn, restarts in turns:
        earlier_guests = set(guests["core"])
        for login, repo in turn:
            guests[repo] ^= {login}
            set_access(harness, login, repo, reads=login in guests[repo])
        written = len([*harness.deeds()])
        if restarts:
            harness.die()
        harness.wait(3_000)
        harness.say("anna", PLAN, "/ecos status noor/app#1")
        harness.wait(NOTICED).flow()

        outsiders = guests["core"] - guests["app"]
        assert names_piece(harness) == (not outsiders)
        assert any(harness.world.store.relations.blockers.values()) == (
            guests["core"] == guests["app"]
        )
        # Only somebody who has just left the other repository may see one more text that names it.
        if outsiders and (restarts or outsiders - earlier_guests):
            for deed in [*harness.deeds()][written:]:
                assert deed.kind == "comment-deleted" or TITLE not in deed.content
