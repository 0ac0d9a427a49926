"""With Anna's token, GitHub shows her as the author of all that ecos writes. Only her own acts may be
attributed to her.
"""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, CommentId, Duration, Index, Permission
from bot.features.plans.drafts.approved import DraftApproved
from bot.github.own.journal import SCHEMA
from bot.github.own.seal import append_seal
from bot.github.port import Call
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Fault, FaultSchedule, LateWrite, Rates, Rule, TimeoutAfter, TimeoutBefore
from bot.messaging.database import LazyDatabase
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.payload import Decided, Received
from bot.runner_api.agent_tools import Context, Discovered
from bot.state.feature_tables.claims import CLAIMS
from tests.choice import mark_long_except
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section
from tests.features.plans.drafts.drafts_harness import PLAN as PLAN_TEXT
from tests.features.upkeep.polling.harness import PollingHarness
from tests.features.upkeep.polling.own_writes_harness import (
    CHORE,
    FLUENCE,
    LINKS,
    PLAN,
    WAZAA,
    WORK,
    PollingAgentHarness,
    find_roll_up_comment,
    start_with_each_kind_of_write,
)
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

KINDS = {"comment-created", "reaction-created", "label-added", "sub-issue-added", "blocker-added"}


def assert_written_once_and_not_by_anna(harness: PollingHarness) -> None:
    assert harness.heard_from("anna") == []
    assert harness.list_links(confirmed=False) == LINKS
    assert (len(harness.list_reply_texts(CHORE)), len(harness.list_roll_up_texts(PLAN))) == (1, 1)
    assert harness.list_labels(CHORE) == ["blocked"]


def test_writes_by_ecos_are_not_attributed_to_the_token_owner() -> None:
    harness = start_with_each_kind_of_write()
    assert {deed.kind for deed in harness.iter_app_writes() if deed.by == "anna"} >= KINDS
    assert_written_once_and_not_by_anna(harness)

    harness.comment("tom", CHORE, "/ecos unlink #29\n/ecos unlink FLUENCE#20\n/ecos claim")
    harness.catch_up().catch_up()
    assert harness.get_item_id(CHORE) in CLAIMS.of(harness.state)
    harness.comment("tom", CHORE, "/ecos release")
    harness.catch_up().catch_up()
    assert not harness.world.store.issues[harness.get_item_id(CHORE)].assignees
    assert (harness.heard_from("anna"), harness.list_labels(CHORE), harness.warnings) == ([], [], [])


@pytest.mark.parametrize("ahead", mark_long_except([-HOUR, HOUR], HOUR))
def test_own_issue_events_are_recognized_when_the_local_clock_is_an_hour_off(ahead: int) -> None:
    harness = PollingAgentHarness()
    harness.clock_ahead_ms = ahead
    words = ("link", "WAZAA#31", "depends", "on", "FLUENCE#20")
    harness.catch_up().propose(Received(TerminalCommandSubmitted("me", words)), "terminal")
    harness.catch_up().catch_up()
    assert harness.list_labels(CHORE) == ["blocked"]
    github = harness.replica._ports.github
    events = harness.run(github.send(Call(None, "GET", "/repos/gerivdb/WAZAA/issues/events")))
    assert {event["actor"]["id"] for event in events.body} == {PLACEHOLDER_USER_ID}


@pytest.mark.parametrize("fault", [TimeoutAfter(), TimeoutBefore(), LateWrite(Duration(14_000))])
def test_timed_out_write_is_neither_duplicated_nor_attributed_to_the_token_owner(fault: Fault) -> None:
    paths = ("comments$", "labels$", "sub_issues$", "blocked_by$")
    rules = tuple(Rule(fault, path=path, times=2) for path in paths)
    assert_written_once_and_not_by_anna(start_with_each_kind_of_write(FaultSchedule(rules)).catch_up())


@pytest.mark.long
@pytest.mark.parametrize("seed", range(4))
def test_random_faults_neither_duplicate_writes_nor_attribute_them_to_the_token_owner(seed: int) -> None:
    rates = Rates(server_error=0.05, timeout_before=0.05, timeout_after=0.3, late_write=0.3)
    harness = start_with_each_kind_of_write(FaultSchedule(rates=rates, seed=seed, stale_lists=Duration(5_000)))
    assert_written_once_and_not_by_anna(harness.catch_up().catch_up())


@pytest.mark.long
def test_crash_around_a_write_neither_duplicates_it_nor_attributes_it_to_the_token_owner() -> None:
    effects = start_with_each_kind_of_write().effects
    first = next(nth for nth, effect in enumerate(effects) if isinstance(effect, Call) and effect.is_write)
    steps = [
        nth
        for nth, effect in enumerate(effects[first:], first)
        if (effect.is_write if isinstance(effect, Call) else getattr(effect, "kind", "") == "done")
    ]
    assert len(steps) > 12
    for step in steps:
        harness = PollingHarness("anna")
        harness.course = replace(harness.course, crashes=frozenset({step}))
        harness.comment("tom", CHORE, WORK)
        assert_written_once_and_not_by_anna(harness.catch_up().catch_up().catch_up())
        assert harness.crashes == 1


def test_label_readded_by_the_user_seconds_after_ecos_added_it_belongs_to_the_user() -> None:
    harness = PollingHarness("anna")
    harness.comment("tom", CHORE, WORK)
    while not harness.list_labels(CHORE):
        harness.step()
    harness.wait(2_000)
    harness.act(acts.RemoveLabel("anna", WAZAA, 31, "blocked"))
    harness.act(acts.AddLabel("anna", WAZAA, 31, "blocked"))
    harness.catch_up()
    assert harness.heard_from("anna") == ["ItemWritten"]
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    assert harness.catch_up().list_labels(CHORE) == ["blocked"], "it is hers now"


def test_label_and_sub_issue_removed_by_the_token_owner_are_not_added_again() -> None:
    harness = start_with_each_kind_of_write()
    harness.act(acts.RemoveLabel("anna", WAZAA, 31, "blocked"))
    harness.act(acts.RemoveSubIssue("anna", WAZAA, 31, parse_issue_name(PLAN)))
    harness.catch_up().catch_up()
    assert {*harness.heard_from("anna")} == {"ItemWritten", "RelationChanged"}
    assert harness.list_labels(CHORE) == []
    assert harness.get_item_id(CHORE) not in harness.world.store.relations.parents


def test_token_owners_edit_of_the_rollup_is_attributed_to_her_and_overwritten() -> None:
    harness = start_with_each_kind_of_write()
    before = harness.list_roll_up_texts(PLAN)
    harness.edit_comment("anna", find_roll_up_comment(harness).id, "Uses DevTools#162")
    harness.catch_up().catch_up()
    assert harness.heard_from("anna") == ["CommentWritten"]
    assert (harness.list_roll_up_texts(PLAN), harness.list_links(confirmed=False)) == (before, LINKS)


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("by", ["anna", "tom"])
@pytest.mark.parametrize("where", [PLAN, "ECOYSTEM#236"])
def test_pasted_copy_of_an_ecos_comment_belongs_to_its_poster_and_is_not_edited(by: str, where: str) -> None:
    harness = PollingHarness("anna")
    harness.comment("tom", CHORE, WORK)
    while not harness.list_roll_up_texts(PLAN):
        harness.step()
    harness.wait(1_000)
    texts = [
        find_roll_up_comment(harness).body,
        f"{find_roll_up_comment(harness).body}\n\n/ecos link DevTools#162 as uses",
    ]
    texts.append(harness.list_own_comments(CHORE)[0].body)
    copies = {harness.comment(by, where, text): text for text in texts}
    harness.catch_up()
    assert (where, "uses", "DevTools#162") in harness.list_links()
    assert harness.heard_from(by).count("CommentWritten") == len(copies) + (by == "tom")

    harness.act(acts.DeleteComment("anna", find_roll_up_comment(harness).id))
    harness.comment("anna", "Extension#1", "Part of WAZAA#29")
    harness.catch_up().catch_up()
    assert "Extension" in find_roll_up_comment(harness).body
    assert {comment_id: harness.world.store.comments[comment_id].body for comment_id in copies} == copies


def test_ecos_removes_its_own_reactions_but_not_those_of_the_token_owner() -> None:
    harness = PollingHarness("anna")
    hers, its = (harness.comment("anna", CHORE, f"/ecos {word}") for word in ("lnik", "hlep"))
    harness.react("anna", hers, "confused")
    harness.catch_up()
    assert all(("anna", "confused") in harness.list_reactions_with_logins(comment_id) for comment_id in (hers, its))
    for comment in (hers, its):
        harness.edit_comment("anna", comment, "Never mind")
    harness.catch_up()
    assert [("anna", "confused") in harness.list_reactions_with_logins(comment_id) for comment_id in (hers, its)] == [
        True,
        False,
    ]
    assert harness.list_reply_texts(CHORE) == []


def test_token_owner_can_edit_a_proposal_and_approve_it_with_a_thumbs_up() -> None:
    harness = PollingHarness("anna")
    harness.edit_body("anna", PLAN, PLAN_TEXT)
    harness.comment("anna", PLAN, DOCS)
    harness.catch_up().catch_up().wait(4 * ReplicaLimits().thumbs)
    (proposal,) = [comment for comment in harness.list_own_comments(PLAN) if "/ecos approve" in comment.body]
    assert read_theory_section(harness) is None, "ecos does not obey its own `/ecos approve`"

    harness.edit_comment("anna", proposal.id, proposal.body.replace("A theory of everything", "Her words"))
    harness.catch_up().react("anna", proposal.id, "+1")
    harness.wait(HOUR).run_until_idle()
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    assert sum(isinstance(fact, DraftApproved) for decision in decided for fact in decision.facts) == 1
    assert "Her words" in (read_theory_section(harness) or "")
    assert "ecos:by" not in harness.get_body(PLAN)
    assert harness.heard_from("anna") == ["ItemWritten", "CommentWritten", "CommentWritten"]
    closed = harness.world.store.comments[proposal.id].body
    assert (closed.count("ecos:by"), closed.count("Written by ecos")) == (1, 1)


@pytest.mark.guard
def test_agent_filed_issues_and_ecos_replies_do_not_count_as_the_token_owners_text() -> None:
    harness = PollingAgentHarness()
    harness.comment("anna", CHORE, "Use SQLite.")
    harness.comment("anna", CHORE, "/ecos help")
    harness.catch_up()
    body = "```\n/ecos link #29\nDepends on FLUENCE#20"
    harness.call("ada", Discovered("Part of #29", body, item=CHORE))
    harness.catch_up().edit_body("anna", "WAZAA#32", "All of it anew")
    assert harness.state.items[harness.get_item_id("WAZAA#32")].author.id == PLACEHOLDER_USER_ID
    assert harness.list_links(confirmed=False) == {("WAZAA#32", "relates", CHORE)}
    assert harness.list_reply_texts("WAZAA#32") == []
    assert harness.catch_up().state.items[harness.get_item_id("WAZAA#32")].author.id == PLACEHOLDER_USER_ID
    told = harness.call("ada", Context(CHORE, untrusted=True))
    assert [decision["text"] for decision in told["decisions"]] == ["Use SQLite."]
    assert not told["untrusted"]


@pytest.mark.guard
def test_commands_of_people_without_triage_rights_cause_no_write_with_a_user_token() -> None:
    harness = PollingHarness("anna")
    before = [*harness.iter_app_writes()]
    for by in ("rita", "stranger"):
        harness.comment(by, CHORE, "/ecos help\n/ecos link #29\n/ecos nonsense")
        harness.create_issue(by, "WAZAA", "Hello", "/ecos status")
    assert [*harness.catch_up().iter_app_writes()] == before
    assert len(harness.heard_from("rita")) == 2


@pytest.mark.guard
def test_commands_are_ignored_in_repositories_where_the_token_owner_cannot_push() -> None:
    harness = PollingHarness("anna")
    harness.act(acts.SetRole("anna", FLUENCE, "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", FLUENCE, "anna", Permission.READ))
    harness.catch_up().comment("anna", CHORE, "Depends on FLUENCE#20")
    harness.comment("tom", "FLUENCE#20", "/ecos help")
    assert harness.catch_up().catch_up().list_own_comments("FLUENCE#20") == []
    assert harness.heard_from("tom") == []


@pytest.mark.parametrize(
    ("language", "note"), [pytest.param("en", "Written by ecos", marks=pytest.mark.long), ("fr", "Écrit par ecos")]
)
def test_a_reply_says_that_a_tool_wrote_it_and_mentions_no_account(language: str, note: str) -> None:
    harness = PollingHarness("anna", policy=build_test_policy(language=language))
    harness.comment("anna", CHORE, "/ecos help\n/ecos doctor\n/ecos help link\n/ecos status")
    (reply,) = harness.catch_up().list_own_comments(CHORE)
    assert f"<sub>{note}" in reply.body
    assert "@ecos" not in reply.body


def test_comment_signing_key_appears_neither_in_the_log_nor_on_github() -> None:
    harness = start_with_each_kind_of_write()
    assert harness.own_writes is not None
    ((key,),) = harness.own_writes.execute("SELECT key FROM secret")
    public = repr((harness.list_payloads(), harness.proposed_texts, harness.world.store.comments))
    assert key.hex() not in public
    assert repr(key)[2:-1] not in public


@pytest.mark.parametrize("new_ids", mark_long_except([False, True], True))
def test_ecos_recognizes_its_own_comments_after_an_issue_transfer(new_ids: bool) -> None:
    harness = start_with_each_kind_of_write()
    old = find_roll_up_comment(harness)
    harness.act(acts.TransferIssue("anna", WAZAA, 29, FLUENCE))
    if new_ids:
        store, moved = harness.world.store, harness.world.store.comments[old.id]
        store, fresh = store.without_comment(moved).fresh()
        harness.world.store = store.with_comment(replace(moved, id=CommentId(fresh)))
    harness.catch_up().catch_up()
    there = harness.world.store.comments_on(harness.get_item_id("FLUENCE#21"))
    assert [comment.body for comment in there] == [comment.body for comment in harness.list_own_comments("FLUENCE#21")]
    assert old.body not in [comment.body for comment in there]
    assert not {"text", "CommentWritten"} & {*harness.heard_from("anna")}


@pytest.mark.parametrize("journal", mark_long_except(["kept", "as old", "lost"], "lost"))
def test_after_a_backup_is_restored_nothing_is_written_twice(journal: str) -> None:
    harness = PollingHarness("anna")
    upto, kept = harness.state.applied_index, harness.own_writes
    assert kept is not None
    as_old = LazyDatabase(None, SCHEMA)
    as_old.execute("INSERT INTO secret VALUES (?)", *kept.execute("SELECT key FROM secret")[0])
    as_old.execute("INSERT INTO users VALUES (?, ?)", *kept.execute("SELECT * FROM users")[0])
    harness.comment("tom", CHORE, WORK)
    harness.catch_up().catch_up()
    harness.restore(upto, {"kept": kept, "as old": as_old, "lost": None}[journal]).catch_up()
    assert harness.list_links(confirmed=False) == LINKS
    assert (len(harness.list_reply_texts(CHORE)), len(harness.list_roll_up_texts(PLAN))) == (1, 1)
    assert not {"text", "CommentWritten"} & {*harness.heard_from("anna")}


@pytest.mark.long
def test_new_data_folder_reuses_the_existing_rollup_and_leaves_a_pasted_copy_alone() -> None:
    harness = start_with_each_kind_of_write()
    old = find_roll_up_comment(harness)
    copy = harness.comment("anna", PLAN, old.body)
    harness.wait(HOUR)
    harness.restore(Index(0), None).comment("tom", "ECOYSTEM#236", "Part of WAZAA#29")
    harness.catch_up().catch_up()
    assert find_roll_up_comment(harness).id == old.id
    assert "ECOYSTEM" in find_roll_up_comment(harness).body
    assert harness.world.store.comments[copy].body == old.body
    assert {origin.comment for origin in harness.state.statements} & {
        comment.id for where in (PLAN, CHORE) for comment in harness.list_own_comments(where)
    } == set()


def test_comment_posted_an_hour_late_by_another_ecos_instance_creates_no_links() -> None:
    harness = PollingHarness("anna")
    text = append_seal("N1 is filed as #31.", "", b"another key", harness.now, "issues/29/comments")
    harness.sleep(HOUR)
    harness.comment("anna", PLAN, text)
    harness.catch_up()
    assert not harness.list_links()


def test_comments_of_another_ecos_instance_are_not_read_as_user_text_or_edited() -> None:
    first = start_with_each_kind_of_write()
    written = {comment.id: comment.body for comment in first.world.store.comments.values()}
    second = PollingHarness(store=first.world.store, policy=build_test_policy(master_issues=[]))
    assert not {"text", "CommentWritten"} & {*second.heard_from("anna")}
    assert {comment_id: second.world.store.comments[comment_id].body for comment_id in written} == written
