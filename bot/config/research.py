"""The settings of `ecos research`."""

import re
from collections.abc import Mapping

from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.config.values import parse_yes_or_no, validate_http_url
from bot.config.variables import ARXIV_API, CROSSREF_API

FAKES_PATH = "/_stand-ins"
"""The path under which the sandbox serves its simulated arXiv and Crossref."""


class ResearchSettings(Record):
    """The addresses of arXiv and Crossref, and how `ecos research` may use them."""

    arxiv: str
    crossref: str
    mailto: str = ""
    private: bool = False
    """Whether references from issues that are not public may be sent to these services too."""
    timeout: float = 20
    """The timeout of one request, in seconds."""

    @property
    def uses_fakes(self) -> bool:
        """Whether one of the addresses is that of a simulated service in the sandbox."""
        return FAKES_PATH in self.arxiv + self.crossref


def build_sandbox_research_settings(sandbox_url: str) -> ResearchSettings:
    """Return settings that use the simulated arXiv and Crossref of the sandbox at ``sandbox_url``."""
    return ResearchSettings(f"{sandbox_url}{FAKES_PATH}/arxiv", f"{sandbox_url}{FAKES_PATH}/crossref")


def read_research_settings(variables: Mapping[str, str]) -> ResearchSettings:
    """Parse the environment variables of `ecos research`. Raises Misconfigured."""
    mailto = variables["ECOS_CROSSREF_MAILTO"]
    private = variables["ECOS_RESEARCH_PRIVATE"]
    if mailto and not re.fullmatch(r"[\w.+'-]+@[\w.-]+", mailto, re.ASCII):
        raise Misconfigured("ECOS_CROSSREF_MAILTO is no e-mail address: give one such as ops@example.org")
    return ResearchSettings(
        validate_http_url("ECOS_ARXIV_URL", variables["ECOS_ARXIV_URL"], ARXIV_API),
        validate_http_url("ECOS_CROSSREF_URL", variables["ECOS_CROSSREF_URL"], CROSSREF_API).rstrip("/"),
        mailto,
        parse_yes_or_no("ECOS_RESEARCH_PRIVATE", private),
    )
