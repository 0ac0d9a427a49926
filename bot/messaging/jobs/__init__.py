"""Slow work that may run on any machine: ``crews``, and ``pages`` of large imports.

The ``dispatcher`` in the bot keeps a queue for each. A ``worker`` takes jobs from it: in the same process, or with the
requests of ``remote``. The bus holds only the names of jobs, never people's texts or a secret.
"""
