"""Stores topics and queues behind one interface (``port``): in this process, in SQLite or in Redis."""
