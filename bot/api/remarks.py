"""Takes out of a comment the remarks that are for other items than its thread's. Pure.

The request that such a remark has made records its addressee and its words, and only that brings it to an agent.
"""

from bot.commands.parser import ParsedLine, parse_commands
from bot.commands.remarks import Remark
from bot.orchestrator.inputs.name_lookup import get_thread_grammar, look_up_mention
from bot.record.snapshots import RepositorySnapshot
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.vocabulary import IssueId


def list_remarks(text: str, thread: IssueId, state: State) -> list[Remark]:
    return [line.remark for line in _parse_comment(text, thread, state) if line.remark]


def is_for_thread(remark: Remark, thread: IssueId, state: State) -> bool:
    """Return whether ``remark`` is for the item on which it was written."""
    if remark.target is None:
        return True
    found = look_up_mention(remark.target, _get_repository(thread, state), state)
    return found is not None and found[1] == thread


def strip_remarks_for_others(text: str, thread: IssueId, state: State) -> str:
    """Return the comment ``text`` as the agents that read ``thread`` get it."""
    remarks = (remark for remark in list_remarks(text, thread, state) if not is_for_thread(remark, thread, state))
    passages = [(remark.start, remark.end) for remark in remarks]
    return _cut_passages(text, passages).strip() if passages else text


def has_words_for_thread(text: str, thread: IssueId, state: State, *, counts_remarks: bool = True) -> bool:
    """Return whether a comment says more than commands, and remarks for other items."""
    lines = _parse_comment(text, thread, state)
    remarks = [line.remark for line in lines if line.remark]
    if counts_remarks and any(remark.words and is_for_thread(remark, thread, state) for remark in remarks):
        return True
    passages: list[ParsedLine | Remark] = [*lines, *remarks]
    rest = _cut_passages(text, [(passage.start, passage.end) for passage in passages])
    return bool(strip_hidden_text(rest).strip())


def strip_repair_command(text: str, thread: IssueId, state: State) -> str:
    """Return only the words of ``text`` if all of it is one remark, and else ``text`` itself."""
    match list_remarks(text, thread, state):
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
