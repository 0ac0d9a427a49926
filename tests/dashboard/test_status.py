"""The pages with the status of plans over a period."""

import pytest

from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.period.harness import BOARD, CARDS, INVOICES, MANUAL, STORE, Week

pytestmark = pytest.mark.slow

PAGE = "/status/gerivdb/WAZAA/29"


def list_names(rows):
    return [row["plan"]["name"] for row in rows]


def test_page_of_all_plans_and_page_of_one_are_linked_and_have_the_status():
    visitor = Visitor(Week())

    everything = visitor.json("/status")
    board = visitor.json(PAGE)

    assert sorted(list_names(everything["quiet"])) == [MANUAL, INVOICES]
    assert (list_names(board["plans"]), list_names(board["quiet"])) == ([BOARD, CARDS], [INVOICES])
    assert [row["name"] for row in board["plans"][1]["finished"]] == [STORE]
    assert "waits for FLUENCE#22 <code>Send an invoice</code>" in visitor.html(PAGE)
    assert "Design the card" not in visitor.html("/status")
    assert "Design the card" in visitor.html("/status?since=30d")
    assert 'href="/status"' in visitor.html("/")
    assert f'href="{PAGE}"' in visitor.html("/masters/gerivdb/WAZAA/29")


def test_page_has_only_what_the_viewer_may_see_and_shows_titles_as_text():
    week = Week(language="fr")
    week.close(week.add("<b>Rotate</b> the keys", f"Part of gerivdb/{INVOICES}", "Vault"))
    week.add_plan("Vault", "Secret plan")

    page = Visitor(week, "anna").html("/status")

    assert "&lt;b&gt;Rotate" in page
    assert "<dt>Terminé</dt>" in page
    assert "Vault" not in Visitor(week).html("/status") + str(Visitor(week).json("/status"))
    assert INVOICES in list_names(Visitor(week).json("/status")["quiet"])


def test_wrong_period_and_item_that_is_no_visible_plan_are_refused():
    visitor = Visitor(Week())

    assert visitor.get("/status?since=soon").status_code == 400
    assert visitor.get("/status/gerivdb/WAZAA/33").status_code == 404
    assert visitor.get("/status/gerivdb/Vault/7").status_code == 404
