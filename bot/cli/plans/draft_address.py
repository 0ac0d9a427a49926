"""Says where a person can read and edit the draft of a split."""

import time
from collections.abc import Mapping
from urllib.parse import urlsplit

from bot.basics.vocabulary import DraftId
from bot.cli.client.ledger import open_ledger_view
from bot.config.folder import get_dashboard_address_path
from bot.config.variables import get_data_dir
from bot.features.plans.drafts.table import OPEN_DRAFTS

_WAITS_FOR_COMMENT_SECONDS = (0, 0.25, 0.5, 1, 2)


def describe_draft_address(environment: Mapping[str, str], draft: str) -> str:
    """Return a paragraph with the draft's address on the dashboard of ``ecos up``, or else on GitHub."""
    address = _find_dashboard_url(environment, draft) or _find_comment_url(environment, draft)
    return f"Read and edit: {address}" if address else ""


def _find_dashboard_url(environment: Mapping[str, str], draft: str) -> str | None:
    try:
        saved_address = get_dashboard_address_path(get_data_dir(environment)).read_text("utf-8")
        address = urlsplit(saved_address.strip())
    except OSError, ValueError:
        return None
    # The saved address has the operator's key, which must stay out of logs and pasted output.
    return f"{address.scheme}://{address.netloc}/drafts/{draft}" if address.netloc else None


def _find_comment_url(environment: Mapping[str, str], draft_id: str) -> str | None:
    """Return the address of the draft's comment, or that of its issue if GitHub is slow to take the comment."""
    page = None
    for seconds in _WAITS_FOR_COMMENT_SECONDS:
        time.sleep(seconds)
        with open_ledger_view(environment) as ledger:
            draft = OPEN_DRAFTS.of(ledger.state).get(DraftId(draft_id))
            if draft is None:
                break
            repository = ledger.state.repositories[draft.item.repo].snapshot.name
            page = f"{ledger.build_audience().pages}/{repository}/issues/{draft.item.number}"
        if draft.comment is not None:
            return f"{page}#issuecomment-{draft.comment}"
    return page
