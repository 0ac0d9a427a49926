"""Checks whether everything that was started in a demo run has ended. It changes nothing."""

from bot.app import wiring
from bot.basics.vocabulary import CommentId
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.demo.crashable_bot import CrashableBot
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.demo.pbft_group import PbftGroup
from bot.lab.sandbox import shell
from bot.lab.sandbox.model.records import Delivery, Reaction
from bot.lab.sandbox.world import World
from bot.record.payload import make_webhook_cause
from bot.webhooks.translate.table import has_translator

Bots = CrashableBot | CrashableGroup | PbftGroup
_THUMBS = ("+1", "-1")


def at_rest(bot: Bots, box: shell.Sandbox) -> bool:
    if not asleep(bot, box):
        return False
    run, state = bot.run, bot.run.bot.state
    waiting = (one for one in state.waiting_causes.values() if one.parked is None)
    return (
        box.idle()
        and not state.outbox
        and not any(waiting)
        and not run.bot.replica.leader.busy
        and not unseen_thumbs(run.bot, box.world)
    )


def asleep(bot: Bots, box: shell.Sandbox) -> bool:
    """Whether nothing is running: the remaining work waits for its time."""
    if not bot.up or box.flying:
        return False
    run, status = bot.run.bot, bot.run.bot.agreement.get_status()
    followed = status.waiting == 0 and status.committed == run.state.applied_index
    return run.shell.is_leading and run.shell.idle and followed


def unseen_thumbs(bot: wiring.Bot, world: World) -> bool:
    """Whether a draft has a 👍 or 👎 that the bot has not read yet: GitHub sends no webhook for it."""
    return any(
        draft.comment is not None and _is_unseen(one, draft.item.repo, bot)
        for draft in OPEN_DRAFTS.of(bot.state).values()
        for one in world.store.reactions_on(draft.comment or CommentId(0))
        if one.created_at >= draft.edited_at
    )


def _is_unseen(one: Reaction, repo: int, bot: wiring.Bot) -> bool:
    return one.content in _THUMBS and not bot.replica.has_received(f"thumb:{repo}:{one.id}")


def missed(bot: wiring.Bot, world: World, app_id: int) -> bool:
    """Whether a webhook that the bot handles has reached it in no attempt."""
    return any(_is_missed(one, bot, app_id) for one in world.store.deliveries.values())


def _is_missed(one: Delivery, bot: wiring.Bot, app_id: int) -> bool:
    failed = all(tried.status is None or not 0 < tried.status < 500 for tried in one.attempts)
    return (
        failed
        and has_translator(one.event, one.action)
        and not bot.replica.is_accounted_for(make_webhook_cause(app_id, one.guid))
    )
