"""The agent of ``everyday``: ``python everyday_agent.py``, with the prompt on standard input.

It writes one file at once, unless its issue tells it to ask first, or to go on until it is stopped.
"""

import os
import subprocess
import sys
import time
from pathlib import Path

ASKING_TITLE = "Choose the format of voucher codes"
ENDLESS_TITLE = "Rewrite the whole checkout"
ANSWER = "Take twelve digits."


def work(prompt: str) -> None:
    if "ecos-trial.txt" in prompt:
        Path("ecos-trial.txt").write_text("ok", "utf-8")
        return
    item = os.environ["ECOS_ITEM"]
    if ASKING_TITLE in prompt and ANSWER not in prompt:
        question = ("ask", item, "Which format?", "--token", os.environ["ECOS_CLAIM"])
        subprocess.run([sys.executable, "-m", "bot", *question], check=True)
        return
    while ENDLESS_TITLE in prompt:
        time.sleep(1)
    with Path(f"issue-{item.partition('#')[2]}.txt").open("a", encoding="utf-8") as file:
        print("Done.", file=file)


if __name__ == "__main__":
    work(sys.stdin.buffer.read().decode())
