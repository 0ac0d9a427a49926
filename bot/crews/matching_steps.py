"""Takes the steps of a matching crew, whose agents and tasks are defined in ``prompts/``."""

import asyncio
from collections.abc import Callable, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import get_type_hints

import yaml

from bot.crews.agent_tasks import AgentTask, AnswerForm, TaskRunner, build_answer_schema
from bot.crews.answers import Matching, Part, Review, normalize_answer, render_answer_block
from bot.crews.brief import Brief
from bot.crews.chunking import divide_brief, merge_answers, narrow_answer, select_candidates
from bot.crews.due_steps import DueMatchingStep, list_due_stages
from bot.crews.llm.errors import CrewAIError, PromptTooLong
from bot.crews.port import Step
from bot.crews.prompt_data import render_data_block
from bot.crews.run_budget import BudgetExhausted
from bot.crews.search_words import SEARCH_WORDS_STEP, SearchWords, normalize_search_words
from bot.crews.worker import messages

_PROMPTS_FOLDER = Path(__file__).parent / "prompts"
_AGENTS: dict[str, messages.Agent] = yaml.safe_load((_PROMPTS_FOLDER / "agents.yaml").read_text("utf-8"))
_TASKS: dict[str, dict[str, str]] = yaml.safe_load((_PROMPTS_FOLDER / "tasks.yaml").read_text("utf-8"))

MAX_ANSWER_RETRIES = 2
"""How often an agent may correct an invalid answer."""
PROMPT_OVERHEAD_TOKENS = 400
"""The tokens that a prompt needs besides its task's description: the agent, the example, and CrewAI's own sentences."""


async def run_matching_steps(
    brief: Brief, done: Sequence[Step], runner: TaskRunner, on_step: Callable[[Step], None]
) -> None:
    """Take the steps that are due after ``done``, and call ``on_step`` with each.

    Raises :class:`CrewAIError` or :class:`BudgetExhausted`.
    """
    if brief.search_language:
        if not done:
            answer = await _ask_for_search_words(brief, runner)
            on_step(Step(SEARCH_WORDS_STEP, answer, runner.client.take_step_cost()))
        return
    steps = list(done)
    while stages := list_due_stages(steps, brief):
        answer = await _AgentStep(stages[0], steps[-1] if steps else None, runner).get_answer(brief)
        steps.append(Step(stages[0].name, answer, runner.client.take_step_cost()))
        on_step(steps[-1])


async def _ask_for_search_words(brief: Brief, runner: TaskRunner) -> str:
    """Return the validated search words for ``brief``. Of a plan that is too long, every other passage is left out."""
    task = _TASKS[SEARCH_WORDS_STEP]
    form = AnswerForm(
        schema=build_answer_schema(SearchWords.__name__, get_type_hints(SearchWords)),
        parse=normalize_search_words,
        max_corrections=1,  # The draft can do without search words, and the matcher needs the budget.
    )
    while True:
        description = f"{task['description']}\n\n{render_data_block(brief)}"
        can_shorten = len(brief.theory) > 1
        if not can_shorten or runner.client.fits_in_context(description, PROMPT_OVERHEAD_TOKENS):
            try:
                agent_task = AgentTask(_AGENTS[SEARCH_WORDS_STEP], description, task["expected_output"])
                return await runner.ask_for_answer(agent_task, form)
            except CrewAIError:
                if not (can_shorten and runner.client.may_ask_with_less()):
                    raise
        brief = replace(brief, theory=brief.theory[::2])


@dataclass(frozen=True, slots=True)
class _AgentStep:
    """Carries out one step of the matcher or the reviewer."""

    stage: DueMatchingStep
    before: Step | None
    """The other agent's preceding step, or None if this is the first step."""
    runner: TaskRunner

    async def get_answer(self, brief: Brief) -> str:
        """Ask the agent about ``brief``, in chunks that fit the model's context, and return the merged answer.

        If the server finds a chunk too long after all, it gets fewer candidates, or that chunk is divided again.
        """
        brief = await self._select_candidates(brief)
        answers = list[tuple[Brief, str]]()
        pending_chunks = await self._divide_into_chunks(brief)
        if len(pending_chunks) > self.runner.client.budget.remaining.calls and self._fits_context(brief):
            # Only the estimate of the answer's length has divided it. An answer that is too long after all says so.
            pending_chunks = [brief]
        while pending_chunks:
            self._require_calls(len(pending_chunks), brief)
            chunk = pending_chunks.pop(0)
            try:
                answers.append((chunk, await self._run_agent(chunk)))
            except CrewAIError:
                if not self.runner.client.may_ask_with_less():
                    raise
                if not answers and (shorter_brief := await self._select_candidates(brief)) != brief:
                    brief = shorter_brief
                    pending_chunks = await self._divide_into_chunks(brief)
                    continue
                smaller_chunks = await self._divide_into_chunks(chunk, too_long=chunk)
                if smaller_chunks == [chunk]:
                    raise
                for pending_chunk in pending_chunks:
                    smaller_chunks += await self._divide_into_chunks(pending_chunk)
                pending_chunks = smaller_chunks
        return merge_answers(self.stage.part, answers, brief)

    async def _select_candidates(self, brief: Brief) -> Brief:
        previous_answer = self.before.answer if self.before else None
        # Selecting and dividing render many prompts, which would hold up webhooks.
        return await asyncio.to_thread(select_candidates, brief, self.stage.part, previous_answer, self._fits_context)

    def _require_calls(self, chunk_count: int, brief: Brief) -> None:
        """Raise :class:`BudgetExhausted` unless the budget has a call for each of the chunks of ``brief``."""
        client = self.runner.client
        calls_left = client.budget.remaining.calls
        if chunk_count <= max(1, calls_left):
            return
        problem = (
            f"the plan fits the model's context only in {chunk_count} parts, and the budget has {calls_left} calls "
            "left: raise ECOS_LLM_CONTEXT or ECOS_LLM_RUN_BUDGET"
        )
        # The draft must not say that the budget is used up if a small context is the cause.
        if client.recent_cuts:
            client.failure = client.recent_cuts[-1]
        elif calls_left and not self._fits_context(brief):
            client.failure = PromptTooLong(problem)
        else:
            client.failure = None
        raise BudgetExhausted(problem)

    async def _divide_into_chunks(self, brief: Brief, too_long: Brief | None = None) -> list[Brief]:
        """Divide ``brief`` into chunks that fit the model's context. ``too_long`` is a chunk that is known
        not to fit.
        """
        # If the instructions alone are too long, dividing would render every line with every piece of work, in vain.
        can_fit = self._fits_context(replace(brief, theory=(), work=()))

        def fits_context(chunk: Brief) -> bool:
            return not can_fit or (chunk != too_long and self._fits_context(chunk))

        previous_answer = self.before.answer if self.before else None
        answer_tokens = self.runner.client.model.answer_tokens
        return await asyncio.to_thread(
            divide_brief, brief, self.stage.part, previous_answer, fits_context, answer_tokens
        )

    def _fits_context(self, brief: Brief) -> bool:
        return self.runner.client.fits_in_context(self._render_task_description(brief), PROMPT_OVERHEAD_TOKENS)

    def _narrow_previous_answer(self, brief: Brief) -> str | None:
        """Return what the other agent's answer says about the facts of ``brief``, or None in the first step."""
        other_role = Part.MATCHING if self.stage.part is Part.REVIEW else Part.REVIEW
        return narrow_answer(other_role, self.before.answer, brief) if self.before else None

    def _get_task(self, brief: Brief) -> dict[str, str]:
        """Return the agent's task for the purpose of ``brief``, or its general task if there is none."""
        purpose = "suggestions" if brief.judges_suggestions else brief.purpose
        return _TASKS.get(f"{self.stage.part} {purpose}") or _TASKS[self.stage.part]

    def _render_task_description(self, brief: Brief) -> str:
        """Return the description of the agent's task, with the data of ``brief`` and the previous answer.

        It includes the previous answer because CrewAI drops a task's context when an answer is refused.
        """
        task = self._get_task(brief)
        about_unlinked_work = task.get("unlinked", "") if any(work.is_unlinked for work in brief.work) else ""
        blocks = [task["description"].replace("{unlinked}", about_unlinked_work), render_data_block(brief)]
        if self.before:
            blocks.append(render_answer_block(self.before.name, self._narrow_previous_answer(brief) or ""))
        return "\n\n".join(blocks)

    async def _run_agent(self, brief: Brief) -> str:
        """Run the agent on one chunk, and return its validated answer."""
        role = self.stage.part
        answer_type = Matching if role is Part.MATCHING else Review
        previous_answer = self._narrow_previous_answer(brief)
        form = AnswerForm(
            schema=build_answer_schema(answer_type.__name__, get_type_hints(answer_type)),
            parse=lambda output: normalize_answer(role, output, brief, previous_answer),
            max_corrections=MAX_ANSWER_RETRIES,
        )
        task = AgentTask(_AGENTS[role], self._render_task_description(brief), self._get_task(brief)["expected_output"])
        return await self.runner.ask_for_answer(task, form)
