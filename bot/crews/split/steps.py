"""Takes the steps of a split: those of the planner, of ecos's check, and of the critic.

The planner has its tools for its first draft only. Later tasks get what it looked up as data, so each takes one
call, and can be held to a JSON schema, which would forbid calling tools.
"""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from copy import replace
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from bot.crews.agent_tasks import FORCED_FINAL_ANSWER, AgentTask, AnswerForm, TaskRunner, Toolbox, build_answer_schema
from bot.crews.brief import Brief
from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.llm.errors import CrewAIError, PromptTooLong
from bot.crews.model_client import ModelClient
from bot.crews.port import Step
from bot.crews.prompt_data import DATA_BLOCK_END, DATA_BLOCK_START
from bot.crews.serialization import MalformedJson, parse_dataclass
from bot.crews.split.due_steps import (
    Review,
    SplitRole,
    build_step_name,
    dump_prompt_json,
    find_last_draft,
    find_next_role,
)
from bot.crews.split.excerpts import generate_shorter_briefs
from bot.crews.split.planner_task import (
    PROMPTS,
    describe_plan,
    describe_plan_feedback,
    get_answer_fields,
    is_short_request,
    list_answer_fields,
    number_lines,
    parse_planner_answer,
    render_answer_form,
    render_instructions,
    render_plan_feedback_instructions,
    wrap_in_data_block,
)
from bot.crews.split_draft import (
    CODE_LOOKUPS,
    MAX_PROPOSED_ISSUES,
    FileQuestion,
    LookupKind,
    LookupQuestion,
    Revision,
    SplitDraft,
)
from bot.crews.worker import messages
from bot.text.mentions import count_possible_mentions

MAX_TOOL_STEPS = 24
"""How often the planner may call tools. It may call several at once."""
MAX_ANSWER_RETRIES = 1
"""How often an agent without tools may correct an answer that cannot be read."""
TOOL_RESERVE_TOKENS = 2_000
"""The tokens of the context that the answers of tools must leave free for the definitions and calls of tools."""
TOKENS_PER_ISSUE = 330
"""The estimated size of one proposed issue. The planner is asked for no more issues than fit into one answer."""

_RESEARCH = f"{PROMPTS['research']} {PROMPTS['tool_use'].format(rounds=MAX_TOOL_STEPS)}"
_TOOL_ARGUMENTS = {
    LookupKind.REPOSITORIES: {},
    LookupKind.README: {"repository": "Its name."},
    LookupKind.SEARCH: {"words": "A few words."},
    LookupKind.ITEM: {"item": "Such as repository#12."},
    LookupKind.FILES: {"repository": "Its name.", "path": "A folder; empty for the whole repository."},
    LookupKind.CODE: {
        "repository": "Its name.",
        "words": "A name or a few words, or several such with | between them.",
        "path": "A folder or a file; empty for the whole repository.",
    },
    LookupKind.FILE: {
        "repository": "Its name.",
        "path": "From the root, such as src/cards.py; or src/cards.py:200 to begin at that line.",
    },
}
_NO_ROOM_ANSWER = '{"error":"There is no room for more. Give your answer now."}'


async def run_split_steps(
    brief: Brief,
    done: Sequence[Step],
    runner: TaskRunner,
    on_step: Callable[[Step], None],
    ask_bot: Callable[[LookupQuestion], Awaitable[str]],
) -> None:
    """Take all steps of a split that are due after ``done``, and call ``on_step`` with each.

    Raises :class:`CrewAIError`.
    """
    split = _SplitRun(brief, [*done], runner, on_step, ask_bot)
    await split.read_plan()
    while role := find_next_role(split.done):
        match role:
            case SplitRole.PLANNER:
                await split.run_planner()
            case SplitRole.CHECK:
                await split.run_check()
            case SplitRole.CRITIC:
                await split.run_critic()


@dataclass(slots=True)
class _SplitRun:
    """Holds the state of one split, and carries out the steps of the planner, the check and the critic."""

    brief: Brief
    done: list[Step]
    runner: TaskRunner
    stepped: Callable[[Step], None]
    ask: Callable[[LookupQuestion], Awaitable[str]]
    looked_up: dict[LookupQuestion, str] = field(default_factory=dict)
    """The answers of tools, by question. A run that resumes an earlier one has none."""
    exchanges: list[str] = field(default_factory=list)
    """The tool calls and their answers in the planner's conversation, including repeated and refused ones."""
    comments: str = ""
    """The comments on the plan, as JSON."""
    named_items: str = "[]"
    """The items that the plan names, with their diffs, as JSON."""
    shown: Brief = field(init=False)
    """As much of ``brief`` as fits the model's context."""

    @property
    def client(self) -> ModelClient:
        return self.runner.client

    async def read_plan(self) -> None:
        """Look up what each task is told about the plan, and choose how much of it is shown."""
        if self.brief.reads_code:
            room = self.client.context // 3  # in code points: about a tenth of the context
            self.comments = await self.ask(LookupQuestion(LookupKind.COMMENTS, str(room)))
            feedback = self.brief.wish.words if self.brief.wish else ""
            if count_possible_mentions(f"{self.brief.title} {self.brief.text} {feedback}"):
                self.named_items = await self.ask(LookupQuestion(LookupKind.NAMED_ITEMS, str(room)))
        # This renders many prompts, which would hold up webhooks.
        await asyncio.to_thread(self._fit_brief_to_context)

    async def run_planner(self) -> None:
        """Have the planner make its first draft, or revise the last one after a review, and record the step."""
        if self.done:
            review = parse_dataclass(Review, self.done[-1].answer)
            task_data = {"draft": get_answer_fields(self._find_last_draft()), "review": review}
            split_draft = await self._propose_without_tools(PROMPTS["revision"], task_data)
        else:
            split_draft = await self._propose_with_tools()
        lines_read = None if self.shown == self.brief else len(self.shown.theory)
        self._record_step(SplitRole.PLANNER, replace(split_draft, lines_read=lines_read))

    async def run_check(self) -> None:
        """Have the bot check the last draft, and record its problems as a step.

        If the bot cannot check the draft now, it does so after the run.
        """
        answer = await self.ask(LookupQuestion(LookupKind.CHECK, dump_prompt_json(find_last_draft(self.done))))
        try:
            review = parse_dataclass(Review, answer)
        except MalformedJson:
            review = Review(())
        self._record_step(SplitRole.CHECK, review)

    async def run_critic(self) -> None:
        """Have the critic review the last draft, and record the step."""
        task_data = {"draft": get_answer_fields(self._find_last_draft())}
        review = await self._ask_for_valid_answer(SplitRole.CRITIC, partial(parse_model_answer, Review), "", task_data)
        self._record_step(SplitRole.CRITIC, review)

    async def _answer_tool_call(self, tool_call: messages.ToolCall) -> str:
        """Return the answer to a tool call as a data block, or an error if the conversation has no room for it."""
        question = _build_lookup_question(tool_call)
        answer = self.looked_up.get(question) or await self.ask(question)
        call = dump_prompt_json(question) + DATA_BLOCK_START + DATA_BLOCK_END
        if self._has_room(call, answer):
            self.looked_up[question] = answer
        else:
            answer = _NO_ROOM_ANSWER
        self.exchanges += (call, answer)
        return wrap_in_data_block(answer)

    def _has_room(self, *additions: str) -> bool:
        """Return whether the planner's conversation may go on with ``additions`` in it.

        It must fit the context. The budget must cover the next step and the answer, and then a review and a
        revision without lookups.
        """
        prompt = self._render_task_description(SplitRole.PLANNER, _RESEARCH, {}, [*self.exchanges, *additions])
        bare_prompt = self._render_task_description(SplitRole.PLANNER, "", {}, ())
        prompts = (prompt, prompt, bare_prompt, bare_prompt)
        return self.client.fits_in_context(prompt, TOOL_RESERVE_TOKENS) and self.client.can_afford(
            prompts, TOOL_RESERVE_TOKENS
        )

    def _must_stop_tool_calls(self) -> bool:
        return not self.client.takes_earlier_tool_calls or (bool(self.exchanges) and not self._has_room())

    def _render_task_with_lookups(self, role: SplitRole, instruction: str, task_data: dict[str, Any]) -> str:
        """Return the description of a task that includes the results of the planner's lookups.

        The longest results are dropped until the description fits the context and leaves budget for another
        call.
        """
        results = [self.looked_up[question] for question in sorted(self.looked_up, key=str)]
        while True:
            description = self._render_task_description(role, instruction, task_data, results)
            is_affordable = self.client.can_afford((description, description))
            if not results or (is_affordable and self.client.fits_in_context(description, TOOL_RESERVE_TOKENS // 3)):
                return description
            results.remove(max(results, key=len))

    def _fit_brief_to_context(self) -> None:
        """Set ``shown`` to the longest excerpt of the brief that fits the context, or to the shortest if none fits."""
        max_lines = max(1, min(self._compute_max_issues(), self.client.context // 4 // TOKENS_PER_ISSUE))
        for excerpt in generate_shorter_briefs(self.brief, max_lines):
            self.shown = excerpt
            if self.client.fits_in_context(
                self._render_task_description(SplitRole.PLANNER, "", {}, ()), TOOL_RESERVE_TOKENS
            ):
                break

    def _compute_max_issues(self) -> int:
        return min(MAX_PROPOSED_ISSUES, max(1, self.client.model.answer_tokens // TOKENS_PER_ISSUE))

    def _find_last_draft(self) -> SplitDraft | None:
        """Return the planner's last draft, or else the one that feedback revises."""
        feedback = self.brief.wish
        return find_last_draft(self.done) or (feedback.earlier if feedback else None)

    def _choose_answer_type(self, role: SplitRole) -> type:
        """Return the type of answer that ``role`` is asked for now."""
        if role is SplitRole.CRITIC:
            return Review
        return Revision if self._find_last_draft() else SplitDraft

    def _parse_planner_answer(self, text: str) -> SplitDraft:
        return parse_planner_answer(text, self._find_last_draft())

    async def _propose_without_tools(self, instruction: str, task_data: dict[str, Any]) -> SplitDraft:
        return await self._ask_for_valid_answer(SplitRole.PLANNER, self._parse_planner_answer, instruction, task_data)

    async def _propose_with_tools(self) -> SplitDraft:
        """Have the planner research with its tools, and return its first draft.

        If the prompt proves too long, the research starts again with a shorter excerpt of the plan.
        """
        offered = (name for name in _TOOL_ARGUMENTS if self.brief.reads_code or name not in CODE_LOOKUPS)
        toolbox = Toolbox(
            tools=[_describe_lookup_tool(lookup) for lookup in offered],
            answer_call=self._answer_tool_call,
            max_steps=MAX_TOOL_STEPS,
            must_stop=self._must_stop_tool_calls,
        )
        description = self._render_task_description(SplitRole.PLANNER, _RESEARCH, {}, ())
        tried_excerpt = self.shown
        try:
            text = await self.runner.ask_with_tools(self._build_task(SplitRole.PLANNER, description), toolbox)
        except CrewAIError:
            await asyncio.to_thread(self._fit_brief_to_context)  # the server may have said that its context is smaller
            if self.shown == tried_excerpt or not isinstance(self.client.failure, PromptTooLong):
                raise
            self.looked_up.clear()
            self.exchanges.clear()
            return await self._propose_with_tools()
        if self._must_stop_tool_calls() and text in FORCED_FINAL_ANSWER:
            return await self._propose_without_tools("", {})
        try:
            return self._parse_planner_answer(text)
        except MalformedJson as error:
            task_data = {"answer": text, "error": str(error)}
        return await self._propose_without_tools(PROMPTS["repair"], task_data)

    async def _ask_for_valid_answer[AnswerT](
        self, role: SplitRole, parse_answer: Callable[[str], AnswerT], instruction: str, task_data: dict[str, Any]
    ) -> AnswerT:
        """Run the agent of ``role`` without tools, with a JSON schema and a guardrail, and return its parsed answer."""
        description = await asyncio.to_thread(self._render_task_with_lookups, role, instruction, task_data)
        kind = self._choose_answer_type(role)
        fields = list_answer_fields(kind, for_plan_feedback=bool(self.brief.issues_at_work))
        form = AnswerForm(build_answer_schema(kind.__name__, fields), parse_answer, MAX_ANSWER_RETRIES)
        return await self.runner.ask_for_answer(self._build_task(role, description), form)

    def _build_task(self, role: SplitRole, description: str) -> AgentTask:
        expected_output = render_answer_form(self._choose_answer_type(role), self.brief)
        return AgentTask(PROMPTS["agents"][role], description, expected_output)

    def _render_task_description(
        self, role: SplitRole, instruction: str, task_data: dict[str, Any], lookup_results: Sequence[str]
    ) -> str:
        brief = self.shown
        is_quoted_in_task = role is SplitRole.PLANNER and is_short_request(self.brief)
        data = describe_plan(brief, "see the request above" if is_quoted_in_task else number_lines(brief.text))
        max_issues = self._compute_max_issues() if brief == self.brief else len(brief.theory)
        task = render_instructions(role, self.brief, max_issues)
        blocks = [task, wrap_in_data_block(dump_prompt_json(data))]
        if self.comments:
            blocks += ["The maintainers' comments:", wrap_in_data_block(self.comments)]
        if self.named_items != "[]":
            blocks += [PROMPTS["named_items"], wrap_in_data_block(self.named_items)]
        blocks += self._describe_plan_feedback(role)
        if lookup_results:
            blocks += ["What the planner looked up:", wrap_in_data_block("\n".join(lookup_results))]
        blocks += [instruction, wrap_in_data_block(dump_prompt_json(task_data)) if task_data else ""]
        return "\n\n".join(filter(None, blocks))

    def _describe_plan_feedback(self, role: SplitRole) -> list[str]:
        """Return the paragraphs of a prompt about what a person wrote after ``/ecos split``.

        In the planner's first task they also contain the draft to revise.
        """
        feedback = self.brief.wish
        if feedback is None:
            return []
        data = describe_plan_feedback(feedback)
        if feedback.earlier and not self.done:
            data["draft"] = get_answer_fields(self._find_last_draft())
        return [render_plan_feedback_instructions(role, feedback), wrap_in_data_block(dump_prompt_json(data))]

    def _record_step(self, role: SplitRole, answer: object) -> None:
        self.done.append(Step(build_step_name(role, self.done), dump_prompt_json(answer), self.client.take_step_cost()))
        self.stepped(self.done[-1])


def _describe_lookup_tool(lookup: LookupKind) -> messages.Tool:
    return messages.Tool(
        name=lookup.value,
        description=PROMPTS["tools"][lookup],
        arguments=_TOOL_ARGUMENTS[lookup],
        optional_arguments=["path"],
    )


def _build_lookup_question(tool_call: messages.ToolCall) -> LookupQuestion:
    texts = tool_call["arguments"]
    lookup = LookupKind(tool_call["name"])
    if lookup in CODE_LOOKUPS:
        file_question = FileQuestion(texts["repository"], texts.get("path", ""), texts.get("words", ""))
        return LookupQuestion(lookup, dump_prompt_json(file_question))
    return LookupQuestion(lookup, next(iter(texts.values()), ""))
