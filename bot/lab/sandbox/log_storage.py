"""The storage that has the logs of jobs. It is not part of the API: a link needs no token, and lasts a minute."""

import hashlib

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.wire import Request, Response

PATH = "/_logs"
LIFETIME = 60_000


def make_link(store: Store, job: int, now: Instant) -> str:
    expires = now + LIFETIME
    signature = _sign(store, job, expires)
    return f"{store.links.web}{PATH}?job={job}&expires={expires}&signature={signature}"


def serve_log(store: Store, request: Request, now: Instant) -> Response:
    """Answer with the log that the link is for, or with 403 if the link was changed or is too old."""
    headers = {"content-type": "text/plain; charset=utf-8"}
    job, expires = request.query.get("job", ""), request.query.get("expires", "")
    if request.query.get("signature") != _sign(store, job, expires) or now > int(expires):
        return Response(403, headers, b"This link is not valid. Ask the API for a new one.")
    return Response(200, headers, store.logs[int(job)].encode(errors="replace"))


def _sign(store: Store, job: int | str, expires: int | str) -> str:
    return hashlib.sha256(f"{store.app.webhook_secret}/{job}/{expires}".encode()).hexdigest()
