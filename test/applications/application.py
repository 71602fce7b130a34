"""Uses Chroma as applications do, with the variables of `kubectl chroma token create --secret`. Prints the result of each step as JSON."""

import asyncio
import json
import os
import sys

import chromadb
import langchain_chroma
import numpy
import onnxruntime
from chromadb.config import Settings
from huggingface_hub import hf_hub_download
from langchain_core.embeddings import Embeddings
from llama_index.core import Document, StorageContext, VectorStoreIndex
from llama_index.core.embeddings import BaseEmbedding
from llama_index.vector_stores.chroma import ChromaVectorStore
from tokenizers import Tokenizer

env = os.environ
MODEL, REVISION = "Xenova/all-MiniLM-L6-v2", "751bff37182d3f1213fa05d7196b954e230abad9"
tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json", revision=REVISION)).compile()
model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model_quantized.onnx", revision=REVISION))

# The question shares no word with its answer.
TEXTS = {"cat": "A kitten sleeps on the sofa.", "tax": "Invoices are due in March.", "old": "Cats are pets."}
QUESTION = "Which pet naps indoors?"


def embed(text):
    encoded = tokenizer.encode(text)
    inputs = {"input_ids": encoded.ids, "attention_mask": encoded.attention_mask, "token_type_ids": encoded.type_ids}
    tokens = model.run(None, {name: numpy.array([values], dtype=numpy.int64) for name, values in inputs.items()})[0][0]
    vector = tokens[: int(numpy.sum(encoded.attention_mask))].mean(axis=0)
    return (vector / numpy.linalg.norm(vector)).tolist()


class ForLangChain(Embeddings):
    def embed_documents(self, texts):
        return [embed(text) for text in texts]

    def embed_query(self, text):
        return embed(text)


class ForLlamaIndex(BaseEmbedding):
    def _get_text_embedding(self, text):
        return embed(text)

    def _get_query_embedding(self, query):
        return embed(query)

    async def _aget_query_embedding(self, query):
        return embed(query)


def connection(**changes):
    return dict(
        host=env["CHROMA_HOST"], port=int(env["CHROMA_PORT"]), ssl=env["CHROMA_SSL"] == "true",
        tenant=env["CHROMA_TENANT"], database=env["CHROMA_DATABASE"], headers={"X-Chroma-Token": env["CHROMA_TOKEN"]},
        settings=Settings(chroma_server_ssl_verify=env["CA"], anonymized_telemetry=False),
    ) | changes


def collection(name):
    return chromadb.HttpClient(**connection()).get_or_create_collection(name, embedding_function=None)


def client_write():
    books = collection("plain")
    books.upsert(ids=list(TEXTS), documents=list(TEXTS.values()), embeddings=[embed(text) for text in TEXTS.values()])
    books.update(ids=["cat"], metadatas=[{"tags": ["animal"]}])
    books.delete(ids=["old"])
    books.modify(metadata={"shelf": 1})


def client_search():
    return collection("plain").query(query_embeddings=[embed(QUESTION)], n_results=1)["documents"][0][0]


def langchain():
    return langchain_chroma.Chroma(client=chromadb.HttpClient(**connection()), collection_name="chain", embedding_function=ForLangChain())


def langchain_write():
    langchain().add_texts(list(TEXTS.values()), ids=list(TEXTS), metadatas=[{"topic": key} for key in TEXTS])
    langchain().delete(["old"])


def langchain_search():
    return langchain().max_marginal_relevance_search(QUESTION, k=1, fetch_k=2)[0].page_content


def llama_write():
    storage = StorageContext.from_defaults(vector_store=ChromaVectorStore(chroma_collection=collection("llama")))
    documents = [Document(id_=key, text=text) for key, text in TEXTS.items()]
    # The default splitter would download a tokenizer.
    index = VectorStoreIndex(documents, storage_context=storage, embed_model=ForLlamaIndex(), transformations=[lambda nodes: nodes])
    index.delete_nodes(["old"])


def llama_search():
    store = ChromaVectorStore(chroma_collection=collection("llama"))
    index = VectorStoreIndex.from_vector_store(store, embed_model=ForLlamaIndex(), transformations=[lambda nodes: nodes])
    return index.as_retriever(similarity_top_k=1).retrieve(QUESTION)[0].text


def harmful_write():
    collection("plain").update(ids=["cat"], metadatas=[{"tags": list(range(6000))}])


def other_tenant():
    chromadb.HttpClient(**connection(tenant="default_tenant", database="default_database"))


def second_client():
    first = chromadb.HttpClient(**connection())
    second = chromadb.HttpClient(**connection(headers={"X-Chroma-Token": env["SECOND_TOKEN"]}))
    return first.get_user_identity().user_id + "," + second.get_user_identity().user_id


async def second_async_client():
    first = await chromadb.AsyncHttpClient(**connection())
    second = await chromadb.AsyncHttpClient(**connection(headers={"X-Chroma-Token": env["SECOND_TOKEN"]}))
    return (await first.get_user_identity()).user_id + "," + (await second.get_user_identity()).user_id


async def async_client_without_ca():
    await chromadb.AsyncHttpClient(**connection(settings=Settings(anonymized_telemetry=False)))


results = {}
for step in sys.argv[1:]:
    try:
        result = globals()[step]()
        results[step] = (asyncio.run(result) if asyncio.iscoroutine(result) else result) or "ok"
    except Exception as error:
        results[step] = f"{type(error).__name__}: {error}"
print(json.dumps(results))
