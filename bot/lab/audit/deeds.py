"""Checks that every action shows on GitHub once, and that nothing shows without an action."""

from collections import defaultdict
from hashlib import sha256

from bot.lab.audit.evidence import Discrepancies, Evidence
from bot.lab.audit.journal_file import Comment, marker
from bot.lab.audit.logbook import LoggedAction, Place, Receipt

_CLOSING_KINDS = ("close", "close-merged", "close-unchanged", "close-dropped", "close-merged-plan", "close-empty-plan")
_KEPT = {"links": "roll-up", "run": "run's comment"}
"""The comments that ecos keeps up to date, by their names in the log."""
_MIRRORED = {"sub-issue": "part-of", "blocked-by": "depends-on"}


def audit_deeds(evidence: Evidence, discrepancies: Discrepancies) -> int:
    """Compare actions, receipts and GitHub with one another. Returns the number of actions with a receipt."""
    book = evidence.book
    for deed in book.deeds.values():
        receipt = book.receipts.get(deed.id)
        if receipt is not None:
            _done(deed, receipt, evidence, discrepancies)
        elif not _excused(deed, evidence):
            why = book.given_up.get(deed.id, "it has no receipt")
            discrepancies.missing(f"{_name(deed, evidence)} was never done: {why}")
    for name in book.receipts.keys() - book.deeds.keys():
        discrepancies.wrong(f"there is a receipt for {name}, which nobody decided")
    _comments(evidence, discrepancies)
    _comment_pins(evidence, discrepancies)
    _reactions(evidence, discrepancies)
    _labels(evidence, discrepancies)
    _work(evidence, discrepancies)
    _relations(evidence, discrepancies)
    return len(book.receipts.keys() & book.deeds.keys())


def digest(text: str) -> str:
    """The digest that a receipt has of a text: the first 20 digits of the SHA-256 of everything above the marker."""
    above = text.rpartition("\n\n<!-- ecos:")[0]
    return sha256(above.encode("utf-8", "surrogatepass")).hexdigest()[:20]


def _excused(deed: LoggedAction, evidence: Evidence) -> bool:
    """Whether the action's item or comment is gone, or a later action sets the same state again."""
    if not evidence.stands(deed):
        return True
    deeds = list(evidence.book.deeds.values())
    later = deeds[deeds.index(deed) + 1 :]
    sets_a_state = deed.kind in ("refresh", "mirror", "assign")
    return sets_a_state and any(_same_aim(deed, other) for other in later)


def _same_aim(one: LoggedAction, other: LoggedAction) -> bool:
    return (one.kind, one.place, one.what) == (other.kind, other.place, other.what)


def _done(deed: LoggedAction, receipt: Receipt, evidence: Evidence, discrepancies: Discrepancies) -> None:
    match deed.kind, deed.what:
        case "reply", _:
            _replied(deed, receipt, evidence, discrepancies)
        case "react", reaction:
            target = (deed.place, deed.comment)
            if evidence.stands(deed) and not evidence.journal.reactions[target, reaction]:
                discrepancies.missing(f"{_name(deed, evidence)} has a receipt and does not show")
        case "refresh", what if what in _KEPT:
            _wrote(deed, receipt, evidence, discrepancies)
        case "close", _ if not receipt.already and deed.place not in evidence.journal.closed:
            discrepancies.missing(f"{_name(deed, evidence)} has a receipt and was never done")
        case "assign", who if not receipt.already:
            if (deed.place, who) not in evidence.journal.assigned:
                discrepancies.missing(f"{_name(deed, evidence)} has a receipt and was never done")
        case "file-issue" | "file-part", _ if deed.id not in evidence.journal.filed.values():
            discrepancies.missing(f"{_name(deed, evidence)} has a receipt and was never done")
        case _:
            pass


def _replied(deed: LoggedAction, receipt: Receipt, evidence: Evidence, discrepancies: Discrepancies) -> None:
    name = _name(deed, evidence)
    written = [one for one in evidence.journal.comments.values() if marker(one.texts[0]) == ("reply", deed.id)]
    shown = [one for one in written if not one.gone]
    if not written:
        discrepancies.missing(f"{name} has a receipt and was never written")
        return
    discrepancies.too_many(len(shown) - 1, f"{name} shows {len(shown)} times")
    if any(one.place != deed.place for one in written):
        discrepancies.wrong(f"{name} stands somewhere else")
    if receipt.comment not in {one.id for one in written}:
        discrepancies.wrong(f"the receipt of {name} names another comment")
    if receipt.text not in {digest(one.texts[0]) for one in written}:
        discrepancies.wrong(f"the receipt of {name} is for another text")


def _wrote(deed: LoggedAction, receipt: Receipt, evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the text in a kept comment's receipt was in that comment at some time."""
    if receipt.comment is None:
        return
    comment = evidence.journal.comments.get(receipt.comment)
    if comment is None or receipt.text not in {digest(text) for text in comment.texts}:
        discrepancies.missing(f"{_name(deed, evidence)} has a receipt for what was never written")


def _comments(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that every comment of the App belongs to an action, and that each kept one shows once, up to date."""
    book, kept = evidence.book, defaultdict[tuple[Place, str], list[Comment]](list)
    wanted = {(deed.place, f"{deed.what} v1") for deed in book.deeds.values() if deed.what in _KEPT}
    for comment in evidence.journal.comments.values():
        kind, name = marker(comment.texts[0])
        if (comment.place, kind) in wanted:
            kept[comment.place, kind.removesuffix(" v1")] += [] if comment.gone else [comment]
        elif kind != "reply" or name not in book.deeds:
            discrepancies.too_many(1, f"comment {comment.id} of the App belongs to no action")
    for (place, what), shown in kept.items():
        where = evidence.spell(place)
        discrepancies.too_many(len(shown) - 1, f"the {_KEPT[what]} of {where} shows {len(shown)} times")
        last = _last_text(place, what, evidence)
        if place in evidence.moves or place in evidence.journal.removed:
            continue
        if [digest(one.texts[-1]) for one in shown[:1]] != ([] if last is None else [last]):
            discrepancies.wrong(f"the {_KEPT[what]} that {where} shows is not that of the last receipt")


def _comment_pins(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the App has pinned roll-ups only."""
    for number in sorted(evidence.journal.pins):
        comment = evidence.journal.comments.get(number)
        if comment is None or marker(comment.texts[0])[0] != "links v1":
            discrepancies.too_many(1, f"nobody decided to pin comment {number}")


def _last_text(place: Place, what: str, evidence: Evidence) -> str | None:
    """The digest of the kept comment at ``place``, from its last receipt."""
    book = evidence.book
    texts = [
        receipt.text
        for name, receipt in book.receipts.items()
        if (deed := book.deeds.get(name)) and (deed.place, deed.what) == (place, what)
    ]
    return texts[-1] if texts else None


def _reactions(evidence: Evidence, discrepancies: Discrepancies) -> None:
    asked = {((one.place, one.comment), one.what) for one in evidence.book.deeds.values()}
    for (target, reaction), count in evidence.journal.reactions.items():
        where = evidence.spell(target[0])
        discrepancies.too_many(count - 1, f"{reaction} shows {count} times on {where}")
        if (target, reaction) not in asked:
            discrepancies.too_many(count, f"nobody decided {reaction} on {where}")


def _labels(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the App changed labels only where that was decided, and that each is as the receipts say."""
    book = evidence.book
    deeds = [deed for deed in book.deeds.values() if deed.what in ("blocked-label", "claim-label")]
    places = {deed.place for deed in deeds}
    wanted: dict[tuple[Place, str], str | None] = {}
    for name, receipt in book.receipts.items():
        deed = book.deeds.get(name)
        if deed in deeds and not receipt.already:
            wanted[deed.place, deed.what] = receipt.text
    for place, label in evidence.journal.relabelled:
        if place not in places:
            discrepancies.too_many(1, f"nobody decided the label {label} on {evidence.spell(place)}")
    for (place, _), kept in wanted.items():
        where = evidence.spell(place)
        gone = place in evidence.moves or (place, kept) in evidence.journal.unlabelled
        if kept and not evidence.journal.labels.get((place, kept)) and not gone:
            discrepancies.missing(f"the label {kept} on {where} has a receipt and is off")


def _work(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the App opened, closed and assigned issues only as decided. It may close one that it filed twice."""
    journal, deeds = evidence.journal, evidence.book.deeds
    decided = {(one.kind, one.place, one.what) for one in deeds.values()}
    first: dict[str, Place] = {}
    for place, action in journal.filed.items():
        twin = first.setdefault(action, place) != place
        if action not in deeds or (twin and place not in journal.closed):
            discrepancies.too_many(1, f"nobody decided to open {evidence.spell(place)}")
    to_close = {deed.place for deed in deeds.values() if deed.kind in _CLOSING_KINDS}
    twins = journal.filed.keys() - first.values()
    for place in sorted(journal.closed - twins):
        filing = deeds.get(journal.filed.get(place, ""))
        undone = filing is not None and ("close-part", filing.place, filing.what) in decided
        if place not in to_close and not undone:
            discrepancies.too_many(1, f"nobody decided to close {evidence.spell(place)}")
    for place, login in sorted(journal.assigned):
        if ("assign", place, login) not in decided:
            discrepancies.too_many(1, f"nobody decided whether {login} has {evidence.spell(place)}")


def _relations(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the App changed GitHub's own relations only where a mirror was decided."""
    deeds = {(one.place, one.what) for one in evidence.book.deeds.values() if one.kind == "mirror"}
    for shown, place, (repo, number) in sorted(evidence.journal.related):
        if (place, f"{_MIRRORED[shown]} {repo}#{number}") not in deeds:
            where, other = evidence.spell(place), evidence.spell((repo, number))
            discrepancies.too_many(1, f"nobody decided that {where} is {shown} {other}")


def _name(deed: LoggedAction, evidence: Evidence) -> str:
    what = f"{deed.kind} {_KEPT.get(deed.what, deed.what)}".strip()
    return f"action {deed.id} ({what} on {evidence.spell(deed.place)})"
