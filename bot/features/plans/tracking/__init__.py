"""Plans: ``/ecos track`` makes an issue a master issue, and people are notified when their item is unblocked.

It also runs the two workers that keep the other features in step with ``bot/work``.
"""
