"""A design document with work, and a model whose raw answers go through the checks of a real crew."""

import json
from dataclasses import dataclass, field

from bot.crews.answers import Part, normalize_answer, parse_matched_pairs
from bot.crews.due_steps import build_crew_result
from bot.crews.port import CrewRequest, Step
from bot.crews.search_words import SEARCH_WORDS_STEP, normalize_search_words
from bot.crews.serialization import MalformedJson
from bot.record.draft import CrewFault, ModelUsage
from tests.crews.answering import make_review_answer
from tests.features.plans.drafts.updates_harness import start_with_linked_plans
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import CrewRunResult, SimulationSettings

DOCUMENT = """# Agreement

Members agree on one order, even if a third of them lie.

Notices spread from neighbour to neighbour.

Each message arrives within 100 ms.

- [ ] A wall display

Uses: FLUENCE#20
"""


@dataclass
class ScriptedModel:
    """A crew whose matcher says ``matches``, and whose reviewer agrees with everything."""

    matches: list[dict] = field(default_factory=list)
    """Entries of the answer, with the first words of a passage and the titles of work in place of ids."""
    summary: str = ""
    raw_answer: str | None = None
    """What the matcher says in place of ``matches``."""
    search_words: list[str] = field(default_factory=list)
    """What the model says if it is asked for search words. To say none is a failure."""

    def __call__(self, job: CrewRequest) -> CrewRunResult:
        if job.brief.search_language:
            return self._write_search_words(job)
        try:
            answer = normalize_answer(Part.MATCHING, self.raw_answer or self._write_answer(job), job.brief, None)
        except MalformedJson as error:
            return (), build_crew_result((), job.brief, str(error), CrewFault.UNANSWERED)
        steps = [Step("matching", answer)]
        if pairs := parse_matched_pairs(answer):
            right = {pair.theory: [other.work for other in pairs if other.theory == pair.theory] for pair in pairs}
            steps.append(Step("review", make_review_answer(right, {})))
        return tuple(steps), build_crew_result(steps, job.brief, None, None)

    def _write_search_words(self, job: CrewRequest) -> CrewRunResult:
        try:
            answer = normalize_search_words(json.dumps({"phrases": self.search_words}))
        except MalformedJson as error:
            return (), build_crew_result((), job.brief, str(error), CrewFault.INVALID_ANSWER)
        steps = (Step(SEARCH_WORDS_STEP, answer, ModelUsage(calls=1, tokens=500)),)
        return steps, build_crew_result(steps, job.brief, None, None)

    def _write_answer(self, job: CrewRequest) -> str:
        pairs = [
            entry | {"theory": line.id, "work": [work.id for work in job.brief.work if work.title in entry["work"]]}
            for entry in self.matches
            for line in job.brief.theory
            if line.words.startswith(entry["theory"])
        ]
        return json.dumps({"pairs": pairs, "summary": self.summary})


def start_with_document(model: ScriptedModel) -> ReplicaHarness:
    """Return a harness in which WAZAA#29 has ``DOCUMENT`` and a part, and FLUENCE#20 a public and a private part."""
    harness = start_with_linked_plans(DOCUMENT, SimulationSettings(crew=model))
    harness.create_issue("anna", "WAZAA", "Vote in three phases", "Part of #29")
    harness.create_issue("anna", "FLUENCE", "Gossip", "Part of #20")
    harness.comment("anna", "Vault#7", "Part of FLUENCE#20")
    harness.run_until_idle()
    return harness
