"""The result of a run of a story, for comparison with another run: what people see, and the state of ecos.

It leaves out only what may differ between runs with the same result: ids, times, the order among equals, and how far
the preflight in a draft had got when a person approved it.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from bot.lab.audit.checks import words_of
from bot.lab.audit.evidence import Evidence
from bot.lab.audit.journal_file import Comment, Target, is_ours, read_lines
from bot.lab.audit.ledger_file import Json
from bot.lab.audit.logbook import Place, place_of
from bot.lab.audit.sections import standing_section, theirs
from bot.lab.audit.standing_links import INFERRED, Link, Origin, Proof
from bot.lab.sandbox.model.merging import PASSED

Projection = Counter[str]
"""Sentences, and how often each is true."""

FULL = 100
"""How many sub-issues an issue can have on GitHub."""
_TIME = re.compile(r"\d{4}-\d\d-\d\d(?: \d\d:\d\d UTC)?")
_ADDRESS = re.compile(r"https?://[^/\s)]+")
_DRAFT = re.compile(r"(?<=`)[0-9a-f]{8}(?=`)|(?<=/ecos approve )[0-9a-f]{8}\b|(?<=/ecos reject )[0-9a-f]{8}\b")
_RUN = re.compile(r"(?<=/actions/runs/)\d+")
_COMMIT = re.compile(r"(?<=/blob/)[0-9a-f]{40}")
_PREFLIGHT = re.compile(r"\n*<!-- ecos:section note .*?<!-- ecos:end note [^>]*-->", re.DOTALL)
_MARKER = re.compile(r"\n*<!-- ecos:[^>]*-->\s*")


def project(evidence: Evidence, journal: Path) -> Projection:
    """``journal``: names each comment by its author, since ids differ between runs."""
    view = _View(evidence, dict(_comment_names(journal, evidence.scene.bot)))
    kinds = (_links, _states, _labels, _natives, _comments, _bodies, _comment_pins, _felt, _checks)
    return Counter(sentence for kind in kinds for sentence in kind(view))


def differences(calm: Projection, wild: Projection) -> tuple[str, ...]:
    """A sentence for each thing that is in only one of the two."""
    return (
        *(f"only in the calm run: {one}" for one in sorted((calm - wild).elements())),
        *(f"only under chaos: {one}" for one in sorted((wild - calm).elements())),
    )


@dataclass(frozen=True, slots=True)
class _View:
    evidence: Evidence
    comments: Mapping[int, str]

    def item(self, place: Place) -> str:
        return self.evidence.spell(self.evidence.now_at(place))

    def target(self, target: Target) -> str:
        place, comment = target
        on = f", {self.comments.get(comment, 'a comment')}" if comment else ""
        if comment and (own := self.evidence.journal.comments.get(comment)):
            on = f", the comment of ecos that says {_text(own)!r}"
        return f"{self.item(place)}{on}"

    def gone(self, place: Place) -> bool:
        return place in self.evidence.journal.removed or place in self.evidence.moves


def _comment_names(journal: Path, bot: str) -> Iterator[tuple[int, str]]:
    """The n-th comment of a person on an item is the same one in every run."""
    count = Counter[tuple[str, int, int]]()
    for line in read_lines(journal):
        effect = line.get("effect")
        if effect and effect["kind"] == "comment-created" and not is_ours(line, bot):
            key = (effect["by"], effect["repo"], effect["number"])
            count[key] += 1
            yield effect["id"], f"comment {count[key]} of {effect['by']}"


def _links(view: _View) -> Iterator[str]:
    """Each link with its evidence: words, author and right, or a command."""
    standing = view.evidence.standing
    for origin, proofs in standing.proofs.items():
        for link, proof in proofs.items():
            held = " (held back)" if proof.text in standing.overruled.get(link, set()) else ""
            yield f"link {_link(view, link)}: {_proof(view, origin, proof)}{held}"
    declared = dict(_declarations(view))
    for link in standing.declared:
        yield f"link {_link(view, link)}: by command, {declared.get(link)}"


def _link(view: _View, link: Link) -> str:
    return f"{view.item(link.source)} {link.relation} {view.item(link.target)}"


def _proof(view: _View, origin: Origin, proof: Proof) -> str:
    text = view.evidence.file.texts.get(proof.text)
    words = "(erased)" if text is None else repr(text[proof.start : proof.end])
    place, comment = origin
    where = view.target((place, None if comment in (0, INFERRED) else comment))
    return f"{_neutral(words)} in {where}, by {proof.login} with right {proof.right}"


def _declarations(view: _View) -> Iterator[tuple[Link, str]]:
    """The last declaration of a link says who confirmed it."""
    for fact in view.evidence.book.facts_in_effect():
        if fact["kind"] == "link-declared":
            linked, by = fact["data"]["link"], fact["data"]["provenance"]
            link = Link(place_of(linked["source"]), linked["relation"], place_of(linked["target"]))
            yield link, f"{by['login']} with right {by['right']}"


def _states(view: _View) -> Iterator[str]:
    """The newest state that ecos has seen of each item that still exists, and that is linked or had an event."""
    newest = _newest(view)
    for place in newest.keys() & set(_concerned(view)):
        if not view.gone(place):
            item = newest[place]
            title = view.evidence.file.texts.get(item["title"])
            yield f"item {view.item(place)} is {item['state']}, {title!r}"


def _newest(view: _View) -> dict[Place, Json]:
    """Each item as ecos saw it last."""
    newest: dict[Place, Json] = {}
    for fact in view.evidence.book.facts_in_effect():
        if fact["kind"] == "item-observed":
            item = fact["data"]["item"]
            known = newest.setdefault(place_of(item["id"]), item)
            if item["updated_at"] >= known["updated_at"]:
                newest[place_of(item["id"])] = item
    return newest


def _concerned(view: _View) -> Iterator[Place]:
    """Items that are linked, listed or had an event. One that a text named for a moment may be known in one run."""
    standing = view.evidence.standing
    for link in [*standing.declared, *(link for one in standing.proofs.values() for link in one)]:
        yield from (link.source, link.target)
    for inbound in view.evidence.book.received.values():
        listed = inbound["data"]["items"] if inbound["kind"] == "page-listed" else [inbound["data"]]
        for item in (one.get("item") for one in listed):
            if item and "id" in item:
                yield place_of(item["id"])


def _labels(view: _View) -> Iterator[str]:
    for (place, label), on in view.evidence.journal.labels.items():
        if on and not view.gone(place):
            yield f"label {label} on {view.item(place)}"


def _natives(view: _View) -> Iterator[str]:
    """An issue has one parent, and a parent 100 sub-issues: which ones it gets depends on the order among equals.

    Two closed issues have a relation only if ecos made it before both were closed.
    """
    closed = {place for place, item in _newest(view).items() if item["state"] != "open"}
    shown = [
        (relation, source, target)
        for relation, source, target in view.evidence.journal.native
        if not view.gone(source) and not view.gone(target)
    ]
    children = Counter(target for relation, _, target in shown if relation == "sub-issue")
    for relation, source, target in shown:
        if closed.issuperset((source, target)):
            continue
        whose, parent = view.item(source), view.item(target)
        if relation == "sub-issue" and children[target] >= FULL:
            whose = f"one of the {children[target]}"
        elif relation == "sub-issue" and target in (parents := _parents(source, view)):
            parent = " or ".join(sorted(map(view.item, parents)))
        yield f"native {whose} {relation} {parent}"


def _parents(child: Place, view: _View) -> set[Place]:
    """Every parent that a confirmed link gives it."""
    links = view.evidence.standing.confirmed()
    return {one.target for one in links if (one.source, one.relation) == (child, "part-of")}


def _comments(view: _View) -> Iterator[str]:
    for comment in view.evidence.shown():
        yield f"comment on {view.item(comment.place)}: {_text(comment)}"


def _bodies(view: _View) -> Iterator[str]:
    """The bodies at the end: people's text as it is, the App's sections compared like its comments."""
    for place, bodies in view.evidence.journal.bodies.items():
        if not view.gone(place):
            text = theirs(bodies[-1].text)
            text = _MARKER.sub("", text) if place in view.evidence.journal.filed else text
            yield f"body of {view.item(place)}: {_neutral(text)!r}"
            section = standing_section(place, view.evidence)
            if section is not None:
                yield f"section in {view.item(place)}: {_lines(section)}"


def _comment_pins(view: _View) -> Iterator[str]:
    for place, comment in view.evidence.journal.pinned.items():
        if not view.gone(place):
            yield f"pinned on {view.item(place)}: {'ours' if comment in view.evidence.journal.comments else 'a person'}"


def _text(comment: Comment) -> str:
    text = comment.texts[-1]
    if "was approved." in text:
        text = _PREFLIGHT.sub("", text)
    return _lines(_MARKER.sub("", text))


def _lines(text: str) -> str:
    """Sorted: the order among equals is the one in which ecos learned of them."""
    return "\n".join(sorted(line for line in _neutral(text).splitlines() if line.strip()))


def _neutral(text: str) -> str:
    text = _RUN.sub("(run)", _ADDRESS.sub("", _TIME.sub("(time)", text)))
    return _DRAFT.sub("(draft)", text)


def _checks(view: _View) -> Iterator[str]:
    """Of open pull requests: the others keep what they said when they were merged or closed."""
    for place, pull in view.evidence.scene.pulls.items():
        for run in pull.checks if pull.open else ():
            text = f"{run.conclusion or run.status}: {_lines(words_of(run))}"
            yield f"check {run.name} on {view.item(place)} is {text}"
            yield _describe_check(run.name, view.item(place), passes=run.conclusion in PASSED)
        for status in pull.statuses if pull.open else ():
            text = _neutral(f"{status.state}: {status.description} {status.target_url}")
            yield f"status {status.context} on {view.item(place)} is {_COMMIT.sub('', text)}"
            yield _describe_check(status.context, view.item(place), passes=status.state == "success")


def _describe_check(name: str, item: str, *, passes: bool) -> str:
    """What a check run and a commit status have in common."""
    return f"verdict of {name} on {item}: {'passes' if passes else 'holds it'}"


def _felt(view: _View) -> Iterator[str]:
    for (target, content), count in view.evidence.journal.reactions.items():
        if count > 0 and not view.gone(target[0]):
            yield f"reaction {content} on {view.target(target)}"
