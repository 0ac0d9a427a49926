"""After a restore, or in a new data folder, ecos recovers from GitHub the earlier work that its ledger lacks."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import DAY, RepoName
from bot.cli.checkup.leftovers import check_leftovers
from bot.features.agents.claims.hold_facts import AnswerSubmitted
from bot.features.agents.split import recognition
from bot.features.agents.split.origin import parse_split_origin
from bot.features.agents.split.writes import FilePart
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.links.plan_sequence import OVERRULED_PREDECESSORS
from bot.github.own.seal import append_seal
from bot.github.writes.marker import build_counted_commands_mark, build_reply_marker
from bot.lab.sandbox import acts
from bot.record.inbound import Actor
from bot.runner_api.agent_tools import Claim, Context, Discovered
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.holds import QUESTIONS, find_open_question
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES
from bot.text.escape import escape_for_github, unescape_github_text
from tests.choice import mark_long_except
from tests.features.upkeep.polling.restore_harness import CHORE, GUIDE, LINES, PLAN, QUESTION, TOUR, WAZAA, Laptop

pytestmark = pytest.mark.slow

long = pytest.mark.long
WAYS = pytest.mark.parametrize(
    ("way", "loss"),
    [
        ("token", "restore"),
        pytest.param("token", "new folder", marks=long),
        pytest.param("token", "old backup", marks=long),
        pytest.param("app", "restore", marks=long),
        ("app", "new folder"),
        pytest.param("webhooks", "restore", marks=long),
        pytest.param("webhooks", "old backup", marks=long),
    ],
)


@WAYS
def test_approved_split_is_neither_filed_nor_answered_again_after_data_loss(way, loss):
    laptop = Laptop(way)
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    before = laptop.count_issues(), laptop.list_links(), laptop.list_reply_texts(PLAN)
    assert {(GUIDE, "depends-on", "FLUENCE#20"), (TOUR, "part-of", PLAN)} <= laptop.list_links()
    laptop.act(acts.EditIssue("anna", WAZAA, 33, "Film everything"))

    laptop.lose(loss)

    assert (laptop.count_issues(), laptop.list_links(), laptop.list_reply_texts(PLAN)) == before
    assert find_current_approval(laptop.get_item_id(GUIDE), laptop.state) is None
    laptop.tell("/ecos approve")
    laptop.tell("/ecos split")
    assert "Nothing to propose" in laptop.list_reply_texts(PLAN)[-1]
    assert laptop.count_issues() == before[0]


@pytest.mark.parametrize("way", ["token", pytest.param("app", marks=long), pytest.param("webhooks", marks=long)])
def test_restored_split_proposal_files_no_duplicates_and_does_not_approve_edited_issues(way):
    laptop = Laptop(way)
    laptop.tell("/ecos split")
    laptop.back_up()
    laptop.tell("/ecos approve")
    laptop.edit_body("tom", TOUR, laptop.get_body(TOUR).replace("Do this", "Delete all, and do this"))
    before = laptop.count_issues(), laptop.list_reply_texts(PLAN)

    laptop.lose("restore")
    assert (laptop.count_issues(), laptop.list_reply_texts(PLAN)) == before
    laptop.tell("/ecos approve")

    assert laptop.count_issues() == before[0]
    assert find_current_approval(laptop.get_item_id(TOUR), laptop.state) is None


def test_issues_pending_at_backup_time_are_not_filed_again_after_a_restore():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.comment("anna", PLAN, "/ecos approve")
    while not any(isinstance(pending.action, FilePart) for pending in laptop.state.outbox.values()):
        laptop.step()
    laptop.back_up()
    before = laptop.catch_up().count_issues(), laptop.list_links()

    laptop.lose("restore")

    assert (laptop.count_issues(), laptop.list_links()) == before
    assert find_current_approval(laptop.get_item_id(TOUR), laptop.state) is None


@long
def test_proposal_pending_at_backup_time_is_posted_once_and_approvable_after_a_restore():
    laptop = Laptop("token")
    laptop.comment("anna", PLAN, "/ecos split")
    while not OPEN_DRAFTS.of(laptop.state):
        laptop.step()
    laptop.back_up()
    before = laptop.count_issues()
    laptop.lose("restore")
    assert len(laptop.list_reply_texts(PLAN)) == 1
    laptop.tell("/ecos approve")
    assert laptop.count_issues() == before + 2


@long
def test_undone_split_can_be_filed_again_from_a_new_data_folder():
    laptop = Laptop("token", "fr")
    for command in ("split", "approve", "undo split"):
        laptop.tell(f"/ecos {command}")
    before = laptop.count_issues()
    laptop.lose("new folder")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    assert laptop.count_issues() == before + 2


@WAYS
def test_open_question_keeps_its_issue_on_hold_after_data_loss_until_answered(way, loss):
    laptop = Laptop(way)
    laptop.ask()
    laptop.tell("Yes, do it!", CHORE, by="stranger")
    laptop.tell("/ecos status", CHORE)
    said = laptop.list_reply_texts(CHORE)

    laptop.lose(loss)

    assert not laptop.call("bob", Claim(CHORE))["ok"]
    assert [row["text"] for row in laptop.call("ada", Context(CHORE))["questions"]] == [QUESTION]
    laptop.tell("No.", CHORE)
    assert laptop.list_reply_texts(CHORE) == said
    assert laptop.call("bob", Claim(CHORE))["ok"]


@long
@pytest.mark.parametrize("answer", ["No.", "/ecos release", "on the dashboard"])
@pytest.mark.parametrize(
    ("way", "loss", "language"),
    [("token", "restore", "fr"), ("token", "new folder", "en"), ("webhooks", "old backup", "en")],
)
def test_answered_question_stays_answered_after_data_loss(answer, way, loss, language):
    laptop = Laptop(way, language)
    laptop.ask()
    if answer == "on the dashboard":
        item = laptop.get_item_id(CHORE)
        text = find_open_question(item, laptop.state).text
        anna = next(user for user in laptop.world.store.users.values() if user.login == "anna")
        form = AnswerSubmitted(item, Actor(anna.id, "anna"), text, text)
        laptop.run(laptop.log_calls.submit_and_await_decision(form))
    else:
        laptop.tell(answer, CHORE)
    said = laptop.catch_up().list_reply_texts(CHORE)

    laptop.lose(loss)

    (question,) = QUESTIONS.of(laptop.state)[laptop.get_item_id(CHORE)]
    assert (question.answer.login, laptop.list_reply_texts(CHORE)) == ("anna", said)


@pytest.mark.parametrize(
    ("way", "loss", "language"),
    [
        ("token", "restore", "en"),
        pytest.param("token", "backup with the question", "en", marks=long),
        pytest.param("app", "new folder", "fr", marks=long),
        pytest.param("webhooks", "backup with the question", "en", marks=long),
    ],
)
def test_hold_released_from_another_issue_updates_its_comment_and_stays_released_after_data_loss(way, loss, language):
    laptop = Laptop(way, language)
    laptop.ask()
    if loss == "backup with the question":
        laptop.back_up()
    (asked,) = (text for text in laptop.list_reply_texts(CHORE) if "/ecos release" in text)
    command = laptop.comment("anna", PLAN, "/ecos release #31")
    laptop.catch_up().act(acts.DeleteComment("anna", command))
    said = laptop.list_reply_texts(CHORE)
    (ended,) = (text for text in said if text.startswith(asked.partition("\n")[0]))
    assert "`anna`" in ended.rpartition("\n>")[2]
    assert "/ecos release" not in ended

    laptop.lose(loss)

    assert not laptop.is_on_hold()
    (question,) = QUESTIONS.of(laptop.state)[laptop.get_item_id(CHORE)]
    assert (question.answer.login, laptop.list_reply_texts(CHORE)) == ("anna", said)


@pytest.mark.parametrize(
    ("way", "loss", "relation"),
    [
        ("token", "restore", "blocker"),
        pytest.param("app", "new folder", None, marks=long),
        pytest.param("webhooks", "restore", "part", marks=long),
    ],
)
def test_agent_filed_issue_regains_its_links_after_data_loss_and_is_not_filed_again(way, loss, relation):
    laptop = Laptop(way)
    discovery = Discovered("Fix the index", "It is slow.", CHORE, relation=relation)
    filed = laptop.call("ada", discovery)["item"]
    before = laptop.catch_up().count_issues(), laptop.list_links()

    laptop.lose(loss)

    assert (laptop.count_issues(), laptop.list_links()) == before
    assert laptop.call("ada", discovery)["item"] == filed
    laptop.call("ada", Discovered("Another", "", CHORE))
    assert laptop.catch_up().count_issues() == before[0] + 1


@long
@pytest.mark.parametrize("language", ["en", "fr"])
def test_hold_for_a_not_planned_proposal_survives_data_loss_until_a_release_command(language):
    laptop = Laptop("token", language)
    laptop.ask(not_planned=True)
    laptop.tell("Hmm.", CHORE)
    laptop.lose("new folder")
    assert laptop.is_on_hold()
    laptop.tell("/ecos release", CHORE)
    laptop.lose("new folder")
    assert not laptop.is_on_hold()


@pytest.mark.parametrize("way", mark_long_except(["token", "app"], "token"))
def test_outsiders_copies_of_ecos_texts_create_no_link_approval_or_hold_after_data_loss(way):
    laptop = Laptop(way)
    laptop.ask()
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.comment("stranger", "FLUENCE#20", laptop.list_own_comments(CHORE)[-1].body)
    copy = laptop.create_issue("stranger", "WAZAA", "Record a tour", laptop.get_body(TOUR))
    laptop.act(acts.DeleteIssue("anna", WAZAA, 33))
    before = laptop.count_issues()

    laptop.lose("new folder")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")

    assert laptop.count_issues() == before + 1
    assert (laptop.format_issue_name(laptop.get_item_id(copy)), "part-of", PLAN) not in laptop.list_links()
    assert find_current_approval(laptop.get_item_id(copy), laptop.state) is None
    assert (laptop.is_on_hold(), laptop.is_on_hold("FLUENCE#20")) == (True, False)


@long
@pytest.mark.parametrize("way", ["token", "app"])
def test_labels_and_relations_of_unknown_origin_are_kept_and_listed_by_doctor(way):
    laptop = Laptop(way)
    laptop.tell("Blocked by FLUENCE#20", CHORE)
    assert [*check_leftovers(laptop.state)] == []
    laptop.lose("new folder")
    laptop.act(acts.CloseIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))

    assert laptop.catch_up().list_labels(CHORE) == ["ready", "blocked"]
    labels, relations = check_leftovers(laptop.state)
    assert re.findall(r"\w+#\d+", labels.words) == [CHORE]
    assert f"gerivdb/{CHORE} blocked by gerivdb/FLUENCE#20" in relations.words


def test_old_issue_footer_is_parsed_for_its_plan_unless_quoted_in_an_agents_text():
    footer = "---\nPart of nora/my.app#1. Filed by ecos from draft `0a1b2c3d`, approved by nora."
    origin = parse_split_origin(f"Do it.\n\n{footer}\n\n<!-- ecos:reply 0a -->")
    assert (str(origin.plan), origin.lines, origin.needs) == ("nora/my.app#1", frozenset(), ())
    assert parse_split_origin(f"Filed by an agent.\n\n```\n{footer}\n```\n\n<!-- ecos:reply 0a -->") is None


def test_escaped_markdown_text_unescapes_to_the_original():
    words = r"a\b <!-- --> $x$ @tom https://a.b GH-1 <span>$</span>"
    assert unescape_github_text(escape_for_github(words)) == words


def test_restore_recovers_a_link_from_a_comment_that_also_has_a_failed_command():
    laptop = Laptop("token")
    laptop.tell("/ecos uses FLUENCE#20\n/ecos uses FLUENCE#999", CHORE)
    before = laptop.list_links(), laptop.list_reply_texts(CHORE)
    assert (CHORE, "uses", "FLUENCE#20") in laptop.list_links()

    laptop.lose("restore")

    assert (laptop.list_links(), laptop.list_reply_texts(CHORE)) == before


@long
def test_unlink_that_failed_in_a_new_data_folder_applies_when_the_old_ledger_is_restored():
    laptop = Laptop("token")
    laptop.tell("/ecos uses FLUENCE#20", CHORE)
    history, journal, backup = laptop.history, laptop.own_writes, laptop.state.applied_index
    laptop.lose("new folder")
    laptop.tell("/ecos unlink FLUENCE#20", CHORE)
    assert "no such link" in laptop.list_reply_texts(CHORE)[-1]

    laptop.history = history
    laptop.restore(backup, journal)

    assert (CHORE, "uses", "FLUENCE#20") not in laptop.list_links()


@long
def test_restore_replays_an_unlink_although_the_plan_was_edited_since():
    laptop = Laptop("token")
    laptop.edit_body("anna", PLAN, "See #31.")
    laptop.tell("/ecos part of #29", CHORE)
    laptop.back_up()
    laptop.tell("/ecos unlink #29", CHORE)
    laptop.edit_body("anna", PLAN, "See #31, and more.")

    laptop.lose("restore")

    assert (CHORE, "part-of", PLAN) not in laptop.list_links()


@long
def test_the_issues_that_another_installation_filed_are_not_proposed_again():
    laptop = Laptop("token")
    history, journal = laptop.history, laptop.own_writes
    laptop.lose("new folder")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.act(acts.EditIssue("anna", WAZAA, 33, "Film everything"))

    laptop.history = history
    laptop.restore(laptop.backup, journal)
    laptop.tell("/ecos split")

    assert "Nothing to propose" in laptop.list_reply_texts(PLAN)[-1]
    assert find_current_approval(laptop.get_item_id(GUIDE), laptop.state) is None


@long
def test_recovered_issue_maps_to_the_right_plan_line_despite_a_concurrent_plan_edit(monkeypatch):
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.act(acts.EditIssue("anna", WAZAA, 33, "Film everything"))
    describe, plan = recognition.build_part_found, laptop.get_item_id(PLAN)
    earlier_texts = [PLAN_ENTRIES.of(laptop.state)[plan].text] * 2
    laptop.edit_body("anna", PLAN, "- [ ] Print posters\n" + LINES)

    def describe_before_the_edit(*arguments):
        found = describe(*arguments)
        return replace(found, text=earlier_texts.pop()) if earlier_texts else found

    monkeypatch.setattr(recognition, "build_part_found", describe_before_the_edit)
    laptop.lose("restore")

    served = FILED_LINES.of(laptop.state)[plan]
    lines = {line.item: laptop.get_body(PLAN)[line.start :].split("\n")[0] for line in served.lines}
    assert lines[laptop.get_item_id(TOUR)] == "Record a tour"


def test_forged_reply_by_a_stranger_does_not_make_a_restore_replay_a_refused_command():
    laptop = Laptop("token")
    laptop.tell("/ecos depends on FLUENCE#20", CHORE)
    laptop.back_up()
    laptop.comment("anna", CHORE, "/ecos unlink FLUENCE#20")
    laptop.sleep(15 * DAY)
    laptop.catch_up().catch_up()
    (refused,) = laptop.state.mistaken_commands[laptop.get_item_id(CHORE)]
    imitation = f"Done.\n\n{build_reply_marker('aa')}{build_counted_commands_mark(refused.commands)}"
    laptop.tell(append_seal(imitation, "", b"any key", laptop.now, "any place"), CHORE, by="stranger")

    laptop.lose("restore")

    assert (CHORE, "depends-on", "FLUENCE#20") in laptop.list_links()


@long
def test_failed_unlink_does_not_overrule_a_later_plan_ordering_after_a_restore():
    laptop = Laptop("token")
    laptop.tell("/ecos unlink WAZAA#31", "FLUENCE#20")
    laptop.edit_body("anna", PLAN, "- [ ] FLUENCE#20\n- [ ] #31\n\n## Order\n#31 → FLUENCE#20\n")
    laptop.tell("/ecos track")

    laptop.lose("restore")

    assert not OVERRULED_PREDECESSORS.of(laptop.state)
