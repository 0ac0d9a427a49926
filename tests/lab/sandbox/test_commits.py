"""Commits of pull requests and of the default branch, and the files in them."""

import json
from base64 import b64decode

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, events, payloads
from tests.lab.sandbox.commits_harness import REPO, WAZAA

pytestmark = pytest.mark.slow


def test_a_push_changes_the_newest_commit(world: World, client: Client) -> None:
    me = client.signed_in()
    before = me.json("GET", f"{REPO}/pulls/30")["head"]
    assert (len(before["sha"]), before["ref"]) == (40, "change-30")

    world.act(acts.Push("tom", WAZAA, 30, {"docs/a b.md": "One\nTwo\n"}), START)
    pushed, told = payloads(world, START)
    after = me.json("GET", f"{REPO}/pulls/30")["head"]["sha"]
    assert (told["action"], told["before"], told["after"]) == ("synchronize", before["sha"], after)
    assert told["pull_request"]["head"]["sha"] == after
    assert (pushed["ref"], pushed["commits"][0]["added"]) == ("refs/heads/change-30", ["docs/a b.md"])
    (file,) = me.json("GET", f"{REPO}/pulls/30/files")
    assert (file["filename"], file["status"], file["additions"]) == ("docs/a b.md", "added", 2)
    for sha in (before["sha"], after):
        assert [one["number"] for one in me.json("GET", f"{REPO}/commits/{sha}/pulls")] == [30]
    assert me.status("GET", f"{REPO}/commits/{'0' * 40}/pulls") == 422


def test_a_merge_brings_the_files_to_the_default_branch(world: World, client: Client) -> None:
    me = client.signed_in()
    world.act(acts.WriteFile("anna", WAZAA, "old.md", "old"), START)
    files = {"new.md": "new", "old.md": None}
    world.act(acts.OpenPull("rita", WAZAA, "Anew", files=files, fork=True), START)
    world.due_webhooks(START)
    shown = me.json("GET", f"{REPO}/pulls/31")
    assert shown["head"]["label"] == "rita:change-31"
    assert shown["head"]["repo"]["full_name"] == "rita/WAZAA"

    world.act(acts.MergePull("anna", WAZAA, 31), START)
    closed, pushed = payloads(world, START)
    merge = closed["pull_request"]["merge_commit_sha"]
    assert (pushed["ref"], pushed["after"]) == ("refs/heads/main", merge)
    commit = pushed["head_commit"]
    assert (commit["added"], commit["removed"]) == (["new.md"], ["old.md"])
    assert me.json("GET", f"{REPO}/commits/{merge}/pulls")[0]["number"] == 31


def test_a_push_to_a_fork_is_told_to_the_pull_request_alone(world: World) -> None:
    world.act(acts.OpenPull("rita", WAZAA, "From afar", fork=True), START)
    world.act(acts.Push("rita", WAZAA, 31), START)
    assert events(world, START) == [("pull_request", "opened"), ("pull_request", "synchronize")]


def test_files_are_read_from_any_commit(world: World, client: Client) -> None:
    me, path = client.signed_in(), f"{REPO}/contents/.github/ecos.yml"
    assert me.status("GET", path) == 404
    text = "language: fr\n" * 20
    world.act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", text), START)
    first = me.call("GET", path)
    shown = json.loads(first.body)
    assert (b64decode(shown["content"]).decode(), shown["encoding"]) == (text, "base64")
    assert shown["sha"] == "341e0e76737b36b6bf3cab055ba67de3d6a37924"
    me.headers = {"if-none-match": first.headers["etag"]}
    assert me.status("GET", path) == 304

    new = {".github/ecos.yml": None, "a.md": "é"}
    world.act(acts.OpenPull("tom", WAZAA, "Without settings", files=new), START)
    head = me.json("GET", f"{REPO}/pulls/31")["head"]
    for ref in (head["sha"], head["ref"]):
        assert me.status("GET", path, ref=ref) == 404
        assert [one["name"] for one in me.json("GET", f"{REPO}/contents/", ref=ref)] == ["a.md"]
    assert [one["type"] for one in me.json("GET", f"{REPO}/contents/")] == ["dir"]
    assert me.status("GET", path, ref="nowhere") == 404


def test_a_blob_is_shown_only_in_its_own_repository(world: World, client: Client) -> None:
    world.act(acts.WriteFile("anna", WAZAA, "a.md", "One\n"), START)
    me = client.signed_in()
    blob = me.json("GET", f"{REPO}/contents/a.md")["sha"]

    assert b64decode(me.json("GET", f"{REPO}/git/blobs/{blob}")["content"]) == b"One\n"
    assert me.status("GET", f"/repos/gerivdb/Vault/git/blobs/{blob}") == 404
    assert me.status("GET", f"{REPO}/git/blobs/main") == 422
