"""Keeps what a draft's look has found.

An order learns from it what the person has turned down, and a preflight where only documents change.
"""

from bot.basics.vocabulary import RepoId
from bot.record.previews import ChangePreview, CopySource

PREVIEW_STEP = "look"
"""The step of a draft that has the digests."""


def serialize_changes(preview: ChangePreview, script: str) -> str:
    lines = [f"{sighting.repo} {sighting.change}" for sighting in preview.sightings if sighting.change]
    with_documents = (sighting.repo for sighting in preview.sightings if sighting.changes_only_documents)
    lines += (_format_documents_line(repo, preview.source or script) for repo in with_documents)
    return "\n".join(lines) or "nothing differs"


def parse_changes(text: str) -> tuple[tuple[RepoId, str], ...]:
    pairs = (line.partition(" ") for line in text.splitlines())
    return tuple((RepoId(int(repo)), digest) for repo, _, digest in pairs if repo.isdigit())


def changes_only_documents(text: str, repo: RepoId, work: CopySource | str) -> bool:
    """Return whether the look of ``text`` has tried the copy or script ``work``, and it left the code of ``repo``."""
    return _format_documents_line(repo, work) in text.splitlines()


def _format_documents_line(repo: RepoId, work: CopySource | str) -> str:
    name = work if isinstance(work, str) else f"{work.repo}:{work.path}@{work.commit}"
    return f"documents {repo} {name!a}"
