"""The kits of pnpm, which have the packages and the registry of npm's."""

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import require_client
from tests.toolchains.kits.npm import NpmKit, format_manifest

EMPTY_LOCK = """\
lockfileVersion: '9.0'

settings:
  autoInstallPeers: true
  excludeLinksFromLockfile: false

importers:

  .: {}
"""


class PnpmKit(NpmKit):
    """An app that has the library from a registry."""

    setup = (("pnpm", "install", "--frozen-lockfile"),)
    test = (("pnpm", "test"),)
    write_lock = ("pnpm", "install", "--lockfile-only", "--no-frozen-lockfile")

    def start(self) -> None:
        path = require_client("pnpm/node_modules/.bin/pnpm")
        super().start()
        self.environment |= {
            "PATH": path,
            "pnpm_config_registry": self.registry.url,
            "pnpm_config_update_notifier": "false",
            "XDG_CACHE_HOME": str(self.folder / "cache"),
            "XDG_DATA_HOME": str(self.folder / "data"),
            "XDG_STATE_HOME": str(self.folder / "state"),
        }

    def build_library_files(self, version: str, code: str) -> dict[str, str]:
        manifest = format_manifest("lib", version)
        return {"package.json": manifest, "pnpm-lock.yaml": EMPTY_LOCK, "index.js": code}


class PnpmGitKit(PnpmKit):
    """An app that has a commit of the library."""

    pin_kind = PinKind.COMMIT
