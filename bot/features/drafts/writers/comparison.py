"""Keeps the pairs and sentences of a comparison of plan and work, and carries them into its automatic updates. Pure.

What a person has approved stays for as long as its passage and its work do. An update may add pairs that a model
finds for new passages or new work. It adds no sentence, and no pair that rests on similar words alone.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace

from bot.crews import strict_json
from bot.crews.answers import Match, build_matches
from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair
from bot.crews.port import Finished, Step
from bot.crews.sentences import check_crew_result
from bot.crews.step_order import build_crew_result
from bot.features.drafts.inbounds import BRIEF_STEP, COMPARISON_STEP
from bot.features.drafts.table import ApprovedSection
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.vocabulary import FactId, TextId


@dataclass(frozen=True, slots=True)
class Comparison:
    """The pairs and sentences that a section shows, by the ids of its brief. The log has it as JSON."""

    matches: tuple[Match, ...]
    engine: DraftAuthorKind
    model: str
    fault: CrewFault | None = None
    """Why the model failed, if it did."""
    unjudged: tuple[FactId, ...] = ()
    """The passages and the work that are newer than the pairs."""

    @property
    def pairs(self) -> tuple[PlanWorkPair, ...]:
        return tuple(pair for item_match in self.matches for pair in sorted(item_match.pairs))

    def to_crew_result(self) -> Finished:
        explanations = tuple(item_match.explanation for item_match in self.matches)
        return Finished(
            self.pairs,
            self.engine,
            fault=self.fault,
            model=self.model,
            explanations=tuple(explanation for explanation in explanations if explanation.has_sentences),
        )


def build_comparison(finished: Finished, brief: Brief) -> Comparison:
    """Return those pairs and sentences of a crew's result that may be shown for ``brief``."""
    checked = check_crew_result(finished, brief)
    matches = build_matches(brief, checked.pairs, checked.explanations)
    return Comparison(matches, checked.engine, checked.model, checked.fault)


def load_comparison(steps: Iterable[tuple[str, TextId]], get_text: Callable[[TextId], str | None]) -> Comparison | None:
    """Return the comparison among the ``steps`` of a draft, or None if there is none or it is erased."""
    text_id = dict(steps).get(COMPARISON_STEP)
    words = None if text_id is None else get_text(text_id)
    return strict_json.parse_dataclass(Comparison, words) if words else None


def carry_over_approved(section: ApprovedSection, brief: Brief, audience: Audience) -> Comparison:
    """Return what was approved with ``section``, by the ids of the new ``brief``."""
    old_brief, approved = _load_approved(section, brief, audience.words)
    new_line_ids = dict(_identify_lines(brief))
    new_work_ids = {work.item: work.id for work in brief.work}
    new_ids = {old_id: new_line_ids[key] for key, old_id in _identify_lines(old_brief) if key in new_line_ids}
    new_ids |= {work.id: new_work_ids[work.item] for work in old_brief.work if work.item in new_work_ids}
    # Any sentence may tell of any work that the model was given.
    may_keep_sentences = all(audience.can_see_item(work.item) for work in old_brief.work)
    matches = []
    for old in approved.matches:
        if old.theory in new_ids:
            work = tuple(new_ids[work_id] for work_id in old.work if work_id in new_ids)
            kept = old if may_keep_sentences and len(work) == len(old.work) else Match(old.theory, ())
            matches.append(replace(kept, theory=new_ids[old.theory], work=work))
    carried = replace(approved, matches=tuple(matches), fault=None)
    judged_ids = {new_id for old_id, new_id in new_ids.items() if old_id not in approved.unjudged}
    unjudged = tuple(fact_id for fact_id in _list_ids_to_judge(brief) if fact_id not in judged_ids)
    return replace(build_comparison(carried.to_crew_result(), brief), unjudged=unjudged)


def add_new_pairs(approved: Comparison, finished: Finished, brief: Brief) -> Comparison:
    """Return ``approved`` with the pairs that a model has found for its unjudged passages and work."""
    if finished.engine is not DraftAuthorKind.CREW:
        return replace(approved, fault=finished.fault)
    new_pairs = [pair for pair in finished.pairs if not {*pair}.isdisjoint(approved.unjudged)]
    lines_with_new_work = {pair.theory for pair in new_pairs}
    explanations = tuple(
        replace(old.explanation, missing="") if old.theory in lines_with_new_work else old.explanation
        for old in approved.matches
    )
    extended = replace(approved.to_crew_result(), pairs=(*approved.pairs, *new_pairs), explanations=explanations)
    return build_comparison(extended, brief)


def _load_approved(
    section: ApprovedSection, brief: Brief, get_text: Callable[[TextId], str | None]
) -> tuple[Brief, Comparison]:
    """Return the brief and the comparison of ``section``. Both are empty if they were erased with an item."""
    engine = section.engine or DraftAuthorKind.TEMPLATE
    texts = {name: get_text(text_id) or "" for name, text_id in section.steps}
    try:
        old_brief = strict_json.parse_brief(texts.pop(BRIEF_STEP, ""))
        if comparison := load_comparison(section.steps, get_text):
            return old_brief, comparison
        # Version 0.4.0 logged only the agents' answers.
        answers = [Step(name, answer) for name, answer in texts.items()] if engine is DraftAuthorKind.CREW else []
        return old_brief, build_comparison(build_crew_result(answers, old_brief, None, None), old_brief)
    except strict_json.MalformedJson:
        return replace(brief, theory=(), work=()), Comparison((), engine, model="")


def _identify_lines(brief: Brief) -> Iterator[tuple[tuple[str, str, int], FactId]]:
    """Yield each passage's id with a key that stays the same when it is ticked, or when others come and go."""
    counts = Counter[tuple[str, str]]()
    for line in brief.theory:
        key = line.words, line.text if line.kind is PlanLineKind.PASSAGE else ""
        counts[key] += 1
        yield (*key, counts[key]), line.id


def _list_ids_to_judge(brief: Brief) -> list[FactId]:
    """List the ids of the work, and of the passages that do not name their own."""
    return [*(line.id for line in brief.theory if not line.names_its_work), *(work.id for work in brief.work)]
