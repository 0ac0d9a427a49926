"""The steps of a run: which are due after those that are done, and what the result is.

The matcher works first, then the reviewer; if it refuses pairs, both have one more round. The bot and the crew's
process both apply these rules, so neither has to trust the other.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.crews.answers import Part, checked, judged, matched
from bot.crews.brief import Brief, Pair
from bot.crews.matching import alike
from bot.crews.port import Finished, Step
from bot.crews.split import course as split
from bot.crews.strict_json import MalformedJson
from bot.record.draft import CrewFault, DraftEngine

TROUBLE = 500
"""Maximum length of an error message, in code points."""


@dataclass(frozen=True, slots=True)
class Stage:
    """One step that is due: which agent takes it, and in which round."""

    part: Part
    round: int

    @property
    def name(self) -> str:
        return self.part if self.round == 1 else f"{self.part}-{self.round}"


_ALL = tuple(Stage(part, nth) for nth in (1, 2) for part in Part)


def due(done: Sequence[Step]) -> tuple[Stage, ...]:
    """The remaining steps of the current round; none if the run is complete."""
    left = _ALL[len(done) :]
    if done and not _to_do(_ALL[len(done) - 1].part, done[-1].answer):
        return ()
    return tuple(stage for stage in left if stage.round == left[0].round)


def unfinished(done: Sequence[Step], brief: Brief) -> bool:
    """A split has a course of its own."""
    return bool(split.due(done) if brief.text else due(done))


def _to_do(part: Part, answer: str) -> frozenset[Pair]:
    """What is left to do after an answer: pairs to review, or pairs that were refused."""
    return matched(answer) if part is Part.MATCHING else judged(answer)[1]


def taken(done: Sequence[Step], step: Step, brief: Brief) -> None:
    """Check that ``step`` is the next one. Raises :class:`MalformedJson` if it is not, or if its answer is invalid."""
    if brief.text:
        split.taken(done, step)
        return
    stages = due(done)
    if not stages or stages[0].name != step.name:
        expected = stages[0].name if stages else "no further step"
        raise MalformedJson(f"$.name: expected {expected}, found {step.name[:40]!r}")
    before = done[-1].answer if done else None
    if checked(stages[0].part, step.answer, brief, before) != step.answer:
        raise MalformedJson("$.answer: expected an answer spelled as all are")


def known(done: Sequence[Step], brief: Brief) -> tuple[Step, ...]:
    """The steps of an earlier run from which this one can go on. Others are skipped, such as those of old versions."""
    fitting: list[Step] = []
    for step in done:
        try:
            taken(fitting, step, brief)
        except MalformedJson:
            continue
        fitting.append(step)
    return tuple(fitting)


def outcome(done: Sequence[Step]) -> tuple[Pair, ...] | None:
    """The pairs that a review confirmed; ``None`` if the first matches have not been reviewed."""
    if not done or (len(done) == 1 and matched(done[0].answer)):
        return None
    reviews = zip(done[::2], done[1::2], strict=False)
    right = (matched(found.answer) & judged(review.answer)[0] for found, review in reviews)
    return tuple(sorted(frozenset().union(*right)))


def finished(
    done: Sequence[Step], brief: Brief, trouble: str | None, fault: CrewFault | None
) -> Finished:
    """The crew's pairs, even if a second round failed; without any review, those with similar words."""
    line = trouble and " ".join(trouble.split())[:TROUBLE]
    if brief.text and (proposal := split.proposed(done)):
        return Finished((), DraftEngine.CREW, line, proposal=proposal)
    pairs = None if brief.text else outcome(done)
    if pairs is not None:
        # An empty first answer gets no review and is typical of a model that is too small, so compare words.
        similar = alike(brief) if len(done) == 1 else ()
        if not similar:
            return Finished(pairs, DraftEngine.CREW, line)
        return Finished(
            similar, DraftEngine.TEMPLATE, "the model found no pair", CrewFault.UNANSWERED
        )
    return Finished(alike(brief), DraftEngine.TEMPLATE, line, fault)
