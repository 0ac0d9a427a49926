"""Items that look related, with the record that says whether to believe it."""

from collections.abc import Iterator
from dataclasses import asdict
from itertools import islice

from bot.dashboard.page import Data, Forbidden, Page, Parts, Request, Viewer
from bot.dashboard.similar import Trials, trial_of
from bot.dashboard.threads import in_thread
from bot.errors import Outage, UserMistake
from bot.features.suggestions import ranking
from bot.features.suggestions.ranking import Match, Trial, record_of, still_open, words_of
from bot.features.suggestions.verdicts import VERDICTS, SuggestionAnswered
from bot.record.link import Link
from bot.state.visibility import may_link
from bot.system.tasks import wait_for
from bot.vocabulary import IssueId, Permission, Relation

SHOWN = 20
TIMEOUT = 20.0
"""Seconds that a form waits for the decision."""
_RELATIONS = {
    "related": Relation.RELATES,
    "duplicate": Relation.DUPLICATES,
    "reject": Relation.RELATES,
}
_NO_RIGHT = "As for /ecos link, you need triage rights in one item's repository, where the other may be named."
_NOTHING: Data = {"record": None, "suggestions": []}


def _trials(parts: Parts) -> Trials:
    return Trials()


async def _data(viewer: Viewer, request: Request) -> Data:
    verdicts = VERDICTS.of(viewer.audience.state).values()
    try:
        trials = request.parts.kept(_trials)
        trial = await trials.of(viewer.sees, lambda: trial_of(viewer.audience, verdicts))
    except TimeoutError:
        return {"status": "pending", **_NOTHING}
    if trial is None:
        return {"status": "timed-out", **_NOTHING}
    return await in_thread(_described, trial, viewer)


def _described(trial: Trial, viewer: Viewer) -> Data:
    record = record_of(trial, VERDICTS.of(viewer.audience.state).values(), viewer.audience)
    hidden = "too-few-answers" if record.precision is None else "imprecise"
    return {
        "status": "shown" if record.passed else hidden,
        "record": {
            "searched": trial.items,
            "tuned": trial.tuned,
            "threshold": trial.threshold and round(trial.threshold, 3),
            "tested": trial.tested,
            "answered": trial.answered,
            "right": trial.right,
            **asdict(record),
            "days": ranking.VERDICT_DAYS,
            "answers_needed": ranking.FEWEST,
            "bound_needed": ranking.PRECISION,
        },
        "suggestions": [*islice(_rows(trial.matches, viewer), SHOWN)] if record.passed else [],
    }


def _rows(matches: tuple[Match, ...], viewer: Viewer) -> Iterator[Data]:
    """The newer item comes first: it would be the duplicate."""
    audience = viewer.audience
    judged = {one.pair for one in VERDICTS.of(audience.state).values()}
    for match in matches:
        if match.pair not in judged and still_open(match, audience):
            old, new = sorted((match.item, match.other), key=lambda one: (one.created_at, one.id))
            shared = {*words_of(old, audience)} & {*words_of(new, audience)}
            ends = viewer.item(new.id), viewer.item(old.id)
            yield {
                "pair": " ".join(f"{one['repository']}/{one['number']}" for one in ends),
                "item": ends[0],
                "other": ends[1],
                "score": round(match.score, 3),
                "words": sorted(shared, key=lambda word: (-len(word), word))[:6],
            }


async def _answer(viewer: Viewer, request: Request) -> None:
    """Takes only what the page offers, so that nobody can improve the record with pairs of their own."""
    pair, verdict = request.form.get("pair", ""), request.form.get("verdict", "")
    if verdict not in _RELATIONS:
        raise UserMistake(f"The verdict must be one of: {', '.join(_RELATIONS)}.")
    if pair not in (one["pair"] for one in (await _data(viewer, request))["suggestions"]):
        raise UserMistake("This pair is not suggested at present. Load the suggestions again.")
    source, target = (viewer.find(*end.split("/")) for end in pair.split())
    assert viewer.user is not None
    link, place = Link(source, _RELATIONS[verdict], target), await _place(viewer, source, target)
    inbound = SuggestionAnswered(place, link, verdict != "reject", viewer.user)
    try:
        _, refusals = await wait_for(request.parts.calls.decide(inbound), TIMEOUT)
    except TimeoutError:
        raise Outage("Your answer is not decided yet. Load the suggestions again later.") from None
    if refusals:
        raise Forbidden(_NO_RIGHT)


async def _place(viewer: Viewer, source: IssueId, target: IssueId) -> IssueId:
    """The end where the viewer could write ``/ecos link``. The decision asks GitHub again."""
    for here, there in ((source, target), (target, source)):
        named = may_link(viewer.audience.state, here, there)
        if named and (await viewer.role(here.repo)).covers(Permission.TRIAGE):
            return here
    raise Forbidden(_NO_RIGHT)


PAGES = (Page("/suggestions", "Suggestions", "suggestions.html", _data, menu=35, action=_answer),)
