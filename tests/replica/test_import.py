"""What a repository held before ecos came is read once, whatever dies meanwhile, and nobody is answered for it."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache

import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.store import Store
from bot.lab.sandbox.world import World
from bot.orchestrator import incoming_text, ruleset
from bot.orchestrator.decision import NOTHING, Decision
from bot.orchestrator.import_pages import BATCH
from bot.orchestrator.import_worker import FEW
from bot.record.entry import Proposal
from bot.record.inbound import CommentWritten, ImportEnded, Inbound, ItemWritten
from bot.record.payload import Decided, Received
from bot.vocabulary import CommentId, RepoName
from tests.conftest import LONG
from tests.replica.village import Village, place, policy, village_store
from tests.replica.virtual import Course, Life
from tests.sandbox.client import START

MANY = 300
WAZAA = RepoName("gerivdb", "WAZAA")


@cache
def lived_in(items: int = MANY) -> Store:
    """The village after people wrote so many items and comments in it, of which no webhook is left."""
    world = World(village_store())
    for nth in range(items):
        opened = world.act(acts.OpenIssue("tom", WAZAA, f"Work {nth}", "Part of #29"), START)
        assert opened.number is not None
        text = f"Depends on FLUENCE#20\n\n/ecos link #31 as uses\n\n{nth}"
        by = ("anna", "tom", "rita", "renobot")[nth % 4]
        world.act(acts.Comment(by, WAZAA, opened.number, text), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def came(items: int = MANY, course: Course | None = None, plan: FaultPlan | None = None) -> Village:
    village = Village(course, plan or FaultPlan(), store=lived_in(items))
    village.flow()
    return village


@pytest.fixture(scope="module")
def arrived() -> Village:
    """Nobody writes into it."""
    return came()


def asked(village: Village, end: str) -> int:
    """How often a path with this end was read."""
    return sum(
        isinstance(one, Requested) and one.path.endswith(end) for one in village.world.journal
    )


def imported(village: Village) -> list[str]:
    """The causes, each once."""
    entries = [one.entry for one in village.history.read() if one.first]
    return [one.key for one in entries if one.kind == "received" and one.key[:7] == "import:"]


def test_all_that_was_there_is_known_and_linked(arrived: Village) -> None:
    village = arrived

    assert not village.state.imports
    assert len(village.state.items) == len(village.world.store.issues)
    parts = {link for link in village.links() if link[1] == "part-of"}
    waits = {link for link in village.links() if link[1] == "depends-on"}
    assert (len(parts), len(waits)) == (MANY, MANY // 2), "those of rita are unconfirmed"
    assert len(village.links(confirmed=False)) == MANY + MANY * 3 // 4, "a bot says nothing"


def test_nobody_is_answered_and_what_shows_is_written_once(arrived: Village) -> None:
    village = arrived

    assert [one for one in village.deeds() if one.kind.startswith("reaction")] == []
    shown = [
        deed
        for deed in village.deeds()
        if deed.kind.startswith("comment") and deed.by == "ecos[bot]"
    ]
    kinds = ["comment-created", "comment-pinned"]
    assert [(deed.kind, deed.number) for deed in shown] == [(kind, 29) for kind in kinds]
    assert f"of {MANY} done" in shown[0].content
    assert ("WAZAA#32", "uses", "WAZAA#31") not in village.links(confirmed=False)


def test_without_the_pause_it_would_be_written_over_and_over(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("bot.orchestrator.import_worker.ImportWorker.busy", lambda *_: False)
    village = came(40)

    edits = [deed for deed in village.deeds() if deed.kind == "comment-edited"]
    assert edits


def test_an_author_is_asked_about_once_a_page(arrived: Village) -> None:
    village = arrived

    pages = asked(village, "WAZAA/issues") + asked(village, "WAZAA/issues/comments")
    assert pages == 4 + 3
    assert asked(village, "tom/permission") <= pages + 1, (
        "at the end of another import all are asked anew"
    )
    assert asked(village, "anna/permission") <= 3
    decided = [one for one in village.payloads() if isinstance(one, Decided) and one.facts]
    stated = [one for one in decided if one.cause.startswith("import:") and "@" in one.cause]
    assert all(len(one.observed.permissions) == 1 for one in stated if _links(one))


def _links(decided: Decided) -> bool:
    return any(type(fact).__name__ == "EvidenceStated" for fact in decided.facts)


def test_it_is_imported_once_however_often_ecos_starts() -> None:
    village = came(20)
    causes = imported(village)
    village.die()
    village.flow()

    assert imported(village) == causes
    assert asked(village, "WAZAA/issues") == 1


@pytest.mark.long
def test_a_crash_before_any_effect_imports_the_same() -> None:
    calm = came(6)
    everything = (calm.links(confirmed=False), set(calm.state.items), calm.shown("WAZAA#29"))
    for nth in range(0, len(calm.effects), 1 if LONG else 29):
        village = came(6, Course(crashes=frozenset({nth, nth + 40})))
        assert not village.state.imports
        known = (
            village.links(confirmed=False),
            set(village.state.items),
            village.shown("WAZAA#29"),
        )
        assert known == everything, f"after a crash before effect {nth}"
        assert sorted(_things(village)) == sorted(_things(calm)), f"before effect {nth}"


def _things(village: Village) -> list[str]:
    """What was imported, whatever the entry that brought its repository."""
    return [cause.split(":", 2)[2] for cause in imported(village)]


@pytest.mark.parametrize("path", ["WAZAA/issues$", "WAZAA/issues/comments$"])
def test_an_outage_is_waited_out(path: str) -> None:
    village = came(6, plan=FaultPlan(rules=(Rule(Status(502), method="GET", path=path, times=3),)))

    assert not village.state.imports
    assert len(village.state.items) == len(village.world.store.issues)
    assert [one for one in village.warnings if "import of gerivdb/WAZAA" in one]


def test_what_is_written_meanwhile_wins_over_the_list() -> None:
    village = Village(store=lived_in(20))
    while not asked(village, "WAZAA/issues"):
        village.step()
    village.act(acts.EditIssue("tom", WAZAA, 33, title="Newer", body="Part of #31"))
    comment = next(one for one in village.world.store.comments.values() if one.on.number == 32)
    while not asked(village, "WAZAA/issues/comments"):
        village.step()
    village.edit("anna", CommentId(comment.id), "Depends on #30")
    village.flow()

    mine = {link for link in village.links() if link[0] in ("WAZAA#33", "WAZAA#32")}
    assert ("WAZAA#33", "part-of", "WAZAA#31") in mine
    assert ("WAZAA#33", "part-of", "WAZAA#29") not in mine
    assert ("WAZAA#32", "depends-on", "WAZAA#30") in mine
    assert ("WAZAA#32", "depends-on", "FLUENCE#20") not in mine


def test_what_is_deleted_while_it_is_listed_does_not_come_back() -> None:
    village = Village(store=lived_in(20))
    while not imported(village):
        village.step()
    village.act(acts.DeleteIssue("anna", WAZAA, 45))
    village.flow()

    assert place("WAZAA#45").number not in {item.number for item in village.state.items}


def test_who_speaks_meanwhile_goes_first() -> None:
    village = Village(store=lived_in(60))
    while len(imported(village)) < 5:
        village.step()
    for nth in range(40, 80):
        village.say("tom", f"WAZAA#{nth}", "/ecos help")
    village.flow()

    crowds = list(_others_before_each_piece(village))
    assert len(crowds) > 60
    assert max(crowds) >= FEW, "people did speak"
    assert sum(crowd > FEW + 2 for crowd in crowds) <= 2, "one of each installation was on its way"


def test_texts_without_links_share_their_commits(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(village_store())
    for _ in range(BATCH * 2):
        world.act(acts.OpenIssue("tom", WAZAA, "Work", "Plain words."), START)
    for nth in range(3):
        world.act(acts.OpenIssue("tom", WAZAA, "More", f"Part of #{40 + nth}"), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    sizes, append = [], Life.append

    async def counted(life: Life, batch: Sequence[Proposal]) -> object:
        sizes.append(len(batch))
        return await append(life, batch)

    monkeypatch.setattr(Life, "append", counted)
    village = Village(store=replace(world.store, deliveries=Map()))
    village.flow()

    assert sizes.count(BATCH) == 2
    assert len(village.state.items) == len(village.world.store.issues)
    assert len(village.links()) == 3
    assert asked(village, "/collaborators/tom/permission") == 1


def _others_before_each_piece(village: Village) -> Iterator[int]:
    """How many causes of others were undecided when a piece was received."""
    undecided: set[str] = set()
    for entry in (one.entry for one in village.history.read() if one.first):
        ours = entry.key.startswith("import:")
        if entry.kind == "received" and ours:
            yield len(undecided)
        elif entry.kind == "received":
            undecided.add(entry.key)
        elif entry.kind == "decided":
            undecided.discard(entry.key)


def test_what_was_taken_in_before_a_crash_is_not_received_again() -> None:
    village = Village(store=lived_in(60))
    while len(imported(village)) < 40:
        village.step()
    village.die()
    village.flow()

    again = [one.entry.key for one in village.history.read() if not one.first]
    assert len([key for key in again if key.startswith("import:")]) <= 1


def test_nobody_waits_for_an_import_that_stands_still() -> None:
    rule = Rule(Status(502), method="GET", path="rita/permission$", times=30)
    village = Village(plan=FaultPlan(rules=(rule,)), store=lived_in(12))
    village.wait(5_000)
    village.say("anna", "WAZAA#29", "Uses #31")
    village.wait(120_000)

    assert village.state.imports
    assert "uses" in village.shown("WAZAA#29")[0]
    village.flow()


def test_nothing_in_the_open_waits_for_an_import_in_hiding() -> None:
    world = World(village_store())
    for nth in range(MANY):
        world.act(acts.OpenIssue("anna", RepoName("gerivdb", "Vault"), f"Secret {nth}"), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    village = Village(store=world.store)
    vault = village.id("Vault#7").repo
    while vault not in village.state.imports or min(village.state.imports) != vault:
        village.step()

    village.say("anna", "WAZAA#29", "Uses #31")
    while not village.shown("WAZAA#29"):
        village.step()

    assert vault in village.state.imports
    village.flow()


def test_a_repository_that_goes_is_not_imported_on_and_one_that_comes_back_is_anew() -> None:
    village = Village(store=lived_in(20))
    while len(imported(village)) < 5:
        village.step()
    village.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    village.flow()
    assert not village.state.imports
    assert {item.repo for item in village.state.items}.isdisjoint({village.id("WAZAA#29").repo})

    village.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"), WAZAA)))
    village.flow()
    assert not village.state.imports
    assert len([link for link in village.links() if link[1] == "part-of"]) == 20


@pytest.mark.parametrize("kind", [ItemWritten, CommentWritten])
def test_what_was_listed_of_a_repository_that_went_is_nothing(
    kind: type[ItemWritten | CommentWritten],
) -> None:
    village = came(4)
    pieces = [village.inbound(cause) for cause in imported(village)]
    village.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    village.flow()
    piece = next(one for one in pieces if isinstance(one, kind) and one.source.repository)
    village.propose(Received(piece), "import:late")
    village.flow()

    assert "import:late" not in village.state.waiting, "it is decided, not parked"
    assert piece.item.id not in village.state.items
    assert piece.item.id.repo not in village.state.repositories


def test_nothing_is_written_before_it_is_adopted_but_the_one_comment() -> None:
    village = Village(policy=policy(adopted=[]), store=lived_in(40))
    village.flow()
    own = [deed for deed in village.deeds() if deed.by == "ecos[bot]"]
    assert [(deed.kind, deed.number) for deed in own] == [("comment-created", 29)]
    assert "roll-ups: 1" in own[0].content

    village.say("anna", "WAZAA#31", "/ecos adopt")
    village.flow()
    assert "of 40 done" in village.shown("WAZAA#29")[0]
    assert village.labels("WAZAA#32") == ["blocked"]


def test_commands_of_old_would_be_answered_if_they_counted(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    real = incoming_text._comment

    def credulous(inbound: CommentWritten, *rest: object) -> object:
        return tuple(
            type(one)(one.origin, one.text, one.before, one.by, one.at, commands=True)
            for one in real(inbound, *rest)  # type: ignore[arg-type]
        )

    monkeypatch.setattr(incoming_text, "_comment", credulous)
    assert came(4).said("WAZAA#32") != []


def test_the_end_of_each_import_is_in_the_log() -> None:
    village = came(4)
    ended = [
        one.inbound.repo
        for one in village.payloads()
        if isinstance(one, Received) and isinstance(one.inbound, ImportEnded)
    ]

    assert sorted(ended) == sorted(village.state.repositories)


def test_an_import_whose_end_is_parked_does_not_end_over_and_over(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def raises(inbound: Inbound, _: object) -> Decision:
        if isinstance(inbound, ImportEnded):
            raise ZeroDivisionError
        return NOTHING

    monkeypatch.setattr(ruleset, "RULES", (*ruleset.RULES, raises))
    village = Village(store=lived_in(3))
    village.wait(3_600_000)

    ends = [one.inbound.repo for one in received(village) if isinstance(one.inbound, ImportEnded)]
    assert len(ends) == len({*ends}) == len(village.state.imports)
    assert {one.parked is not None for one in village.state.waiting.values()} == {True}


def received(village: Village) -> list[Received]:
    return [one for one in village.payloads() if isinstance(one, Received)]
