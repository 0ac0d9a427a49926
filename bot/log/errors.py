"""Errors of an append. Their type says whether the proposals are certainly not in the log, or possibly.

::

    Outage
    ├── NotCommitted        certainly not in the log, also after a restart
    │   ├── Refused         never accepted: too large, or not storable
    │   ├── Overloaded      too many proposals are waiting: try again (the HTTP server answers 503)
    │   ├── NoLeader        no leader has accepted it: try again
    │   └── Stopped         closed, or stopped after a failed write: the process must restart
    ├── Disputed            PBFT: an honest replica refused it; it is committed only if another one approved it
    └── OutcomeUnknown      may be in the log after a restart: check before trying again
"""

from bot.basics.errors import Outage


class NotCommitted(Outage):
    """The proposals are certainly not in the log."""


class Refused(NotCommitted):
    """The log never accepts this batch; trying again does not help."""


class Overloaded(NotCommitted):
    """Too many proposals are waiting to be appended to the log."""


class NoLeader(NotCommitted):
    """No leader is known, or it accepts nothing at the moment."""


class Stopped(NotCommitted):
    """The log accepts nothing more in this process."""


class OutcomeUnknown(Outage):
    """The write began, but its result is unknown: the proposals may or may not be in the log."""


class Disputed(Outage):
    """More PBFT replicas refused the proposals than can be faulty.

    What the proposals were based on is out of date, or false.
    """
