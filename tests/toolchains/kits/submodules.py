"""The kit of submodules: a library in plain Python, which the app has in the folder ``lib``."""

import sys
from pathlib import Path

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import Kit, write_files

LIBRARY = "def double(number):\n    return number * 2\n"
APP_TEST = "from lib import numbers_lib\n\nassert numbers_lib.double(2) == 4\n"


class SubmoduleKit(Kit):
    pin_kind = PinKind.COMMIT
    setup = (("git", "submodule", "update", "--init", "--recursive"),)
    test = ((sys.executable, "-B", "test.py"),)

    def start(self) -> None:
        self.library_change = {"numbers_lib.py": f"{LIBRARY}\n\ndef half(number):\n    return number / 2\n"}
        self.app_change = {"test.py": f"{APP_TEST}assert numbers_lib.half(4) == 2\n"}

    def write_library(self, folder: Path) -> None:
        test = "import numbers_lib\n\nassert numbers_lib.double(2) == 4\n"
        write_files(folder, {"numbers_lib.py": LIBRARY, "test.py": test})

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        write_files(folder, {"test.py": APP_TEST})
        self.run(folder, "git", "submodule", "add", library_url, "lib")
        self.run(folder / "lib", "git", "checkout", "--detach", library_commit)
        self.run(folder, "git", "add", "lib")

    def release(self, folder: Path) -> None:
        """Do nothing, since a commit needs no release."""
