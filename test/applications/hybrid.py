"""Searches with VecturaDB's own client: by meaning, by words (BM25) and by both. Prints the IDs and scores of each search as JSON."""

import json
import os
import sys

import chromadb
from chromadb import K, Knn, Rrf, Schema, Search, SparseVectorIndexConfig
from chromadb.config import Settings
from chromadb.utils.embedding_functions import ChromaBm25EmbeddingFunction

env = os.environ
assert chromadb.__file__.startswith(env["PYTHONPATH"]), "this is not the client of VecturaDB"

# Each search has another winner: "both" is second by meaning and by words.
RECORDS = {
    "meaning": ("A young cat rests indoors.", [1.0, 0.0]),
    "both": ("The kitten plays in the large garden behind the old house.", [0.9, 0.1]),
    "words": ("Kitten on a sofa.", [0.0, 1.0]),
    "other": ("Invoices are due in March.", [0.5, 0.5]),
    "deleted": ("Kitten sofa, kitten sofa.", [1.0, 0.01]),
}

client = chromadb.HttpClient(
    host=env["CHROMA_HOST"], port=int(env["CHROMA_PORT"]), ssl=True, tenant=env["CHROMA_TENANT"], database=env["CHROMA_DATABASE"],
    headers={"X-Chroma-Token": env["CHROMA_TOKEN"]}, settings=Settings(chroma_server_ssl_verify=env["CA"], anonymized_telemetry=False),
)

if sys.argv[1:] == ["write"]:
    bm25 = SparseVectorIndexConfig(source_key=K.DOCUMENT, embedding_function=ChromaBm25EmbeddingFunction(), bm25=True)
    books = client.create_collection("books", schema=Schema().create_index(bm25, key="words"), embedding_function=None)
    books.add(ids=list(RECORDS), documents=[text for text, _ in RECORDS.values()], embeddings=[vector for _, vector in RECORDS.values()])
    books.delete(ids=["deleted"])
    books.fork("fork")


def ranks(**options):
    return [Knn(query=[1.0, 0.0], **options), Knn(query="kitten sofa", key="words", **options)]


searches = dict(zip(["dense", "bm25"], ranks()), hybrid=Rrf(ranks(return_rank=True, limit=2, default=1000)))
results = {}
for name in ["books", "fork"]:
    collection = client.get_collection(name, embedding_function=None)
    for kind, rank in searches.items():
        rows = collection.search(Search().rank(rank).limit(2).select(K.DOCUMENT, K.SCORE)).rows()[0]
        results[f"{name}/{kind}"] = [{"id": row["id"], "document": row["document"], "score": row["score"]} for row in rows]
print(json.dumps(results))
