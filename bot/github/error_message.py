"""Reads the words with which GitHub refuses a request."""

MAX_MESSAGE_CHARS = 300


def extract_error_message(body: object) -> str:
    """Return the message and the ``errors`` in the body of an answer, as one short line that is safe to print."""
    if not isinstance(body, dict):
        return ""
    message = body["message"] if isinstance(body.get("message"), str) else ""
    errors = body.get("errors")
    details = map(_format_error_detail, errors if isinstance(errors, list) else ())
    extra_details = "; ".join(detail for detail in details if detail not in message)
    return format_one_line(": ".join(filter(None, (message, extra_details))))[:MAX_MESSAGE_CHARS]


def format_one_line(message: str) -> str:
    """Return a message of GitHub as one line that is safe to print."""
    return " ".join("".join(character if character.isprintable() else " " for character in message).split())


def _format_error_detail(error: object) -> str:
    match error:
        case str(words) | {"message": str(words)}:
            return words
        case {"field": str(field), "code": str(code)}:
            return f"{field} {code}"
        case _:
            return ""
