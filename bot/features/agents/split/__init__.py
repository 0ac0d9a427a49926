"""Implements ``/ecos split``, which proposes the issues that a plan lacks, and files them once a person approves.

``runner.py`` runs the crew, ``lookups.py`` answers its tools, ``verify.py`` checks its answer, and
``writer.py`` makes the draft from that, or from the open lines.
``approval.py`` reads it again, ``writes.py`` files and closes the issues, and ``rules.py`` links them.
``line_tracking.py`` remembers which line of the plan each issue is for.
"""
