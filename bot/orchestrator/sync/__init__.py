"""Keeps the state in step with GitHub where no webhook does: imports, surveys, missed deliveries and sweeps."""
