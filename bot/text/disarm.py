"""Replaces the characters that make a text trigger something on GitHub with characters that look like them.

Unlike an escape, this keeps lists and code readable, and also works in a commit message. A squash merge can
turn the title and description of a pull request into such a message.
"""

import re

from bot.text.hidden_text import strip_invisible_characters

_TRIGGER_PATTERN = re.compile(
    r"""
      \#(?=[0-9]) | (?<=(?<![a-z0-9])GH)\\?-(?=[0-9])             # references
    | (?:(?<=/issues)|(?<=/pull))\\?/(?=[0-9])
    | (?<![a-z0-9])@(?=\w)                                        # mentions
    | :(?=\\?/\\?/) | (?<=www)\\?\. | (?<=\])\(                   # addresses, links and images
    | &(?=\#?\w+;)                                                # entities, which can spell any sign
    | \[(?=(?:skip|no)[ _-](?:ci|actions)\])                      # marks that skip CI
    | \[(?=(?:ci|actions)[ _-]skip\])
    | (?<=skip-checks): | (?<=\*NO)_(?=CI\*)
    """,
    re.IGNORECASE | re.VERBOSE | re.ASCII,
)
_SLASH_COMMAND_PATTERN = re.compile(r"^[ \t]*/(?=[a-z])|(?<![\w.])/(?=ecos\b)", re.IGNORECASE | re.MULTILINE)
"""Matches the slash that begins a command, not only for ecos: other bots take commands in the same form."""
_QUOTE_BREAKING_PATTERN = re.compile(r"<(?=[A-Za-z/!?])|\[(?=!)|(?<=\]):")
"""Matches the markup that is unsafe inside a block quote.

HTML can end the quote, ``[!NOTE]`` turns it into the author's own words, and ``[name]:`` defines a link.
"""
_LOOKALIKES = str.maketrans("#-/@:.(&[_<", "＃‑／＠：．（＆［＿＜", "\\")


def disarm_words(words: str) -> str:
    """Return ``words`` changed so that they mention nobody, link and close no issue, and do not skip CI."""
    return _TRIGGER_PATTERN.sub(_replace_with_lookalike, strip_invisible_characters(words))


def disarm_text(text: str) -> str:
    """Return ``text`` changed as by ``disarm_words``, and so that none of its lines is a command to a bot."""
    return _SLASH_COMMAND_PATTERN.sub(_replace_with_lookalike, "\n".join(disarm_words(text).splitlines()))


def quote_disarmed(text: str) -> str:
    """Return ``text`` disarmed, as a block quote that nothing in it can end."""
    lines = _QUOTE_BREAKING_PATTERN.sub(_replace_with_lookalike, disarm_text(text)).splitlines()
    return "\n".join(f"> {line}".rstrip() for line in lines)


def _replace_with_lookalike(match: re.Match[str]) -> str:
    return match[0].translate(_LOOKALIKES)
