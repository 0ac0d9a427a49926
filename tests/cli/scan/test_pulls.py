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
