"""Tests of what hack/conformance cannot see. Run them with: python3 -m unittest discover -s clients/python."""

import os

# The client reads these settings, and those of the user must not reach the tests.
for _name in ("API_TOKEN", "API_TOKEN_FILE", "CONNECTION_DIR", "NODE"):
    os.environ.pop(f"POSNET_{_name}", None)
