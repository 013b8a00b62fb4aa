// Pays through the TypeScript client: node payer.mjs CLIENT JOB. CLIENT is the directory of the built package, and main.go
// describes the job and the result.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [client, jobFile] = process.argv.slice(2);
const { connect, Key } = await import(pathToFileURL(join(client, "dist/index.js")).href);

/**
 * @typedef {object} Job
 * @property {string} node
 * @property {string} key
 * @property {string} asset
 * @property {number} amount
 * @property {string[]} payees
 * @property {string} prefix
 * @property {number} seconds
 * @property {number} callers
 */

/** @param {Job} job */
async function pay(job) {
  const net = await connect([job.node]);
  const key = Key.fromPEM(readFileSync(job.key, "utf8"));

  /** @type {number[]} */
  const millis = [];
  let begun = 0;
  const cpuBefore = process.cpuUsage();
  const start = performance.now();
  const seconds = () => (performance.now() - start) / 1000;

  async function caller() {
    do {
      begun++;
      const name = job.prefix + begun;
      const to = job.payees[begun % job.payees.length];

      const began = performance.now();
      await net.pay(key, { once: name, to, asset: job.asset, amount: BigInt(job.amount), memo: name });
      millis.push(performance.now() - began);
    } while (seconds() < job.seconds);
  }
  await Promise.all(Array.from({ length: job.callers }, caller));

  const cpu = process.cpuUsage(cpuBefore);
  return { paid: millis.length, seconds: seconds(), cpuSeconds: (cpu.user + cpu.system) / 1e6, millis };
}

try {
  console.log(JSON.stringify(await pay(JSON.parse(readFileSync(jobFile, "utf8")))));
} catch (error) {
  console.error(String(error));
  process.exit(1);
}
