"""``ecos up``: sets ecos up the first time, and runs bot, runner and dashboard in one terminal."""
