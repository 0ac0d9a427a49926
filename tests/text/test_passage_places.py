"""Finding the passages of a description again, after an edit or from a quotation."""

import pytest

from bot.text.passage_places import find_quoted_place, follow_places, list_passage_places

CARDS = "A customer can hand a gift card on to a friend."
TILL = "The till sells gift cards."


def follow(words, old, new):
    moves = follow_places(list_passage_places(old), list_passage_places(new))
    return next(
        (new[after.start : after.end].strip() for before, after in moves.items() if before.words == words), None
    )


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_each_task_paragraph_heading_and_row_has_its_place(newline):
    source = "## Aims\n\nSell cards,\nand *soon*.\n\n- [x] Print\n\n| a | b |\n|-|-|\n| Till | May |".replace(
        "\n", newline
    )

    places = list_passage_places(source)

    assert [place.words for place in places] == ["Aims", "Sell cards, and soon.", "Print", "Till · May"]
    assert source[places[1].start : places[1].end].split() == ["Sell", "cards,", "and", "*soon*."]
    assert [place.is_ticked for place in places] == [False, False, True, False]


@pytest.mark.parametrize(
    "passage",
    [
        CARDS,
        f"**{CARDS}**",
        CARDS.replace("friend", "relative"),
        f"{CARDS} {'That needs a page of its own, which somebody must design. ' * 3}".strip(),
        f"{TILL}\n{CARDS}",
    ],
)
def test_passage_is_found_after_it_was_moved_reworded_extended_or_joined(passage):
    assert follow(CARDS, f"{TILL}\n\n{CARDS}", f"New words.\n\n{passage}\n\n## End") == passage


@pytest.mark.parametrize("passage", ["", f"~~{CARDS}~~ Not this year.", f"<!-- {CARDS} -->", "Print a logo."])
def test_passage_that_was_deleted_struck_hidden_or_replaced_is_gone(passage):
    assert follow(CARDS, f"{TILL}\n\n{CARDS}", f"{TILL}\n\n{passage}") is None


def test_deleted_passage_is_not_taken_for_a_similar_one_that_was_there_before():
    other = CARDS.replace("friend", "shop")

    assert follow(CARDS, f"{other}\n\n{CARDS}", other) is None


@pytest.mark.parametrize(
    ("quotation", "words"),
    [
        (f"> {CARDS} *(gap)*", CARDS),
        ("> A customer can hand a gift ca…", CARDS),
        ("> hand a gift\n> card on", CARDS),
        ("> Docs", "Docs"),
        ("> gift cards", None),
        ("> Who writes the docs for this?", None),
        (">", None),
    ],
)
def test_quotation_names_a_passage_only_if_exactly_one_fits_best(quotation, words):
    places = list_passage_places(f"{TILL}\n\n{CARDS}\n\n- [ ] Docs\n- [ ] Docs for gift cards")

    place = find_quoted_place(places, quotation)

    assert (place and place.words) == words
