"""Plans: ``/ecos track`` makes an issue a master issue, and people hear when nothing blocks their item any more.

It also runs the two workers that keep the other features in step with ``bot/work``.
"""
