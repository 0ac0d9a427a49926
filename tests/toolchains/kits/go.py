"""The kits of Go, with a proxy for modules in a folder."""

import zipfile
from collections.abc import Mapping
from pathlib import Path

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import Kit, require_client, write_files

MODULE = "git.example.test/acme/lib.git"
"""The library's module. With ``.git`` at its end, Go uses git without asking a web server first."""
DOUBLE = "package lib\n\nfunc Double(number int) int { return number * 2 }\n"
HALF = "package lib\n\nfunc Half(number int) int { return number / 2 }\n"


def format_module(module: str, *lines: str) -> str:
    return "\n".join((f"module {module}\n\ngo 1.21\n", *lines, ""))


def format_test(name: str, condition: str, imported: str = MODULE) -> str:
    """Return a test of the app that asserts ``condition``, in which ``lib`` is the package ``imported``."""
    header = f'package app\n\nimport (\n\t"testing"\n\n\tlib "{imported}"\n)\n'
    return f"{header}\nfunc Test{name}(t *testing.T) {{\n\tif !({condition}) {{\n\t\tt.Fail()\n\t}}\n}}\n"


class GoKit(Kit):
    """An app that has a tagged version of the library from a proxy."""

    pin_kind = PinKind.RELEASE
    setup = (("go", "mod", "download"),)
    test = (("go", "test", "-vet=off", "./..."),)

    def start(self) -> None:
        self.environment = {
            "PATH": require_client("go/bin/go"),
            "GOPROXY": (self.folder / "proxy").as_uri(),
            "GOSUMDB": "off",
            "GOENV": "off",
            "GOTOOLCHAIN": "local",
            "GOFLAGS": "-modcacherw",
            "GOPATH": str(self.folder / "path"),
            "CGO_ENABLED": "0",
        }
        # Compiling the standard library takes long, so all kits use the user's cache for that.
        self.environment["GOCACHE"] = self.run(self.folder, "go", "env", "GOCACHE").strip()
        # A module does not name its own version, so this file stands for the tag.
        self.library_change = {"half.go": HALF, "VERSION": "1.1.0\n"}
        self.app_change = {"half_test.go": format_test("Half", "lib.Half(4) == 2")}

    def write_library(self, folder: Path) -> None:
        test = format_test("Double", "lib.Double(2) == 4").replace("package app", "package lib_test")
        files = {"go.mod": format_module(MODULE), "double.go": DOUBLE, "double_test.go": test}
        write_files(folder, files | {"VERSION": "1.0.0\n"})

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        test = format_test("Double", "lib.Double(2) == 4")
        write_files(folder, {"go.mod": format_module("example.test/app"), "double_test.go": test})
        version = library_commit if self.pin_kind is PinKind.COMMIT else "v1.0.0"
        self.run(folder, "go", "get", f"{MODULE}@{version}")
        self.run(folder, "go", "mod", "tidy")

    def release(self, folder: Path) -> None:
        paths = [folder / "go.mod", *folder.glob("*.go")]
        files = {path.name: path.read_text("utf-8") for path in paths}
        self.publish(MODULE, (folder / "VERSION").read_text("utf-8").strip(), files)

    def publish(self, module: str, version: str, files: Mapping[str, str]) -> None:
        folder = self.folder / "proxy" / module / "@v"
        info = f'{{"Version": "v{version}"}}'
        write_files(folder, {f"v{version}.mod": files["go.mod"], f"v{version}.info": info})
        with zipfile.ZipFile(folder / f"v{version}.zip", "w") as archive:
            for path, text in files.items():
                archive.writestr(f"{module}@v{version}/{path}", text)
        with (folder / "list").open("a") as versions:
            versions.write(f"v{version}\n")


class GoCommitKit(GoKit):
    """An app that has a pseudo-version of the library, which git fetches."""

    pin_kind = PinKind.COMMIT

    def start(self) -> None:
        super().start()
        # Unlike GOPRIVATE, which the runner sets, this stays in force.
        self.environment["GONOPROXY"] = MODULE
        self.environment["GIT_CONFIG_GLOBAL"] = str(self.folder / "gitconfig")

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        # A module's name cannot have a port, so git is told where the library is.
        address = f"https://{MODULE.removesuffix('.git')}"
        if not library_url.startswith(address):
            self.run(folder, "git", "config", "--global", f"url.{library_url}.insteadOf", address)
        super().write_app(folder, library_url, library_commit)
