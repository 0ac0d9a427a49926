"""Keeps the executor and the replicas of a PBFT group running. It believes only what the executor says."""

import time
from collections.abc import Mapping, Sequence

from bot.api.shared_socket import Shared
from bot.cli.orchestrate.child import Child
from bot.cli.orchestrate.supervisor import LEADERLESS_S, TOO_FEW, Supervisor
from bot.cluster.group.status import summary
from bot.config.crews import INHERITED_VARIABLES
from bot.config.pbft import EXECUTOR_NAME
from bot.consensus.pbft.committee import quorum
from bot.errors import Misconfigured

_FOR_REPLICAS = (
    *("ECOS_APP_ID", "ECOS_WEBHOOK_SECRET", "ECOS_GITHUB_API_URL", "ECOS_DATA_DIR"),
    *("HOME", "TMPDIR", "TZ", "LD_LIBRARY_PATH", *INHERITED_VARIABLES),
)


def for_replicas(environment: Mapping[str, str]) -> dict[str, str]:
    """Only what they need: any other variable may hold a secret."""
    return {
        name: value
        for name, value in environment.items()
        if name in _FOR_REPLICAS or name.startswith("PYTHON")
    }


class PbftSupervisor(Supervisor):
    def __init__(
        self, environment: Mapping[str, str], shared: Shared, replicas: Sequence[str]
    ) -> None:
        super().__init__(environment, shared, (), etcd=False)
        self._replicas = replicas

    def _members(self) -> Sequence[str]:
        return (EXECUTOR_NAME, *self._replicas)

    def _child(self, name: str) -> Child:
        if name == EXECUTOR_NAME:
            return Child(name, self._environment, self._shared, self._say, "executor")
        return Child(name, for_replicas(self._environment), None, self._say)

    def _writer(self) -> Child | None:
        return self._children.get(EXECUTOR_NAME)

    def _asked_directly(self) -> Child | None:
        executor = self._children[EXECUTOR_NAME]
        return executor if executor.status and not executor.status.acting else None

    async def _round(self) -> None:
        self._publish_address()
        executor = self._children[EXECUTOR_NAME]
        size = len(self._replicas)
        failed = [child for child in self._children.values() if child.fault]
        self._tell_faults(failed)
        if executor.fault:
            raise Misconfigured("the executor cannot start: correct that, and run this again")
        if size - len(failed) < quorum(size):
            raise Misconfigured(TOO_FEW)
        status = executor.status
        if status:
            for lie in status.lies:
                self._say_once(lie, f"{lie.what}: that is a lie; `ecos doctor` shows the proof")
        if status is None or status.acting:
            self._led_at = time.monotonic()
        if status and status.acting:
            self._say_once("lead", f"{status.leader} is the primary (view {status.term})")
        elif status and time.monotonic() > self._led_at + LEADERLESS_S:
            self._say_once("lead", summary(status))
