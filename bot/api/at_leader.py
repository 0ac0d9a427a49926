"""Lets the leader of a group answer an operation that needs its memory, whichever member is called."""

from msgspec import Struct

from bot.api.caller import Caller, build_caller
from bot.api.operation import Handler
from bot.messaging.access import RepositoryAccess
from bot.messaging.group import ReplicaGroup
from bot.orchestrator.runtime.ports import Ports
from bot.record.clients import ApiTokenGrant


class _ForwardedCall[Params](Struct):
    grant: ApiTokenGrant
    params: Params


class LeaderHandlers:
    """Makes handlers that run at the leader. They raise Outage while the group changes its leader."""

    def __init__(self, group: ReplicaGroup, access: RepositoryAccess, ports: Ports) -> None:
        self._group = group
        self._access = access
        self._ports = ports

    def wrap[Params, Result](
        self, topic: str, params_type: type[Params], result_type: type[Result], handler: Handler[Params, Result]
    ) -> Handler[Params, Result]:
        """Return ``handler`` in a form that any member can call. Each member must wrap it under the same ``topic``."""

        async def answer(call: _ForwardedCall[Params]) -> Result:
            return await handler(await build_caller(call.grant, self._access, self._ports), call.params)

        call_type = _ForwardedCall[params_type]  # type: ignore[valid-type]
        ask_leader = self._group.register_leader_call(topic, call_type, result_type, answer)

        async def handle(caller: Caller, params: Params) -> Result:
            if self._group.is_leader:
                return await handler(caller, params)
            return await ask_leader(_ForwardedCall(caller.grant, params))

        return handle
