"""When ecos cannot read or write an item, it retries with backoff, gives up, and starts again on a new event.

A write that GitHub refused permanently is retried only after a change that the refusal may depend on.
"""

from collections.abc import Callable
from copy import replace

import pytest

from bot.basics.vocabulary import DeliveryId, RepoName, UserId, Visibility
from bot.github.limits import RateLimits as Allowance
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.record.inbound import (
    Actor,
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemRefreshSweepDue,
    RepositoryChange,
    RepositoryChanged,
    Source,
)
from bot.record.payload import Attempting, Failed, Received
from tests.choice import mark_long_except
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

HOUR = 3_600_000
SHUT = FaultSchedule(rules=(Rule(ErrorStatus(503), method="GET", path="/WAZAA/issues/29", times=10_000),))


def failures(harness: ReplicaHarness) -> list[Failed]:
    return [payload for payload in harness.list_payloads() if isinstance(payload, Failed)]


def attempts(harness: ReplicaHarness) -> int:
    return sum(isinstance(payload, Attempting) for payload in harness.list_payloads())


def shut_out() -> ReplicaHarness:
    """A link is made, and the items of the master issue cannot be read any more."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.world.faults = SHUT
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    return harness


@pytest.mark.long
def test_refresh_with_failing_reads_backs_off_and_gives_up_after_a_day() -> None:
    harness = shut_out()
    harness.wait(HOUR)
    early = len(failures(harness))
    harness.wait(30 * HOUR)

    assert attempts(harness) == 0, "nothing was written, so only the failures let the pauses grow"
    assert early < 3 * 15
    assert len(failures(harness)) < 3 * 120
    assert [failure.reason[:7] for failure in failures(harness) if failure.retry_at is None] == ["outage:"] * 3
    assert not harness.state.outbox


@pytest.mark.long
def test_abandoned_rollup_is_written_on_next_event_after_github_recovers() -> None:
    harness = shut_out()
    harness.wait(30 * HOUR)
    harness.world.faults = NO_FAULTS
    harness.act(acts.CloseIssue("tom", RepoName("gerivdb", "WAZAA"), 31))
    harness.run_until_idle()

    (shown,) = harness.list_roll_up_texts("WAZAA#29")
    assert "closed" in shown


def test_refresh_in_repository_without_the_app_fails_once_without_requests() -> None:
    story = ECOSYSTEM.replace("gerivdb/Extension:", "gerivdb/Extension:\n      installed: false")
    harness = ReplicaHarness(
        policy=build_test_policy(master_issues=["gerivdb/Extension#1"]), store=build_seeded_store(story)
    )
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#30", "Part-Of: gerivdb/Extension#1")
    harness.run_until_idle()

    (failed,) = failures(harness)
    assert (failed.reason, failed.retry_at) == ("ecos is not installed in its repository", None)
    assert attempts(harness) == 0
    assert not [entry for entry in harness.world.journal if _asks(entry, "/Extension/issues/1/")]


def _asks(entry: object, path: str) -> bool:
    return isinstance(entry, Requested) and path in entry.path


PARENT, CHILDREN = "FLUENCE#20", ("WAZAA#29", "WAZAA#31", "ECOYSTEM#236")
WAZAA = RepoName("gerivdb", "WAZAA")


def refuses(status: int, path: str) -> FaultSchedule:
    return FaultSchedule(rules=(Rule(ErrorStatus(status), path=path, times=10_000),))


def writes(harness: ReplicaHarness, path: str) -> int:
    """How often ecos tried to create something there."""
    calls = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    return sum(request.method == "POST" and request.path.endswith(path) for request in calls)


def later(harness: ReplicaHarness) -> ReplicaHarness:
    harness.run_until_idle()
    harness.wait(2_000)
    return harness


@pytest.fixture(params=[422, 404])
def unmirrored(request: pytest.FixtureRequest) -> ReplicaHarness:
    """GitHub refused to make three sub-issues, and would now."""
    harness = later(ReplicaHarness())
    harness.world.faults = refuses(request.param, "/sub_issues$")
    for child in CHILDREN:
        harness.comment("anna", child, f"/ecos link {PARENT} as part-of")
    later(harness)
    assert writes(harness, "/sub_issues") == 3
    harness.world.faults = NO_FAULTS
    return harness


def happens(harness: ReplicaHarness, inbound: Inbound, cause: str) -> None:
    harness.propose(Received(inbound), cause)
    later(harness)


def source(harness: ReplicaHarness, where: str = PARENT) -> Source:
    """Of an event of that repository that changes nothing ecos knows."""
    known = harness.state.repositories[harness.get_item_id(where).repo]
    sender = Actor(UserId(1), "anna")
    return Source(DeliveryId("edited"), known.installation, known.snapshot, sender)


def test_refused_sub_issue_is_not_retried_on_unrelated_events(unmirrored: ReplicaHarness) -> None:
    harness = unmirrored
    for nth, where in enumerate((PARENT, *CHILDREN)):
        edited = RepositoryChanged(source(harness, where), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")
    ends = tuple(harness.get_item_id(item) for item in (PARENT, *CHILDREN))
    happens(harness, ItemRefreshSweepDue(ends), "a sweep")
    harness.crash_and_restart()
    later(harness)
    harness.comment("tom", PARENT, "Thank you!")
    harness.act(acts.OpenIssue("anna", WAZAA, "Another"))
    later(harness)

    assert writes(harness, "/sub_issues") == 3


def accept(harness: ReplicaHarness) -> None:
    """Somebody accepts new permissions of the App."""
    from_ = source(harness)
    assert from_.installation is not None
    account = harness.state.installations[from_.installation]
    happens(
        harness,
        InstallationChanged(
            replace(from_, repository=None),
            from_.installation,
            Actor(account.id, account.login),
            InstallationChange.CHANGED,
            at=harness.now,
        ),
        "accepted",
    )


def say_again(harness: ReplicaHarness) -> None:
    for child in CHILDREN:
        harness.comment("anna", child, f"/ecos link {PARENT} as part-of")


def rename(harness: ReplicaHarness) -> None:
    harness.act(acts.RenameRepository("anna", RepoName("gerivdb", "FLUENCE"), "FLOW"))


def close(harness: ReplicaHarness) -> None:
    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))


def close_plan(harness: ReplicaHarness) -> None:
    harness.act(acts.CloseIssue("anna", WAZAA, 29))


@pytest.mark.parametrize("change", mark_long_except([accept, say_again, rename, close], accept))
def test_refused_sub_issue_is_retried_after_relevant_change(
    unmirrored: ReplicaHarness, change: Callable[[ReplicaHarness], None]
) -> None:
    change(unmirrored)
    later(unmirrored)
    parents = unmirrored.world.store.relations.parents

    assert {unmirrored.get_item_id(child) for child in CHILDREN} <= {*parents}


@pytest.mark.parametrize("change", [accept, close_plan])
def test_refused_rollup_is_retried_only_after_relevant_change(change: Callable[[ReplicaHarness], None]) -> None:
    harness = later(ReplicaHarness())
    harness.world.faults = refuses(422, "/issues/29/comments$")
    harness.comment("tom", "WAZAA#29", "Uses FLUENCE#20")
    later(harness)
    tried = writes(harness, "/issues/29/comments")
    for nth in range(3):
        edited = RepositoryChanged(source(harness), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")
    assert (writes(harness, "/issues/29/comments"), tried) == (1, 1)
    harness.world.faults = NO_FAULTS
    change(harness)
    later(harness)

    assert len(harness.list_roll_up_texts("WAZAA#29")) == 1


def test_refused_reply_deletion_is_not_retried_on_repository_description_edits() -> None:
    harness = later(ReplicaHarness())
    harness.comment("tom", "WAZAA#31", "/ecos link FLUENCE#20 as uses")
    later(harness)
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(422), "DELETE", "/comments/", times=99),))
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    later(harness)
    for nth in range(3):
        edited = RepositoryChanged(source(harness), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")

    calls = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    assert sum(request.method == "DELETE" for request in calls) == 1


def test_help_is_answered_promptly_when_background_writes_exhaust_hourly_budget() -> None:
    harness = ReplicaHarness(SimulationSettings(allowance=Allowance(content_per_hour=20)))
    later(harness)
    for nth in range(20):
        harness.create_issue("anna", "WAZAA", f"Part {nth}", f"Part of {PARENT}")
    harness.wait(5 * 60_000)
    assert harness.state.outbox, "some of it waits for the next hour"
    for _ in range(3):
        asked = harness.comment("tom", "WAZAA#31", "/ecos help")
        harness.wait(10_000)
        assert sorted(harness.list_own_reactions(asked)) == ["eyes", "rocket"]

    assert len(harness.list_reply_texts("WAZAA#31")) == 3
