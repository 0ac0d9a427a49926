"""The pure rule for which repositories are read first after a start, a sleep or an outage."""

from bot.basics.vocabulary import RepoId
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.run_requests import lacks_required_label
from bot.state.model import State
from bot.work.changes import list_repositories_affecting_item_status
from bot.work.ranking import find_open_items, group_by_status
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers


def rank_repositories(state: State) -> dict[RepoId, int]:
    """Rank the repositories that work waits for: first for running work, then for what agents may take, then
    for the rest.

    The repositories of an issue's plans and blockers directly follow its own, so that the best issue can
    start early. Blocked issues follow the ready ones, since their blockers may have ended meanwhile.
    """
    work = build_work_for_readers(state, None)
    claims = CLAIMS.of(state)
    running = sorted(claims, key=lambda item: (claims[item].expires_at is None, item))
    backlog = group_by_status(find_open_items(work), work)
    waiting = [*(rank.item for rank in backlog.ready), *sorted(backlog.list_with_status(WorkStatus.BLOCKED))]
    waiting.sort(key=lambda item: lacks_required_label(item, state))
    ranks: dict[RepoId, int] = {}
    for item in (*running, *waiting):
        for repo in list_repositories_affecting_item_status(item, work):
            ranks.setdefault(repo, len(ranks))
    return ranks
