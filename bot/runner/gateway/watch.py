"""Probes a gateway while its agent is silent, without a key and without a call of the model."""

import asyncio
import ssl
import time

import httpx2

from bot.runner.agents.activity import tell_person
from bot.runner.agents.progress import GatewayOutage, ProgramProgress
from bot.runner.gateway.address import Gateway
from bot.system.network.authorities import load_ssl_context
from bot.system.tasks import wait_for

PROBE_INTERVAL_SECONDS = 4.0
"""The silence before the first probe, and the pause between two probes."""
PROBE_TIMEOUT_SECONDS = 8.0
CONFIRMATION_SECONDS = 2.0
"""The pause before a failed probe is repeated. One failure alone is no outage."""
SECONDS_TO_GO_ON = 20.0
"""How long an agent has to go on by itself once its gateway is back."""
_DOWN_STATUSES = ("502", "503", "504")


async def is_answering(gateway: Gateway) -> bool:
    """Probe ``gateway`` once. Any answer but 502, 503 and 504 shows that it is there, also a refusal or a redirect."""
    try:
        return str(await wait_for(_fetch_status(gateway), PROBE_TIMEOUT_SECONDS)) not in _DOWN_STATUSES
    except httpx2.ProxyError as error:  # The proxy may also forbid what it allows the agent.
        return not str(error).startswith(_DOWN_STATUSES)
    except (httpx2.TransportError, TimeoutError, OSError, UnicodeError) as error:
        return _is_about_certificate(error)  # The agent may trust other authorities than ecos.


async def _fetch_status(gateway: Gateway) -> int:
    # A transport alone reads no .netrc, keeps no cookie and follows no redirect.
    context = await asyncio.to_thread(load_ssl_context)
    async with httpx2.AsyncHTTPTransport(verify=context, proxy=gateway.proxy) as transport:
        response = await transport.handle_async_request(httpx2.Request("GET", gateway.url))
        await response.aclose()
        return response.status_code


def _is_about_certificate(error: BaseException | None) -> bool:
    while error and not isinstance(error, ssl.SSLCertVerificationError):
        error = error.__cause__ or error.__context__
    return error is not None


async def _is_inside_tool(progress: ProgramProgress) -> bool:
    """Return whether an agent waits for its own tool. If its output does not show that, its processes do."""
    return bool(progress.open_tool) if progress.shows_tools else await asyncio.to_thread(progress.has_new_process)


class GatewayWatch:
    """Follows the gateway of the agent of ``profile``, and tells the person when it fails and when it is back."""

    def __init__(self, gateway: Gateway, profile: str) -> None:
        self.gateway = gateway
        self.is_down = False
        """What the last probes have shown."""
        self.has_answered = False
        self.outage_count = 0
        self._profile = profile

    async def check(self) -> bool:
        """Probe the gateway, and return whether it is down."""
        is_down = not await is_answering(self.gateway)
        if is_down and not self.is_down:
            await asyncio.sleep(CONFIRMATION_SECONDS)
            is_down = not await is_answering(self.gateway)
        subject = f"the gateway of {self._profile} at {self.gateway.name}"
        if is_down and not self.is_down:
            self.outage_count += 1
            tell_person(f"{subject} is down. The work goes on when it is back, and this uses up no attempt.")
        elif self.is_down and not is_down:
            tell_person(f"{subject} is back.")
        self.is_down = is_down
        self.has_answered |= not is_down
        return is_down

    async def watch_silences(self, progress: ProgramProgress) -> None:
        """Note in ``progress`` each outage that falls into a silence of the agent, until this is cancelled.

        The agent is left alone during the outage: it may ask again by itself, or the gateway may be busy with it.
        """
        while True:
            await asyncio.sleep(PROBE_INTERVAL_SECONDS)
            if progress.silent_seconds < PROBE_INTERVAL_SECONDS or await _is_inside_tool(progress):
                continue
            alive = progress.alive
            is_down = await self.check()
            if progress.alive != alive:  # The agent has spoken meanwhile.
                continue
            if is_down:
                progress.outage = GatewayOutage(self.gateway.name)
            elif progress.outage and progress.outage.stop_at_seconds is None:
                progress.outage = GatewayOutage(self.gateway.name, progress.seconds + SECONDS_TO_GO_ON)

    async def wait_for_return(self, max_seconds: float) -> None:
        """Wait until the gateway answers, or for ``max_seconds``."""
        deadline = time.monotonic() + max_seconds
        while await self.check() and time.monotonic() < deadline:  # noqa: ASYNC110 only a probe can tell
            await asyncio.sleep(PROBE_INTERVAL_SECONDS)
