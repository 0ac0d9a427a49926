"""Loads the JSON schemas of the configuration files from ``docs/``."""

import json
from pathlib import Path
from typing import Any

DOCS = Path(__file__).parents[2] / "docs"


def load_json_schema(name: str) -> dict[str, Any]:
    read: dict[str, Any] = json.loads((DOCS / name).read_text("utf-8"))
    return read
