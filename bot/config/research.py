"""The settings of `ecos research`."""

import re
from collections.abc import Mapping

from bot.config.values import http_address, yes_or_no
from bot.errors import Misconfigured
from bot.frozen import dataclass

ARXIV_API = "https://export.arxiv.org/api/query"
CROSSREF_API = "https://api.crossref.org"
STAND_INS = "/_stand-ins"
"""Where the sandbox has its stand-ins."""


@dataclass(frozen=True, slots=True)
class ResearchSettings:
    """``private``: references of issues that are not public may be sent too. ``timeout``: seconds for a request."""

    arxiv: str
    crossref: str
    mailto: str = ""
    private: bool = False
    timeout: float = 20

    @property
    def stand_ins(self) -> bool:
        return STAND_INS in self.arxiv + self.crossref


def stand_ins_at(sandbox: str) -> ResearchSettings:
    return ResearchSettings(f"{sandbox}{STAND_INS}/arxiv", f"{sandbox}{STAND_INS}/crossref")


def read_research(text: Mapping[str, str]) -> ResearchSettings:
    """Raises Misconfigured."""
    mailto = text["ECOS_CROSSREF_MAILTO"]
    private = text["ECOS_RESEARCH_PRIVATE"]
    if mailto and not re.fullmatch(r"[\w.+'-]+@[\w.-]+", mailto, re.ASCII):
        raise Misconfigured(
            "ECOS_CROSSREF_MAILTO is no e-mail address: give one such as ops@example.org"
        )
    return ResearchSettings(
        http_address("ECOS_ARXIV_URL", text["ECOS_ARXIV_URL"], ARXIV_API),
        http_address("ECOS_CROSSREF_URL", text["ECOS_CROSSREF_URL"], CROSSREF_API).rstrip("/"),
        mailto,
        yes_or_no("ECOS_RESEARCH_PRIVATE", private),
    )
