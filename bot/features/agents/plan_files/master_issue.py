"""Finds the master issue of a plan file in the state, and makes its description. Pure."""

from collections.abc import Callable, Iterator
from pathlib import PurePosixPath
from urllib.parse import quote

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemState, RepoId, TextId
from bot.features.agents.plan_files.arguments import PlanText
from bot.features.agents.plan_files.defusing import defuse_markdown
from bot.features.agents.plan_files.merging import fingerprint_lines, merge_file_into_issue
from bot.features.agents.split_drafts.passages.tables import STORED_FILES, PlanVersion
from bot.features.agents.split_drafts.passages.whole_plan import build_whole_plan
from bot.github.writes.marker import hash_text
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.state.visibility import may_readers_know
from bot.text.escape import quote_as_code
from bot.text.plan.paths import is_archived_path
from bot.text.plan.source_mark import (
    SourceFileMark,
    parse_source_file_mark,
    render_source_file_mark,
    split_body_at_source_file_mark,
)
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_REPOSITORY_NAME_CHARS = 140
"""The longest ``OWNER/NAME`` that GitHub allows."""


class PlanFile(Record):
    """A plan file that was read in order to make or update a master issue."""

    plan: PlanText
    path: str
    target: RepoId
    """The repository in which the master issue belongs."""
    home: RepoId | None
    """The repository that has ``path``, if any."""
    commit: str | None
    """The commit at which the file was read, or None for a local file."""
    given: tuple[RepoId, ...] = ()
    """The repositories that a typed plan is meant for. Such a plan has no ``path``."""
    repetition: int = 0
    """How many master issues with the text of this typed plan are closed, or have a batch that has ended."""
    is_plan: bool = True
    """If not, the typed text becomes an ordinary issue, without footer and mark."""

    @property
    def key(self) -> str:
        """The digest that identifies this file in all its versions."""
        name = self.path or f"{self.plan.version} {sorted(self.given)} {self.repetition}"
        return make_file_key(self.target, self.home, name)


class MasterIssue(Record):
    """A master issue that ecos opened for a plan file, with the mark that names the file."""

    item: IssueId
    body_id: TextId
    body: str
    """The issue's description, which is stored as the text ``body_id``."""
    mark: SourceFileMark


def make_file_key(target: RepoId, home: RepoId | None, path: str) -> str:
    """Return the digest that identifies a plan file in all its versions."""
    return hash_text(f"{target} {home} {path}")


def find_master_issue(file: PlanFile, state: State, get_text: Callable[[TextId], str | None]) -> MasterIssue | None:
    """Return the master issue that ecos opened for ``file``, or None if there is none."""
    issues = list_master_issues(state, get_text)
    return next((issue for issue in issues if issue.mark.key == file.key), None)


def list_master_issues(state: State, get_text: Callable[[TextId], str | None]) -> Iterator[MasterIssue]:
    """Yield the master issues that were made from plan files, except those that were closed as not planned.

    Only an issue that ecos opened counts, since anybody can copy a mark.
    """
    accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
    own_issues = (issue for issue in state.items.values() if issue.author.id in accounts)
    for issue in sorted(own_issues, key=lambda issue: issue.id):
        if issue.body is None or get_stored_marks(issue.id, state).marks.not_planned:
            continue
        body = get_text(issue.body) or ""
        mark = parse_source_file_mark(body)
        if mark is not None:
            yield MasterIssue(issue.id, issue.body, body, mark)


def is_up_to_date(issue: MasterIssue, file: PlanFile, state: State, get_text: Callable[[TextId], str | None]) -> bool:
    """Return whether ``issue`` shows this version of ``file``, and ecos has the text that an outline lacks."""
    if file.plan.is_outline and state.items[issue.item].state is not ItemState.OPEN:
        # A closed issue needs no newer outline. Earlier releases took the digest of the text alone.
        earlier_version = hash_text(defuse_markdown(file.plan.file_text))
        return issue.mark.version in (file.plan.version, earlier_version)
    if issue.mark.version != file.plan.version:
        return False
    version = PlanVersion(issue.body_id, STORED_FILES.of(state).get(issue.item))
    return not build_whole_plan(version, get_text, is_users_own=True).lacks_file


def render_description(file: PlanFile, issue: MasterIssue | None, state: State, pages: str) -> str:
    """Render the description of a new master issue for ``file``, or the updated description of ``issue``."""
    if not file.is_plan:
        return file.plan.text
    repo = issue.item.repo if issue else file.target
    # As a quote, the footer belongs to no section of the plan.
    footer = _render_source_footer(file, repo, state, pages) if file.path else _render_typed_footer(file, state)
    text = f"{file.plan.text}\n\n> {footer}"
    is_archived = is_archived_path(file.path)
    mark = render_source_file_mark(SourceFileMark(file.key, file.plan.version, fingerprint_lines(text), is_archived))
    if issue is None:
        return f"{text}\n\n{mark}"
    above, below = split_body_at_source_file_mark(issue.body)
    return f"{merge_file_into_issue(issue.mark.lines, above, text)}\n\n{mark}{below}"


def _render_source_footer(file: PlanFile, repo: RepoId, state: State, pages: str) -> str:
    """Render the footer that links to the version of the file that was read.

    A local file, or one in a hidden repository, gets only its name.
    """
    name = quote_as_code(PurePosixPath(file.path).name)
    if file.commit and file.home is not None and may_readers_know(state, file.home, repo):
        repo_name = state.repositories[file.home].snapshot.name
        name = f"[{quote_as_code(file.path)}]({pages}/{repo_name}/blob/{file.commit}/{quote(file.path)})"
    language = resolve_settings(state, state.repositories[repo].snapshot).language
    return TEXTS[language].source(
        name=Markdown(name),
        version=(file.commit or file.plan.version)[:7],
        is_outline=file.plan.is_outline,
        is_cut=file.plan.is_cut,
    )


def _render_typed_footer(file: PlanFile, state: State) -> str:
    """Render the footer of a typed plan, with those of its repositories that the issue's readers may know of."""
    names = (
        Markdown(quote_as_code(str(state.repositories[repo].snapshot.name), MAX_REPOSITORY_NAME_CHARS))
        for repo in file.given
        if may_readers_know(state, repo, file.target)
    )
    language = resolve_settings(state, state.repositories[file.target].snapshot).language
    return TEXTS[language].typed_source(
        names=Markdown(", ").join(names), version=file.plan.version[:7], is_outline=file.plan.is_outline
    )
