// One kafkajs consumer. Arguments and orders: see ../member.go.
const { appendFileSync } = require('node:fs')
const { createInterface } = require('node:readline')
const { setTimeout: sleep } = require('node:timers/promises')
const { Kafka, PartitionAssigners } = require('kafkajs')

// The lab keeps standard error only, and kafkajs logs to both streams.
console.log = console.error
console.info = console.error

// kafkajs 2.2.4 checks each connection's empty queue every millisecond. A dozen consumers would starve the brokers.
const queue = require('kafkajs/src/network/requestQueue').prototype
const scheduleCheck = queue.scheduleCheckPendingRequests
queue.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) scheduleCheck.call(this)
}

const [style, reports, bootstrap, groupId, topic, ...settings] = process.argv.slice(1)
const report = (line) => appendFileSync(reports, `${line}\n`)
const armed = new Map()
let slowUntil = 0

// A change to the code: see ../code.go.
const AsyncFunction = handle.constructor
const handler = AsyncFunction('handle', 'message', 'heartbeat', process.env.HANDLER ?? 'await handle(message)')

function take(verb) {
  const ms = armed.get(verb) ?? 0
  armed.delete(verb)
  if (ms) report(`fault ${verb}`)
  return ms
}

async function handle(partition, message) {
  if (Date.now() < slowUntil) {
    report('fault slow')
    await sleep(armed.get('slow'))
  }
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, take('block'))

  const stall = take('stall')
  if (stall) await sleep(stall)
  report(`record ${partition} ${message.offset}`)
}

function slowAssigner(context) {
  const assigner = PartitionAssigners.roundRobin(context)
  async function assign(group) {
    await sleep(take('assign'))
    return assigner.assign(group)
  }
  return { ...assigner, assign }
}

// kafkajs ignores an option that it doesn't know, which would hide a wrong name.
const known = [
  'clientId',
  'requestTimeout',
  'sessionTimeout',
  'rebalanceTimeout',
  'heartbeatInterval',
  'maxBytes',
  'maxBytesPerPartition',
]
const options = { groupId }
for (const setting of settings) {
  const [name, value] = setting.split('=')
  if (!known.includes(name)) throw new Error(`unknown setting: ${name}`)
  options[name] = name === 'clientId' ? value : Number(value)
}
if (style === 'own-assignor') options.partitionAssigners = [slowAssigner]

const { clientId, requestTimeout } = options
const consumer = new Kafka({ brokers: bootstrap.split(','), clientId, requestTimeout }).consumer(options)

async function eachMessage({ partition, message, heartbeat }) {
  await handler((message) => handle(partition, message), message, heartbeat)
}

async function eachBatch({ batch, heartbeat }) {
  for (const message of batch.messages) await eachMessage({ partition: batch.partition, message, heartbeat })
}

async function main() {
  await consumer.connect()
  await consumer.subscribe({ topic })
  if (style === 'each-batch') await consumer.run({ eachBatch })
  else await consumer.run({ eachMessage })
}

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const [verb, ms, lasts] = line.split(' ')
    armed.set(verb, Number(ms))
    if (verb === 'slow') slowUntil = Date.now() + Number(lasts)
    if (verb === 'close') consumer.disconnect().then(() => process.exit(0))
  })
  .on('close', () => process.exit(0))

main()
