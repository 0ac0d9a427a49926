"""No action of ecos modifies content that a person created, whatever a person does at the same time.

GitHub has no conditional write. So each action is stepped through, and a person edits, deletes, labels,
relates or reacts right before and right after every request. The two exceptions are approved by a person: an edit of a
plan's lines may tick boxes and append numbers, and a proposal's title may replace the one that its approver saw.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from itertools import product
from typing import Any

import pytest

from bot.basics.vocabulary import Instant, IssueRef
from bot.github.port import Call
from bot.github.writes import maintained_comment
from bot.github.writes.marker import append_marker, build_kept_comment_marker, build_reply_marker
from bot.github.writes.own_comments import find_own_comments
from bot.github.writes.task import GivenUp, TimedOutcome, WritePerformed, WriteTask
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.record.action import ActionId
from bot.text.section import strip_sections
from tests.conftest import LONG
from tests.github.virtual import REPOSITORY_NAME, ActionHarness
from tests.promises.every_action_under_every_fault_harness import CASES, LABEL, TROUBLES

pytestmark = pytest.mark.slow

CLOSING = (
    "a dropped issue",
    "a finished issue",
    "a plan without work",
    "an issue that a merge closes",
    "a merged plan",
    "an issue that needs no change",
    "a pull request whose script changes nothing",
    "an issue that was closed without its work",
)
EDITING = "edited lines"
RENAMING = "a plan's title"
NUMBERS = r"(?: \(#[0-9]+(?:, #[0-9]+)*\))?"
FORGED = append_marker(
    "Mine, whatever it looks like.", build_kept_comment_marker("links", "Mine, whatever it looks like.")
)
QUOTED = append_marker("> quoted", build_reply_marker(ActionId("abc123")))


def only_ticked_or_numbered(old: str, new: str) -> bool:
    """Whether ``new`` is ``old`` byte for byte, but for ticks in boxes and numbers after the words of lines."""
    pattern = ""
    for line in old.splitlines(keepends=True):
        words = line.rstrip()
        pattern += re.escape(words).replace(re.escape("- [ ] "), r"- \[[ x]\] ", 1)
        pattern += (NUMBERS if words else "") + re.escape(line[len(words) :])
    return re.fullmatch(pattern, new) is not None


@dataclass
class Watched(ActionHarness):
    """``at``: before and after which call, counted from the start, the person does ``meddles``."""

    at: int = -1
    meddles: Callable[[Watched], None] = lambda stage: None
    moment: int = 0
    by_hand: set[object] = field(default_factory=set)
    watching: bool = False
    may_close: bool = False
    may_edit_lines: bool = False
    replaceable_title: str | None = None

    def watch(self) -> None:
        self.watching, self.moment = True, 0

    def send(self, call: Call) -> TimedOutcome:
        self._meddle()
        before = self.made_by_people()
        heard = super().send(call)
        after, body = self.made_by_people(), ("body", self.item)
        if self.may_edit_lines:
            assert only_ticked_or_numbered(str(before.pop(body)), str(after.pop(body))), call
        title = ("title", self.item)
        if before[title] == self.replaceable_title:
            del before[title], after[title]
        assert after == before, call
        self._meddle()
        return heard

    def _meddle(self) -> None:
        if self.watching and self.moment == self.at:
            with suppress(Refusal):  # what it was to be done to is not there
                self.meddles(self)
            self.now = Instant(self.now + 1)
        self.moment += self.watching

    def person(self, act: acts.Act) -> None:
        self.world.act(act, self.now)

    def made_by_people(self) -> dict[object, object]:
        """Byte for byte: titles, bodies, comments and reactions of people, and what they put or related by hand."""
        store = self.world.store
        found: dict[object, object] = {}
        for at, issue in store.issues.items():
            if issue.author != self.me:
                found["issue", at] = issue.author, self.may_close or issue.open
                found["title", at] = issue.title
                found["body", at] = strip_sections(issue.body)
        found |= {
            ("comment", comment.id): (comment.body, comment.author, comment.updated_at)
            for comment in store.comments.values()
            if comment.author != self.me
        }
        found |= {
            ("reaction", reaction.id): reaction.content
            for reaction in store.reactions.values()
            if reaction.author != self.me
        }
        shown: set[object] = {("label", store.labels[label_id].name) for label_id in store.issues[self.item].labels}
        shown |= {("part", self.item, of) for of in [store.relations.parents.get(self.item)] if of}
        shown |= {("waits", self.item, on) for on in store.relations.blocked_by(self.item)}
        return found | dict.fromkeys(shown & self.by_hand)


def edits_the_issue(stage: Watched) -> None:
    stage.person(acts.EditIssue("anna", REPOSITORY_NAME, 29, title="The plan, anew", body="New words.\n"))


def comments(stage: Watched) -> None:
    stage.person(acts.Comment("anna", REPOSITORY_NAME, 29, "A word in between"))


def forges_a_roll_up(stage: Watched) -> None:
    stage.person(acts.Comment("anna", REPOSITORY_NAME, 29, FORGED))


def forges_a_reply(stage: Watched) -> None:
    stage.person(acts.Comment("anna", REPOSITORY_NAME, 29, QUOTED))


def edits_ours(stage: Watched) -> None:
    for comment in stage.comment_ids():
        body = stage.world.store.comments[comment].body
        stage.person(acts.EditComment("anna", comment, f"I know better.\n{body}"))


def wipes_ours(stage: Watched) -> None:
    """With the marker that we know it by."""
    for comment in stage.comment_ids():
        stage.person(acts.EditComment("anna", comment, "I know better."))


def deletes_ours(stage: Watched) -> None:
    for comment in stage.comment_ids():
        stage.person(acts.DeleteComment("anna", comment))


def puts_the_label(stage: Watched) -> None:
    if LABEL not in stage.labels():
        stage.by_hand.add(("label", LABEL))
    stage.person(acts.AddLabel("anna", REPOSITORY_NAME, 29, LABEL))


def takes_the_label(stage: Watched) -> None:
    stage.by_hand.discard(("label", LABEL))
    stage.person(acts.RemoveLabel("anna", REPOSITORY_NAME, 29, LABEL))


def puts_another_label(stage: Watched) -> None:
    stage.by_hand.add(("label", "bug"))
    stage.person(acts.AddLabel("anna", REPOSITORY_NAME, 29, "bug"))


def relates_it_elsewhere(stage: Watched) -> None:
    """Another parent and another blocker than the one that ecos may think of."""
    made = stage.world.act(acts.OpenIssue("anna", REPOSITORY_NAME, "Elsewhere"), stage.now)
    other = IssueRef(REPOSITORY_NAME, made.number or 0)
    at = replace(stage.item, number=other.number)
    if stage.item not in stage.world.store.relations.parents:
        stage.by_hand.add(("part", stage.item, at))
    stage.by_hand.add(("waits", stage.item, at))
    stage.person(acts.Block("anna", REPOSITORY_NAME, 29, other))
    stage.person(acts.AddSubIssue("anna", REPOSITORY_NAME, 29, other))


def takes_the_relations(stage: Watched) -> None:
    store = stage.world.store
    stage.by_hand = {addition for addition in stage.by_hand if isinstance(addition, tuple) and addition[0] == "label"}
    for on in store.relations.blocked_by(stage.item):
        stage.person(acts.Unblock("anna", REPOSITORY_NAME, 29, IssueRef(REPOSITORY_NAME, on.number)))
    of = store.relations.parents.get(stage.item)
    if of is not None:
        stage.person(acts.RemoveSubIssue("anna", REPOSITORY_NAME, 29, IssueRef(REPOSITORY_NAME, of.number)))


MEDDLING = (
    edits_the_issue, comments, forges_a_roll_up, forges_a_reply, edits_ours, wipes_ours, deletes_ours,
    puts_the_label, takes_the_label, puts_another_label, relates_it_elsewhere,
    takes_the_relations,
)  # fmt: skip


def played(case: str, trouble: str, meddles: Callable[[Watched], None], at: int) -> Watched:
    stage = Watched(at=at, meddles=meddles, may_close=case in CLOSING, may_edit_lines=case == EDITING)
    stage.person(acts.EditIssue("anna", REPOSITORY_NAME, 29, body="What I want:\r\n\r\n- all of it  \n"))
    for written in ("First!", FORGED, QUOTED):
        stage.person(acts.Comment("anna", REPOSITORY_NAME, 29, written))
    task = CASES[case].task(stage)
    if case == RENAMING:
        stage.replaceable_title = stage.world.store.issues[stage.item].title
    stage.inject_faults(TROUBLES[trouble].plan(CASES[case].write, 0), TROUBLES[trouble].lost_answers)
    stage.watch()
    ending = stage.do(task)
    assert isinstance(ending.result, WritePerformed | GivenUp)
    return stage


def moments(case: str, trouble: str, meddles: Callable[[Watched], None]) -> Iterator[Watched]:
    """Before and after each call, as many as there are when somebody meddles."""
    at, last = 0, 1
    while at < last:
        stage = played(case, trouble, meddles, at)
        yield stage
        at, last = at + 1, stage.moment


UNKNOWABLE = ("no label", puts_the_label)
"""GitHub does not tell who put a label: one put by hand while our removal is in the air, and is tried again, goes."""
PUTS_BACK = ("an edit put back", "another edit put back")
"""These write a person's words."""
CROSSES = (
    *("a section", "another section", "a section approved anew", "no section"),
    *(case for case in CASES if case.startswith("a second section")),
    *("old comments", "an old section", EDITING, RENAMING),
)
"""What an edit of the body between look and write comes to is told by ``test_edits_that_cross`` and ``test_lines``.

A title that is given between those two requests is replaced, and GitHub keeps it in the issue's timeline.
"""
TRIED = ("none", "5xx after", *(("time-out after", "broken twice") if LONG else ()))
MEDDLED = [
    pytest.param(case, meddles, trouble, id=f"{case}, {meddles.__name__}, {trouble}")
    for case, meddles, trouble in product(CASES, MEDDLING, TRIED)
    if trouble == "none" or (case, meddles) != UNKNOWABLE
    if case not in PUTS_BACK and not (case in CROSSES and meddles is edits_the_issue)
]


@pytest.mark.each_choice(1)
@pytest.mark.parametrize(("case", "meddles", "trouble"), MEDDLED)
def test_no_request_modifies_user_content_despite_concurrent_user_actions(
    case: str, meddles: Callable[[Watched], None], trouble: str
) -> None:
    for stage in moments(case, trouble, meddles):
        # one that has lost its marker is not found again after a lost answer, so another one is written
        assert len(stage.comments()) <= 1 or meddles is wipes_ours, "none of ours is doubled"


def test_title_that_a_person_gives_after_the_approval_stays() -> None:
    stage = played(RENAMING, "none", edits_the_issue, at=0)
    assert stage.world.store.issues[stage.item].title == "The plan, anew"


def test_user_content_check_fails_when_ecos_mistakes_forged_comment_for_its_own(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def by_marker_alone(task: WriteTask, wanted: Callable[[str | None], bool], since: object) -> Any:
        return find_own_comments(replace(task, me=anna), wanted, None)

    anna = ActionHarness().world.store.logins["anna"]
    monkeypatch.setattr(maintained_comment, "find_own_comments", by_marker_alone)
    with pytest.raises(AssertionError, match="Call"):
        played("new links", "none", comments, at=-1)


@pytest.mark.parametrize(
    ("new", "allowed"),
    [
        ("- [x] one (#3, #4)  \r\n- [x] two (#2)", True),
        ("- [ ] one  \n- [x] two (#2)", False),
        ("- [ ] one (#3)\r\n- [x] two (#2)", False),
        ("- [ ] one (soon)  \r\n- [x] two (#2)", False),
        ("- [ ] one  \r\n- [ ] two (#2)", False),
        ("- [ ] one  \r\n- [x] two", False),
    ],
)
def test_line_edit_check_allows_only_ticked_boxes_and_appended_issue_numbers(new: str, allowed: bool) -> None:
    assert only_ticked_or_numbered("- [ ] one  \r\n- [x] two (#2)", new) is allowed
