"""Type stubs for dlab_validate.py."""
from typing import Any, Mapping

import dlab


def reject_malformed(node: dlab.Node, msg: Mapping[str, Any], fields: str) -> bool: ...
