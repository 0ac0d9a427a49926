"""What a scan learns from the titles and branches of pull requests."""

import pytest

from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from bot.vocabulary import HOUR, Instant
from tests.cli.scan.conftest import Shell
from tests.cli.scan.hub import API, Hub, links


@pytest.mark.parametrize("target", ["octo/api", "octo/api#1"])
def test_scan_ties_a_pull_request_to_the_issue_of_its_branch(
    run: Shell, hub: Hub, target: str
) -> None:
    hub.act(acts.OpenPull("anna", API, "Migrate", "Refs: #4", head="4-migrate"))
    assert "api#10 implements api#4" in links(run.scan(target))


def test_second_scan_follows_an_edited_title(run: Shell, hub: Hub) -> None:
    hub.world.act(acts.OpenPull("anna", API, "Migrate (#4)"), Instant(wall_clock() - HOUR))
    first = links(run.scan("octo/api"))
    hub.act(acts.EditIssue("anna", API, 10, title="Migrate (#5)"))
    assert links(run.scan("octo/api")) ^ first == {
        "api#10 implements api#4",
        "api#10 implements api#5",
    }
