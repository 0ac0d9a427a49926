"""`/ecos split`: proposes the issues that a plan lacks, and files them once a person approves."""
