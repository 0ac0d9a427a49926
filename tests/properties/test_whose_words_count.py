"""A link in a text counts only if its author had the right to make it, or somebody with that right confirmed it.

After each step of a random sequence, what ecos shows is compared with a reference model of that promise.
"""

import re
from copy import replace

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.vocabulary import PERMISSIONS_BY_ROLE_NAME, CommentId, Permission, RepoName, Visibility
from bot.github.writes.marker import strip_marker as without_marker
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from tests.properties.lattice import (
    BOT,
    DEPENDS,
    ITEMS,
    PART,
    PEOPLE,
    PULL,
    REPOS,
    SEE,
    USES,
    Link,
    LinkOracle,
    Step,
    WorldSetup,
    build_sandbox_store,
    build_setup_policy,
    format_item_reference,
    render_link_text,
)
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _without_suggestions(monkeypatch: pytest.MonkeyPatch) -> None:
    """All items here have the same words. An outsider's edit rightly ends a suggestion, which is no link."""
    monkeypatch.setattr("bot.features.plans.suggestions.watcher.find_matches", lambda *_: ())


GAP = 90_000
"""Between two steps: more than the second in which GitHub's times are equal, and the minute that a roll-up tells."""


class Play:
    """One world in which the steps are done; ``other``: whoever has no right writes something else."""

    def __init__(self, setting: WorldSetup, *, other: bool = False) -> None:
        self.harness = ReplicaHarness(policy=build_setup_policy(setting), store=build_sandbox_store(setting))
        self.ledger = LinkOracle(setting)
        self.other = other
        self.comments: list[tuple[int, CommentId]] = []
        self.asked: dict[CommentId, list[str]] = {}
        self.items = {self.harness.get_item_id(format_item_reference(nth)): nth for nth in range(len(ITEMS))}
        self.settle()

    def settle(self) -> None:
        self.harness.run_until_idle()
        self.harness.wait(GAP)

    def do(self, step: Step, nth: int) -> None:
        """Do it, and write into the ledger what was done, if GitHub let it be done."""
        try:
            self._do(step, nth)
        except Refusal:
            return
        self.settle()

    def _do(self, step: Step, nth: int) -> None:
        by, item, ledger = step.by, step.item, self.ledger
        repo, number = RepoName(*REPOS[ITEMS[item][0]].split("/")), ITEMS[item][1]
        place, comment = self.comments[step.nth % len(self.comments)] if self.comments else (0, 0)
        at = place if step.what in ("edit", "delete") else item
        about_pull = PULL in (at, item, step.other)
        own_pull = about_pull and by == ledger.setting.bodies[PULL][0]  # its author may make it wait
        claims = step.instead if self.other and not (ledger.has_triage_at(by, at) or own_pull) else step.says
        match step.what:
            case "write":
                made = self.harness.comment(by, format_item_reference(item), render_link_text(item, claims, nth))
                self.comments.append((item, made))
                ledger.write(by, (item, made), claims, nth)
            case "body":
                self.harness.act(acts.EditIssue(by, repo, number, body=render_link_text(item, claims, nth)))
                ledger.write(by, (item, 0), claims, nth)
            case "title":
                self.harness.act(acts.EditIssue(by, repo, number, title=f"Title {nth}"))
            case "edit" if comment:
                self.harness.edit_comment(by, CommentId(comment), render_link_text(place, claims, nth))
                ledger.write(by, (place, comment), claims, nth)
            case "delete" if comment:
                self.harness.act(acts.DeleteComment(by, CommentId(comment)))
                self.comments.remove((place, CommentId(comment)))
                ledger.delete(by, (place, comment))
            case "confirm":
                asked = self.harness.comment(
                    by, format_item_reference(item), f"/ecos confirm {format_item_reference(step.other)}"
                )
                done = ledger.confirm(by, item, step.other)
                face = ["eyes", "rocket" if done else "confused"]
                self.asked[asked] = [] if by == BOT else face
            case "role":
                there = ITEMS[item][0]
                self.harness.act(acts.SetRole(repo.owner, repo, by, step.right))
                ledger.roles[by, there] = step.right
            case _:
                pass  # there is no comment yet

    def links(self, *, confirmed: bool) -> set[Link]:
        state = self.harness.state
        return {
            (self.items[link.source], link.relation.value, self.items[link.target])
            for link, record in state.links.items()
            if record.is_in_effect and (record.is_confirmed or not confirmed)
        }

    def native(self) -> set[Link]:
        known, at = self.harness.world.store.relations, self.items
        parts = {(at[child], PART, at[parent]) for child, parent in known.parents.items()}
        waits = {(at[blocked], DEPENDS, at[on]) for blocked, ons in known.blockers.items() for on in ons}
        return parts | waits

    def labelled(self) -> set[int]:
        return {nth for nth in range(len(ITEMS)) if self.harness.list_labels(format_item_reference(nth))}

    def parts(self) -> list[str]:
        shown = self.harness.list_roll_up_texts(format_item_reference(0))
        return shown[0].split("\n\n") if shown else []

    def named(self, section: str) -> set[int]:
        """Whom the roll-up names: those without the right, or all others."""
        parts = self.parts()
        if section == ALL:
            found = [part for part in parts if not part.startswith(MENTIONS)]
        else:
            found = [part for part in parts if part.startswith(MENTIONS)]
        return {
            at
            for repo, number in NAME.findall("\n".join(found))
            for item, at in self.items.items()
            if self.harness.format_issue_name(item) == f"{repo}#{number}"
        }

    def heads(self, section: str) -> set[int]:
        """Whom the rows of a section speak of first. Those of a table are in the same part as its head."""
        parts = self.parts()
        at = next((nth for nth, part in enumerate(parts) if part.startswith(section)), None)
        rows = [] if at is None else parts[at + (section != WAITING)].split("\n")
        return {
            at
            for row in rows
            for repo, number in NAME.findall(row)[:1]
            for item, at in self.items.items()
            if self.harness.format_issue_name(item) == f"{repo}#{number}"
        }

    def check(self) -> None:
        ledger = self.ledger
        confirmed, mentions = ledger.confirmed(), ledger.mentions()
        assert self.links(confirmed=True) == confirmed
        assert self.links(confirmed=False) == confirmed | mentions
        assert self.native() == ledger.mirrored()
        assert self.labelled() == ledger.blocked()
        self.check_roll_up(ledger.list_visible_at_master(confirmed), ledger.list_visible_at_master(mentions))

    def check_roll_up(self, counted: set[int], mentioned: set[int]) -> None:
        ledger = self.ledger
        work = {item for item in counted if (item, PART, 0) in ledger.confirmed()}
        linked = {end for a, said, b in ledger.confirmed() if said in (PART, DEPENDS) for end in (a, b)}
        visible = {item for item in linked if ledger.setting.may_be_named(ITEMS[item][0], 0)}
        assert bool(self.parts()) is bool(counted or mentioned)
        assert self.heads(WAITING) & work == ledger.blocked(0) & work
        assert not self.heads("**Ready**") & ledger.blocked(0)
        assert self.heads("<details><summary>Related") <= counted - work
        assert self.named(MENTIONS) == mentioned - counted
        assert counted <= self.named(ALL) <= counted | visible | {0}

    def check_answers(self) -> None:
        assert {comment: self.harness.list_own_reactions(comment) for comment in self.asked} == self.asked
        replies = [
            reply for nth in range(len(ITEMS)) for reply in self.harness.list_reply_texts(format_item_reference(nth))
        ]
        assert len(replies) == sum(map(bool, self.asked.values()))

    def outside(self) -> tuple[list[str], list[str]]:
        """All that ecos did, in order; and beside it what counts in its roll-ups, one after another.

        A mention alone may bring a roll-up, and so take its turn among the rest.
        """
        deeds: list[str] = []
        roll_ups = [""]
        for deed in self.harness.iter_app_writes():
            if "<!-- ecos:links" in deed.content:
                shown = "" if deed.kind == "comment-deleted" else counted(deed.content)
                roll_ups += [shown] if shown != roll_ups[-1] else []
            else:
                content = re.sub("ecos:(reply|counted)( [0-9a-f]+)+", "ecos:reply", deed.content)
                deeds.append(f"{deed.kind} {deed.repo}#{deed.number}: {content}")
        return deeds, roll_ups


def counted(roll_up: str) -> str:
    """The roll-up without its mentions; nothing where nothing else is in it."""
    parts = [part for part in without_marker(roll_up).split("\n\n") if not part.startswith(MENTIONS)]
    only_frame = len(parts) == 2
    return "" if only_frame else "\n\n".join(parts)


ALL, WAITING, MENTIONS = "", "| Blocked", "**Mentioned, unconfirmed:**"
NAME = re.compile(r"\[(?:\w+/)?(\w+)\\?#(\d+)\]\(")


RELATIONS = (DEPENDS, PART, USES, SEE)
claims = st.dictionaries(st.integers(0, len(ITEMS) - 1), st.sampled_from(RELATIONS), max_size=2).map(
    lambda found: tuple((relation, other) for other, relation in found.items())
)
RISING = tuple(PERMISSIONS_BY_ROLE_NAME.values())
"""One right for each of the people, in their order; the bot may write."""
roles = st.one_of(
    st.just((RISING,) * 3), st.just((RISING, RISING[::-1], RISING)), st.tuples(*[st.permutations(RISING)] * 3)
).map(lambda each: tuple((*person_roles,) for person_roles in zip(*each, strict=True)))
grounds = st.builds(
    WorldSetup,
    visibility=st.tuples(*[st.sampled_from(Visibility)] * 2, st.just(Visibility.PUBLIC)),
    trust=st.booleans(),
    roles=roles.map(lambda people: (*people, (Permission.WRITE,) * 3)),
    bodies=st.tuples(*[st.tuples(st.sampled_from(PEOPLE), claims)] * len(ITEMS)),
)


def steps(item: int, relations: tuple[str, str]) -> st.SearchStrategy[Step]:
    """Between the master issue and ``item``, so that what is done meets; what names itself says nothing."""
    says = st.sampled_from(((), *(((said, 0), (said, item)) for said in relations)))
    ends = st.sampled_from(((0, item), (item, 0)))
    return ends.flatmap(
        lambda pair: st.builds(
            Step,
            what=st.sampled_from(DOINGS),
            by=st.sampled_from(PEOPLE),
            item=st.just(pair[0]),
            nth=st.integers(0, 2),
            other=st.just(pair[1]),
            says=says,
            instead=says,
            right=st.sampled_from(RISING),
        )
    )


DOINGS = (*["confirm"] * 5, *["edit"] * 5, *["write"] * 2, "body", "title", "delete", "role")
OPEN = WorldSetup(
    (Visibility.PUBLIC,) * 3,
    trust=False,
    roles=tuple((role,) * 3 for role in (*RISING, Permission.WRITE)),
    bodies=(("anna", ()),) * len(ITEMS),
)
plays = (
    st.tuples(st.integers(1, len(ITEMS) - 1), st.tuples(*[st.sampled_from(RELATIONS)] * 2))
    .flatmap(lambda theme: st.lists(steps(*theme), min_size=4, max_size=9))
    .map(lambda drawn: [replace(drawn[0], what="write", by="rita"), *drawn[1:]])
)


@given(grounds, plays)
@example(
    OPEN,
    [
        Step("write", "rita", 2, says=((PART, 0),)),
        Step("confirm", "tom", 2, other=0),
        Step("edit", "rita", says=((PART, 0),)),
    ],
)
@example(
    replace(OPEN, bodies=(*OPEN.bodies[:PULL], (BOT, ((DEPENDS, 0), (USES, 1))), OPEN.bodies[-1])),
    [Step("body", BOT, PULL, says=((DEPENDS, 1),)), Step("write", BOT, PULL, says=((DEPENDS, 2),))],
)
@example(
    OPEN,
    [
        Step("body", "anna", PULL, says=((DEPENDS, 0),)),
        Step("body", BOT, PULL, says=((DEPENDS, 0), (DEPENDS, 1))),
        Step("body", BOT, PULL),
    ],
)
@example(OPEN, [Step("write", "tom", 0, says=((PART, PULL),)), Step("write", "tom", 0, says=((DEPENDS, PULL),))])
@example(OPEN, [Step("write", "anna", PULL, says=((DEPENDS, 0), (USES, 1))), Step("delete", BOT)])
def test_link_counts_only_if_an_authorized_user_wrote_or_confirmed_it(setting: WorldSetup, steps: list[Step]) -> None:
    play = Play(setting)
    play.check()
    for nth, step in enumerate(steps):
        play.do(step, nth)
        play.check()
    play.check_answers()


def test_dependency_added_to_pull_request_description_by_a_bot_causes_no_write() -> None:
    play = Play(OPEN)
    before = play.outside()

    play.do(Step("body", BOT, PULL, says=((DEPENDS, 0),)), 0)

    assert play.outside() == before


@pytest.mark.long
@given(grounds, plays)
@example(OPEN, [Step("write", "rita", 2, says=((PART, 0),)), Step("write", "tom", 2, says=((PART, 0),))])
@example(OPEN, [Step("write", "rita", 2, says=((PART, 0),)), Step("edit", "wim", says=((PART, 0),))])
def test_text_of_unauthorized_users_changes_only_the_list_of_unconfirmed_mentions(
    setting: WorldSetup, steps: list[Step]
) -> None:
    original, other = Play(setting), Play(setting, other=True)
    for nth, step in enumerate(steps):
        for play in (original, other):
            # who confirms it makes it count
            if step.what != "confirm" or not play.ledger.has_triage_at(step.by, step.item):
                play.do(step, nth)
    assert original.outside() == other.outside()
    assert original.native() == other.native()
    assert original.labelled() == other.labelled()
