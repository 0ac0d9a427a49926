"""Turns a page's data into HTML or JSON, and holds the static files."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from starlette.responses import HTMLResponse, Response

from bot.dashboard.page import Data, NotFound, Page
from bot.dashboard.translation import Translations
from bot.vocabulary import Language
from bot.work.texts import TEXTS

_HERE = Path(__file__).parent
_TYPES = {".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}


@dataclass(frozen=True, slots=True)
class Frame:
    """What base.html shows around a page. Errors have no ``version`` of their data."""

    title: str
    path: str
    twin: str
    menu: Sequence[Page]
    login: str
    csrf: str
    sign_in: str
    language: Language
    version: str = ""
    incomplete: bool = False
    live: bool = False
    confirmation: str = ""


@cache
def _files() -> dict[str, bytes]:
    paths = sorted((_HERE / "static").rglob("*.*"), key=lambda one: (one.stem != "base", one))
    style = b"".join(one.read_bytes() for one in paths if one.suffix == ".css")
    others = {one.name: one.read_bytes() for one in paths if one.suffix in (".js", ".svg")}
    return {"style.css": style, **others}


@cache
def _asset(name: str) -> str:
    return f"/static/{name}?{sha256(_files()[name]).hexdigest()[:12]}"


def _key(*parts: object) -> str:
    """An element's id. By it a live update keeps focus and open details with their row."""
    return f"k{sha256(ascii(parts).encode()).hexdigest()[:12]}"


def static(name: str) -> Response:
    if name not in _files():
        raise NotFound
    kept = {"cache-control": "max-age=86400"}
    return Response(_files()[name], headers=kept, media_type=_TYPES[Path(name).suffix])


@cache
def templates(language: Language) -> Environment:
    environment = Environment(
        loader=FileSystemLoader(_HERE / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        auto_reload=False,
        extensions=["jinja2.ext.i18n"],
    )
    translations = Translations(language)
    environment.install_gettext_translations(translations, newstyle=True)  # type: ignore[attr-defined]
    environment.policies["ext.i18n.trimmed"] = True
    environment.globals.update(asset=_asset, key=_key)
    environment.filters["translated"] = translations.gettext
    environment.filters["status_word"] = lambda status: str(TEXTS[language].status(value=status))
    return environment


def as_html(template: str, data: Data, frame: Frame, status: int = 200) -> Response:
    text = templates(frame.language).get_template(template).render(data, frame=frame)
    kind = _TYPES.get(Path(template).suffix)
    return HTMLResponse(text.encode(errors="replace"), status, media_type=kind)


def as_json(data: Data, status: int = 200) -> Response:
    text = json.dumps(data, allow_nan=False).replace("<", "\\u003c")
    return Response(text, status, media_type="application/json")


def version_of(data: Data, incomplete: bool) -> str:
    return sha256(json.dumps([data, incomplete]).encode()).hexdigest()[:16]
