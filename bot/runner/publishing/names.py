"""Chooses the subject of a commit and the title of a pull request. Pure; secrets must be masked before.

Nothing can mark these as a model's words, and a merge copies them into its message. So they must trigger nothing.
"""

import re

from bot.basics.vocabulary import Language
from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import AttemptSpec
from bot.text.disarm import disarm_text, disarm_words
from bot.text.hidden_text import strip_invisible_characters
from bot.text.templates import MessageTemplates

MAX_TITLE_LENGTH = 256
"""GitHub's limit."""
MAX_NAME_LENGTH = 100
"""The length at which an agent's subject or title is cut. It is the usual limit of commitlint."""
SHORT_TITLE_LENGTH = 72
_TEXTS = MessageTemplates(__file__)
_REFERENCE = r"(?:(?:[\w.-]+/)?[\w.-]*\#|\bGH-|https?://\S+/(?:issues|pull)/)[0-9]+\b"
_LINKING_WORD = r"\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?|refs?|see|for|part[ ]of|depends[ -]on)"
_UNWANTED_PATTERN = re.compile(
    rf"""
      (?:\band[ ])? (?:(?<!^){_LINKING_WORD}:?[ ] | ^(?!fix\b){_LINKING_WORD}:?[ ])? (?:issue[ ])?
      {_REFERENCE} (?:(?:,|[ ]and)[ ]{_REFERENCE})*
    | ^(?:issue|ticket)[ ][0-9]+[ ]?[:—–-] | ^(?:(?:fixup|squash|amend)![ ])+
    | \[(?:(?:skip|no)[ _-](?:ci|actions)|(?:ci|actions)[ _-]skip)\] | \*+NO_CI\*+
    | (?:\b(?:co-authored|signed-off|reviewed|acked|tested|approved)-by|\becos-(?:issue|dropped|repairs)
        |\bskip-checks|\brelease-as|\bdepends-on|\bon-behalf-of):.*
    | \bThis[ ]reverts[ ]commit\b.*
    | /?\b(?:cc|thanks)(?:,?[ ]@[\w/-]+)+ | (?<!\w)@(?=\w)
    """,
    re.IGNORECASE | re.VERBOSE,
)
_LEFTOVER_PATTERN = re.compile(r"[(\[][ ,]*\0[\0 ,]*[)\]]| ?\0(?=[:,])|[ ,;:–—-]*\0[\0 .,;]*$|\0")
"""Matches the place of removed words, which has a NUL, with the brackets and commas that belonged to them."""
_NO_NAME_PATTERN = re.compile(
    r"[a-zà-ÿ]+[:.]?|\([^()]*\)|(?:n/a|none|unchanged|not (?:needed|applicable)|same as before|sans objet"
    r"|no (?:\w+ )?change[sd]?(?: needed| required| made)?|(?:aucune?|pas de) (?:changement|modification)s?)"
    r"(?: ?[(.,;–—-].*)?",
    re.IGNORECASE,
)
"""Matches a single word, and what a model writes into a line that it should have left out."""
_TITLE_MARK_PREFIX = hash_text("title")
_TITLE_MARK_PATTERN = re.compile(f"^{render_agent_mark(f'{_TITLE_MARK_PREFIX}[0-9a-f]+')}", re.MULTILINE)
_TITLE_REQUEST_PATTERN = re.compile(
    r"\b(?:retitle|title|titre|intitul\w+|(?:rename|name|call|renomm\w+) (?:\w+ )?(?:pull request|PR))\b", re.IGNORECASE
)


def clean_name(words: str) -> str:
    """Return an agent's subject or title as one short line without references, mentions, trailers and marks for CI."""
    line = _to_line(words)[: 2 * MAX_TITLE_LENGTH]
    # Each removal may join the rest into something new.
    while (shorter := _to_line(_LEFTOVER_PATTERN.sub("", _UNWANTED_PATTERN.sub("\0", line))).strip(" ,;")) != line:
        line = shorter.removeprefix(": ")
    if len(line) > MAX_NAME_LENGTH:
        line = line[:MAX_NAME_LENGTH].rsplit(" ", 1)[0]
    says_something = re.search(r"\w", line) and not _NO_NAME_PATTERN.fullmatch(line)
    return disarm_text(line) if says_something else ""


def _to_line(words: str) -> str:
    return "".join(filter(str.isprintable, " ".join(strip_invisible_characters(words).split())))


def render_issue_title(spec: AttemptSpec) -> str:
    """Return the issue's title as one line, in which "Fixes #3" closes nothing."""
    return disarm_words(_to_line(spec.title) or f"Issue {spec.number}")[:MAX_TITLE_LENGTH]


def _render_plan_title(spec: AttemptSpec) -> str:
    return disarm_words(_to_line(spec.joint.title))[:MAX_TITLE_LENGTH] if spec.joint else ""


def render_commit_subject(spec: AttemptSpec, subject: str = "") -> str:
    """Return the agent's ``subject``, or else one with the issue's title. A revert has that of its plan."""
    if cleaned := clean_name(subject):
        return cleaned
    if not spec.repair_number:
        # The issue of a revert has only numbers in its title, while its plan quotes the title of the reverted work.
        return (_render_plan_title(spec) if spec.revert else "") or render_issue_title(spec)
    return f"{_TEXTS[Language(spec.language)].repair_subject(reasons=spec.needs_repair)} {render_issue_title(spec)}"


def render_pull_title(spec: AttemptSpec, title: str = "", subject: str = "") -> str:
    """Return the agent's ``title`` or ``subject``, or else the title of a revert, a short plan's, or the issue's."""
    plan_title = _render_plan_title(spec)
    is_short = 0 < len(plan_title) <= SHORT_TITLE_LENGTH and not plan_title.endswith("…")
    is_fitting = is_short or (spec.revert and plan_title)
    return clean_name(title) or clean_name(subject) or (plan_title if is_fitting else render_issue_title(spec))


def mark_own_title(description: str, title: str) -> str:
    """Return ``description`` with the hidden line by which any runner can tell that no person wrote ``title``."""
    mark = render_agent_mark(_TITLE_MARK_PREFIX + hash_text(title))
    marked, count = _TITLE_MARK_PATTERN.subn(mark, description)
    return marked if count else f"{mark}\n\n{description}"


def may_replace_title(
    spec: AttemptSpec, context: ContextReport, *, title: str, description: str, new_title: str
) -> bool:
    """Return whether ``title`` is a runner's, or an open remark of a maintainer speaks of the title."""
    for remark in context.get("reviews", ()):
        text = remark.get("text") or ""
        # On a line of code, "title" means something in that code.
        is_about_title = new_title in text or (not remark.get("path") and _TITLE_REQUEST_PATTERN.search(text))
        if is_about_title and remark.get("origin") == "maintainer" and not remark.get("is_settled"):
            return True
    if _TITLE_MARK_PATTERN.search(description):
        return mark_own_title(description, title) == description
    return title in (render_issue_title(spec), _render_plan_title(spec))  # Earlier releases left no mark.
