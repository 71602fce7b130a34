// An application that knows only the variables of its Secret. It prints the result of each step, or the name of the error.
import { ChromaClient } from 'chromadb';
import { Chroma } from '@langchain/community/vectorstores/chroma';

const { env } = process;
const connection = {
  host: env.CHROMA_HOST, port: Number(env.CHROMA_PORT), ssl: env.CHROMA_SSL === 'true',
  tenant: env.CHROMA_TENANT, database: env.CHROMA_DATABASE, headers: { 'X-Chroma-Token': env.CHROMA_TOKEN },
};
const embeddings = { embedDocuments: async (texts) => texts.map(() => [1, 0]), embedQuery: async () => [1, 0] };

const results = {};
async function step(name, run) {
  try {
    const result = await run();
    results[name] = typeof result === 'string' ? result : 'ok';
  } catch (error) {
    results[name] = `${error}`.match(/Chroma\w+Error/)?.[0] ?? `${error}`;
  }
}

const client = new ChromaClient(connection);
const open = (name) => client.getOrCreateCollection({ name, embeddingFunction: null });
const store = (collectionName) => new Chroma(embeddings, { collectionName, clientParams: connection });
const text = env.CHROMA_TENANT;

await step('list', async () => (await client.listCollections()).map((collection) => collection.name).sort().join());
await step('add', async () => (await open('plain')).upsert({ ids: ['a'], embeddings: [[1, 0]], documents: [text] }));
await step('query', async () => (await (await open('plain')).query({ queryEmbeddings: [[1, 0]], nResults: 5 })).documents[0].join());
await step('langchain add', () => store('chain').addDocuments([{ pageContent: text, metadata: { page: 1 } }], { ids: ['a'] }));
await step('langchain search', async () => (await store('chain').similaritySearch('text', 5)).map((found) => found.pageContent).join());
await step('other tenant', () => new ChromaClient({ ...connection, tenant: 'nobody' }).listCollections());
console.log(JSON.stringify(results));
