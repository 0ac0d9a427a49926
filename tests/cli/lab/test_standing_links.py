"""The auditor's independent computation of confirmed links, tested on hand-written facts."""

from typing import Any

from bot.lab.audit.standing_links import Link, standing

A, B = (1, 1), (2, 2)
LINK = Link(A, "uses", B)
TRIAGE, READ = 2, 1


def item(place: tuple[int, int]) -> dict[str, int]:
    return {"repo": place[0], "number": place[1]}


def spelled(link: Link) -> dict[str, Any]:
    return {"source": item(link.source), "relation": link.relation, "target": item(link.target)}


def stated(*links: Link, text: str = "t", right: int = TRIAGE, comment: int = 0) -> dict[str, Any]:
    evidence = [{"link": spelled(link), "words": {"text": text, "start": 0, "end": 1}} for link in links]
    data = {
        "origin": {"item": item(A), "comment": comment},
        "provenance": {"right": right, "login": "anna"},
        "evidence": evidence,
    }
    return {"kind": "evidence-stated", "data": data}


DECLARED = {"kind": "link-declared", "data": {"link": spelled(LINK)}}
DECLINED = {"kind": "link-declined", "data": {"link": spelled(LINK)}}
NONE: frozenset[Link] = frozenset()


def removed(place: tuple[int, int]) -> dict[str, Any]:
    return {"kind": "item-removed", "data": {"item": item(place), "moved_to": None}}


def links(*facts: dict[str, Any]) -> frozenset[Link]:
    return standing(facts).confirmed()


def test_text_confirms_link_only_if_author_has_triage_permission() -> None:
    assert links(stated(LINK)) == {LINK}
    assert links(stated(LINK, right=READ)) == NONE


def test_link_is_removed_when_no_text_states_it_any_more() -> None:
    assert links(stated(LINK), stated(LINK, comment=9), stated()) == {LINK}
    assert links(stated(LINK), stated(LINK, comment=9), stated(), stated(comment=9)) == NONE


def test_vouching_confirms_link_only_until_its_text_is_edited() -> None:
    vouched = {"kind": "link-vouched", "data": {"link": spelled(LINK), "texts": ["t"]}}
    mention = stated(LINK, right=READ)

    assert links(mention, vouched) == {LINK}
    assert links(mention, vouched, stated(LINK, right=READ, text="new")) == NONE
    assert links(mention, vouched, DECLINED) == NONE
    assert links(vouched) == NONE


def test_unlink_overrides_existing_texts_but_not_later_texts_or_commands() -> None:
    assert links(stated(LINK), DECLARED, DECLINED) == NONE
    assert links(stated(LINK), DECLINED, stated(LINK, text="new")) == {LINK}
    assert links(stated(LINK), DECLINED, DECLARED) == {LINK}


def test_link_is_removed_when_its_item_or_repository_is_removed() -> None:
    gone = {"kind": "repository-removed", "data": {"repo": 2}}

    assert links(stated(LINK), DECLARED, removed(A)) == NONE
    assert links(stated(LINK), DECLARED, removed(B)) == NONE
    assert links(stated(LINK), DECLARED, gone) == NONE
