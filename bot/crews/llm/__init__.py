"""What differs between language models and their providers: addresses, parameters, errors, and the form of answers."""
