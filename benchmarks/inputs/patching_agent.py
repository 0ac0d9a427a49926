"""An agent that applies a prepared patch: ``python patching_agent.py FOLDER``, with the prompt on standard input.

FOLDER has ``NAME.patch`` for each repository. It is used up, so the agent changes nothing when it is asked again.
"""

import os
import subprocess
import sys
from pathlib import Path

if __name__ == "__main__":
    if b"ecos-trial.txt" in sys.stdin.buffer.read():
        Path("ecos-trial.txt").write_text("ok", "utf-8")
        sys.exit()
    repository = os.environ["ECOS_ITEM"].partition("/")[2].partition("#")[0]
    patch = Path(sys.argv[1], f"{repository}.patch")
    if patch.exists():
        subprocess.run(["git", "apply", "--whitespace=nowarn", str(patch)], check=True)
        patch.unlink()
