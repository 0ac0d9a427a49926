"""What a repository held before ecos came is read once, whatever dies meanwhile, and nobody is answered for it."""

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from typing import Any

import pytest
from immutables import Map

from bot.github import reader
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.inputs import incoming_text, text_parsing
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.rules import ruleset
from bot.orchestrator.sync.import_worker import MAX_UNDECIDED_CAUSES
from bot.record.entry import Proposal
from bot.record.inbound import ImportEnded, Inbound, ItemWritten, TextDue
from bot.record.listed import PageListed, RelationSummary
from bot.record.payload import Received
from bot.vocabulary import DAY, CommentId, Instant, Permission, RepoName
from tests.conftest import LONG
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness, place, policy, seeded_store
from tests.replica.test_bugs import plant, reasons, retry
from tests.replica.virtual import Course

MANY = 300
WAZAA = RepoName("gerivdb", "WAZAA")


@cache
def lived_in(items: int = MANY) -> Store:
    """The harness after people wrote so many items and comments in it, of which no webhook is left."""
    world = World(seeded_store())
    for nth in range(items):
        opened = world.act(acts.OpenIssue("tom", WAZAA, f"Work {nth}", "Part of #29"), START)
        assert opened.number is not None
        text = f"Depends on FLUENCE#20\n\n/ecos link #31 as uses\n\n{nth}"
        by = ("anna", "tom", "rita", "renobot")[nth % 4]
        world.act(acts.Comment(by, WAZAA, opened.number, text), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def came(
    items: int = MANY, course: Course | None = None, plan: FaultPlan | None = None
) -> ReplicaHarness:
    harness = ReplicaHarness(course, plan or FaultPlan(), store=lived_in(items))
    harness.flow()
    return harness


@pytest.fixture(scope="module")
def arrived() -> ReplicaHarness:
    """Nobody writes into it."""
    return came()


def asked(harness: ReplicaHarness, end: str) -> int:
    """How often a path with this end was read."""
    return sum(
        isinstance(one, Requested) and one.path.endswith(end) for one in harness.world.journal
    )


def imported(harness: ReplicaHarness) -> list[str]:
    """The causes, each once."""
    entries = [one.entry for one in harness.history.read() if one.first]
    return [one.key for one in entries if one.kind == "received" and one.key[:7] == "import:"]


def test_all_that_was_there_is_known_and_linked(arrived: ReplicaHarness) -> None:
    harness = arrived

    assert not harness.state.imports
    assert len(harness.state.items) == len(harness.world.store.issues)
    parts = {link for link in harness.links() if link[1] == "part-of"}
    waits = {link for link in harness.links() if link[1] == "depends-on"}
    assert (len(parts), len(waits)) == (MANY, MANY // 2), "those of rita are unconfirmed"
    assert len(harness.links(confirmed=False)) == MANY + MANY * 3 // 4, "a bot says nothing"


def test_nobody_is_answered_and_what_shows_is_written_once(arrived: ReplicaHarness) -> None:
    harness = arrived

    assert [one for one in harness.deeds() if one.kind.startswith("reaction")] == []
    shown = [
        deed
        for deed in harness.deeds()
        if deed.kind.startswith("comment") and deed.by == "ecos[bot]"
    ]
    kinds = ["comment-created", "comment-pinned"]
    assert [(deed.kind, deed.number) for deed in shown] == [(kind, 29) for kind in kinds]
    assert f"of {MANY} done" in shown[0].content
    assert ("WAZAA#32", "uses", "WAZAA#31") not in harness.links(confirmed=False)


def test_without_the_pause_it_would_be_written_over_and_over(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.import_worker.ImportWorker.busy", lambda *_: False)
    harness = came(40)

    edits = [deed for deed in harness.deeds() if deed.kind == "comment-edited"]
    assert edits


def test_rights_come_from_one_list_and_each_statement_has_its_writers(
    arrived: ReplicaHarness,
) -> None:
    harness = arrived

    assert asked(harness, "WAZAA/issues") + asked(harness, "WAZAA/issues/comments") == 4 + 3
    assert asked(harness, "WAZAA/collaborators") == 1
    assert asked(harness, "/permission") == 0
    rights = {
        (one.provenance.login, one.provenance.right) for one in harness.state.statements.values()
    }
    assert rights == {
        ("anna", Permission.ADMIN),
        ("tom", Permission.TRIAGE),
        ("rita", Permission.READ),
    }


def test_without_that_list_each_writer_is_asked_about_once() -> None:
    refused = Rule(Status(404), method="GET", path="/collaborators$", times=9)
    harness = came(120, plan=FaultPlan(rules=(refused,)))

    assert [asked(harness, f"{one}/permission") for one in ("anna", "tom", "rita")] == [1, 1, 1]
    assert len({link for link in harness.links() if link[1] == "depends-on"}) == 60


def test_it_is_imported_once_however_often_ecos_starts() -> None:
    harness = came(20)
    causes = imported(harness)
    harness.die()
    harness.flow()

    assert imported(harness) == causes
    assert asked(harness, "WAZAA/issues") == 1


@pytest.mark.long
def test_a_crash_before_any_effect_imports_the_same() -> None:
    calm = came(6)
    everything = (calm.links(confirmed=False), set(calm.state.items), calm.shown("WAZAA#29"))
    for nth in range(0, len(calm.effects), 1 if LONG else 29):
        harness = came(6, Course(crashes=frozenset({nth, nth + 40})))
        assert not harness.state.imports
        known = (
            harness.links(confirmed=False),
            set(harness.state.items),
            harness.shown("WAZAA#29"),
        )
        assert known == everything, f"after a crash before effect {nth}"


@pytest.mark.parametrize("path", ["WAZAA/issues$", "WAZAA/issues/comments$"])
def test_an_outage_is_waited_out(path: str) -> None:
    harness = came(6, plan=FaultPlan(rules=(Rule(Status(502), method="GET", path=path, times=3),)))

    assert not harness.state.imports
    assert len(harness.state.items) == len(harness.world.store.issues)
    assert [one for one in harness.warnings if "import of gerivdb/WAZAA" in one]


def test_what_is_written_meanwhile_wins_over_the_list() -> None:
    harness = ReplicaHarness(store=lived_in(20))
    while not asked(harness, "WAZAA/issues"):
        harness.step()
    harness.act(acts.EditIssue("tom", WAZAA, 33, title="Newer", body="Part of #31"))
    comment = next(one for one in harness.world.store.comments.values() if one.on.number == 32)
    while not asked(harness, "WAZAA/issues/comments"):
        harness.step()
    harness.edit("anna", CommentId(comment.id), "Depends on #30")
    harness.flow()

    mine = {link for link in harness.links() if link[0] in ("WAZAA#33", "WAZAA#32")}
    assert ("WAZAA#33", "part-of", "WAZAA#31") in mine
    assert ("WAZAA#33", "part-of", "WAZAA#29") not in mine
    assert ("WAZAA#32", "depends-on", "WAZAA#30") in mine
    assert ("WAZAA#32", "depends-on", "FLUENCE#20") not in mine


def test_what_is_deleted_while_it_is_listed_does_not_come_back() -> None:
    harness = ReplicaHarness(store=lived_in(20))
    while not imported(harness):
        harness.step()
    harness.act(acts.DeleteIssue("anna", WAZAA, 45))
    harness.flow()

    assert place("WAZAA#45").number not in {item.number for item in harness.state.items}


@pytest.mark.long
@pytest.mark.parametrize(
    "few", [MAX_UNDECIDED_CAUSES, 10_000], ids=["as shipped", "without the pause"]
)
def test_who_speaks_meanwhile_goes_first(few: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.import_worker.MAX_UNDECIDED_CAUSES", few)
    slow = Rule(Status(502), method="GET", path="tom/permission$", times=80)
    harness = ReplicaHarness(plan=FaultPlan(rules=(slow,)), store=lived_in(60))
    while len(imported(harness)) < 5:
        harness.step()
    for nth in range(40, 80):
        harness.say("tom", f"WAZAA#{nth}", "/ecos help")
    harness.flow()

    crowded = sum(crowd > MAX_UNDECIDED_CAUSES + 2 for crowd in _others_before_each_piece(harness))
    assert (crowded <= 2) is (few == MAX_UNDECIDED_CAUSES), (
        "one of each installation was on its way"
    )


def quietly(world: World) -> Store:
    """Its store, of which no webhook is left."""
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def test_a_text_that_cannot_name_an_item_costs_no_parser_no_question_and_no_entry(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    world = World(seeded_store())
    for nth in range(50):
        world.act(acts.OpenIssue("tom", WAZAA, "Work", f"See a/b, @anna & *{nth}*."), START)
        world.act(acts.Comment("rita", WAZAA, 31, f"/ecos help {nth}"), START)
    plant(monkeypatch, text_parsing, "read_text", lambda _: True)
    harness = ReplicaHarness(store=quietly(world))
    harness.flow()

    assert len(harness.state.items) == len(harness.world.store.issues)
    assert (reasons(harness), asked(harness, "/collaborators"), asked(harness, "/permission")) == (
        [],
        0,
        0,
    )
    assert not [one for one in harness.words.values() if one.startswith("/ecos")]
    assert len([one for one in imported(harness) if f":{harness.id('WAZAA#29').repo}/" in one]) < 8


def test_what_texts_name_is_never_asked_for_alone() -> None:
    """They name later items, those of a later repository, and numbers that name nothing."""
    world, old = World(seeded_store()), Instant(START - DAY)
    for nth in range(120):
        body = f"Uses #{151 - nth}, feeds Extension#1, as in #{5000 + nth}"
        world.act(acts.OpenIssue("tom", WAZAA, "Work", body), old)
    harness = ReplicaHarness(store=quietly(world))
    harness.flow()

    assert len(harness.links()) == 2 * 120
    paths = (one.path for one in harness.world.journal if isinstance(one, Requested))
    assert [one for one in paths if re.search(r"/issues/\d+$", one)] == []


def related() -> Store:
    """WAZAA#32 to #34 are parts of FLUENCE#20. #33 waits for #34, and #34 for DevTools#162."""
    world = World(seeded_store())
    for number in (32, 33, 34):
        world.act(acts.OpenIssue("tom", WAZAA, "Work"), START)
        world.act(acts.AddSubIssue("anna", WAZAA, number, place("FLUENCE#20")), START)
    world.act(acts.Block("anna", WAZAA, 33, place("WAZAA#34")), START)
    world.act(acts.Block("anna", WAZAA, 34, place("DevTools#162")), START)
    return quietly(world)


RELATED = {
    *((f"WAZAA#{number}", "part-of", "FLUENCE#20") for number in (32, 33, 34)),
    ("WAZAA#33", "depends-on", "WAZAA#34"),
    ("WAZAA#34", "depends-on", "DevTools#162"),
}


def test_relations_from_before_the_installation_are_imported() -> None:
    harness = ReplicaHarness(store=related())
    harness.flow()

    assert harness.links() == RELATED
    assert harness.labels("WAZAA#33") == ["blocked"]
    assert asked(harness, "/blocked_by") == 2
    assert [one.kind for one in harness.deeds() if "label" not in one.kind] == []


def test_a_ledger_from_before_that_gets_them_once(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as older:
        older.setattr(reader, "RelationSummary", lambda number, *_: RelationSummary(number))
        older.setattr(decision_worker, "RULES_VERSION", 7)
        harness = ReplicaHarness(store=related())
        harness.flow()
    assert harness.links() == set()
    assert asked(harness, "/blocked_by") + asked(harness, "/parent") == 0, (
        "the lists lack the fields"
    )

    for _ in range(2):
        harness.die()
        harness.flow()
        assert harness.links() == RELATED
        assert asked(harness, "/blocked_by") == 2 * 2, (
            "listed, and checked: ecos may have made them"
        )


def test_a_gate_does_not_pass_before_its_pull_request_is_read() -> None:
    world = World(seeded_store())
    world.act(acts.OpenPull("tom", WAZAA, "A change", "Blocked by #31", 50), START)
    pause = Rule(Status(502), method="GET", path="Extension/issues$", times=3)
    harness = ReplicaHarness(
        plan=FaultPlan(rules=(pause,)), policy=policy(checks="gate"), store=quietly(world)
    )
    branch, seen = harness.world.store.issues[harness.id("WAZAA#50")].branch, set()
    assert branch is not None
    while not harness.quiet():
        harness.step()
        seen |= {one.conclusion for one in harness.world.store.checks_of(branch.head)}

    assert seen == {"failure"}


def test_a_blocker_that_is_deleted_while_relations_are_read_does_not_come_back() -> None:
    world = World(seeded_store())
    for number in range(32, 42):
        world.act(acts.OpenIssue("tom", WAZAA, "Work"), START)
        world.act(acts.Block("anna", WAZAA, 29, place(f"WAZAA#{number}")), START)
        world.act(acts.Block("anna", WAZAA, number, place("WAZAA#31")), START)
    harness = ReplicaHarness(store=quietly(world))
    while asked(harness, "/blocked_by") < 3:
        harness.step()
    harness.act(acts.DeleteIssue("anna", WAZAA, 32))
    harness.flow()

    assert harness.id("WAZAA#32") not in harness.state.items
    assert len(harness.links()) == 2 * 9


def test_after_a_long_pause_an_entry_that_moved_to_the_page_before_is_read() -> None:
    world, texts = World(seeded_store()), ["Hello"] * 100 + ["Depends on #30"]
    said = [world.act(acts.Comment("anna", WAZAA, 31, text), START) for text in texts]
    away = Rule(Status(502), method="GET", path="WAZAA/issues/comments$", skip=1, times=8)
    harness = ReplicaHarness(plan=FaultPlan(rules=(away,)), store=quietly(world))
    harness.wait(30_000)
    harness.act(acts.DeleteComment("anna", CommentId(said[0].id)))
    harness.flow()

    assert harness.links() == {("WAZAA#31", "depends-on", "WAZAA#30")}


def test_long_texts_do_not_share_an_entry_beyond_what_a_group_takes() -> None:
    world, long = World(seeded_store()), "#31\n\n```\n" + "x" * 60_000
    for _ in range(10):
        world.act(acts.OpenIssue("stranger", WAZAA, "Log", long), START)
        world.act(acts.Comment("stranger", WAZAA, 29, long), START)
    harness = ReplicaHarness(store=quietly(world))
    harness.flow()

    entries = (one for one in harness.effects if isinstance(one, Proposal))
    assert max(sum(len(text.content) for text in one.texts) for one in entries) < 300_000
    assert len(harness.state.statements) == 20


def test_a_page_that_was_parked_just_before_a_crash_is_taken_apart(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    plant(monkeypatch, text_parsing, "read_text", lambda text: text.endswith("\n\n4"))
    harness = ReplicaHarness(store=lived_in(8))
    while not reasons(harness):
        harness.step()
    harness.die()
    harness.flow()

    assert {type(one) for one in harness.replica.inbounds.values()} == {TextDue}


def test_a_text_that_breaks_the_parser_is_parked_and_the_rest_of_its_page_is_read(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    plant(monkeypatch, text_parsing, "read_text", lambda text: text.endswith("\n\n4"))
    harness = came(8)

    assert reasons(harness) == ["ZeroDivisionError while gathering"]
    assert not harness.state.imports
    assert {one for one, relation, _ in harness.links() if relation == "depends-on"} == {
        "WAZAA#32",
        "WAZAA#33",
        "WAZAA#37",
    }


def test_an_item_that_cannot_be_read_is_parked_and_a_retry_brings_it() -> None:
    with pytest.MonkeyPatch.context() as patch:
        plant(patch, reader, "item_from", lambda issue: issue.title == "Work 2")
        harness = came(4)

    assert reasons(harness) == ["ZeroDivisionError while reading a page of issues"]
    assert len(harness.state.items) == len(harness.world.store.issues) - 1
    retry(harness)
    assert ("WAZAA#34", "part-of", "WAZAA#29") in harness.links()


def _others_before_each_piece(harness: ReplicaHarness) -> Iterator[int]:
    """How many causes of others were undecided when a piece was received."""
    undecided: set[str] = set()
    for entry in (one.entry for one in harness.history.read() if one.first):
        ours = entry.key.startswith("import:")
        if entry.kind == "received" and ours:
            yield len(undecided)
        elif entry.kind == "received":
            undecided.add(entry.key)
        elif entry.kind == "decided":
            undecided.discard(entry.key)


@pytest.mark.long
def test_after_a_crash_it_goes_on_from_the_next_page() -> None:
    harness = ReplicaHarness(store=lived_in())
    while asked(harness, "WAZAA/issues/comments") < 3:
        harness.step()
    harness.die()
    harness.flow()

    assert (asked(harness, "WAZAA/issues"), asked(harness, "WAZAA/issues/comments")) == (4, 3 + 1)
    assert len({link for link in harness.links() if link[1] == "depends-on"}) == MANY // 2


def test_nobody_waits_for_an_import_that_stands_still() -> None:
    unlisted = Rule(Status(404), method="GET", path="/collaborators$", times=9)
    rule = Rule(Status(502), method="GET", path="rita/permission$", times=30)
    harness = ReplicaHarness(plan=FaultPlan(rules=(unlisted, rule)), store=lived_in(12))
    harness.wait(5_000)
    harness.say("anna", "WAZAA#29", "Uses #31")
    harness.wait(120_000)

    assert harness.state.imports
    assert "uses" in harness.shown("WAZAA#29")[0]
    harness.flow()


def test_nothing_in_the_open_waits_for_an_import_in_hiding() -> None:
    world = World(seeded_store())
    world.act(acts.OpenIssue("anna", RepoName("gerivdb", "Vault"), "Secret", "See #99"), START)
    stalled = Rule(Status(502), method="GET", path="Vault/issues/99$", times=30)
    harness = ReplicaHarness(plan=FaultPlan(rules=(stalled,)), store=quietly(world))
    harness.wait(10_000)
    harness.say("anna", "WAZAA#29", "Uses #31")
    harness.wait(10_000)

    assert harness.id("Vault#7").repo in harness.state.imports
    assert harness.shown("WAZAA#29")


def test_a_repository_that_goes_is_not_imported_on_and_one_that_comes_back_is_anew() -> None:
    harness = ReplicaHarness(store=lived_in(20))
    while len(imported(harness)) < 5:
        harness.step()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    harness.flow()
    assert not harness.state.imports
    assert {item.repo for item in harness.state.items}.isdisjoint({harness.id("WAZAA#29").repo})

    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"), WAZAA)))
    harness.flow()
    assert not harness.state.imports
    assert len([link for link in harness.links() if link[1] == "part-of"]) == 20


@pytest.mark.parametrize("kind", [ItemWritten, PageListed])
def test_what_was_listed_of_a_repository_that_went_is_nothing(
    kind: type[ItemWritten | PageListed],
) -> None:
    harness = came(4)
    pieces = [harness.inbound(cause) for cause in imported(harness)]
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    harness.flow()
    wazaa = harness.id("WAZAA#29").repo
    piece = next(
        one
        for one in pieces
        if isinstance(one, kind) and one.source.repository and one.source.repository.id == wazaa
    )
    harness.propose(Received(piece), "import:late")
    harness.flow()

    assert "import:late" not in harness.state.waiting, "it is decided, not parked"
    assert wazaa not in {item.repo for item in harness.state.items}
    assert wazaa not in harness.state.repositories


def test_nothing_is_written_before_it_is_adopted_but_the_one_comment() -> None:
    harness = ReplicaHarness(policy=policy(adopted=[]), store=lived_in(40))
    harness.flow()
    own = [deed for deed in harness.deeds() if deed.by == "ecos[bot]"]
    assert [(deed.kind, deed.number) for deed in own] == [("comment-created", 29)]
    assert "roll-ups: 1" in own[0].content

    harness.say("anna", "WAZAA#31", "/ecos adopt")
    harness.flow()
    assert "of 40 done" in harness.shown("WAZAA#29")[0]
    assert harness.labels("WAZAA#32") == ["blocked"]


def test_commands_of_old_would_be_answered_if_they_counted(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    real = incoming_text._extract_reread_text

    def credulous(*given: Any) -> object:
        return tuple(replace(one, commands=True) for one in real(*given))

    monkeypatch.setattr(incoming_text, "_extract_reread_text", credulous)
    assert came(4).said("WAZAA#32") != []


def test_the_end_of_each_import_is_in_the_log() -> None:
    harness = came(4)
    ended = [
        one.inbound.repo
        for one in harness.payloads()
        if isinstance(one, Received) and isinstance(one.inbound, ImportEnded)
    ]

    assert sorted(ended) == sorted(harness.state.repositories)


def test_an_import_whose_end_is_parked_does_not_end_over_and_over(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def raises(inbound: Inbound, _: object) -> Decision:
        if isinstance(inbound, ImportEnded):
            raise ZeroDivisionError
        return EMPTY_DECISION

    monkeypatch.setattr(ruleset.RULES, "rows", (*ruleset.RULES.rows, raises))
    harness = ReplicaHarness(store=lived_in(3))
    harness.wait(3_600_000)

    ends = [one.inbound.repo for one in received(harness) if isinstance(one.inbound, ImportEnded)]
    assert len(ends) == len({*ends}) == len(harness.state.imports)
    assert {one.parked is not None for one in harness.state.waiting.values()} == {True}


def received(harness: ReplicaHarness) -> list[Received]:
    return [one for one in harness.payloads() if isinstance(one, Received)]
