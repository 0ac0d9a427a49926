"""The title and description of a pull request. They are posted in the user's name, so no agent writes them."""

import re

from bot.features.claims.runs.arguments import Job
from bot.text.hidden import without_invisible
from bot.text.templates import Texts
from bot.vocabulary import Language

TITLE_LENGTH = 256
_TEXTS = Texts(__file__)
_ACTIVE = re.compile(r"#(?=[0-9])|(?<!\w)@(?=\w)|(?<=\bGH)-(?=[0-9])|:(?=//)", re.IGNORECASE)
_LOOK_ALIKES = {"#": "＃", "@": "＠", "-": "‑", ":": "："}


def title_of(job: Job) -> str:
    """The issue's, without references and mentions: a squash merge makes it a commit's, where "Fixes #3" counts."""
    line = " ".join(without_invisible(job.title).split()) or f"Issue {job.number}"
    return _ACTIVE.sub(lambda sign: _LOOK_ALIKES[sign[0]], line)[:TITLE_LENGTH]


def body_of(job: Job, profile: str, *, tested: bool) -> str:
    """GitHub knows its keywords only in English."""
    trailers = (f"Closes #{job.number}", *(f"Depends-On: {item}" for item in job.depends_on))
    about = _TEXTS[Language(job.language)].written_by(profile=profile, tested=tested)
    return "\n\n".join((str(about), "\n".join(trailers)))
