const { existsSync, readFileSync } = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const { Cluster } = require('ioredis');

const binding = `${process.env.SERVICE_BINDING_ROOT ?? '/bindings'}/redis`;
const read = key => readFileSync(`${binding}/${key}`, 'utf8');

function connect(options) {
    const certificate = existsSync(`${binding}/tls.crt`) ? { cert: read('tls.crt'), key: read('tls.key') } : {};
    const cluster = new Cluster([{ host: read('host'), port: Number(read('port')) }], {
        dnsLookup: (name, done) => done(null, name), // check the certificate against the name
        maxRedirections: 600, // counts every retry; they are 100 ms apart
        retryDelayOnMoved: 100,
        slotsRefreshInterval: 5000,
        slotsRefreshTimeout: 2000,
        redisOptions: {
            username: read('username'),
            password: read('password'),
            tls: read('ssl') === 'true' ? { ca: read('ca.crt'), ...certificate } : undefined,
            connectTimeout: 2000,
        },
        ...options,
    });
    return cluster.on('error', error => console.error(`reconnecting: ${error.message}`));
}

const masters = connect({ shardedSubscribers: true });
const replicas = connect({ scaleReads: 'slave', maxRedirections: 1 });
const getFromReplica = key => replicas.get(key).catch(() => masters.get(key));

// Wrap every write in this: withRetry(() => masters.incr(key)). Pass one command, script or transaction.
async function withRetry(write) {
    const deadline = Date.now() + 60_000;
    while (true) {
        try {
            return await write();
        } catch (error) {
            const cause = error.previousErrors?.[0] ?? error; // why a transaction was discarded
            if (!/^(EXECABORT .*: )?NOREPLICAS /.test(cause.message) || Date.now() > deadline) {
                throw error;
            }
            await sleep(100);
        }
    }
}

module.exports = { masters, getFromReplica, withRetry };
