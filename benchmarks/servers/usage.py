"""``usage FILE COMMAND…``: runs a command with its output in FILE, and prints its time and peak memory as JSON.

On Linux the peak memory of a process starts at that of its parent. So the parent has to be small, as this one is.
"""

import json
import resource
import subprocess
import sys
import time
from pathlib import Path

if __name__ == "__main__":
    with Path(sys.argv[1]).open("wb") as output:
        start = time.perf_counter()
        status = subprocess.run(sys.argv[2:], stdout=output, check=False).returncode
        wall = time.perf_counter() - start
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu, peak = used.ru_utime + used.ru_stime, used.ru_maxrss * 1024 / 1e6
    print(json.dumps({"wall_s": wall, "cpu_s": cpu, "peak_mb": peak}))
    sys.exit(status)
