// Keeps a broker registered at every name server until it is told to end. See README.md.
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";

const { NAMESERVERS, TOKEN, BROKER = "bridge-1", ADDRESS = "127.0.0.1:10911", TTL = "60000" } = process.env;
const state = process.env.XDG_STATE_HOME || `${homedir()}/.local/state`;
const tokenFile = process.env.TOKEN_FILE || `${state}/fingerpost/admin-token`;
if (!TOKEN && !existsSync(tokenFile)) {
  console.error(`cannot read ${tokenFile}: set TOKEN or TOKEN_FILE`);
  process.exit(1);
}
const maxDelay = Math.max(1, Math.min(15, Math.floor(TTL / 3000))); // seconds; no longer than between heartbeats
const place = `/api/v1/brokers/${encodeURIComponent(BROKER)}/members/0`;
const mine = `?brokerAddr=${ADDRESS}`; // another program may have registered the name since
const statement = {
  clusterName: "DefaultCluster",
  brokerAddr: ADDRESS,
  heartbeatTimeoutMillis: Number(TTL),
  topicConfigTable: { Bridged: { readQueueNums: 4, writeQueueNums: 4 } },
};
const over = new AbortController();
for (const end of ["SIGINT", "SIGTERM"]) process.once(end, () => over.abort());
const wait = (millis) => pause(millis, null, { signal: over.signal }).catch(() => {});

const ask = async (server, method, path, body, timeout = 10000) =>
  fetch(server + path, {
    method,
    headers: { Authorization: `Bearer ${TOKEN || readFileSync(tokenFile, "utf8").trim()}`, "Content-Type": "application/json" },
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(timeout),
  });

const servers = (NAMESERVERS || "http://127.0.0.1:8876").trim().split(/\s+/);

/**
 * @param {string} server
 * @returns {Promise<boolean>}
 */
async function reportsTakeover(server) {
  try {
    const answer = await ask(server, "POST", `${place}/heartbeat${mine}`, undefined, 1000);
    return (await answer.text()).includes('"urn:problem:') && answer.status === 409;
  } catch {
    return false;
  }
}

const held = new Set(); // servers that have had this broker

async function keep(server) {
  let known = false, first = true, delay = 1;
  while (!over.signal.aborted) {
    const others = known || first ? [] : [...held].filter((other) => other !== server);
    if ((await Promise.all(others.map(reportsTakeover))).includes(true)) {
      await wait(1000 * maxDelay); // that server's next heartbeat ends the program
      continue;
    }
    first = false;
    let reason;
    try {
      const answer = await (known ? ask(server, "POST", `${place}/heartbeat${mine}`) : ask(server, "PUT", place, statement));
      const { status } = answer;
      const body = (await answer.text()).trim();
      if (answer.ok && body.includes('"nextHeartbeatMillis":')) {
        const interval = JSON.parse(body).nextHeartbeatMillis;
        if (!known) console.log(server, "registered");
        held.add(server);
        known = true;
        delay = 1;
        await wait(interval * (0.9 + Math.random() / 5));
        continue;
      }
      const fromNameServer = body.includes('"urn:problem:'); // a proxy can send any status
      if (fromNameServer && status === 404 && known) { // forgotten, or restarted: register again
        console.log(server, "has lost the registration");
        known = false;
        continue;
      }
      const temporary = status >= 500 || [408, 429].includes(status) || (status === 401 && !TOKEN);
      if (fromNameServer && !temporary) { // 409: another has the place
        console.log(server, body);
        process.exitCode = 1;
        if (known && status === 409) over.abort(); // taken over: leave the other servers to the successor too
        return;
      }
      reason = `status ${status}`;
    } catch (failure) {
      reason = failure.cause ?? failure;
    }
    console.log(server, `${reason}; retrying in ${delay} s`);
    await wait(1000 * delay);
    delay = Math.min(2 * delay, maxDelay);
  }
  await ask(server, "DELETE", place + mine).catch((failure) => console.log(server, String(failure)));
}

await Promise.all(servers.map(keep));
