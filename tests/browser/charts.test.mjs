// Charts: the server's drawing is the browser's, and stands where no script runs and in files.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { browser, demo } from "./on-demo.mjs";
import { sample, startPrometheusRoom, startRoom } from "./stub.mjs";
import { findBarriers, openPage } from "./support.mjs";

const room = "/i/lock-convoy";

/** The series of the chart that most of these tests use. */
const linesOf = async (context) => (await (await context.request.get(`${demo.address}${room}/E-109/chart.json`)).json()).series;

/** The small charts of a page by their place: they are drawn in any order, so the first that is drawn may be another. */
const smallChart = (page, place) => page.locator(".sm > div").nth(place);

/** Runs in a page: what the lines, bars and areas of a drawing say by its own axes, so that it does not matter how much room texts take on a
 *  machine. Each is read as places along the axis of time, from 0 to 1, and values; `most` is the last number of the axis of values. */
function readDrawing(root, overTime) {
  const numbers = (text) => [...text.matchAll(/-?\d+(\.\d+)?(e-?\d+)?/g)].map(([number]) => Number(number));
  // The numbers beside or below each axis of values, and where they stand. Two charts beside each other have one each.
  const axes = [];
  for (const text of root.querySelectorAll(`text[text-anchor="${overTime ? "end" : "middle"}"]`)) {
    const value = Number(text.textContent.replaceAll(",", "") || Number.NaN);
    if (Number.isNaN(value)) continue;
    if (!(value > axes.at(-1)?.at(-1).value)) axes.push([]);
    axes.at(-1).push({ value, at: numbers(text.getAttribute("transform"))[overTime ? 1 : 0] });
  }
  const across = [...root.querySelectorAll('path[stroke="var(--border)"]')].flatMap((path) => numbers(path.getAttribute("d")).filter((_, n) => n % 2 === 0));
  const [left, right] = [Math.min(...across), Math.max(...across)];
  const colour = /\(--(series-\d+|stop|warn)\)/;
  const shapes = [...root.querySelectorAll("path:not([transform]), polygon")].filter((path) => colour.test(path.getAttribute("stroke")) || colour.test(path.getAttribute("fill")));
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
  return one.length === other.length && one.every(({ places, values, most }, n) => near(places, other[n].places, 1) && near(values, other[n].values, most));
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
        const drawing = new DOMParser().parseFromString((await answer.text()).replace(/<style>[\s\S]*?<\/style>/, ""), "image/svg+xml").documentElement;
        const element = document.createElement("div");
        element.className = small ? "chart small" : "chart";
        element.style.cssText = small ? "width: 300px; height: 120px" : "width: 900px; height: 280px";
        element.dataset.spec = spec;
        document.querySelector("main").append(element);
        const chart = enhance(element);
        while (!element.querySelector(".chart-host svg path, .chart-failed")) await new Promise((drawn) => requestAnimationFrame(drawn));
        const { xAxis } = await (await fetch(spec)).json();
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
  assert.deepEqual(said.map((line) => Number(line.split(": ")[1])), [864, 771, 756, 739, 674, 603, 258, 77]);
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
      return status.textContent;
    };
    return lengths.map((length, line) => {
      if (line > 0) press("ArrowDown");
      return [press("Home"), ...Array.from({ length: length - 1 }, () => press("ArrowRight"))];
    });
  }, series.map(({ data }) => data.length));
  await context.close();
  const time = (at) => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
  assert.ok(series.length > 1);
  assert.deepEqual(said, series.map(({ name, data }) => data.map(([at, value]) => `${time(at)}, ${name}: ${value ?? "no value"}`)));
  assert.deepEqual(complaints, []);
});

test("a time of a chart is noted with two keys and stands on it, bound to the evidence, the series and the time", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  await page.locator(".chart-host").focus();
  await page.keyboard.press("End");
  await page.keyboard.press("Enter");
  await page.keyboard.type("All lead alike again");
  await page.keyboard.press("Enter");
  const marked = async () => {
    const series = await linesOf(context);
    // The cursor begins on the first line.
    return series[0].markPoint?.data.find(({ name, coord }) => name.startsWith("M-") && coord[0] === Date.UTC(2026, 8, 10, 18))?.name;
  };
  const id = await until("a mark at the end of the chart", marked);
  await page.locator(".chart-host svg text", { hasText: new RegExp(`^${id}$`) }).waitFor();
  await page.goto(`${demo.address}${room}/${id}`);
  const text = await page.locator("main").innerText();
  await context.close();
  assert.match(text, /UTC: 10 Sep 2026 18:00:00[\s\S]*All lead alike again/);
  assert.match(text, /E-109/);
  assert.deepEqual(complaints, []);
});

test("a double click takes the point under it into the form that notes it", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  const series = await linesOf(context);
  await page.locator(".chart-host").dblclick();
  const [text, at, name] = await Promise.all(["text", "at", "series"].map((field) => page.locator(`[data-note] [name=${field}]`).inputValue()));
  await context.close();
  // The middle of the chart lies near the middle of its window, 12:00 to 18:00.
  const [middle, quarter] = [Date.UTC(2026, 8, 10, 15), 900_000];
  assert.ok(Math.abs(Date.parse(at) - middle) < quarter, at);
  const [, value] = series.find((one) => one.name === name).data.find(([time]) => time === Date.parse(at));
  assert.equal(text, `${name}: ${value ?? "no value"}`);
});

test("the text of a note follows the chosen point until it is edited", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  const series = await linesOf(context);
  const text = page.locator("[data-note] [name=text]");
  const note = async (key) => {
    await page.locator(".chart-host").focus();
    await page.keyboard.press(key);
    await page.keyboard.press("Enter");
    return text.inputValue();
  };
  const unedited = [await note("Home"), await note("ArrowDown")];
  await text.fill("It began here");
  const edited = await note("ArrowDown");
  await context.close();
  const first = ({ name, data: [[, value]] }) => `${name}: ${value ?? "no value"}`;
  assert.deepEqual([...unedited, edited], [first(series[0]), first(series[1]), "It began here"]);
});

test("a span is noted from the chart: the key fills in its start, and with shift its end", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  const [{ data }] = await linesOf(context);
  for (const [place, key] of [["Home", "Enter"], ["End", "Shift+Enter"]]) {
    await page.locator(".chart-host").focus();
    await page.keyboard.press(place);
    await page.keyboard.press(key);
  }
  const [from, until_, text] = await Promise.all(["at", "until", "text"].map((field) => page.locator(`[data-note] [name=${field}]`).inputValue()));
  await context.close();
  assert.deepEqual([from, until_].map((time) => Date.parse(time)), [data[0][0], data.at(-1)[0]]);
  assert.ok(text.endsWith(`: ${data[0][1]}`), text);
});

test("a time of a broker's small chart is noted on the evidence behind it", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${room}/leadership?over=E-109`);
  await smallChart(page, 0).locator(".chart-host").focus();
  await page.keyboard.press("Home");
  await page.keyboard.press("Enter");
  const form = page.locator("[data-note]");
  const [text, evidence] = [await form.locator("[name=text]").inputValue(), await form.locator("[name=evidence]").inputValue()];
  await context.close();
  assert.match(text, /^broker-a.*, led: \d+$/);
  assert.equal(evidence, "E-109");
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

test("the cursor of one chart is a line at the same time on the others, which have no tooltip", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${room}/leadership?over=E-109`);
  const charts = [0, 1].map((place) => smallChart(page, place).locator(".chart-host"));
  for (const chart of charts) await chart.waitFor();
  await charts[0].scrollIntoViewIfNeeded();
  await charts[0].focus();
  await page.keyboard.press("ArrowRight");
  // Nothing else in these charts has this colour.
  const line = 'path[stroke="var(--text-secondary)"]';
  for (const chart of charts) await chart.locator(line).waitFor({ state: "attached" });
  const read = (host, line) => ({ line: host.querySelector(line).getAttribute("d"), tip: host.textContent.includes("2026-09-10 12:00:00") });
  const [used, other] = await Promise.all(charts.map((chart) => chart.evaluate(read, line)));
  await context.close();
  assert.deepEqual({ used, other }, { used: { line: used.line, tip: true }, other: { line: used.line, tip: false } });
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

test("a chart's file names the finding or the question, what it holds, its source and its evidence", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const file = await (await context.request.get(`${demo.address}${room}/E-55/chart.svg?file=true`)).text();
  await context.close();
  const words = [...file.matchAll(/<text[^>]*>([^<]*)/g)].map(([, text]) => text);
  assert.match(words[0], /^[FQ]-\d+: /);
  assert.ok(words.some((text) => text.startsWith("8 series")), words.join("\n"));
  assert.match(words.at(-1), /^E-55 of lock-convoy, queried from \S+, Inquest$/);
});

test("a small chart is copied as a picture and saved as a file too", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${room}/leadership?over=E-109`);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const below = smallChart(page, 0).locator(".chart-below");
  await below.getByRole("button", { name: "PNG" }).click();
  await below.getByText("Copied as a picture.").waitFor();
  const width = await page.evaluate(async () => {
    const [item] = await navigator.clipboard.read();
    return (await createImageBitmap(await item.getType("image/png"))).width;
  });
  const [file] = await Promise.all([page.waitForEvent("download"), below.getByRole("link", { name: "SVG" }).click()]);
  const name = file.suggestedFilename();
  await context.close();
  // Drawn 300 pixels wide, copied twice as large.
  assert.deepEqual({ width, name, complaints }, { width: 600, name: "lock-convoy-leadership.svg", complaints: [] });
});

test("a chart that can't be drawn anew shows the server's picture", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${room}/E-109`);
  await page.locator(".chart-host").focus();
  await page.route(/chart\.json/, (route) => route.fulfill({ status: 500 }));
  // What is noted on a chart has it drawn anew.
  await page.keyboard.press("Home");
  await page.keyboard.press("Enter");
  await page.keyboard.type("The window begins");
  await page.keyboard.press("Enter");
  await page.getByText("The chart could not be drawn: the server answered 500.").waitFor();
  const shown = await page.locator(".chart img").isVisible();
  await context.close();
  assert.equal(shown, true);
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
  const html = await (await context.request.get(`${demo.address}${room}/post-mortem.html`)).text();
  // The last two are the timeline: all of it, and the day on which most happened.
  const figures = [...html.matchAll(/<figure>\s*<svg[\s\S]*?<figcaption>([\s\S]*?)<\/figcaption>/g)].map(([, caption]) => caption.replace(/<[^>]+>/g, "").split(" ")[0]);
  await context.close();
  assert.deepEqual(figures.toSorted(), ["A-1", "A-2", "Circles", "Detail", "E-55", "E-57", "E-91", "E-92"]);
});

test("Markdown with charts is an archive whose text names its pictures, which have colours of their own", async () => {
  const { context } = await demo.open(browser, "demo-coordinator", room);
  const bytes = await (await context.request.get(`${demo.address}${room}/post-mortem.tar`)).body();
  const names = [];
  for (let at = 0; at + 512 <= bytes.length && bytes[at] !== 0; ) {
    names.push(bytes.subarray(at, at + 100).toString("utf8").replace(/\0.*$/s, ""));
    const size = Number.parseInt(bytes.subarray(at + 124, at + 135).toString("utf8"), 8);
    at += 512 + Math.ceil(size / 512) * 512;
  }
  const text = bytes.toString("utf8");
  await context.close();
  assert.deepEqual(names.toSorted(), ["charts/A-1.svg", "charts/A-2.svg", "charts/E-55.svg", "charts/E-57.svg", "charts/E-91.svg", "charts/E-92.svg", "charts/timeline-1.svg", "charts/timeline-2.svg", "post-mortem.md"]);
  assert.ok(text.includes("![E-55](charts/E-55.svg)") && text.includes("![Timeline](charts/timeline-2.svg)") && !text.includes("var(--"));
});

test("pasted output of kafka-topics reads as partitions led, with zero for the broker that is down", async () => {
  // Nothing is asked of the source; an incident has one.
  const own = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "http://127.0.0.1:9"\n`, "prometheus");
  try {
    const text = (await sample("kafka/cli/topics-describe-1-broker2-down.txt")).toString();
    await own.ada.send("open-stream", { slug: own.slug, name: "Broker tools", source: "" });
    await own.ada.send("add-paste", { slug: own.slug, stream: "broker-tools", title: "kafka-topics --describe", text });
    const { context, page, complaints } = await own.open(browser, own.ada, `/i/${own.slug}/E-1`);
    await page.getByText("Not in any ISR: broker 2. 295 of 295 partitions have a leader; balanced would be 98 on each of 3 brokers. Most: broker 1 (154). Fewest: broker 2 (0).").first().waitFor();
    await page.getByText("Table, 3 of 3 rows").click();
    const cells = await page.getByRole("row", { name: /^2 \(not in any ISR\)/ }).getByRole("cell").allInnerTexts();
    await page.locator(".chart .chart-host svg").waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await context.close();
    assert.deepEqual({ cells, complaints }, { cells: ["2 (not in any ISR)", "0", "0.00", "295", "no value", "0"], complaints: [] });
  } finally {
    await own.stop();
  }
});

test("a small chart over time is drawn for the window it is zoomed to", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${room}/leadership?over=E-109`);
  const spec = await page.locator(".chart.small").first().getAttribute("data-spec");
  const [from, to] = [Date.UTC(2026, 8, 10, 13), Date.UTC(2026, 8, 10, 14)];
  const { xAxis } = await (await context.request.get(`${demo.address}${spec}&from=${from}&to=${to}`)).json();
  await context.close();
  assert.deepEqual([xAxis.min, xAxis.max], [from, to]);
});
