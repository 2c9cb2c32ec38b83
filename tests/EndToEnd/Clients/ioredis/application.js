// Carries out the requests of ../Application.cs with ioredis.
const { createInterface } = require('readline');
const { masters, getFromReplica, withRetry } = require('./connection');

masters.defineCommand('countOnce', { numberOfKeys: 2, lua: process.env.SCRIPT });
masters.on('smessage', (channel, message) => console.log(`> ${channel} ${message}`));

const requests = {
    set: (key, value) => withRetry(() => masters.set(key, value)),
    get: key => masters.get(key),
    replica: getFromReplica,
    mset: (first, second, value) => withRetry(() => masters.mset(first, value, second, value)),
    mget: async (...keys) => (await masters.mget(keys)).join(' '),
    script: (...keys) => withRetry(() => masters.countOnce(...keys)),
    incr: key => withRetry(() => masters.incr(key)),
    transaction: async key => (await withRetry(() => masters.multi().get(key).incr(key).exec()))[1][1],
    publish: (channel, message) => masters.spublish(channel, message),
    subscribe: channel => masters.ssubscribe(channel),
};
createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', request => {
    const [verb, ...words] = request.split(' ');
    requests[verb](...words).then(result => console.log(`= ${result ?? ''}`), error => console.log(`! ${error}`));
});
