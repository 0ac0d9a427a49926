"""Existing issues and comments are imported once, even across crashes, and their commands get no replies."""

import re
from collections.abc import Iterator
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import DAY, CommentId, Instant, Permission, RepoName
from bot.github import reader
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.inputs import incoming_text, text_parsing
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.rules import ruleset
from bot.orchestrator.sync.import_worker import MAX_UNDECIDED_CAUSES
from bot.record.entry import Proposal
from bot.record.import_pages import PageListed, RelationSummary
from bot.record.inbound import ImportEnded, Inbound, ItemWritten, TextRereadDue
from bot.record.payload import Received
from tests.conftest import LONG
from tests.lab.sandbox.client import START
from tests.orchestrator.sync.import_harness import MANY, WAZAA, build_store_with_history, drop_webhooks_from_store
from tests.replica.bugs_harness import list_parked_reasons, plant_exception, retry_parked_events
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


def came(
    items: int = MANY, course: SimulationSettings | None = None, plan: FaultSchedule | None = None
) -> ReplicaHarness:
    harness = ReplicaHarness(course, plan or FaultSchedule(), store=build_store_with_history(items))
    harness.run_until_idle()
    return harness


@pytest.fixture(scope="module")
def arrived() -> ReplicaHarness:
    """Nobody writes into it."""
    return came()


def asked(harness: ReplicaHarness, end: str) -> int:
    """How often a path with this end was read."""
    return sum(isinstance(entry, Requested) and entry.path.endswith(end) for entry in harness.world.journal)


def imported(harness: ReplicaHarness) -> list[str]:
    """The causes, each once."""
    entries = [committed.entry for committed in harness.history.read() if committed.first]
    return [entry.key for entry in entries if entry.kind == "received" and entry.key[:7] == "import:"]


def test_import_records_all_existing_issues_and_links(arrived: ReplicaHarness) -> None:
    harness = arrived

    assert not harness.state.imports
    assert len(harness.state.items) == len(harness.world.store.issues)
    parts = {link for link in harness.list_links() if link[1] == "part-of"}
    waits = {link for link in harness.list_links() if link[1] == "depends-on"}
    assert (len(parts), len(waits)) == (MANY, MANY // 2), "those of rita are unconfirmed"
    assert len(harness.list_links(confirmed=False)) == MANY + MANY * 3 // 4, "a bot says nothing"


def test_import_runs_no_old_commands_and_writes_rollup_once(arrived: ReplicaHarness) -> None:
    harness = arrived

    assert [effect for effect in harness.iter_app_writes() if effect.kind.startswith("reaction")] == []
    shown = [deed for deed in harness.iter_app_writes() if deed.kind.startswith("comment") and deed.by == "ecos[bot]"]
    kinds = ["comment-created", "comment-pinned"]
    assert [(deed.kind, deed.number) for deed in shown] == [(kind, 29) for kind in kinds]
    assert f"of {MANY} done" in shown[0].content
    assert ("WAZAA#32", "uses", "WAZAA#31") not in harness.list_links(confirmed=False)


@pytest.mark.long
def test_rollup_is_rewritten_when_writes_are_not_deferred_during_import(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.import_worker.ImportWorker.should_delay_refresh", lambda *_: False)
    harness = came(40)

    edits = [deed for deed in harness.iter_app_writes() if deed.kind == "comment-edited"]
    assert edits


def test_import_gets_each_authors_permission_from_one_collaborator_request(arrived: ReplicaHarness) -> None:
    harness = arrived

    assert asked(harness, "WAZAA/issues") + asked(harness, "WAZAA/issues/comments") == 4 + 3
    assert asked(harness, "WAZAA/collaborators") == 1
    assert asked(harness, "/permission") == 0
    rights = {
        (statement.provenance.login, statement.provenance.right) for statement in harness.state.statements.values()
    }
    assert rights == {("anna", Permission.ADMIN), ("tom", Permission.TRIAGE), ("rita", Permission.READ)}


@pytest.mark.long
def test_import_fetches_each_authors_permission_once_without_collaborator_list() -> None:
    refused = Rule(ErrorStatus(404), method="GET", path="/collaborators$", times=9)
    harness = came(120, plan=FaultSchedule(rules=(refused,)))

    assert [asked(harness, f"{login}/permission") for login in ("anna", "tom", "rita")] == [1, 1, 1]
    assert len({link for link in harness.list_links() if link[1] == "depends-on"}) == 60


def test_finished_import_is_not_repeated_after_restart() -> None:
    harness = came(20)
    causes = imported(harness)
    harness.crash_and_restart()
    harness.run_until_idle()

    assert imported(harness) == causes
    assert asked(harness, "WAZAA/issues") == 1


@pytest.mark.long
def test_import_gives_same_result_after_crash_at_any_step() -> None:
    calm = came(6)
    everything = (calm.list_links(confirmed=False), set(calm.state.items), calm.list_roll_up_texts("WAZAA#29"))
    for nth in range(0, len(calm.effects), 1 if LONG else 29):
        harness = came(6, SimulationSettings(crashes=frozenset({nth, nth + 40})))
        assert not harness.state.imports
        known = (harness.list_links(confirmed=False), set(harness.state.items), harness.list_roll_up_texts("WAZAA#29"))
        assert known == everything, f"after a crash before effect {nth}"


@pytest.mark.parametrize("path", ["WAZAA/issues$", "WAZAA/issues/comments$"])
def test_import_warns_and_retries_after_502(path: str) -> None:
    harness = came(6, plan=FaultSchedule(rules=(Rule(ErrorStatus(502), method="GET", path=path, times=3),)))

    assert not harness.state.imports
    assert len(harness.state.items) == len(harness.world.store.issues)
    assert [warning for warning in harness.warnings if "import of gerivdb/WAZAA" in warning]


def test_edit_during_import_wins_over_listed_text() -> None:
    harness = ReplicaHarness(store=build_store_with_history(20))
    while not asked(harness, "WAZAA/issues"):
        harness.step()
    harness.act(acts.EditIssue("tom", WAZAA, 33, title="Newer", body="Part of #31"))
    comment = next(
        stored_comment for stored_comment in harness.world.store.comments.values() if stored_comment.on.number == 32
    )
    while not asked(harness, "WAZAA/issues/comments"):
        harness.step()
    harness.edit_comment("anna", CommentId(comment.id), "Depends on #30")
    harness.run_until_idle()

    mine = {link for link in harness.list_links() if link[0] in ("WAZAA#33", "WAZAA#32")}
    assert ("WAZAA#33", "part-of", "WAZAA#31") in mine
    assert ("WAZAA#33", "part-of", "WAZAA#29") not in mine
    assert ("WAZAA#32", "depends-on", "WAZAA#30") in mine
    assert ("WAZAA#32", "depends-on", "FLUENCE#20") not in mine


def test_issue_deleted_during_import_stays_deleted() -> None:
    harness = ReplicaHarness(store=build_store_with_history(20))
    while not imported(harness):
        harness.step()
    harness.act(acts.DeleteIssue("anna", WAZAA, 45))
    harness.run_until_idle()

    assert parse_issue_name("WAZAA#45").number not in {item.number for item in harness.state.items}


@pytest.mark.long
@pytest.mark.parametrize("few", [MAX_UNDECIDED_CAUSES, 10_000], ids=["as shipped", "without the pause"])
def test_import_pauses_while_live_events_are_waiting(few: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.import_worker.MAX_UNDECIDED_CAUSES", few)
    slow = Rule(ErrorStatus(502), method="GET", path="tom/permission$", times=80)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(slow,)), store=build_store_with_history(60))
    while len(imported(harness)) < 5:
        harness.step()
    for nth in range(40, 80):
        harness.comment("tom", f"WAZAA#{nth}", "/ecos help")
    harness.run_until_idle()

    crowded = sum(crowd > MAX_UNDECIDED_CAUSES + 2 for crowd in _others_before_each_piece(harness))
    assert (crowded <= 2) is (few == MAX_UNDECIDED_CAUSES), "one of each installation was on its way"


def test_import_skips_parsing_lookups_and_logging_for_texts_without_references(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(build_seeded_store())
    for nth in range(50):
        world.act(acts.OpenIssue("tom", WAZAA, "Work", f"See a/b, @anna & *{nth}*."), START)
        world.act(acts.Comment("rita", WAZAA, 31, f"/ecos help {nth}"), START)
    plant_exception(monkeypatch, text_parsing, "read_text", lambda _: True)
    harness = ReplicaHarness(store=drop_webhooks_from_store(world))
    harness.run_until_idle()

    assert len(harness.state.items) == len(harness.world.store.issues)
    assert (list_parked_reasons(harness), asked(harness, "/collaborators"), asked(harness, "/permission")) == ([], 0, 0)
    assert not [text for text in harness.proposed_texts.values() if text.startswith("/ecos")]
    assert len([cause for cause in imported(harness) if f":{harness.get_item_id('WAZAA#29').repo}/" in cause]) < 8


def test_import_never_fetches_referenced_issues_individually() -> None:
    """They name later items, those of a later repository, and numbers that name nothing."""
    world, old = World(build_seeded_store()), Instant(START - DAY)
    for nth in range(120):
        body = f"Uses #{151 - nth}, feeds Extension#1, as in #{5000 + nth}"
        world.act(acts.OpenIssue("tom", WAZAA, "Work", body), old)
    harness = ReplicaHarness(store=drop_webhooks_from_store(world))
    harness.run_until_idle()

    assert len(harness.list_links()) == 2 * 120
    paths = (entry.path for entry in harness.world.journal if isinstance(entry, Requested))
    assert [path for path in paths if re.search(r"/issues/\d+$", path)] == []


def related() -> Store:
    """WAZAA#32 to #34 are parts of FLUENCE#20. #33 waits for #34, and #34 for DevTools#162."""
    world = World(build_seeded_store())
    for number in (32, 33, 34):
        world.act(acts.OpenIssue("tom", WAZAA, "Work"), START)
        world.act(acts.AddSubIssue("anna", WAZAA, number, parse_issue_name("FLUENCE#20")), START)
    world.act(acts.Block("anna", WAZAA, 33, parse_issue_name("WAZAA#34")), START)
    world.act(acts.Block("anna", WAZAA, 34, parse_issue_name("DevTools#162")), START)
    return drop_webhooks_from_store(world)


RELATED = {
    *((f"WAZAA#{number}", "part-of", "FLUENCE#20") for number in (32, 33, 34)),
    ("WAZAA#33", "depends-on", "WAZAA#34"),
    ("WAZAA#34", "depends-on", "DevTools#162"),
}


def test_existing_github_sub_issues_and_dependencies_are_imported() -> None:
    harness = ReplicaHarness(store=related())
    harness.run_until_idle()

    assert harness.list_links() == RELATED
    assert harness.list_labels("WAZAA#33") == ["blocked"]
    assert asked(harness, "/blocked_by") == 2
    assert [effect.kind for effect in harness.iter_app_writes() if "label" not in effect.kind] == []


def test_ledger_of_older_version_backfills_github_relations_once(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as older:
        older.setattr(reader, "RelationSummary", lambda number, *_: RelationSummary(number))
        older.setattr(decision_worker, "RULES_VERSION", 7)
        harness = ReplicaHarness(store=related())
        harness.run_until_idle()
    assert harness.list_links() == set()
    assert asked(harness, "/blocked_by") + asked(harness, "/parent") == 0, "the lists lack the fields"

    for _ in range(2):
        harness.crash_and_restart()
        harness.run_until_idle()
        assert harness.list_links() == RELATED
        assert asked(harness, "/blocked_by") == 2 * 2, "listed, and checked: ecos may have made them"


def test_check_of_blocked_pull_request_never_passes_during_import() -> None:
    world = World(build_seeded_store())
    world.act(acts.OpenPull("tom", WAZAA, "A change", "Blocked by #31", 50), START)
    pause = Rule(ErrorStatus(502), method="GET", path="Extension/issues$", times=3)
    harness = ReplicaHarness(
        plan=FaultSchedule(rules=(pause,)),
        policy=build_test_policy(checks="gate"),
        store=drop_webhooks_from_store(world),
    )
    branch, seen = harness.world.store.issues[harness.get_item_id("WAZAA#50")].branch, set()
    assert branch is not None
    while not harness.is_simulation_idle():
        harness.step()
        seen |= {check_run.conclusion for check_run in harness.world.store.checks_of(branch.head)}

    assert seen == {"failure"}


def test_blocker_deleted_during_relation_import_stays_deleted() -> None:
    world = World(build_seeded_store())
    for number in range(32, 42):
        world.act(acts.OpenIssue("tom", WAZAA, "Work"), START)
        world.act(acts.Block("anna", WAZAA, 29, parse_issue_name(f"WAZAA#{number}")), START)
        world.act(acts.Block("anna", WAZAA, number, parse_issue_name("WAZAA#31")), START)
    harness = ReplicaHarness(store=drop_webhooks_from_store(world))
    while asked(harness, "/blocked_by") < 3:
        harness.step()
    harness.act(acts.DeleteIssue("anna", WAZAA, 32))
    harness.run_until_idle()

    assert harness.get_item_id("WAZAA#32") not in harness.state.items
    assert len(harness.list_links()) == 2 * 9


def test_import_finds_comment_that_shifted_to_previous_page_during_long_pause() -> None:
    world, texts = World(build_seeded_store()), ["Hello"] * 100 + ["Depends on #30"]
    said = [world.act(acts.Comment("anna", WAZAA, 31, text), START) for text in texts]
    away = Rule(ErrorStatus(502), method="GET", path="WAZAA/issues/comments$", skip=1, times=8)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(away,)), store=drop_webhooks_from_store(world))
    harness.wait(30_000)
    harness.act(acts.DeleteComment("anna", CommentId(said[0].id)))
    harness.run_until_idle()

    assert harness.list_links() == {("WAZAA#31", "depends-on", "WAZAA#30")}


def test_import_splits_long_texts_across_log_entries_to_stay_under_size_limit() -> None:
    world, long = World(build_seeded_store()), "#31\n\n```\n" + "x" * 60_000
    for _ in range(10):
        world.act(acts.OpenIssue("stranger", WAZAA, "Log", long), START)
        world.act(acts.Comment("stranger", WAZAA, 29, long), START)
    harness = ReplicaHarness(store=drop_webhooks_from_store(world))
    harness.run_until_idle()

    entries = (effect for effect in harness.effects if isinstance(effect, Proposal))
    assert max(sum(len(text.content) for text in proposal.texts) for proposal in entries) < 300_000
    assert len(harness.state.statements) == 20


def test_import_page_parked_before_crash_is_split_into_single_texts_after_restart(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    plant_exception(monkeypatch, text_parsing, "read_text", lambda text: text.endswith("\n\n4"))
    harness = ReplicaHarness(store=build_store_with_history(8))
    while not list_parked_reasons(harness):
        harness.step()
    harness.crash_and_restart()
    harness.run_until_idle()

    assert {type(inbound) for inbound in harness.replica.inbounds.values()} == {TextRereadDue}


def test_import_parks_text_that_crashes_parser_and_reads_rest_of_page(monkeypatch: pytest.MonkeyPatch) -> None:
    plant_exception(monkeypatch, text_parsing, "read_text", lambda text: text.endswith("\n\n4"))
    harness = came(8)

    assert list_parked_reasons(harness) == ["ZeroDivisionError while gathering"]
    assert not harness.state.imports
    assert {source for source, relation, _ in harness.list_links() if relation == "depends-on"} == {
        "WAZAA#32",
        "WAZAA#33",
        "WAZAA#37",
    }


def test_unreadable_issue_is_parked_and_imported_on_retry() -> None:
    with pytest.MonkeyPatch.context() as patch:
        plant_exception(patch, reader, "convert_issue", lambda issue: issue.title == "Work 2")
        harness = came(4)

    assert list_parked_reasons(harness) == ["ZeroDivisionError while reading a page of issues"]
    assert len(harness.state.items) == len(harness.world.store.issues) - 1
    retry_parked_events(harness)
    assert ("WAZAA#34", "part-of", "WAZAA#29") in harness.list_links()


def _others_before_each_piece(harness: ReplicaHarness) -> Iterator[int]:
    """How many causes of others were undecided when a piece was received."""
    undecided: set[str] = set()
    for entry in (committed.entry for committed in harness.history.read() if committed.first):
        ours = entry.key.startswith("import:")
        if entry.kind == "received" and ours:
            yield len(undecided)
        elif entry.kind == "received":
            undecided.add(entry.key)
        elif entry.kind == "decided":
            undecided.discard(entry.key)


@pytest.mark.long
def test_import_resumes_from_next_page_after_crash() -> None:
    harness = ReplicaHarness(store=build_store_with_history())
    while asked(harness, "WAZAA/issues/comments") < 3:
        harness.step()
    harness.crash_and_restart()
    harness.run_until_idle()

    assert (asked(harness, "WAZAA/issues"), asked(harness, "WAZAA/issues/comments")) == (4, 3 + 1)
    assert len({link for link in harness.list_links() if link[1] == "depends-on"}) == MANY // 2


def test_stalled_import_does_not_block_rollup_update() -> None:
    unlisted = Rule(ErrorStatus(404), method="GET", path="/collaborators$", times=9)
    rule = Rule(ErrorStatus(502), method="GET", path="rita/permission$", times=30)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(unlisted, rule)), store=build_store_with_history(12))
    harness.wait(5_000)
    harness.comment("anna", "WAZAA#29", "Uses #31")
    harness.wait(120_000)

    assert harness.state.imports
    assert "uses" in harness.list_roll_up_texts("WAZAA#29")[0]
    harness.run_until_idle()


def test_stalled_private_import_does_not_delay_public_rollup() -> None:
    world = World(build_seeded_store())
    world.act(acts.OpenIssue("anna", RepoName("gerivdb", "Vault"), "Secret", "See #99"), START)
    stalled = Rule(ErrorStatus(502), method="GET", path="Vault/issues/99$", times=30)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(stalled,)), store=drop_webhooks_from_store(world))
    harness.wait(10_000)
    harness.comment("anna", "WAZAA#29", "Uses #31")
    harness.wait(10_000)

    assert harness.get_item_id("Vault#7").repo in harness.state.imports
    assert harness.list_roll_up_texts("WAZAA#29")


def test_import_stops_when_repository_is_removed_and_restarts_when_readded() -> None:
    harness = ReplicaHarness(store=build_store_with_history(20))
    while len(imported(harness)) < 5:
        harness.step()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    harness.run_until_idle()
    assert not harness.state.imports
    assert {item.repo for item in harness.state.items}.isdisjoint({harness.get_item_id("WAZAA#29").repo})

    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"), WAZAA)))
    harness.run_until_idle()
    assert not harness.state.imports
    assert len([link for link in harness.list_links() if link[1] == "part-of"]) == 20


@pytest.mark.parametrize("kind", [ItemWritten, PageListed])
def test_late_import_event_of_removed_repository_is_ignored(kind: type[ItemWritten | PageListed]) -> None:
    harness = came(4)
    pieces = [harness.get_inbound(cause) for cause in imported(harness)]
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (RepoName("gerivdb", "FLUENCE"),)))
    harness.run_until_idle()
    wazaa = harness.get_item_id("WAZAA#29").repo
    piece = next(
        inbound
        for inbound in pieces
        if isinstance(inbound, kind) and inbound.source.repository and inbound.source.repository.id == wazaa
    )
    harness.propose(Received(piece), "import:late")
    harness.run_until_idle()

    assert "import:late" not in harness.state.waiting_causes, "it is decided, not parked"
    assert wazaa not in {item.repo for item in harness.state.items}
    assert wazaa not in harness.state.repositories


def test_import_posts_only_one_preview_comment_until_adopt_command() -> None:
    harness = ReplicaHarness(policy=build_test_policy(adopted=[]), store=build_store_with_history(40))
    harness.run_until_idle()
    own = [deed for deed in harness.iter_app_writes() if deed.by == "ecos[bot]"]
    assert [(deed.kind, deed.number) for deed in own] == [("comment-created", 29)]
    assert "roll-ups: 1" in own[0].content

    harness.comment("anna", "WAZAA#31", "/ecos adopt")
    harness.run_until_idle()
    assert "of 40 done" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert harness.list_labels("WAZAA#32") == ["blocked"]


def test_imported_commands_are_answered_when_their_suppression_is_disabled(monkeypatch: pytest.MonkeyPatch) -> None:
    real = incoming_text._extract_reread_text

    def credulous(*given: Any) -> object:
        return tuple(replace(text, commands=True) for text in real(*given))

    monkeypatch.setattr(incoming_text, "_extract_reread_text", credulous)
    assert came(4).list_reply_texts("WAZAA#32") != []


def test_end_of_import_is_logged_for_each_repository() -> None:
    harness = came(4)
    ended = [
        payload.inbound.repo
        for payload in harness.list_payloads()
        if isinstance(payload, Received) and isinstance(payload.inbound, ImportEnded)
    ]

    assert sorted(ended) == sorted(harness.state.repositories)


def test_parked_import_ended_event_is_not_logged_again(monkeypatch: pytest.MonkeyPatch) -> None:
    def raises(inbound: Inbound, _: object) -> Decision:
        if isinstance(inbound, ImportEnded):
            raise ZeroDivisionError
        return EMPTY_DECISION

    monkeypatch.setattr(ruleset.RULES, "rows", (*ruleset.RULES.rows, raises))
    harness = ReplicaHarness(store=build_store_with_history(3))
    harness.wait(3_600_000)

    ends = [payload.inbound.repo for payload in received(harness) if isinstance(payload.inbound, ImportEnded)]
    assert len(ends) == len({*ends}) == len(harness.state.imports)
    assert {waiting.parked is not None for waiting in harness.state.waiting_causes.values()} == {True}


def received(harness: ReplicaHarness) -> list[Received]:
    return [payload for payload in harness.list_payloads() if isinstance(payload, Received)]


def test_new_import_does_not_wait_for_the_retry_of_one_that_keeps_failing() -> None:
    failing = RepoName("gerivdb", "FLUENCE")
    rule = Rule(ErrorStatus(502), method="GET", path="/FLUENCE/issues$", times=1_000)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(rule,)), store=build_store_with_history(2))
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (failing,)))
    while asked(harness, "/FLUENCE/issues") < 9:
        harness.step()

    harness.act(acts.ChooseRepositories("anna", "gerivdb", (failing, WAZAA)))
    harness.wait(20_000)

    assert harness.get_item_id("WAZAA#29") in harness.state.items
    assert asked(harness, "/FLUENCE/issues") <= 10
