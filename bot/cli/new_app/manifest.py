"""Describes the App that is about to be registered, and builds the manifest and the form address for GitHub."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import yaml

from bot.basics.errors import Misconfigured
from bot.cli.new_app.account import AccountKind
from bot.config.dashboard import SIGN_IN_CALLBACK_PATH, SUGGESTED_DASHBOARD_PORT, describe_sign_in_limit
from bot.config.values import validate_http_url
from bot.github.app_permissions import MERGE_PERMISSIONS

MAX_APP_NAME_LENGTH = 34
"""GitHub refuses the name of an App if it has more characters than this."""
WEBHOOK_PATH = "/webhooks"
PLACEHOLDER_WEBHOOK_URL = "https://example.com/webhooks"
"""The address given for a webhook that is off, since GitHub requires one anyway. Nobody can own this address."""


@dataclass(frozen=True, slots=True)
class NewApp:
    """The GitHub App that ``ecos setup`` is about to register."""

    api: str
    """The base URL of GitHub's API."""
    pages: str
    """The base URL of GitHub's web pages."""
    hook: str
    """The App's webhook URL, or an empty string if its webhook is off."""
    org: str
    """The organization that will own the App, or an empty string if a person will."""
    name: str
    public: bool
    owners: tuple[str, ...] = ()
    """The accounts that ecos will serve, as far as they are known."""
    dashboard: str = f"http://127.0.0.1:{SUGGESTED_DASHBOARD_PORT}"
    kind: AccountKind = AccountKind.UNKNOWN
    """The kind of account that GitHub reports for ``org``, or without one for the first of ``owners``."""
    may_merge: bool = False

    @property
    def needs_proxy(self) -> bool:
        """Whether its webhooks come from outside, which they do not in a rehearsal on this machine."""
        return bool(self.hook) and not _is_loopback_url(self.hook)

    @property
    def host(self) -> str:
        return urlsplit(self.pages).netloc

    def build_form_url(self, state: str) -> str:
        """Return the URL on GitHub to which the manifest is posted. GitHub sends ``state`` back afterwards."""
        return f"{self._apps_settings_url}/new?state={quote(state)}"

    @property
    def _apps_settings_url(self) -> str:
        owner = f"/organizations/{quote(self.org, safe='')}" if self.org else ""
        return f"{self.pages}{owner}/settings/apps"

    @property
    def ownership_warning(self) -> str:
        """What the user should check about the App's owner before registering it, or an empty string."""
        if self.org and self.kind is AccountKind.HIDDEN:
            return f"GitHub shows no account {self.org} to visitors: check the name after --org"
        if self.org or self.public:
            return ""
        owner = self.owners[0] if self.owners else "NAME"
        if self.kind is AccountKind.PERSON:
            return f"The App will belong to the account that is signed in on GitHub: sign in as {owner}"
        condition = "For the repositories of an organization"
        if self.owners:
            condition = f"{'Since' if self.kind is AccountKind.ORGANIZATION else 'If'} {owner} is an organization"
        return (
            "The App will belong to your own account, and can be installed only there. "
            f"{condition}, stop ecos setup, and start it again with --org {owner}"
        )

    @property
    def privacy_note(self) -> str:
        """A note that says who cannot sign in because the App is private, or an empty string for a public App."""
        if self.public:
            return ""
        limit = describe_sign_in_limit(self.org or "you", personal=not self.org)
        return f"The App will be private, so {limit}. To let them in, start again with --public"

    def advise_making_public(self, owner: str, slug: str) -> str:
        """Return advice to make the App public if it cannot be installed on all accounts that ecos should serve.

        ``owner`` is the account that the registered App belongs to. The result is empty if nothing needs to
        be done.
        """
        others = [login for login in self.owners if login.casefold() != owner.casefold()]
        if self.public or not others:
            return ""
        return (
            f"The App belongs to {owner}, and ecos should serve {', '.join(others)}: "
            f"make it public on {self._apps_settings_url}/{slug}/advanced"
        )

    def build_manifest(self, redirect_url: str) -> Mapping[str, Any]:
        """Return the App's manifest: the template ``app.yml`` plus the values that differ from one App to the next.

        GitHub sends the browser to ``redirect_url`` after the registration.
        """
        template: dict[str, Any] = yaml.safe_load(Path(__file__).with_name("app.yml").read_text("utf-8"))
        return template | {
            "name": self.name or template["name"],
            "url": f"{self.pages}/{quote(self.org, safe='')}",
            "public": self.public,
            "default_permissions": {**template["default_permissions"], **(MERGE_PERMISSIONS if self.may_merge else {})},
            "redirect_url": redirect_url,
            "callback_urls": [self.dashboard + SIGN_IN_CALLBACK_PATH],
            "hook_attributes": {"url": self.hook or PLACEHOLDER_WEBHOOK_URL, "active": bool(self.hook)},
        }


def derive_api_url(address: str) -> str:
    """Return the API URL of the GitHub at ``address``, which may be the address of its web pages or of its API.

    Raises Misconfigured if the address is invalid, or names a page and not the server.
    """
    parts = urlsplit(validate_http_url("--github", address, "https://github.example.com"))
    host = (parts.hostname or "").removeprefix("api.").removeprefix("www.")
    is_cloud = host == "github.com" or host.endswith(".ghe.com")
    path = parts.path.strip("/")
    if path and (is_cloud or path not in ("api", "api/v3")):
        raise Misconfigured(
            f"--github: {address} is a page: give the address of the server, {parts.scheme}://{parts.netloc}, "
            "and the name of an organization with --org"
        )
    if is_cloud:
        return f"https://api.{host}"
    return address.rstrip("/") + ("" if path else "/api/v3")


def derive_webhook_url(address: str, github_url: str) -> str:
    """Return the webhook URL of an ecos that is reached at ``address``.

    Raises Misconfigured if the GitHub at ``github_url`` cannot reach that address.
    """
    url = validate_http_url("--url", address, "https://ecos.example.org").rstrip("/")
    if _is_loopback_url(url) and not _is_loopback_url(github_url):
        raise Misconfigured(
            f"--url: {urlsplit(github_url).netloc} cannot reach {url}: give the address at which the internet "
            "reaches ecos, such as https://ecos.example.org (docs/reference/running.md#put-a-proxy-in-front)"
        )
    return url if url.endswith(WEBHOOK_PATH) else url + WEBHOOK_PATH


def explain_why_public(owners: Iterable[str], org: str) -> str:
    """Return the reason why the App must be public, or an empty string if it can be private.

    A private App can be installed only on its owner's account.
    """
    served = {owner.casefold(): owner for owner in owners}
    names = ", ".join(served.values())
    if len(served) > 1:
        return f"ecos serves several accounts ({names})"
    if org and served.keys() - {org.casefold()}:
        return f"it belongs to {org}, and ecos serves {names}"
    return ""


def _is_loopback_url(address: str) -> bool:
    host = urlsplit(address).hostname or ""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost" or host.endswith(".localhost")
