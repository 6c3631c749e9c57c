// Charts: the server's drawing is the browser's, and stands where no script runs and in files.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { hydrated } from "./demo.mjs";
import { ALL_APPENDICES, until } from "./desk.mjs";
import { openIncident, startInquest } from "./leadership.mjs";
import { addAllCharts, findFaultsInAllLayouts, useWideFont } from "./legibility.mjs";
import { browser, demo } from "./on-demo.mjs";
import { RECORDING, serveRecording } from "./prometheus.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { openPage } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const room = "/i/lock-convoy";

/** The series of the chart that most of these tests use. */
const linesOf = async (context) => (await (await context.request.get(`${demo.address}${room}/E-109/chart.json`)).json()).series;

/** Runs in a page: what the lines, bars and areas of a drawing say by its own axes, so that it does not matter how much room texts take on a
 *  machine. Each is read as places along the axis of time, from 0 to 1, and values; `most` is the last number of the axis of values. */
function readDrawing(root, overTime) {
  const numbers = (text) => [...text.matchAll(/-?\d+(\.\d+)?(e-?\d+)?/g)].map(([number]) => Number(number));
  // The numbers beside or below each axis of values, and where they stand. Two charts beside each other have one each.
  const axes = [];
  for (const text of root.querySelectorAll(`text[text-anchor="${overTime ? "end" : "middle"}"]`)) {
    const [, digits, suffix] = /^(-?[\d.,]+) ?([kMGB]|ms|µs|s)?B?(\/s)?$/.exec(text.textContent) ?? [];
    const value = Number(digits?.replaceAll(",", "")) * ({ k: 1e3, M: 1e6, G: 1e9, B: 1e9, ms: 1e-3, µs: 1e-6 }[suffix] ?? 1);
    if (Number.isNaN(value)) continue;
    if (!(value > axes.at(-1)?.at(-1).value)) axes.push([]);
    axes.at(-1).push({ value, at: numbers(text.getAttribute("transform"))[overTime ? 1 : 0] });
  }
  const across = [...root.querySelectorAll('path[stroke="var(--border)"]')].flatMap((path) => numbers(path.getAttribute("d")).filter((_, n) => n % 2 === 0));
  const [left, right] = [Math.min(...across), Math.max(...across)];
  const colour = /\(--(series-\w+|danger-fill|warning-fill)\)/;
  const shapes = [...root.querySelectorAll("path:not([transform], [fill-opacity]), polygon:not([fill-opacity])")].filter((path) => colour.test(path.getAttribute("stroke")) || colour.test(path.getAttribute("fill")));
  return shapes.map((path) => {
    // An area is a polygon in the server's drawing and a path in the browser's.
    const points = numbers(path.getAttribute("points") ?? path.getAttribute("d"));
    const isBar = colour.test(path.getAttribute("fill"));
    const [x, y, width, , , height] = points;
    const axis = overTime ? axes[0] : axes.findLast(([first]) => first.at <= x + 1);
    const [first, last] = [axis[0], axis.at(-1)];
    const value = (at) => first.value + ((at - first.at) / (last.at - first.at)) * (last.value - first.value);
    const place = (at) => (at - left) / (right - left);
    if (!isBar) return { most: last.value, places: points.filter((_, n) => n % 2 === 0).map(place), values: points.filter((_, n) => n % 2 === 1).map(value) };
    if (overTime) return { most: last.value, places: [place(x), place(x + width)], values: [value(y), value(y + height)] };
    return { most: last.value, places: [], values: [value(x), value(x + width)] };
  });
}

/** Whether two drawings say the same, to a hundredth of their axes. */
function areAlike(one, other) {
  const near = (some, others, most) => some.length === others.length && some.every((value, n) => Math.abs(value - others[n]) <= most / 100);
  const covers = (line, { places, values, most }) => places.every((place, index) => line.places.some((own, ownIndex) => near([own], [place], 1) && near([line.values[ownIndex]], [values[index]], most)));
  function agree(drawn, shown) {
    // Where a line has more points than pixels, its width decides which of them are drawn.
    if (Math.min(drawn.places.length, shown.places.length) > 900) return covers(drawn, shown) && covers(shown, drawn);
    return near(drawn.places, shown.places, 1) && near(drawn.values, shown.values, drawn.most);
  }
  return one.length === other.length && one.every((drawn, index) => agree(drawn, other[index]));
}

test("the server's drawing of every chart of the demo says by its axes what the browser's says", async () => {
  // Its policy lets no script in that the page did not bring; this test brings one.
  const { context, page, complaints } = await openPage(browser, { bypassCSP: true });
  await demo.enter(context, "demo-coordinator");
  await page.goto(`${demo.address}${room}/leadership?over=E-109`);
  await hydrated(page);
  const compared = await page.evaluate(
    async ([room, code]) => {
      const readDrawing = new Function(`return ${code}`)();
      const { enhance } = await import(new URL("charts.js", document.querySelector("link[href*='/pkg/']").href).href);
      const { state } = await (await fetch(`${room}/state`)).json();
      const charts = [...document.querySelectorAll(".chart[data-spec]")].map((chart) => [chart.dataset.spec, chart.classList.contains("small")]);
      for (const { id } of [...Object.values(state.evidence), ...Object.values(state.actions)]) charts.push([`${room}/${id}/chart.json`, false]);
      const compared = [];
      for (const [spec, small] of charts) {
        const answer = await fetch(spec.replace("chart.json", "chart.svg"));
        if (!answer.ok) continue;
        const { xAxis, lanes } = await (await fetch(spec)).json();
        // Lanes have no axis of values to read.
        if (lanes) continue;
        const drawing = new DOMParser().parseFromString((await answer.text()).replace(/<style>[\s\S]*?<\/style>/, ""), "image/svg+xml").documentElement;
        const element = document.createElement("div");
        element.className = small ? "chart small" : "chart";
        element.style.cssText = small ? "width: 300px; height: 120px" : "width: 900px; height: 280px";
        element.dataset.spec = spec;
        document.querySelector("main").append(element);
        const chart = enhance(element);
        while (!element.querySelector(".chart-host svg path, .chart-failed")) await new Promise((drawn) => requestAnimationFrame(drawn));
        const overTime = [xAxis].flat()[0].type === "time";
        compared.push([spec, readDrawing(drawing, overTime), readDrawing(element, overTime)]);
        chart.destroy();
        element.remove();
      }
      return compared;
    },
    [room, readDrawing.toString()],
  );
  await context.close();
  const differing = compared.filter(([, drawn, shown]) => drawn.length === 0 || !areAlike(drawn, shown));
  assert.deepEqual(differing.map(([spec]) => spec), []);
  assert.ok(compared.length > 30, `${compared.length} charts`);
  // What has no chart answers so, which the browser notes.
  assert.deepEqual(complaints.filter((line) => !line.includes("404")), []);
});

test("keys reach every point of a chart and say what it is", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${room}/E-55`);
  const chart = page.locator(".chart-host");
  await chart.focus();
  const said = [];
  for (let place = 0; place < 8; place += 1) {
    await page.keyboard.press("ArrowRight");
    said.push(await page.locator(".chart-below [role=status]").innerText());
  }
  await context.close();
  // The partitions led at 13:30 by the eight brokers that were up.
  assert.deepEqual(said.map((line) => Number.parseInt(line.split(": ")[1])), [864, 771, 756, 739, 674, 603, 258, 77]);
  assert.deepEqual(complaints, []);
});

test("keys reach every point of every line", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${room}/E-109`);
  await page.locator(".chart-host").waitFor();
  const series = await linesOf(context);
  const said = await page.evaluate((lengths) => {
    const [host, status] = [document.querySelector(".chart-host"), document.querySelector(".chart-below [role=status]")];
    const press = (key) => {
      host.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
      return status.textContent.replace(" partitions led", "");
    };
    return lengths.map((length, line) => {
      if (line > 0) press("ArrowDown");
      return [press("Home"), ...Array.from({ length: length - 1 }, () => press("ArrowRight"))];
    });
  }, series.map(({ data }) => data.length));
  await context.close();
  const time = (at) => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
  assert.ok(series.length > 1);
  assert.deepEqual(said, series.map(({ name, data }) => data.map(([at, value]) => `${time(at)}, ${name}: ${value?.toLocaleString("en") ?? "no data"}`)));
  assert.deepEqual(complaints, []);
});

test("a time of a chart is noted with two keys and stands on it, bound to the evidence, the series and the time", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  await page.locator(".chart-host").focus();
  await page.keyboard.press("End");
  await page.keyboard.press("Enter");
  await dialog(page).getByLabel("What happened").fill("All lead alike again");
  await submitDialog(dialog(page), "Add to timeline");
  const marked = async () => {
    const series = await linesOf(context);
    // The cursor begins on the first line.
    return series[0].markPoint?.data.find(({ name, coord }) => name.startsWith("M-") && coord[0] === Date.UTC(2026, 8, 10, 18))?.name;
  };
  const id = await until("a mark at the end of the chart", marked);
  await page.locator(".marker-key li", { hasText: "18:00:00 All lead alike again" }).waitFor({ state: "attached" });
  await page.goto(`${demo.address}${room}/${id}`);
  const text = await page.locator("main").innerText();
  await context.close();
  assert.match(text, /All lead alike again/);
  assert.match(text, /18:00/);
  assert.match(text, /E-109/);
  assert.deepEqual(complaints, []);
});

test("a zoom that stays brings the points that had no room, and keeps cursor and part", async () => {
  const [start, end] = [Date.UTC(2026, 8, 10, 13) / 1000, Date.UTC(2026, 8, 10, 16) / 1000];
  const values = [];
  for (let at = start; at <= end; at += 2) values.push([at, String((at / 2) % 7)]);
  const answer = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: { pod: "kafka-a" }, values }] } });
  const own = await startPrometheusRoom((request, response) => response.writeHead(200, { "content-type": "application/json" }).end(answer));
  try {
    const { id } = await own.ada.run(own.slug, { stream: "prometheus", language: "promql", text: "queue", from: "2026-09-10 13:00", to: "2026-09-10 16:00", step: "2" });
    const { context, page, complaints } = await own.open(browser, own.ada, `/i/${own.slug}/${id}`);
    const said = page.locator(".chart-below [role=status]");
    await page.locator(".chart-host").focus();
    await page.keyboard.press("End");
    for (let step = 0; step < 6; step += 1) await page.keyboard.press("+");
    await until("the last point but one", async () => {
      await page.keyboard.press("End");
      await page.keyboard.press("ArrowLeft");
      return (await said.innerText()).startsWith("2026-09-10 15:59:58 UTC");
    });
    // The axis still shows the last minutes alone.
    const begins = await page.locator(".chart-host svg text", { hasText: /^13:00$/ }).count();
    await context.close();
    assert.deepEqual({ begins, complaints }, { begins: 0, complaints: [] });
  } finally {
    await own.stop();
  }
});

test("zooming by keys narrows the axis of time and the whole window comes back", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${room}/E-109`);
  const times = () => page.locator(".chart-host svg text", { hasText: /^\d\d:\d\d$/ }).allTextContents();
  const end = page.locator(".chart-host svg text", { hasText: /^18:00$/ });
  await end.waitFor();
  const whole = await times();
  await page.locator(".chart-host").focus();
  await page.keyboard.press("+");
  await page.keyboard.press("+");
  await until("the axis of the second step", async () => {
    const near = await times();
    return near.length > 0 && near.every((time) => time > "14:00" && time < "16:00");
  });
  await page.keyboard.press("0");
  await end.waitFor();
  const again = await times();
  await context.close();
  assert.deepEqual(again, whole);
});

test("every value comes as CSV, and a broker that was down has no row instead of a zero", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const answer = await context.request.get(`${demo.address}${room}/E-109/table.csv`);
  const rows = (await answer.text()).trim().split("\n").map((line) => line.split(","));
  const none = await context.request.get(`${demo.address}${room}/N-1/table.csv`);
  await context.close();
  assert.match(answer.headers()["content-type"], /^text\/csv/);
  assert.deepEqual(rows[0], ["time", "series", "value"]);
  const then = rows.filter(([time]) => time === "2026-09-10T13:30:00Z");
  // Brokers I and J were down.
  assert.equal(then.length, 8);
  assert.ok(then.every(([, , value]) => Number(value) > 0));
  assert.notEqual(none.status(), 200);
});

test("in print a chart is dark on white, and its lines differ without colour", async () => {
  const { context, page } = await openPage(browser, { colorScheme: "dark" });
  await demo.enter(context, "demo-coordinator");
  await page.goto(`${demo.address}${room}/E-109`);
  await page.locator(".chart-host svg text").first().waitFor();
  await page.emulateMedia({ media: "print" });
  const { faint, dashes } = await page.evaluate(() => {
    /** How bright a colour is to the eye, from 0 to 1, by WCAG. */
    const brightness = (colour) => {
      const parts = colour.match(/[\d.]+/g).slice(0, 3).map((part) => part / 255).map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
      return 0.2126 * parts[0] + 0.7152 * parts[1] + 0.0722 * parts[2];
    };
    const drawing = document.querySelector(".chart-host svg");
    const onWhite = (colour) => 1.05 / (brightness(colour) + 0.05);
    // The legend is clipped too; its parts are moved to their place.
    const lines = [...drawing.querySelectorAll("[clip-path] path:not([transform])")];
    return {
      faint: [
        ...[...drawing.querySelectorAll("text")].filter((text) => onWhite(getComputedStyle(text).fill) < 4.5).map((text) => text.textContent),
        ...lines.filter((line) => onWhite(getComputedStyle(line).stroke) < 3).map((line) => line.getAttribute("stroke")),
      ],
      dashes: lines.slice(0, 6).map((line) => getComputedStyle(line).strokeDasharray),
    };
  });
  await context.close();
  assert.deepEqual(faint, []);
  assert.equal(new Set(dashes).size, 6, dashes.join("; "));
});

test("a chart's file has its title, what it holds, its source and its evidence", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const file = await (await context.request.get(`${demo.address}${room}/E-55/chart.svg?file=true`)).text();
  await context.close();
  const words = [...file.matchAll(/<text[^>]*>([^<]*)/g)].map(([, text]) => text);
  assert.match(words[0], /lead|led/i);
  assert.ok(words.some((text) => text.startsWith("8 series")), words.join("\n"));
  assert.match(words.at(-1), /^E-55 of lock-convoy, queried from \S+, Inquest$/);
});

test("a page without scripts shows the drawing", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  await demo.enter(context, "demo-coordinator");
  const page = await context.newPage();
  await page.goto(`${demo.address}${room}/E-55`);
  const drawn = await page.locator(".chart img").evaluate((image) => image.decode().then(() => [image.naturalWidth > 0, image.complete]));
  await context.close();
  assert.deepEqual(drawn, [true, true]);
});

test("the HTML file holds the pinned charts and the effects of actions as vectors", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const html = await (await context.request.get(`${demo.address}${room}/post-mortem.html?appendices=timeline,actions,evidence`)).text();
  await context.close();
  const figures = html.match(/<figure[\s\S]*?<\/figure>/g);
  const drawn = figures.filter((figure) => figure.includes("<svg"));
  // "Circles" and "Detail" are the timeline: all of it, and the day on which most happened.
  const parts = ['href="#E-55"', 'href="#E-91"', 'href="#E-92"', "<figcaption>Circles", "<figcaption>Detail"];
  assert.deepEqual(parts.filter((part) => !drawn.some((figure) => figure.includes(part))), []);
  assert.equal(drawn.filter((figure) => figure.includes("Medians (dashed)")).length, 2);
  assert.ok(figures.some((figure) => figure.includes('href="#E-57"') && figure.includes("<table")), "pinned values of one time are a table");
});

test("Markdown with charts is an archive whose text names its pictures, which have colours of their own", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const bytes = await (await context.request.get(`${demo.address}${room}/post-mortem.tar?appendices=timeline,actions,evidence`)).body();
  const names = [];
  for (let at = 0; at + 512 <= bytes.length && bytes[at] !== 0; ) {
    names.push(bytes.subarray(at, at + 100).toString("utf8").replace(/\0.*$/s, ""));
    const size = Number.parseInt(bytes.subarray(at + 124, at + 135).toString("utf8"), 8);
    at += 512 + Math.ceil(size / 512) * 512;
  }
  const text = bytes.toString("utf8");
  await context.close();
  const named = new Set([...text.matchAll(/\]\((charts\/[^)]+)\)/g)].map(([, name]) => name));
  assert.deepEqual(names.toSorted(), [...named, "post-mortem.md"].toSorted());
  assert.ok(text.includes("](charts/F-16.svg)") && text.includes("![Timeline](charts/timeline-2.svg)") && !text.includes("var(--"));
});

test("the leadership history is drawn for the window it is zoomed to", async () => {
  const [cookie, spec] = [await demo.be("demo-coordinator"), `${room}/leadership/chart.svg?part=history&over=E-109`];
  const [from, to] = [Date.UTC(2026, 8, 10, 13), Date.UTC(2026, 8, 10, 14)];
  const svg = await (await fetch(`${demo.address}${spec}&from=${from}&to=${to}`, { headers: { cookie } })).text();
  assert.match(svg, />13:[1-5][05]</);
  assert.doesNotMatch(svg, />1[5-9]:\d\d</);
});

test("a chart can be marked, zoomed by dragging, filtered and exported", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  t.after(() => context.close());
  const chart = page.locator(".chart-host");
  async function readMark() {
    const values = await Promise.all(["What happened", "Time", "Until"].map((label) => dialog(page).getByLabel(label).inputValue()));
    assert.equal(await dialog(page).locator("[name=evidence]").inputValue(), "E-109");
    await page.keyboard.press("Escape");
    await dialog(page).waitFor({ state: "hidden" });
    return values;
  }

  await t.test("a double click marks the point under it", async () => {
    await chart.dblclick();
    const [text, at] = await readMark();
    assert.match(text, /: [\d,]+$/);
    assert.ok(Math.abs(Date.parse(at) - Date.UTC(2026, 8, 10, 15)) < 900_000, at);
  });

  await t.test("keys mark a span", async () => {
    for (const key of ["Home", "Shift+Enter", "End", "Enter"]) await chart.press(key);
    assert.deepEqual((await readMark()).slice(1), ["2026-09-10T12:00:00Z", "2026-09-10T18:00:00Z"]);
  });

  await t.test("the legend hides a series with Shift", async () => {
    const entry = page.getByRole("button", { name: "broker-a" });
    const line = chart.locator(`path[stroke="${await entry.locator("path").getAttribute("stroke")}"]`);
    await line.first().waitFor({ state: "attached" });
    assert.match(await entry.innerText(), /\smax \d/);
    await entry.click({ modifiers: ["Shift"] });
    await line.waitFor({ state: "detached" });
  });

  await t.test("another page follows the cursor and remembers a dragged range", async () => {
    const other = await context.newPage();
    await other.goto(`${demo.address}${room}/E-109`);
    await other.locator(".chart-host svg").waitFor();
    await chart.hover();
    await other.locator('.chart-host path[stroke="var(--text-secondary)"]').waitFor({ state: "attached" });
    const [from, to] = await Promise.all(["13:00", "15:00"].map((time) => chart.getByText(time, { exact: true }).boundingBox()));
    await page.mouse.move(from.x + from.width, from.y - 60);
    await page.mouse.down();
    await page.mouse.move(to.x + to.width, to.y - 60);
    await page.mouse.up();
    await chart.getByText("17:00", { exact: true }).waitFor({ state: "detached" });
    await other.goto(`${demo.address}${room}/queue-map?dialog=query-request-path`);
    await other.getByText(/^10 Sep 13:0\d–15:0\d$/).waitFor();
    await other.close();
  });

  await t.test("the menu copies the zoomed range and downloads an SVG", async () => {
    const menu = "Chart options for E-109";
    await context.grantPermissions(["clipboard-read", "clipboard-write"]);
    await Promise.all([page.waitForRequest(/chart\.svg.*&from=/), chooseFromMenu(page, menu, "Copy as PNG")]);
    await page.getByText("Chart copied").waitFor();
    const width = await page.evaluate(async () => (await createImageBitmap(await (await navigator.clipboard.read())[0].getType("image/png"))).width);
    const [file] = await Promise.all([page.waitForEvent("download"), chooseFromMenu(page, menu, "Download SVG")]);
    assert.deepEqual([width, file.suggestedFilename(), complaints], [1800, "lock-convoy-E-109.svg", []]);
  });

  await t.test("a chart that fails to load keeps the server's image", async () => {
    await page.route(/chart\.json/, (route) => route.fulfill({ status: 500 }));
    await page.reload();
    await page.getByText("The chart could not be drawn: the server answered 500.").waitFor();
    assert.ok(await page.locator(".chart img").isVisible());
  });
});

test("the overview's charts are in its HTML, show values without a chart library, and follow pins", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${room}/leadership?of=E-109&minute=2026-09-10T14:00:00Z`);
  t.after(() => context.close());
  await chooseFromMenu(page, "Chart options for Partitions led", "Pin to overview");
  await page.locator(".toast").waitFor();
  await page.goto(`${demo.address}${room}/E-91`);
  await hydrated(page);
  await chooseFromMenu(page, "Chart options for E-91", "Pin to overview");
  await page.locator(".toast").waitFor();
  const html = await (await page.goto(`${demo.address}${room}`)).text();
  for (const text of ["Produce requests", "1,649"]) assert.ok(html.includes(`>${text}<`), text);
  const card = page.locator(".chart-cards .card", { hasText: "E-109" });
  await card.getByText("Unpin from overview").waitFor({ state: "attached" });
  await chooseFromMenu(card, `Chart options for ${await card.getByRole("heading").innerText()}`, "Unpin from overview");
  await card.waitFor({ state: "detached" });
  const [chart] = await page.locator(".chart-cards [data-values]").all();
  await page.locator(".chart-cards [role=application]").first().waitFor();
  await chart.press("End");
  const item = await chart.locator("xpath=ancestor::section[1]").locator(".chip").first().innerText();
  const { series } = await (await context.request.get(`${demo.address}${room}/${item}/chart.json`)).json();
  const [at] = series[0].data.at(-1);
  assert.match(await chart.getByRole("status").innerText(), new RegExp(`^${new Date(at).toISOString().slice(11, 19)} UTC[^]*\\d`));
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.deepEqual([loaded.filter((name) => name.endsWith("/charts.js")), complaints], [[], []]);
});

test("the charts of the demo and the recordings", async (t) => {
  const own = await startInquest(t, await serveRecording());
  const { slug, take } = await openIncident(own);
  const time = (clock) => `2026-12-24T${clock}Z`;
  for (const line of (await readFile(`${RECORDING}/events.txt`, "utf8")).trim().split("\n")) {
    await own.ada.send("save-entry", { slug, at: line.slice(0, 24), text: line.slice(25), precision: "second", entry_type: "change" });
  }
  const { ask } = await take({ from: time("23:37:40"), to: time("23:48:35") });
  const healthy = { healthy_from: time("23:37:38"), healthy_to: time("23:40:38") };
  const { of } = await own.ada.send("take-queue-map", { slug, stream: "prometheus", from: time("23:42:00"), to: time("23:46:00"), ...healthy });
  await own.ada.answered(slug, of);
  await own.ada.send("pin-chart", { slug, evidence: ask.over, view: "part=history", pinned: "true" });
  await own.ada.send("pin", { slug, id: ask.over, pinned: "true" });
  const shops = ["connection-leak", "slow-tenant"];
  for (const name of shops) {
    await writeFile(join(own.data, name), gunzipSync(await sample(`shop/records/${name}.bundle.json.gz`)));
    execFileSync(process.env.INQUEST_BIN, ["import", join(own.data, name), "--data", own.data, "--as", name]);
  }
  // The pages' policy would block the chart script that this test loads itself.
  const options = { bypassCSP: true, viewport: { width: 1440, height: 900 } };
  const { context, page } = await openPage(browser, options);
  t.after(() => context.close());
  await own.enter(context, own.ada);
  await page.goto(`${own.address}/i/${slug}/leadership`);
  await hydrated(page);
  const readCount = (broker) => page.locator(`[data-broker$="broker-${broker}"]`).textContent();
  const BROKERS = ["21", "22", "23", "24"];

  await t.test("a click on a lane shows the counts of each phase of INDEX.md", async () => {
    const [even, stopped, killed] = [["28", "30", "27", "119"], ["37", "37", "Not reporting", "130"], ["Not reporting", "43", "33", "128"]];
    const phases = [["23:39:00", even], ["23:41:20", stopped], ["23:43:00", even], ["23:48:20", killed]];
    const lanes = page.locator(".leadership-lanes:visible");
    for (const [clock, counts] of phases) {
      const [start, end] = (await lanes.getAttribute("data-range")).split(" ").map(Number);
      // Halfway between two samples.
      const share = (Date.parse(time(clock)) + 2500 - start) / (end - start);
      await lanes.click({ position: { x: (await lanes.boundingBox()).width * share, y: 5 } });
      await page.getByText(`As of 24 Dec 2026 ${clock}`).waitFor();
      assert.deepEqual(await Promise.all(BROKERS.map(readCount)), counts, clock);
    }
  });

  const other = await openPage(browser, options);
  t.after(() => other.context.close());
  await demo.enter(other.context, "demo-coordinator");
  // Charts do not need the application's code, which takes most of a page's time.
  for (const opened of [context, other.context]) await opened.route(/\.wasm/, (route) => route.abort());
  const incidents = [[other.page, demo.address, room], ...[slug, ...shops].map((name) => [page, own.address, `/i/${name}`])];

  for (const [font, setFont] of [["the system's font", () => {}], ["a wide font", useWideFont]]) {
    await t.test(`no text overlaps or is clipped in ${font}, at 1440 and 390 px and in print`, async () => {
      const faults = [];
      for (const [page, address, incident] of incidents) {
        for (const path of ["", `/post-mortem.html?${ALL_APPENDICES}`, ...(incident === room || incident.endsWith(slug) ? ["/leadership", "/queue-map"] : [])]) {
          const url = `${address}${incident}${path}`;
          // An export is served as a download.
          await (path.includes(".html") ? page.goto("about:blank").then(async () => page.setContent(await (await page.request.get(url)).text())) : page.goto(url));
          await page.evaluate(setFont);
          // The demo's charts take most of the time, and are of the same kinds as those of the recordings.
          const isRepeated = incident === room && setFont === useWideFont;
          if (path === "" && !isRepeated) await page.evaluate(addAllCharts, incident);
          faults.push(...(await findFaultsInAllLayouts(page)).map((fault) => `${incident}${path}, ${fault}`));
        }
      }
      assert.equal(faults.length, 0, faults.join("\n"));
    });
  }
});
