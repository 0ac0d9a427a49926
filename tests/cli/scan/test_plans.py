"""Which issues are plans, and scans of one issue, one repository, and several owners."""

import pytest

from bot.basics.vocabulary import IssueRef
from bot.cli.scan.screen import show_plans
from bot.lab.sandbox import acts
from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import (
    ANNA,
    API,
    LIB,
    LINKS,
    RITA,
    WEB,
    MockedGitHub,
    collect_confirmed_links,
    collect_item_names,
    mark_param_long,
    select_stable_fields,
)

pytestmark = pytest.mark.slow


def test_scan_detects_plans_by_sub_issues_checklists_and_labels(run: InProcessCli, hub: MockedGitHub) -> None:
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

    assert collect_item_names(plans) == {"api#1", "lib#1", "web#11", "api#8", "api#9"}
    assert plans[-1]["state"] == "closed"


def test_scan_prints_plans_ready_and_blocked_issues_and_next_steps(run: InProcessCli, hub: MockedGitHub) -> None:
    assert "\n  1 dormant (api#1)\n    Show all: `ecos status --all`\n" in run("scan", "octo").out
    hub.act(acts.OpenPull("anna", API, "Migrate", "Fixes #4"))

    told = run("scan", "octo")

    assert (told.code, told.err) == (0, "")
    assert "octo/api, octo/lib, octo/web: 15 issues and pull requests, 14 open" in told.out
    assert "  api#1  Release\n    ░░░░░░░░░░ 0 of 6 done · 2 blocked" in told.out
    assert "https://github.com/octo/lib/issues/1" in told.out.partition("Ready to start")[2]
    assert "  api#3  Endpoint\n    waits for lib#1  " in told.out.partition("Blocked")[2]
    assert "Permissions unknown" not in told.out
    assert "`ecos ready`" in told.out
    assert "`ecos up`" in told.out


def test_scan_without_plans_hints_that_ecos_up_offers_checklists_as_plans(capfd):
    show_plans([], unfold=False, are_detected=True)
    assert "`ecos up` offers plain checklists as plans" in capfd.readouterr().out


def test_scanned_issue_counts_as_plan_only_with_work_items_and_until_full_scan(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    assert collect_item_names(run.scan("octo/api#3", "octo/api#9")["plans"]) == {"api#3"}
    assert collect_item_names(run.scan("octo")["plans"]) == {"api#1"}


@pytest.mark.parametrize("token", [mark_param_long(ANNA), RITA])
def test_single_issue_scan_fetches_only_related_issues_and_matches_full_scan(
    run: InProcessCli, hub: MockedGitHub, token: str
) -> None:
    run.variables["GH_TOKEN"] = token
    hub.act(acts.EditIssue("anna", WEB, 3, body="Blocks octo/api#4"))

    (plan,) = run.scan("https://github.com/octo/api/issues/1")["roll_ups"]

    asked = hub.take_request_paths()
    assert not any("/issues?" in path or "/issues/comments" in path for path in asked)
    assert not any("/api/issues/8" in path or "/api/issues/9" in path for path in asked)
    assert sorted(asked) == sorted({*asked})
    assert len(asked) <= 60
    waits = {row["item"]: row["waits_for"] for row in plan["work"]["waiting"]}
    assert waits == {"octo/api#3": ["octo/lib#1"], "octo/api#4": ["octo/web#3"], "octo/api#5": ["octo/lib#2"]}
    assert collect_item_names(plan["work"]["ready"]) >= {"web#1", "web#2"}
    whole = run.scan_into_new_folder("octo", "octo/api#1")
    assert [plan] == whole["roll_ups"]

    assert "Only a part of octo/api" in run("status").err
    assert select_stable_fields(run.scan("octo")) == select_stable_fields(whole)
    assert run("status").err == ""


@pytest.mark.long
def test_single_issue_scan_finds_links_stated_in_comments_on_other_issues(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.act(acts.Comment("anna", WEB, 3, "Blocks octo/api#4"))
    hub.act(acts.EditIssue("anna", API, 9, body="See #1"))
    hub.act(acts.Comment("anna", API, 9, "Part of #1"))

    assert run.scan("octo/api#1")["roll_ups"] == run.scan_into_new_folder("octo", "octo/api#1")["roll_ups"]


def test_single_issue_scan_warns_that_data_folder_is_partial(run: InProcessCli, hub: MockedGitHub) -> None:
    told = run("scan", "octo/api#3")

    assert "api#3  Endpoint" in told.out
    assert "lib#1  Parser" in told.out
    assert "data folder is partial" in told.out
    assert run.scan("octo/api#3")["partial"]
    assert "only a part was read" in run("doctor").out
    run.scan("octo")
    assert "partial" not in run("scan", "octo/api#3").out


def test_repository_scan_resolves_short_names_of_sibling_repositories(run: InProcessCli, hub: MockedGitHub) -> None:
    found = run.scan("OCTO/Api")

    assert collect_confirmed_links(found) == LINKS - {"web#2 part-of api#1"}
    assert found["repositories"] == ["octo/api"]
    assert not any("/web/issues?" in path for path in hub.take_request_paths())
    assert select_stable_fields(run.scan("octo")) == select_stable_fields(run.scan_into_new_folder("octo"))


@pytest.mark.long
def test_scanning_owners_together_or_sequentially_gives_same_result(run: InProcessCli, hub: MockedGitHub) -> None:
    found = run.scan_into_new_folder("octo", "solo", "octo/api")
    run.scan("solo")

    assert collect_confirmed_links(found) == LINKS | {"solo/open#1 depends-on api#5"}
    assert "solo/secret" not in found["repositories"]
    assert select_stable_fields(run.scan("octo", "solo")) == select_stable_fields(found)


def test_scan_of_own_account_includes_private_repositories(run: InProcessCli, hub: MockedGitHub) -> None:
    found = run.scan("solo", GH_TOKEN="ghp_solo")

    assert found["repositories"] == ["solo/open", "solo/secret"]
    assert "solo/secret#1 depends-on solo/open#1" in collect_confirmed_links(found)
    assert all(item["trusted"] for item in found["items"])


def test_why_command_names_no_author_for_imported_relation_or_its_removal(run: InProcessCli, hub: MockedGitHub) -> None:
    run.scan("octo")
    hub.act(acts.Unblock("anna", API, 5, IssueRef(LIB, 2)))
    run.scan("octo")

    explanation = run("why", "api#5").out

    assert "ghost" not in explanation
    assert "it is a sub-issue on GitHub" in explanation
    assert "somebody took away GitHub's own relation" in explanation
