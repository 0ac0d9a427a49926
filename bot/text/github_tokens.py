"""Describes GitHub's tokens as patterns, for all that must recognize one. Every command imports this module.

They differ in how sure they are, since a false match may stop a push, refuse a variable, or only hide a word of a log.
"""

_PREFIX = "gh[pousr]_"
_FINE_GRAINED_PREFIX = "github_pat_"
_RANDOM_RUN = "[A-Za-z0-9]{20}"
_STATELESS_START = rf"(?:[0-9]{{1,20}}_|(?=eyJ))(?=[\w.-]{{0,100}}?{_RANDOM_RUN})"
"""What follows the prefix in ``ghs_APPID_JWT``. A name such as ``ghs_02_flammable.svg`` has only short words."""

WHOLE_TOKEN_FORMS = (
    (_PREFIX, rf"(?:{_STATELESS_START}[\w.-]{{35,}}[\w-]|[A-Za-z0-9]{{36,}})"),
    (_FINE_GRAINED_PREFIX, r"\w{60,}"),
)
"""For each form, the pattern of its prefix, which has a fixed length, and that of the rest."""
TOKEN_START = rf"\b(?:{_PREFIX}(?:{_STATELESS_START}|{_RANDOM_RUN})|{_FINE_GRAINED_PREFIX}\w{{20}})"
"""Matches the start of a token, also of one that was cut off."""
TOKEN_LOOKALIKE = rf"\b(?:gh[a-z]_|{_FINE_GRAINED_PREFIX})[\w.-]*[\w-]"
"""Matches all of a word that begins like a token, also of a kind that GitHub has yet to introduce."""
