"""Implements the agreed log on etcd. etcd holds the log, and each replica copies it into its own ledger.

``layout`` lists the keys.
"""
