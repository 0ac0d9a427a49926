"""Asks ecos to merge the pull requests of a joint run."""

from copy import replace

from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull


def request_merge(harness, item, *, settles=True):
    harness.policy = replace(harness.policy, merge=True)
    store = harness.world.store
    app = replace(store.app, permissions={**store.app.permissions, "contents": "write"})
    harness.world.store = replace(store, app=app)
    harness.crash_and_restart()
    harness.settle()
    rows = harness.ask(ListMerge(item)).pulls
    harness.ask(RequestMerge(item, tuple(ShownPull(row.item, row.head, row.base) for row in rows)))
    if settles:
        harness.settle()
