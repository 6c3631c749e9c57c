// The Debian package under systemd, from installation to removal. The tests share one container, and run in order.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { signIn, until } from "../browser/desk.mjs";
import { restClient } from "../support/agents.mjs";
import { CHECKOUT, TARGET, bootContainer, requireContainers, run, waitForTurn } from "./container.mjs";
import "../support/time-limits.mjs";

/** On the scale of `systemd-analyze security`, where 10 means no protection. */
const MAX_EXPOSURE = 3;
const PASSWORD = "a password for tests";
const GIT_SOURCES = {
  local: 'url = "/srv/shop.git"',
  https: 'url = "https://code.test/shop.git"\nca_file = "/etc/inquest/code.crt"',
  ssh: 'url = "git@code.test:shop.git"\nssh_key_file = "/etc/inquest/ssh_key"\nknown_hosts_file = "/etc/inquest/known_hosts"',
};

let folder, container, address, slug, incident;

const readProperty = (name) => container.shell(`systemctl show inquest --value --property=${name}`);
const readJournal = () => container.shell("journalctl --unit=inquest --output=cat");
const runInquest = (command) => container.shell(`echo "$1" | runuser -u inquest -- inquest ${command} --data /var/lib/inquest`, PASSWORD);

async function waitUntilReady() {
  const isReady = () => fetch(`${address}/readyz`).then((response) => response.ok, () => false);
  await until("the service to be ready", isReady, 60_000).catch(async (error) => assert.fail(`${error.message}\n${await readJournal()}`));
}

async function restart() {
  await container.shell("systemctl daemon-reload; systemctl restart inquest");
  await waitUntilReady();
}

/**
 * A development build reads its web assets from the checkout, which may be in a home folder. `ProtectHome=tmpfs` hides home folders as
 * the unit does, but allows a mount inside them.
 */
async function mountAssets() {
  const dropIn = `[Service]\nProtectHome=tmpfs\nBindReadOnlyPaths="/mnt/app":"${join(CHECKOUT, "app")}"\n`;
  await container.write("/run/systemd/system/inquest.service.d/assets.conf", dropIn);
}

before(async () => {
  requireContainers();
  assert.ok(process.env.INQUEST_BIN, "INQUEST_BIN names no server; run `cargo xtask test package`");
  await waitForTurn();
  folder = await mkdtemp(join(tmpdir(), "inquest-package-"));
  // Compressing a development build would take minutes.
  const env = { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: "none" };
  await run(join(TARGET, "debug/xtask"), ["deb", process.env.INQUEST_BIN, folder], { cwd: CHECKOUT, env });
  container = await bootContainer({
    "/mnt/package": folder,
    "/mnt/app": join(CHECKOUT, "app"),
    "/mnt/shop.bundle": join(CHECKOUT, "tests/samples/shop/repo.bundle"),
  });
  address = await container.forward(3000);
  await container.shell("dpkg --install /mnt/package/inquest_*.deb");
});

after(async () => {
  await container?.stop();
  if (folder) await rm(folder, { recursive: true });
});

test("installing the package neither starts nor enables the service", async () => {
  assert.deepEqual([await readProperty("ActiveState"), await readProperty("UnitFileState")], ["inactive", "disabled"]);
});

test("systemd accepts every setting of the unit", async () => {
  assert.equal(await container.shell("systemd-analyze verify inquest.service 2>&1"), "");
});

test(`systemd rates the unit's exposure at ${MAX_EXPOSURE} or less`, async (context) => {
  const report = await container.shell("systemd-analyze security inquest.service");
  const exposure = Number(report.match(/Overall exposure level.*: ([\d.]+)/)?.[1]);
  context.diagnostic(`exposure: ${exposure}`);
  assert.ok(exposure <= MAX_EXPOSURE, report);
});

test("the service starts as packaged, and logs the link that creates the administrator", async () => {
  await container.shell("systemctl enable --now inquest");
  await waitUntilReady();
  await until("the link", async () => /http:\/\/127\.0\.0\.1:3000\/\S+/.test(await readJournal()));
});

// The rating only reads the unit, and in a container systemd skips the protections that it cannot set up. These tests ask the kernel.
test("the server has no privileges, and more system call filters than the container", async () => {
  const readStatus = async (id) => Object.fromEntries((await container.shell(`cat /proc/${id}/status`)).split("\n").map((line) => line.split(/:?\t/)));
  const [server, init] = [await readStatus(await readProperty("MainPID")), await readStatus(1)];
  assert.equal(server.Uid, await container.shell("id -u inquest"));
  assert.deepEqual([server.CapBnd, server.NoNewPrivs, server.Umask], ["0000000000000000", "1", "0077"]);
  assert.ok(Number(server.Seccomp_filters) > Number(init.Seccomp_filters));
});

test("the sandbox denies the server what its user can otherwise read and write", async () => {
  await container.shell("install -d -o inquest /srv/owned /tmp/owned");
  const sandbox = `nsenter --mount --target=${await readProperty("MainPID")}`;
  for (const command of ["touch /srv/owned/file", "ls /home", "ls /tmp/owned", "cat /proc/1/status"]) {
    const asService = `setpriv --reuid=inquest --regid=inquest --clear-groups ${command}`;
    await container.shell(asService);
    await assert.rejects(container.shell(`${sandbox} ${asService}`), /(touch|ls|cat): .*(Read-only|Permission denied|No such file)/, command);
  }
});

test("the server can still raise its limit on open files", async () => {
  assert.match(await container.shell(`cat /proc/${await readProperty("MainPID")}/limits`), /^Max open files +(\d+) +\1 /m);
});

test("an operator adds sources and an account, and opens an incident", async () => {
  await container.shell(await readFile(new URL("serve-repository.sh", import.meta.url), "utf8"));
  const tables = Object.entries(GIT_SOURCES).map(([name, keys]) => `[[source]]\nname = "${name}"\nkind = "git"\n${keys}\n`);
  await container.write("/etc/inquest/inquest.toml", tables.join("\n"));
  await mountAssets();
  await restart();
  await runInquest("user add Ada");
  const token = await runInquest("token create --name Script --user Ada");
  ({ slug } = await restClient(address, token).call("/incidents", { title: "Checkout fails", solo: true, sources: Object.keys(GIT_SOURCES) }));
  incident = restClient(address, token, `/incidents/${slug}`);
});

for (const stream of Object.keys(GIT_SOURCES)) {
  test(`git mirrors and searches a repository: ${stream}`, async () => {
    // Git compiles a fixed string to machine code, so this search fails under MemoryDenyWriteExecute.
    const result = await incident.call("/queries", { stream, query: "grep -F db.connect() main" });
    assert.match(JSON.stringify(result), /services\/checkout\/index\.js/);
  });
}

test("a calculation runs, and the server draws its chart", async () => {
  const file = await incident.call("/evidence", { stream: "local", title: "errors.csv", text: "pod,errors\nweb-1,3\nweb-2,40\nweb-2,2\n" });
  const sql = `SELECT pod, sum(errors) AS errors FROM ${file.id.replace("-", "_")} GROUP BY pod ORDER BY pod`;
  const { id, data } = await incident.call("/calculations", { stream: "local", sql });
  assert.deepEqual(data.table.rows, [["web-1", 3], ["web-2", 42]]);
  const ada = await signIn(address, "Ada", PASSWORD);
  assert.match(await (await ada.get(`/i/${slug}/${id}/chart.svg`)).text(), /^<svg[^]*web-2/);
});

test("the server has logged no warning, such as that it cannot limit git's memory", async () => {
  const log = await container.shell(`journalctl --output=cat _SYSTEMD_INVOCATION_ID=${await readProperty("InvocationID")}`);
  assert.match(log, /listening on/);
  assert.doesNotMatch(log, /WARN|ERROR/);
});

test("after kill -9, systemd restarts the server with its data", async () => {
  await container.shell(`kill -9 ${await readProperty("MainPID")}`);
  await until("the restart", async () => (await readProperty("NRestarts")) === "1");
  await waitUntilReady();
  assert.equal((await incident.call("")).title, "Checkout fails");
});

test("the server reaches PostgreSQL over a Unix socket", async (context) => {
  const runSql = (sql) => container.shell('runuser -u postgres -- psql -At -c "$1"', sql);
  await runSql("create user inquest");
  await runSql("create database inquest owner inquest encoding 'UTF8' template template0");
  const url = `postgres://inquest@localhost:${await runSql("show port")}/inquest?host=/run/postgresql`;
  await container.write("/etc/inquest/secrets.env", `INQUEST_DATABASE=${url}\n`);
  context.after(() => container.shell("rm /etc/inquest/secrets.env"));
  await restart();
  assert.equal(await runSql("select bool_and(client_addr is null) from pg_stat_activity where usename = 'inquest'"), "t");
});

test("removing the package stops the service", async () => {
  await container.shell("dpkg --remove inquest");
  assert.equal(await readProperty("ActiveState"), "inactive");
});

test("the data outlasts even a purge, and a new installation serves it", async () => {
  await container.shell("dpkg --purge inquest; dpkg --install /mnt/package/inquest_*.deb");
  await restart();
  assert.equal((await incident.call("")).title, "Checkout fails");
});
