"""Reads what an agent has marked in its own words: that no change is needed, its decisions, why it changed tests.

The marks are plain words, so that an agent needs no tool for them. Models translate and decorate them.
"""

import re
from typing import NamedTuple

NO_CHANGE_PREFIX = "Already done:"
DECISION_PREFIX = "DECISION:"
OBJECTION_PREFIX = "OBJECTION:"
CHANGED_TESTS_PREFIX = "CHANGED TESTS:"
SUBJECT_PREFIX = "COMMIT SUBJECT:"
TITLE_PREFIX = "PULL REQUEST TITLE:"

_NO_CHANGE_MARK = re.compile(r"[#*_`\s]*(?:already done|d[ée]j[àa] fait)[*_`\s]*:[\W_]*[^\W_]", re.IGNORECASE)
_DECISION_LINE = re.compile(
    r"[-+#*_`\s]*(?:[0-9]+[.)][*_`\s]+)?d[ée]cision(?: [0-9]+)?[*_`\s]*:(?:[*_`]+(?!\S))?(?P<words>.*)", re.IGNORECASE
)
_OBJECTION_PARAGRAPH = re.compile(
    r"^[-+#*_` \t]*(?:[0-9]+[.)][*_` ]+)?objections?(?: [0-9]+)?[*_` \xa0]*(?::(?:[*_`]+(?!\S))?|$)"
    r"\s*(.*(?:\n(?!#|changed tests)[ \t]*\S.*)*)",
    re.IGNORECASE | re.MULTILINE,
)
_CHANGED_TESTS_MARK = re.compile(
    r"[-+#*_`\s]*(?:changed tests?|tests? changed|tests? modifi[ée]s?)[*_`\s]*(?::(?:[*_`]+(?!\S))?|$)", re.IGNORECASE
)
_NAME_LINE = re.compile(
    r"[-+#*_` \t]*(?:(?P<subject>SUBJECT(?!`)|(?i:commit subject|sujet du commit))"
    r"|TITLE(?!`)|(?i:(?:pull request|PR) title|titre de la (?:pull request|PR)))"
    r"[*_`\s]*(?::(?:[*_`]+(?!\S))?|$)(?P<words>.*)"
)


class NamedSummary(NamedTuple):
    """An agent's summary, split into the names that it proposes and the rest."""

    subject: str
    title: str
    text: str


def split_off_names(summary: str) -> NamedSummary:
    """Take the marked lines with the commit's subject and the pull request's title out of ``summary``."""
    names: dict[str, str] = {}
    other_lines = []
    is_in_code = False
    lines = iter(summary.splitlines())
    for line in lines:
        is_in_code ^= line.lstrip().startswith(("```", "~~~"))
        match = _NAME_LINE.match(line)
        if match is None or (is_in_code and not line.startswith((SUBJECT_PREFIX, TITLE_PREFIX))):
            other_lines.append(line)
            continue
        words = match["words"].strip()
        if not words and line.startswith("#"):
            words = next(filter(None, map(str.strip, lines)), "")
        names["subject" if match["subject"] else "title"] = _remove_decoration(words)
    text = "\n".join(other_lines).strip() if names else summary
    return NamedSummary(names.get("subject", ""), names.get("title", ""), text)


def _remove_decoration(words: str) -> str:
    """Remove the quotes or the emphasis around ``words``, which may have begun before their mark."""
    for sign in ("**", "`", '"'):
        inner = words.removeprefix(sign).removesuffix(sign)
        if words.endswith(sign) and sign not in inner:
            words = inner
    return words


class AgentReport(NamedTuple):
    """An agent's summary, split into the decisions that it took in a person's place and the rest."""

    decisions: tuple[str, ...]
    summary: str

    def to_text(self) -> str:
        """Return a text that :func:`read_agent_report` reads. The decisions come first, so that a cut spares them."""
        lines = "\n".join(f"{DECISION_PREFIX} {decision}" for decision in self.decisions)
        return f"{lines}\n\n{self.summary}".strip()


def read_agent_report(text: str) -> AgentReport:
    """Split ``text`` at its lines that begin with "DECISION:". Lines that are indented further continue one."""
    decisions: list[str] = []
    other_lines = []
    decision_indent = None
    is_in_code = False
    for line in text.splitlines():
        words = line.strip()
        indent = len(line) - len(line.lstrip())
        is_in_code ^= words.startswith(("```", "~~~"))
        match = None if is_in_code else _DECISION_LINE.match(line)
        if match and match["words"].strip():
            decisions.append(match["words"].strip())
            decision_indent = indent
        elif words and decision_indent is not None and indent > decision_indent:
            decisions[-1] += f" {words}"
        else:
            other_lines.append(line)
            decision_indent = None
    summary = "\n".join(other_lines).strip() if decisions else text
    return AgentReport(tuple(dict.fromkeys(decisions)), summary)


def find_reason_for_changed_tests(summary: str) -> str:
    """Return the paragraphs of ``summary`` that follow the mark or heading "CHANGED TESTS", as one line."""
    return split_off_changed_tests(read_agent_report(summary).summary)[0]


def split_off_changed_tests(summary: str) -> tuple[str, str]:
    """Return the reason for changed tests in ``summary``, which has no decisions, as one line, and the rest."""
    reasons: list[list[str]] = []
    other_lines = []
    is_in_reason = False
    for line in summary.splitlines():
        if mark := _CHANGED_TESTS_MARK.match(line):
            reasons.append(line[mark.end() :].split())
            is_in_reason = True
        elif is_in_reason:
            is_in_reason = not line.startswith("#") if line.strip() else not reasons[-1]
            if is_in_reason:
                reasons[-1] += line.split()
        if not is_in_reason:
            other_lines.append(line)
    return " ".join(word for reason in reasons for word in reason), "\n".join(other_lines).strip()


def split_off_objection(summary: str) -> tuple[str, str]:
    """Return the paragraphs of ``summary`` that follow the mark or heading "OBJECTION" as one line, and the rest."""
    summary = "\n".join(summary.splitlines())
    words = " ".join(_OBJECTION_PARAGRAPH.findall(summary)).split()
    return " ".join(words), _OBJECTION_PARAGRAPH.sub("", summary).strip()


def find_no_change_report(summary: str) -> str:
    """Return ``summary`` without its headings if it begins by saying that no change is needed, or else nothing."""
    lines = [line for line in read_agent_report(summary).summary.splitlines() if line.strip()]
    for number in range(len(lines)):
        # The reason may be on the next line.
        if says_no_change_is_needed("\n".join(lines[number : number + 2])):
            return "\n".join(lines[number:])
        if not lines[number].startswith("#"):
            break  # Further down, the mark may be about only a part of the work.
    return ""


def says_no_change_is_needed(text: str) -> bool:
    """Return whether ``text`` begins with "Already done:", followed by a reason."""
    return _NO_CHANGE_MARK.match(text) is not None
