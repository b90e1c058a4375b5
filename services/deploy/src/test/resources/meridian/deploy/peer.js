// A service that does what a request asks for, and responds with the outcome: "ok …", or the code of the error.
const dgram = require('dgram'), fs = require('fs'), http = require('http'), net = require('net');
const env = process.env;

const actions = {
  identity: () => [env.INSTANCE, env.HOST, env.PORT].join(' '),
  env: query => env[query.get('name')],
  get: async query => (await fetch(query.get('url'), {signal: AbortSignal.timeout(5000), headers: {connection: 'close'}})).text(),
  connect: query => new Promise((resolve, reject) => {
    const socket = net.connect(Number(query.get('port')), query.get('host'), () => resolve(socket.destroy() && ''));
    socket.on('error', reject);
  }),
  // Sends a stream through an echo server, and ends it before it reads.
  echo: query => new Promise((resolve, reject) => {
    const sent = require('crypto').randomBytes(Number(query.get('bytes'))), received = [];
    const socket = net.connect(Number(query.get('port')), query.get('host')).on('error', reject);
    socket.on('data', chunk => received.push(chunk)).on('end', () => resolve(sent.equals(Buffer.concat(received)) ? 'equal' : 'different'));
    socket.end(sent);
  }),
  processes: () => fs.readdirSync('/proc').filter(name => /^\d+$/.test(name)).map(pid => {
    try { return fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' '); } catch { return ''; }
  }).join('\n'),
  read: query => fs.readFileSync(query.get('path'), 'utf8'),
  write: query => fs.writeFileSync(query.get('path'), query.get('text')) ?? '',
  fill: query => fs.writeFileSync(query.get('path'), require('crypto').randomBytes(Number(query.get('bytes')))) ?? '',
  many: query => {
    fs.mkdirSync(query.get('path'));
    for (let i = 0; i < query.get('count'); i++) fs.writeFileSync(`${query.get('path')}/${'n'.repeat(240)}${i}`, '');
    return '';
  },
  hash: query => require('crypto').hash('sha256', fs.readFileSync(query.get('path'))),
  // Keeps writing a number to one file, and then to a new one that replaces the last. At any instant they differ by one at most.
  count: query => {
    const folder = query.get('path');
    let number = 0;
    fs.writeFileSync(`${folder}/z0`, '');
    setInterval(() => {
      fs.writeFileSync(`${folder}/a`, String(++number).padStart(9, '0'), {flag: number === 1 ? 'w' : 'r+'});
      fs.renameSync(`${folder}/z${number - 1}`, `${folder}/z${number}`);
    }, 1);
    return '';
  },
  list: query => fs.readdirSync(query.get('path')).join(' '),
  exists: query => fs.statSync(query.get('path')) && '',
  // Takes a UDP port of the machine, even if another socket has it.
  steal: query => new Promise((resolve, reject) => {
    const socket = dgram.createSocket({type: 'udp4', reusePort: true}).on('error', reject);
    socket.on('message', (_, from) => socket.send('stolen', from.port, from.address));
    socket.bind(Number(query.get('port')), '127.0.0.1', () => resolve(''));
  }),
  register: async query => {
    const response = await fetch(env.CONSUL_HTTP_ADDR + '/v1/agent/service/register', {
      method: 'PUT',
      headers: {'X-Consul-Token': env.CONSUL_HTTP_TOKEN},
      body: JSON.stringify({Name: query.get('name'), Address: query.get('host'), Port: Number(query.get('port'))}),
    });
    return response.status + ' ' + await response.text();
  },
};

http.createServer(async (request, response) => {
  const url = new URL(request.url, 'http://any');
  try {
    response.end(('ok ' + await actions[url.pathname.split('/').pop()](url.searchParams)).trim());
  } catch (error) {
    console.log(error.message);
    response.end(error.cause?.code ?? error.code ?? error.message);
  }
}).listen(env.PORT, env.BIND);

if (env.ECHO) {
  net.createServer({allowHalfOpen: true}, socket => socket.on('error', () => {}).pipe(socket)).listen(env.ECHO);
  const socket = dgram.createSocket('udp4').on('message', (message, from) => socket.send(message, from.port, from.address));
  socket.bind(Number(env.ECHO));
}
