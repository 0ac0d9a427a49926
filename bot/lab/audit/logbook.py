"""What was received, decided and done, according to the entries of a ledger."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from hashlib import sha256

from bot.basics.vocabulary import Permission
from bot.lab.audit.ledger_file import Entry, Json, LedgerFile

Place = tuple[int, int]
"""Repository id and number of an item."""
_AN_AGENT = {"login": "an agent", "right": Permission.TRIAGE.value}


@dataclass(frozen=True, slots=True)
class LoggedAction:
    """One action of a decision. ``what`` is the reaction, the aspect, the assignee or the link, empty for a reply."""

    id: str
    cause: str
    kind: str
    place: Place
    comment: int | None
    what: str


@dataclass(frozen=True, slots=True)
class Receipt:
    """A ``done`` entry: the ``comment`` and the digest of the ``text`` written there, if any."""

    status: int
    comment: int | None
    text: str | None
    already: bool


@dataclass(slots=True)
class Logbook:
    """By cause: ``received`` holds what came in, ``facts`` those of its valid decision, in log order.

    If a cause has several decisions, the first one on the newest state is valid. ``deeds``: the actions of
    valid decisions, by id. ``given_up``: why an action will never be done. ``since``: when the valid decision was
    recorded.
    """

    received: dict[str, Json] = field(default_factory=dict)
    twice: list[str] = field(default_factory=list)
    facts: dict[str, tuple[Json, ...]] = field(default_factory=dict)
    since: dict[str, int] = field(default_factory=dict)
    deeds: dict[str, LoggedAction] = field(default_factory=dict)
    receipts: dict[str, Receipt] = field(default_factory=dict)
    given_up: dict[str, str] = field(default_factory=dict)
    parked: dict[str, str] = field(default_factory=dict)
    dropped: set[str] = field(default_factory=set)
    twins_healed: int = 0
    _read_versions: dict[str, dict[str, int]] = field(default_factory=dict)

    def note(self, entry: Entry) -> None:
        payload = entry.payload
        match entry.kind:
            case "received" if entry.first:
                if entry.key in self.received:
                    self.twice.append(entry.key)
                self.received[entry.key] = payload["inbound"]
                if payload["inbound"]["kind"] == "work-failed":  # It is parked without a further entry.
                    self.parked[entry.key] = payload["inbound"]["data"]["reason"]
            case "decided" if self._is_on_newer_state(payload):
                self._decided(payload)
                self.since[payload["cause"]] = entry.at
            case "done":
                text, comment = payload["text"], payload["comment"]
                receipt = Receipt(payload["status"], comment, text, payload["already"])
                self.receipts.setdefault(payload["action"], receipt)
                self._filed(payload)
                self.twins_healed += payload["twins_removed"]
            case "settled":
                self.twins_healed += payload["twins_removed"]
            case "failed" if payload["retry_at"] is None:
                self.given_up[payload["action"]] = payload["reason"]
            case "parked":
                self.parked[payload["cause"]] = payload["reason"]
            case "unparked":
                self.parked.pop(payload["cause"], None)
                if payload["verdict"] == "drop":
                    self.dropped.add(payload["cause"])
            case _:
                pass

    def _is_on_newer_state(self, decision: Json) -> bool:
        """Return whether ``decision`` replaces that of its cause. With PBFT, a former primary's can come last."""
        earlier = self._read_versions.get(decision["cause"])
        if earlier is None:
            return True
        versions = _map_read_versions(decision)
        return versions != earlier and all(versions[key] >= earlier[key] for key in versions.keys() & earlier)

    def _decided(self, data: Json) -> None:
        cause = data["cause"]
        self._read_versions[cause] = _map_read_versions(data)
        self.parked.pop(cause, None)
        self.facts.pop(cause, None)
        self.facts[cause] = tuple(data["facts"])
        for name in [name for name, deed in self.deeds.items() if deed.cause == cause]:
            del self.deeds[name]
        self.deeds |= {deed.id: deed for deed in _deeds(cause, data["actions"])}

    def _filed(self, done: Json) -> None:
        """The receipt of a discovered issue links it to the one where it was found."""
        deed = self.deeds.get(done["action"])
        for detail in done.get("details", ()):
            if deed is None or deed.kind != "file-issue":
                continue
            if detail["kind"] == "issue-filed" and not self._placed(deed):
                found_at = {"repo": deed.place[0], "number": deed.place[1]}
                new = found_at | {"number": detail["data"]["number"]}
                link = {"source": new, "relation": "relates", "target": found_at}
                declaration = {"link": link, "provenance": _AN_AGENT}
                self.facts[deed.cause] += ({"kind": "link-declared", "data": declaration},)

    def _placed(self, deed: LoggedAction) -> bool:
        """With a relation or a repository, a later decision declares the links."""
        return bool(self.received[deed.cause]["data"].get("placement"))

    def facts_in_effect(self) -> Iterator[Json]:
        """Every fact of every valid decision, in log order."""
        for facts in self.facts.values():
            yield from facts


def logbook(file: LedgerFile) -> Logbook:
    book = Logbook()
    for entry in file.entries:
        book.note(entry)
    return book


def _map_read_versions(decision: Json) -> dict[str, int]:
    return {read["key"]: read["version"] for read in decision["based_on"]}


def place_of(item: Json) -> Place:
    return item["repo"], item["number"]


def _deeds(cause: str, actions: list[Mapping[str, Json]]) -> Iterator[LoggedAction]:
    for ordinal, action in enumerate(actions):
        data = action["data"]
        name = sha256(f"{cause}/{ordinal}".encode()).hexdigest()[:20]
        link = data.get("link")
        named = data.get("reaction") or data.get("aspect") or data.get("login") or data.get("key")
        what = named or (_describe(link) if link else "")
        place = place_of(link["source"] if link else data["item"])
        yield LoggedAction(name, cause, str(action["kind"]), place, data.get("comment"), what)


def _describe(link: Json) -> str:
    """The relation and the target of ``link``, such as ``part-of 17#4``."""
    return f"{link['relation']} {link['target']['repo']}#{link['target']['number']}"
