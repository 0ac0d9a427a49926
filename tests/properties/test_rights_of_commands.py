"""A command runs only with the rights of the person who added its line, whatever the edits and their order."""

from collections import Counter
from dataclasses import dataclass
from functools import cache

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.vocabulary import CommentId, Instant
from bot.features.plans.links.texts import LinkConfirmed
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.orchestrator.inputs import situation
from bot.record.action import Reply
from bot.record.inbound import CommentWritten
from bot.record.payload import Decided
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store

pytestmark = pytest.mark.slow

TARGETS = range(100, 106)
MAY = {"anna", "tom"}
PEOPLE = ("anna", "tom", "rita", "stranger", "renobot")


@dataclass(frozen=True)
class Step:
    """``by`` writes a comment, or edits the ``nth`` one, so that it holds the commands for ``targets``.

    ``fenced``: they stand in a code block. ``words`` stand around them.
    """

    by: str
    nth: int | None
    targets: tuple[int, ...]
    fenced: bool
    words: str

    @property
    def text(self) -> str:
        commands = "\n".join(f"/ecos link #{target} as uses" for target in self.targets)
        return f"{self.words}\n\n" + (f"```\n{commands}\n```" if self.fenced else commands)


steps = st.lists(
    st.builds(
        Step,
        by=st.sampled_from(PEOPLE),
        nth=st.none() | st.integers(0, 2),
        targets=st.lists(st.sampled_from(TARGETS), max_size=3, unique=True).map(tuple),
        fenced=st.booleans(),
        words=st.sampled_from(("Teh tool", "The tool", "Depends on #31")),
    ),
    min_size=2,
    max_size=7,
)


@cache
def store() -> Store:
    issue = "- {number: 31, by: tom, title: A chore}"
    assert issue in ECOSYSTEM
    more = f"- {{numbers: {TARGETS[0]}-{TARGETS[-1]}, by: tom, title: 'Tool {{number}}'}}"
    return build_seeded_store(ECOSYSTEM.replace(issue, f"{issue}\n        {more}"))


def play(steps: list[Step], order: list[int]) -> tuple[Counter[tuple[str, int]], ReplicaHarness]:
    """What was added by somebody who may have it done; the webhooks come in ``order``."""
    harness = ReplicaHarness(store=store())
    harness.run_until_idle()
    comments: list[tuple[CommentId, Step]] = []
    wanted: Counter[tuple[str, int]] = Counter()
    for step in steps:
        harness.now = Instant(harness.now + 2_000)
        before: Step | None = None
        try:
            if step.nth is None or not comments:
                comments.append((harness.comment(step.by, "WAZAA#29", step.text), step))
            else:
                at = step.nth % len(comments)
                comment, before = comments[at]
                harness.edit_comment(step.by, comment, step.text)
                comments[at] = (comment, step)
        except Refusal:
            continue  # GitHub lets nobody edit the comments of others without write rights
        if step.by in MAY and not step.fenced:
            stood = before.targets if before else ()
            wanted.update((step.by, target) for target in step.targets if target not in stood)
    hooks = list(harness.world.due_webhooks(harness.now))
    for _, hook in sorted(zip(order, hooks, strict=False), key=lambda pair: pair[0]):
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()
    return wanted, harness


def ran(harness: ReplicaHarness) -> Counter[tuple[str, int]]:
    """Whose webhook had which link confirmed."""
    found: Counter[tuple[str, int]] = Counter()
    for decided in (payload for payload in harness.list_payloads() if isinstance(payload, Decided)):
        for action in decided.actions:
            if isinstance(action, Reply):
                inbound = harness.get_inbound(decided.cause)
                assert isinstance(inbound, CommentWritten)
                found.update(
                    (inbound.source.sender.login, message.link.target.number)
                    for message in action.messages
                    if isinstance(message, LinkConfirmed)
                )
    return found


@given(steps, st.permutations(range(7)))
@example(
    [
        Step("stranger", None, (100,), fenced=True, words="Teh tool"),
        Step("anna", 0, (100, 101), fenced=False, words="The tool"),
    ],
    [1, 0, 2, 3, 4, 5, 6],
)
def test_each_command_line_runs_once_with_the_rights_of_the_person_who_added_it(
    steps: list[Step], order: list[int]
) -> None:
    wanted, harness = play(steps, order)

    assert ran(harness) == wanted


def test_rights_check_detects_planted_bug_where_an_edit_runs_existing_commands(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(situation, "find_added_commands", lambda placed, *_: placed)
    steps = [
        Step("stranger", None, (100,), fenced=False, words="Teh tool"),
        Step("anna", 0, (100,), fenced=False, words="The tool"),
    ]
    wanted, harness = play(steps, [0, 1])

    assert wanted == Counter()
    assert ran(harness) == Counter({("anna", 100): 1})
