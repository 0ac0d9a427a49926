"""The page "break things": a button for each fault that ecos must survive. GET shows it, POST causes the fault."""

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant
from bot.lab.sandbox.control import Kill, smash
from bot.lab.sandbox.web import forms, pages
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World


def respond(world: World, request: Request, now: Instant, kill: Kill | None) -> Response:
    """Without ``kill`` there is no button to kill the bot."""
    view, status = pages.View(world.store, world.journal, now, replicas=world.replicas), 200
    if request.method == "POST":
        try:
            smash(world, kill, forms.fields_of(request.body), now)
        except UserMistake as wrong:
            view, status = view.with_mistake(str(wrong)), 422
        else:
            return Response(303, {"location": "/break"}, b"")
    page = pages.render_faults_page(view, world.faults, killable=kill is not None)
    return Response(status, {"content-type": "text/html; charset=utf-8"}, page.encode())
