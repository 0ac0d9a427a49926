"""The floor of ``dashboard``: Starlette and Jinja with a table of 200 fixed rows."""

import sys

from jinja2 import Template
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse
from starlette.routing import Route

from benchmarks.servers.run import plain, serve

ROWS = [{"url": f"/issues/{nth}", "title": f"Move step {nth} to the new interface"} for nth in range(200)]
PAGE = Template(
    '<table>{% for one in rows %}<tr><td><a href="{{ one.url }}">{{ one.title }}</a>{% endfor %}</table>',
    autoescape=True,
)


async def page(_: Request) -> HTMLResponse:
    return HTMLResponse(PAGE.render(rows=ROWS))


if __name__ == "__main__":
    serve(plain(Starlette(routes=[Route("/", page)])), int(sys.argv[1]))
