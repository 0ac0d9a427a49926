"""Keeps the executor and the replicas of a PBFT group running. Only the executor's status reports are trusted."""

import time
from collections.abc import Mapping, Sequence

from bot.api.shared_socket import SharedSocket
from bot.basics.errors import Misconfigured
from bot.cli.orchestrate.child import MemberProcess
from bot.cli.orchestrate.supervisor import LEADERLESS_GRACE_S, TOO_FEW_MEMBERS_MESSAGE, GroupSupervisor
from bot.cluster.group.status import render_group_summary
from bot.config.crews import INHERITED_VARIABLES
from bot.config.pbft import EXECUTOR_NAME
from bot.consensus.pbft.committee import compute_quorum_size

_REPLICA_VARIABLES = (
    *("ECOS_APP_ID", "ECOS_WEBHOOK_SECRET", "ECOS_GITHUB_API_URL", "ECOS_DATA_DIR"),
    *("HOME", "TMPDIR", "TZ", "LD_LIBRARY_PATH", *INHERITED_VARIABLES),
)


def filter_replica_environment(environment: Mapping[str, str]) -> dict[str, str]:
    """Return only the variables that a PBFT replica needs, since any other variable may hold a secret."""
    return {
        name: value for name, value in environment.items() if name in _REPLICA_VARIABLES or name.startswith("PYTHON")
    }


class PbftSupervisor(GroupSupervisor):
    """The supervisor of a PBFT group, whose members are fixed: one executor and the given replicas."""

    def __init__(self, environment: Mapping[str, str], shared: SharedSocket, replicas: Sequence[str]) -> None:
        super().__init__(environment, shared, (), etcd=False)
        self._replicas = replicas

    def _list_member_names(self) -> Sequence[str]:
        return (EXECUTOR_NAME, *self._replicas)

    def _create_member_process(self, name: str) -> MemberProcess:
        if name == EXECUTOR_NAME:
            return MemberProcess(name, self._environment, self._shared, self._print_line, "executor")
        return MemberProcess(name, filter_replica_environment(self._environment), None, self._print_line)

    def _find_writer(self) -> MemberProcess | None:
        return self._children.get(EXECUTOR_NAME)

    def _find_fallback_member(self) -> MemberProcess | None:
        executor = self._children[EXECUTOR_NAME]
        return executor if executor.status and not executor.status.acting else None

    async def _check_group(self) -> None:
        """Check the PBFT group once: publish its address, and report faults, lies and the current primary.

        Raises Misconfigured if the executor or too many replicas cannot start.
        """
        self._publish_address()
        executor = self._children[EXECUTOR_NAME]
        size = len(self._replicas)
        failed = [child for child in self._children.values() if child.fault]
        self._report_faults(failed)
        if executor.fault:
            raise Misconfigured("the executor cannot start: correct that, and run this again")
        if size - len(failed) < compute_quorum_size(size):
            raise Misconfigured(TOO_FEW_MEMBERS_MESSAGE)
        status = executor.status
        if status:
            for lie in status.lies:
                self._print_if_changed(lie, f"{lie.what}: that is a lie; `ecos doctor` shows the proof")
        if status is None or status.acting:
            self._leader_seen_at = time.monotonic()
        if status and status.acting:
            self._print_if_changed("lead", f"{status.leader} is the primary (view {status.term})")
        elif status and time.monotonic() > self._leader_seen_at + LEADERLESS_GRACE_S:
            self._print_if_changed("lead", render_group_summary(status))
