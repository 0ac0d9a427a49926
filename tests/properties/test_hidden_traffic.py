"""Activity in a hidden repository, at any moment, does not change what ecos does in a visible repository.

The tests compare not only the final result, but each write, its order, and whether it came at once, batched
with others, or only with a sweep.

All repositories share GitHub's rate limits, so under these limits a hidden write delays a visible one, which
a more urgent write may then overtake. The property leaves out the pause between writes, so that any
difference is a leak.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from types import ModuleType
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.features.labels import blocked_label as labels
from bot.github.limits import RateLimits
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Acted, Requested
from bot.lab.sandbox.model.refusal import Refusal
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.inputs import visibility
from bot.orchestrator.say import audience
from bot.record.payload import Decided
from bot.vocabulary import Duration, Instant, IssueId, IssueRef, RepoName, Visibility
from tests.lab.sandbox.client import START
from tests.properties.test_who_may_know import (
    HIDDEN,
    HiddenSetup,
    VisibleSetup,
    build_github_store,
    build_visible_setup_policy,
    disable_visibility_checks,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

OPEN, FRIEND = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "Friend")
TURN = 150_000
"""Whatever the doings of one turn bring about is over before the next one."""
AT_ONCE, TOGETHER = 15_000, 60_000
"""Milliseconds after somebody did something in the open within which its consequences come, if nothing holds them
back; and if a roll-up was written just before."""

UNPACED = SimulationSettings(allowance=RateLimits(write_gap=Duration(0)))

CONTENT = {
    "comment-created", "comment-edited",
    "sub-issue-added", "sub-issue-removed", "blocker-added", "blocker-removed",
}  # fmt: skip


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
    opened: VisibleSetup,
    turns: tuple[Turn, ...],
    hidden: World,
    *,
    exists: bool,
    course: SimulationSettings = UNPACED,
) -> ReplicaHarness:
    store = build_github_store(
        opened.here, opened.there, opened.namesake, HiddenSetup(exists=exists)
    )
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
        harness.edit(doing.by, comment, doing.text)


def writes(harness: ReplicaHarness) -> dict[str, list[str]]:
    """The writes in the open repository by what they take their turn with; how soon each came, and what it says.

    All that creates content takes turns, for GitHub counts it together; any other kind does so with its like in its
    thread. Between two of these the order tells how fast GitHub let ecos go, of which all that it does has a part.
    """
    here, found, last = harness.id("WAZAA#29").repo, defaultdict[str, list[str]](list), START
    for entry in harness.world.journal:
        if not isinstance(entry, Requested | Acted) or entry.effect is None:
            continue
        effect = entry.effect
        if effect.repo == here and isinstance(entry, Acted):
            last = entry.at
        elif effect.repo == here:
            since = entry.at - last
            soon = "at once" if since < AT_ONCE else "together" if since < TOGETHER else "later"
            # These marks are digests of the ids of comments, which GitHub counts across repositories.
            content = re.sub("(ecos:reply|ecos:counted)( [0-9a-f]+)+", r"\1", effect.content)
            content = re.sub("`[0-9a-f]{8}`|approve [0-9a-f]{8}|reject [0-9a-f]{8}", "", content)
            place = f"{effect.kind} #{effect.number}"
            queue = "content" if effect.kind in CONTENT else place
            found[queue].append(f"{soon}: {place}: {content}")
    return found


def decided(harness: ReplicaHarness) -> list[str]:
    """All that was decided to be done in the open repository, kind and target, in order."""
    here = harness.id("WAZAA#29").repo
    return [
        get_write_kind(action).target(action)
        for payload in harness.payloads()
        if isinstance(payload, Decided)
        for action in payload.actions
        if action.item.repo == here
    ]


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


def doings(
    whats: tuple[str, ...], numbers: tuple[int, ...], texts: tuple[str, ...]
) -> st.SearchStrategy[Turn]:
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
openly = st.lists(doings(DOINGS, (29, 30, 7), OPENLY), min_size=1, max_size=4).map(tuple)
REPOSITORY_CHANGES = ("rename", "archive", "leave", "come")
BETWEEN_DECISIONS = 10_000
"""So long after any of the gaps, no decision is under way."""


def move_repository_changes_between_decisions(turn: Turn) -> Turn:
    """A change of any repository starts the decisions under way again, since it may change who sees what."""
    return tuple(
        replace(doing, after=doing.after + BETWEEN_DECISIONS)
        if doing.what in REPOSITORY_CHANGES
        else doing
        for doing in turn
    )


in_hiding = doings((*DOINGS, "delete", *REPOSITORY_CHANGES), (7,), IN_HIDING)
hidden = st.lists(in_hiding.map(move_repository_changes_between_decisions), max_size=4).map(tuple)


def differences(first: ReplicaHarness, second: ReplicaHarness) -> Iterator[tuple[object, object]]:
    for look in (writes, decided):
        yield look(first), look(second)


def says(text: str, number: int = 30, **more: Any) -> Turn:
    return (Doing("say", number=number, text=text, **more),)


def does(what: str, number: int = 30, **more: Any) -> Turn:
    return (Doing(what, number=number, **more),)


HAS_ANOTHER_PARENT = (does("part", other=7) + says("Part of #29", after=3_000), ())
"""GitHub shows no second one, so ecos tries again whenever that may have changed."""


FOLLOWS = (
    (Doing("body", number=29, text="- [ ] a step (#30)"), *says("Part of #29", after=250)),
    says("/ecos docs --link-theory --auto-update", 29),
    says("/ecos approve", 29),
    does("close", after=3_000),
    (),
)
"""A section that is drafted anew when its work is closed."""


def names_beside_a_roll_up(name: str) -> tuple[Turn, ...]:
    """The reply comes before or after the roll-up, depending on how long ecos takes to look up ``name``."""
    asks = says(f"/ecos status\n\nPart of {name}", 29, by="rita", after=3_000)
    return (does("title", 29) + says("- [ ] a step (#30)\n- [x] Vault#7", 29, after=3_000) + asks,)


@given(opened, openly, hidden, hidden, st.booleans())
@example(
    VisibleSetup(),
    ((), does("close")),
    (says("Depends on WAZAA#30\n\nUses WAZAA#29", 7),),
    (),
    False,
)
@example(VisibleSetup(), ((), does("close")), (says("Needed-By: WAZAA#30", 7),), (), False)
@example(
    VisibleSetup(),
    (says("/ecos mute"), says("/ecos unmute")),
    (says("Needed-By: WAZAA#30", 7),),
    (),
    False,
)
@example(VisibleSetup(), HAS_ANOTHER_PARENT, (says("See WAZAA#30", 7), does("rename")), (), False)
@example(
    VisibleSetup(),
    HAS_ANOTHER_PARENT,
    (does("part", 7, other=30), does("no part", 7, other=30)),
    (),
    False,
)
@example(
    VisibleSetup(),
    (says("Depends on #7"), (), ()),
    (says("Needed-By: WAZAA#30", 7), does("leave"), does("come")),
    (),
    False,
)
@example(
    VisibleSetup(),
    HAS_ANOTHER_PARENT,
    (says("Needed-By: WAZAA#30", 7), says("/ecos mute", 7) + says("/ecos unmute", 7, after=9_000)),
    (),
    False,
)
@example(
    VisibleSetup(adopted=False),
    (says("Part of #29"), (), says("Uses #30", 29)),
    ((), does("take in", 7, other=30)),
    (),
    False,
)
@example(
    VisibleSetup(), FOLLOWS, ((), (), (), says("Part of WAZAA#29", 7), does("close", 7)), (), False
)
@example(
    VisibleSetup(),
    ((), ()),
    (says("/ecos link WAZAA#29 as depends-on", 7), does("leave", 7) + does("come", 7)),
    (),
    False,
)
@example(
    VisibleSetup(),
    (says("Depends on #29"), (), ()),
    ((), says("Depends on WAZAA#29", 7), does("leave", 7)),
    (),
    False,
)
@example(VisibleSetup(hidden_master=True), names_beside_a_roll_up("gerivdb/Vault#7"), (), (), False)
@pytest.mark.long
def test_hidden_activity_does_not_change_writes_or_decisions_in_a_visible_repository(
    opened: VisibleSetup, turns: tuple[Turn, ...], one: World, other: World, exists: bool
) -> None:
    first = played(opened, turns, one, exists=True)
    second = played(opened, turns, other, exists=exists)
    for left, right in differences(first, second):
        assert left == right


def test_hidden_writes_reorder_visible_writes_only_through_the_shared_rate_limit() -> None:
    opened = VisibleSetup(Visibility.INTERNAL, alias=True, hidden_master=True)
    turns = (says("Depends on #30", 29, after=250) + says("/ecos unlink #30", 7, after=700),)
    hidden = (says("/ecos unlink WAZAA#29\n\nNeeded-By: WAZAA#29", 7, after=250),)

    def list_writes(course: SimulationSettings, *, exists: bool) -> list[str]:
        return writes(played(opened, turns, hidden, exists=exists, course=course))["content"]

    assert list_writes(UNPACED, exists=True) == list_writes(UNPACED, exists=False)
    assert sorted(list_writes(SimulationSettings(), exists=True)) == sorted(
        list_writes(SimulationSettings(), exists=False)
    )


def test_archiving_a_hidden_repository_during_a_decision_changes_only_the_order_of_writes() -> None:
    opened = VisibleSetup(Visibility.PUBLIC, Visibility.PRIVATE, alias=True)
    turns = (says("/ecos unmute\n\n/ecos doctor", 29) + does("part", after=250, other=7),)
    during = does("archive", 7, after=1)
    between = move_repository_changes_between_decisions(during)

    def list_writes(hidden: Turn) -> list[str]:
        return writes(played(opened, turns, (hidden,), exists=True))["content"]

    undisturbed = list_writes(())
    assert list_writes(between) == undisturbed
    assert sorted(list_writes(during)) == sorted(undisturbed)


@pytest.mark.parametrize("number", [7, 8], ids=["a known item", "no such item"])
def test_looking_up_hidden_and_nonexistent_repositories_makes_the_same_api_calls(
    number: int,
) -> None:
    turns = (says(f"/ecos status gerivdb/Vault#{number}", by="rita"),)
    for exists in (True, False):
        journal = played(VisibleSetup(), turns, (), exists=exists).world.journal
        paths = [
            entry.path
            for entry in journal
            if isinstance(entry, Requested) and entry.at > START + TURN
        ]
        assert [path for path in paths if "Vault" in path] == [
            "/repos/gerivdb/Vault",
            f"/repos/gerivdb/Vault/issues/{number}",
        ]


def test_auto_updated_section_is_redrafted_when_its_linked_issue_closes() -> None:
    harness = played(VisibleSetup(), FOLLOWS, (), exists=True)
    approved, anew = writes(harness)["issue-edited #29"]
    assert "still open" in approved
    assert "later" in anew
    assert "is closed" in anew


@pytest.mark.parametrize("where", [labels, visibility, audience])
def test_comparison_of_writes_detects_a_planted_leak_of_hidden_activity(
    where: ModuleType, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each case disables the visibility check in another place: the labels, the rules or the texts."""
    opened, turns = VisibleSetup(), (says("/ecos mute"), says("/ecos unmute"), does("close"), ())
    hidden = (says("Needed-By: WAZAA#30\n\nUses WAZAA#29", 7), (), (), does("title", 7))

    def worlds() -> list[bool]:
        pair = [played(opened, turns, hidden, exists=exists) for exists in (True, False)]
        return [left == right for left, right in differences(*pair)]

    assert worlds() == [True, True]
    disable_visibility_checks(where, monkeypatch)
    assert worlds() != [True, True]
