"""Defines the arguments and results of the operations for plans in files and typed plans.

The terminal imports this module, so it imports nothing of the state.
"""

from bot.basics.record import Record
from bot.features.agents.split.choice.selectors import LeftOutRepositories

MAX_PREVIEW_SECONDS = 3_600


class PlanText(Record):
    """The title and text with which a master issue shows a plan file."""

    title: str
    text: str
    version: str
    """The digest of the file's text."""
    is_outline: bool = False
    """Whether the file is too long, so that ``text`` has only its outline."""
    is_cut: bool = False
    """Whether even the outline is too long, so that ``text`` has only its beginning."""
    file_text: str = ""
    """The file's text without hidden parts and secrets. It is empty if ``text`` has all of it unchanged."""
    omitted_lines: tuple[int, ...] = ()
    """The indices of the lines of ``file_text`` that ``text`` lacks."""

    @property
    def whole_text(self) -> str:
        """The text that is split."""
        return self.file_text or self.text


class FileNamed(Record):
    """Identifies a plan file, either in a repository or on the terminal's machine."""

    path: str
    home: str | None = None
    """The repository that has ``path``."""
    has_ref: bool = False
    """Whether ``path`` begins with a branch, tag or commit, as it does in a URL."""
    local: PlanText | None = None
    """The file's text, if the file is on the terminal's machine."""
    repository: str | None = None
    """The repository in which the master issue belongs, if that is not ``home``."""
    agent: str = ""
    """The value of ``--agent``."""


class MasterIssuePreview(Record):
    """Describes the master issue that would be written in ``repository`` for a plan file."""

    repository: str
    title: str
    version: str
    issue: str | None
    """The master issue that the file has already, if any."""
    is_changed: bool
    is_outline: bool
    is_cut: bool
    new_readers: str | None
    """Who could then read a text that they cannot read in the file: ``everybody``, ``others``, or None for nobody."""


class FileConfirmed(Record):
    """The operator's confirmation that ``file`` may be written as ``preview`` showed it."""

    file: FileNamed
    preview: MasterIssuePreview


class TypedPlan(Record):
    """A sentence or a plan that a person has typed or pasted."""

    text: str
    repositories: tuple[str, ...] = ()
    """The names, patterns and the like that the person chose. They replace what the text says."""
    checkout: str = ""
    """The repository of the terminal's folder, which is meant if no other is."""
    agent: str = ""
    """The value of ``--agent``."""
    is_plan: bool = True
    """If not, the text becomes one ordinary issue, which an agent does at once, or else a batch."""
    script: str = ""
    """The value of ``--script``."""
    copy: str = ""
    """The value of ``--copy``."""
    looks_first: bool = False
    """Whether the script is tried in scratch checkouts."""

    @property
    def pause_seconds(self) -> int:
        """The time that a preview may wait for a runner to look at the repositories."""
        return MAX_PREVIEW_SECONDS


class PreviewReport(Record):
    """What a script or a copy would change, for the operator."""

    text: str
    """The repositories by their outcome, and each diff once, in Markdown."""
    faults: tuple[str, ...]
    """Why the look failed in some repositories. Each cause stands once."""
    has_changes: bool


class TypedPlanPreview(Record):
    """Describes the master issue that would be written for a typed plan."""

    title: str
    version: str
    repositories: tuple[str, ...]
    """The repositories that are meant. The first gets the master issue."""
    without_issues: tuple[str, ...]
    """Those that can get no issue, because they have other readers than the first."""
    exposed: tuple[str, ...]
    """The repositories whose name is a word of the text, although the issue's readers may not know of them."""
    is_public: bool
    has_planner: bool
    is_one_issue: bool
    """Whether there is no planner, and the whole text becomes one issue."""
    issue: str | None
    """The open master issue that has this text already, if any."""
    draft: str | None
    """The open draft of its split, if any."""
    is_filed: bool
    """Whether a split of it was approved."""
    passed_over: tuple[str, ...] = ()
    """The repositories whose name is in the text, but was taken for a common word."""
    is_plan: bool = True
    """If not, an ordinary issue takes the place of the master issue."""
    is_batch: bool = False
    """Whether nobody plans, and the draft has the same issue for each repository."""
    left_out: tuple[LeftOutRepositories, ...] = ()
    without_users: tuple[str, ...] = ()
    """The libraries whose users were asked for, and of which ecos knows none."""
    unmatched_exceptions: tuple[str, ...] = ()
    """The words after a sentence's "except" that are no repository. They may be mistyped, or mean a folder."""
    still_open: tuple[str, ...] = ()
    """The unfinished issues of ``issue``."""
    is_searched: bool = False
    """Whether a runner has looked at the repositories' files to choose them."""
    look: PreviewReport | None = None

    @property
    def terms(self) -> str:
        """What a person agrees to: the text, its repositories, whether it becomes public, and is planned."""
        return f"{self.version} {self.repositories} {self.is_public} {self.is_plan} {self.is_batch}"


class TypedPlanAnswer(Record):
    """The preview of a typed plan, or else why the person must name its repositories."""

    preview: TypedPlanPreview | None
    problem: str = ""


class TypedPlanConfirmed(Record):
    """The operator's confirmation that ``plan`` may be written as ``preview`` showed it."""

    plan: TypedPlan
    preview: TypedPlanPreview
