"""Where a group's log is in etcd."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class EtcdAddress:
    """``endpoints``: client URLs of one cluster. ``ca`` signed its certificates; without it, the system's
    authorities are trusted. ``certificate`` and ``key`` identify ecos to it.
    """

    endpoints: tuple[str, ...]
    group: str
    ca: Path | None = None
    certificate: Path | None = None
    key: Path | None = None

    @property
    def prefix(self) -> str:
        return f"/ecos/{self.group}/"
