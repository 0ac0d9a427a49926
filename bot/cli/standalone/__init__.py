"""``ecos docs`` without a bot: reads GitHub as a scan does, prints a draft, and writes nothing."""
