"""Commands exactly as a newcomer types them, in a second terminal while ``ecos demo`` runs."""

import re
from pathlib import Path
from time import sleep

import httpx
import pytest

from tests.end_to_end.beside import Beside, printed
from tests.end_to_end.beside import beside as beside

PLAN = {
}
"""The commands of the plan in WAZAA#29, each with patterns for what it prints."""
ORCHESTRATE = "ecos orchestrate --consensus-algorithm raft --agents wazaa,fluence,kiva,devtools --state-sync distributed"
