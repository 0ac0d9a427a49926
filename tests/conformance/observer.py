"""An observer for ``World`` that validates each request, response and webhook against GitHub's OpenAPI description."""

import re

from bot.lab.sandbox.wire import Request, Response, Webhook
from tests.conformance.github_schema import GitHubSchema

REPOSITORY_ID_PATH = re.compile(r"^/repositories/[0-9]+(?=/|$)")


class GitHubObserver:
    """Raises at the first request, response or webhook that does not match GitHub's OpenAPI description.

    Use it as ``World(observer=GitHubObserver(conformance))``.
    """

    def __init__(self, conformance: GitHubSchema) -> None:
        self._conformance = conformance
        self.checked = 0
        """The number of exchanges and webhooks that were validated, so that a test can show that there were any."""

    def exchanged(self, request: Request, response: Response) -> None:
        if request.path == "/graphql":  # the description is that of REST
            return
        self.checked += 1
        path = REPOSITORY_ID_PATH.sub("/repos/owner/name", request.path)
        if response.status < 400:
            self._conformance.check_request(request.method, path, request.body)
        if response.status == 304 and "if-none-match" in request.headers and not response.body:
            return  # HTTP's own answer to a conditional request (RFC 9110, 15.4.5); few operations list it
        self._conformance.check_response(request.method, path, response.status, response.body)

    def sent(self, webhook: Webhook) -> None:
        self.checked += 1
        self._conformance.check_webhook(webhook.event, webhook.action, webhook.body)
