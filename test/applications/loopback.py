"""Keeps the code of other projects from the network."""

import sys
from typing import Any

HOST = "127.0.0.1"


def allow_only(*ports: int) -> None:
    """Refuses all name lookups, and each connection that does not lead to one of these local ports."""

    def check(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "socket.getaddrinfo" and arguments[0] not in (HOST, HOST.encode()):
            raise PermissionError(f"the test allows no lookup of {arguments[0]}")
        if event == "socket.connect" and arguments[1] not in [(HOST, port) for port in ports]:
            raise PermissionError(f"the test allows no connection to {arguments[1]}")

    sys.addaudithook(check)
