"""The story ``run``: ``ecos run`` takes a plan to merged pull requests, and the result is checked."""

import re
from collections.abc import Callable, Iterator, Sequence
from copy import replace
from dataclasses import dataclass, field
from math import inf

from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.check import BROKEN
from bot.lab.runs.lab import PROFILE, Event, Lab
from bot.lab.runs.scripts import Step
from bot.record.clients import AgentAttemptEnding

PLAN, SLOTS = "shop/api#1", 3
SCRIPTED = (
    "The agents are scripted programs, not models. They edit real files in four real git repositories.\n"
    "The reviewer, paul, is scripted too, and GitHub is simulated. ecos and `ecos run` are the real ones."
)
WATCHED_S = 3.0
"""How long an agent works if somebody watches."""
QUESTION, ANSWER = "How long is a card valid?", "Three years from the day of the sale."
REVIEWED, REVIEW = "shop/web#1", "Show the amount on the card."
ASKING = "shop/docs#1"
CONFLICTING = ("shop/api#2", "shop/api#3")


def _writes(path: str, *texts: str) -> tuple[Step, ...]:
    return tuple(Step(write={path: f"{text}\n"}) for text in texts)


_NOTHING = Step(write={})
SCRIPTS: dict[str, tuple[Step, ...]] = {
    "shop/db#1": (replace(_NOTHING, exit_code=1), *_writes("cards.sql", "CREATE TABLE cards (code TEXT);")),
    "shop/db#2": _writes("cents.sql", BROKEN, "UPDATE prices SET amount = amount * 100;"),
    "shop/db#3": (replace(_NOTHING, hang=True), *_writes("codes.sql", "CREATE INDEX codes ON cards (code);")),
    "shop/api#2": (*_writes("routes.txt", "GET /products\nPOST /cards"), _NOTHING),
    "shop/api#3": (*_writes("routes.txt", "GET /products\nPOST /redemptions"), _NOTHING),
    "shop/api#4": _writes("limits.txt", "POST /redemptions: 5 a minute"),
    REVIEWED: _writes("card.html", "<p>Gift card</p>", "<p>Gift card: {amount}</p>"),
    "shop/web#2": _writes("buy.html", "<button>Buy a card</button>"),
    "shop/web#3": _writes("checkout.html", '<input name="code">'),
    ASKING: (replace(_NOTHING, ask=QUESTION), *_writes("terms.md", "A card is valid for three years.")),
    "shop/docs#2": _writes("api.md", "Create a card, and redeem it."),
    "shop/docs#3": _writes("news.md", "We now sell gift cards."),
}
MISHAPS = {
    "shop/db#1": AgentAttemptEnding.CRASHED,
    "shop/db#2": AgentAttemptEnding.TESTS_FAILED,
    "shop/db#3": AgentAttemptEnding.SILENT,
    ASKING: AgentAttemptEnding.ASKED,
}


def blockers_of(lab: Lab, item: str) -> list[str]:
    """As its description names them."""
    named = re.findall(r"([\w/-]*)(#\d+)", (lab.issue(item).body or "").partition("Depends-On:")[2])
    return [f"{repo or ref_named(item).repo}{number}" for repo, number in named]


def out_of_sequence(lab: Lab, item: str) -> Iterator[str]:
    """The clock of the sandbox may be ahead of that of agents, so this looks only at what GitHub has."""
    for pull in lab.pulls().get(item, ()):
        for blocker in blockers_of(lab, item):
            closed = lab.issue(blocker).closed_at
            if closed is None or closed > pull.created_at:
                yield f"{item} got its pull request before {blocker} was done"


@dataclass(slots=True)
class Plan:
    lab: Lab
    tell: Callable[[str], None]
    watched: bool = False
    events: list[Event] = field(default_factory=list)
    _steps: dict[str, list[Step]] = field(default_factory=dict)

    async def play(self) -> tuple[str, ...]:
        """Returns what went otherwise than it must. Raises Outage if the work stops."""
        lab, person = self.lab, self.lab.person
        for item, steps in SCRIPTS.items():
            self._steps[item] = [replace(one, seconds=self.watched * WATCHED_S) for one in steps]
            lab.scripts.set(item, *self._steps[item])
        if self.watched:
            lab.timeout = inf  # a visitor may stop the work for any time
        lab.profiles[PROFILE]["silence"] = "4s"
        person.answers[QUESTION], person.reviews[REVIEWED] = ANSWER, REVIEW
        person.waits = dict(zip(CONFLICTING, reversed(CONFLICTING), strict=True))
        lab.seen, person.tell = self._seen, self.tell
        self.tell(f"ecos run '{PLAN}' --agent {PROFILE} --slots {SLOTS}")
        async with lab.runner(PLAN, "--slots", str(SLOTS)) as runner:
            await lab.until(lambda: lab.is_closed(*SCRIPTS), runner)
        await lab.stage.rest()
        failures = (*lab.faults(), *self._unfinished(), *self._unheard())
        if not failures:
            self.tell(f"All {len(SCRIPTS)} issues are merged, each after those that it depends on.")
        return failures

    def figures(self) -> dict[str, object]:
        pulls = [pull for its in self.lab.pulls().values() for pull in its]
        return {
            "agents": "scripted",
            # If the answer with an attempt comes too late, the runner asks again, and gets it as resumed.
            "attempts": sum(one["event"] in ("claimed", "resumed") for one in self.events),
            "merged": sum(pull.merged_at is not None for pull in pulls),
        }

    def _seen(self, event: Event) -> None:
        if event.get("ending") == AgentAttemptEnding.STOPPED:
            self._repeat(event["item"])
        self.events.append(event)
        slot, item = f"slot {event['slot']}", event["item"]
        if event["event"] == "started":
            self.tell(f'{slot} starts attempt {event["attempt"]} at {item} "{self.lab.issue(item).title}"')
        elif event["event"] == "ended":
            self.tell(f"{slot} ends {item}: {event['detail']}")
        elif event["event"] == "notice":
            self.tell(event["detail"])

    def _repeat(self, item: str) -> None:
        """The next agent does again what a visitor has interrupted, so that the story goes on as written."""
        last = [one["event"] for one in self.events if one["item"] == item][-1:]
        if last == ["started"] and (steps := self._steps.get(item)):
            done = len(self.lab.scripts.starts(item))
            steps[done:done] = steps[done - 1 : done]
            self.lab.scripts.set(item, *steps)

    def _unfinished(self) -> Iterator[str]:
        """Each line that an agent wrote last must be on the default branch."""
        for item, steps in SCRIPTS.items():
            yield from out_of_sequence(self.lab, item)
            if not any(pull.merged_at for pull in self.lab.pulls().get(item, ())):
                yield f"no pull request for {item} was merged"
            files = self.lab.files(ref_named(item).repo.name)
            for path, text in next(one.write for one in reversed(steps) if one.write).items():
                merged = files.get(path, "")
                if {*text.splitlines()} - {*merged.splitlines()} or "<<<<<<<" in merged:
                    yield f"{path} of {item} was merged as {merged!r}"

    def _unheard(self) -> Iterator[str]:
        """Each mishap must have been noticed, and the next agent told of it."""
        endings = {(one["item"], one.get("ending")) for one in self.events}
        for item, ending in MISHAPS.items():
            if (item, ending) not in endings:
                yield f"no attempt at {item} ended as {ending}"
        told: dict[str, Sequence[str]] = {
            ANSWER: [ASKING],
            REVIEW: [REVIEWED],
            "FAILED cents.sql": ["shop/db#2"],
            "routes.txt": CONFLICTING,
        }
        for words, items in told.items():
            starts = (start for item in items for start in self.lab.scripts.starts(item)[1:])
            if not any(words in start.prompt for start in starts):
                yield f'no agent for {" or ".join(items)} was told "{words}"'
