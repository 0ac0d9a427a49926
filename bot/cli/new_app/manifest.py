"""What the new App will be, and the form on GitHub that makes it."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import yaml

from bot.cli.new_app.account import Account
from bot.config.dashboard import SIGN_IN_CALLBACK_PATH, SUGGESTED_DASHBOARD_PORT
from bot.config.values import validate_http_url
from bot.errors import Misconfigured

LONGEST_NAME = 34
"""Of an App; GitHub refuses longer ones."""
HOOK = "/webhooks"
NO_HOOK = "https://example.com/webhooks"
"""GitHub wants an address for a webhook that is off, too. Nobody can own this one."""


@dataclass(frozen=True, slots=True)
class NewApp:
    """``api`` and ``pages``: GitHub's two addresses. ``org`` is empty for the App of a person.

    ``hook`` is empty if its webhook is off.
    """

    api: str
    pages: str
    hook: str
    org: str
    name: str
    public: bool
    owners: tuple[str, ...] = ()
    """Whom ecos will serve, as far as that is known."""
    dashboard: str = f"http://127.0.0.1:{SUGGESTED_DASHBOARD_PORT}"
    kind: Account = Account.UNKNOWN
    """What GitHub says of ``org``, or without one of the first of ``owners``."""

    @property
    def host(self) -> str:
        return urlsplit(self.pages).netloc

    def form(self, state: str) -> str:
        """Where the manifest is sent to; GitHub sends ``state`` back."""
        return f"{self._settings}/new?state={quote(state)}"

    @property
    def _settings(self) -> str:
        owner = f"/organizations/{quote(self.org, safe='')}" if self.org else ""
        return f"{self.pages}{owner}/settings/apps"

    @property
    def doubt(self) -> str:
        """What to check before the App is registered; else empty."""
        if self.org and self.kind is Account.HIDDEN:
            return f"GitHub shows no account {self.org} to visitors: check the name after --org"
        if self.org or self.public:
            return ""
        owner = self.owners[0] if self.owners else "NAME"
        if self.kind is Account.PERSON:
            return f"The App will belong to the account that is signed in on GitHub: sign in as {owner}"
        whose = "For the repositories of an organization"
        if self.owners:
            whose = f"{'Since' if self.kind is Account.ORGANIZATION else 'If'} {owner} is an organization"
        return (
            "The App will belong to your own account, and can be installed only there. "
            f"{whose}, stop ecos setup, and start it again with --org {owner}"
        )

    @property
    def privacy(self) -> str:
        """Whom a private App keeps out; empty for a public one."""
        if self.public:
            return ""
        limit = sign_in_limit(self.org or "you", personal=not self.org)
        return f"The App will be private, so {limit}. To let them in, start again with --public"

    def out_of_reach(self, owner: str, slug: str) -> str:
        """What to do if the App of this ``owner`` cannot be installed where ecos should serve; else empty."""
        others = [one for one in self.owners if one.casefold() != owner.casefold()]
        if self.public or not others:
            return ""
        return (
            f"The App belongs to {owner}, and ecos should serve {', '.join(others)}: "
            f"make it public on {self._settings}/{slug}/advanced"
        )

    def manifest(self, back: str) -> Mapping[str, Any]:
        """``app.yml`` with what differs from one App to the next. ``back``: where GitHub leads the browser then."""
        template: dict[str, Any] = yaml.safe_load(
            Path(__file__).with_name("app.yml").read_text("utf-8")
        )
        return template | {
            "name": self.name or template["name"],
            "url": f"{self.pages}/{quote(self.org, safe='')}",
            "public": self.public,
            "redirect_url": back,
            "callback_urls": [self.dashboard + SIGN_IN_CALLBACK_PATH],
            "hook_attributes": {"url": self.hook or NO_HOOK, "active": bool(self.hook)},
        }


def sign_in_limit(owner: str, *, personal: bool) -> str:
    """Who can sign in with a private App. ``owner`` is empty if it is not known."""
    if not owner:
        return "outside collaborators cannot sign in to the dashboard"
    allowed = owner if personal else f"members of {owner}"
    others = "collaborators" if personal else "outside collaborators"
    return f"only {allowed} can sign in to the dashboard, and {others} cannot"


def api_at(address: str) -> str:
    """The API of the GitHub at ``address``, which may be that of its pages or of its API. Raises Misconfigured."""
    parts = urlsplit(validate_http_url("--github", address, "https://github.example.com"))
    host = (parts.hostname or "").removeprefix("api.").removeprefix("www.")
    cloud = host == "github.com" or host.endswith(".ghe.com")
    path = parts.path.strip("/")
    if path and (cloud or path not in ("api", "api/v3")):
        raise Misconfigured(
            f"--github: {address} is a page: give the address of the server, {parts.scheme}://{parts.netloc}, "
            "and the name of an organization with --org"
        )
    if cloud:
        return f"https://api.{host}"
    return address.rstrip("/") + ("" if path else "/api/v3")


def hook_at(address: str, github: str) -> str:
    """The webhook address of an ecos that is reached at ``address``. Raises Misconfigured if ``github`` cannot."""
    whole = validate_http_url("--url", address, "https://ecos.example.org").rstrip("/")
    if _is_here(whole) and not _is_here(github):
        raise Misconfigured(
            f"--url: {urlsplit(github).netloc} cannot reach {whole}: give the address at which the internet "
            "reaches ecos, such as https://ecos.example.org (docs/running.md#put-a-proxy-in-front)"
        )
    return whole if whole.endswith(HOOK) else whole + HOOK


def why_public(owners: Iterable[str], org: str) -> str:
    """Why the App cannot be private: such a one can be installed only on its owner's account. Empty if it can."""
    served = {one.casefold(): one for one in owners}
    named = ", ".join(served.values())
    if len(served) > 1:
        return f"ecos serves several accounts ({named})"
    if org and served.keys() - {org.casefold()}:
        return f"it belongs to {org}, and ecos serves {named}"
    return ""


def _is_here(address: str) -> bool:
    host = urlsplit(address).hostname or ""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost" or host.endswith(".localhost")
