"""A runner sends all that an attempt has written, and says whose code it may quote."""

import asyncio

import pytest

from bot.basics.vocabulary import IssueId, RepoName
from bot.config.folder import get_agent_output_path
from bot.features.agents.runs.service.transcript_store import TranscriptLimits, TranscriptStore
from bot.lab.runs.lab import shop
from tests.runner.machine import CODE_SHARING_POLICY, open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
NUMBERS = "".join(f"{number}\n" for number in range(1, 20_001))


def read_transcripts(machine):
    stage = machine.lab.stage
    folder = get_agent_output_path(stage.bot.settings.data_dir) / "transcripts"
    store = TranscriptStore(folder, TranscriptLimits())
    issue = IssueId(stage.world.store.names[RepoName("shop", "api")], 1)
    return [(row, store.get_text_path(row).read_text()) for row in store.list_transcripts(issue)]


async def test_each_attempt_sends_its_own_lines_and_names_its_sibling(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as machine:
        machine.lab.open("api", "Count")
        machine.configure(siblings=("shop/web",))
        agent = "seq 20000; echo $ECOS_TOKEN; touch $ECOS_ATTEMPT.txt"
        await machine.run_once(agent, "test ! -e 1.txt || test -e 2.txt")

        transcripts = read_transcripts(machine)
        assert [text.count(f"{NUMBERS}***\n") for _, text in transcripts] == [1, 1]
        web = machine.lab.stage.world.store.names[RepoName("shop", "web")]
        for transcript, _ in transcripts:
            assert (transcript.sources, transcript.has_ended, transcript.has_gap) == ({web}, True, False)


@pytest.mark.long
async def test_lines_that_are_written_while_the_bot_is_away_arrive_later(machine):
    attempt = await machine.claim_issue("seq 20000; touch work.txt", "echo last words")
    result = await attempt.run()
    has_failed = asyncio.Event()
    machine.parts.bot.on_outage_change = lambda _: has_failed.set()
    machine.offline.set()
    ending = asyncio.create_task(attempt.claim.end(result))
    await has_failed.wait()
    machine.offline.clear()
    await ending

    [(transcript, text)] = read_transcripts(machine)
    assert (text.count(NUMBERS), transcript.has_ended, transcript.has_gap) == (1, True, False)
