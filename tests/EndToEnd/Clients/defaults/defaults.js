// ioredis with the cluster's Secret and nothing else. Each line says how many of 30 keys were written.
const { readFileSync } = require("node:fs");
const { setTimeout } = require("node:timers/promises");
const { Cluster } = require("ioredis");

const read = (key) => readFileSync(key, "utf8");
const tls = read("ssl") === "true" ? { ca: read("ca.crt") } : undefined;
const cluster = new Cluster([{ host: read("host"), port: Number(read("port")) }], {
  redisOptions: { password: read("password"), tls },
});

(async () => {
  for (;;) {
    const results = await Promise.allSettled(Array.from({ length: 30 }, (_, key) => cluster.set(`k${key}`, key)));
    console.log(String(results.filter((result) => result.status === "fulfilled").length));
    await setTimeout(200);
  }
})();
