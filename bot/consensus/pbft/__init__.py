"""PBFT without IO, after Castro and Liskov, "Practical Byzantine Fault Tolerance" (OSDI 1999).

Start with ``node.py``. docs/dev/consensus.md says where it differs from the paper, and why.
"""
