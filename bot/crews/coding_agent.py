"""Lets a coding agent take the place of a crew's process, with the crew's own tasks and the same checks of answers."""

from collections.abc import Awaitable, Callable, Mapping
from copy import replace
from typing import Any, cast

from bot.crews.crew_run import CrewRunFailed, take_due_steps
from bot.crews.due_steps import build_crew_result, has_steps_left, select_resumable_steps
from bot.crews.llm.server_quirks import ServerQuirks
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.settings import DEFAULT_RUN_BUDGET, ModelSettings
from bot.crews.split.due_steps import dump_prompt_json
from bot.crews.split.planner_task import PROMPTS, wrap_in_data_block
from bot.crews.worker import messages
from bot.record.draft import CrewFault
from bot.record.readings import ANSWER_FILE, ReadingResult

AskAgent = Callable[[str], Awaitable[ReadingResult]]
"""Runs a coding agent once with a prompt."""

CORRECTABLE_FAULTS = (CrewFault.NO_ANSWER_FILE, CrewFault.HUGE_ANSWER, CrewFault.INVALID_ANSWER)
_ASSUMED_MODEL = ModelSettings(context=100_000, answer_tokens=8_000)
"""The sizes by which a brief is divided. An agent's model is unknown, and its own instructions need room too."""

_OPENING = (
    "# Your task: answer a question about a plan and its work\n\n"
    f"Do not do the work. Write one file, `{ANSWER_FILE}`, in the current folder. All that you need is below: "
    "read no other file, fetch nothing and install nothing. Nobody can answer you while you work."
)


async def run_coding_agent(request: CrewRequest, ask_agent: AskAgent, stepped: Callable[[Step], None]) -> Finished:
    """Do ``request`` as :meth:`bot.crews.port.Crews.run` does. The profile's limits apply, and no budget for models."""
    done = list(select_resumable_steps(request.done, request.brief))

    def record_step(step: Step) -> None:
        done.append(step)
        stepped(step)

    if has_steps_left(done, request.brief):
        due_request = replace(request, done=tuple(done), allowance=DEFAULT_RUN_BUDGET)
        try:
            await take_due_steps(
                due_request, _ASSUMED_MODEL, ServerQuirks(), _AgentProcess(ask_agent).exchange, record_step
            )
        except CrewRunFailed as error:
            return build_crew_result(done, request.brief, str(error) or None, error.fault)
    return build_crew_result(done, request.brief, None, None)


class _AgentProcess:
    """Plays the run's side of :mod:`bot.crews.worker.messages`. It asks no question, since the agent has its model."""

    _task: messages.Task

    def __init__(self, ask_agent: AskAgent) -> None:
        self._ask_agent = ask_agent
        self._output = ""
        self._has_corrected = False

    async def exchange(self, message: Mapping[str, object]) -> tuple[str, Any]:
        """Raises :class:`CrewRunFailed` if the agent fails, or its answer is still invalid after one correction."""
        if "task" in message:
            self._task = cast("messages.Task", message["task"])
            self._has_corrected = False
            return "output", await self._run_agent("")
        if message["mistake"] is None:
            return "result", self._output
        return "output", await self._correct(CrewFault.INVALID_ANSWER, str(message["mistake"]))

    async def _run_agent(self, correction: str) -> str:
        result = await self._ask_agent(render_task_prompt(self._task, correction))
        self._output = result.answer
        return await self._correct(result.fault, result.detail) if result.fault else result.answer

    async def _correct(self, fault: CrewFault, error: str) -> str:
        if self._has_corrected or fault not in CORRECTABLE_FAULTS:
            raise CrewRunFailed(fault, error)
        self._has_corrected = True
        return await self._run_agent(render_repair_request(self._output, error))


def render_task_prompt(task: messages.Task, correction: str) -> str:
    """Return the whole prompt. Each run of an agent starts without memory, so a ``correction`` comes with the task."""
    agent = task["agent"]
    blocks = (
        _OPENING,
        f"You are the {agent['role']}. {agent['backstory']} {agent['goal']}",
        # The tools with which agents read a file cut long lines. In a JSON string, these quotes would be escaped.
        task["description"].replace('},{"id":', '},\n{"id":'),
        correction,
        PROMPTS["coding_agent"]["closing"].format(answer=ANSWER_FILE),
        task["expected_output"],
    )
    return "\n\n".join(filter(None, blocks)) + "\n"


def render_repair_request(answer: str, error: str) -> str:
    """Return the correction for an answer that could not be read."""
    data = dump_prompt_json({"error": error, "answer": answer}, indent=1)
    return f"{PROMPTS['repair']}\n\n{wrap_in_data_block(data)}"
