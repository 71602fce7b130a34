#!/usr/bin/python3 -SB
"""VecturaDB's command, out of the native part of its Python package."""
import sys

import chromadb_rust_bindings

chromadb_rust_bindings.cli(["vecturadb", *sys.argv[1:]])
