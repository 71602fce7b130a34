"""Runs the tests in Chroma's package against one server, and writes the result of each test as JSON.

    suite.py RESULTS FILE...
"""

import hashlib
import json
import logging
import os
import pathlib
import sys

import chromadb
import numpy
import pytest
from chromadb.api.types import Documents, Embeddings
from chromadb.utils.embedding_functions.onnx_mini_lm_l6_v2 import ONNXMiniLM_L6_V2

import loopback

# The other tests need no server, or start a server of their own.
SERVER_FIXTURES = {"system", "system_http_server"}


class Recorder(logging.Handler):
    """A plugin of pytest. It also handles the log of httpx, which has one line for each answer of the server."""

    def __init__(self) -> None:
        super().__init__()
        self.answers = 0
        self.results: dict[str, str] = {}

    def emit(self, record: logging.LogRecord) -> None:
        self.answers += 1

    def pytest_collection_modifyitems(self, items: list[pytest.Function]) -> None:
        items[:] = [item for item in items if SERVER_FIXTURES.intersection(item.fixturenames)]

    def pytest_runtest_logstart(self) -> None:
        self.answers = 0

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if not report.passed:
            self.results[report.nodeid] = report.outcome
        elif report.when == "call":
            self.results[report.nodeid] = "passed" if self.answers else "sent no request"


def embed(_: ONNXMiniLM_L6_V2, input: Documents) -> Embeddings:
    """Replaces the default model, which Chroma would download."""
    return [numpy.frombuffer(hashlib.shake_128(text.encode()).digest(384), numpy.uint8).astype(numpy.float32) / 255 for text in input]


def main(results: str, files: list[str]) -> int:
    loopback.allow_only(int(os.environ["CHROMA_SERVER_HTTP_PORT"]))
    ONNXMiniLM_L6_V2.__call__ = embed
    recorder, log = Recorder(), logging.getLogger("httpx")
    log.addHandler(recorder)
    log.setLevel(logging.INFO)
    log.propagate = False
    root = pathlib.Path(chromadb.__file__).parent / "test"
    options = [
        # Without a file of its own, pytest would look for one in all folders above the package.
        f"--config-file={os.devnull}", f"--rootdir={root}", f"--confcutdir={root}", "-p", "no:cacheprovider",
        "--quiet", "--tb=short", "--show-capture=no", "--disable-warnings", "--durations=5",
        # Both servers must get the same examples.
        "--hypothesis-seed=1",
    ]
    code = pytest.main(options + [str(root / file) for file in files], plugins=[recorder])
    pathlib.Path(results).write_text(json.dumps(recorder.results))
    return 0 if code == pytest.ExitCode.TESTS_FAILED else code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2:]))
