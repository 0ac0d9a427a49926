"""The error types, by who must act.

::

    EcosError
    ├── UserMistake      somebody asked for what cannot be done  → one friendly reply
    ├── Misconfigured    the settings are wrong                  → refuse to start, name the setting
    ├── Outage           GitHub, disk or network does not work   → try again later, nothing is lost
    │   └── OperationFailed  the bot has failed at one call      → try a few times, then give that work up
    └── BrokenInvariant  a condition that must hold does not     → stop with an error, never act on it

Raise the most specific type; never swallow an error. This file imports nothing of the project.
"""

START_ADVICE = "\n  Start it: `ecos up`\n  On a server: `ecos serve`"
"""The lines of advice for a bot that does not answer, where its kind of installation is not known."""


class EcosError(Exception):
    """Base of all errors of ecos; raise one of its subclasses."""


class UserMistake(EcosError):
    """A person asked for something that cannot be done; the message is the reply."""


class Misconfigured(EcosError):
    """A setting is missing or wrong; the message names it and says how to fix it."""


class Outage(EcosError):
    """Something outside does not work at present; the caller may try again later."""


class OperationFailed(Outage):
    """The bot was reached, but has met a bug or parked the call. Waiting seldom helps, so the caller soon gives up."""


class BrokenInvariant(EcosError):
    """A condition that must always hold does not; the replica stops instead of acting."""


class RequestParked(UserMistake):
    """ecos could not decide a command or call, which waits under ``cause`` until a person retries or drops it."""

    def __init__(self, cause: str, reason: str) -> None:
        super().__init__(
            f"ecos could not handle this request ({reason}), so it did nothing and has parked it. "
            f"`ecos parked retry {cause}` tries it again, and `ecos parked drop {cause}` gives it up."
        )
        self.cause = cause


class NewerLedger(Misconfigured, BrokenInvariant):
    """The log contains data that only a newer ecos can read, so the operator has started the wrong version."""

    def __init__(self, subject: str, versions: str = "") -> None:
        details = f" ({versions})" if versions else ""
        super().__init__(
            f"{subject} written by a newer ecos{details}: start that version, or restore the backup from before it"
        )
