"""A profile's agent writes the drafts of ``ecos docs``."""

import asyncio
import json
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from bot.cli.plans.drafting import send_to_running_bot
from bot.crews.settings import CrewSettings, ModelSettings
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, TOKEN
from bot.orchestrator.jobs import board
from bot.record.readings import InputFile
from bot.runner.reading.attachments import Attachments, save_attachments
from bot.runner_api.consent import WorksFor
from bot.runner_api.jobs import OfferedProfile, TakeJob
from bot.runner_api.operations import TAKE_JOB
from tests.runner.planning_harness import PLAN, open_planner

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

PLAN_TEXT = "- [ ] Store the gift cards\n"
BY_AGENT = "matched by the agent `scripted`"
BY_WORDS = "matched by comparing words, because"
MATCHING = json.dumps(
    {"pairs": [{"theory": "T1", "work": ["W1"], "how": "It adds a table, unlike #77. It has an index."}]}
)
REVIEW = json.dumps({"pairs": [{"theory": "T1", "right": ["W1"], "wrong": [], "why": ""}]})
AGREED = Variant(planning_profile=PROFILE, may_planner_write_drafts=True)


@asynccontextmanager
async def open_drafter(folder, variant=Variant()):
    async with open_planner(folder, PLAN_TEXT, variant) as drafter:
        drafter.lab.open("api", "Persist vouchers", f"Part-Of: {PLAN}")
        drafter.script()
        yield drafter


@pytest.fixture
async def drafter(tmp_path):
    async with open_drafter(tmp_path) as opened:
        yield opened


@pytest.fixture
def short_wait(monkeypatch):
    monkeypatch.setattr(board, "MAX_SILENT_CHECKS", 0)


async def ask(drafter, *words, plan=PLAN):
    """Ask for a draft in the terminal, and wait until its job is posted or it is written."""
    await drafter.lab.stage.rest()
    await asyncio.to_thread(send_to_running_bot, drafter.lab.environment(), ("docs", *words, "--issue", plan))
    await drafter.lab.until(lambda: drafter.board.posted or not drafter.is_drafting)


async def write_draft(drafter, *words):
    await ask(drafter, *words or ("--link-theory", "--agent", PROFILE))
    while drafter.is_drafting:
        await drafter.machine.do_jobs("drafting", only=[posted.job.subject for posted in drafter.board.posted])
        await drafter.lab.until(lambda: drafter.board.posted or not drafter.is_drafting)
    return await drafter.read_reply()


@pytest.mark.guard
async def test_agent_gets_only_the_prompts_and_its_sentences_are_checked(drafter):
    drafter.lab.open("web", "Marmalade", f"Send the marmalade.\n\nPart-Of: {PLAN}", by="stranger")
    drafter.lab.comment(PLAN, "/ecos link shop/api#1 from shop/web#1 as part-of")
    folder = drafter.machine.parts.folder
    save_attachments(folder, PLAN, Attachments((InputFile("diary.md", "Dear diary"),)))
    drafter.script(MATCHING, REVIEW)

    draft = await write_draft(drafter)

    matching, review = drafter.prompts
    assert BY_AGENT in draft
    assert "It has an index." in draft
    assert "#77" not in draft
    assert "Persist vouchers" in matching
    assert '"ref":"web#1","title":""' in matching
    assert "armalade" not in matching + review
    assert "Judge every pair" in review
    workspace = drafter.records / "folder0"
    assert [path for path in workspace.rglob("*") if path.is_file() and ".git" not in path.parts] == []
    assert TOKEN not in (drafter.records / "env").read_text("utf-8")


@pytest.mark.guard
async def test_plan_of_an_outsider_reaches_no_agent(drafter):
    plan = drafter.lab.open("web", "Gift cards", PLAN_TEXT, by="stranger")
    drafter.lab.open("web", "Persist vouchers", f"Part-Of: {plan}")

    await ask(drafter, "--link-theory", "--agent", PROFILE, plan=plan)

    assert drafter.board.posted == []
    await drafter.lab.stage.rest()
    assert any("/ecos approve-text" in comment for comment in drafter.lab.comments(plan))


@pytest.mark.parametrize("first_answer", ["Done!", MATCHING.replace("W1", "W9")], ids=["prose", "unknown-work"])
async def test_invalid_answer_is_corrected_once(drafter, first_answer):
    drafter.script(first_answer, MATCHING, REVIEW)

    assert BY_AGENT in await write_draft(drafter)
    assert ["Your last answer follows" in prompt for prompt in drafter.prompts] == [False, True, False]


@pytest.mark.parametrize(
    ("answers", "cause"),
    [
        (("no", "no"), "the agent's answer was no JSON"),
        ((), "wrote no answer file"),
        ((MATCHING,), "ecos run check scripted"),
    ],
    ids=["invalid", "silent", "unreviewed"],
)
async def test_draft_of_a_failed_agent_says_why_and_claims_no_model(drafter, answers, cause):
    drafter.script(*answers)

    draft = await write_draft(drafter)

    assert BY_WORDS in draft
    assert cause in draft
    assert BY_AGENT not in draft
    assert "🤖" not in draft


async def test_summary_names_the_agent_whose_words_it_has(drafter):
    drafter.script(json.dumps({"pairs": [], "summary": "Vouchers come next."}))

    draft = await write_draft(drafter, "--summary", "--agent", PROFILE)

    assert "Vouchers come next." in draft
    assert "marks the words of the agent `scripted`" in draft


@pytest.mark.guard
async def test_draft_counts_against_the_limits_of_the_profile(drafter):
    drafter.machine.configure(limits={"daily_attempts": 1})
    drafter.script(MATCHING, REVIEW)

    assert BY_AGENT in await write_draft(drafter)
    assert "has reached a limit" in await write_draft(drafter)
    assert len(drafter.prompts) == 2


@pytest.mark.guard
async def test_planner_writes_no_draft_without_consent(tmp_path):
    async with open_drafter(tmp_path, Variant(planning_profile=PROFILE)) as drafter:
        drafter.script(MATCHING, REVIEW)

        assert "without a model" in await write_draft(drafter, "--link-theory")
        assert drafter.prompts == []


@pytest.mark.parametrize("model", ["extractive", "openai/gpt-5"], ids=["no-model", "no-crewai"])
async def test_planner_writes_a_draft_with_consent_if_no_crew_can(tmp_path, model):
    crews = CrewSettings(Path("no-such-python"), ModelSettings(model))
    variant = Variant(planning_profile=PROFILE, may_planner_write_drafts=True, crews=crews)
    async with open_drafter(tmp_path, variant) as drafter:
        drafter.script(MATCHING, REVIEW)

        assert BY_AGENT in await write_draft(drafter, "--link-theory")


@pytest.mark.guard
async def test_comment_cannot_name_an_agent(drafter):
    drafter.lab.comment(PLAN, f"/ecos docs --link-theory --agent {PROFILE}")
    await drafter.lab.stage.rest()

    assert "Here, write `/ecos docs --link-theory` without it." in await drafter.read_reply()


async def test_draft_without_a_runner_says_how_to_start_one(drafter, short_wait):
    await ask(drafter, "--link-theory", "--agent", PROFILE)
    drafter.board.check()

    assert "run `ecos up`, or `ecos docs` with `--agent`" in await drafter.read_reply()


@pytest.mark.guard
async def test_runner_takes_no_draft_of_a_person_for_whom_it_does_not_work(tmp_path):
    async with open_drafter(tmp_path, AGREED) as drafter:
        drafter.lab.comment(PLAN, "/ecos docs --link-theory")
        await drafter.lab.until(lambda: drafter.board.posted)
        profile = OfferedProfile(name=PROFILE, works_for=WorksFor(), kinds=("drafting",))

        for _ in range(board.MAX_SILENT_CHECKS + 1):
            answer = await drafter.machine.parts.bot.call(TAKE_JOB, TakeJob(runner="laptop", profiles=(profile,)))
            assert answer.job is None
            drafter.board.check()

        assert "does not work for everybody behind this request" in await drafter.read_reply()
        assert not any("/ecos run" in comment for comment in drafter.lab.comments(PLAN))


def open_french_plan(drafter):
    drafter.lab.open("api", "Les bons cadeaux", "- [ ] Garder le solde des bons cadeaux dans une table\n")
    drafter.lab.open("api", "Keep the balance of the vouchers")
    for _ in range(10):
        drafter.lab.open("api", "Tidy the shelf of the shop")


async def test_agent_writes_search_words_for_a_plan_in_another_language(tmp_path):
    async with open_planner(tmp_path, "") as drafter:
        open_french_plan(drafter)
        drafter.script(json.dumps({"phrases": ["Keep the balance of vouchers"]}), MATCHING, REVIEW)

        draft = await write_draft(drafter)

        searching, matching, _ = drafter.prompts
        assert '"language":"English"' in searching
        assert '"id":"W1","ref":"api#2"' in matching
        assert "l'agent `scripted`" in draft


async def test_agent_that_fails_at_its_search_words_is_not_started_again(tmp_path):
    async with open_planner(tmp_path, "") as drafter:
        open_french_plan(drafter)
        drafter.script(then="exit 3")

        draft = await write_draft(drafter)

        assert "the agent failed" in draft
        assert not any("You are the Matcher" in prompt for prompt in drafter.prompts)


async def test_command_runs_the_agent_itself_beside_a_bot_without_a_runner(drafter, tmp_path):
    drafter.script(MATCHING, REVIEW)
    home = tmp_path / "home"
    (home / ".config/ecos").mkdir(parents=True)
    profiles = {PROFILE: {"command": drafter.machine.parts.profile.command}}
    (home / ".config/ecos/profiles.yml").write_text(json.dumps(profiles), "utf-8")
    variables = {"HOME": str(home), "XDG_CONFIG_HOME": str(home / ".config"), "XDG_STATE_HOME": str(home / "state")}
    await drafter.lab.stage.rest()

    words = ("docs", "--link-theory", "--issue", PLAN, "--agent", PROFILE)
    async with drafter.lab.command(*words, variables=variables) as run:
        code, output = await run

    assert (code, BY_AGENT in output) == (0, True), output
    assert drafter.account.today.attempts == 1
