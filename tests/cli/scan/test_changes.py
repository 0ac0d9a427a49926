"""A second scan reads little, and ends where a first one would."""

import pytest

from bot.lab.sandbox import acts
from bot.vocabulary import CommentId, IssueRef, RepoName
from tests.cli.scan.conftest import Shell
from tests.cli.scan.hub import API, LIB, LINKS, WEB, Hub, contents, links, long, names


def test_a_second_scan_asks_only_for_open_items_and_changes(run: Shell, hub: Hub) -> None:
    first = run.scan("octo")
    hub.take()

    second = run.scan("octo")

    assert links(first) == LINKS
    assert second == first
    asked = hub.take()
    assert len(asked) <= 20
    assert all("since=" in one or "state=open" in one for one in asked if "/issues?" in one)
    assert all("since=" in one for one in asked if "/comments?" in one)


@pytest.mark.parametrize("target", [long("octo"), "octo/api"])
def test_it_finds_changed_items_comments_and_relations(run: Shell, hub: Hub, target: str) -> None:
    edited = CommentId(hub.act(acts.Comment("anna", API, 9, "Depends on #3")))
    before = links(run.scan(target))
    for act in (
        acts.OpenIssue("tom", API, "New", "Depends on #4"),
        acts.CloseIssue("anna", API, 2),
        acts.EditIssue("anna", API, 3, body="Depends on web#2"),
        acts.EditIssue("anna", API, 4, "Renamed", "No link is left"),
        acts.Comment("tom", API, 8, "Duplicate of #6"),
        acts.EditComment("anna", edited, "Depends on #5"),
        acts.DeleteComment("anna", hub.comment),
        acts.RemoveSubIssue("anna", API, 5, IssueRef(API, 1)),
        acts.AddSubIssue("anna", WEB, 3, IssueRef(API, 1)),
        acts.Unblock("anna", API, 5, IssueRef(LIB, 2)),
        acts.Block("anna", API, 6, IssueRef(API, 4)),
    ):
        hub.act(act)

    found = run.scan(target)

    assert before - links(found) == {
        *("api#3 depends-on lib#1", "api#4 part-of api#1", "api#9 depends-on api#3"),
        *("api#6 depends-on api#2", "api#5 part-of api#1", "api#5 depends-on lib#2"),
    }
    assert links(found) - before == {
        *("api#10 depends-on api#4", "api#3 depends-on web#2", "api#8 duplicates api#6"),
        *("api#9 depends-on api#5", "web#3 part-of api#1", "api#6 depends-on api#4"),
    }
    assert contents(found) == contents(run.fresh(target))


@pytest.mark.parametrize("target", [long("octo"), "octo/api"])
def test_it_finds_deleted_and_transferred_issues(run: Shell, hub: Hub, target: str) -> None:
    run.scan(target)
    hub.act(acts.DeleteIssue("anna", API, 4))
    hub.act(acts.TransferIssue("anna", API, 5, WEB))

    found = run.scan(target)

    assert names(found["items"]).isdisjoint({"api#4", "api#5"})
    assert {one for one in links(found) if "part-of" in one} - {"web#2 part-of api#1"} == {
        "web#4 part-of api#1"
    }
    fresh = run.fresh(target)
    assert (found["items"], found["links"]) == (fresh["items"], fresh["links"])


@pytest.mark.parametrize(
    "act", [acts.CloseIssue("anna", LIB, 1), acts.DeleteIssue("anna", LIB, 1)], ids=type
)
def test_it_finds_that_a_blocker_elsewhere_is_gone(run: Shell, hub: Hub, act: acts.Act) -> None:
    assert "api#3" not in names(run.scan("octo/api")["ready"])
    hub.act(act)

    (issue,) = (row for row in run.scan("octo/api")["items"] if row["item"] == "octo/api#3")
    if isinstance(act, acts.DeleteIssue):
        assert "cannot find" in issue["reasons"][0]
    else:
        assert issue["status"] == "ready"


def test_it_finds_that_an_entry_of_a_checklist_elsewhere_is_done(run: Shell, hub: Hub) -> None:
    assert run.scan("octo/api")["plans"][0]["done"] == 0
    hub.act(acts.CloseIssue("anna", WEB, 1))

    assert run.scan("octo/api")["plans"][0]["done"] == 1


@pytest.mark.parametrize("target", [long("octo"), "octo/api", long("octo/api#1")])
def test_it_follows_a_renamed_repository(run: Shell, hub: Hub, target: str) -> None:
    before = run.scan(target)
    hub.act(acts.RenameRepository("anna", LIB, "core"))
    hub.act(acts.RenameRepository("anna", API, "server"))

    found = run.scan(target)

    renamed = {one.replace("api#", "server#").replace("lib#", "core#") for one in links(before)}
    assert links(found) == renamed
    assert len(found["items"]) == len(before["items"])


@pytest.mark.parametrize("name", [long("web"), "lib"], ids=["name is free", "name is taken"])
def test_it_removes_a_deleted_repository(run: Shell, hub: Hub, name: str) -> None:
    run.scan("octo")
    hub.act(acts.DeleteRepository("anna", LIB))
    if name != "web":
        hub.act(acts.RenameRepository("anna", WEB, name))

    found = run.scan("octo")

    assert found["repositories"] == ["octo/api", f"octo/{name}"]
    assert "api#5 depends-on lib#2" not in links(found)
    # to a fresh scan, the texts that name lib mean its successor: that changes the status of some
    ours, fresh = (
        [one | {"status": "", "reasons": []} for one in each["items"]]
        for each in (found, run.fresh("octo"))
    )
    assert ours == fresh
    assert "Printer" not in run("ready").out


@pytest.mark.long
def test_a_second_scan_of_an_issue_finds_changes(run: Shell, hub: Hub) -> None:
    deleted = CommentId(hub.act(acts.Comment("anna", API, 9, "Part of #1")))
    run.scan("octo/api#1")
    hub.act(acts.DeleteComment("anna", deleted))
    hub.act(acts.CloseIssue("anna", WEB, 1))
    hub.act(acts.CloseIssue("anna", LIB, 2))
    hub.act(acts.EditIssue("anna", API, 4, body="No link is left"))
    hub.act(acts.DeleteIssue("anna", API, 3))
    hub.act(acts.Comment("anna", WEB, 3, "Part of octo/api#1"))

    assert run.scan("octo/api#1")["roll_ups"] == run.fresh("octo/api#1")["roll_ups"]


def test_scan_resolves_the_short_name_of_a_private_repository(run, hub):
    hub.act(acts.OpenIssue("solo", RepoName("solo", "open"), "Later", "Blocked by secret#1"))
    assert "solo/open#2 depends-on solo/secret#1" in links(run.scan("solo", GH_TOKEN="ghp_solo"))
