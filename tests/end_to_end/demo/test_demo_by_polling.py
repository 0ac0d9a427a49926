"""``ecos demo --poll``: the stories end as they do with webhooks, except for what ``KNOWN_DIFFERENCES`` lists."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.cli.lab.stories import resolve_story_path
from bot.lab.audit.auditor import gather
from bot.lab.audit.evidence import Evidence
from bot.lab.audit.expectations import replies_to
from bot.lab.audit.projection import Projection, project
from bot.lab.demo.cast import Cast
from bot.lab.demo.demo_report import reckon, scene_of
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant, demo_run, journal_of, ledger_of
from bot.lab.demo.scenes import as_written
from bot.lab.sandbox.stage import NamedComment
from bot.lab.sandbox.stories.story import load_story
from tests.end_to_end.demo.demo_harness import DRAFTS_STORY, SMALL_STORY, parse_demo_report, run_demo

pytestmark = pytest.mark.slow

POLLED = SMALL_STORY.with_name("polled.yml")
FIRST, ECOSYSTEM, SHOWCASE = map(resolve_story_path, ("first", "ecosystem", "showcase"))
TOKEN, APP = PollAs.TOKEN, PollAs.APP


@dataclass(frozen=True)
class KnownDifference:
    """An accepted difference between the result of a story with polling and its result with webhooks."""

    why: str
    ways: tuple[PollAs, ...]
    unanswered: dict[Path, tuple[str, ...]]
    """For each story, the labels of the acts that get no reply and no reaction."""
    about: str = "(?!)"
    """A regular expression for the other sentences of the result that differ."""
    words: str = "(?!)"
    """A regular expression for words that differ in a sentence which must otherwise be the same."""


KNOWN_DIFFERENCES = (
    KnownDifference(
        "A command that an edit adds does not run, and a reply says so",
        (TOKEN, APP),
        {FIRST: ("afterthought",), ECOSYSTEM: ("afterthought",)},
        r"(link|native) gerivdb/Docs#9 \S+ gerivdb/Docs#10"
        r"|comment on gerivdb/(FLUENCE#20|Docs#9): That text was edited before I could read"
        r"|reaction (eyes|confused) on gerivdb/(FLUENCE#20|Docs#9), comment 1 of wanda",
    ),
    KnownDifference(
        "People without triage rights get no answer in the user's name",
        (TOKEN,),
        {
            POLLED: ("question",),
            SMALL_STORY: ("question",),
            DRAFTS_STORY: ("drafts",),
            FIRST: ("status", "stranger", "curious", "status-again"),
            ECOSYSTEM: (
                *("stranger", "help", "status", "refused", "curious", "nosy"),
                *("uninvited", "drafts", "last-status"),
            ),
        },
    ),
    KnownDifference(
        "A token reaches the repositories where its user may write, whatever App is installed",
        (TOKEN,),
        {},
        r"(item|link) partner/Bridge#|[^:]*gerivdb/Scratch#",
        words=r"(?<=Searched )\d+(?= issues)",
    ),
    KnownDifference(
        "A commit status has the verdict of a check run, and one line of its text", (TOKEN,), {}, "(check|status) "
    ),
)
"""No story here has what polling cannot see at all: buttons, re-runs and merge queues."""


def _remove_reply_and_reactions(evidence: Evidence, label: str) -> None:
    """Take the reply to an act, and the reactions to it, out of the evidence."""
    named, journal = evidence.scene.names[label], evidence.journal
    assert isinstance(named, NamedComment)
    for reply in [*replies_to(named.id, evidence)]:
        reply.gone = True
    reactions = [key for key in journal.reactions if key[0][1] == named.id]
    assert reactions, f"{label} is not answered with webhooks either"
    for key in reactions:
        del journal.reactions[key]


async def play_story(path: Path, folder: Path, poll: PollAs | None, unanswered: list[str]) -> Projection:
    story = load_story(path)
    async with demo_run(story, folder, 0, Variant(poll=poll)) as stage:
        await stage.rest()
        cast = Cast(stage)
        for scene in as_written(story):
            for act in scene:
                await cast.perform(act)
            await stage.rest()
        audited = reckon(stage, story, folder, ())
        assert (audited.failures, audited.has_passed) == ((), True)
        evidence = gather(journal_of(folder), ledger_of(folder), scene_of(stage))
        for label in unanswered:
            _remove_reply_and_reactions(evidence, label)
        return project(evidence, journal_of(folder))


def _cases() -> Iterator[object]:
    yield pytest.param(POLLED, TOKEN, id="polled-token")
    for story in (SMALL_STORY, DRAFTS_STORY, FIRST, SHOWCASE, ECOSYSTEM):
        for way in (TOKEN,) if story in (DRAFTS_STORY, SHOWCASE, ECOSYSTEM) else PollAs:
            yield pytest.param(story, way, id=f"{story.stem}-{way}", marks=pytest.mark.long)


@pytest.mark.long
@pytest.mark.anyio
@pytest.mark.parametrize(("story", "way"), [*_cases()])
async def test_polled_demo_story_has_the_same_result_as_with_webhooks(story: Path, way: PollAs, tmp_path: Path) -> None:
    unequal = [row for row in KNOWN_DIFFERENCES if way in row.ways]
    unanswered = [label for row in unequal for label in row.unanswered.get(story, ())]
    differing_words = re.compile("|".join(row.words for row in unequal))

    def drop_differing_words(sentences: Projection) -> Projection:
        return Counter(differing_words.sub("", sentence) for sentence in sentences.elements())

    hooked = drop_differing_words(await play_story(story, tmp_path / "hooked", None, unanswered))
    polled = drop_differing_words(await play_story(story, tmp_path / "polled", way, []))

    def unlisted(sentences: Projection) -> list[str]:
        return [s for s in sorted(sentences) if not any(re.match(row.about, s) for row in unequal)]

    assert (unlisted(hooked - polled), unlisted(polled - hooked)) == ([], [])
    kinds = Counter(sentence.split()[0] for sentence in polled)
    assert min(kinds["link"], kinds["comment"]) > 0
    assert story != POLLED or (kinds["label"], kinds["verdict"], kinds["check"]) == (1, 1, 0)


@pytest.mark.long
@pytest.mark.parametrize(
    ("story", "way", "seed"),
    [(SMALL_STORY, TOKEN, 1), (SMALL_STORY, APP, 2), (POLLED, TOKEN, 3), (DRAFTS_STORY, TOKEN, 4), (FIRST, TOKEN, 5)],
    ids=lambda value: getattr(value, "stem", None),
)
def test_polled_demo_has_the_same_result_with_and_without_chaos(story: Path, way: PollAs, seed: int) -> None:
    ended = run_demo("--once", "--json", "--port", "0", "--story", story, "--chaos", str(seed), "--poll", way)

    result = parse_demo_report(ended)
    assert (result["failures"], result["kills"], result["equal"]) == ([], 20, True)
    assert ended.returncode == 0, ended.stderr


@pytest.mark.long
def test_polled_agents_story_finishes_without_failures_or_duplicates() -> None:
    ended = run_demo("--once", "--json", "--port", "0", "--story", "agents", "--poll")

    assert (parse_demo_report(ended)["failures"], parse_demo_report(ended)["polled_as"]) == ([], "marie")
    assert "Nothing was done twice" in ended.stderr


FAILURE_BY_SABOTAGE = {
    "drop-comment": "and was never written",
    "double-comment": "shows 2 times",
    "lose-delivery": "comment-created by anna on octo/docs#3 is not in the database",
    "wrong-link": "which does not name it",
}


@pytest.mark.long
@pytest.mark.parametrize("sabotage", FAILURE_BY_SABOTAGE)
def test_audit_of_polled_demo_detects_each_sabotage(sabotage: str) -> None:
    ended = run_demo("--once", "--json", "--port", "0", "--story", SMALL_STORY, "--poll", "--sabotage", sabotage)

    failures = parse_demo_report(ended)["failures"]
    assert any(FAILURE_BY_SABOTAGE[sabotage] in failure for failure in failures), failures
    assert ended.returncode == 1


def test_demo_rejects_polling_with_several_replicas() -> None:
    ended = run_demo("--replicas", "3", "--poll", "--once")
    assert (ended.returncode, "--poll works with one replica" in ended.stderr) == (2, True)
