"""``ecos plan`` prints the merge order as ever, and below it the review."""

import json


def test_the_review_follows_the_merge_order(ecos):
    answer = json.loads(ecos("plan", "WAZAA#30", "--json").out)
    printed = ecos("plan", "WAZAA#30").out

    assert answer["ok"]
    (pull,) = answer["review"]["pull_requests"]
    assert pull["item"]["name"] == "WAZAA#30"
    assert printed.startswith(f"{answer['message']}\n\nWAZAA#30 {pull['item']['title']}, by @")
    assert "\n  Checks: no results\n" in printed
