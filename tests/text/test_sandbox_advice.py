"""In a practice, no advice names a command that would reach the real installation."""

import re
import socket
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import Language
from bot.cli.up.model import find_model_fault
from bot.config.variables import DEMO_CONFIG_VARIABLE
from bot.crews.settings import ModelSettings
from bot.dashboard.starting.plan_files import SPLIT_REFUSAL_TEXTS, adapt_refusal_to_sandbox
from bot.features.agents.plan_files.refusal import FileRefusalReason
from bot.features.agents.runs.head_tests.check import TEXTS as CHECK_TEXTS
from bot.features.oversight.preflight.in_draft.texts import TEXTS as PREFLIGHT_TEXTS
from bot.features.plans.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.findings.wording import TEXTS as FINDING_TEXTS

REACHES_REAL_ECOS = re.compile(r"`ecos (up\b|run`|doctor)")
ADVICE = [
    (CHECK_TEXTS, "next_step", {"outcome": "no-runner", "name": "api#1", "has_agent": True}),
    (FINDING_TEXTS, "test_outlook", {"why": "no-runner", "pull": "api#1"}),
    (FINDING_TEXTS, "test_outlook", {"why": "with-test-install", "pull": "api#1"}),
    (FINDING_TEXTS, "test_outlook", {"why": "unasked", "pull": "api#1"}),
    (DRAFT_TEXTS, "why_failed", {"fault": "no-runner"}),
    (DRAFT_TEXTS, "choice_refused", {"problem": "no-runner", "position": 0}),
    (PREFLIGHT_TEXTS, "preflight", {"repositories": ["api"], "warnings": ["No tests."], "more": 0, "results": []}),
]


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(("texts", "macro", "values"), ADVICE)
def test_text_names_the_real_installation_only_outside_a_practice(texts, macro, values, language):
    say = getattr(texts[language], macro)

    assert REACHES_REAL_ECOS.search(say(**values, is_sandbox=False))
    assert not REACHES_REAL_ECOS.search(say(**values, is_sandbox=True))


@pytest.mark.parametrize("is_sandbox", [False, True])
def test_refusal_of_the_dashboard_names_the_real_installation_only_outside_a_practice(is_sandbox):
    viewer = SimpleNamespace(audience=SimpleNamespace(state=SimpleNamespace(is_sandbox=is_sandbox)))
    texts = (adapt_refusal_to_sandbox(text, reason, viewer) for reason, text in SPLIT_REFUSAL_TEXTS.items())

    assert any(map(REACHES_REAL_ECOS.search, texts)) != is_sandbox
    assert bool(adapt_refusal_to_sandbox("", FileRefusalReason.NOT_SEARCHED, viewer)) == is_sandbox


@pytest.mark.anyio
async def test_silent_model_in_a_practice_is_corrected_by_its_variable():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        model = ModelSettings("openai/small", base_url=f"http://127.0.0.1:{closed.getsockname()[1]}/v1")
        fault = await find_model_fault(model, {DEMO_CONFIG_VARIABLE: "config"})

    assert fault.endswith("correct the address with ECOS_LLM_BASE_URL before you start the sandbox.")
