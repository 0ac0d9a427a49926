"""The kits of npm, and a registry for Node's packages on loopback."""

import base64
import hashlib
import json
from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import Path

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import Kit, require_program, write_files
from tests.toolchains.kits.static_server import StaticServer, pack_files

DOUBLE = "exports.double = (number) => number * 2;\n"
HALF = "exports.half = (number) => number / 2;\n"
APP_TEST = "require('assert').equal(require('lib').double(2), 4);\n"


def format_manifest(name: str, version: str = "1.0.0", **fields: object) -> str:
    manifest = {"name": name, "version": version, "scripts": {"test": "node test.js"}, **fields}
    return json.dumps(manifest, indent=2) + "\n"


class NodeRegistry(StaticServer):
    def publish(self, files: Mapping[str, str]) -> None:
        """Publish a package with these files, one of which is ``package.json``."""
        manifest = json.loads(files["package.json"])
        name = manifest["name"]
        version = manifest["version"]
        path = f"/{name}/-/{name.rpartition('/')[2]}-{version}.tgz"
        self.bodies[path] = pack_files("package", files)
        digest = base64.b64encode(hashlib.sha512(self.bodies[path]).digest()).decode()
        download = {"tarball": self.url + path, "integrity": f"sha512-{digest}"}
        index = json.loads(self.bodies.get(f"/{name}", '{"versions": {}, "time": {}}'))
        index["versions"][version] = manifest | {"dist": download}
        # pnpm treats a release of the last day differently. Only these are that new.
        is_new = name == "young" or (name == "lib" and version >= "1.1.0")
        published = datetime.now(UTC) if is_new else datetime(2020, 1, 1, tzinfo=UTC)
        index["time"][version] = index["time"]["modified"] = published.isoformat()
        index |= {"name": name, "dist-tags": {"latest": version}}
        self.bodies[f"/{name}"] = json.dumps(index).encode()


class NpmKit(Kit):
    """An app that has the library from a registry."""

    pin_kind = PinKind.RELEASE
    setup = (("npm", "ci"),)
    test = (("npm", "test"),)
    write_lock = ("npm", "install", "--package-lock-only")

    def start(self) -> None:
        require_program("npm")
        self.registry = self.exit_stack.enter_context(NodeRegistry())
        self.environment = {
            "npm_config_registry": self.registry.url,
            "npm_config_cache": str(self.folder / "cache"),
            "npm_config_userconfig": str(self.folder / "npmrc"),
            "npm_config_audit": "false",
            "npm_config_fund": "false",
            "npm_config_update_notifier": "false",
            "npm_config_noproxy": "127.0.0.1",
        }
        self.library_change = self.build_library_files("1.1.0", DOUBLE + HALF)
        self.app_change = {"test.js": f"{APP_TEST}require('assert').equal(require('lib').half(4), 2);\n"}

    def build_library_files(self, version: str, code: str) -> dict[str, str]:
        package = {"name": "lib", "version": version}
        lock = {**package, "lockfileVersion": 3, "requires": True, "packages": {"": package}}
        return {
            "package.json": format_manifest("lib", version),
            "package-lock.json": json.dumps(lock, indent=2) + "\n",
            "index.js": code,
        }

    def write_library(self, folder: Path) -> None:
        test = "require('assert').equal(require('./index.js').double(2), 4);\n"
        write_files(folder, {"test.js": test, ".gitignore": "node_modules\n"})
        write_files(folder, self.build_library_files("1.0.0", DOUBLE))

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        is_git_pin = self.pin_kind is PinKind.COMMIT
        specifier = f"git+{library_url}#{library_commit}" if is_git_pin else "^1.0.0"
        manifest = format_manifest("app", dependencies={"lib": specifier})
        files = {"package.json": manifest, "test.js": APP_TEST, ".gitignore": "node_modules\n"}
        write_files(folder, files)
        self.run(folder, *self.write_lock)

    def release(self, folder: Path) -> None:
        self.registry.publish({name: (folder / name).read_text("utf-8") for name in ("package.json", "index.js")})


class NpmGitKit(NpmKit):
    """An app that has a commit of the library."""

    pin_kind = PinKind.COMMIT
