"""Lets the attempts of one machine take turns on a plan's branch."""

from contextlib import AsyncExitStack

from bot.runner.attempt.claim import AttemptClaim
from bot.runner.git.workspace import Workspace


class PlanBranchLock:
    """One attempt's hold on its plan's branch, during which no other work of this machine joins that branch.

    An attempt holds it while it tests and pushes, but not during a review. If it has conflicts, it holds it from
    before its agent starts and through the review, since any commit that joined meanwhile could conflict again.
    Outside a shared run it does nothing.
    """

    def __init__(self, claim: AttemptClaim) -> None:
        self._claim = claim
        self._stack = AsyncExitStack()
        self._is_held = False
        self._has_resolved_conflicts = False

    async def acquire(self, workspace: Workspace) -> bool:
        """Wait for the lock unless it is held, and return whether this call took it. The claim is renewed meanwhile."""
        shared = self._claim.spec.joint
        if shared is None or self._is_held:
            return False
        activity = self._claim.activity
        self._claim.activity = "waiting"
        await self._stack.enter_async_context(workspace.lock_plan_branch(shared.branch))
        self._is_held = True
        self._claim.activity = activity
        return True

    def note_end_of_agent(self) -> None:
        self._has_resolved_conflicts = self._is_held

    async def release_for_review(self) -> None:
        if not self._has_resolved_conflicts:
            await self.release()

    async def release(self) -> None:
        self._is_held = False
        await self._stack.aclose()
