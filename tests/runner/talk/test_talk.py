"""Whenever people talk and whatever agents do, no word and no file is lost, and no remark costs a second start."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Permission
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import shop
from bot.lab.sandbox.stories.ecosystem import SeedUser
from bot.record.clients import FEEDBACK_REASONS
from bot.state.feature_tables.attempts import AGENT_RUNS
from tests.choice import mark_long_except
from tests.runner.machine import open_machine
from tests.runner.sweep.network import shorten_pauses
from tests.runner.talk.day import OUTSIDER, PLAN, Day

pytestmark = pytest.mark.anyio

MISHAPS = {
    "stash half",
    "stash all",
    "break tests",
    "loop",
    "do nothing",
    "leave a failure",
    "be overtaken",
}


def build_story():
    story = shop("api", policy={"merge": True, "master_issues": [PLAN]})
    (api,) = story.ecosystem.repositories
    ecosystem = replace(
        story.ecosystem,
        users=(*story.ecosystem.users, SeedUser(OUTSIDER, False, None)),
        repositories=(replace(api, roles={**api.roles, OUTSIDER: Permission.READ}),),
    )
    return replace(story, ecosystem=ecosystem)


def check_words_of_people(day, review, merge_list):
    for saying in day.sayings:
        readers = [start for start in day.starts if saying.word in start.prompt]
        if saying.deed == "intrude":
            assert not readers, f"An agent has read {saying}."
        elif not any(start.word for start in readers):
            assert saying.word in review, f"The review lacks {saying}."
            assert saying.word in merge_list, f"The merge's list lacks {saying}."


def check_words_of_agents(day, review):
    store = day.hosting.store
    on_github = " ".join(row.body or "" for row in (*store.comments.values(), *store.issues.values()))
    prompts = " ".join(start.prompt for start in day.starts)
    for start in day.starts:
        is_shown = start.word in on_github and start.word in review
        assert is_shown or start.word in prompts, f"Neither a person nor the next agent got {start.word}."


def check_files(day, review):
    published = {path for pull in day.hosting.list_open_pulls() for path in day.hosting.read_files(pull)}
    for start in day.starts:
        for path in re.findall(r"> (\S+\.py)", start.script):
            assert path in published or path in review, f"{path} is neither published nor listed."


def check_starts(day):
    """Each repair is for a new remark, unless the last one has met with a mishap or was overtaken by another."""
    attempts = {row.token: row for run in AGENT_RUNS.of(day.state).values() for row in run.attempts}
    deeds_by_remark = {}
    for start in day.starts:
        if attempt := attempts.get(start.claim):
            assert (attempt.ending == "looped") == (start.deed == "loop")
            remarks = [trigger for trigger in attempt.triggers if trigger.reason in FEEDBACK_REASONS]
            assert remarks or not attempt.repairs, f"Nobody has asked for the repair that ended with {start.word}."
            # Words are no reply while the workspace has the diff of an earlier attempt.
            has_diff = "## The last attempt" in start.prompt or "## Work that is here already" in start.prompt
            asks_about_diff = attempt.ending == "asked" and has_diff
            is_unfinished = start.deed == "reply" and (start.finds_failing_tests or asks_about_diff)
            deed = "leave a failure" if is_unfinished else start.deed
            if attempt.ending == "stopped":
                deed = "be overtaken"
            for remark in set(remarks):
                deeds_by_remark.setdefault(remark, []).append(deed)
    for deeds in deeds_by_remark.values():
        assert MISHAPS.issuperset(deeds[:-1]), f"One remark has cost these starts: {deeds}"
    assert len(deeds_by_remark) <= day.request_count, "The words of an agent or an outsider have become a remark."


@pytest.mark.slow
@pytest.mark.parametrize("seed", mark_long_except(range(40), 2), ids="seed-{}".format)
async def test_each_word_and_file_arrives_or_is_shown_and_no_remark_costs_a_second_start(tmp_path, monkeypatch, seed):
    shorten_pauses(monkeypatch)
    variant = Variant(dashboard=True, poll=PollAs.TOKEN if seed % 4 > 1 else None)
    async with open_machine(tmp_path, build_story(), variant) as machine:
        day = Day(seed, machine)
        await day.play()
        review = await day.read_review()

        check_starts(day)
        check_words_of_agents(day, review)
        check_words_of_people(day, review, await day.read_merge_list())
        check_files(day, review)
