"""What private repositories show of each other while their collaborators, owners and visibility change."""

import asyncio
from collections.abc import Callable

import pytest

from bot.features.readers.listing import fetch_reader_change
from bot.github.port import NOT_MODIFIED_HEADER, Call, GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.runtime.limits import PollingSettings
from bot.vocabulary import HOUR, RepoName, Visibility
from tests.features.polling.harness import PollingHarness
from tests.features.readers.account import (
    NOTICED,
    PLAN,
    TITLE,
    build_policy,
    build_store,
    list_warnings,
    names_piece,
    set_access,
)
from tests.replica.harness import ReplicaHarness

CORE = RepoName("noor", "core")
APP = RepoName("noor", "app")


def start_app(faults: FaultPlan = NO_FAULTS) -> ReplicaHarness:
    return ReplicaHarness(plan=faults, policy=build_policy(), store=build_store()).flow()


def start_laptop() -> PollingHarness:
    return PollingHarness("noor", policy=build_policy(owners=["noor"]), store=build_store())


def fail_lists(status: int) -> FaultPlan:
    return FaultPlan((Rule(Status(status), "GET", "/collaborators$", times=10_000),))


def count_lists(harness: ReplicaHarness) -> int:
    requests = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    return sum(request.path.endswith("/collaborators") for request in requests)


@pytest.mark.parametrize("start", [start_app, start_laptop])
def test_first_roll_up_names_the_piece_until_a_collaborator_joins(
    start: Callable[[], ReplicaHarness],
) -> None:
    harness = start()
    first = next(deed for deed in harness.deeds() if deed.kind == "comment-created")
    assert TITLE in first.content
    assert "1 waiting" in first.content
    assert not list_warnings(harness)

    set_access(harness, "tom", "core")
    harness.wait(NOTICED).flow()

    (roll_up,) = harness.own_comments(PLAN)
    assert roll_up.id != first.id, "an edit would leave the title in the history"
    assert not names_piece(harness)
    (warning,) = list_warnings(harness)
    assert "collaborators differ" in warning
    assert "`trust: [[noor/app, noor/core]]`" in warning


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("joins", [False, True])
def test_change_during_an_absence_is_learnt_before_the_next_write(
    restarts: bool, joins: bool
) -> None:
    harness = start_laptop()
    written = len([*harness.deeds()])
    harness.sleep(HOUR)
    if joins:
        set_access(harness, "tom", "core")
    else:
        set_access(harness, "anna", "app", reads=False)
    harness.say("noor", PLAN, "/ecos status app#1")
    harness.act(acts.CloseIssue("noor", CORE, 2))

    if restarts:
        harness.restart("noor", PollingSettings())
    harness.catch_up()

    deeds = [*harness.deeds()][written:]
    texts = [deed.content for deed in deeds if deed.kind in ("comment-created", "comment-edited")]
    assert texts
    assert TITLE not in "".join(texts)


def test_collaborator_who_joins_both_repositories_causes_no_write() -> None:
    harness = start_app().wait(NOTICED)
    deeds = [*harness.deeds()]

    set_access(harness, "tom", "core")
    set_access(harness, "tom", "app")

    assert [*harness.wait(NOTICED).flow().deeds()] == deeds


@pytest.mark.parametrize(("status", "stays"), [(502, True), (404, False)])
def test_outage_changes_nothing_and_refusal_hides(status: int, stays: bool) -> None:
    harness = start_app()
    harness.world.faults = fail_lists(status)
    harness.die()
    harness.say("anna", "noor/core#2", "/ecos help")

    assert names_piece(harness.wait(NOTICED).flow()) is stays
    assert harness.said("noor/core#2")


def test_unread_list_grants_nothing_and_short_names_count_once_it_is_read() -> None:
    harness = start_app(fail_lists(404))
    assert not names_piece(harness)
    assert "has not shown ecos the collaborators" in list_warnings(harness)[0]

    harness.world.faults = NO_FAULTS

    assert names_piece(harness.wait(NOTICED).flow())


@pytest.mark.parametrize(
    "act",
    [
        acts.ChangeVisibility("noor", CORE, Visibility.PUBLIC),
        acts.TransferRepository("noor", APP, "sami"),
    ],
)
def test_published_or_transferred_repository_ends_the_naming(act: acts.Act) -> None:
    harness = start_app()

    harness.act(act)

    assert not names_piece(harness.wait(NOTICED).flow())


@pytest.mark.parametrize("piece", ["app#1", "app #1", "noor/app#1"])
def test_policy_without_the_key_asks_nothing_and_the_named_line_joins(piece: str) -> None:
    policy = build_policy(trust_same_readers=None)
    harness = ReplicaHarness(policy=policy, store=build_store(piece=piece)).flow()
    asked = count_lists(harness)
    assert count_lists(harness.wait(NOTICED)) == asked
    assert not names_piece(harness)
    (warning,) = list_warnings(harness)
    assert "noor/app and noor/core" in warning
    assert "`trust_same_readers: true`" in warning

    harness.policy = build_policy()
    harness.die()
    assert names_piece(harness.wait(NOTICED).flow())

    harness.policy = policy
    harness.die()
    assert not names_piece(harness.wait(NOTICED).flow())


def test_short_name_with_a_space_stops_meaning_the_own_repository_once_it_resolves() -> None:
    harness = start_app(fail_lists(404))
    harness.say("anna", "noor/core#2", "Uses app #1")
    misread = ("core#2", "relates", "core#1")
    assert misread in harness.flow().links()

    harness.world.faults = NO_FAULTS

    links = harness.wait(NOTICED).flow().links()
    assert ("core#2", "uses", "app#1") in links
    assert misread not in links


def test_organization_is_joined_by_a_pattern_and_not_by_its_collaborators() -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store("organization")).flow()
    assert not names_piece(harness)
    assert "`trust: [[noor/app, noor/core]]`" in list_warnings(harness)[0]

    harness.policy = build_policy(trust=[["NOOR/*"]], trust_same_readers=None)
    harness.die()
    assert names_piece(harness.wait(NOTICED).flow())

    harness.act(acts.ChangeVisibility("anna", CORE, Visibility.PUBLIC))
    assert not names_piece(harness.flow())


def test_trust_from_an_earlier_release_makes_no_new_links(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness(
        policy=build_policy(trust_same_readers=None), store=build_store()
    ).flow()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(decision_worker, "RULES_VERSION", 8)
        earlier_release.setattr("bot.features.readers.worker.find_revealed_texts", lambda *_: ())
        harness.policy = build_policy(trust=[["noor/app", "noor/core"]], trust_same_readers=None)
        harness.die()
        links = harness.wait(NOTICED).flow().links()

    harness.die()

    assert harness.wait(NOTICED).flow().links() == links


def test_trust_between_private_and_public_gets_a_warning() -> None:
    harness = ReplicaHarness(
        policy=build_policy(trust=[["noor/*", "noor/core"]]), store=build_store()
    ).flow()
    assert not list_warnings(harness)

    harness.act(acts.ChangeVisibility("noor", CORE, Visibility.PUBLIC))

    (warning,) = list_warnings(harness.flow())
    assert "the private noor/app to the public noor/core" in warning


@pytest.mark.parametrize("count", [22, pytest.param(200, marks=pytest.mark.long)])
def test_idle_account_costs_twenty_lists_a_minute(count: int) -> None:
    harness = ReplicaHarness(policy=build_policy(), store=build_store(more=count - 2)).flow()
    asked = count_lists(harness.wait(NOTICED))

    assert count_lists(harness.wait(30 * 60_000)) - asked == 30 * 20


def test_collaborator_behind_an_unchanged_full_page_is_found() -> None:
    home = start_app().state.find_repository_by_name(CORE)
    assert home is not None
    page = [{"id": home.snapshot.owner + n, "login": f"user{n}"} for n in range(101)]

    async def send(call: Call) -> GitHubAnswer:
        if ("page", "2") in call.query:
            return GitHubAnswer(200, {}, page[100:])
        headers = (
            {NOT_MODIFIED_HEADER: "1"} if call.etag is None else {"link": '</?page=2>; rel="next"'}
        )
        return GitHubAnswer(200, headers, page[:100])

    change = asyncio.run(fetch_reader_change(home, send))

    assert change is not None
    assert len(change.readers or ()) == 101
