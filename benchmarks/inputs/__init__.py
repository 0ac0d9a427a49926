"""The generated data that benchmarks run on."""
