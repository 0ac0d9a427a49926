"""Collects for the tool ``context`` the summaries and notes that workers have left on an issue and its blockers."""

from collections.abc import Iterable, Iterator, Sequence

from bot.api.attributed_text import AttributedText
from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId, ItemState, RepoId
from bot.features.agents.claims.facts import NOTES
from bot.features.agents.tools.finished_blockers import find_pull_of_item, is_finished_or_joined
from bot.runner_api.agent_tools import EarlierWorkEntry
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.shared_runs import find_joined_pull, has_state, list_pull_members
from bot.state.visibility import may_show_code

MAX_NOTES_PER_BLOCKER = 10
MIN_CUT_TEXT_CHARS = 300
"""No text is cut below this length to make room for the others."""


async def list_earlier_work(
    caller: Caller, blockers: Iterable[IssueId], reader_repo: RepoId, *, max_chars: int
) -> tuple[list[EarlierWorkEntry], int]:
    """Return the summaries and notes of the finished or joined ``blockers``, and how many notes were left out.

    The summaries of repairs of their pull requests come last. The texts share about ``max_chars`` characters.
    """
    state = caller.state
    entries: list[EarlierWorkEntry] = []
    omitted_notes = 0
    issues_by_pull: dict[IssueId, list[IssueId]] = {}
    for blocker in blockers:
        # These texts describe code, and what an agent reads may end up in a pull request of `reader_repo`.
        if not may_show_code(state, blocker.repo, reader_repo):
            continue
        if not is_finished_or_joined(blocker, state):
            continue
        if pull := find_joined_pull(blocker, state) or find_pull_of_item(blocker, state):
            issues_by_pull.setdefault(pull, []).append(blocker)
            entries += _describe_last_summary(caller, blocker, pull)
        notes = await _list_notes(caller, blocker)
        entries += notes[-MAX_NOTES_PER_BLOCKER:]
        omitted_notes += len(notes[:-MAX_NOTES_PER_BLOCKER])
    for pull, issues in issues_by_pull.items():
        entries += _describe_repairs(caller, issues, pull)
    _cut_longest_texts(entries, max_chars)
    return entries, omitted_notes


def list_own_work(caller: Caller, issues: Sequence[IssueId], *, max_chars: int) -> list[EarlierWorkEntry]:
    """Return the summaries of ``issues`` in the open pull request of the first one, and then those of its repairs."""
    pushed_commits = PUSHED_COMMITS.of(caller.state).get(issues[0])
    if not pushed_commits or not has_state(pushed_commits[-1].pull, ItemState.OPEN, caller.state):
        return []
    pull = pushed_commits[-1].pull
    entries = [entry for issue in sorted(issues) for entry in _describe_last_summary(caller, issue, pull)]
    entries += _describe_repairs(caller, issues, pull)
    _cut_longest_texts(entries, max_chars)
    return entries


def _describe_last_summary(caller: Caller, issue: IssueId, pull: IssueId) -> list[EarlierWorkEntry]:
    """Return an entry with the last summary of the work on ``issue``. It also covers what earlier attempts did."""
    work = [pushed for pushed in _list_pushed_commits(caller, [issue], pull) if not pushed.is_repair]
    return [*_describe_summaries(caller, work, "summary", issue)][-1:]


def _describe_repairs(caller: Caller, issues: Sequence[IssueId], pull: IssueId) -> Iterator[EarlierWorkEntry]:
    """Yield an entry for each repair of ``pull``. A repair is stored with one issue, but may change the work of any."""
    pushed_commits = _list_pushed_commits(caller, [*issues, *list_pull_members(pull, caller.state)], pull)
    return _describe_summaries(caller, [pushed for pushed in pushed_commits if pushed.is_repair], "repair", pull)


def _list_pushed_commits(caller: Caller, issues: Iterable[IssueId], pull: IssueId) -> list[PushedCommit]:
    """List what runners have pushed to ``pull`` for ``issues``, the oldest of each issue first."""
    return [
        pushed
        for issue in dict.fromkeys(issues)
        for pushed in PUSHED_COMMITS.of(caller.state).get(issue, ())
        if pushed.pull == pull
    ]


def _describe_summaries(
    caller: Caller, pushed_commits: Iterable[PushedCommit], kind: str, item: IssueId
) -> Iterator[EarlierWorkEntry]:
    """Yield an entry on ``item`` for each distinct summary of ``pushed_commits`` that is not erased."""
    summaries = (caller.get_stored_text(pushed.summary) for pushed in pushed_commits)
    for summary in dict.fromkeys(filter(None, summaries)):
        passage = AttributedText(summary, by="", origin="agent", readable=True)
        yield {
            "on": str(caller.format_item_name(item)),
            "kind": kind,
            "origin": passage.origin,
            "text": passage.get_readable_text(),
        }


async def _list_notes(caller: Caller, blocker: IssueId) -> list[EarlierWorkEntry]:
    """List the notes on ``blocker`` that are not erased, the oldest first."""
    entries: list[EarlierWorkEntry] = []
    for note in NOTES.of(caller.state).get(blocker, ()):
        if (note_text := caller.get_stored_text(note.text)) is not None:
            passage = await caller.attribute_text(note_text, note.by, blocker.repo)
            entries.append(
                {
                    "on": str(caller.format_item_name(blocker)),
                    "kind": "note",
                    "by": passage.by,
                    "origin": passage.origin,
                    "text": passage.get_readable_text(),
                }
            )
    return entries


def _cut_longest_texts(entries: Sequence[EarlierWorkEntry], max_chars: int) -> None:
    """Give each text an equal share of ``max_chars``. What a short text does not need goes to the longer ones."""
    remaining_chars = max_chars
    shortest_first = sorted(entries, key=lambda entry: len(entry["text"] or ""))
    for position, entry in enumerate(shortest_first):
        text = entry["text"] or ""
        share = max(remaining_chars // (len(entries) - position), MIN_CUT_TEXT_CHARS)
        if len(text) > share:
            entry["text"] = text[:share]
            entry["cut"] = True
        remaining_chars -= min(len(text), share)
