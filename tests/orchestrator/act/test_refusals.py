"""Where ecos may not write, or cannot even look: it asks ever less often, gives up, and takes up again on news.

What GitHub refused for good it does not try again before something changed that the refusal may depend on.
"""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.github.limits import RateLimits as Allowance
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.record.inbound import (
    Actor,
    Inbound,
    InstallationChange,
    InstallationChanged,
    RepositoryChange,
    RepositoryChanged,
    Source,
    SweepDue,
)
from bot.record.payload import Attempting, Failed, Received
from bot.vocabulary import DeliveryId, RepoName, UserId, Visibility
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, policy, seeded_store
from tests.replica.virtual import Course

HOUR = 3_600_000
SHUT = FaultPlan(rules=(Rule(Status(503), method="GET", path="/WAZAA/issues/29", times=10_000),))


def failures(harness: ReplicaHarness) -> list[Failed]:
    return [one for one in harness.payloads() if isinstance(one, Failed)]


def attempts(harness: ReplicaHarness) -> int:
    return sum(isinstance(one, Attempting) for one in harness.payloads())


def shut_out() -> ReplicaHarness:
    """A link is made, and the items of the master issue cannot be read any more."""
    harness = ReplicaHarness()
    harness.flow()
    harness.world.faults = SHUT
    harness.say("tom", "WAZAA#29", "Depends on #31")
    return harness


def test_a_refresh_that_cannot_look_waits_ever_longer_and_is_given_up_after_a_day() -> None:
    harness = shut_out()
    harness.wait(HOUR)
    early = len(failures(harness))
    harness.wait(30 * HOUR)

    assert attempts(harness) == 0, "nothing was written, so only the failures let the pauses grow"
    assert early < 3 * 15
    assert len(failures(harness)) < 3 * 120
    assert [one.reason[:7] for one in failures(harness) if one.retry_at is None] == ["outage:"] * 3
    assert not harness.state.outbox


def test_news_after_it_was_given_up_is_shown_when_github_is_back() -> None:
    harness = shut_out()
    harness.wait(30 * HOUR)
    harness.world.faults = NO_FAULTS
    harness.act(acts.CloseIssue("tom", RepoName("gerivdb", "WAZAA"), 31))
    harness.flow()

    (shown,) = harness.shown("WAZAA#29")
    assert "closed" in shown


def test_a_refresh_where_ecos_is_not_installed_fails_once_and_asks_nothing() -> None:
    story = ECOSYSTEM.replace("gerivdb/Extension:", "gerivdb/Extension:\n      installed: false")
    harness = ReplicaHarness(
        policy=policy(master_issues=["gerivdb/Extension#1"]), store=seeded_store(story)
    )
    harness.flow()
    harness.say("tom", "WAZAA#30", "Part-Of: gerivdb/Extension#1")
    harness.flow()

    (failed,) = failures(harness)
    assert (failed.reason, failed.retry_at) == ("ecos is not installed in its repository", None)
    assert attempts(harness) == 0
    assert not [one for one in harness.world.journal if _asks(one, "/Extension/issues/1/")]


def _asks(entry: object, path: str) -> bool:
    return isinstance(entry, Requested) and path in entry.path


PARENT, CHILDREN = "FLUENCE#20", ("WAZAA#29", "WAZAA#31", "ECOYSTEM#236")
WAZAA = RepoName("gerivdb", "WAZAA")


def refuses(status: int, path: str) -> FaultPlan:
    return FaultPlan(rules=(Rule(Status(status), path=path, times=10_000),))


def writes(harness: ReplicaHarness, path: str) -> int:
    """How often ecos tried to create something there."""
    calls = (one for one in harness.world.journal if isinstance(one, Requested))
    return sum(one.method == "POST" and one.path.endswith(path) for one in calls)


def later(harness: ReplicaHarness) -> ReplicaHarness:
    harness.flow()
    harness.wait(2_000)
    return harness


@pytest.fixture(params=[422, 404])
def unmirrored(request: pytest.FixtureRequest) -> ReplicaHarness:
    """GitHub refused to make three sub-issues, and would now."""
    harness = later(ReplicaHarness())
    harness.world.faults = refuses(request.param, "/sub_issues$")
    for child in CHILDREN:
        harness.say("anna", child, f"/ecos link {PARENT} as part-of")
    later(harness)
    assert writes(harness, "/sub_issues") == 3
    harness.world.faults = NO_FAULTS
    return harness


def happens(harness: ReplicaHarness, inbound: Inbound, cause: str) -> None:
    harness.propose(Received(inbound), cause)
    later(harness)


def source(harness: ReplicaHarness, where: str = PARENT) -> Source:
    """Of an event of that repository that changes nothing ecos knows."""
    known = harness.state.repositories[harness.id(where).repo]
    sender = Actor(UserId(1), "anna")
    return Source(DeliveryId("edited"), known.installation, known.snapshot, sender)


def test_what_github_refused_is_not_tried_again_by_what_changes_nothing_about_it(
    unmirrored: ReplicaHarness,
) -> None:
    harness = unmirrored
    for nth, where in enumerate((PARENT, *CHILDREN)):
        edited = RepositoryChanged(source(harness, where), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")
    ends = tuple(harness.id(one) for one in (PARENT, *CHILDREN))
    happens(harness, SweepDue(ends), "a sweep")
    harness.die()
    later(harness)
    harness.say("tom", PARENT, "Thank you!")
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
        harness.say("anna", child, f"/ecos link {PARENT} as part-of")


def rename(harness: ReplicaHarness) -> None:
    harness.act(acts.RenameRepository("anna", RepoName("gerivdb", "FLUENCE"), "FLOW"))


def close(harness: ReplicaHarness) -> None:
    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))


def close_plan(harness: ReplicaHarness) -> None:
    harness.act(acts.CloseIssue("anna", WAZAA, 29))


@pytest.mark.parametrize("change", [accept, say_again, rename, close])
def test_what_github_refused_is_tried_again_once_its_cause_changed(
    unmirrored: ReplicaHarness, change: Callable[[ReplicaHarness], None]
) -> None:
    change(unmirrored)
    later(unmirrored)
    parents = unmirrored.world.store.relations.parents

    assert {unmirrored.id(child) for child in CHILDREN} <= {*parents}


@pytest.mark.parametrize("change", [accept, close_plan])
def test_a_roll_up_that_github_refused_is_not_tried_again_before_its_cause_changes(
    change: Callable[[ReplicaHarness], None],
) -> None:
    harness = later(ReplicaHarness())
    harness.world.faults = refuses(422, "/issues/29/comments$")
    harness.say("tom", "WAZAA#29", "Uses FLUENCE#20")
    later(harness)
    tried = writes(harness, "/issues/29/comments")
    for nth in range(3):
        edited = RepositoryChanged(source(harness), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")
    assert (writes(harness, "/issues/29/comments"), tried) == (1, 1)
    harness.world.faults = NO_FAULTS
    change(harness)
    later(harness)

    assert len(harness.shown("WAZAA#29")) == 1


def test_a_reply_that_cannot_be_taken_back_is_not_tried_at_each_edit_of_a_description() -> None:
    harness = later(ReplicaHarness())
    harness.say("tom", "WAZAA#31", "/ecos link FLUENCE#20 as uses")
    later(harness)
    harness.world.faults = FaultPlan(rules=(Rule(Status(422), "DELETE", "/comments/", times=99),))
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    later(harness)
    for nth in range(3):
        edited = RepositoryChanged(source(harness), RepositoryChange.CHANGED)
        happens(harness, edited, f"an edit of a description {nth}")

    calls = (one for one in harness.world.journal if isinstance(one, Requested))
    assert sum(one.method == "DELETE" for one in calls) == 1


def test_help_comes_at_once_while_the_hourly_budget_is_used_up_by_what_nobody_waits_for() -> None:
    harness = ReplicaHarness(Course(allowance=Allowance(content_per_hour=20)))
    later(harness)
    for nth in range(20):
        harness.open("anna", "WAZAA", f"Part {nth}", f"Part of {PARENT}")
    harness.wait(5 * 60_000)
    assert harness.state.outbox, "some of it waits for the next hour"
    for _ in range(3):
        asked = harness.say("tom", "WAZAA#31", "/ecos help")
        harness.wait(10_000)
        assert sorted(harness.reactions(asked)) == ["eyes", "rocket"]

    assert len(harness.said("WAZAA#31")) == 3
