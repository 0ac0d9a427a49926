"""Gives a pull request the test result of its commit, even if the runner never reported the end of its attempt."""

from bot.features.runs.pin_facts import AnnouncedPushFound
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS
from bot.state.model import State


class UndeliveredResultWatcher(FeatureWorker):
    """The worker that looks for announced commits among the heads of open pull requests."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(UNDELIVERED_RESULTS.of)
        context.watch_state(lambda state: state.heads, changed)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            for found in () if context.is_upgrading else _find_announced_pushes(context.state):
                cause = f"result:{found.pull.repo}/{found.pull.number}@{context.state.applied}"
                await context.propose(Received(found), cause)
                await context.wait_for_decision(cause)
            await changed.wait()


def _find_announced_pushes(state: State) -> list[AnnouncedPushFound]:
    results = UNDELIVERED_RESULTS.of(state).items()
    issues = {(issue.repo, result.commit): issue for issue, result in results}
    return [
        AnnouncedPushFound(issues[pull.repo, head], pull)
        for pull, head in (sorted(state.heads.items()) if issues else ())
        if (pull.repo, head) in issues
    ]
