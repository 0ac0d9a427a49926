"""Which issues are plans, and scans of one issue, one repository, and several owners."""

import pytest

from bot.cli.scan.screen import show_plans
from bot.lab.sandbox import acts
from bot.vocabulary import IssueRef
from tests.cli.scan.conftest import Shell
from tests.cli.scan.hub import ANNA, API, LIB, LINKS, RITA, WEB, Hub, contents, links, long, names


def test_plans_are_found_by_sub_issues_lists_and_labels(run: Shell, hub: Hub) -> None:
    for act in (
        acts.AddSubIssue("anna", LIB, 2, IssueRef(LIB, 1)),
        acts.OpenIssue("anna", WEB, "Three", "- [ ] #1\n- [x] #2\n- [ ] api#2", 11),
        acts.OpenIssue("anna", WEB, "Two", "- [ ] #1\n- [ ] #2\n- [ ] Tell the users", 12),
        acts.OpenIssue("anna", WEB, "Prose", "Like #1, #2 and #3.", 13),
        acts.OpenPull("anna", WEB, "Pull request", "- [ ] #1\n- [ ] #2\n- [ ] #3", 14),
        acts.AddLabel("anna", API, 8, "Epic"),
        acts.AddLabel("anna", API, 9, "type: tracking issue"),
        acts.AddLabel("anna", API, 6, "bug"),
    ):
        hub.act(act)

    plans = run.scan("octo")["plans"]

    assert names(plans) == {"api#1", "lib#1", "web#11", "api#8", "api#9"}
    assert plans[-1]["state"] == "closed"


def test_the_screen(run: Shell, hub: Hub) -> None:
    assert "\n  1 dormant (api#1): see `ecos status --all`\n" in run("scan", "octo").out
    hub.act(acts.OpenPull("anna", API, "Migrate", "Fixes #4"))

    told = run("scan", "octo")

    assert (told.code, told.err) == (0, "")
    assert "octo/api, octo/lib, octo/web: 15 issues and pull requests, 14 open" in told.out
    assert "  api#1  Release\n    ░░░░░░░░░░ 0 of 7 done · 2 blocked" in told.out
    assert "https://github.com/octo/lib/issues/1" in told.out.partition("Ready to start")[2]
    assert "  api#3  Endpoint\n    waits for lib#1  " in told.out.partition("Blocked")[2]
    assert "Rights unknown" not in told.out
    assert "Next: `ecos ready`" in told.out
    assert "`ecos up` starts the bot" in told.out


def test_without_plans_the_screen_says_where_a_checklist_becomes_one(capfd):
    show_plans([], unfold=False)
    assert "`ecos up` offers plain checklists as plans" in capfd.readouterr().out


def test_a_target_is_a_plan_only_with_work_and_until_its_repository_is_scanned(
    run: Shell, hub: Hub
) -> None:
    assert names(run.scan("octo/api#3", "octo/api#9")["plans"]) == {"api#3"}
    assert names(run.scan("octo")["plans"]) == {"api#1"}


@pytest.mark.parametrize("token", [long(ANNA), RITA])
def test_an_issue_needs_only_its_part_of_the_repositories(run: Shell, hub: Hub, token: str) -> None:
    run.variables["GH_TOKEN"] = token
    hub.act(acts.EditIssue("anna", WEB, 3, body="Blocks octo/api#4"))

    (plan,) = run.scan("https://github.com/octo/api/issues/1")["roll_ups"]

    asked = hub.take()
    assert not any("/issues?" in one or "/issues/comments" in one for one in asked)
    assert not any("/api/issues/8" in one or "/api/issues/9" in one for one in asked)
    assert sorted(asked) == sorted({*asked})
    assert len(asked) <= 60
    waits = {one["item"]: one["waits_for"] for one in plan["work"]["waiting"]}
    assert waits == {
        "octo/api#3": ["octo/lib#1"],
        "octo/api#4": ["octo/web#3"],
        "octo/api#5": ["octo/lib#2"],
    }
    assert names(plan["work"]["ready"]) >= {"web#1", "web#2"}
    whole = run.fresh("octo", "octo/api#1")
    assert [plan] == whole["roll_ups"]

    assert "Only a part of octo/api" in run("status").err
    assert contents(run.scan("octo")) == contents(whole)
    assert run("status").err == ""


@pytest.mark.long
def test_a_work_item_waits_for_what_a_comment_elsewhere_says(run: Shell, hub: Hub) -> None:
    hub.act(acts.Comment("anna", WEB, 3, "Blocks octo/api#4"))
    hub.act(acts.EditIssue("anna", API, 9, body="See #1"))
    hub.act(acts.Comment("anna", API, 9, "Part of #1"))

    assert run.scan("octo/api#1")["roll_ups"] == run.fresh("octo", "octo/api#1")["roll_ups"]


def test_the_scan_of_an_issue_says_that_the_folder_is_partial(run: Shell, hub: Hub) -> None:
    told = run("scan", "octo/api#3")

    assert "api#3  Endpoint" in told.out
    assert "lib#1  Parser" in told.out
    assert "data folder is partial" in told.out
    assert run.scan("octo/api#3")["partial"]
    assert "only a part was read" in run("doctor").out
    run.scan("octo")
    assert "partial" not in run("scan", "octo/api#3").out


def test_a_repository_finds_its_siblings_by_their_short_names(run: Shell, hub: Hub) -> None:
    found = run.scan("OCTO/Api")

    assert links(found) == LINKS - {"web#2 part-of api#1"}
    assert found["repositories"] == ["octo/api"]
    assert not any("/web/issues?" in one for one in hub.take())
    assert contents(run.scan("octo")) == contents(run.fresh("octo"))


@pytest.mark.long
def test_several_owners_at_once_or_one_after_another(run: Shell, hub: Hub) -> None:
    found = run.fresh("octo", "solo", "octo/api")
    run.scan("solo")

    assert links(found) == LINKS | {"solo/open#1 depends-on api#5"}
    assert "solo/secret" not in found["repositories"]
    assert contents(run.scan("octo", "solo")) == contents(found)


def test_a_personal_account_includes_its_private_repositories(run: Shell, hub: Hub) -> None:
    found = run.scan("solo", GH_TOKEN="ghp_solo")

    assert found["repositories"] == ["solo/open", "solo/secret"]
    assert "solo/secret#1 depends-on solo/open#1" in links(found)
    assert all(one["trusted"] for one in found["items"])


def test_why_names_nobody_for_an_imported_relation_or_its_removal(run: Shell, hub: Hub) -> None:
    run.scan("octo")
    hub.act(acts.Unblock("anna", API, 5, IssueRef(LIB, 2)))
    run.scan("octo")

    explanation = run("why", "api#5").out

    assert "ghost" not in explanation
    assert "it is a sub-issue on GitHub" in explanation
    assert "somebody took away GitHub's own relation" in explanation
