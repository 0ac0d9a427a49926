"""Sends messages to a desktop, a phone, mail or chat, through Apprise.

Apprise runs in a process of its own. So a service that hangs can be left, and its log, which quotes addresses, is
never shown. The address reaches that process through a pipe.
"""

import json
import sys
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from subprocess import DEVNULL

from bot.system.child_process import ChildProcess
from bot.system.tasks import wait_for

TIMEOUT_SECONDS = 90
_COMMAND = (sys.executable, "-P", "-m", "bot.system.network.apprise_process")


@dataclass(frozen=True, slots=True)
class Request:
    """A message for one address. Without a ``body``, the address is only checked."""

    address: str = field(repr=False)
    title: str = ""
    body: str = ""


async def run_apprise(request: Request, environment: Mapping[str, str]) -> str | None:
    """Carry out ``request``, and return why it failed, or None. The reason has no part of the address."""
    try:
        process = await ChildProcess(_COMMAND, environment, errors=DEVNULL).start()
    except OSError as error:
        return f"Apprise could not be started ({error.strerror})"
    try:
        process.write(f"{json.dumps(asdict(request))}\n".encode())
        answer = await wait_for(process.stdout.readline(), TIMEOUT_SECONDS)
    except TimeoutError:
        return f"the service did not answer in {TIMEOUT_SECONDS} seconds"
    finally:
        await process.stop()
    if not answer:
        return "Apprise failed on this address, or is not installed"
    return answer.decode(errors="replace").strip() or None
