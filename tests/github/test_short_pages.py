"""Servers choose how long a page is, whatever ecos asks for: every list is read by its ``Link`` headers."""

import asyncio

import pytest

from bot.basics.vocabulary import Relation
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.github.native_relations import build_related_items_call, has_native_relation
from bot.github.port import Call, Outcome
from bot.github.registration import INSTALLATIONS_PATH, fetch_raw_answer
from bot.github.writes.marker import append_marker, build_kept_comment_marker
from bot.github.writes.task import WritePerformed
from bot.lab.sandbox import acts, paging
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.journal import Requested
from bot.record.action import RefreshItemAspect, Reply
from bot.record.message import HelpShown
from tests.github.performer_harness import comment_as_app, comment_as_person
from tests.github.virtual import ActionHarness
from tests.lab.sandbox.client import app_jwt
from tests.replica.harness import ReplicaHarness, parse_issue_name


@pytest.fixture(autouse=True)
def _short_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(paging, "MOST_PER_PAGE", 1)


class Direct:
    """GitHub for a test without a replica."""

    def __init__(self, harness: ReplicaHarness) -> None:
        self.harness = harness
        self.asked = 0

    async def send(self, call: Call) -> Outcome:
        self.asked += 1
        return Port(self.harness.world, app_jwt).send(call, self.harness.now)


def test_reply_whose_response_was_lost_is_found_on_a_later_page_and_not_reposted() -> None:
    stage = ActionHarness(lost_answers=1)
    for nth in range(5):
        comment_as_person(stage, f"before {nth}")

    stage.do(stage.task(Reply(stage.item, (HelpShown(),)), text="Help"))

    assert stage.count_created_comments() == 1


def test_existing_rollup_is_found_on_a_later_page_of_comments() -> None:
    stage = ActionHarness()
    for nth in range(5):
        comment_as_person(stage, f"before {nth}")
    known = comment_as_app(stage, append_marker("old", build_kept_comment_marker("links", "old")))

    done = stage.do(stage.task(RefreshItemAspect(stage.item, ROLL_UP_ASPECT), text="new")).result

    assert isinstance(done, WritePerformed)
    assert done.comment == known
    assert stage.count_created_comments() == 1


def test_existing_dependency_is_found_on_a_later_page() -> None:
    harness = ReplicaHarness()
    plan = parse_issue_name("WAZAA#29")
    others = ("WAZAA#31", "ECOYSTEM#236", "FLUENCE#20", "DevTools#162")
    for other in others:
        harness.act(acts.Block("anna", plan.repo, plan.number, parse_issue_name(other)))
    home = min(harness.world.store.installations)
    call = build_related_items_call(home, plan, Relation.DEPENDS_ON)

    found = [asyncio.run(has_native_relation(Direct(harness).send, call, parse_issue_name(other))) for other in others]

    assert found == [True] * 4
    assert not asyncio.run(has_native_relation(Direct(harness).send, call, parse_issue_name("Extension#1")))


def test_existing_dependency_is_not_added_again_when_pages_are_short() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    plan = parse_issue_name("WAZAA#29")
    for other in ("WAZAA#31", "ECOYSTEM#236", "FLUENCE#20"):
        harness.act(acts.Block("anna", plan.repo, plan.number, parse_issue_name(other)))
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 0, harness.now)  # nobody has told ecos
    harness.comment("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.run_until_idle()

    asked = [entry for entry in harness.world.journal if isinstance(entry, Requested)]
    assert [request for request in asked if request.method == "POST" and "dependencies" in request.path] == []


def test_doctor_lists_all_installations_when_pages_are_short() -> None:
    harness = ReplicaHarness()
    (first, *_) = harness.world.store.installations.values()
    direct = Direct(harness)
    told = asyncio.run(fetch_raw_answer(direct, INSTALLATIONS_PATH, None))

    assert len(told["body"]) == len(harness.world.store.installations) > 0
    assert first.id in [installation["id"] for installation in told["body"]]
