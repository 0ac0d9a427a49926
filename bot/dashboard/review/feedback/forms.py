"""Handles the buttons of the review's form. Each saves what was typed first."""

from urllib.parse import parse_qsl, quote, urlencode

from bot.dashboard.page import Forbidden, FormNotice, FormPage, Request, Viewer
from bot.dashboard.review.feedback.sending import FeedbackSender, build_sending_locks
from bot.dashboard.review.feedback.showing import describe_feedback, describe_unsent
from bot.dashboard.review.feedback.unsent import UnsentFeedback, save_typed_feedback
from bot.dashboard.sign_in import sanitize_redirect_path
from bot.dashboard.submitting import find_item_by_path, format_item_path
from bot.dashboard.translation import message


async def _handle_send(viewer: Viewer, request: Request) -> FormNotice:
    assert viewer.user is not None
    async with request.parts.get_shared(build_sending_locks)[viewer.user.id]:
        unsent = await save_typed_feedback(viewer, request)
        notice = await FeedbackSender(unsent).send_feedback()
    return FormNotice(notice, _build_return_path(unsent, request, "remarks" if unsent.load() else ""))


async def _handle_save(viewer: Viewer, request: Request) -> str | FormPage:
    """Save the boxes, and go where the pressed button says. A script gets the new list of feedback instead."""
    form = request.form
    unsent = await save_typed_feedback(viewer, request)
    if "in_background" in form:
        return FormPage("review/unsent.html", "", {"remarking": describe_unsent(unsent)})
    if "go" in form:
        path, mark, query = form["go"].partition("?")  # That of a merge can be very long.
        return sanitize_redirect_path(path) + mark + query
    if "pass_on" in form:
        await _pass_on_comment(unsent, request)
    return _build_return_path(unsent, request, form.get("pick") or form.get("at", "remarks"))


async def _pass_on_comment(unsent: UnsentFeedback, request: Request) -> None:
    """Add the comment from GitHub that the form names to the unsent feedback, if its author has triage access."""
    path, _, comment = request.form["pass_on"].partition(" ")
    pull = find_item_by_path(unsent.viewer, path)
    shown = await describe_feedback(unsent.viewer, request, unsent.plan, [pull])
    row = next((row for row in shown.rows if str(row.comment) == comment), None)
    if row is None or not (row.may_pass_on or row.remark in unsent.load()):
        raise Forbidden(message("This comment is resolved or sent already, or you or its author lack triage access."))
    unsent.change([(row.remark, row.remark)])


def _build_return_path(unsent: UnsentFeedback, request: Request, anchor: str) -> str:
    """Return the address of the element ``anchor`` on the page that had the form."""
    form = request.form
    path = form.get("page") or f"/review/{format_item_path(unsent.viewer, unsent.plan)}"
    query = dict(parse_qsl(form.get("query", ""))) | {"pick": form.get("pick", "")}
    encoded = urlencode({name: value for name, value in query.items() if value})
    address = sanitize_redirect_path(f"{quote(path)}?{encoded}".removesuffix("?"))
    return f"{address}#{quote(anchor)}".removesuffix("#")


FEEDBACK_BUTTONS = {"/actions/remarks": _handle_send, "/actions/save-remarks": _handle_save}
