"""The webhook of an edit by ecos reports the previous body. If that report is wrong, no person's text is
silently lost.
"""

import json
from collections.abc import Callable

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.basics.vocabulary import Language
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.lab.sandbox.wire import Webhook
from bot.orchestrator.say.wording import TEXTS
from bot.text.markdown.blocks import normalize_newlines
from tests.choice import mark_long_except
from tests.features.plans.drafts.sectioned import PLAN, WORDS, SectionHarness
from tests.replica.harness import replace_webhook_body
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CROSSED = str(TEXTS[Language.ENGLISH].edits_crossed())
Field = Callable[[str, list[str]], str | None]
"""What is told instead of the text that was replaced; the other texts are all that people wrote, oldest first."""
RIGHT: dict[str, Field] = {"right": lambda said, _: said, "other line ends": lambda said, _: said.replace("\n", "\r\n")}
WRONG: dict[str, Field] = {
    "wrong": lambda *_: "Words of nobody.",
    "empty": lambda *_: "",
    "absent": lambda *_: None,
    "the first text": lambda _, written: written[0],
    "the text before the last": lambda _, written: written[-2:][0],
    "cut off": lambda said, _: said[: len(said) // 2],
}
NEWS = {
    "in time": FaultSchedule(),
    "late, twice, out of order": FaultSchedule(
        webhooks=WebhookRates(delayed=0.5, reordered=0.3, duplicated=0.3), seed=7
    ),
    "lost": FaultSchedule(webhooks=WebhookRates(dropped=0.5), seed=5),
}


class Misled(SectionHarness):
    """``field`` spoils ``changes.body.from`` in the news of what ecos edits."""

    def __init__(self, field: Field) -> None:
        super().__init__(SimulationSettings())
        self.field = field
        self.past = [WORDS]
        self.seconds = [self.now // 1_000]

    def write(self, body: str, by: str = "anna") -> None:
        super().write(body, by)
        self.past.append(self.people)
        self.seconds.append(self.now // 1_000)

    def receive(self, webhook: Webhook) -> None:
        payload = json.loads(webhook.body)
        changes = payload.get("changes", {})
        if "body" in changes and payload["sender"]["login"] == "ecos[bot]" and "issue" in payload:
            said = self.field(changes["body"]["from"], self.past)
            changes["body"] = {} if said is None else {"from": said}
            webhook = replace_webhook_body(webhook, payload)
        super().receive(webhook)

    def rest(self) -> None:
        """Until nothing is owed, and what was lost on the way has come again."""
        self.run_until_idle()
        self.world.faults = FaultSchedule()
        self.wait(20 * 60_000)
        self.run_until_idle()

    @property
    def last_stands(self) -> bool:
        return normalize_newlines(self.people) == normalize_newlines(self.past[-1])


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("news", NEWS)
@pytest.mark.parametrize("field", [*RIGHT, *WRONG])
def test_user_text_is_unchanged_without_racing_edit_even_if_webhook_misreports_old_body(field: str, news: str) -> None:
    harness = Misled((RIGHT | WRONG)[field])
    harness.run_until_idle()
    for words in ("The plan.\n\n- one\n- two", "The plan.\n\n- one", "The plan.\n\n- one\n- three"):
        harness.write(words)
        harness.run_until_idle()
    harness.world.faults = NEWS[news]
    harness.approve("first")
    harness.run_until_idle()
    harness.approve("second")
    harness.rest()

    assert harness.people == harness.past[-1]
    assert harness.list_reply_texts(PLAN) == []


@pytest.mark.parametrize("field", mark_long_except(WRONG, "wrong"))
def test_overwritten_edit_is_restored_or_reported_when_webhook_misreports_old_body(field: str) -> None:
    lost = 0
    for moment in range(1, 12):
        harness = Misled(WRONG[field])
        harness.run_until_idle()
        harness.approve("now")
        for _ in range(moment):
            harness.step()
        harness.add("One more line.")
        harness.rest()

        assert harness.last_stands is (harness.list_reply_texts(PLAN) == []), moment
        lost += not harness.last_stands
    assert lost > 0, "the edit came between"


def test_overwritten_edit_is_restored_if_a_comment_shows_it_before_its_own_webhook() -> None:
    harness = Misled(RIGHT["right"])
    harness.run_until_idle()
    harness.world.faults = NEWS["late, twice, out of order"]
    harness.approve("now")
    harness.comment("tom", PLAN, "A word.")
    for _ in range(4):
        harness.step()
    harness.add("One more line.")
    harness.comment("tom", PLAN, "Another word.")
    harness.rest()

    assert harness.last_stands


def test_overwritten_edit_is_reported_although_an_earlier_edit_with_its_text_was_doubted() -> None:
    harness = Misled(WRONG["wrong"])
    harness.run_until_idle()
    harness.approve("first")
    harness.approve("second")
    harness.write("")
    harness.add("One more line.")
    harness.approve("third")
    for _ in range(4):
        harness.step()
    harness.write("")
    harness.rest()

    assert not harness.last_stands, "the edit came between"
    assert harness.list_reply_texts(PLAN) == [CROSSED]


deeds = st.sampled_from(("add", "go back", "empty", "approve", "comment"))
LATE_RESTORE = [("add", 10), ("empty", 5), ("approve", 0), ("comment", 10), ("add", 8), ("comment", 3)]
"""ecos overwrites two edits, and hears of the first one only after the second."""


@pytest.mark.long
@settings(max_examples=settings().max_examples // 2)
@given(
    st.sampled_from(sorted(RIGHT | WRONG)),
    st.sampled_from(sorted(NEWS)),
    st.lists(st.tuples(deeds, st.integers(0, 12)), min_size=2, max_size=6),
)
@example("cut off", "lost", LATE_RESTORE)
@example("right", "lost", LATE_RESTORE)
def test_last_user_edit_of_body_is_kept_or_conflict_is_reported(
    field: str, news: str, course: list[tuple[str, int]]
) -> None:
    harness = Misled((RIGHT | WRONG)[field])
    harness.run_until_idle()
    harness.world.faults = NEWS[news]
    harness.approve("now")
    for nth, (deed, steps) in enumerate(course):
        match deed:
            case "add":
                harness.add(f"line {nth}")
            case "go back":
                harness.write(harness.past[-2:][0])
            case "empty":
                harness.write("")
            case "approve":
                harness.approve(f"now {nth}")
            case _:
                harness.comment("tom", PLAN, "A word.")
        for _ in range(steps):
            harness.step()
    harness.rest()

    assert set(harness.list_reply_texts(PLAN)) <= {CROSSED}
    # GitHub's time is in seconds: which of two edits within one is the last, late news does not tell
    tied = len(set(harness.seconds[-2:])) == 1
    assert harness.last_stands or harness.list_reply_texts(PLAN) or tied
