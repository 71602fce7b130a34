// Uses Chroma's client in the same way in a browser and in Node. It asks the test for each step, and sends the result back.

export async function serve({ChromaClient}, test) {
  for (let result = "ready"; ; ) {
    const {step, token, host, port, ssl, id} = await (await fetch(test + "/next", {method: "POST", body: result})).json()
    const client = new ChromaClient({host, port: Number(port), ssl, tenant: "acme", database: "shop", headers: {"X-Chroma-Token": token}})
    result = await steps[step](client, id).then((value) => String(value ?? "ok"), (error) => `${error.name}: ${error.message}`)
  }
}

const open = (client, name) => client.getOrCreateCollection({name, embeddingFunction: null})
const many = (length, element) => Array.from({length}, (_, i) => element(i))
// A browser remembers a preflight for each URL, so a new name needs a new preflight.
const newName = () => crypto.randomUUID()

async function createAndDelete(client) {
  const name = newName()
  await client.createCollection({name, embeddingFunction: null})
  await client.deleteCollection({name})
}

// Traffic repeats some requests in the background, until the first error.
class Traffic {
  stopped = false
  errors = []

  constructor(works) {
    this.rounds = works.map(() => 0)
    this.loops = works.map(async (work, i) => {
      for (; !this.stopped && !this.errors.length; this.rounds[i]++) await work().catch((error) => this.errors.push(error))
    })
  }

  async progress() {
    const before = [...this.rounds]
    while (!this.errors.length && this.rounds.some((count, i) => count < before[i] + 3)) await new Promise((done) => setTimeout(done, 10))
    if (this.errors.length) throw this.errors[0]
  }

  async stop() {
    this.stopped = true
    await Promise.all(this.loops)
    if (this.errors.length) throw this.errors[0]
  }
}

let traffic, written

const steps = {
  async write(client, id) {
    const books = client.collection(id)
    await books.upsert({ids: ["cat", "tax", "old"], embeddings: [[1, 0], [0, 1], [1, 0.1]], documents: ["A cat", "A tax", "A kitten"]})
    await books.update({ids: ["cat"], metadatas: [{topic: "pets"}]})
    await books.delete({ids: ["old"]})
  },
  search: async (client, id) => (await client.collection(id).query({queryEmbeddings: [[1, 0.1]], nResults: 1})).documents[0][0],
  count: (client, id) => client.collection(id).count(),
  add: (client, id) => client.collection(id).add({ids: [newName()], embeddings: [[0, 2]]}),
  largeWrite: (client, id) => client.collection(id).add({ids: many(800, String), embeddings: many(800, () => [0, 2]), documents: many(800, () => "x".repeat(10_000))}),
  harmfulWrite: (client, id) => client.collection(id).update({ids: ["cat"], metadatas: [{tags: many(6000, Number)}]}),
  harmfulFilter: (client, id) => client.collection(id).query({queryEmbeddings: [[1, 0]], where: {$or: many(6000, (page) => ({page}))}}),
  listAtNewURL: async (client) => void (await client.listCollections({offset: 1000 + Math.floor(Math.random() * 1e9)})),

  async beginTraffic(client) {
    written = await open(client, newName())
    traffic = new Traffic([
      () => written.add({ids: [newName()], embeddings: [[1, 2]]}),
      () => written.query({queryEmbeddings: [[1, 2]], nResults: 1}),
      () => createAndDelete(client),
    ])
    await traffic.progress()
  },
  async endTraffic() {
    await traffic.progress()
    await traffic.stop()
    const count = await written.count()
    if (count !== traffic.rounds[0]) throw new Error(`added ${traffic.rounds[0]} records, but found ${count}`)
  },
}
