"""Writes a folder with any version of Chroma, and compares two servers with Chroma's client.

    folders.py write FOLDER RECORDS [RECORDS_WITH_OTHER_MARKS]
    folders.py compare PORT PORT
    folders.py search PORT PORT
"""

import random
import sys
from typing import Any

import chromadb
import numpy
from chromadb.config import Settings

SETTINGS = Settings(anonymized_telemetry=False)
FILTERS: list[dict[str, Any]] = [
    {"where": {"v": {"$lt": 0}}},
    {"where": {"v": {"$in": [-3, 4]}}},
    {"where": {"price": {"$gte": 3}}},
    {"where": {"time": {"$gt": 1_700_000_000_005}}},
    {"where": {"$or": [{"even": True}, {"tag": {"$ne": "tag 1"}}]}},
    {"where_document": {"$contains": "größe 1"}},
]


def vector(unit: bool = False) -> list[float]:
    values = numpy.array([random.gauss(0, 2) for _ in range(4)])
    return (values / (numpy.linalg.norm(values) if unit else 1)).tolist()


def write(folder: str, records: int, with_other_marks: int = 20) -> None:
    client = chromadb.PersistentClient(folder, SETTINGS)

    def create(name: str, metadata: Any, count: int, unit: bool = False) -> Any:
        collection = client.create_collection(name, metadata=metadata)
        if count:
            collection.add(
                ids=[str(i) for i in range(count)],
                embeddings=[vector(unit) for _ in range(count)],
                documents=[f"größe {i}" for i in range(count)],
                metadatas=[
                    {"v": i - 3, "price": i / 2, "time": 1_700_000_000_000 + i, "even": i % 2 == 0, "tag": f"tag {i % 3}"}
                    for i in range(count)
                ],
            )
        return collection

    for space in ["l2", "cosine", "ip"]:
        create("marked-" + space, {"hnsw:space": space, "hnsw:M": 32}, records).delete(ids=["5"])
    create("unit-ip", {"hnsw:space": "ip"}, 20, unit=True)
    create("unmarked-cosine", {"hnsw:space": "cosine"}, with_other_marks).modify(metadata={"owner": "a"})
    # The client refuses this change, but the server does not. In 0.4, get_or_create_collection does the same.
    client._modify(create("mismarked-l2", None, with_other_marks).id, new_metadata={"hnsw:space": "cosine"})
    create("empty-ip", {"hnsw:space": "ip"}, 0)
    create("emptied-cosine", {"hnsw:space": "cosine"}, 2).delete(ids=["0", "1"])


def compare(ports: list[str]) -> None:
    source, target = (chromadb.HttpClient("127.0.0.1", int(port), settings=SETTINGS.copy()) for port in ports)
    names = [sorted(c.name for c in client.list_collections()) for client in (source, target)]
    assert names[0] == names[1] and names[0], names
    for name in names[0]:
        both = [source.get_collection(name), target.get_collection(name)]
        assert both[0].metadata == both[1].metadata, name
        assert both[0].get_model().dimension == both[1].get_model().dimension, name
        old, new = (c.get(include=["embeddings", "documents", "metadatas"]) for c in both)
        for part in ["ids", "documents", "metadatas"]:
            assert old[part] == new[part], (name, part)
        numpy.testing.assert_allclose(old["embeddings"], new["embeddings"], rtol=1e-6, err_msg=name)
        if not old["ids"]:
            continue
        for one in FILTERS:
            found = [c.get(include=[], **one)["ids"] for c in both]
            assert found[0] == found[1] and found[0], (name, one)
        queries = [vector() for _ in range(10)]
        old, new = (c.query(query_embeddings=queries, n_results=3) for c in both)
        assert old["ids"] == new["ids"], name
        numpy.testing.assert_allclose(old["distances"], new["distances"], rtol=1e-4, atol=1e-5, err_msg=name)


def distances(space: str, query: list[float], vectors: Any) -> Any:
    if space == "l2":
        return ((vectors - query) ** 2).sum(axis=1)
    lengths = numpy.linalg.norm(vectors, axis=1) * numpy.linalg.norm(query) if space == "cosine" else 1
    return 1 - vectors @ query / lengths


def search(ports: list[str]) -> None:
    """Checks two searches with few matches in each large collection. The second port is that of the proxy.

    Chroma's own search misses neighbours in the space ip, so numpy names the nearest records.
    """
    headers = {"Authorization": "Bearer admin"}
    server, proxy = (chromadb.HttpClient("127.0.0.1", int(port), headers=headers, settings=SETTINGS.copy()) for port in ports)
    parts = ["documents", "metadatas", "embeddings"]
    for name in ["marked-l2", "marked-cosine", "marked-ip", "unmarked-cosine", "mismarked-l2"]:
        for where in [{"v": {"$lt": 5}}, {"v": {"$gte": 1990}}]:
            queries = [vector() for _ in range(3)]
            matches = server.get_collection(name).get(where=where, include=parts)
            own, got = (c.get_collection(name).query(queries, n_results=4, where=where, include=["distances", *parts]) for c in (server, proxy))
            for i, query in enumerate(queries):
                true = distances(name.split("-")[1], query, matches["embeddings"])
                nearest = numpy.argsort(true)[:4]
                for part in ["ids", "documents", "metadatas"]:
                    assert [matches[part][j] for j in nearest] == got[part][i], (name, where, part)
                assert_close(matches["embeddings"][nearest], got["embeddings"][i], name)
                assert_close(true[nearest], got["distances"][i], name)
                # The distances of Chroma's own results show that it uses the same space.
                assert_close([true[matches["ids"].index(one)] for one in own["ids"][i]], own["distances"][i], name)


def assert_close(want: Any, got: Any, name: str) -> None:
    numpy.testing.assert_allclose(got, want, rtol=1e-4, atol=1e-5, err_msg=name)


if __name__ == "__main__":
    random.seed(1)
    if sys.argv[1] == "write":
        write(sys.argv[2], *map(int, sys.argv[3:]))
    elif sys.argv[1] == "search":
        search(sys.argv[2:])
    else:
        compare(sys.argv[2:])
