"""Keeps the digests of what a proposal's look has found, so that an order knows what the person has turned down."""

from bot.basics.vocabulary import RepoId
from bot.record.looks import Look

LOOK_STEP = "look"
"""The step of a draft that has the digests."""


def serialize_changes(look: Look) -> str:
    lines = (f"{sighting.repo} {sighting.change}" for sighting in look.sightings if sighting.change)
    return "\n".join(lines) or "nothing differs"


def parse_changes(text: str) -> tuple[tuple[RepoId, str], ...]:
    pairs = (line.partition(" ") for line in text.splitlines())
    return tuple((RepoId(int(repo)), digest) for repo, _, digest in pairs if repo.isdigit())
