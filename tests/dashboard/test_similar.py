"""When suggestions pass their test, and what bounds the search."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

import pytest

from bot import vocabulary as v
from bot.dashboard import similar
from bot.dashboard.similar import Trials, trial_of
from bot.dashboard.view import seen_by
from bot.features.suggestions.ranking import Trial, Verdict, lower_bound, record_of, try_out
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link, Provenance
from bot.record.snapshots import Actor, ItemSnapshot, RepositorySnapshot
from bot.state import graph
from bot.state.model import Declaration, Repository, State
from bot.text.section import with_section

ANNA = Actor(v.UserId(1), "anna")
OURS, HIDDEN = v.RepoId(1), v.RepoId(2)
NOW = v.Instant(100 * 24 * v.HOUR)


def topic(nth: int) -> str:
    return f"parser{nth} crash{nth} window{nth}"


def installation(
    pairs: Sequence[tuple[str, str]], loose: Sequence[str] = (), hidden: int = 0
) -> Audience:
    """Bodies of linked ``pairs`` and of ``loose`` items; the first ``hidden`` have copies in another repository."""
    state, bodies = State(), [*(body for pair in pairs for body in pair), *loose]
    said = Declaration(Provenance(ANNA.id, ANNA.login, v.Permission.ADMIN), None, NOW)
    for repo, texts in ((OURS, bodies), (HIDDEN, bodies[:hidden])):
        home = RepositorySnapshot(repo, v.RepoName("o", f"r{repo}"), ANNA.id, v.Visibility.PUBLIC)
        state.repositories = state.repositories.set(repo, Repository(home, v.InstallationId(1)))
        for nth, body in enumerate(texts):
            item, words = v.IssueId(repo, nth), (v.TextId("A"), v.TextId(body))
            known = ItemSnapshot(item, v.ItemKind.ISSUE, v.ItemState.OPEN, *words, ANNA, NOW, NOW)
            state.items = state.items.set(item, known)
            if nth % 2 and nth < 2 * len(pairs):
                link = Link(item, v.Relation.RELATES, v.IssueId(OURS, nth - 1))
                graph.declare(state, link, said, v.Index(1))
    return Audience(seen_by(state, {OURS}), str, "", now=NOW)


def alike(count: int) -> list[tuple[str, str]]:
    return [(topic(nth), f"{topic(nth)} again{nth}") for nth in range(count)]


def tried(audience: Audience, *verdicts: Verdict) -> Trial:
    trial = trial_of(audience, verdicts)
    assert trial is not None
    return trial


def passes(audience: Audience, *verdicts: Verdict) -> bool:
    return record_of(tried(audience, *verdicts), verdicts, audience).passed


def test_it_takes_fifty_answers() -> None:
    assert passes(installation(alike(100)))
    assert not passes(installation(alike(99)))


def test_the_bound_is_wilsons() -> None:
    assert lower_bound(90, 100) == pytest.approx(0.8256, abs=1e-4)


def test_links_between_items_that_resemble_others_do_not_pass() -> None:
    audience = installation([(topic(nth), topic(nth + 1)) for nth in range(110)])
    record = record_of(tried(audience), (), audience)
    assert (record.precision, record.passed) == (0, False)


@pytest.mark.parametrize(
    "quote",
    [
        "- [ ] {} #12".format,
        "[{}](https://github.com/o/r/pull/3)".format,
        partial(with_section, "", "plan"),
    ],
)
def test_references_do_not_give_the_answer_away(quote: Callable[[str], str]) -> None:
    assert tried(installation([(topic(nth), quote(topic(nth))) for nth in range(10)])).right == 0


def test_the_threshold_is_judged_on_other_links_than_it_was_chosen_on() -> None:
    audience, asked = installation(alike(20)), list[v.IssueId]()

    def right_at_first(item: v.IssueId) -> list[tuple[v.IssueId, float]]:
        asked.append(item)
        return [(replace(item, number=item.number ^ (1 if item in asked[:10] else 2)), 1.0)]

    trial = try_out(audience, sorted(audience.state.items), right_at_first, ())
    assert (trial.tuned, trial.answered, trial.right) == (10, 10, 0)


def test_verdicts_count_once_and_only_while_recent_and_visible() -> None:
    audience = installation(alike(100), hidden=4)
    no = Verdict(v.IssueId(OURS, 0), v.IssueId(OURS, 3), False, NOW)
    assert not passes(audience, no)
    assert not passes(audience, replace(no, accepted=True)), "its link is gone"
    assert passes(audience, replace(no, at=v.Instant(0)), replace(no, other=v.IssueId(HIDDEN, 3)))
    assert tried(audience, Verdict(no.item, v.IssueId(OURS, 1), True, NOW)).tested == 49


def test_hidden_repositories_change_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(similar, "ITEMS", 12)
    loose = [topic(500)] * 2
    trial = tried(installation(alike(10), loose))
    assert (trial.items, len(trial.matches)) == (12, 1)
    assert tried(installation(alike(10), loose, hidden=22)) == trial


def test_copies_of_a_template_and_query_syntax_suggest_nothing() -> None:
    loose = [*[topic(500)] * 3, 'NEAR("one* NOT words: ^two \0 \ud800 ½½½ 日本語', ""]
    assert tried(installation(alike(10), loose)).matches == ()


def test_a_slow_trial_is_given_up(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(similar, "LONGEST", -1)
    assert trial_of(installation(alike(1)), ()) is None


def test_requests_share_a_trial_and_few_views_are_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in {"VIEWS": 2, "REST": 1e9, "TIMEOUT": None}.items():
        monkeypatch.setattr(similar, name, value)
    trials, runs = Trials(), list[str]()

    async def visit() -> None:
        for views in ("aab", "a", "c", "a"):
            await asyncio.gather(*(trials.of(one, partial(runs.append, one)) for one in views))

    asyncio.run(visit())
    assert runs == [*"abca"]
