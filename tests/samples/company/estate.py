#!/usr/bin/env python3
"""Surrounds a recording with a company's other telemetry. Writes OUT/tsdb and OUT/estate.json, and loads logs into the server at ES_URL."""
import sys; sys.dont_write_bytecode = True
import argparse, json, os, random, re, urllib.error, urllib.request
from itertools import chain, islice
from pathlib import Path
from company import Company
from recordings import END, LOGS_START, METRICS_START, Recording, iso, seconds
from tsdb import Block

LAYERS = ["bulk", "changes", "staging", "neighbours"]
NEIGHBOURS = ["parcels", "missed-completion"]  # Each has a Kafka cluster, and incidents in the last 20 minutes.
STAGING_TRAFFIC = 0.1
# With this further layer, the first incident of rides is caused by another team's deploy instead of this job.
SHARED_DATABASE, REPLACED_JOB = "shared-database", "payout"
CLIENT_METRIC = "mysql_info_schema_processlist_processes_by_host"
TOTAL_METRIC = "mysql_global_status_threads_connected"


def search(method, path, body=None):
    request = urllib.request.Request(os.environ["ES_URL"] + path, body and body.encode(), {"content-type": "application/json"}, method=method)
    return json.load(urllib.request.urlopen(request))


def load(name, lines):
    """Loads an index unless it is there. Its alias is added last, so that an interrupted load is repeated."""
    name = f"{os.environ.get('ESTATE_PREFIX', 'estate')}-{name}"
    try:
        search("GET", f"/_alias/{name}")
    except urllib.error.HTTPError:
        search("DELETE", f"/{name}-0?ignore_unavailable=true")
        search("PUT", f"/{name}-0", '{"settings": {"number_of_replicas": 0, "refresh_interval": -1}}')
        while batch := list(islice(lines, 4000)):
            if search("POST", f"/{name}-0/_bulk?filter_path=errors", "".join(f'{{"index":{{}}}}\n{line}\n' for line in batch))["errors"]:
                raise RuntimeError(f"{name} rejected documents")
        search("POST", f"/{name}-0/_refresh")
        search("PUT", f"/{name}-0/_alias/{name}")
    return name


def to_staging(text):
    """Keeps the names of services, in JSON. Staging has its own namespaces or `env`, and its own hosts and pods."""
    text = re.sub(r'("(?:pod_)?namespace(?:_name)?": ?"[^"]+)', r"\1-staging", text)
    text = re.sub(r'("env": ?")prod', r"\1staging", text)
    text = re.sub(r"-\w{3}(\w{7}-\w{5})\b", r"-stg\1", text).replace("10.42.", "10.43.")
    return re.sub(r'("instance": "|"host":\{"name":")(?=[a-z][a-z-]*-\d)', r"\1stg-", text)


def staging_deploys(target, dice):
    """A release candidate of one of the logged services goes to staging every 20 minutes."""
    names = sorted({found[1] for _, line in target.lines() if '"name":"deploy"' in line and (found := re.search(r'"message":"(?:Deployed )?([a-z-]+)', line))})
    for n, at in enumerate(range(LOGS_START + dice.randrange(1200), END, 1200) if names else []):
        yield json.dumps({"@timestamp": iso(at), "message": f"Deployed {dice.choice(names)} 9.{n}.0-rc1 (commit {dice.getrandbits(40):010x})",
                          "service": {"name": "deploy"}, "host": {"name": "stg-deploy-1"}, "fields": {"env": "staging"}})


def to_neighbour(text):
    """Keeps a neighbour's hosts apart from the target's."""
    return re.sub(r"\b(kafka-\d+|kafka-exporter(?=\.)|db-01)\b", r"other-\1", text)


def share_database(company, target, block):
    """Makes the target's database list and count the pods of the company's culprit. Its last release holds many more connections."""
    pods = [pod for pod in company.culprit.pods if pod.end > METRICS_START]
    count_connections = lambda pod: 12 if pod.start == company.culprit.deploys[-1] else 2
    labels, _, _ = next(target.series(lambda labels: labels["__name__"] == CLIENT_METRIC))
    for pod in pods:
        company.add(CLIENT_METRIC, {**labels, "client_host": pod.address}, count_connections(pod), max(pod.start, METRICS_START), pod.end)
    for labels, times, recorded in target.series(lambda labels: labels["__name__"] == TOTAL_METRIC):
        added = [sum(count_connections(pod) for pod in pods if pod.start <= at / 1000 < pod.end) for at in times]
        block.add(labels, block.store(times, [sum(pair) for pair in zip(recorded, added)]))


def build(out, recording, layers=LAYERS, seed=1, series=100_000, lines=100_000, scrape=15, deploy_minutes=10):
    """Without layers, the recording is alone."""
    target, block = Recording(recording), Block()
    is_shared = SHARED_DATABASE in layers
    is_kept = lambda text: not (is_shared and (REPLACED_JOB in text or TOTAL_METRIC in text))
    for labels, times, values in target.series(lambda labels: is_kept(str(labels))):
        if layers and labels["__name__"] == "up" and times[0] < target.healthy[0] * 1000 + 20_000:
            past = list(range(times[0], METRICS_START * 1000, -scrape * 1000))[:0:-1]  # Or the start of the recording would be a change.
            times, values = past + times, [1] * len(past) + values
        block.add(labels, block.store(times, values))
    logs = {recording + "-shared" * is_shared: (line for _, line in target.lines() if is_kept(line))}
    about = {"recording": recording, "layers": list(layers), "seed": seed}
    about["incidents"] = [{"blind_cutoff": iso(target.cutoff(number))[:19] + "Z", "webhook": target.alert(number)}
                          for number in range(1, len(target.incidents) + 1)]
    if "bulk" in layers:
        harmful_deploy = is_shared and int(seconds(target.incidents[0]["onset"])) + target.shift - 20
        company = Company(seed, series, scrape, deploy_minutes, "changes" in layers, harmful_deploy)
        company.write_metrics(block)
        key = f"{seed}-{series}-{deploy_minutes if company.is_busy else 'quiet'}"
        if is_shared:
            share_database(company, target, block)
            key += "-shared"
            about["culprit"] = {"namespace": company.culprit.team, "service": company.culprit.name}
        logs[f"chatter-{key}-{lines}"] = company.lines(lines)
        if company.is_busy:
            logs[f"events-{key}"] = company.event_lines()
        about |= {"services": [service.name for service in company.services], "pods": sum(service.replicas for service in company.services)}
    if "staging" in layers:
        for labels, healthy in target.healthy_series():
            times = range(METRICS_START * 1000, END * 1000, healthy.interval * 1000)
            if (staged := json.loads(to_staging(json.dumps(labels)))) != labels:
                block.add(staged, block.store(times, healthy.replay(len(times), healthy.interval, seed, STAGING_TRAFFIC)))
        dice = random.Random(seed)
        logs[f"staging-{recording}-{seed}"] = chain(map(to_staging, target.healthy_lines(END, STAGING_TRAFFIC, dice)), staging_deploys(target, dice))
    for neighbour in [Recording(name) for name in NEIGHBOURS if "neighbours" in layers and name != recording]:
        for labels, times, values in neighbour.lengthened_series():
            cluster = {"cluster": neighbour.name} if labels.get("job") == "kafka" else {}
            block.add({**cluster, **json.loads(to_neighbour(json.dumps(labels)))}, block.store(times, values))
        logs[f"neighbour-{neighbour.name}"] = neighbour_lines(neighbour)
    block.write(out / "tsdb")
    about["series"] = len(block.series)
    if "ES_URL" in os.environ:
        about["index"] = ",".join(load(name, some) for name, some in logs.items())
        about["lines"] = search("GET", f"/{about['index']}/_count")["count"]
    (out / "estate.json").write_text(json.dumps(about))
    return about


def neighbour_lines(neighbour):
    later = (line for at, line in neighbour.lines() if at >= neighbour.healthy[1])
    yield from map(to_neighbour, chain(neighbour.healthy_lines(neighbour.healthy[1], 1, random.Random(0)), later))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, argument_default=argparse.SUPPRESS)
    parser.add_argument("recording")
    parser.add_argument("out", type=Path)
    parser.add_argument("--layers", nargs="*", choices=[*LAYERS, SHARED_DATABASE])
    for option in ("--seed", "--series", "--lines", "--scrape", "--deploy-minutes"):
        parser.add_argument(option, type=int)
    made = build(**vars(parser.parse_args()))
    print(f"{made['series']} series, {len(made.get('services', []))} other services, {made.get('pods', 0)} pods, {made.get('lines', 0)} log lines")
