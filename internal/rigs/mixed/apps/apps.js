// kafkajs applications. Argument: BOOTSTRAP. Commands: see consumer.go.
const { createInterface } = require('node:readline')
const { setTimeout: sleep } = require('node:timers/promises')
const { Kafka } = require('kafkajs')

function startApp(groupId, topic) {
  const log = (text) => console.error(`[${new Date().toISOString()}] ${groupId} ${text}`)
  const logCreator = () => (entry) => log(JSON.stringify(entry.log))
  const consumer = new Kafka({ brokers: process.argv.at(-1).split(','), logCreator }).consumer({ groupId })
  let workMs = 0
  async function eachMessage({ message }) {
    if (!message.value.toString().startsWith('{')) {
      log('crashed: the record is not JSON')
      process.exit(1)
    }
    if (workMs) await sleep(workMs)
  }
  const running = consumer
    .connect()
    .then(() => consumer.subscribe({ topic }))
    .then(() => consumer.run({ eachMessage }))
    .catch((error) => log(`crashed: ${error}`))
  return {
    work: (ms) => (workMs = ms),
    pause: () => consumer.pause([{ topic, partitions: [0] }]),
    close: () => running.then(() => consumer.disconnect()),
  }
}

const apps = new Map()
createInterface({ input: process.stdin })
  .on('line', (line) => {
    const [verb, id, ...rest] = line.split(' ')
    if (verb === 'start') apps.set(id, startApp(...rest))
    else apps.get(id)[verb](Number(rest[0]))
  })
  .on('close', () => process.exit(0))
