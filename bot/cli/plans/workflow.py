"""What GitHub Actions gives to a step and reads from it: the event, annotations, and the summary of the job.

A runner takes every line that looks like a command as one. So what people wrote is printed only as the escaped text of
an annotation.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-commands
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import click

from bot.cli.output.formatting import show
from bot.errors import Misconfigured
from bot.record.inbound import ItemWritten, MergeGroupChanged
from bot.record.text import SALT_BYTES
from bot.vocabulary import DeliveryId, IssueRef
from bot.webhooks.translate import Malformed, Texts, Translated, translate

_DATA = {"%": "%25", "\r": "%0D", "\n": "%0A"}
_PROPERTY = _DATA | {":": "%3A", ",": "%2C"}


def annotate(level: str, title: str, message: str) -> None:
    """``level``: error, warning or notice."""
    show(f"::{level} title={_escaped(title, _PROPERTY)}::{_escaped(message, _DATA)}")


def _escaped(text: str, letters: Mapping[str, str]) -> str:
    return "".join(letters.get(letter, letter) for letter in text)


def summarize(environment: Mapping[str, str], markdown: str) -> None:
    """Add to the summary of the job, if the runner has one."""
    path = environment.get("GITHUB_STEP_SUMMARY", "")
    if path:
        with _reported("GITHUB_STEP_SUMMARY", path), Path(path).open("a", encoding="utf-8") as file:
            file.write(f"{markdown}\n")


def pull_of(environment: Mapping[str, str]) -> IssueRef:
    """The pull request that the workflow runs for. Raises UsageError if there is none."""
    path = environment.get("GITHUB_EVENT_PATH", "")
    if not path:
        raise click.UsageError("name a pull request: ecos check 'OWNER/REPO#12'")
    event = environment.get("GITHUB_EVENT_NAME", "").removesuffix("_target")
    with _reported("GITHUB_EVENT_PATH", path):
        body = Path(path).read_bytes()
    try:
        meaning = translate(event, DeliveryId("event"), body, Texts(lambda: os.urandom(SALT_BYTES)))
    except Malformed as malformed:
        raise Misconfigured(f"GITHUB_EVENT_PATH: {path}: {malformed}") from None
    inbound = meaning.inbound if isinstance(meaning, Translated) else None
    match inbound:
        case ItemWritten(source, item) if source.repository is not None:
            return IssueRef(source.repository.name, item.id.number)
        case MergeGroupChanged(source, pull) if source.repository is not None:
            return IssueRef(source.repository.name, pull.number)
        case _:
            raise click.UsageError(
                f"the event {event!r} is about no pull request: run on pull_request, "
                "or name one: ecos check 'OWNER/REPO#12'"
            )


@contextmanager
def _reported(name: str, path: str) -> Iterator[None]:
    """Raises Misconfigured if the file in the variable ``name`` cannot be used."""
    try:
        yield
    except OSError as error:
        raise Misconfigured(f"{name}: {path}: {error.strerror}") from None
