"""Required checks: without them nothing merges, neither by a person nor by the API."""

import json

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.wire import Observer
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import APP_ID, START, Client, person, world_from
from tests.lab.sandbox.conftest import SMALL

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
REPO = "/repos/gerivdb/WAZAA"


def test_nothing_merges_before_its_required_check(world: World, client: Client) -> None:
    me, anna = client.signed_in(), person(world, "anna")
    me.now += 1_000  # by then GitHub has tried the merge
    assert me.json("GET", f"{REPO}/rules/branches/main") == []
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)

    def refusal() -> str:
        with pytest.raises(Refusal) as refused:
            world.act(acts.MergePull("anna", WAZAA, 30), START)
        answer = anna.call("PUT", f"{REPO}/pulls/30/merge", {})
        assert (answer.status, json.loads(answer.body)["message"]) == (405, str(refused.value))
        assert me.json("GET", f"{REPO}/pulls/30")["mergeable_state"] == "blocked"
        return str(refused.value).splitlines()[-1]

    def write(**given: str) -> None:
        sha = me.json("GET", f"{REPO}/pulls/30")["head"]["sha"]
        me.json("POST", f"{REPO}/check-runs", {"name": "gate", "head_sha": sha} | given)

    assert refusal() == 'Required status check "gate" is expected.'
    write()
    assert refusal() == 'Required status check "gate" is in progress.'
    write(conclusion="failure")
    assert refusal() == 'Required status check "gate" is failing.'
    write(conclusion="neutral")
    world.act(acts.Push("tom", WAZAA, 30), START)
    assert me.json("GET", f"{REPO}/pulls/30")["mergeable_state"] == "unknown"
    assert refusal() == 'Required status check "gate" is expected.'
    write(conclusion="skipped")
    head = me.json("GET", f"{REPO}/pulls/30")["head"]["sha"]
    assert anna.status("PUT", f"{REPO}/pulls/30/merge", {"sha": "0" * 40}) == 409
    assert anna.json("PUT", f"{REPO}/pulls/30/merge", {"sha": head})["merged"]


def test_a_ruleset_names_the_app_that_writes_the_check(world: World, client: Client) -> None:
    me = client.signed_in()
    sha = me.json("GET", f"{REPO}/pulls/30")["head"]["sha"]
    me.json("POST", f"{REPO}/check-runs", {"name": "gate", "head_sha": sha})
    for check in ("gate", "lint", "old"):
        world.act(acts.RequireCheck("anna", WAZAA, check), START)
    world.act(acts.RequireCheck("anna", WAZAA, "old", off=True), START)
    (rule,) = me.json("GET", f"{REPO}/rules/branches/main")
    known = rule["parameters"]["required_status_checks"]
    assert known == [{"context": "gate", "integration_id": APP_ID}, {"context": "lint"}]


def test_on_the_free_plan_only_public_repositories_have_rules(observer: Observer | None) -> None:
    story = SMALL.replace("gerivdb: {enterprise: geri}", "gerivdb: {plan: free}")
    world = world_from(parse_story(story, "free.yml"), observer)
    me, rules = Client(world).signed_in(), f"{REPO}/rules/branches/main"
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    assert len(me.json("GET", rules)) == 1

    world.act(acts.ChangeVisibility("anna", WAZAA, Visibility.PRIVATE), START)
    answer = me.call("GET", rules)

    assert answer.status == 403
    assert json.loads(answer.body)["message"].startswith("Upgrade to GitHub Pro")
    with pytest.raises(Refusal, match="Upgrade to GitHub Pro"):
        world.act(acts.RequireCheck("anna", WAZAA, "lint"), START)
    assert person(world, "anna").json("PUT", f"{REPO}/pulls/30/merge", {})["merged"]
