"""The operation with which ``ecos plan`` has a pull request tested. Only the terminal may call it."""

from functools import partial

from bot.api.arguments import Arguments, Item
from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect


class AskForHeadTest(Arguments, frozen=True):
    """Have the pull request ``item`` tested if its verdict lacks that. The answer says whether a test will come."""

    item: Item


def _make_handler(parts: HandlerParts) -> Handler[AskForHeadTest, bool]:
    from bot.api.calls import Calls
    from bot.features.agents.runs.service.jobs.head_tests import ask_for_head_test

    return partial(ask_for_head_test, parts[Calls])


HEAD_TEST_OPERATION = Operation(
    "merge.test", AskForHeadTest, bool, _make_handler, OperationEffect.IDEMPOTENT, slow=True
)
