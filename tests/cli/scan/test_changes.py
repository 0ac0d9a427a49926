"""A second scan makes few requests, and gives the same result as a scan into a new folder."""

import pytest

from bot.basics.vocabulary import CommentId, IssueRef, RepoName
from bot.lab.sandbox import acts
from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import (
    API,
    LIB,
    LINKS,
    WEB,
    MockedGitHub,
    collect_confirmed_links,
    collect_item_names,
    mark_param_long,
    select_stable_fields,
)

pytestmark = pytest.mark.slow


def test_rescan_requests_only_open_items_and_changes(run: InProcessCli, hub: MockedGitHub) -> None:
    first = run.scan("octo")
    hub.take_request_paths()

    second = run.scan("octo")

    assert collect_confirmed_links(first) == LINKS
    assert second == first
    asked = hub.take_request_paths()
    assert len(asked) <= 20
    assert all("since=" in path or "state=open" in path for path in asked if "/issues?" in path)
    assert all("since=" in path for path in asked if "/comments?" in path)


@pytest.mark.parametrize("target", [mark_param_long("octo"), "octo/api"])
def test_rescan_finds_changed_items_comments_and_relations(run: InProcessCli, hub: MockedGitHub, target: str) -> None:
    edited = CommentId(hub.act(acts.Comment("anna", API, 9, "Depends on #3")))
    before = collect_confirmed_links(run.scan(target))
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

    assert before - collect_confirmed_links(found) == {
        *("api#3 depends-on lib#1", "api#4 part-of api#1", "api#9 depends-on api#3"),
        *("api#6 depends-on api#2", "api#5 part-of api#1", "api#5 depends-on lib#2"),
    }
    assert collect_confirmed_links(found) - before == {
        *("api#10 depends-on api#4", "api#3 depends-on web#2", "api#8 duplicates api#6"),
        *("api#9 depends-on api#5", "web#3 part-of api#1", "api#6 depends-on api#4"),
    }
    assert select_stable_fields(found) == select_stable_fields(run.scan_into_new_folder(target))


@pytest.mark.parametrize("target", [mark_param_long("octo"), "octo/api"])
def test_rescan_finds_deleted_and_transferred_issues(run: InProcessCli, hub: MockedGitHub, target: str) -> None:
    run.scan(target)
    hub.act(acts.DeleteIssue("anna", API, 4))
    hub.act(acts.TransferIssue("anna", API, 5, WEB))

    found = run.scan(target)

    assert collect_item_names(found["items"]).isdisjoint({"api#4", "api#5"})
    assert {link for link in collect_confirmed_links(found) if "part-of" in link} - {"web#2 part-of api#1"} == {
        "web#4 part-of api#1"
    }
    fresh = run.scan_into_new_folder(target)
    assert (found["items"], found["links"]) == (fresh["items"], fresh["links"])


@pytest.mark.guard
@pytest.mark.parametrize("act", [acts.DeleteIssue("anna", API, 8), acts.TransferIssue("anna", API, 8, WEB)], ids=type)
@pytest.mark.parametrize("body", ["- [ ] #8\n- [ ] #6", mark_param_long("Depends on #8")])
def test_rescan_finds_that_a_closed_issue_of_open_work_is_gone(
    run: InProcessCli, hub: MockedGitHub, act: acts.Act, body: str
) -> None:
    hub.act(acts.EditIssue("anna", API, 1, body=body))
    run.scan("octo/api")
    hub.take_request_paths()
    run.scan("octo/api")
    assert not [path for path in hub.take_request_paths() if "/api/issues/8" in path]  # The list has it.
    hub.act(act)

    found = run.scan("octo/api")

    assert not [link for link in collect_confirmed_links(found) if "api#8" in link]
    if isinstance(act, acts.TransferIssue):
        assert [link for link in collect_confirmed_links(found) if link.startswith("api#1 ") and link.endswith("web#4")]
    else:
        fresh = run.scan_into_new_folder("octo/api")
        assert (found["items"], found["plans"]) == (fresh["items"], fresh["plans"])


@pytest.mark.parametrize("act", [acts.CloseIssue("anna", LIB, 1), acts.DeleteIssue("anna", LIB, 1)], ids=type)
def test_rescan_finds_closed_or_deleted_blocker_in_another_repository(
    run: InProcessCli, hub: MockedGitHub, act: acts.Act
) -> None:
    assert "api#3" not in collect_item_names(run.scan("octo/api")["ready"])
    hub.act(act)

    (issue,) = (row for row in run.scan("octo/api")["items"] if row["item"] == "octo/api#3")
    if isinstance(act, acts.DeleteIssue):
        assert "cannot find" in issue["reasons"][0]
    else:
        assert issue["status"] == "ready"


def test_rescan_counts_checklist_issue_closed_in_another_repository_as_done(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    assert run.scan("octo/api")["plans"][0]["done"] == 0
    hub.act(acts.CloseIssue("anna", WEB, 1))

    assert run.scan("octo/api")["plans"][0]["done"] == 1


@pytest.mark.parametrize("target", [mark_param_long("octo"), "octo/api", mark_param_long("octo/api#1")])
def test_rescan_follows_renamed_repository(run: InProcessCli, hub: MockedGitHub, target: str) -> None:
    before = run.scan(target)
    hub.act(acts.RenameRepository("anna", LIB, "core"))
    hub.act(acts.RenameRepository("anna", API, "server"))

    found = run.scan(target)

    renamed = {link.replace("api#", "server#").replace("lib#", "core#") for link in collect_confirmed_links(before)}
    assert collect_confirmed_links(found) == renamed
    assert len(found["items"]) == len(before["items"])


@pytest.mark.parametrize("name", [mark_param_long("web"), "lib"], ids=["name is free", "name is taken"])
def test_rescan_removes_deleted_repository(run: InProcessCli, hub: MockedGitHub, name: str) -> None:
    run.scan("octo")
    hub.act(acts.DeleteRepository("anna", LIB))
    if name != "web":
        hub.act(acts.RenameRepository("anna", WEB, name))

    found = run.scan("octo")

    assert found["repositories"] == ["octo/api", f"octo/{name}"]
    assert "api#5 depends-on lib#2" not in collect_confirmed_links(found)
    # to a fresh scan, the texts that name lib mean its successor: that changes the status of some
    ours, fresh = (
        [item | {"status": "", "reasons": []} for item in scan["items"]]
        for scan in (found, run.scan_into_new_folder("octo"))
    )
    assert ours == fresh
    assert "Printer" not in run("ready").out


@pytest.mark.long
def test_rescan_of_changed_issue_gives_same_roll_up_as_fresh_scan(run: InProcessCli, hub: MockedGitHub) -> None:
    deleted = CommentId(hub.act(acts.Comment("anna", API, 9, "Part of #1")))
    run.scan("octo/api#1")
    hub.act(acts.DeleteComment("anna", deleted))
    hub.act(acts.CloseIssue("anna", WEB, 1))
    hub.act(acts.CloseIssue("anna", LIB, 2))
    hub.act(acts.EditIssue("anna", API, 4, body="No link is left"))
    hub.act(acts.DeleteIssue("anna", API, 3))
    hub.act(acts.Comment("anna", WEB, 3, "Part of octo/api#1"))

    assert run.scan("octo/api#1")["roll_ups"] == run.scan_into_new_folder("octo/api#1")["roll_ups"]


def test_scan_resolves_the_short_name_of_a_private_repository(run, hub):
    hub.act(acts.OpenIssue("solo", RepoName("solo", "open"), "Later", "Blocked by secret#1"))
    assert "solo/open#2 depends-on solo/secret#1" in collect_confirmed_links(run.scan("solo", GH_TOKEN="ghp_solo"))
