"""Commit statuses: what a person's token writes in place of check runs."""

from copy import replace
from typing import Any

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.model.merging import missing
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, WAZAA
from tests.lab.sandbox.client import START, Client, person
from tests.lab.sandbox.web.site_checks_harness import get

pytestmark = pytest.mark.slow


def head(anna: Client) -> str:
    return str(anna.json("GET", f"{REPO}/pulls/30")["head"]["sha"])


def write(anna: Client, **given: Any) -> int:
    body = {"context": "gate", "state": "success"} | given
    return anna.status("POST", f"{REPO}/statuses/{head(anna)}", body)


def test_the_newest_status_of_each_context_counts(world: World) -> None:
    anna = person(world, "anna")
    combined = f"{REPO}/commits/{head(anna)}/status"
    states = [anna.json("GET", combined)["state"]]
    for context, state in (("gate", "error"), ("GATE", "success"), ("lint", "pending")):
        assert write(anna, context=context, state=state) == 201
        states.append(anna.json("GET", combined)["state"])
    assert states == ["pending", "failure", "success", "pending"]
    assert [status["context"] for status in anna.json("GET", combined)["statuses"]] == ["GATE", "lint"]
    listed = anna.json("GET", f"{combined}es")
    assert [status["context"] for status in listed] == ["lint", "GATE", "gate"]
    assert listed[0]["creator"]["login"] == "anna"


@pytest.mark.parametrize(
    "wrong", [{"state": "neutral"}, {"description": "x" * 141}, {"description": "🚀"}, {"context": 1}]
)
def test_what_github_refuses_is_refused(world: World, wrong: dict[str, object]) -> None:
    assert write(person(world, "anna"), **wrong) == 422


def test_it_takes_write_rights_and_a_person_writes_no_check_run(world: World) -> None:
    anna = person(world, "anna")
    assert write(person(world, "tom")) == 403
    assert anna.status("POST", f"{REPO}/statuses/{'0' * 40}", {"state": "success"}) == 422
    assert anna.status("POST", f"{REPO}/check-runs", {"name": "a", "head_sha": head(anna)}) == 403


def test_a_commit_takes_a_thousand_statuses_of_a_context(world: World) -> None:
    anna = person(world, "anna")
    write(anna)
    sha, statuses = head(anna), world.store.statuses
    world.store = replace(world.store, statuses=statuses.set(sha, statuses[sha] * 999))
    assert [write(anna), write(anna), write(anna, context="lint")] == [201, 422, 201]


def test_a_status_counts_for_a_required_check_unless_that_names_an_app(world: World, client: Client) -> None:
    anna = person(world, "anna")
    sha, repo = head(anna), world.store.names[WAZAA.casefold()]
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)

    def reasons() -> list[str]:
        return [lacking.why for lacking in missing(world.store, repo, sha)]

    for state, expected in (("pending", ["in progress"]), ("success", []), ("error", ["failing"])):
        write(anna, state=state)
        assert reasons() == expected
    run = {"name": "gate", "head_sha": sha, "conclusion": "success"}
    client.signed_in().json("POST", f"{REPO}/check-runs", run)
    assert reasons() == ["failing"]
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    assert reasons() == []


def test_the_page_shows_a_status(world: World) -> None:
    anna = person(world, "anna")
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    write(anna, state="failure", description="Waits <b>", target_url="https://example.com/a")
    write(anna, context="lint", target_url="javascript:alert(1)")
    page = get(world)
    for part in ("failing — Waits &lt;b&gt;", 'href="https://example.com/a"', "Merging is blocked"):
        assert part in page
    assert "javascript:" not in page
