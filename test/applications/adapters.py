"""Connects an application with the code of the manual. Writes, searches, updates and deletes, and prints the result of each step as JSON.

    adapters.py PAGE HEADING STEP...
"""

import json
import os
import pathlib
import sys
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

import loopback

TEXTS = {"cat": "The cat sleeps on the sofa.", "tax": "The tax is due in March.", "dog": "The dog waits at the door."}
QUESTION, CHANGED = "Where is the cat?", "The cat sleeps in the garden."

Steps = dict[str, Callable[[], Any]]


def mem0(names: dict[str, Any]) -> Steps:
    memory, ann = names["memory"], {"user_id": "ann"}

    def best(question: str) -> dict[str, Any]:
        return memory.search(question, filters=ann, top_k=1)["results"][0]

    def write() -> None:
        for topic, text in TEXTS.items():
            memory.add(text, user_id="ann", metadata={"topic": topic}, infer=False)
        memory.add("The cat belongs to Bob.", user_id="bob", infer=False)

    def update() -> None:
        memory.update(best(QUESTION)["id"], CHANGED)

    def delete() -> None:
        memory.delete(best("When is the tax due?")["id"])
        memory.delete_all(user_id="bob")

    def list_all() -> str:
        return " ".join(sorted(one["memory"] for user in ["ann", "bob"] for one in memory.get_all(filters={"user_id": user})["results"]))

    return {"write": write, "search": lambda: best(QUESTION)["memory"], "update": update, "delete": delete, "list": list_all}


def haystack(names: dict[str, Any]) -> Steps:
    from haystack import Document
    from haystack.components.embedders import OpenAIDocumentEmbedder, OpenAITextEmbedder
    from haystack.document_stores.types import DuplicatePolicy
    from haystack_integrations.components.retrievers.chroma import ChromaEmbeddingRetriever

    store = names["store"]

    def equals(field: str, value: str) -> dict[str, str]:
        return {"field": "meta." + field, "operator": "==", "value": value}

    def save(user: str, texts: dict[str, str], policy: DuplicatePolicy = DuplicatePolicy.SKIP) -> None:
        documents = [Document(id=f"{user}-{topic}", content=text, meta={"user": user, "topic": topic}) for topic, text in texts.items()]
        store.write_documents(OpenAIDocumentEmbedder(progress_bar=False, raise_on_failure=True).run(documents)["documents"], policy)

    def write() -> None:
        save("ann", TEXTS)
        save("bob", {"cat": "The cat belongs to Bob."})

    def search() -> str:
        vector = OpenAITextEmbedder().run(QUESTION)["embedding"]
        return ChromaEmbeddingRetriever(store).run(vector, filters=equals("user", "ann"), top_k=1)["documents"][0].content

    def update() -> None:
        save("ann", {"cat": CHANGED}, DuplicatePolicy.OVERWRITE)
        store.update_by_filter(equals("user", "bob"), {"state": "left"})

    def delete() -> None:
        store.delete_documents(["ann-tax"])
        store.delete_by_filter(equals("state", "left"))

    def list_all() -> str:
        return " ".join(sorted(one.content for one in store.filter_documents()))

    return {"write": write, "search": search, "update": update, "delete": delete, "list": list_all}


def main(page: str, heading: str, chosen: list[str]) -> None:
    loopback.allow_only(int(os.environ["CHROMA_PORT"]), urlsplit(os.environ["OPENAI_BASE_URL"]).port or 0)
    section = pathlib.Path(page).read_text().split(f"\n## {heading}\n")[1]
    names: dict[str, Any] = {}
    exec(section.split("```python\n")[1].split("```")[0], names)
    steps = {"mem0": mem0, "Haystack": haystack}[heading](names)
    results = []
    for step in chosen:
        try:
            results.append(steps[step]() or "ok")
        except Exception as error:
            results.append(f"{type(error).__name__}: {error}")
    print(json.dumps(results))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3:])
