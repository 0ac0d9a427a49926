"""Takes out of a comment the remarks that are for other items than its thread's. Pure.

The request that such feedback has made records its addressee and its words, and brings it to an agent. Feedback that
has made none stays in the comment, but only for the agent that it names.
"""

from collections.abc import Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.commands.feedback import FeedbackSpan
from bot.commands.parser import ParsedLine, parse_commands
from bot.orchestrator.inputs.name_lookup import get_thread_grammar, look_up_mention
from bot.record.snapshots import RepositorySnapshot
from bot.record.text import Span, TextLookup, read_span
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_items, list_issues_closed_by
from bot.state.feature_tables.plan_feedback import list_plan_feedback
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.text.thanks import is_only_thanks


class ThreadReader(Record):
    """The agent of ``issue``, for which a thread is read."""

    issue: IssueId
    get_text: TextLookup


def list_feedback(text: str, thread: IssueId, state: State) -> list[FeedbackSpan]:
    return [line.remark for line in _parse_comment(text, thread, state) if line.remark]


def find_addressee(feedback: FeedbackSpan, thread: IssueId, state: State) -> IssueId | None:
    """Return the item that ``feedback`` is for, or None if its repository is unknown."""
    if feedback.target is None:
        return thread
    found = look_up_mention(feedback.target, _get_repository(thread, state), state)
    return found[1] if found else None


def is_addressed(issue: IssueId, addressee: IssueId | None, state: State) -> bool:
    """Return whether feedback for ``addressee`` is for the agent of ``issue``."""
    return addressee in (issue, *find_closing_items(issue, state))


def list_unrecorded_feedback(text: str, thread: IssueId, state: State, get_text: TextLookup) -> list[FeedbackSpan]:
    """List the remarks of a comment whose words are in no request, repair or wish for their addressee.

    ecos has refused them, or they come from an edit that ran no command.
    """
    unrecorded = []
    for feedback in list_feedback(text, thread, state):
        addressee = find_addressee(feedback, thread, state)
        spans = _list_recorded_words(addressee, state) if addressee else ()
        if feedback.words and all(read_span(span, get_text).split() != feedback.words.words.split() for span in spans):
            unrecorded.append(feedback)
    return unrecorded


def _list_recorded_words(addressee: IssueId, state: State) -> Iterator[Span]:
    yield from (feedback.words for feedback in list_plan_feedback(addressee, state))
    issues = {addressee}
    for pull in (addressee, *find_closing_items(addressee, state)):
        requests = list_open_repair_requests(pull, state)
        yield from (request.wish.words for request in requests if request.wish and request.issue in (None, addressee))
        if find_joined_pull(addressee, state) != pull:  # Any of its issues may have made the repair.
            issues.update(list_issues_closed_by(pull, state))
    for run in filter(None, map(AGENT_RUNS.of(state).get, issues)):
        yield from (trigger.wish for attempt in run.attempts for trigger in attempt.triggers if trigger.wish)


def _list_unrecorded_for(
    reader: ThreadReader | None, text: str, thread: IssueId, state: State
) -> Iterator[FeedbackSpan]:
    if reader is None:
        return
    for feedback in list_unrecorded_feedback(text, thread, state, reader.get_text):
        addressee = find_addressee(feedback, thread, state)
        if addressee == thread or is_addressed(reader.issue, addressee, state):
            yield feedback


def strip_feedback_for_others(text: str, thread: IssueId, state: State, reader: ThreadReader | None = None) -> str:
    """Return the comment ``text`` as ``reader`` gets it, or without one, as all agents that read ``thread`` may."""
    kept = [*_list_unrecorded_for(reader, text, thread, state)]
    passages = [
        (feedback.start, feedback.end)
        for feedback in list_feedback(text, thread, state)
        if feedback not in kept and find_addressee(feedback, thread, state) != thread
    ]
    return _cut_passages(text, passages).strip() if passages else text


def has_words_for_thread(
    text: str,
    thread: IssueId,
    state: State,
    reader: ThreadReader | None = None,
    *,
    counts_feedback: bool = True,
    counts_thanks: bool = True,
) -> bool:
    """Return whether a comment says more than commands, and remarks that ``reader`` does not get in ``thread``."""
    lines = _parse_comment(text, thread, state)
    feedback_items = [line.remark for line in lines if line.remark]
    if counts_feedback and any(
        feedback.words and find_addressee(feedback, thread, state) == thread for feedback in feedback_items
    ):
        return True
    if feedback_items and any(_list_unrecorded_for(reader, text, thread, state)):
        return True
    passages: list[ParsedLine | FeedbackSpan] = [*lines, *feedback_items]
    rest = _cut_passages(text, [(passage.start, passage.end) for passage in passages])
    words = strip_hidden_text(rest).strip()
    return bool(words) and (counts_thanks or not is_only_thanks(words))


def strip_repair_command(text: str, thread: IssueId, state: State) -> str:
    """Return only the words of ``text`` if all of it is one remark, and else ``text`` itself."""
    match list_feedback(text, thread, state):
        case [remark] if remark.words and text[remark.start : remark.end] == text.strip():
            return remark.words.words
        case _:
            return text


def _parse_comment(text: str, thread: IssueId, state: State) -> tuple[ParsedLine, ...]:
    if state.app is None:
        return ()
    return parse_commands(text, get_thread_grammar(state, state.app, _get_repository(thread, state)))


def _get_repository(thread: IssueId, state: State) -> RepositorySnapshot | None:
    repository = state.repositories.get(thread.repo)
    return repository.snapshot if repository else None


def _cut_passages(text: str, passages: list[tuple[int, int]]) -> str:
    """Return ``text`` without ``passages``, which may overlap."""
    kept = []
    position = 0
    for start, end in sorted(passages):
        kept.append(text[position:start])
        position = max(position, end)
    return "".join(kept) + text[position:]
