"""Stories: a YAML file with an ecosystem, acts with dates, and expectations.

The schema is in ``docs/dev/story.md``. The loader checks the structure, and names the line of a mistake. The auditor
checks the expectations.
"""

from collections.abc import Iterator, Mapping
from copy import replace
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Any

import yaml

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import PERMISSIONS_BY_ROLE_NAME, Instant, Relation, Visibility
from bot.config.document import UNINTENDED_COMMENT_ADVICE, Entry, find_number_read_as_comment, parse_document
from bot.config.plain_text import NotTextError, read_text
from bot.lab.sandbox.model.check_records import CONCLUSIONS, JOB_ENDINGS, STATES
from bot.lab.sandbox.model.records import CLOSED_AS, REVIEW_STANCES
from bot.lab.sandbox.shapes.issue import CONTENTS
from bot.lab.sandbox.stories.ecosystem import Ecosystem, read_ecosystem
from bot.lab.sandbox.stories.table import Table, each, table_of
from bot.record.session import NoteConsistencyStrategy, NoteKind

Fields = Mapping[str, Any]
_CHOICES = {
    "conclusion": (*CONCLUSIONS, *JOB_ENDINGS),
    "content": CONTENTS,
    "needs": ("webhooks", "app"),
    "reason": CLOSED_AS,
    "state": STATES,
    "strategy": tuple(NoteConsistencyStrategy),
    "verdict": REVIEW_STANCES,
}


@dataclass(frozen=True, slots=True)
class StoryAct:
    """``subject`` and ``fields`` are as written: labels are known only while playing.

    ``rests``: everything that it starts has to end before the next act.
    """

    at: Instant
    by: str
    verb: str
    subject: str
    fields: Fields
    label: str | None
    line: int
    rests: bool = True


@dataclass(frozen=True, slots=True)
class Expectation:
    """Data only: the ``kind`` and its fields. The auditor checks it."""

    kind: str
    fields: Fields
    line: int

    @property
    def negative(self) -> bool:
        return self.kind.startswith("no-")


@dataclass(frozen=True, slots=True)
class Story:
    """``policy`` is as written, in the format of an ``ecosystem.yml``; None if the story has none.

    ``doubts``: places that YAML reads otherwise than most people mean them.
    """

    name: str
    starts: Instant
    ecosystem: Ecosystem
    acts: tuple[StoryAct, ...]
    expect: tuple[Expectation, ...]
    policy: Entry | None = None
    doubts: tuple[str, ...] = ()


VERBS: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "open": (("title",), ("body", "number")),
    "open-pull": (("title",), ("body", "number", "files", "fork", "base", "head")),
    "comment": (("body",), ()),
    "review": ((), ("body", "verdict")),
    "dismiss": ((), ()),
    "review-comment": (("body",), ()),
    "edit": ((), ("title", "body", "base")),
    "delete": ((), ()),
    "pin": ((), ()),
    "unpin": ((), ()),
    "react": (("content",), ()),
    "unreact": (("content",), ()),
    "close": ((), ("completed", "reason")),
    "reopen": ((), ()),
    "merge": ((), ()),
    "push": ((), ("files", "rebase")),
    "write": (("path", "body"), ()),
    "remove": (("path",), ()),
    "rerun": ((), ("check",)),
    "press": (("check", "button"), ()),
    "queue": ((), ()),
    "unqueue": ((), ()),
    "require": (("check",), ()),
    "unrequire": (("check",), ()),
    "workflow": (("name", "conclusion"), ("pull", "summary")),
    "check-run": (("name", "conclusion"), ("pull", "summary")),
    "status": (("name", "state"), ("pull", "summary")),
    "transfer": (("to",), ()),
    "label": (("name",), ()),
    "unlabel": (("name",), ()),
    "assign": ((), ("user",)),
    "unassign": ((), ("user",)),
    "sub-issue": (("of",), ("replace",)),
    "un-sub-issue": (("of",), ()),
    "block": (("on",), ()),
    "unblock": (("on",), ()),
    "rename": (("name",), ()),
    "visibility": (("to",), ()),
    "archive": ((), ()),
    "unarchive": ((), ()),
    "transfer-repository": (("to",), ()),
    "delete-repository": ((), ()),
    "role": (("user", "is"), ()),
    "install": ((), ("repositories",)),
    "choose": (("repositories",), ()),
    "suspend": ((), ()),
    "unsuspend": ((), ()),
    "uninstall": ((), ()),
    "rename-account": (("login",), ()),
}
"""Each verb of an act, with its required and optional fields."""
AGENT_VERBS: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "claim": ((), ("for",)),
    "done": ((), ()),
    "ask": (("body",), ()),
    "session": (("notes",), ("strategy", "dies")),
    "take-over": ((), ()),
}
"""The same for the acts of agents, which call ecos and not GitHub."""

KINDS: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "link": (("from", "to"), ("relation",)),
    "no-link": (("from", "to"), ("relation",)),
    "native": (("from", "to", "relation"), ()),
    "no-native": (("from", "to", "relation"), ()),
    "sub-issues": (("of", "count"), ()),
    "comment": (("on",), ("count", "contains")),
    "no-comment": (("on",), ()),
    "pinned": (("on",), ()),
    "no-pinned": (("on",), ()),
    "reply": (("to",), ("contains",)),
    "no-reply": (("to",), ()),
    "reaction": (("to", "content"), ()),
    "no-reaction": (("to",), ("content",)),
    "state": (("of", "is"), ()),
    "check": (("on",), ("name", "is", "contains", "lacks")),
    "no-check": (("on",), ("name", "is", "contains")),
    "mergeable": (("on",), ()),
    "no-mergeable": (("on",), ()),
    "edits": (("on", "at-most"), ()),
    "section": (("on",), ("contains", "lacks")),
    "no-section": (("on",), ("contains",)),
    "text": (("on", "contains"), ()),
    "no-text": (("contains",), ("on", "in")),
}
"""Each kind of expectation, with its required and optional fields."""
LAST = " last"
"""After the name of an item: the newest comment of the App on it."""
NATIVE = ("sub-issue", "blocked-by")
"""GitHub's own relations: the first end is a sub-issue of, or blocked by, the second."""
MOST_BYTES = 25_000_000


def load_story(path: Path, *, needs_acts: bool = True) -> Story:
    """Reads and checks a file. Raises OSError, and Misconfigured naming file and line."""
    try:
        return parse_story(read_text(path, MOST_BYTES), path.name, needs_acts=needs_acts)
    except NotTextError as error:
        raise Misconfigured(f"{path.name}: {error}") from None


def parse_story(text: str, source: str, *, needs_acts: bool = True) -> Story:
    """Checks the text of a story. Raises Misconfigured naming ``source`` and line.

    Without ``needs_acts``, the story will not be played, so it may leave out its acts and expectations.
    """
    top = table_of(parse_document(text, source, is_prose=True))
    if needs_acts:
        top.allow(("name", "ecosystem", "acts", "expect"), ("policy",))
    else:
        top.allow(("name", "ecosystem"), ("acts", "expect", "policy"))
    acts = tuple(act for one in top.tables("acts") for act in _acts(one))
    if needs_acts and not acts:
        raise top["acts"].build_mistake("a story needs at least one act")
    for before, after in pairwise(acts):
        if after.at < before.at:
            raise _mistake(source, after, "this act is earlier than the one before it")
    expect = tuple(_expectation(one) for one in top.tables("expect"))
    _check_labels(source, acts, expect)
    ecosystem, policy = read_ecosystem(top.table("ecosystem")), top.rows.get("policy")
    doubts = tuple(_lost_numbers(top.entry.node, source))
    starts = acts[0].at if acts else Instant(0)
    return Story(top.text("name"), starts, ecosystem, acts, expect, policy, doubts)


def _acts(one: Table) -> Iterator[StoryAct]:
    """One act, or all repetitions of one, spread over ``within`` seconds; only the last of them ``rests``.

    ``queue`` may have a list: they are repetitions too.
    """
    if "queue" in one and isinstance(one["queue"].value, list):
        pulls = list(one["queue"].iter_list('["api#12"]'))
        for pull in pulls:
            made = _act(replace(one, rows={**one.rows, "queue": pull}))
            yield replace(made, rests=pull is pulls[-1])
        return
    if "repeat" not in one:
        yield _act(one)
        return
    seconds = one.whole("within") if "within" in one else 0
    if seconds < 0:
        raise one["within"].build_mistake("must be a number of seconds, 0 or more")
    rows = {key: row for key, row in one.rows.items() if key != "within"}
    acts = [_act(row) for _, row in each(replace(one, rows=rows), "repeat")]
    for nth, act in enumerate(acts, start=1):
        at = Instant(act.at + 1000 * seconds * (nth - 1) // len(acts))
        yield replace(act, at=at, rests=nth == len(acts))


def _act(one: Table) -> StoryAct:
    known = VERBS | AGENT_VERBS
    verbs = [key for key in one.rows if key in known]
    if len(verbs) != 1:
        raise one.entry.build_mistake(f"an act has exactly one of {', '.join(known)}")
    verb = verbs[0]
    needed, optional = known[verb]
    one.allow(("at", "by", verb, *needed), (*optional, "as") if verb in VERBS else optional)
    fields = {name: _field(one, name) for name in (*needed, *optional) if name in one}
    if verb == "role":
        fields["is"] = one["is"].parse_choice(PERMISSIONS_BY_ROLE_NAME)
    if verb == "visibility":
        fields["to"] = one["to"].parse_choice(Visibility)
    return StoryAct(one.date("at"), one.text("by"), verb, one.text(verb), fields, one.maybe("as"), one.entry.line)


def _field(one: Table, name: str) -> Any:
    match name:
        case "completed" | "replace" | "fork" | "dies" | "rebase":
            return one.flag(name, default=False)
        case "number" | "count" | "at-most":
            return one.whole(name)
        case "repositories":
            return [row.parse_name() for row in one[name].iter_list("[api]")]
        case "files":
            return {path: _contents(row) for path, row in one[name].iter_mapping("{README.md: a text}")}
        case "notes":
            return [note for row in one.tables(name) for note in _notes(row)]
        case _ if name in _CHOICES:
            return one[name].parse_choice(_CHOICES[name])
        case _:
            return one.text(name)


def _notes(row: Table) -> list[tuple[str, str]]:
    row.allow((), tuple(NoteKind))
    return [(kind, row.text(kind)) for kind in row.rows]


def _contents(row: Entry) -> str | None:
    """The text of a file; an empty row removes the file."""
    if row.value is not None and not isinstance(row.value, str):
        raise row.build_mistake("must be a text: write | before lines of YAML")
    return row.value


def _expectation(one: Table) -> Expectation:
    kind = one["kind"].parse_choice(KINDS)
    needed, optional = KINDS[kind]
    one.allow(("kind", *needed), (*optional, "because", "needs"))
    fields = {name: _field(one, name) for name in one.rows if name != "kind"}
    if "relation" in one:
        known = NATIVE if kind.endswith("native") else tuple(map(str, Relation))
        fields["relation"] = one["relation"].parse_choice(known)
    if kind in ("check", "no-check") and "is" in one:
        fields["is"] = one["is"].parse_choice((*CONCLUSIONS, "queued", "in_progress"))
    return Expectation(kind, fields, one.entry.line)


def _check_labels(source: str, acts: tuple[StoryAct, ...], expect: tuple[Expectation, ...]) -> None:
    """A label is given once, and an expectation about an act names one that exists."""
    known: set[str] = set()
    for act in acts:
        if act.label in known:
            raise _mistake(source, act, f"two acts are called {act.label}")
        known |= {act.label} if act.label else set()
    for one in expect:
        if one.kind.endswith(("reply", "reaction")) and one.fields["to"] not in known:
            raise _mistake(source, one, f"no act is called {one.fields['to']}")


def _mistake(source: str, where: StoryAct | Expectation, words: str) -> Misconfigured:
    return Misconfigured(f"{source}, line {where.line}: {words}")


def _lost_numbers(node: yaml.Node | None, source: str) -> Iterator[str]:
    """The places below ``node`` where YAML takes the number of an item for a comment."""
    lost = find_number_read_as_comment(node) if node else None
    if node and lost:
        yield f"{source}, line {node.end_mark.line + 1}: {UNINTENDED_COMMENT_ADVICE.format(lost)}"
    for one in node.value if isinstance(node, yaml.CollectionNode) else ():
        for part in one if isinstance(one, tuple) else (one,):
            yield from _lost_numbers(part, source)
