"""Renders a page's data as HTML or JSON, and serves the static files."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from starlette.responses import HTMLResponse, Response

from bot.basics.vocabulary import OPERATOR_LOGIN, Language
from bot.dashboard.code_spans import render_code_spans
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import NotFound, Page, PageData
from bot.dashboard.review.feedback.lines import index_lines, list_unplaced_feedback, place_feedback
from bot.dashboard.review.feedback.unsent import BOX_PREFIX
from bot.dashboard.review.long_texts import split_long_text
from bot.dashboard.review.reasons import drop_quoted_reason, is_note, locate_places, map_finding_anchors
from bot.dashboard.translation import Translations
from bot.record.plain import to_plain
from bot.system.local_time import to_local_time
from bot.text.advice import get_fact
from bot.text.equal_diffs import group_equal, group_repeated
from bot.text.templates import refuse_unknown_case
from bot.work.count import count_filled_cells
from bot.work.texts import TEXTS

_PACKAGE_DIR = Path(__file__).parent
_MEDIA_TYPES = {".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}


@dataclass(frozen=True, slots=True)
class PageFrame:
    """The values that ``base.html`` shows around a page, such as the title, the menu and the login."""

    title: str
    path: str
    twin: str
    """The URL of the page's JSON version."""
    menu: Sequence[Page[Any]]
    login: str
    csrf: str
    sign_in: str
    language: Language
    version: str = ""
    """The version of the page's data. It is empty on an error page."""
    read_at: int = 0
    """When the page's data was read. It is no part of that data, whose version must not change with the time."""
    incomplete: bool = False
    live: bool = False
    confirmation: str = ""
    is_laptop: bool = False
    is_sandbox: bool = False

    def format_time(self, iso_time: str) -> str:
        """Format a time to the minute. Only on a laptop does the server know the viewer's zone."""
        moment = datetime.fromisoformat(iso_time)
        return f"{to_local_time(moment) if self.is_laptop else moment:%Y-%m-%d %H:%M}"


@cache
def _load_static_files() -> dict[str, bytes]:
    """Return the static files by name. All style sheets are joined into ``style.css``."""
    paths = sorted((_PACKAGE_DIR / "static").rglob("*.*"), key=lambda path: (path.stem != "base", path))
    style = b"".join(path.read_bytes() for path in paths if path.suffix == ".css")
    others = {path.name: path.read_bytes() for path in paths if path.suffix in (".js", ".svg")}
    return {"style.css": style, **others}


@cache
def _build_asset_url(name: str) -> str:
    """Return the URL of a static file, with a hash of its contents so that browsers notice a change."""
    return f"/static/{name}?{sha256(_load_static_files()[name]).hexdigest()[:12]}"


def _build_element_id(*parts: object) -> str:
    """Derive the id of an HTML element from ``parts``.

    By this id, a live update keeps the focus and open details with their row.
    """
    return f"k{sha256(ascii(parts).encode()).hexdigest()[:12]}"


def serve_static_file(name: str) -> Response:
    if name not in _load_static_files():
        raise NotFound
    headers = {"cache-control": "max-age=86400"}
    return Response(_load_static_files()[name], headers=headers, media_type=_MEDIA_TYPES[Path(name).suffix])


@cache
def get_template_environment(language: Language) -> Environment:
    environment = Environment(
        loader=FileSystemLoader(_PACKAGE_DIR / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        auto_reload=False,
        optimized=False,  # Folding constants takes a fifth of the time to compile, which a first visitor waits for.
        extensions=["jinja2.ext.i18n"],
    )
    translations = Translations(language)
    environment.install_gettext_translations(translations, newstyle=True)  # type: ignore[attr-defined]
    environment.policies["ext.i18n.trimmed"] = True
    environment.globals.update(asset=_build_asset_url, key=_build_element_id, unknown_case=refuse_unknown_case)
    environment.globals.update(
        index_lines=index_lines, place_feedback=place_feedback, list_unplaced_feedback=list_unplaced_feedback
    )
    environment.globals.update(locate_places=locate_places, map_finding_anchors=map_finding_anchors)
    environment.globals.update(split_long_text=split_long_text)
    environment.globals.update(drop_quoted_reason=drop_quoted_reason, BOX_PREFIX=BOX_PREFIX)
    environment.tests["operator"] = lambda login: login == OPERATOR_LOGIN
    environment.filters["fact"] = get_fact
    environment.tests["note"] = is_note
    environment.globals.update(count_filled_cells=count_filled_cells)
    environment.globals.update(group_equal=group_equal, group_repeated=group_repeated)
    environment.filters["with_code"] = render_code_spans
    environment.filters["revealed"] = reveal_hidden_characters
    environment.filters["translated"] = translations.gettext
    environment.filters["status_word"] = lambda status: str(TEXTS[language].status(value=status))
    return environment


def convert_to_page_data(record: object) -> PageData:
    """Convert the typed record of a page, which is a dataclass or a TypedDict, to the types of JSON."""
    data: PageData = to_plain(record)
    return data


def render_html_response(template: str, data: PageData, frame: PageFrame, status: int = 200) -> Response:
    text = get_template_environment(frame.language).get_template(template).render(data, frame=frame)
    media_type = _MEDIA_TYPES.get(Path(template).suffix)
    return HTMLResponse(text.encode(errors="replace"), status, media_type=media_type)


def render_json_response(data: PageData, status: int = 200) -> Response:
    text = json.dumps(data, allow_nan=False).replace("<", "\\u003c")
    return Response(text, status, media_type="application/json")


def compute_data_version(data: PageData, incomplete: bool) -> str:
    """Return a short hash of a page's data, by which an open page notices a change."""
    return sha256(json.dumps([data, incomplete]).encode()).hexdigest()[:16]
