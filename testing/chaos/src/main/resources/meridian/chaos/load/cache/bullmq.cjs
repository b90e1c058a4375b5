// BullMQ producers and workers on every node. Prints `added ID` for each acknowledged job. When its input ends it waits
// for the workers, prints `completed ID` for each job that the cache has as completed, and deletes the queues.
const {readFileSync} = require('node:fs');
const {setTimeout: sleep} = require('node:timers/promises');
const {Queue, Worker} = require('bullmq');

const [prefix, slowdown, certificates, ...addresses] = process.argv.slice(1);
const pem = name => readFileSync(`${certificates}/${name}`);
const tls = certificates ? {ca: pem('nodes-authority.crt'), cert: pem('client-root.crt'), key: pem('client-root.key')} : undefined;
const logged = emitter => emitter.on('error', error => console.log('error', error.message));
const DRAIN_MILLIS = 60_000;
let adding = true;
let jobs = 0;

async function produce(queue) {
  while (adding) {
    const jobId = `job-${jobs++}`;
    await queue.add('job', {}, {jobId}).then(() => console.log('added', jobId), error => console.log('unknown', jobId, error.message));
    await sleep(50 * slowdown);
  }
}

async function run(name) {
  const nodes = addresses.map(address => {
    const [host, port] = address.split(':');
    // A machine without power does not close its connections.
    return {prefix, connection: {host, port, tls, retryStrategy: () => Math.max(200, 50 * slowdown), maxRetriesPerRequest: null, socketTimeout: 20_000}};
  });
  const queues = nodes.map(node => logged(new Queue(name, node)));
  nodes.forEach(node => logged(new Worker(name, async () => {}, {
    ...node, concurrency: 4, lockDuration: 4000, stalledInterval: 2000, maxStalledCount: 1000, runRetryDelay: 500,
  })));
  await Promise.all(queues.map(produce));
  const [queue] = queues;
  const deadline = performance.now() + DRAIN_MILLIS;
  while (await queue.getJobCountByTypes('waiting', 'active') > 0 && performance.now() < deadline) {
    await sleep(100);
  }
  (await queue.getRanges(['completed'], 0, -1)).forEach(id => console.log('completed', id));
  await queue.obliterate({force: true});
}

process.stdin.on('end', () => adding = false).resume();
// One queue in each of three shards.
Promise.all(['{a}', '{b}', '{c}'].map(run)).then(() => process.stdout.write('done\n', () => process.exit()));
