"""Expands abbreviated lists of IDs, such as ``EPIC-02, 03`` and ``EPIC-01→04``."""

import re

from bot.text.lazy_pattern import compile_lazily

_ABBREVIATED_ID_LIST = compile_lazily(
    r"\b(?P<prefix>[A-Z]{1,12}-)(?P<first>[0-9]{2,4})"
    r"(?P<rest>(?: ?(?:→|->|\.\.|[,/&+]|et |and |[àa] |to ) ?[0-9]{2,4}\b(?![-.][0-9])){1,20})"
)
_NEXT_NUMBER = compile_lazily(r"(?P<joint>[^0-9]+)(?P<number>[0-9]+)")
_RANGE_SEPARATOR = compile_lazily(r"→|->|\.\.|\b(?:[àa]|to)\b")
_MAX_RANGE_LENGTH = 50


def expand_abbreviated_id_lists(text: str) -> str:
    """Write out every ID of the abbreviated lists in ``text``, so that ``EPIC-02, 03`` becomes ``EPIC-02, EPIC-03``."""
    return _ABBREVIATED_ID_LIST.sub(_expand_abbreviated_id_list, text)


def _expand_abbreviated_id_list(id_list: re.Match[str]) -> str:
    numbers = [int(id_list["first"])]
    for following in _NEXT_NUMBER.finditer(id_list["rest"]):
        number = int(following["number"])
        if _RANGE_SEPARATOR.search(following["joint"]):
            numbers += range(numbers[-1] + 1, number)[:_MAX_RANGE_LENGTH]
        numbers.append(number)
    width = len(id_list["first"])
    return ", ".join(f"{id_list['prefix']}{number:0{width}}" for number in numbers)
