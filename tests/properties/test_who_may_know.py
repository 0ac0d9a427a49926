"""What ecos shows in a repository does not depend on a repository that is hidden from its readers.

The tests simulate two worlds that differ only in the hidden repository, and compare the output byte for byte.
"""

import re
from types import ModuleType

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.vocabulary import Permission, RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.refusal import Refusal
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.inputs import command_answer, name_lookup, visibility
from bot.orchestrator.say import audience
from bot.record.payload import Decided
from tests.lab.sandbox.client import START
from tests.properties.who_may_know_harness import (
    HIDDEN,
    HiddenSetup,
    VisibleSetup,
    build_github_store,
    build_visible_setup_policy,
    disable_visibility_checks,
)
from tests.replica.harness import ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

TURN = 60_000
"""Something is done in the open once a turn, and in hiding half a turn later: so both worlds keep step."""


def played(opened: VisibleSetup, secret: HiddenSetup) -> ReplicaHarness:
    harness = ReplicaHarness(
        policy=build_visible_setup_policy(opened),
        store=build_github_store(opened.here, opened.there, opened.namesake, secret, opened.personal),
    )
    start = harness.now
    for turn in range(max(len(opened.said), len(secret.doings))):
        harness.wait(start + TURN * (turn + 1) - harness.now)
        for by, number, text in opened.said[turn : turn + 1]:
            say(harness, by, number, text)
        harness.wait(TURN // 2)
        for doing in secret.doings[turn : turn + 1] if secret.exists else ():
            do_in_hiding(harness, doing)
    harness.run_until_idle()
    return harness


def seen(opened: VisibleSetup, secret: HiddenSetup) -> list[str]:
    return deeds(played(opened, secret))


def deeds(harness: ReplicaHarness) -> list[str]:
    """All that the App did in the open repository, in order, as its readers see it."""
    here = harness.get_item_id("WAZAA#29").repo
    return [
        f"{deed.kind} #{deed.number}: {re.sub('ecos:(reply|counted)( [0-9a-f]+)+', 'ecos:reply', deed.content)}"
        for deed in harness.iter_app_writes()
        if deed.repo == here and deed.by == "ecos[bot]"
    ]


def asked(harness: ReplicaHarness) -> list[str]:
    """All calls that reached the open repository, in order: reads too, for they take their turn among the writes.

    Left out: a text in hiding has an item fetched if the open repository is hidden from there in turn. And the
    lists of collaborators, which are read in rotation.
    """
    return [
        f"{entry.method} {re.sub('comments/[0-9]+', 'comments/N', entry.path)} {entry.status}"
        for entry in harness.world.journal
        if isinstance(entry, Requested) and entry.path.startswith("/repos/gerivdb/WAZAA/")
        if not entry.path.endswith("/collaborators")
        if (entry.at - START) % TURN < TURN // 2
        or not re.fullmatch(r"GET \S+/issues/[0-9]+", f"{entry.method} {entry.path}")
    ]


def decided(harness: ReplicaHarness) -> list[str]:
    """All that was decided to be done in the open repository, kind and target, in order."""
    here = harness.get_item_id("WAZAA#29").repo
    return [
        get_write_kind(action).target(action)
        for payload in harness.list_payloads()
        if isinstance(payload, Decided)
        for action in payload.actions
        if action.item.repo == here
    ]


def say(harness: ReplicaHarness, by: str, number: int, text: str) -> None:
    """Comments; ``number`` 0 opens an issue, a negative one edits its body."""
    name = RepoName("gerivdb", "WAZAA")
    if number == 0:
        harness.act(acts.OpenIssue(by, name, "Another", text))
    elif number < 0:
        harness.act(acts.EditIssue("anna", name, -number, body=text))
    else:
        harness.comment(by, f"WAZAA#{number}", text)


def do_in_hiding(harness: ReplicaHarness, doing: str) -> None:
    try:
        match doing:
            case "close":
                harness.act(acts.CloseIssue("anna", HIDDEN, 7))
            case "reopen":
                harness.act(acts.ReopenIssue("anna", HIDDEN, 7))
            case "delete":
                harness.act(acts.DeleteIssue("anna", HIDDEN, 7))
            case "rename":
                harness.act(acts.RenameRepository("anna", HIDDEN, "Crypt"))
            case "title":
                harness.act(acts.EditIssue("anna", HIDDEN, 7, title="Other keys"))
            case "join" | "leave":
                role = Permission.WRITE if doing == "join" else Permission.NONE
                harness.act(acts.SetRole("anna", HIDDEN, "uma", role))
            case text:
                harness.comment("anna", "Vault#7", text)
    except Refusal:
        pass  # done to what is gone by now: nothing happens


NAMES = (
    "gerivdb/Vault#7", "GERIVDB/vault#7", "Vault#7", "vault #7", "`Vault` #7", "vlt#7", "vlt #7",
    "gerivdb/Vault #7", "https://github.com/gerivdb/Vault/issues/7", "gerivdb/Vault#8",
    "https://github.com/gerivdb/Vault/pull/7#issuecomment-1", "Vault#8", "gerivdb/Crypt#7",
    "[Vault #7](https://github.com/gerivdb/Vault/issues/7)", "#30", "#7", "Friend#1",
    "Vaullt#7", "gerivdb/Vaullt#7", "vllt #7",
)  # fmt: skip
SENTENCES = (
    "Depends on {}", "Needed-By: {}", "See {}.", "Depends on {}, #30 and {}", "- **Coordonne** : {} (x)",
    "Part of {}", "/ecos link {}", "/ecos link {} as uses", "/ecos link #30 as depends-on from {}",
    "/ecos link {} as depends-on from #30", "/ecos link #30 from #29", "/ecos unlink #30 from #29",
    "/ecos unlink {}", "/ecos unlink {} as uses", "/ecos unlink #30 from {}", "/ecos status {}",
    "/ecos confirm {}", "/ecos confirm #30 from {}",
    "/ecos graph {}", "/ecos graph", "/ecos doctor",
    "/ecos why {}", "/ecos status", "/ecos why", "/ecos help {}", "nothing",
)  # fmt: skip
IN_HIDING = (
    "close", "reopen", "delete", "rename", "title", "Depends on gerivdb/WAZAA#29",
    "Needed-By: WAZAA#29", "See WAZAA#30 and WAZAA#29", "/ecos link WAZAA#29 as depends-on",
    "/ecos link WAZAA#30 as needed-by", "/ecos unlink WAZAA#29", "/ecos status WAZAA#29",
    "Depends on Friend#1", "/ecos help", "/ecos link WAZAA#30 as depends-on from WAZAA#29",
    "/ecos unlink WAZAA#30 from WAZAA#29", "join", "leave",
)  # fmt: skip

texts = st.lists(
    st.builds(str.replace, st.sampled_from(SENTENCES), st.just("{}"), st.sampled_from(NAMES)), min_size=1, max_size=3
).map("\n\n".join)
said = st.tuples(st.sampled_from(("anna", "tom", "rita")), st.sampled_from((29, 30, 7, 0, -29, -30)), texts)
opened = st.builds(
    VisibleSetup,
    here=st.sampled_from(Visibility),
    there=st.sampled_from((Visibility.PRIVATE, Visibility.INTERNAL)),
    alias=st.booleans(),
    hidden_master=st.booleans(),
    namesake=st.booleans(),
    adopted=st.booleans(),
    personal=st.booleans(),
    said=st.lists(said, min_size=1, max_size=5).map(tuple),
).filter(lambda setup: setup.there is Visibility.PRIVATE or setup.here is Visibility.PUBLIC)
secrets = st.builds(
    HiddenSetup,
    exists=st.booleans(),
    title=st.sampled_from(("Secret keys", "Other keys")),
    items=st.sampled_from(((7,), (7, 8), (8,))),
    doings=st.lists(st.sampled_from(IN_HIDING), max_size=5).map(tuple),
)


@pytest.mark.parametrize(
    "texts",
    [
        ("Depends on gerivdb/Vault#7",),
        ("Depends on typo#7",),
        ("- [ ] #7\n- [ ] Friend#1", "- [ ] #7\n- [ ] Friend#1\n\nFriend#1 → #7"),
    ],
)
def test_adoption_proposal_counts_an_issue_that_becomes_blocked_without_a_new_link(texts):
    edits = tuple(("anna", -30, text) for text in texts)
    said = (("anna", 29, "Depends on typo#1"), *edits)
    written = seen(VisibleSetup(adopted=False, said=said), HiddenSetup())
    assert "items with the label `blocked`: 2" in written[-1]


@given(opened, secrets, secrets)
@example(VisibleSetup(said=(("tom", 29, "/ecos status Vault#7"),)), HiddenSetup(), HiddenSetup(exists=False))
@example(
    VisibleSetup(namesake=True, said=(("tom", 29, "Uses Vault#7\n\n/ecos why"),)),
    HiddenSetup(),
    HiddenSetup(exists=False),
)
@example(VisibleSetup(said=(("tom", 29, "Depends on Vault #7\n\n/ecos why"),)), HiddenSetup(), HiddenSetup(items=(8,)))
@example(
    VisibleSetup(adopted=False, hidden_master=True, said=(("tom", 29, "Depends on #30"),)),
    HiddenSetup(doings=("See WAZAA#29", "/ecos link WAZAA#30 as needed-by")),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(adopted=False, said=(("anna", 29, "Depends on gerivdb/Vault#7"),)),
    HiddenSetup(doings=("rename",)),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(
        adopted=False,
        said=(
            ("anna", 29, "Depends on gerivdb/Vault#7"),
            ("anna", -30, "Depends on gerivdb/Vault#7"),
            ("anna", 29, "See gerivdb/Vault#7."),
        ),
    ),
    HiddenSetup(),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(
        here=Visibility.PRIVATE, adopted=False, personal=True, said=(("anna", 29, "/ecos why GERIVDB/vault#7"),)
    ),
    HiddenSetup(items=(8,)),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(here=Visibility.PRIVATE, said=(("anna", 29, "nothing"),)),
    HiddenSetup(doings=("Depends on gerivdb/WAZAA#29",)),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(here=Visibility.PRIVATE, personal=True, said=(("tom", 29, "Depends on gerivdb/Vault#7"),) * 3),
    HiddenSetup(doings=("join", "See gerivdb/WAZAA#29", "leave")),
    HiddenSetup(exists=False),
)
@example(
    VisibleSetup(
        here=Visibility.PRIVATE,
        hidden_master=True,
        adopted=False,
        personal=True,
        said=(("anna", 29, "Depends on gerivdb/Vault#7\n\n/ecos link gerivdb/Vault#7"),),
    ),
    HiddenSetup(),
    HiddenSetup(exists=False),
)
def test_writes_and_api_calls_in_a_visible_repository_do_not_depend_on_a_hidden_repository(
    opened: VisibleSetup, hidden: HiddenSetup, other_hidden: HiddenSetup
) -> None:
    worlds = [played(opened, secret) for secret in (hidden, other_hidden)]
    for look in (deeds, asked, decided):
        first, second = map(look, worlds)
        assert first == second


@pytest.mark.long
@pytest.mark.parametrize(
    ("text", "leaks"),
    [
        ("/ecos status Vault#7", (command_answer, name_lookup)),
        ("/ecos status gerivdb/Vault#7", (command_answer,)),
        ("/ecos link gerivdb/Vault#7", (command_answer,)),
        ("/ecos link Vaullt#7", (name_lookup, audience)),
        ("Depends on gerivdb/Vault#7", (audience, visibility)),
    ],
)
def test_leak_check_detects_a_planted_leak_of_a_hidden_repository_name(
    text: str, leaks: tuple[ModuleType, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    opened = VisibleSetup(said=(("tom", 29, text),))
    assert seen(opened, HiddenSetup()) == seen(opened, HiddenSetup(exists=False))

    for room in leaks:
        disable_visibility_checks(room, monkeypatch)
    assert seen(opened, HiddenSetup()) != seen(opened, HiddenSetup(exists=False))


def test_leak_check_detects_an_adoption_proposal_that_counts_hidden_items(monkeypatch: pytest.MonkeyPatch) -> None:
    opened = VisibleSetup(adopted=False, said=(("tom", 29, "Depends on #30"),))
    secret = HiddenSetup(doings=("See WAZAA#29",))
    assert seen(opened, secret) == seen(opened, HiddenSetup(exists=False))

    for room in (audience, visibility):
        disable_visibility_checks(room, monkeypatch)
    assert seen(opened, secret) != seen(opened, HiddenSetup(exists=False))


def test_leak_check_detects_api_calls_caused_by_hidden_activity(monkeypatch: pytest.MonkeyPatch) -> None:
    opened = VisibleSetup(said=(("tom", 29, "Depends on #30"),))
    worlds = (HiddenSetup(doings=("See WAZAA#29",)), HiddenSetup(exists=False))
    first, second = (asked(played(opened, secret)) for secret in worlds)
    assert first == second

    disable_visibility_checks(visibility, monkeypatch)
    first, second = (asked(played(opened, secret)) for secret in worlds)
    assert first != second


def test_public_rollup_stops_naming_a_repository_that_becomes_private() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "Uses partner/Shop#5 and FLUENCE#20")
    harness.run_until_idle()
    assert "Shop" in harness.list_roll_up_texts("WAZAA#29")[0]

    harness.act(acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE))
    harness.run_until_idle()

    assert "Shop" not in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "FLUENCE" in harness.list_roll_up_texts("WAZAA#29")[0]


FLUENCE = RepoName("gerivdb", "FLUENCE")


def kinds(harness: ReplicaHarness, number: int, start: int) -> list[str]:
    """What the App did there since its ``start``-th deed."""
    return [deed.kind for deed in [*harness.iter_app_writes()][start:] if deed.number == number]


def test_rollup_naming_a_newly_private_repository_is_recreated_instead_of_edited() -> None:
    harness = ReplicaHarness(policy=build_test_policy(blocked_label=None))
    harness.comment("anna", "WAZAA#29", "Uses partner/Shop#5 and FLUENCE#20")
    harness.run_until_idle()
    (before,) = harness.list_own_comments("WAZAA#29")
    start = len([*harness.iter_app_writes()])

    harness.act(acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE))
    harness.run_until_idle()

    assert kinds(harness, 29, start) == ["comment-deleted", "comment-created", "comment-pinned"]
    (after,) = harness.list_own_comments("WAZAA#29")
    assert after.id != before.id

    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    harness.run_until_idle()
    assert [comment.id for comment in harness.list_own_comments("WAZAA#29")] == [after.id], "edited as ever"


def test_rollup_is_recreated_when_its_edit_history_names_a_newly_private_repository() -> None:
    harness = ReplicaHarness(policy=build_test_policy(blocked_label=None))
    said = harness.comment("anna", "WAZAA#29", "Uses partner/Shop#5 and FLUENCE#20")
    harness.run_until_idle()
    harness.edit_comment("anna", said, "Uses FLUENCE#20")
    harness.run_until_idle()
    (before,) = harness.list_own_comments("WAZAA#29")
    assert "Shop" not in before.body
    start = len([*harness.iter_app_writes()])

    harness.act(acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE))
    harness.run_until_idle()

    assert kinds(harness, 29, start) == ["comment-deleted", "comment-created", "comment-pinned"]


def test_only_replies_naming_a_newly_private_repository_are_deleted() -> None:
    harness = ReplicaHarness(policy=build_test_policy(blocked_label=None))
    harness.comment("anna", "WAZAA#31", "/ecos link partner/Shop#5")
    harness.comment("anna", "WAZAA#31", "/ecos help")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#31", "/ecos unlink partner/Shop#5")
    harness.run_until_idle()
    linked, other, unlinked = harness.list_own_comments("WAZAA#31")
    assert "Shop" in linked.body
    assert "Shop" in unlinked.body

    harness.act(acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE))
    harness.run_until_idle()

    assert [comment.id for comment in harness.list_own_comments("WAZAA#31")] == [other.id]
    assert not harness.state.posted_replies


def test_rollup_is_recreated_when_an_indirect_blockers_owner_uninstalls_the_app() -> None:
    harness = ReplicaHarness(policy=build_test_policy(blocked_label=None))
    harness.comment("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.comment("anna", "FLUENCE#20", "Depends on partner/Shop#5")
    harness.run_until_idle()
    assert "Shop" in harness.list_roll_up_texts("WAZAA#29")[0]
    start = len([*harness.iter_app_writes()])

    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()

    assert kinds(harness, 29, start) == ["comment-deleted", "comment-created", "comment-pinned"]
    assert "Shop" not in harness.list_roll_up_texts("WAZAA#29")[0]


@pytest.mark.long
def test_rollup_naming_a_newly_private_repository_is_recreated_once_despite_any_crash() -> None:
    def life(course: SimulationSettings) -> ReplicaHarness:
        harness = ReplicaHarness(course, policy=build_test_policy(blocked_label=None))
        harness.comment("anna", "WAZAA#29", "Uses partner/Shop#5 and FLUENCE#20")
        harness.run_until_idle()
        return harness

    def hidden(harness: ReplicaHarness) -> ReplicaHarness:
        harness.act(acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE))
        return harness.run_until_idle()

    first, last = (len(life(SimulationSettings()).effects), len(hidden(life(SimulationSettings())).effects))
    for moment in range(first, last):
        for kept in (0.0, 1.0):
            harness = hidden(life(SimulationSettings(crashes=frozenset({moment}), kept=kept)))
            assert harness.crashes
            deeds = [deed.kind for deed in harness.iter_app_writes()]
            assert "comment-edited" not in deeds
            assert deeds.count("comment-created") == 2
            (comment,) = harness.list_own_comments("WAZAA#29")
            assert "Shop" not in comment.body
            assert harness.world.store.pinned_on(harness.get_item_id("WAZAA#29")) == comment


def test_closing_a_blocker_that_became_private_causes_no_public_write() -> None:
    def deeds(*, closed: bool) -> list[tuple[str, str]]:
        harness = ReplicaHarness()
        harness.comment("tom", "WAZAA#30", "Depends on FLUENCE#20")
        harness.run_until_idle()
        assert harness.list_labels("WAZAA#30") == ["blocked"]
        harness.act(acts.ChangeVisibility("anna", FLUENCE, Visibility.PRIVATE))
        harness.run_until_idle()
        if closed:
            harness.act(acts.CloseIssue("anna", FLUENCE, 20))
        harness.run_until_idle()
        return [(deed.kind, deed.content) for deed in harness.iter_app_writes()]

    shown = deeds(closed=False)
    assert ("label-removed", "blocked") not in shown, "it waits as for a missing item"
    assert [deed for deed in deeds(closed=True) if deed[0] != "issue-closed"] == shown


def test_uninstalling_from_a_blockers_owner_removes_the_rollup_but_keeps_blocked_label() -> None:
    harness = ReplicaHarness()
    harness.comment("tom", "WAZAA#29", "Depends on partner/Shop#5")
    harness.run_until_idle()
    assert harness.list_labels("WAZAA#29") == ["blocked"]

    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()

    assert harness.list_roll_up_texts("WAZAA#29") == []
    assert harness.list_labels("WAZAA#29") == ["blocked"], "its text still names a blocker"
