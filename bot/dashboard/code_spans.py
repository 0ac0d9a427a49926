"""Shows the code in a title or a summary as code. Templates have this as the filter ``with_code``."""

import re

from markupsafe import Markup, escape

_CODE = re.compile(
    r"(?P<block>^ *```[^`\n]*\n(?s:.*?)^ *```)|(?<![`\\])(?P<ticks>`+)(?!`)(?P<span>.+?)(?<!`)(?P=ticks)(?!`)",
    re.MULTILINE,
)


def render_code_spans(text: str) -> Markup:
    """Escape ``text``, and put each code span into ``<code>``. No other Markdown has an effect.

    A lone backtick stays, and a block keeps its fences. An attribute or a label in SVG takes the plain text instead.
    """
    # Escaping changes no backtick, so the spans are the same afterwards.
    html = _CODE.sub(lambda match: f"<code>{match['block'] or match['span']}</code>", escape(text))
    return Markup(html)  # noqa: S704
