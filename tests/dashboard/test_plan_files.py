"""The list of plan files, and how it follows pushes. anna is an admin, and rita may only read public repositories."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, Language, RepoName
from bot.features.upkeep.plan_finder.facts import FILE_LISTS
from bot.lab.sandbox import faults
from bot.lab.sandbox.journal import Requested
from bot.record.text import Place
from tests.dashboard.plan_files_harness import start, write
from tests.dashboard.visitor import Visitor, parse_form_fields, sign_in_with_key
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.agents.runs.run_harness import start_polling
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

long = pytest.mark.long
WAZAA, VAULT = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "Vault")
AWKWARD = 'PRD/<b onclick="x">été & #1?.md'


def list_requests(harness):
    return [entry for entry in harness.world.journal if isinstance(entry, Requested)]


def count_trees(harness):
    return sum("/git/trees/" in request.path for request in list_requests(harness))


def list_paths(visitor):
    return [row["path"] for row in visitor.json("/plan-files")["files"]["rows"]]


def test_plan_file_list_respects_repository_access_and_escapes_paths():
    harness = start()
    write(harness, WAZAA, AWKWARD)
    write(harness, VAULT, "PRD/Geheimnis.md")
    anna, rita = Visitor(harness, "anna"), Visitor(harness, "rita")

    hidden, public = anna.json("/plan-files")["files"]["rows"]
    assert (hidden["path"], public["path"]) == ("PRD/Geheimnis.md", AWKWARD)
    for page in ("/", "/plan-files", public["split"]):
        assert "&lt;b onclick" in anna.html(page)
        assert "<b onclick" not in anna.html(page)
        assert "Geheimnis" not in rita.html(page) + str(rita.json(page))
        assert not re.search(">Propose issues<|/actions/", rita.html(page))
    assert rita.get(hidden["split"]).status_code == 404

    applied = harness.state.applied_index
    for login, row, status in (("rita", hidden, 404), ("rita", public, 403), ("tom", public, 403)):
        form = parse_form_fields(anna.html(row["split"]), "/actions/split-file")
        assert Visitor(harness, login).post("/actions/split-file", **form).status_code == status
    assert harness.state.applied_index == applied


def test_new_installation_can_split_a_plan_file_from_the_home_page():
    harness = start(policy=replace(build_test_policy(), masters=(), language=Language("fr")))
    write(harness, VAULT, AWKWARD)
    operator = sign_in_with_key(harness)
    assert "copier un fichier de plan" in operator.html("/")
    (row,) = operator.json("/")["plan_files"]["rows"]
    assert row["master"] is None

    form = parse_form_fields(operator.html(row["split"]), "/actions/split-file")
    page = operator.post("/actions/split-file", **form).headers["location"]
    harness.settle()

    assert "Ajouter un panier" in operator.html(operator.json(page)["buttons"]["proposal"])
    assert f'href="{page}">issue principale Vault#' in operator.html("/plan-files")
    assert operator.post("/actions/split-file", **form).headers["location"] == page


@long
@pytest.mark.parametrize("polls", [False, True])
def test_plan_file_scan_costs_one_request_per_push_and_none_per_restart(polls):
    harness = start_polling() if polls else AgentHarness()
    assert count_trees(harness) == 0
    writes = sum(request.effect is not None for request in list_requests(harness))
    limits = replace(harness.course.limits, finds_plan_files=True)
    harness.course = replace(harness.course, limits=limits)
    harness.crash_and_restart()
    harness.settle()
    first = count_trees(harness)
    assert 0 < first <= len(harness.state.repositories)

    write(harness, WAZAA, "ROADMAP.md")
    assert list_paths(Visitor(harness, "anna")) == ["ROADMAP.md"]
    harness.crash_and_restart()
    harness.wait(5 * MINUTE if polls else 2 * HOUR)
    assert count_trees(harness) == first + 1

    write(harness, WAZAA, "ROADMAP.md", None)
    assert list_paths(Visitor(harness, "anna")) == []
    assert sum(request.effect is not None for request in list_requests(harness)) == writes


def test_error_for_splitting_prose_without_a_model_is_translated_to_french():
    harness = start(policy=replace(build_test_policy(), language=Language("fr")))
    write(harness, VAULT, "PRD/notes.md", "Rien que des mots.")
    operator = sign_in_with_key(harness)
    (row,) = operator.json("/plan-files")["files"]["rows"]

    form = parse_form_fields(operator.html(row["split"]), "/actions/split-file")
    refusal = operator.post("/actions/split-file", **form)

    assert (refusal.status_code, "demande un modèle de langage" in refusal.text) == (400, True)


def test_plan_file_paths_are_stored_only_in_erasable_texts_of_their_repository():
    harness = start()
    write(harness, VAULT, "PRD/Geheimnis.md")
    history, place = harness.history, Place(harness.get_item_id("Vault#7").repo)
    texts = history.find_texts_at_place(place, history.get_head().index, 1_000)

    assert "Geheimnis" not in repr([*history.read()]) + repr(FILE_LISTS.of(harness.state))
    assert any("Geheimnis" in history.get_text(text) for text in texts)


def test_splitting_a_plan_file_does_not_wait_for_the_new_issue_webhook():
    harness = start()
    write(harness, WAZAA, "ROADMAP.md")
    anna = Visitor(harness, "anna")
    (row,) = anna.json("/plan-files")["files"]["rows"]
    form = parse_form_fields(anna.html(row["split"]), "/actions/split-file")
    harness.world.faults = faults.FaultSchedule(drop_next=1)
    began = harness.now

    assert anna.post("/actions/split-file", **form).status_code == 303
    assert harness.now - began < 10_000  # of the simulated clock
