"""What a scan learns from the titles and branches of pull requests."""

import pytest

from bot.basics.vocabulary import HOUR, Instant
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import API, MockedGitHub, collect_confirmed_links

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("target", ["octo/api", "octo/api#1"])
def test_scan_links_pull_request_to_issue_in_its_branch_name(run: InProcessCli, hub: MockedGitHub, target: str) -> None:
    hub.act(acts.OpenPull("anna", API, "Migrate", "Refs: #4", head="4-migrate"))
    assert "api#10 implements api#4" in collect_confirmed_links(run.scan(target))


def test_rescan_updates_link_after_pull_request_title_is_edited(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.world.act(acts.OpenPull("anna", API, "Migrate (#4)"), Instant(wall_clock() - HOUR))
    first = collect_confirmed_links(run.scan("octo/api"))
    hub.act(acts.EditIssue("anna", API, 10, title="Migrate (#5)"))
    assert collect_confirmed_links(run.scan("octo/api")) ^ first == {
        "api#10 implements api#4",
        "api#10 implements api#5",
    }


@pytest.mark.parametrize("target", ["octo/api", "octo/api#1"])
def test_scan_counts_a_reverted_pull_request_as_open(run: InProcessCli, hub: MockedGitHub, target: str) -> None:
    hub.act(acts.OpenPull("anna", API, "Migrate", "Part of #1"))
    hub.act(acts.MergePull("anna", API, 10))
    hub.act(acts.OpenPull("anna", API, 'Revert "Migrate"', "Reverts octo/api#10"))
    hub.act(acts.MergePull("anna", API, 11))
    assert "counts as open, since api#11 reverted it" in str(run.scan(target))


@pytest.mark.parametrize("is_done_again", [False, True])
def test_scan_of_one_plan_finds_the_revert_of_a_closed_issue(
    run: InProcessCli, hub: MockedGitHub, is_done_again: bool
) -> None:
    hub.act(acts.OpenIssue("anna", API, "Migrate", "Part of #1"))
    for number, body in enumerate(["Fixes #10", "Reverts #11", *["Fixes #10"] * is_done_again], start=11):
        hub.act(acts.OpenPull("anna", API, "Migrate", body))
        hub.act(acts.MergePull("anna", API, number))
    assert ("counts as open, since api#11 was reverted" in str(run.scan("octo/api#1"))) is not is_done_again
