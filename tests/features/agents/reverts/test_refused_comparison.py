"""A comparison that GitHub refuses costs only the list of tags."""

import pytest

from bot.basics.record import replace
from bot.features.agents.reverts.listing import fetch_revert_list
from bot.github.port import GitHubAnswer, NoAnswer
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.pulls.merging.desk import THIRD

pytestmark = pytest.mark.slow


def test_list_lacks_only_its_tags_if_github_refuses_each_comparison():
    harness = RevertHarness()
    pull = harness.get_item_id(THIRD)
    tags = [{"name": "v1", "commit": {"sha": harness.world.store.issues[pull].branch.merged}}]

    def fetch_part(refusal):
        async def send(call):
            if call.path.endswith("/tags"):
                return GitHubAnswer(200, body=tags)
            return refusal if refusal and "/compare/" in call.path else await harness.replica._ports.github.send(call)

        (part,) = harness.run(fetch_revert_list(pull, harness.state, send, lambda repo: True)).parts
        return part

    whole = fetch_part(None)
    assert (whole.tags, whole.may_have_more_tags) == (("v1",), False)
    for refusal in (GitHubAnswer(422), GitHubAnswer(500), GitHubAnswer(503), NoAnswer("ReadTimeout", sent=True)):
        assert fetch_part(refusal) == replace(whole, tags=(), may_have_more_tags=True)
