"""Clones all repositories with all-repos, and opens a pull request in each: ``all_repos_fix.py JOBS COMMAND …``."""

import argparse
import subprocess
import sys
from pathlib import Path

from all_repos import autofix_lib, clone  # type: ignore[import-not-found]


def apply_fix() -> None:
    subprocess.run(sys.argv[2:], check=True)


if __name__ == "__main__":
    clone.main([])
    parser = argparse.ArgumentParser()
    autofix_lib.add_fixer_args(parser)
    repos, config, commit, settings = autofix_lib.from_cli(
        parser.parse_args(["--jobs", sys.argv[1]]),
        find_repos=lambda config: [str(Path(config.output_dir, name)) for name in config.get_cloned_repos()],
        msg="Name the licence",
        branch_name="licence",
    )
    autofix_lib.fix(repos, apply_fix=apply_fix, config=config, commit=commit, autofix_settings=settings)
