"""Asks the reviewer of an issue or a plan for its answer, and verifies that answer."""

import secrets
from collections.abc import Awaitable, Callable, Collection, Sequence
from functools import partial

from bot.crews.serialization import MalformedJson
from bot.record.draft import CrewFault
from bot.record.proof import ModelReview, ReviewFailure, clean_record
from bot.record.readings import ANSWER_FILE, ReadingInput
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.attempt.reviewing.answer import (
    LineCounts,
    list_named_paths,
    list_unproven_criteria,
    read_review_answer,
    verify_places,
)
from bot.runner.attempt.reviewing.booking import NotReviewed
from bot.runner.attempt.reviewing.prompt import render_correction_prompt
from bot.runner.reading.agent import ReadingAgent
from bot.text.hidden_text import strip_invisible_characters

MAX_ANSWERS = 2
"""A reviewer may correct its answer once."""


def name_answer_file() -> str:
    # The author's tests run in the reviewer's folder, and could write an answer under a name that they know.
    return ANSWER_FILE.replace(".", f"-{secrets.token_hex(4)}.")


async def ask_until_valid(
    agent: ReadingAgent,
    launch_spec: LaunchSpec,
    *,
    task: str,
    answer_file: str,
    criteria: Sequence[str],
    count_lines: Callable[[Collection[str]], Awaitable[LineCounts]],
) -> ModelReview:
    """Ask for the review, and once more if the answer has a mistake. Return the last one that could be read.

    Raises NotReviewed, CannotStart, Outage and OSError.
    """
    prompt = task
    review = None
    for number in range(MAX_ANSWERS):
        job_input = ReadingInput(number, launch_spec.secrets.mask(prompt))
        result = await agent.ask(launch_spec, job_input, answer_file)
        if result.fault:
            mistake = NotReviewed(result.fault, result.detail)
        else:
            try:
                written = read_review_answer(result.answer, criteria, launch_spec.profile.name)
            except MalformedJson as error:
                mistake = NotReviewed(CrewFault.INVALID_ANSWER, str(error))
            else:
                written = clean_record(written, partial(_clean_words, launch_spec))
                line_counts = await count_lines(list_named_paths(written))
                review = verify_places(written, line_counts)
                if not (unproven := list_unproven_criteria(written, line_counts)):
                    break
                detail = f"the criteria {unproven} are called met without one PATH:LINE that the commit has"
                mistake = NotReviewed(CrewFault.INVALID_ANSWER, detail)
        if mistake.failure is not ReviewFailure.BAD_ANSWER:
            break
        add_to_log(launch_spec.log, launch_spec.secrets.mask(f"--- its answer is not valid: {mistake}"))
        prompt = render_correction_prompt(task, result.answer, str(mistake))
    if review is None:
        raise mistake
    return review


def _clean_words(launch_spec: LaunchSpec, words: str) -> str:
    """Return a reviewer's ``words`` without secrets, and with paths from its checkout."""
    masked = launch_spec.secrets.mask(strip_invisible_characters(words))
    return masked.replace(str(launch_spec.workspace), ".").replace(launch_spec.workspace.as_posix(), ".")
