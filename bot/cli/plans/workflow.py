"""Reads the event of a GitHub Actions workflow, and writes annotations and the job's summary.

An Actions runner executes every printed line that looks like a workflow command. So what people wrote is
printed only as the escaped text of an annotation.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-commands
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import click

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import DeliveryId, IssueRef
from bot.cli.output.formatting import print_safe_text
from bot.record.inbound import ItemWritten, MergeGroupChanged
from bot.record.text import SALT_BYTES
from bot.webhooks.translate import Malformed, Texts, TranslatedDelivery, translate

_MESSAGE_ESCAPES = {"%": "%25", "\r": "%0D", "\n": "%0A"}
_PROPERTY_ESCAPES = _MESSAGE_ESCAPES | {":": "%3A", ",": "%2C"}


def print_annotation(level: str, title: str, message: str) -> None:
    """Print an annotation for GitHub Actions. ``level`` is ``error``, ``warning`` or ``notice``."""
    print_safe_text(
        f"::{level} title={_escape_characters(title, _PROPERTY_ESCAPES)}::"
        f"{_escape_characters(message, _MESSAGE_ESCAPES)}"
    )


def _escape_characters(text: str, escapes: Mapping[str, str]) -> str:
    return "".join(escapes.get(character, character) for character in text)


def append_job_summary(environment: Mapping[str, str], markdown: str) -> None:
    """Append ``markdown`` to the summary of the GitHub Actions job, if the runner provides one."""
    path = environment.get("GITHUB_STEP_SUMMARY", "")
    if path:
        with _report_file_errors("GITHUB_STEP_SUMMARY", path), Path(path).open("a", encoding="utf-8") as file:
            file.write(f"{markdown}\n")


def read_pull_from_event(environment: Mapping[str, str]) -> IssueRef:
    """Return the pull request that the workflow runs for. Raises UsageError if its event is about none."""
    path = environment.get("GITHUB_EVENT_PATH", "")
    if not path:
        raise click.UsageError("name a pull request: ecos check 'OWNER/REPO#12'")
    event = environment.get("GITHUB_EVENT_NAME", "").removesuffix("_target")
    with _report_file_errors("GITHUB_EVENT_PATH", path):
        body = Path(path).read_bytes()
    try:
        meaning = translate(event, DeliveryId("event"), body, Texts(lambda: os.urandom(SALT_BYTES)))
    except Malformed as malformed:
        raise Misconfigured(f"GITHUB_EVENT_PATH: {path}: {malformed}") from None
    inbound = meaning.inbound if isinstance(meaning, TranslatedDelivery) else None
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
def _report_file_errors(name: str, path: str) -> Iterator[None]:
    """Turn an OSError within the block into Misconfigured, which names the variable ``name`` and its file ``path``."""
    try:
        yield
    except OSError as error:
        raise Misconfigured(f"{name}: {path}: {error.strerror}") from None
