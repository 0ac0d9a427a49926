"""What a job of GitHub Actions leaves behind: annotations and a log. It has no title and no summary."""

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.acts import EndWorkflow
from bot.lab.sandbox.model.check_records import OUT_OF_TIME, WHY_UNSTARTED, Annotation
from bot.lab.sandbox.shapes.timestamps import iso

_EXIT_CODE = "Process completed with exit code 1."
_CANCELED = "The operation was canceled."
_TOO_LONG = "The job has exceeded the maximum execution time of 10m0s"
_ERRORS = {"failure": _EXIT_CODE, "timed_out": _CANCELED, "cancelled": _CANCELED, OUT_OF_TIME: _CANCELED}
"""The runner's last word on the step, by how the job ended."""


def write_annotations(act: EndWorkflow) -> tuple[Annotation, ...]:
    """Return the annotations of the job. Of the act's ``summary`` they have the last line."""
    if act.conclusion in WHY_UNSTARTED:
        return (_annotate(WHY_UNSTARTED[act.conclusion], "failure"),)
    error = _ERRORS.get(act.conclusion)
    messages = (act.summary or "").strip().splitlines()[-1:]
    if act.conclusion == OUT_OF_TIME:
        messages.append(_TOO_LONG)
    if error:
        messages.append(error)
    return tuple(_annotate(message, "failure" if error else "notice") for message in messages)


def _annotate(message: str, level: str) -> Annotation:
    """Make an annotation that is about no file, for which GitHub has the path ``.github``."""
    return Annotation(".github", 1, 1, level, message, title="")


def write_log(act: EndWorkflow, now: Instant) -> str:
    """Return the log of the job: a byte order mark, then lines with timestamps, some in colour."""
    lines = [
        "##[group]Runner Image",
        "Image: ubuntu-24.04",
        "##[endgroup]",
        f"##[group]Run {act.name}",
        f"\x1b[36;1m{act.name}\x1b[0m",
        "shell: /usr/bin/bash -e {0}",
        "##[endgroup]",
        *(act.summary or "").splitlines(),
    ]
    if act.conclusion in _ERRORS:
        lines.append(f"##[error]{_ERRORS[act.conclusion]}")
    lines += ["Post job cleanup.", "Cleaning up orphan processes"]
    timestamp = iso(now).replace("Z", ".0000000Z")
    return "\ufeff" + "".join(f"{timestamp} {line}\n" for line in lines)
