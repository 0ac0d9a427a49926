"""Distributes slow work that may run on any machine: ``crews``, and ``pages`` of large imports.

The leader's ``dispatcher`` keeps a queue for each kind. A ``worker`` takes jobs through the ``board`` of any
member, in that member's process or over ``/rpc``. The bus holds only the names of jobs, never people's texts
or a secret.
"""
