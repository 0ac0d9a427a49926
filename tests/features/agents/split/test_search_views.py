"""What a planner's search of the code shows."""

from bot.features.agents.split_drafts.code.views import parse_query, search_texts


def test_code_search_reports_how_many_matching_lines_of_a_file_are_omitted():
    texts = {"cart.py": "\n".join(f"total = {number}" for number in range(5))}

    found = search_texts(["cart.py"], texts, parse_query("total"))

    assert found["untrusted_text"].splitlines()[2:] == [
        "cart.py:3: total = 2",
        "cart.py: 2 more matching, from line 4 on",
    ]
