"""The kits of cargo, with a registry on loopback that takes the place of the public one."""

import hashlib
import json
import os
import tomllib
from collections.abc import Mapping
from pathlib import Path

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import Kit, require_program, write_files
from tests.toolchains.kits.static_server import StaticServer, pack_files

DOUBLE = "pub fn double(number: i32) -> i32 { number * 2 }\n"
HALF = "pub fn half(number: i32) -> i32 { number / 2 }\n"


def format_manifest(name: str, version: str = "1.0.0", *dependencies: str) -> str:
    package = f'[package]\nname = "{name}"\nversion = "{version}"\nedition = "2021"\n'
    return "\n".join((package, "[dependencies]", *dependencies, ""))


def format_test(name: str, condition: str) -> str:
    return f"#[test]\nfn test_{name}() {{ assert!({condition}); }}\n"


class CargoKit(Kit):
    """An app that has the library from a registry."""

    pin_kind = PinKind.RELEASE
    setup = (("cargo", "fetch", "--locked"),)
    test = (("cargo", "test", "--lib", "--locked"),)

    def start(self) -> None:
        require_program("cargo")
        self.registry = self.exit_stack.enter_context(StaticServer())
        self.registry.bodies["/config.json"] = json.dumps({"dl": f"{self.registry.url}/files"}).encode()
        sources = '[source.crates-io]\nreplace-with = "kit"\n\n[source.kit]\n'
        write_files(self.folder, {"config.toml": f'{sources}registry = "sparse+{self.registry.url}/"\n'})
        self.environment = {
            "CARGO_HOME": str(self.folder),
            "RUSTUP_HOME": os.environ.get("RUSTUP_HOME", str(Path.home() / ".rustup")),
            "CARGO_NET_GIT_FETCH_WITH_CLI": "true",
        }
        self.library_change = self.build_library_files("1.1.0", DOUBLE + HALF)
        tests = format_test("double", "lib::double(2) == 4") + format_test("half", "lib::half(4) == 2")
        self.app_change = {"src/lib.rs": tests}

    def build_library_files(self, version: str, code: str) -> dict[str, str]:
        return {
            "Cargo.toml": format_manifest("lib", version),
            "Cargo.lock": f'version = 3\n\n[[package]]\nname = "lib"\nversion = "{version}"\n',
            "src/lib.rs": code + format_test("double", "double(2) == 4"),
        }

    def write_library(self, folder: Path) -> None:
        write_files(folder, self.build_library_files("1.0.0", DOUBLE) | {".gitignore": "target\n"})

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        git_pin = f'{{ git = "{library_url}", rev = "{library_commit}" }}'
        pin = git_pin if self.pin_kind is PinKind.COMMIT else '"1.0"'
        files = {
            "Cargo.toml": format_manifest("app", "1.0.0", f"lib = {pin}"),
            "src/lib.rs": format_test("double", "lib::double(2) == 4"),
            ".gitignore": "target\n",
        }
        write_files(folder, files)
        self.run(folder, "cargo", "generate-lockfile")

    def release(self, folder: Path) -> None:
        self.publish({path: (folder / path).read_text("utf-8") for path in ("Cargo.toml", "src/lib.rs")})

    def publish(self, files: Mapping[str, str]) -> None:
        """Publish a crate whose name has at least three letters, and whose dependencies are plain requirements."""
        manifest = tomllib.loads(files["Cargo.toml"])
        name = manifest["package"]["name"]
        version = manifest["package"]["version"]
        archive = pack_files(f"{name}-{version}", files)
        self.registry.bodies[f"/files/{name}/{version}/download"] = archive
        defaults = {"features": [], "optional": False, "default_features": True, "kind": "normal"}
        entry = {
            "name": name,
            "vers": version,
            "deps": [
                {"name": dependency, "req": requirement, **defaults}
                for dependency, requirement in manifest["dependencies"].items()
            ],
            "cksum": hashlib.sha256(archive).hexdigest(),
            "features": {},
        }
        path = f"/3/{name[0]}/{name}" if len(name) == 3 else f"/{name[:2]}/{name[2:4]}/{name}"
        self.registry.bodies[path] = self.registry.bodies.get(path, b"") + f"{json.dumps(entry)}\n".encode()


class CargoGitKit(CargoKit):
    """An app that has a commit of the library."""

    pin_kind = PinKind.COMMIT
