"""Describes how far a running agent or command has come, and what it may still use."""

from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class GatewayOutage:
    """Says that an agent's gateway was down during its present silence."""

    gateway: str
    stop_at_seconds: float | None = None
    """Once the gateway is back, the running time at which an agent that is still silent is stopped."""


@dataclass
class ProgramProgress:
    """The time, cost and last output of a running agent or command, kept up to date, together with its limits."""

    on_start: Callable[[], object] = lambda: None
    """Called once the program has started."""
    seconds: float = 0
    """The seconds since the program started."""
    alive: float = 0
    """The seconds from the start to the program's last sign of life, or to the moment when the caller stopped it."""
    dollars: float | None = None
    """The cost so far, or ``None`` until the agent reports a cost."""
    line: str = ""
    """The last line of output."""
    most_seconds: float | None = None
    """The running time at which the program is stopped. The caller may change it meanwhile."""
    most_dollars: float | None = None
    """The cost at which the program is stopped. The caller may change it meanwhile."""
    earlier_seconds: float = 0
    """The part of ``seconds`` and ``alive`` that was used before an outage cut the agent off."""
    earlier_dollars: float = 0
    """The part of ``dollars`` that the agent had reported by then."""
    own_dollars: float | None = None
    """The cost that the agent has reported since its last start."""
    estimate_dollars: Callable[[], float | None] = lambda: None
    """After an outage, returns the cost with an estimate for each start that has reported none, if there is one."""
    open_tool: str = ""
    """The tool whose call the agent waits for, if its output shows one."""
    has_called_tool: bool = False
    """Whether the output since the last start shows a call of a tool, and so an answer of the model."""
    shows_tools: bool = False
    """Whether the agent's output has a form that shows its calls of tools."""
    has_new_process: Callable[[], bool] = lambda: False
    """Tells whether a process runs that the agent has started since about its last output. The call blocks."""
    outage: GatewayOutage | None = None
    """The agent's next output clears this."""

    @property
    def silent_seconds(self) -> float:
        return self.seconds - self.alive

    @property
    def counted_seconds(self) -> float:
        """The running time that counts against ``most_seconds``, which the silence of an outage does not."""
        return self.alive if self.outage else self.seconds

    @property
    def may_have_reached_model(self) -> bool:
        """Whether the agent may have spent money since its last start."""
        return self.has_called_tool or not self.shows_tools

    def record_cost(self, own_dollars: float | None) -> None:
        self.own_dollars = own_dollars
        self.dollars = (self.earlier_dollars or None) if own_dollars is None else self.earlier_dollars + own_dollars
