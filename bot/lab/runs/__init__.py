"""A lab for ``ecos run``: the sandbox with real git, the bot, runners, scripted agents and a scripted person."""
