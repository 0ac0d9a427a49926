"""Reads JSON with comments and trailing commas, as the settings of editors and agents have them."""

import json
import re
from typing import Any

JSON_STRING_PATTERN = r'"(?:[^"\\]|\\.)*"'


def blank_jsonc_extras(text: str) -> str:
    """Return JSON ``text`` with spaces in place of comments and trailing commas, which editors allow.

    All other characters keep their positions.
    """
    for pattern in (r"//[^\r\n]*|/\*[\s\S]*?\*/", r",(?=\s*[}\]])"):
        text = re.sub(f"({JSON_STRING_PATTERN})|{pattern}", lambda match: match[1] or re.sub(".", " ", match[0]), text)
    return text


def parse_jsonc_object(text: str) -> dict[str, Any]:
    """Parse a JSON object that may have comments and trailing commas. Raises ValueError."""
    try:
        document = json.loads(blank_jsonc_extras(text))
    except json.JSONDecodeError as error:
        raise ValueError(f"line {error.lineno} is not JSON ({error.msg})") from None
    if isinstance(document, dict):
        return document
    raise ValueError("it is no JSON object")
