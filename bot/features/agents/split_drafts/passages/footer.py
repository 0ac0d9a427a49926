"""Has the patterns that read the footer of a master issue, which ``plan_files`` writes in either language.

The hidden mark cannot take their place: earlier releases would not recognise it with another field.
"""

from bot.text.lazy_pattern import compile_lazily

FOOTER_LINE = compile_lazily(r"> .*, version `[0-9a-f]{7}`")
OUTLINE_NOTE = compile_lazily("too long for an issue|trop long pour une issue")
GIVEN_REPOSITORIES = compile_lazily(r"(?m)^> (?:Repositories|Dépôts)\s?:(.*?)(?:\. |$)")
FILE_LINK = compile_lazily(r"\n> .*\]\(\S+/([\w.-]+/[\w.-]+)/blob/([0-9a-f]{40})/([^\s)]+)\)")
"""Captures the repository, the commit and the path of the plan's file."""
