"""What private repositories show of each other while their collaborators, owners and visibility change."""

import asyncio
from collections.abc import Callable

import pytest

from bot.basics.vocabulary import HOUR, RepoName, Visibility
from bot.features.upkeep.readers.listing import fetch_reader_change
from bot.github.port import NOT_MODIFIED_HEADER, Call, GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.runtime.limits import PollingSettings
from tests.choice import mark_long_except
from tests.features.upkeep.polling.harness import PollingHarness
from tests.features.upkeep.readers.account import (
    COLLABORATOR_REFRESH_MS,
    PLAN,
    TITLE,
    build_policy,
    build_store,
    list_warnings,
    set_access,
    shows_other_repository_title,
)
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

CORE = RepoName("noor", "core")
APP = RepoName("noor", "app")


def start_app(faults: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    return ReplicaHarness(plan=faults, policy=build_policy(), store=build_store()).run_until_idle()


def start_laptop() -> PollingHarness:
    return PollingHarness("noor", policy=build_policy(owners=["noor"]), store=build_store())


def fail_lists(status: int) -> FaultSchedule:
    return FaultSchedule((Rule(ErrorStatus(status), "GET", "/collaborators$", times=10_000),))


def count_lists(harness: ReplicaHarness) -> int:
    requests = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    return sum(request.path.endswith("/collaborators") for request in requests)


@pytest.mark.parametrize("start", [start_app, start_laptop])
def test_rollup_shows_an_issue_of_another_private_repository_until_collaborators_differ(
    start: Callable[[], ReplicaHarness],
) -> None:
    harness = start()
    first = next(deed for deed in harness.iter_app_writes() if deed.kind == "comment-created")
    assert TITLE in first.content
    assert "1 blocked" in first.content
    assert not list_warnings(harness)

    set_access(harness, "tom", "core")
    harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle()

    (roll_up,) = harness.list_own_comments(PLAN)
    assert roll_up.id != first.id, "an edit would leave the title in the history"
    assert not shows_other_repository_title(harness)
    (warning,) = list_warnings(harness)
    assert "collaborators differ" in warning
    assert "`trust: [[noor/app, noor/core]]`" in warning


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("joins", [False, True])
def test_collaborator_change_while_offline_is_detected_before_the_next_write(restarts: bool, joins: bool) -> None:
    harness = start_laptop()
    written = len([*harness.iter_app_writes()])
    harness.sleep(HOUR)
    if joins:
        set_access(harness, "tom", "core")
    else:
        set_access(harness, "anna", "app", reads=False)
    harness.comment("noor", PLAN, "/ecos status app#1")
    harness.act(acts.CloseIssue("noor", CORE, 2))

    if restarts:
        harness.restart("noor", PollingSettings())
    harness.catch_up()

    deeds = [*harness.iter_app_writes()][written:]
    texts = [deed.content for deed in deeds if deed.kind in ("comment-created", "comment-edited")]
    assert texts
    assert TITLE not in "".join(texts)


def test_collaborator_who_joins_both_repositories_causes_no_write() -> None:
    harness = start_app().wait(COLLABORATOR_REFRESH_MS)
    deeds = [*harness.iter_app_writes()]

    set_access(harness, "tom", "core")
    set_access(harness, "tom", "app")

    assert [*harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle().iter_app_writes()] == deeds


@pytest.mark.parametrize(("status", "stays"), [(502, True), (404, False)])
def test_other_repository_stays_shown_on_a_502_for_collaborators_but_is_hidden_on_a_404(
    status: int, stays: bool
) -> None:
    harness = start_app()
    harness.world.faults = fail_lists(status)
    harness.crash_and_restart()
    harness.comment("anna", "noor/core#2", "/ecos help")

    assert shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle()) is stays
    assert harness.list_reply_texts("noor/core#2")


def test_other_private_repository_is_hidden_until_the_collaborator_lists_can_be_read() -> None:
    harness = start_app(fail_lists(404))
    assert not shows_other_repository_title(harness)
    assert "has not shown ecos the collaborators" in list_warnings(harness)[0]

    harness.world.faults = NO_FAULTS

    assert shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle())


@pytest.mark.parametrize(
    "act", [acts.ChangeVisibility("noor", CORE, Visibility.PUBLIC), acts.TransferRepository("noor", APP, "sami")]
)
def test_rollup_hides_the_other_repository_after_a_publication_or_transfer(act: acts.Act) -> None:
    harness = start_app()

    harness.act(act)

    assert not shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle())


@pytest.mark.parametrize("piece", mark_long_except(["app#1", "app #1", "noor/app#1"], "app#1"))
def test_collaborators_are_polled_and_trusted_only_while_trust_same_readers_is_set(piece: str) -> None:
    policy = build_policy(trust_same_readers=None)
    harness = ReplicaHarness(policy=policy, store=build_store(piece=piece)).run_until_idle()
    asked = count_lists(harness)
    assert count_lists(harness.wait(COLLABORATOR_REFRESH_MS)) == asked
    assert not shows_other_repository_title(harness)
    (warning,) = list_warnings(harness)
    assert "noor/app and noor/core" in warning
    assert "`trust_same_readers: true`" in warning

    harness.policy = build_policy()
    harness.crash_and_restart()
    assert shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle())

    harness.policy = policy
    harness.crash_and_restart()
    assert not shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle())


def test_reference_with_a_space_is_relinked_to_the_named_repository_once_that_is_visible() -> None:
    harness = start_app(fail_lists(404))
    harness.comment("anna", "noor/core#2", "Uses app #1")
    misread = ("core#2", "relates", "core#1")
    assert misread in harness.run_until_idle().list_links()

    harness.world.faults = NO_FAULTS

    links = harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle().list_links()
    assert ("core#2", "uses", "app#1") in links
    assert misread not in links


def test_organization_repositories_are_trusted_by_pattern_and_not_by_equal_collaborators() -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store("organization")).run_until_idle()
    assert not shows_other_repository_title(harness)
    assert "`trust: [[noor/app, noor/core]]`" in list_warnings(harness)[0]

    harness.policy = build_policy(trust=[["NOOR/*"]], trust_same_readers=None)
    harness.crash_and_restart()
    assert shows_other_repository_title(harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle())

    harness.act(acts.ChangeVisibility("anna", CORE, Visibility.PUBLIC))
    assert not shows_other_repository_title(harness.run_until_idle())


def test_upgrade_creates_no_new_links_from_trust_set_in_an_earlier_release(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness(policy=build_policy(trust_same_readers=None), store=build_store()).run_until_idle()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(decision_worker, "RULES_VERSION", 8)
        earlier_release.setattr("bot.features.upkeep.readers.worker.find_revealed_texts", lambda *_: ())
        harness.policy = build_policy(trust=[["noor/app", "noor/core"]], trust_same_readers=None)
        harness.crash_and_restart()
        links = harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle().list_links()

    harness.crash_and_restart()

    assert harness.wait(COLLABORATOR_REFRESH_MS).run_until_idle().list_links() == links


def test_trust_between_a_private_and_a_public_repository_gets_a_warning() -> None:
    harness = ReplicaHarness(policy=build_policy(trust=[["noor/*", "noor/core"]]), store=build_store()).run_until_idle()
    assert not list_warnings(harness)

    harness.act(acts.ChangeVisibility("noor", CORE, Visibility.PUBLIC))

    (warning,) = list_warnings(harness.run_until_idle())
    assert "the private noor/app to the public noor/core" in warning


@pytest.mark.long
@pytest.mark.parametrize("count", [22, 200])
def test_idle_account_makes_twenty_collaborator_list_requests_a_minute(count: int) -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store(more=count - 2)).run_until_idle()
    asked = count_lists(harness.wait(COLLABORATOR_REFRESH_MS))

    assert count_lists(harness.wait(30 * 60_000)) - asked == 30 * 20


def test_new_collaborator_on_page_two_is_found_when_page_one_is_unchanged() -> None:
    home = start_app().state.find_repository_by_name(CORE)
    assert home is not None
    page = [{"id": home.snapshot.owner + n, "login": f"user{n}"} for n in range(101)]

    async def send(call: Call) -> GitHubAnswer:
        if ("page", "2") in call.query:
            return GitHubAnswer(200, {}, page[100:])
        headers = {NOT_MODIFIED_HEADER: "1"} if call.etag is None else {"link": '</?page=2>; rel="next"'}
        return GitHubAnswer(200, headers, page[:100])

    change = asyncio.run(fetch_reader_change(home, send))

    assert change is not None
    assert len(change.readers or ()) == 101
