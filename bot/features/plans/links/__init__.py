"""Links by command: people state a link between two items, remove it, or confirm somebody else's mention.

Links and their facts belong to the core, since most are read from ordinary texts. ``rereading`` links items that were
mentioned before they existed, and ``upstream_watcher`` polls items that send no webhooks.
"""
