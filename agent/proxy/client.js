// Uses a Chroma server as a program would: node -e SCRIPT PORT TOKEN. It prints the result of each step, or the name of the error.
const { ChromaClient } = require('chromadb');
const [port, token] = process.argv.slice(1);
const client = new ChromaClient({ host: '127.0.0.1', port: Number(port), ssl: true, headers: { 'x-chroma-token': token } });

async function main() {
  const results = {};
  const step = async (name, run) => {
    try {
      results[name] = await run();
    } catch (error) {
      results[name] = error.name;
    }
  };
  const options = { name: 'documents', embeddingFunction: null };
  let documents;
  await step('create', async () => { await client.createCollection(options); return 'ok'; });
  await step('open', async () => { documents = await client.getCollection(options); return 'ok'; });
  await step('add', async () => { await documents.add({ ids: ['a'], embeddings: [[1, 0]], documents: ['text'] }); return 'ok'; });
  await step('query', async () => (await documents.query({ queryEmbeddings: [[1, 0]], nResults: 1 })).ids[0].join());
  console.log(JSON.stringify(results));
}

main();
