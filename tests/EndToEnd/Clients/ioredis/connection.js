const { readFileSync } = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const { Cluster } = require('ioredis');

function connect(options) {
    const { REDIS_HOST, REDIS_PORT, REDIS_USER, REDIS_PASSWORD } = process.env;
    const cluster = new Cluster([{ host: REDIS_HOST, port: Number(REDIS_PORT) }], {
        dnsLookup: (name, done) => done(null, name), // check the certificate against the name
        maxRedirections: 600, // counts every retry; they are 100 ms apart
        retryDelayOnMoved: 100,
        slotsRefreshInterval: 5000,
        slotsRefreshTimeout: 2000,
        redisOptions: {
            username: REDIS_USER,
            password: REDIS_PASSWORD,
            tls: { ca: readFileSync('ca.crt'), cert: readFileSync('tls.crt'), key: readFileSync('tls.key') },
            connectTimeout: 2000,
        },
        ...options,
    });
    return cluster.on('error', error => console.error(`reconnecting: ${error.message}`));
}

const masters = connect({ shardedSubscribers: true });
const replicas = connect({ scaleReads: 'slave', maxRedirections: 1 });
const getFromReplica = key => replicas.get(key).catch(() => masters.get(key));

// Every write goes through this: patiently(() => masters.incr(key)). Give it one command, script or transaction.
async function patiently(write) {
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

module.exports = { masters, getFromReplica, patiently };
