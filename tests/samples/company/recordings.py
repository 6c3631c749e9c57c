"""Moves a recording onto the estate's clock, and replays its healthy minutes for any length of time."""
import gzip, json, random, re
from datetime import datetime, timezone
from functools import cache
from itertools import accumulate
from pathlib import Path
import tsdb

SAMPLES = Path(__file__).resolve().parents[1]

seconds = lambda text: datetime.fromisoformat(text).timestamp()
iso = lambda at: datetime.fromtimestamp(at, timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")

END = int(seconds("2026-12-30T19:06:00Z"))  # The recording "rides" ends here, so it and its traces need no shift.
LOGS_START, METRICS_START, DAY_START = END - 50 * 60, END - 90 * 60, END - 25 * 3600
ISO_SECOND = re.compile(r"20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d")


def shift_text(text, by):
    return ISO_SECOND.sub(lambda match: shift_second(match[0], by), text) if by else text


@cache
def shift_second(text, by):
    return iso(seconds(text + "Z") + by)[:19]


def is_time(name, value):
    return 1.7e9 < value < 1.9e9 and "bytes" not in name


@cache
def draws(seed, count):
    dice = random.Random(seed)
    return [dice.random() for _ in range(count)]


class Healthy:
    """A few healthy scrapes of one series. A replay draws among them; with one seed, a histogram's parts stay consistent."""

    def __init__(self, name, values, interval):
        self.values, self.interval = values, interval
        self.rises = [after - before for before, after in zip(values, values[1:])]
        never_falls = all(rise >= 0 for rise in self.rises)
        always_rises = all(rise > 0 for rise in self.rises) and "bytes" not in name and not is_time(name, values[0])
        self.is_counter = always_rises or never_falls and any(self.rises) and name.endswith(("_total", "_count", "_sum", "_bucket"))
        self.is_constant = never_falls and not self.is_counter

    def replay(self, count, interval, seed, traffic=1):
        if self.is_constant:
            return [self.values[-1]] * count
        picks = [int(draw * len(self.rises)) for draw in draws(seed, count)]
        if self.is_counter:
            return list(accumulate(self.rises[i] * traffic * interval / self.interval for i in picks))
        return [self.values[i + 1] for i in picks]


class Recording:
    def __init__(self, name):
        self.name = name
        self.folder = SAMPLES / name
        self.incidents = json.loads((self.folder / "truth.json").read_text())["incidents"]
        self.shift = int(END - 60 - seconds(self.incidents[-1]["blind_cutoff"])) // 60 * 60
        first = self.incidents[0]
        start = int(seconds((first.get("baseline") or first["healthy_window"])["start"])) + self.shift
        self.healthy = (start + 20, start + 100)

    def cutoff(self, number):
        return seconds(self.incidents[number - 1]["blind_cutoff"]) + self.shift

    def alert(self, number):
        return json.loads(shift_text((self.folder / f"alert-{number}.json").read_text(), self.shift))

    def series(self, wanted=lambda labels: True):
        for labels, times, values in tsdb.read(self.folder / "tsdb.tar.gz", wanted):
            if is_time(labels["__name__"], values[0]):
                values = [value + self.shift if value > 0 else value for value in values]
            yield labels, [at + self.shift * 1000 for at in times], values

    def find_healthy(self, labels, times, values):
        kept = [(at, value) for at, value in zip(times, values) if self.healthy[0] <= at / 1000 < self.healthy[1] and value == value]
        if len(kept) > 3 and not labels["__name__"].startswith("ALERTS"):
            return Healthy(labels["__name__"], [value for _, value in kept], max(1, round((kept[-1][0] - kept[0][0]) / 1000 / (len(kept) - 1))))

    def healthy_series(self, wanted=lambda labels: True):
        return [(one[0], healthy) for one in self.series(wanted) if (healthy := self.find_healthy(*one))]

    def lengthened_series(self):
        """The recording with a healthy past, so that a neighbour does not seem to start during the target's incident."""
        for labels, times, values in self.series():
            healthy = self.find_healthy(labels, times, values)
            first = sum(at < self.healthy[1] * 1000 for at in times)
            times, values = times[first:], values[first:]
            if healthy and times:
                past_times = list(range(times[0], METRICS_START * 1000, -healthy.interval * 1000))[:0:-1]
                past = healthy.replay(len(past_times), healthy.interval, self.name)
                if healthy.is_counter:
                    reset = next((i for i in range(1, len(values)) if values[i] < values[i - 1]), len(values))
                    values[:reset] = [value + past[-1] - healthy.values[-1] if value == value else value for value in values[:reset]]
                times, values = past_times + times, past + values
            yield labels, times, values

    def lines(self):
        with gzip.open(self.folder / "logs.ndjson.gz", "rt") as file:
            for line in file:
                line = shift_text(line.strip(), self.shift)
                yield seconds(re.search(r'"@timestamp": ?"([^"]+)', line)[1]), line

    def healthy_lines(self, until, share, dice):
        """A share of the healthy lines, repeated from the start of the logs."""
        start, end = self.healthy
        kept = [line for at, line in self.lines() if start <= at < end and "involvedObject" not in line]
        for at in range(until - (end - start), LOGS_START, start - end):
            yield from (shift_text(line, at - start) for line in kept if dice.random() < share)
