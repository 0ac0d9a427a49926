"""Has the parts of a prompt about what is published: the names for it, and the changes that were left out."""

from collections.abc import Sequence

from bot.basics.vocabulary import Language
from bot.findings.wording import word_unpublished
from bot.record.proof import UnpublishedChange, UnpublishedReason
from bot.text.agent_reports import SUBJECT_PREFIX, TITLE_PREFIX

_SUBJECT_RULE = f"""\
If you changed files, add to the summary a line "{SUBJECT_PREFIX} ...", of at most 72 characters and without an
issue's number. Give it the project's form: see `git log`, and any rules for contributors and agents."""
_SHARED_TITLE_RULE = f"""\
Add a line "{TITLE_PREFIX} ..." in the same form, for all that the plan changes in this repository."""
_REPAIR_TITLE_RULE = f"""\
Only if a check or feedback calls for another title, or it no longer fits, add a line "{TITLE_PREFIX} ...".
That renames the pull request, and may be your whole repair."""
_OWN_TITLE_RULE = f'It is the pull request\'s title too, unless you add a line "{TITLE_PREFIX} ...".'
_REMEDIES = {
    UnpublishedReason.STASHED: "Bring a stash back with `git stash pop`, or discard it with `git stash drop`.",
    UnpublishedReason.OTHER_BRANCH: "Merge what you need of another branch into this one, or delete that branch.",
    UnpublishedReason.IGNORED: "Add an ignored file with `git add -f` if it belongs to the work, or else delete it.",
    UnpublishedReason.HIDDEN: "Take the flag off a hidden file with `git update-index` if its change is meant.",
    UnpublishedReason.AGENT_SETTINGS: "To publish a coding agent's new settings, name their path in your summary.",
    UnpublishedReason.LINE_ENDS: "To change line ends, say so in your summary. For CRLF, use `.gitattributes`.",
    UnpublishedReason.AMBIGUOUS: (
        "Names that differ only in case are one file here: `git rm --cached NAME` deletes only that name. "
        "A symbolic link is a file with a path in it: edit the file at that path. "
        "If a file is to lose its executable bit, say so in your summary."
    ),
    UnpublishedReason.OTHER_REPOSITORY: "Do the work without changing other repositories. If that cannot be done, ask.",
}


def describe_names(*, is_repair: bool, is_shared: bool, keeps_title: bool) -> str:
    if keeps_title:
        return _SUBJECT_RULE
    if is_repair:
        return f"{_SUBJECT_RULE}\n{_REPAIR_TITLE_RULE}"
    return f"{_SUBJECT_RULE}\n{_SHARED_TITLE_RULE if is_shared else _OWN_TITLE_RULE}"


def render_unpublished_section(changes: Sequence[UnpublishedChange]) -> str:
    reasons = {change.reason for change in changes}
    rows = "\n".join(f"{row.words} {', '.join(row.names)}" for row in word_unpublished(changes, Language.ENGLISH))
    lines = (
        "## Changes that are not published\n",
        "Earlier attempts changed these files, but the work lacks those changes.\n",
        *(f"> {line}" for line in rows.splitlines()),
        "",
        *(f"- {remedy}" for reason, remedy in _REMEDIES.items() if reason in reasons),
    )
    return "\n".join(lines) + "\n"
