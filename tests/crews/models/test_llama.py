"""A real model that is too small for the job: each command ends within its budget, and says what happened."""

import asyncio
import os
import re
import subprocess
from collections.abc import Iterator
from copy import replace
from pathlib import Path
from threading import Thread

import httpx
import pytest

from bot.basics.vocabulary import Instant, RepoName
from bot.cli.checkup.crews import check_crews
from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import OWNER, USER, Lab, run_lab
from bot.lab.sandbox import acts
from bot.record.draft import ModelUsage
from bot.state.feature_tables.model_usage import get_model_usage_today
from tests.end_to_end.process import ROOT

pytestmark = pytest.mark.anyio

LLAMA = Path(os.environ.get("CLIENTS", ROOT / ".clients")) / "llama"
PLAN = """Customers want their invoices without calling us.

- [ ] Export invoices as PDF
- [ ] Let customers sign in

Uses: shop/web#1
"""
COMMANDS = (
    "docs --link-theory",
    "docs --changelog --since 7d",
    "docs --summary",
    "docs --updates",
    "docs --lines",
    "split",
)
FAILED = re.compile(
    "because the (model gave no usable answer|model.{1,6}s (answer was|server cut)"
    "|budget for models is used up|plan does not fit)"
)
NAMED = "the model `openai/smollm2`"
"""A text says either why the model's answer was not used, or that it was."""


@pytest.fixture(scope="module")
def llama(python: Path) -> Iterator[dict[str, str]]:
    """The settings for a server on one thread: more of them are far slower on a busy machine."""
    if not (LLAMA / "smollm2.gguf").exists():
        pytest.skip("needs llama.cpp and SmolLM2: make llama")
    command = [f"{LLAMA}/program/bin/llama-server", "--model", f"{LLAMA}/smollm2.gguf"]
    options = "--host 127.0.0.1 --port 0 --threads 1 --parallel 1 --ctx-size 4096 --metrics"
    with subprocess.Popen([*command, *options.split()], stderr=subprocess.PIPE, text=True) as server:
        assert server.stderr is not None
        try:
            found = (re.search(r"server is listening on (\S+)", line) for line in server.stderr)
            address = next(filter(None, found))[1]
            Thread(target=server.stderr.read, daemon=True).start()
            yield {
                "ECOS_LLM": "openai/smollm2",
                "ECOS_LLM_BASE_URL": f"{address}/v1",
                "ECOS_LLM_CONTEXT": "4096",
                "ECOS_LLM_ANSWER_TOKENS": "48",
                "ECOS_LLM_TIMEOUT": "600",
                "ECOS_LLM_RUN_BUDGET": "calls=6 tokens=20000 seconds=1800",
            }
        finally:
            server.kill()


def fetch_server_token_count(settings: dict[str, str]) -> int:
    """The tokens that the server has read and written, by its own count."""
    address = settings["ECOS_LLM_BASE_URL"].replace("/v1", "/metrics")
    text = httpx.get(address, trust_env=False, timeout=None).text
    counts = re.findall(r"(?m)^llamacpp:(?:prompt_tokens|tokens_predicted)_total (\d+)", text)
    return sum(map(int, counts))


def get_spent_today(lab: Lab) -> ModelUsage:
    return get_model_usage_today(lab.stage.run.bot.state, lab.stage.clock())


async def run_comment_command(lab: Lab, plan: str, command: str) -> str:
    before = len(lab.comments(plan))
    lab.comment(plan, f"/ecos {command}")
    await lab.stage.rest()
    return "\n".join(lab.comments(plan)[before + 1 :])


@pytest.mark.long
async def test_each_drafting_command_stays_within_budget_with_a_real_small_model(
    llama: dict[str, str], tmp_path: Path
) -> None:
    settings = replace(read_crew_settings(read_variables_with_defaults(llama), llama), background=False)
    async with run_lab(tmp_path, variant=Variant(crews=settings)) as lab:
        other, plan = lab.open("web", "Portal"), lab.open("api", "Invoices", PLAN)
        for master in (other, plan):
            lab.comment(master, "/ecos track")
        lab.open("api", "Export the invoices as PDF files", f"Part-Of: {plan}")
        lab.act(acts.CloseIssue(USER, RepoName(OWNER, "api"), 2))
        await lab.stage.rest()
        for command in COMMANDS:
            before, counted = (get_spent_today(lab), await asyncio.to_thread(fetch_server_token_count, llama))
            said = await run_comment_command(lab, plan, command)
            used = get_spent_today(lab).subtract(before)

            assert used.calls, said
            assert used == used.cap_at(settings.run), command
            assert 0 < await asyncio.to_thread(fetch_server_token_count, llama) - counted <= used.tokens, command
            assert bool(FAILED.search(said)) != (NAMED in said), said


@pytest.mark.long
def test_doctor_reports_the_outcome_of_its_test_question_to_a_real_model(llama: dict[str, str]) -> None:
    (found,) = (finding for finding in check_crews(llama, None, Instant(0)) if finding.about == "crews, model")

    assert re.search("answered a small question|answer was.*(no valid|cut off)", found.words)
