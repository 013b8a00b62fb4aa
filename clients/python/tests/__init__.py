"""Tests of what hack/conformance cannot see. Run them with: python3 -m unittest discover -s clients/python."""
