"""Decides which steps of a crew run are due after those that are done, and what the run's result is.

The matcher works first, then the reviewer. If the reviewer rejects pairs, both have one more pass, except for a
summary, an update or suggestions.
"""

from collections.abc import Collection, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import FactId
from bot.crews.answers import Matching, Part, normalize_answer, parse_matched_pairs, parse_reviewed_pairs
from bot.crews.brief import Brief, Explanation, PlanWorkPair
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Step
from bot.crews.search_words import SEARCH_WORDS_STEP, normalize_search_words
from bot.crews.serialization import MalformedJson, parse_dataclass
from bot.crews.split import due_steps as split
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose

MAX_ERROR_LENGTH = 500
"""Maximum length of an error message, in code points."""


@dataclass(frozen=True, slots=True)
class DueMatchingStep:
    """One step of a matching crew that is due: which agent takes it, and in which pass."""

    part: Part
    pass_number: int

    @property
    def name(self) -> str:
        return self.part if self.pass_number == 1 else f"{self.part}-{self.pass_number}"


_ALL_STAGES = tuple(DueMatchingStep(part, pass_number) for pass_number in (1, 2) for part in Part)
_PURPOSES_WITH_ONE_PASS = (DraftPurpose.SUMMARY, DraftPurpose.UPDATES)


def list_due_stages(done: Sequence[Step], brief: Brief) -> tuple[DueMatchingStep, ...]:
    """Return the remaining steps of the current pass, or an empty tuple if the matching is complete."""
    passes = 1 if brief.purpose in _PURPOSES_WITH_ONE_PASS or brief.judges_suggestions else 2
    remaining = [stage for stage in _ALL_STAGES[len(done) :] if stage.pass_number <= passes]
    if done and not _parse_pairs_to_review_or_redo(_ALL_STAGES[len(done) - 1].part, done[-1].answer):
        return ()
    return tuple(stage for stage in remaining if stage.pass_number == remaining[0].pass_number)


def has_steps_left(done: Sequence[Step], brief: Brief) -> bool:
    """Return whether the crew run needs further steps. A split is judged by its own rules."""
    return find_next_step_name(done, brief) is not None


def find_next_step_name(done: Sequence[Step], brief: Brief) -> str | None:
    """Return the name of the step, or in a split of the role, that is due after ``done``, if one is."""
    if brief.text:
        return split.find_next_role(done)
    if brief.search_language:
        return None if done else SEARCH_WORDS_STEP
    return next((stage.name for stage in list_due_stages(done, brief)), None)


def _parse_pairs_to_review_or_redo(role: Part, answer: str) -> frozenset[PlanWorkPair]:
    """Return the pairs that the matcher's ``answer`` proposes for review, or that the reviewer's ``answer`` rejects."""
    return parse_matched_pairs(answer) if role is Part.MATCHING else parse_reviewed_pairs(answer)[1]


def validate_next_step(done: Sequence[Step], step: Step, brief: Brief) -> None:
    """Raise :class:`MalformedJson` unless ``step`` is the next one after ``done`` and has a valid answer."""
    if brief.text:
        split.validate_next_split_step(done, step)
        return
    expected_name = find_next_step_name(done, brief)
    if step.name != expected_name:
        raise MalformedJson(f"$.name: expected {expected_name or 'no further step'}, found {step.name[:40]!r}")
    if brief.search_language:
        normal_answer = normalize_search_words(step.answer)
    else:
        previous_answer = done[-1].answer if done else None
        normal_answer = normalize_answer(list_due_stages(done, brief)[0].part, step.answer, brief, previous_answer)
    if normal_answer != step.answer:
        raise MalformedJson("$.answer: expected an answer spelled as all are")


def select_resumable_steps(done: Sequence[Step], brief: Brief) -> tuple[Step, ...]:
    """Return the steps of an earlier crew run from which this one can resume.

    Other steps are skipped, such as those of old versions.
    """
    valid_steps: list[Step] = []
    for step in done:
        try:
            validate_next_step(valid_steps, step, brief)
        except MalformedJson:
            continue
        valid_steps.append(step)
    return tuple(valid_steps)


def collect_confirmed_pairs(done: Sequence[Step]) -> tuple[PlanWorkPair, ...] | None:
    """Return the pairs that a review confirmed, or None if the first matches have not been reviewed yet."""
    if not done or (len(done) == 1 and parse_matched_pairs(done[0].answer)):
        return None
    passes = zip(done[::2], done[1::2], strict=False)
    confirmed = (
        parse_matched_pairs(matching.answer) & parse_reviewed_pairs(review.answer)[0] for matching, review in passes
    )
    return tuple(sorted(frozenset().union(*confirmed)))


def _collect_explanations(done: Sequence[Step], confirmed: Collection[PlanWorkPair]) -> tuple[Explanation, ...]:
    """Return the matcher's last sentences about each item. Those about work that was not confirmed are left out."""
    explanations: dict[FactId, Explanation] = {}
    for step in done[::2]:
        for item_match in parse_dataclass(Matching, step.answer).pairs:
            if not item_match.pairs.issubset(confirmed):
                explanations.setdefault(item_match.theory, Explanation(item_match.theory, missing=item_match.missing))
            elif item_match.explanation.has_sentences:
                explanations[item_match.theory] = item_match.explanation
    return tuple(explanation for explanation in explanations.values() if explanation.has_sentences)


def build_crew_result(
    done: Sequence[Step], brief: Brief, error_message: str | None, fault: CrewFault | None
) -> Finished:
    """Build the result of a crew run from the steps that are ``done``.

    The result has a split's last draft, or the crew's confirmed pairs, even if there are none or a second
    pass failed. Only if the model has judged nothing, it has the pairs with similar words.
    """
    error_line = error_message and " ".join(error_message.split())[:MAX_ERROR_LENGTH]
    if brief.text and (draft := split.find_last_draft(done)):
        return Finished((), DraftAuthorKind.CREW, error_line, proposal=draft)
    if brief.search_language and done:
        return Finished((), DraftAuthorKind.CREW, error_line)
    pairs = None if brief.text else collect_confirmed_pairs(done)
    if pairs is not None:
        explanations = _collect_explanations(done, pairs)
        summary = parse_dataclass(Matching, done[0].answer).summary
        finished = Finished(pairs, DraftAuthorKind.CREW, error_line, summary=summary)
        return replace(finished, explanations=explanations, names_gaps=bool(explanations))
    return Finished(match_by_similar_words(brief), DraftAuthorKind.TEMPLATE, error_line, fault)
