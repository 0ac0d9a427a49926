"""GitHub's errors, for requests and for acts of people."""

from collections.abc import Mapping

from bot.basics.errors import UserMistake

DOCS = "https://docs.github.com/rest"
STATUS_BY_BLOCK_REASON = {"dmca": 451, "tos": 403}


class Refusal(UserMistake):
    """Ends a request or an act; ``status`` is the HTTP status, and the message is shown."""

    def __init__(
        self,
        status: int,
        message: str,
        headers: Mapping[str, str] | None = None,
        errors: tuple[Mapping[str, str], ...] | None = None,
    ) -> None:
        super().__init__(message)
        self.status = status
        self.message = message
        self.headers = dict(headers or {})
        self.errors = errors

    def json(self) -> dict[str, object]:
        """``basic-error`` or ``validation-error`` of GitHub's description."""
        shown: dict[str, object] = {"message": self.message, "documentation_url": DOCS}
        shown["status"] = str(self.status)
        if self.errors is not None:
            shown["errors"] = list(self.errors)
        return shown


class RepositoryBlocked(Refusal):
    """The answer to each request about a repository that GitHub has blocked."""

    def __init__(self, reason: str) -> None:
        super().__init__(STATUS_BY_BLOCK_REASON[reason], "Repository access blocked")
        self.reason = reason

    def json(self) -> dict[str, object]:
        return {"message": self.message, "block": {"reason": self.reason}}


def not_found() -> Refusal:
    return Refusal(404, "Not Found")


def unfit(resource: str, words: str) -> Refusal:
    """A 422 that GitHub explains in words."""
    error = {"resource": resource, "code": "custom", "message": words}
    return Refusal(422, f"Validation Failed: {words}", errors=(error,))


def invalid(resource: str, field: str, code: str = "invalid") -> Refusal:
    error = {"resource": resource, "field": field, "code": code}
    return Refusal(422, "Validation Failed", errors=(error,))
