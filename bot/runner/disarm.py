"""Replaces the signs that make a text act on GitHub with signs that look like them.

Unlike an escape, this keeps lists and code readable, and also works in the message of a commit. A squash merge can
make one from the title and description of a pull request.
"""

import re

from bot.text.hidden import without_invisible

_ACTIVE = re.compile(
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
_COMMAND = re.compile(r"^[ \t]*/(?=[a-z])|(?<![\w.])/(?=ecos\b)", re.IGNORECASE | re.MULTILINE)
"""Other bots take commands in the same form."""
_MARKUP = re.compile(r"<(?=[A-Za-z/!?])|\[(?=!)|(?<=\]):")
"""HTML can end a quote, ``[!NOTE]`` turns it into the author's own words, and ``[name]:`` defines a link."""
_LOOK_ALIKES = str.maketrans("#-/@:.(&[_<", "＃‑／＠：．（＆［＿＜", "\\")


def disarm_words(words: str) -> str:
    """Return ``words`` so that they mention nobody, and link, close and skip nothing."""
    return _ACTIVE.sub(_replace_sign, without_invisible(words))


def disarm_text(text: str) -> str:
    """Return ``text`` with its words disarmed, and without a line that commands a bot."""
    return _COMMAND.sub(_replace_sign, "\n".join(disarm_words(text).splitlines()))


def quote_disarmed(text: str) -> str:
    """Return ``text`` disarmed, as a block quote that nothing in it can end."""
    lines = _MARKUP.sub(_replace_sign, disarm_text(text)).splitlines()
    return "\n".join(f"> {line}".rstrip() for line in lines)


def _replace_sign(sign: re.Match[str]) -> str:
    return sign[0].translate(_LOOK_ALIKES)
