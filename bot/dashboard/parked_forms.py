"""Handles the buttons that retry or drop a parked webhook."""

from bot.dashboard.page import Forbidden, Request, Viewer
from bot.dashboard.pages.deliveries import may_open_cause
from bot.dashboard.submitting import PageOutdated
from bot.dashboard.translation import message
from bot.record import codec
from bot.record.payload import UnparkChoice, Unparked


async def handle_parked_choice(viewer: Viewer, request: Request, *, choice: UnparkChoice) -> str:
    """Record the choice for the form's cause, as ``ecos parked`` does, and return the path of the list."""
    assert viewer.user is not None
    if not viewer.operates:
        raise Forbidden(message("Only whoever runs ecos may retry or drop a parked webhook."))
    parts = request.parts
    cause = request.form.get("cause", "")
    waiting = parts.state.waiting_causes.get(cause)
    if waiting is None or waiting.parked is None or not may_open_cause(cause, viewer, parts):
        raise PageOutdated
    unparked = Unparked(cause, choice, viewer.user.login)
    await parts.calls.ports.log.append([codec.encode_as_proposal(unparked, cause)])
    return "/queues#parked"
