"""Which links exist: the auditor's own fold of the facts, without code of the state."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from bot.basics.vocabulary import Permission
from bot.lab.audit.ledger_file import Json
from bot.lab.audit.logbook import Place, place_of


class Link(NamedTuple):
    source: Place
    relation: str
    target: Place


class Proof(NamedTuple):
    """Words of one text, who wrote them and with what right."""

    text: str
    start: int
    end: int
    right: int
    login: str


Origin = tuple[Place, int]
"""An item and one of its comments, or 0 for its own text."""
INFERRED = -1
"""In place of a comment: the title and the branch of a pull request."""

Gone = Callable[[Place], bool]


@dataclass(slots=True)
class Standing:
    """``proofs``: by place of the text, then by link. ``native``: links that a person set on GitHub itself.

    By link, ``overruled``: texts that do not count, since the link was removed by command; ``vouched``: texts that
    somebody with the right confirmed; ``silenced``: where overruled texts were in a repository that was removed.
    """

    proofs: dict[Origin, dict[Link, Proof]] = field(default_factory=dict)
    declared: set[Link] = field(default_factory=set)
    native: set[Link] = field(default_factory=set)
    overruled: dict[Link, set[str]] = field(default_factory=dict)
    vouched: dict[Link, set[str]] = field(default_factory=dict)
    silenced: dict[Link, set[Origin]] = field(default_factory=dict)

    def fold(self, fact: Json) -> None:
        data = fact["data"]
        match fact["kind"]:
            case "evidence-stated":
                self.proofs[_origin(data["origin"])] = dict(_proved(data))
            case "links-inferred":
                inferred = _proved(data | {"evidence": data["inferences"]})
                self.proofs[place_of(data["pull"]), INFERRED] = dict(inferred)
            case "link-declared":
                link = _link(data["link"])
                self.declared.add(link)
                self.overruled.pop(link, None)
            case "link-declined":
                link = _link(data["link"])
                self.declared.discard(link)
                if not data.get("native_stays"):
                    self.native.discard(link)
                self.overruled[link] = {proof.text for proof in self.proved(link)}
            case "link-vouched":
                self.vouched[_link(data["link"])] = set(data["texts"])
            case "native-observed":
                self.native.add(_link(data["link"]))
            case "native-removed":
                self.native.discard(_link(data["link"]))
            case "item-removed" if data.get("linked"):
                self._carry(place_of(data["item"]), place_of(data["moved_to"]))
            case "item-removed":
                self._forget(lambda place: place == place_of(data["item"]))
            case "link-restored":
                link = _link(data["link"])
                places = self.silenced.get(link, set())
                read = {at for at in places if link in self.proofs.get(at, ())}
                self.silenced[link] = places - read
                texts = {self.proofs[at][link].text for at in read}
                self.overruled[link] = self.overruled.get(link, set()) | texts
            case "repository-removed":
                self._silence()
                self._forget(lambda place: place[0] == data["repo"])
            case _:
                pass

    def proved(self, link: Link) -> list[Proof]:
        return [proofs[link] for proofs in self.proofs.values() if link in proofs]

    def confirmed(self) -> frozenset[Link]:
        """Links that somebody with triage access or more stated or confirmed, except in overruled texts."""
        by_link = defaultdict[Link, list[Proof]](list)
        for proofs in self.proofs.values():
            for link, proof in proofs.items():
                by_link[link].append(proof)
        believed = {link for link, proofs in by_link.items() if self._believed(link, proofs)}
        return frozenset(self.declared | self.native | believed)

    def _believed(self, link: Link, proofs: list[Proof]) -> bool:
        overruled, vouched = self.overruled.get(link, set()), self.vouched.get(link, set())
        return any(
            (proof.right >= Permission.TRIAGE.value or proof.text in vouched) and proof.text not in overruled
            for proof in proofs
        )

    def _carry(self, gone: Place, to: Place) -> None:
        """Move what is stated at ``gone`` or about it to ``to``, except for texts that are there already."""

        def now(link: Link) -> Link:
            source, target = (to if end == gone else end for end in (link.source, link.target))
            return Link(source, link.relation, target)

        known = dict(self.proofs)
        self.proofs = {}
        for (place, comment), proofs in known.items():
            if place != gone or (to, comment) not in known:
                there = (to if place == gone else place, comment)
                self.proofs[there] = {now(link): proof for link, proof in proofs.items()}
        self.declared = set(map(now, self.declared))
        self.native = set(map(now, self.native))
        self.overruled = {now(link): texts for link, texts in self.overruled.items()}
        self.vouched = {now(link): texts for link, texts in self.vouched.items()}

    def _silence(self) -> None:
        """Store where overruled texts are: if their repository comes back, they are new texts with the same words."""
        for link, texts in self.overruled.items():
            for at, proofs in self.proofs.items():
                if link in proofs and proofs[link].text in texts:
                    self.silenced.setdefault(link, set()).add(at)

    def _forget(self, gone: Gone) -> None:
        """Remove the texts that are there, and every link to or from there."""
        self.proofs = {
            origin: {link: one for link, one in proofs.items() if not _touches(link, gone)}
            for origin, proofs in self.proofs.items()
            if not gone(origin[0])
        }
        self.declared = {link for link in self.declared if not _touches(link, gone)}
        self.native = {link for link in self.native if not _touches(link, gone)}


def standing(facts: Iterable[Json]) -> Standing:
    links = Standing()
    for fact in facts:
        links.fold(fact)
    return links


def _proved(data: Json) -> Iterator[tuple[Link, Proof]]:
    for one in data["evidence"]:
        words, by = one["words"], data["provenance"]
        proof = Proof(words["text"], words["start"], words["end"], by["right"], by["login"])
        yield _link(one["link"]), proof


def _link(data: Json) -> Link:
    return Link(place_of(data["source"]), data["relation"], place_of(data["target"]))


def _origin(data: Json) -> Origin:
    return place_of(data["item"]), data["comment"]


def _touches(link: Link, gone: Gone) -> bool:
    return gone(link.source) or gone(link.target)
