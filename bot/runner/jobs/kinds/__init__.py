"""Has one module for each kind of job. It has the name of the kind, and a coroutine ``run_job``."""
