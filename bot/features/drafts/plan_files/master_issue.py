"""Finds the master issue of a plan file in the state, and makes its description. Pure."""

from collections.abc import Callable, Iterator
from pathlib import PurePosixPath
from urllib.parse import quote

from bot.features.drafts.plan_files.arguments import PlanText
from bot.features.drafts.plan_files.merging import describe_lines, merge
from bot.frozen import dataclass
from bot.github.writes.marker import digest
from bot.record.observed import STAND_IN_USER_ID
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.state.visibility import may_readers_know
from bot.text.escape import quoted
from bot.text.plan.paths import is_archived_path
from bot.text.plan.source_mark import (
    SourceMark,
    read_mark,
    split_at_mark,
    write_mark,
)
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId, RepoId, TextId

TEXTS = Texts(__file__)


@dataclass(frozen=True, slots=True)
class PlanFile:
    """A file that was read for a master issue in ``target``.

    ``home``: the repository that has ``path``, if any. ``commit``: where it was read; ``None`` for a local file.
    """

    plan: PlanText
    path: str
    target: RepoId
    home: RepoId | None
    commit: str | None

    @property
    def key(self) -> str:
        return make_key(self.target, self.home, self.path)


@dataclass(frozen=True, slots=True)
class MasterIssue:
    """``body``: its description, which is the text ``body_id``."""

    item: IssueId
    body_id: TextId
    body: str
    mark: SourceMark


def make_key(target: RepoId, home: RepoId | None, path: str) -> str:
    """Return what stands for a file in all its versions."""
    return digest(f"{target} {home} {path}")


def find_master_issue(
    file: PlanFile, state: State, words: Callable[[TextId], str | None]
) -> MasterIssue | None:
    issues = list_master_issues(state, words)
    return next((issue for issue in issues if issue.mark.key == file.key), None)


def list_master_issues(
    state: State, words: Callable[[TextId], str | None]
) -> Iterator[MasterIssue]:
    """Only an issue that ecos opened counts, since anybody can copy a mark. One that was dropped does not."""
    accounts = (STAND_IN_USER_ID, state.app and state.app.user)
    own_issues = (issue for issue in state.items.values() if issue.author.id in accounts)
    for issue in sorted(own_issues, key=lambda issue: issue.id):
        if issue.body is None or get_stored_marks(issue.id, state).marks.not_planned:
            continue
        body = words(issue.body) or ""
        mark = read_mark(body)
        if mark is not None:
            yield MasterIssue(issue.id, issue.body, body, mark)


def write_description(file: PlanFile, issue: MasterIssue | None, state: State, pages: str) -> str:
    """Write the description of a new master issue, or the next one of ``issue``."""
    repo = issue.item.repo if issue else file.target
    # As a quote, the footer belongs to no section of the plan.
    text = f"{file.plan.text}\n\n> {_name_source(file, repo, state, pages)}"
    is_archived = is_archived_path(file.path)
    mark = write_mark(SourceMark(file.key, file.plan.version, describe_lines(text), is_archived))
    if issue is None:
        return f"{text}\n\n{mark}"
    above, below = split_at_mark(issue.body)
    return f"{merge(issue.mark.lines, above, text)}\n\n{mark}{below}"


def _name_source(file: PlanFile, repo: RepoId, state: State, pages: str) -> str:
    """Link the version that was read. A local file, or one in a hidden repository, gets only its name."""
    name = quoted(PurePosixPath(file.path).name)
    if file.commit and file.home is not None and may_readers_know(state, file.home, repo):
        home = state.repositories[file.home].snapshot.name
        name = f"[{quoted(file.path)}]({pages}/{home}/blob/{file.commit}/{quote(file.path)})"
    language = resolve_settings(state, state.repositories[repo].snapshot).language
    return TEXTS[language].source(
        name=Markdown(name),
        version=(file.commit or file.plan.version)[:7],
        is_outline=file.plan.is_outline,
        is_cut=file.plan.is_cut,
    )
