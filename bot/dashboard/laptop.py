"""Tells whether the dashboard serves one person on their own machine."""

from urllib.parse import urlsplit

from bot.config.dashboard import LOOPBACK_HOSTS, DashboardSettings
from bot.dashboard.page import BotParts


def is_on_laptop(settings: DashboardSettings, parts: BotParts) -> bool:
    """Tell whether only this machine reaches the dashboard, under ``ecos up``, a user's token or a scan."""
    host = urlsplit(settings.url).hostname or settings.host
    if parts.group or settings.client_id or host not in LOOPBACK_HOSTS:
        return False
    account = parts.state.app
    is_personal = account is not None and (account.as_user or account.is_accountless_scan)
    return is_personal or settings.memory is not None
