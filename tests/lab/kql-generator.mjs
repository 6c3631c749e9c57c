// Seeded documents and KQL expressions. Each expression comes with a predicate, so the expected result needs no parser or Query DSL.

const keywords = {
  level: ["error", "warn", "info", "ERROR"],
  svc: ["a", "b", "order", "notify", "android"],
  "url.path": ["/api/orders", "/api/orders/7", "/a?b=c&d", "/a+b", "/c*d", "/cxd"],
  "labels.app/name": ["kafka-0", "x:y", "(z)", 'say "hi"', "C:\\tmp", "this or that", "größe", "it's!", "<b>"],
};
const words = ["connection", "refused", "broker", "down", "timeout"];
const comparisons = { "<": (a, b) => a < b, "<=": (a, b) => a <= b, ">": (a, b) => a > b, ">=": (a, b) => a >= b };
const precedence = { or: 1, and: 2, not: 3, term: 4 };

export const mappings = {
  properties: {
    ...Object.fromEntries(Object.keys(keywords).map((field) => [field, { type: "keyword" }])),
    ts: { type: "date" },
    ms: { type: "long" },
    message: { type: "text" },
    items: { type: "nested", properties: { svc: { type: "keyword" }, ms: { type: "long" } } },
  },
};

const formatMinute = (minute) => new Date(Date.UTC(2026, 8, 10, 13, minute)).toISOString();
const quote = (value) => JSON.stringify(String(value));
const escape = (value) => value.replace(/[\\():<>"*{}]|\b(?:and|or|not)\b/g, "\\$&");
const term = (text, matches) => ({ text, matches, precedence: precedence.term });
/** A predicate on a field that may be missing or have several values. */
const anyValue = (field, holds) => (document) => [document[field] ?? []].flat().some(holds);

export class Generator {
  constructor(seed) {
    this.state = seed;
  }

  draw(limit) {
    this.state = (this.state * 48_271) % 2_147_483_647;
    return this.state % limit;
  }

  pick(list) {
    return list[this.draw(list.length)];
  }

  repeat(min, max, make) {
    return Array.from({ length: min + this.draw(max - min + 1) }, make);
  }

  makeDocument(minute) {
    const fields = Object.entries(keywords).map(([field, values]) => [field, this.repeat(1, 2, () => this.pick(values))]);
    fields.push(
      ["ms", this.draw(12) * 100],
      ["message", this.repeat(1, 4, () => this.pick(words)).join(" ")],
      ["items", this.repeat(1, 3, () => ({ svc: this.pick(keywords.svc), ms: this.draw(12) * 100 }))],
    );
    return { ts: formatMinute(minute), ...Object.fromEntries(fields.filter(() => this.draw(6) > 0)) };
  }

  /** Combines terms with Boolean operators, mostly using only the parentheses that precedence requires. */
  makeExpression(depth, makeTerm = () => this.makeTerm()) {
    if (depth === 0 || this.draw(5) === 0) return makeTerm();
    const operator = this.pick(["and", "or", "not"]);
    const spelled = this.pick([operator, operator.toUpperCase()]);
    const makeOperand = () => this.makeExpression(depth - 1, makeTerm);
    const write = (operand) => (operand.precedence <= precedence[operator] || this.draw(8) === 0 ? `(${operand.text})` : operand.text);
    if (operator === "not") {
      const operand = makeOperand();
      return { text: `${spelled} ${write(operand)}`, matches: (document) => !operand.matches(document), precedence: precedence.not };
    }
    const operands = this.repeat(2, 3, makeOperand);
    const matches = (document) => operands[operator === "and" ? "every" : "some"]((operand) => operand.matches(document));
    return { text: operands.map(write).join(`${this.pick([" ", "\n  "])}${spelled} `), matches, precedence: precedence[operator] };
  }

  makeTerm() {
    const field = this.pick(Object.keys(keywords));
    return this.pick([
      () => this.addField(this.pick([field, quote(field)]), this.makeKeyword(field)),
      () => this.addField(field, this.makeExpression(2, () => this.makeKeyword(field))),
      () => this.addField("lev*", this.makeKeyword("level")),
      () => this.addField("message", this.makeText()),
      () => this.makeText(),
      () => this.makeComparison("ms", this.draw(12) * 100),
      () => this.makeComparison("ts", formatMinute(this.draw(60))),
      () => this.makeNested(),
    ])();
  }

  addField(field, value) {
    const text = value.precedence === precedence.term ? value.text : `(${value.text})`;
    return term(`${field}${this.pick([":", ": ", " : "])}${text}`, value.matches);
  }

  makeKeyword(field) {
    const value = this.pick(keywords[field]);
    const prefix = value.split(" ")[0].slice(0, this.draw(8));
    const suffix = value.slice(-2);
    return this.pick([
      term(escape(value), anyValue(field, (found) => found === value)),
      term(quote(value), anyValue(field, (found) => found === value)),
      term(`${escape(prefix)}*`, anyValue(field, (found) => found.startsWith(prefix))),
      term(`*${escape(suffix)}`, anyValue(field, (found) => found.endsWith(suffix))),
    ]);
  }

  makeText() {
    const wanted = this.repeat(1, 2, () => this.pick(words));
    return this.pick([
      term(wanted.join(" "), anyValue("message", (found) => wanted.some((word) => found.includes(word)))),
      term(quote(wanted.join(" ")), anyValue("message", (found) => found.includes(wanted.join(" ")))),
      term(`${wanted[0].slice(0, 3)}*`, anyValue("message", (found) => found.includes(wanted[0]))),
    ]);
  }

  makeComparison(field, value) {
    const [symbol, holds] = this.pick(Object.entries(comparisons));
    const text = [field, symbol, this.pick([quote(value), escape(String(value))])].join(this.pick(["", " "]));
    return term(text, anyValue(field, (found) => holds(found, value)));
  }

  makeNested() {
    const inner = this.makeExpression(1, () => this.pick([this.addField("svc", this.makeKeyword("svc")), this.makeComparison("ms", 500)]));
    return term(`items:{ ${inner.text} }`, anyValue("items", inner.matches));
  }
}
