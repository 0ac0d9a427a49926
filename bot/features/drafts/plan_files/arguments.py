"""The arguments and results of the operations for plans in files. The terminal imports this, so it imports no state."""

from bot.frozen import dataclass


@dataclass(frozen=True, slots=True)
class PlanText:
    """A plan file as an issue shows it. ``version``: the digest of the file's text.

    ``is_outline``: the file is too long, so ``text`` has only its outline. ``is_cut``: not even all of that.
    """

    title: str
    text: str
    version: str
    is_outline: bool = False
    is_cut: bool = False


@dataclass(frozen=True, slots=True)
class FileNamed:
    """A plan file: ``path`` in the repository ``home``, or a file of the terminal's machine with its ``local`` text.

    ``has_ref``: ``path`` begins with a branch, tag or commit, as in an address.
    ``repository``: where the master issue belongs, if not in ``home``.
    """

    path: str
    home: str | None = None
    has_ref: bool = False
    local: PlanText | None = None
    repository: str | None = None


@dataclass(frozen=True, slots=True)
class Preview:
    """What would be written in ``repository``. ``issue``: the master issue that the file has already.

    ``new_readers``: ``everybody`` or ``others``, if they could then read what they cannot read in the file.
    """

    repository: str
    title: str
    version: str
    issue: str | None
    is_changed: bool
    is_outline: bool
    is_cut: bool
    new_readers: str | None


@dataclass(frozen=True, slots=True)
class FileConfirmed:
    """The operator has seen ``preview`` of ``file``, and agrees."""

    file: FileNamed
    preview: Preview
