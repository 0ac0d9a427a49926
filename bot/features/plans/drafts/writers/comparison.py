"""Keeps the pairs and sentences of a comparison of plan and work, and carries them into its automatic updates. Pure.

What a person has approved stays for as long as its passage and its work do. An update may add what a model finds
about new passages or new work, but no sentence, and no pair that rests on similar words alone.
"""

from collections import Counter
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import FactId, IssueId, TextId
from bot.crews import serialization
from bot.crews.answers import Match, build_matches
from bot.crews.brief import UNSAID, Brief, PlanLineKind, PlanWorkPair, TheoryFact, drop_unpaired_finds, is_withheld
from bot.crews.due_steps import build_crew_result
from bot.crews.port import Finished, Step
from bot.crews.sentences import check_crew_result
from bot.features.plans.drafts.inbounds import BRIEF_STEP, COMPARISON_STEP
from bot.features.plans.drafts.table import ApprovedSection
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind


@dataclass(frozen=True, slots=True)
class ComparedWork:
    id: FactId
    item: IssueId
    is_unlinked: bool = False


@dataclass(frozen=True, slots=True)
class Comparison:
    """The pairs and sentences that a section shows, with what their ids mean.

    The log has it as JSON, beside the section's text. Like that text, and unlike the brief, it is not erased when
    work is deleted. It has the model's sentences, but no title or description of any work.
    """

    theory: tuple[TheoryFact, ...]
    work: tuple[ComparedWork, ...]
    matches: tuple[Match, ...]
    engine: DraftAuthorKind
    model: str = ""
    agent: str = ""
    """The profile whose agent was asked in place of a model."""
    names_gaps: bool = False
    fault: CrewFault | None = None
    """Why the model failed, if it did."""
    unjudged: tuple[FactId, ...] = ()
    """The passages and the work that are newer than the pairs."""
    guessed_lines: tuple[FactId, ...] = ()
    """The lines for which the search has found a good candidate. An update does not search, and calls them no gaps."""

    @property
    def pairs(self) -> tuple[PlanWorkPair, ...]:
        return tuple(pair for item_match in self.matches for pair in sorted(item_match.pairs))

    def to_crew_result(self) -> Finished:
        explanations = (item_match.explanation for item_match in self.matches)
        return Finished(
            self.pairs,
            self.engine,
            fault=self.fault,
            model=self.model,
            agent=self.agent,
            explanations=tuple(explanation for explanation in explanations if explanation.has_sentences),
            names_gaps=self.names_gaps,
        )


def build_comparison(finished: Finished, brief: Brief) -> Comparison:
    """Return those pairs and sentences of a crew's result that may be shown for ``brief``."""
    checked = check_crew_result(finished, brief)
    return Comparison(
        theory=brief.theory,
        work=_list_work(drop_unpaired_finds(brief, checked.pairs)),
        matches=build_matches(brief, checked.pairs, checked.explanations),
        engine=checked.engine,
        model=checked.model,
        agent=checked.agent,
        names_gaps=checked.names_gaps,
        fault=checked.fault,
    )


def load_comparison(steps: Iterable[tuple[str, TextId]], get_text: Callable[[TextId], str | None]) -> Comparison | None:
    """Return the comparison among the ``steps`` of a draft, or None if there is none or it is erased."""
    text_id = dict(steps).get(COMPARISON_STEP)
    words = None if text_id is None else get_text(text_id)
    return serialization.parse_dataclass(Comparison, words) if words else None


def carry_over_approved(section: ApprovedSection, brief: Brief, audience: Audience) -> Comparison:
    """Return what was approved with ``section``, by the ids of the new ``brief``."""
    logged = load_comparison(section.steps, audience.words)
    approved = logged or _rebuild_comparison(section, audience.words)
    # What was found but not linked, as the approver deleted its line, is no work.
    found_items = {work.item for work in approved.work if work.is_unlinked}
    new_work_ids = {work.item: work.id for work in brief.work if not (work.is_unlinked and work.item in found_items)}
    new_ids = _follow_passages(approved.theory, brief.theory)
    new_ids |= {work.id: new_work_ids[work.item] for work in approved.work if work.item in new_work_ids}
    # Any sentence may tell of any of this work.
    may_keep_words = all(
        audience.can_see_item(work.item) and work.item in audience.state.items for work in approved.work
    )
    open_ids = {line.id for line in brief.theory if not line.names_its_work}
    pairs: list[PlanWorkPair] = []
    explanations = []
    for old in approved.matches:
        if (line_id := new_ids.get(old.theory)) is None or (old.work and line_id not in open_ids):
            continue
        kept = _keep_work(old, new_ids.keys())
        pairs += (PlanWorkPair(line_id, new_ids[work_id]) for work_id in kept.work)
        explanation = replace(kept.explanation, theory=line_id, missing=kept.missing if line_id in open_ids else "")
        explanations.append(explanation if may_keep_words else explanation.without_words())
    judged_ids = {new_id for old_id, new_id in new_ids.items() if old_id not in approved.unjudged}
    # Work that a person has linked since is news, unless it has its pair. So is a line that had named its work.
    paired_ids = {pair.work for pair in pairs}
    judged_ids -= {new_ids.get(work.id) for work in approved.work if work.is_unlinked} - paired_ids
    judged_ids -= {new_ids.get(line.id) for line in approved.theory if line.names_its_work}
    if logged is None:  # An upgrade alone adds no pair.
        judged_ids.update(line.id for line in brief.theory if line.kind is PlanLineKind.PASSAGE)
        judged_ids.update(work.id for work in brief.work if work.part_of)
    fact_ids = (
        *(line.id for line in brief.theory if line.id in open_ids),
        *(work.id for work in brief.work if not is_withheld(work, brief)),
    )
    return replace(
        approved,
        theory=brief.theory,
        # An earlier version paired mere mentions too, and those pairs stay.
        work=tuple(replace(work, is_unlinked=False) if work.id in paired_ids else work for work in _list_work(brief)),
        matches=build_matches(brief, pairs, explanations),
        fault=None,
        guessed_lines=tuple(new_ids[line_id] for line_id in approved.guessed_lines if line_id in new_ids),
        unjudged=tuple(fact_id for fact_id in fact_ids if fact_id not in judged_ids),
    )


def drop_work(comparison: Comparison, items: Container[IssueId]) -> Comparison:
    """Return ``comparison`` without the pairs of ``items``."""
    kept_ids = {work.id for work in comparison.work if work.item not in items}
    return replace(comparison, matches=tuple(_keep_work(old, kept_ids) for old in comparison.matches))


def _keep_work(old: Match, work_ids: Container[FactId]) -> Match:
    """Return ``old`` with only ``work_ids``. If it loses work, the sentences on that go; if all, it is a gap."""
    kept_ids = tuple(work_id for work_id in old.work if work_id in work_ids)
    if kept_ids == old.work:
        return old
    return Match(old.theory, kept_ids, missing=old.missing if kept_ids else UNSAID)


def add_what_is_new(approved: Comparison, finished: Finished, brief: Brief) -> Comparison:
    """Return ``approved`` with a model's pairs, gaps and conflicts for what was unjudged, but without its words."""
    if finished.engine is not DraftAuthorKind.CREW:
        return replace(approved, fault=finished.fault)
    checked = check_crew_result(finished, brief)
    new_pairs = [pair for pair in checked.pairs if not {*pair}.isdisjoint(approved.unjudged)]
    changed_ids = {*approved.unjudged, *(pair.theory for pair in new_pairs)}
    explanations = (
        # New work may have closed the gap that was approved.
        *(
            replace(old.explanation, missing="") if old.theory in changed_ids else old.explanation
            for old in approved.matches
        ),
        *(new.without_words() for new in checked.explanations if new.theory in changed_ids),
    )
    return replace(approved, matches=build_matches(brief, (*approved.pairs, *new_pairs), explanations), unjudged=())


def _list_work(brief: Brief) -> tuple[ComparedWork, ...]:
    return tuple(ComparedWork(work.id, work.item, work.is_unlinked) for work in brief.work)


def _rebuild_comparison(section: ApprovedSection, get_text: Callable[[TextId], str | None]) -> Comparison:
    """Return the comparison of a section from version 0.4.0 or before, which logged only the brief and the answers.

    It is empty if those are erased, or in an older format.
    """
    engine = section.engine or DraftAuthorKind.TEMPLATE
    texts = {name: get_text(text_id) or "" for name, text_id in section.steps}
    try:
        brief = serialization.parse_brief(texts.pop(BRIEF_STEP, ""))
        answers = [Step(name, answer) for name, answer in texts.items()] if engine is DraftAuthorKind.CREW else []
        return build_comparison(build_crew_result(answers, brief, None, None), brief)
    except serialization.MalformedJson:
        return Comparison((), (), (), engine)


def _follow_passages(old_lines: Sequence[TheoryFact], new_lines: Sequence[TheoryFact]) -> dict[FactId, FactId]:
    """Return the new id of each old passage whose words are still there."""
    new_id_by_key = dict(_identify_lines(new_lines))
    new_ids = {old_id: new_id_by_key[key] for key, old_id in _identify_lines(old_lines) if key in new_id_by_key}
    # In a long document, one more paragraph changes which neighbours are joined.
    new_prose = [line for line in new_lines if line.kind is PlanLineKind.PASSAGE]
    old_prose = [line for line in old_lines if line.kind is PlanLineKind.PASSAGE]
    all_new_words, all_old_words = (
        " ".join(line.text or line.words for line in prose) for prose in (new_prose, old_prose)
    )
    regrouped = [line for line in new_prose if (line.text or line.words) in all_old_words]
    for old in old_prose:
        if old.id not in new_ids and (old.text or old.words) in all_new_words:
            start = old.words.removesuffix("…")
            if holder := next((line for line in regrouped if start in (line.text or line.words)), None):
                new_ids[old.id] = holder.id
    return new_ids


def _identify_lines(lines: Iterable[TheoryFact]) -> Iterator[tuple[tuple[str, str, int], FactId]]:
    """Yield each passage's id with a key that stays the same when it is ticked, or when others come and go."""
    counts = Counter[tuple[str, str]]()
    for line in lines:
        key = line.words, line.text if line.kind is PlanLineKind.PASSAGE else ""
        counts[key] += 1
        yield (*key, counts[key]), line.id
