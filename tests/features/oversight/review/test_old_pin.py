"""The check warns of a pin with which the tests have not passed, and blocks no merge for it."""

import pytest

from bot.basics.vocabulary import PinKind
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME
from bot.lab.sandbox import acts
from bot.runner_api import pins
from tests.dashboard.night_harness import Work, play_night
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.replica.harness import parse_issue_name


@pytest.mark.long
def test_gate_warns_until_the_head_has_passed_with_its_moved_pin():
    night = play_night([Work("Store")])
    night.issues.append(night.open_issue(Work("Draw", WEB, body=f"Depends on gerivdb/{night.issue}")))
    night.act(acts.WriteFile("anna", parse_issue_name(night.issues[1]).repo, ".github/ecos.yml", "checks: gate"))
    night.settle()
    library = night.get_item_id(night.pulls[API])
    package = pins.PinnedPackage("uv", "shop-api", PinKind.COMMIT)
    night.do_next_issue(
        (pins.SiblingCommit(library.repo, night.state.head_commits[library], package, (library.number,)),)
    )
    night.comment_and_settle("anna", night.pulls[API], "/ecos merge")
    night.wait(300_000)
    branch = night.world.store.issues[night.get_item_id(night.pulls[WEB])].branch

    def read_check():
        gates = (check for check in night.world.store.checks.values() if check.name != VERDICT_CHECK_NAME)
        *_, check = (check for check in gates if check.head_sha == branch.head)
        return check.conclusion, check.output.title.partition(":")[0]

    assert read_check() == ("neutral", "Its pin may be too old")

    old_head = branch.head
    app = parse_issue_name(night.pulls[WEB])
    night.act(acts.Push("anna", app.repo, app.number, {"uv.lock": "moved"}))
    branch = night.world.store.issues[night.get_item_id(night.pulls[WEB])].branch
    passed = pins.PassedTests(commit=branch.head, base=branch.base)
    moved = (pins.PinTarget("shop-api", "1.1.0"),)
    assert night.report_result(
        "pin", night.pulls[WEB], pins.ReportPins(PROFILE, night.pulls[WEB], old_head, passed, moved)
    )
    night.wait(30_000)
    assert read_check() == ("success", "All that it depends on is done")
