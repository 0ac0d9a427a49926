"""Storage for topics and queues: one interface (``port``), in this process, in SQLite or in Redis."""
