"""Words what the runner posts in the user's name: titles, commit subjects, descriptions and reports of repairs.

Only the last lines of a description state links. What an agent, the issue or the repository supplies is disarmed.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from bot.errors import Outage
from bot.features.claims.runs.arguments import Job, Joint
from bot.github.own.agent_mark import write_agent_mark
from bot.github.writes.marker import digest
from bot.runner.disarm import disarm_text, disarm_words, quote_disarmed
from bot.text.escape import quoted
from bot.text.hidden import without_hidden, without_invisible
from bot.text.links import read_links
from bot.text.markdown.reader import LENGTH_LIMIT, read
from bot.text.outline import outline
from bot.text.plain import shortened
from bot.text.relations import grammar
from bot.text.templates import Macros, Texts
from bot.vocabulary import Language

TITLE_LENGTH = 256
PART_LENGTH = 8_000
"""Characters of each part of a description. All parts together stay below GitHub's limit of 65,536."""
_ENTRY_LENGTH = 500
_SECTION_SHARE = 20
"""A section takes at most this part of the room that a description has left, so that later issues fit too."""
_TEXTS = Texts(__file__)
_BULLET = r"(?:[-+*]|[0-9]{1,9}[.)])[ \t]+"
_LIST_ENTRY = re.compile(
    rf"^(?P<bullet>[ \t]*{_BULLET})(?:\[[ xX]\][ \t])?"
    rf"(?P<words>.*(?:\n[ \t]+(?!{_BULLET}|```|~~~)\S.*)*)",
    re.MULTILINE,
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """What a reviewer is told about one push. Its texts must have no secrets."""

    profile: str
    summary: str = ""
    tests: Sequence[str] = ()
    """The commands that passed."""
    ignored: Sequence[str] = ()
    broke_off: bool = False


def write_title(job: Job) -> str:
    """Return the issue's title as one line, in which "Fixes #3" closes nothing."""
    line = " ".join(without_invisible(job.title).split()) or f"Issue {job.number}"
    return disarm_words(line)[:TITLE_LENGTH]


def write_subject(job: Job) -> str:
    """Return the subject of a commit. It has no words of the agent, which could not be marked there."""
    if not job.turn:
        return write_title(job)
    return f"{_get_texts(job).repair_subject(reasons=job.needs_repair)} {write_title(job)}"


def write_mark(job: Job, report: Report) -> str:
    """Return the hidden line of the description or comment that has this report."""
    return write_agent_mark(digest(f"{job.turn} {report}"))


def write_comment(job: Job, report: Report) -> str:
    """Return the report on a push to a pull request that was open already."""
    texts = _get_texts(job)
    return _join_blocks(
        texts.repair_broke_off() if report.broke_off else "",
        texts.updated_by(profile=report.profile),
        _write_report(job, report),
    )


def write_description(job: Job, report: Report, issue: str = "", template: str = "") -> str:
    """Return the description of a new pull request. ``issue`` is the text of its issue."""
    texts = _get_texts(job)
    criteria = "\n".join(f"- {criterion}" for criterion in _find_criteria(issue))
    # GitHub knows its keywords only in English.
    trailers = (f"Closes #{job.number}", *(f"Depends-On: {item}" for item in job.depends_on))
    ending = _join_blocks(texts.issue_heading(), "\n".join(trailers))
    length = PART_LENGTH
    while True:
        description = _join_blocks(
            texts.broke_off() if report.broke_off else "",
            texts.written_by(profile=report.profile),
            _write_report(job, report, length),
            _write_quote(texts.criteria(), criteria, length),
            _write_template(template, ending, length),
            ending,
        )
        # ecos stops reading after many lines or much markup, and would miss the trailers.
        if length == 1 or _read_statements(description) == _read_statements(ending):
            return description
        length //= 2


def write_joint_title(job: Job, joint: Joint) -> str:
    """Return the title of a plan's pull request."""
    line = " ".join(without_invisible(joint.title).split()) or _get_texts(job).joint_title()
    return disarm_words(line)[:TITLE_LENGTH]


def write_joint_opening(job: Job, joint: Joint, template: str) -> str:
    """Return what a plan's pull request says before the sections of its issues."""
    return _join_blocks(
        write_agent_mark(digest(joint.branch)),
        _get_texts(job).joint_opening(),
        _write_template(template, f"Closes #{job.number}", PART_LENGTH),
    )


def add_section(description: str, job: Job, report: Report, issue: str) -> str:
    """Return the description of a plan's pull request with the section of ``job``, unless it has that.

    ``issue`` is the issue's text. Raises Outage if not even the lines that close the issue fit.
    """
    mark = write_agent_mark(digest(f"section {job.number}"))
    if mark in description:
        return description
    elsewhere = (item for item in job.depends_on if not item.startswith(f"{job.repository}#"))
    trailers = "\n".join((f"Closes #{job.number}", *(f"Depends-On: {item}" for item in elsewhere)))
    ending = _join_blocks(mark, trailers)
    for length in (PART_LENGTH, 2_000, 500, 120):
        section = _write_section(job, report, issue, length)
        if _is_read(ending, _join_blocks(description, *[section] * _SECTION_SHARE, ending)):
            return _join_blocks(description, section, ending)
    # What people wrote may hide all that follows it, as an open code block does.
    for shortest in (_join_blocks(description, ending), _join_blocks(ending, description)):
        if _is_read(ending, shortest):
            return shortest
    raise Outage(f"the description of the pull request has no room for {job.item}: shorten it")


def _write_section(job: Job, report: Report, issue: str, length: int) -> str:
    texts = _get_texts(job)
    criteria = "\n".join(f"- {criterion}" for criterion in _find_criteria(issue))
    return _join_blocks(
        f"# {quoted(write_title(job), TITLE_LENGTH)}",
        texts.broke_off() if report.broke_off else "",
        texts.section_by(profile=report.profile),
        _write_report(job, report, length),
        _write_quote(texts.criteria(), criteria, length),
        texts.issue_heading(),
    )


def _is_read(ending: str, description: str) -> bool:
    """Tell whether GitHub takes ``description``, and ecos finds the links of ``ending`` in it."""
    if len(description) > LENGTH_LIMIT:
        return False
    found = _read_statements(description)
    return all(link in found for link in _read_statements(ending)[:-1])


def _write_report(job: Job, report: Report, length: int = PART_LENGTH) -> str:
    texts = _get_texts(job)
    return _join_blocks(
        write_mark(job, report),
        _write_quote(texts.summary(), report.summary, length) or texts.no_summary(),
        texts.tests_heading(),
        _write_list(texts.tests_passed(), report.tests, length) or texts.no_tests(),
        _write_list(texts.ignored(), report.ignored, length),
    )


def _find_criteria(issue: str) -> list[str]:
    """Find the entries under a heading such as "Acceptance criteria", with or without a box."""
    boxed = _LIST_ENTRY.sub(_write_as_box, issue)
    entries = outline(read(boxed), grammar(), _ENTRY_LENGTH)
    return [boxed[entry.start : entry.end] for entry in entries if entry.criterion]


def _write_as_box(entry: re.Match[str]) -> str:
    return f"{entry['bullet']}[ ] {' '.join(entry['words'].split())}"


def _write_template(template: str, ending: str, length: int) -> str:
    """Return the template ready to be filled in, or quoted if it would change what the description states.

    A placeholder such as "Depends on: TBD" would hold the pull request, and an open code block would hide ``ending``.
    """
    text = shortened(disarm_text(without_hidden(template)).strip(), length)
    if text and _read_statements(_join_blocks(text, ending)) != _read_statements(ending):
        return _write_quote("", text, length)
    return text


def _read_statements(text: str) -> list[object]:
    """Return the links that ``text`` states, and last the number of statements that ecos cannot read."""
    statements = read_links(read(text), grammar(), description=True)
    links = [(claim.relation, claim.inverse, claim.mention) for claim in statements.claims]
    return [*links, len(statements.unread)]


def _write_list(introduction: str, entries: Sequence[str], length: int) -> str:
    """Return ``entries`` as code below their introduction, or nothing if there are none."""
    text = "\n".join(f"- {quoted(disarm_words(entry), _ENTRY_LENGTH)}" for entry in entries)
    if len(text) > length:
        # A cut inside a line would leave its words outside of code.
        text = text[:length].rpartition("\n")[0] + "\n- …"
    return text and _join_blocks(introduction, text)


def _write_quote(introduction: str, text: str, length: int) -> str:
    """Return ``text`` quoted below its introduction, or nothing if it is empty."""
    return text and _join_blocks(introduction, shortened(quote_disarmed(text), length))


def _join_blocks(*blocks: str) -> str:
    return "\n\n".join(filter(None, blocks))


def _get_texts(job: Job) -> Macros:
    return _TEXTS[Language(job.language)]
