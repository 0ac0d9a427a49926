"""Generates and plays people's activity in open and hidden repositories."""

from copy import replace
from dataclasses import dataclass
from typing import Any

from hypothesis import strategies as st

from bot.basics.vocabulary import Duration, Instant, IssueId, IssueRef, RepoName, Visibility
from bot.github.limits import RateLimits
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from tests.lab.sandbox.client import START
from tests.properties.who_may_know_harness import (
    HIDDEN,
    HiddenSetup,
    VisibleSetup,
    build_github_store,
    build_visible_setup_policy,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

OPEN, FRIEND = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "Friend")
TURN = 150_000
"""Whatever the doings of one turn bring about is over before the next one."""
UNPACED = SimulationSettings(allowance=RateLimits(write_gap=Duration(0)))


@dataclass(frozen=True)
class Doing:
    """``by`` does ``what`` at item ``number``, ``after`` so many milliseconds.

    ``text`` is what is written, ``other`` the issue in the open that GitHub is to relate it to.
    """

    what: str
    by: str = "anna"
    number: int = 30
    text: str = ""
    after: int = 0
    other: int = 29


Turn = tuple[Doing, ...]
World = tuple[Turn, ...]
"""What is done in hiding in each turn, counted from its beginning."""


def played(
    opened: VisibleSetup, turns: tuple[Turn, ...], hidden: World, *, exists: bool, course: SimulationSettings = UNPACED
) -> ReplicaHarness:
    store = build_github_store(opened.here, opened.there, opened.namesake, HiddenSetup(exists=exists))
    harness = ReplicaHarness(course, policy=build_visible_setup_policy(opened), store=store)
    harness.run_until_idle()
    start = Instant(START + TURN)  # what was imported until then took longer in one world
    for nth, turn in enumerate(turns):
        begun = start + TURN * (nth + 1)
        secret = hidden[nth] if exists and nth < len(hidden) else ()
        moments = [(doing.after, number, OPEN, doing) for number, doing in enumerate(turn)]
        moments += [(doing.after, -1, HIDDEN, doing) for doing in secret]
        for after, _, repo, doing in sorted(moments, key=lambda moment: moment[:2]):
            harness.wait(begun + after - harness.now)
            do(harness, repo, doing)
    harness.wait(TURN)  # and not until nothing is owed: a muted thread is owed its roll-up for ever
    return harness


def do(harness: ReplicaHarness, repo: RepoName, doing: Doing) -> None:
    by, number, plan = doing.by, doing.number, IssueRef(OPEN, doing.other)
    try:
        match doing.what:
            case "say":
                harness.act(acts.Comment(by, repo, number, doing.text))
            case "body":
                harness.act(acts.EditIssue(by, repo, number, body=doing.text))
            case "edit":
                edit_newest(harness, repo, doing)
            case "title":
                harness.act(acts.EditIssue(by, repo, number, title=f"After {doing.after} ms"))
            case "close":
                harness.act(acts.CloseIssue(by, repo, number))
            case "reopen":
                harness.act(acts.ReopenIssue(by, repo, number))
            case "label":
                harness.act(acts.AddLabel(by, repo, number, "blocked"))
            case "delete":
                harness.act(acts.DeleteIssue(by, repo, number))
            case "rename":
                harness.act(acts.RenameRepository(by, repo, "Crypt"))
            case "archive":
                harness.act(acts.ArchiveRepository(by, repo))
            case "leave":
                harness.act(acts.ChooseRepositories(by, "gerivdb", (OPEN, FRIEND)))
            case "come":
                harness.act(acts.ChooseRepositories(by, "gerivdb", (OPEN, FRIEND, HIDDEN)))
            case "part":
                harness.act(acts.AddSubIssue(by, repo, number, plan))
            case "take in":
                harness.act(acts.AddSubIssue(by, OPEN, doing.other, IssueRef(repo, number)))
            case "no part":
                harness.act(acts.RemoveSubIssue(by, repo, number, plan))
            case "wait":
                harness.act(acts.Block(by, repo, number, plan))
            case "no wait":
                harness.act(acts.Unblock(by, repo, number, plan))
            case other:
                raise AssertionError(other)
    except Refusal:
        pass  # nothing of that kind is there to be done


def edit_newest(harness: ReplicaHarness, repo: RepoName, doing: Doing) -> None:
    """The last of the people's comments there."""
    store = harness.world.store
    found = store.repository_named(repo)
    said = store.comments_on(IssueId(found.id, doing.number)) if found is not None else ()
    for comment in [comment.id for comment in said if comment.author != store.app.user][-1:]:
        harness.edit_comment(doing.by, comment, doing.text)


OPENLY = (
    "Depends on #30", "Part of #29", "Needed-By: #29", "Depends on #29", "See #30 and #7.", "nothing",
    "Depends on Friend#1", "Depends on Vault#7", "Part of gerivdb/Vault#7", "Uses Vault#7 and #30",
    "/ecos status", "/ecos why", "/ecos graph", "/ecos link #30", "/ecos unlink #30", "/ecos confirm #29",
    "/ecos link #29 as part-of", "/ecos link Vault#7", "/ecos mute", "/ecos unmute", "/ecos doctor",
    "- [ ] a step (#30)\n- [x] Vault#7", "/ecos docs --link-theory --auto-update", "/ecos approve", "/ecos drafts",
)  # fmt: skip
IN_HIDING = (
    "Depends on WAZAA#29", "Depends on WAZAA#30", "Needed-By: WAZAA#29", "Needed-By: WAZAA#30",
    "Part of WAZAA#29", "Part of WAZAA#30\n\nSee WAZAA#29", "Contains WAZAA#30", "See WAZAA#30 and WAZAA#29",
    "Depends on WAZAA#30\n\nUses WAZAA#29", "Depends on WAZAA#7\n\nDepends on Friend#1", "nothing",
    "/ecos link WAZAA#29 as depends-on", "/ecos link WAZAA#30 as needed-by", "/ecos unlink WAZAA#29",
    "/ecos confirm WAZAA#29", "/ecos status WAZAA#30", "/ecos mute", "/ecos unmute",
    "/ecos link WAZAA#30 as depends-on from WAZAA#29",
)  # fmt: skip
DOINGS = ("close", "reopen", "title", "label", "part", "no part", "wait", "no wait")
GAPS = (0, 1, 250, 700, 3_000, 35_000)


def doings(whats: tuple[str, ...], numbers: tuple[int, ...], texts: tuple[str, ...]) -> st.SearchStrategy[Turn]:
    single_doing = st.builds(
        Doing,
        what=st.sampled_from((*["say"] * len(whats), "edit", "body", *whats)),
        by=st.sampled_from(("anna", "anna", "tom", "rita")),
        number=st.sampled_from(numbers),
        text=st.lists(st.sampled_from(texts), min_size=1, max_size=2, unique=True).map("\n\n".join),
        after=st.sampled_from(GAPS),
        other=st.sampled_from((29, 7)),
    )
    return st.lists(single_doing, max_size=3).map(tuple)


opened = st.builds(
    VisibleSetup,
    here=st.sampled_from(Visibility),
    there=st.sampled_from((Visibility.PRIVATE, Visibility.INTERNAL)),
    alias=st.booleans(),
    hidden_master=st.booleans(),
    adopted=st.sampled_from((True, True, True, False)),
).filter(lambda setup: setup.there is Visibility.PRIVATE or setup.here is Visibility.PUBLIC)
REPOSITORY_CHANGES = ("rename", "archive", "leave", "come")
BETWEEN_DECISIONS = 10_000
"""So long after any of the gaps, no decision is under way."""


def move_repository_changes_between_decisions(turn: Turn) -> Turn:
    """A change of any repository starts the decisions under way again, since it may change who sees what."""
    return tuple(
        replace(doing, after=doing.after + BETWEEN_DECISIONS) if doing.what in REPOSITORY_CHANGES else doing
        for doing in turn
    )


in_hiding = doings((*DOINGS, "delete", *REPOSITORY_CHANGES), (7,), IN_HIDING)
hidden = st.lists(in_hiding.map(move_repository_changes_between_decisions), max_size=4).map(tuple)


def says(text: str, number: int = 30, **more: Any) -> Turn:
    return (Doing("say", number=number, text=text, **more),)


def does(what: str, number: int = 30, **more: Any) -> Turn:
    return (Doing(what, number=number, **more),)


FOLLOWS = (
    (Doing("body", number=29, text="- [ ] a step (#30)"), *says("Part of #29", after=250)),
    says("/ecos docs --link-theory --auto-update", 29),
    says("/ecos approve", 29),
    does("close", after=3_000),
    (),
)
"""A section that is drafted anew when its work is closed."""
