"""Where ecos may not write, or cannot even look: it asks ever less often, gives up, and takes up again on news.

What GitHub refused for good it does not try again before something changed that the refusal may depend on.
"""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.github.limits import Limits as Allowance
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
from tests.replica.harness import VILLAGE, Village, policy, village_store
from tests.replica.virtual import Course

HOUR = 3_600_000
SHUT = FaultPlan(rules=(Rule(Status(503), method="GET", path="/WAZAA/issues/29", times=10_000),))


def failures(village: Village) -> list[Failed]:
    return [one for one in village.payloads() if isinstance(one, Failed)]


def attempts(village: Village) -> int:
    return sum(isinstance(one, Attempting) for one in village.payloads())


def shut_out() -> Village:
    """A link is made, and the items of the master issue cannot be read any more."""
    village = Village()
    village.flow()
    village.world.faults = SHUT
    village.say("tom", "WAZAA#29", "Depends on #31")
    return village


def test_a_refresh_that_cannot_look_waits_ever_longer_and_is_given_up_after_a_day() -> None:
    village = shut_out()
    village.wait(HOUR)
    early = len(failures(village))
    village.wait(30 * HOUR)

    assert attempts(village) == 0, "nothing was written, so only the failures let the pauses grow"
    assert early < 3 * 15
    assert len(failures(village)) < 3 * 120
    assert [one.reason[:7] for one in failures(village) if one.retry_at is None] == ["outage:"] * 3
    assert not village.state.outbox


def test_news_after_it_was_given_up_is_shown_when_github_is_back() -> None:
    village = shut_out()
    village.wait(30 * HOUR)
    village.world.faults = NO_FAULTS
    village.act(acts.CloseIssue("tom", RepoName("gerivdb", "WAZAA"), 31))
    village.flow()

    (shown,) = village.shown("WAZAA#29")
    assert "closed" in shown


def test_a_refresh_where_ecos_is_not_installed_fails_once_and_asks_nothing() -> None:
    story = VILLAGE.replace("gerivdb/Extension:", "gerivdb/Extension:\n      installed: false")
    village = Village(
        policy=policy(master_issues=["gerivdb/Extension#1"]), store=village_store(story)
    )
    village.flow()
    village.say("tom", "WAZAA#30", "Part-Of: gerivdb/Extension#1")
    village.flow()

    (failed,) = failures(village)
    assert (failed.reason, failed.retry_at) == ("ecos is not installed in its repository", None)
    assert attempts(village) == 0
    assert not [one for one in village.world.journal if _asks(one, "/Extension/issues/1/")]


def _asks(entry: object, path: str) -> bool:
    return isinstance(entry, Requested) and path in entry.path


PARENT, CHILDREN = "FLUENCE#20", ("WAZAA#29", "WAZAA#31", "ECOYSTEM#236")
WAZAA = RepoName("gerivdb", "WAZAA")


def refuses(status: int, path: str) -> FaultPlan:
    return FaultPlan(rules=(Rule(Status(status), path=path, times=10_000),))


def writes(village: Village, path: str) -> int:
    """How often ecos tried to create something there."""
    calls = (one for one in village.world.journal if isinstance(one, Requested))
    return sum(one.method == "POST" and one.path.endswith(path) for one in calls)


def later(village: Village) -> Village:
    village.flow()
    village.wait(2_000)
    return village


@pytest.fixture(params=[422, 404])
def unmirrored(request: pytest.FixtureRequest) -> Village:
    """GitHub refused to make three sub-issues, and would now."""
    village = later(Village())
    village.world.faults = refuses(request.param, "/sub_issues$")
    for child in CHILDREN:
        village.say("anna", child, f"/ecos link {PARENT} as part-of")
    later(village)
    assert writes(village, "/sub_issues") == 3
    village.world.faults = NO_FAULTS
    return village


def happens(village: Village, inbound: Inbound, cause: str) -> None:
    village.propose(Received(inbound), cause)
    later(village)


def source(village: Village, where: str = PARENT) -> Source:
    """Of an event of that repository that changes nothing ecos knows."""
    known = village.state.repositories[village.id(where).repo]
    sender = Actor(UserId(1), "anna")
    return Source(DeliveryId("edited"), known.installation, known.snapshot, sender)


def test_what_github_refused_is_not_tried_again_by_what_changes_nothing_about_it(
    unmirrored: Village,
) -> None:
    village = unmirrored
    for nth, where in enumerate((PARENT, *CHILDREN)):
        edited = RepositoryChanged(source(village, where), RepositoryChange.CHANGED)
        happens(village, edited, f"an edit of a description {nth}")
    ends = tuple(village.id(one) for one in (PARENT, *CHILDREN))
    happens(village, SweepDue(ends), "a sweep")
    village.die()
    later(village)
    village.say("tom", PARENT, "Thank you!")
    village.act(acts.OpenIssue("anna", WAZAA, "Another"))
    later(village)

    assert writes(village, "/sub_issues") == 3


def accept(village: Village) -> None:
    """Somebody accepts new permissions of the App."""
    from_ = source(village)
    assert from_.installation is not None
    account = village.state.installations[from_.installation]
    happens(
        village,
        InstallationChanged(
            replace(from_, repository=None),
            from_.installation,
            Actor(account.id, account.login),
            InstallationChange.CHANGED,
            at=village.now,
        ),
        "accepted",
    )


def say_again(village: Village) -> None:
    for child in CHILDREN:
        village.say("anna", child, f"/ecos link {PARENT} as part-of")


def rename(village: Village) -> None:
    village.act(acts.RenameRepository("anna", RepoName("gerivdb", "FLUENCE"), "FLOW"))


def close(village: Village) -> None:
    village.act(acts.CloseIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))


def close_plan(village: Village) -> None:
    village.act(acts.CloseIssue("anna", WAZAA, 29))


@pytest.mark.parametrize("change", [accept, say_again, rename, close])
def test_what_github_refused_is_tried_again_once_its_cause_changed(
    unmirrored: Village, change: Callable[[Village], None]
) -> None:
    change(unmirrored)
    later(unmirrored)
    parents = unmirrored.world.store.relations.parents

    assert {unmirrored.id(child) for child in CHILDREN} <= {*parents}


@pytest.mark.parametrize("change", [accept, close_plan])
def test_a_roll_up_that_github_refused_is_not_tried_again_before_its_cause_changes(
    change: Callable[[Village], None],
) -> None:
    village = later(Village())
    village.world.faults = refuses(422, "/issues/29/comments$")
    village.say("tom", "WAZAA#29", "Uses FLUENCE#20")
    later(village)
    tried = writes(village, "/issues/29/comments")
    for nth in range(3):
        edited = RepositoryChanged(source(village), RepositoryChange.CHANGED)
        happens(village, edited, f"an edit of a description {nth}")
    assert (writes(village, "/issues/29/comments"), tried) == (1, 1)
    village.world.faults = NO_FAULTS
    change(village)
    later(village)

    assert len(village.shown("WAZAA#29")) == 1


def test_a_reply_that_cannot_be_taken_back_is_not_tried_at_each_edit_of_a_description() -> None:
    village = later(Village())
    village.say("tom", "WAZAA#31", "/ecos link FLUENCE#20 as uses")
    later(village)
    village.world.faults = FaultPlan(rules=(Rule(Status(422), "DELETE", "/comments/", times=99),))
    village.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    later(village)
    for nth in range(3):
        edited = RepositoryChanged(source(village), RepositoryChange.CHANGED)
        happens(village, edited, f"an edit of a description {nth}")

    calls = (one for one in village.world.journal if isinstance(one, Requested))
    assert sum(one.method == "DELETE" for one in calls) == 1


def test_help_comes_at_once_while_the_hourly_budget_is_used_up_by_what_nobody_waits_for() -> None:
    village = Village(Course(allowance=Allowance(content_per_hour=20)))
    later(village)
    for nth in range(20):
        village.open("anna", "WAZAA", f"Part {nth}", f"Part of {PARENT}")
    village.wait(5 * 60_000)
    assert village.state.outbox, "some of it waits for the next hour"
    for _ in range(3):
        asked = village.say("tom", "WAZAA#31", "/ecos help")
        village.wait(10_000)
        assert sorted(village.reactions(asked)) == ["eyes", "rocket"]

    assert len(village.said("WAZAA#31")) == 3
