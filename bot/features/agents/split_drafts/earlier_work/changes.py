"""Fetches what a pull request has changed, and fits its diff to a planner's prompt."""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.files.comparison import ChangedFile
from bot.github.objects import GitHubShape
from bot.github.port import Call
from bot.github.reader import build_repository_path, parse_answer
from bot.text.credential_files import is_likely_credential_path, redact_file_for_model
from bot.text.hidden_text import strip_invisible_characters

MAX_FILES = 100
"""The most files of one pull request, which is one page of GitHub's list."""


class _Pull(GitHubShape):
    merged_at: str | None = None
    merge_commit_sha: str | None = None
    """Before the merge, this is a test merge that no branch has."""
    commits: int | None = None


class PullChanges(Record):
    """The files that a pull request changes, and how they have reached its base."""

    merge_commit: str | None
    commit_count: int | None
    files: Sequence[ChangedFile]


async def fetch_changes(remote: RemoteRepository, number: int) -> PullChanges:
    """Fetch the changes of a pull request, also if its branch is gone. Raises Outage."""
    path = f"{build_repository_path(remote.name)}/pulls/{number}"
    pull = parse_answer(await remote.send(Call(remote.installation, "GET", path)), _Pull, "a pull request")
    call = Call(remote.installation, "GET", f"{path}/files", (("per_page", str(MAX_FILES)),), etag="")
    files = parse_answer(await remote.send(call), list[ChangedFile], "a diff")
    return PullChanges(pull.merge_commit_sha if pull.merged_at else None, pull.commits, files)


def render_diff(files: Sequence[ChangedFile], max_chars: int) -> list[str]:
    """Return the lines of a diff without credentials, which says what it leaves out.

    The names of files get room first, and then the shortest changes, so that a lock file displaces no code.
    """
    room = max_chars
    texts = {}
    for file in files:
        names = [*filter(None, (file.previous_filename, file.filename))]
        heading = f"=== {' -> '.join(names)} ({file.status}, +{file.additions} -{file.deletions})"
        if len(heading) <= room and not any(map(is_likely_credential_path, names)):
            texts[file.filename] = heading
            room -= len(heading)
    is_whole = len(files) < MAX_FILES
    for file in sorted(files, key=lambda file: len(file.patch or "")):
        is_shown = file.filename in texts and room > 0
        patch = _redact_patch(file.patch) if file.patch and is_shown else None
        is_whole = is_whole and patch is not None and len(patch) <= room
        if patch:
            texts[file.filename] += f"\n{patch[:room]}"
            room -= len(patch)
    lines = strip_invisible_characters("\n".join(texts.values())).split("\n")
    return lines if is_whole else [*lines, "=== Some files or lines are not shown."]


def _redact_patch(patch: str) -> str | None:
    """Redact the lines as the file has them, since the signs of a diff would hide keys and passwords."""
    lines = patch.split("\n")
    redacted = redact_file_for_model("\n".join(line[1:] for line in lines))
    if redacted is None or redacted.count("\n") != patch.count("\n"):
        return None
    return "\n".join(line[:1] + rest for line, rest in zip(lines, redacted.split("\n"), strict=True))
