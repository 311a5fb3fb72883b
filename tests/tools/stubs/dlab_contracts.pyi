"""Lets mypy read dlab.pyi outside a workspace, where dlab has not generated this file."""
