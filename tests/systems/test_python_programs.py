"""Whether a Python on the PATH can be used for a repository's tests."""

import os
import sys
from pathlib import Path

from bot.runner.agents.usable_programs import is_program_usable
from bot.system.terminal import WINDOWS


def test_python_that_only_advertises_an_installation_is_not_usable(tmp_path):
    stub = tmp_path / ("python.cmd" if WINDOWS else "python")
    stub.write_text("@exit /b 9009\n" if WINDOWS else "#!/bin/sh\nexit 49\n")
    stub.chmod(0o755)
    real_folder = str(Path(sys.executable).parent)

    assert not is_program_usable("python", os.environ | {"PATH": str(tmp_path)})
    assert is_program_usable("python", os.environ | {"PATH": real_folder})
    assert not is_program_usable("py", os.environ | {"PATH": str(tmp_path)})
