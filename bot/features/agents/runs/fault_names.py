"""Names the local file, the base branch or the hidden program for whose lack work waits."""

from typing import TypedDict

from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.attempts import SetUpFault


class FaultNames(TypedDict):
    """Values for a template. Each is empty unless it is the cause."""

    local_file: str
    missing_base: str
    sibling: str
    """The sibling that lacks ``missing_base``. All who read the repository may read its siblings."""
    hidden_program: str
    lacks_bubblewrap: bool


def read_fault_names(fault: SetUpFault | None, audience: Audience) -> FaultNames:
    """Return the names in ``fault`` that a thread may show too, since they have no path of the runner's machine."""
    return FaultNames(
        local_file=(fault and fault.local_file and audience.words(fault.local_file)) or "",
        missing_base=(fault and fault.missing_base and audience.words(fault.missing_base)) or "",
        sibling=(fault and fault.sibling and audience.words(fault.sibling)) or "",
        hidden_program=(fault and fault.hidden_program and audience.words(fault.hidden_program)) or "",
        lacks_bubblewrap=bool(fault and fault.lacks_bubblewrap),
    )
