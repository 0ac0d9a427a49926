"""Handles the button that closes a plan after its merge."""

from bot.dashboard.page import Request, Viewer
from bot.dashboard.submitting import PageOutdated, authorize_form_item
from bot.features.pulls.merging.tools.closing import close_plan


async def handle_plan_closing(viewer: Viewer, request: Request) -> str:
    """Close the form's plan for a viewer with triage access, and return the path of the home page."""
    assert viewer.user is not None
    plan = await authorize_form_item(viewer, request)
    try:
        shown_open_count = int(request.form.get("open", ""))
    except ValueError:
        raise PageOutdated from None
    await close_plan(
        request.parts.calls,
        viewer.user,
        plan,
        viewer.audience,
        shown_open_count=shown_open_count,
        language=viewer.audience.state.policy.language,
    )
    return "/"
