"""Issues that a merge closes, and those that are closed as duplicates."""

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.code import named_to_close
from bot.lab.sandbox.stage import play
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, events, payloads, person
from tests.lab.sandbox.commits_harness import REPO, WAZAA
from tests.lab.sandbox.conftest import SMALL

pytestmark = pytest.mark.slow

KEYWORDS = "close closes closed fix fixes fixed resolve resolves resolved"
TEXTS = {
    **{f"This {word} #5.": [5] for word in KEYWORDS.split()},
    "CLOSES: #5, fixes gh-6 and Resolves GERIVDB/wazaa#7": [5, 6, 7],
    "- **Fixes** https://github.com/gerivdb/WAZAA/issues/5": [5],
    "Fixes [the crash](https://github.com/gerivdb/WAZAA/issues/5)": [5],
    "<details>\nFixes #5\n</details>": [5],
    "Closes #5, #6 and #7": [5],
    "Closes WAZAA#5. Corrige #6. Prefixes #7. Fixes the bug #8. Fixes #9a. Fixes#10": [],
    "Closes\n#5": [],
    "Closes nobody/nothing#5, closes https://example.org/gerivdb/WAZAA/issues/6": [],
    "`Closes #5` <!-- Closes #6 --> <code>Closes #7</code> Closes `it` #8": [],
    "```\nCloses #5\n```\n\n    Closes #6\n\n<!--\n\nCloses #7\n\n-->": [],
}


def test_only_githubs_own_keywords_count(world: World) -> None:
    repo = world.store.names[WAZAA.casefold()]
    found = {text: [at.number for at in named_to_close(world.store, repo, text)] for text in TEXTS}
    assert found == TEXTS


@pytest.mark.parametrize("act", [acts.MergePull, acts.QueuePull])
def test_a_merge_closes_after_the_pull_request(world: World, act: type[acts.MergePull | acts.QueuePull]) -> None:
    world.act(acts.OpenPull("rita", WAZAA, "Mend", "Fixes #29, fixes #29, fixes #99"), START)
    world.act(act("anna", WAZAA, 31), START)
    pull, issue = (one for one in payloads(world, START) if one.get("action") == "closed")
    assert (pull["number"], issue["issue"]["number"]) == (31, 29)
    assert (issue["issue"]["state_reason"], issue["sender"]["login"]) == ("completed", "anna")
    world.act(acts.CloseIssue("anna", WAZAA, 29), START)
    assert events(world, START) == []


def test_a_merge_into_a_side_branch_closes_nothing(world: World, client: Client) -> None:
    world.act(acts.OpenPull("anna", WAZAA, "Mend", "Fixes #29", base="change-30"), START)
    world.act(acts.MergePull("anna", WAZAA, 31), START)
    world.act(acts.MergePull("anna", WAZAA, 30), START)
    assert client.json("GET", f"{REPO}/issues/29")["state"] == "open"


def test_elsewhere_it_takes_the_right_of_whoever_merges(world: World) -> None:
    vault, anna = RepoName("gerivdb", "Vault"), person(world, "anna")
    world.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE), START)
    for number, role, state in ((31, Permission.READ, "open"), (32, Permission.TRIAGE, "closed")):
        world.act(acts.SetRole("anna", vault, "tom", role), START)
        world.act(acts.OpenPull("anna", WAZAA, "Mend", "Fixes gerivdb/Vault#1"), START)
        world.act(acts.MergePull("tom", WAZAA, number), START)
        assert anna.json("GET", f"/repos/{vault}/issues/1")["state"] == state


def test_an_issue_is_closed_as_a_duplicate(world: World) -> None:
    text = SMALL.replace('comment: "WAZAA#29", body: hello', 'close: "WAZAA#29", reason: duplicate')
    play(world, parse_story(text, "small.yml").acts[0], {}, START)
    anna, path = person(world, "anna"), "/repos/gerivdb/Vault/issues/1"
    anna.json("PATCH", path, {"state": "closed", "state_reason": "duplicate"})
    assert [one["issue"]["state_reason"] for one in payloads(world, START)] == ["duplicate"] * 2
    assert anna.json("GET", path)["state_reason"] == "duplicate"
