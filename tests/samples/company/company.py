"""The other teams: healthy services on Kubernetes, with the deploys, jobs, scaling and alerts of an ordinary day.

Each pod exports a replay of a recorded pod's healthy scrapes, so its metrics have real names, labels and noise.
No service here calls the target, or has the name of one of its services.
"""
import json, random, zlib
from dataclasses import dataclass, field
from functools import cache
from itertools import count, product
from recordings import DAY_START, END, LOGS_START, METRICS_START, Healthy, Recording, iso
from tsdb import STALE

TEAMS = """adverts loyalty giftcards helpdesk onboarding payroll referrals surveys newsletter insurance lending rentals parking vouchers reviews
wishlist forecast geofence taxation invoicing hiring academy podcasts gallery forum coupons affiliates lockers charging leasing catering
recycling telematics kiosks signage translate moderation sitemaps consent benefits expenses tenders contracts donations auctions weather
transit scooters ferries hotels flights museums fitness grocery pharmacy florist laundry repairs tutoring gaming""".split()
# A team's workloads, each with the recording and the job that it replays.
ROLES = {"api": ("rides", "mobile-api"), "core": ("rides", "trips"), "engine": ("parcels", "rating-service"), "admin": ("clinic", "availability"),
         "store": ("rides", "trips"), "bff": ("rides", "mobile-api"), "rules": ("parcels", "rating-service"), "feed": ("clinic", "availability")}
STORES = {"cache": ("rides", "redis"), "pg": ("clinic", "postgres"), "sql": ("rides", "mariadb")}
TARGET_LABELS = {"job", "service", "container", "instance", "pod", "namespace", "env", "application"}
PRIVATE_LABELS = {"handler", "uri", "grpc_method", "db_name", "datname", "mysql_user", "client_host", "client_name", "server"}
PRIVATE_METRICS = ("kestrel_", "app_", "trips_", "calendar_", "process_start_time")
OWN_METRICS = ["items_processed_total", "cache_lookups_total", "retries_total", "batch_size", "sessions_active"]
CADVISOR = """cpu_usage_seconds_total cpu_cfs_periods_total memory_working_set_bytes memory_usage_bytes memory_rss memory_cache fs_reads_total
fs_writes_total fs_reads_bytes_total fs_writes_bytes_total network_receive_bytes_total network_transmit_bytes_total network_receive_packets_total
network_transmit_packets_total processes threads sockets""".split()
CADVISOR_ZEROS = "cpu_cfs_throttled_periods_total oom_events_total memory_failcnt network_receive_errors_total network_transmit_errors_total".split()
BUCKETS = "0.005 0.025 0.05 0.1 0.2 0.4 0.6 0.8 1 1.25 1.5 2 3 4 5 6 8 10 15 20 30 45 60 +Inf".split()
STANDING_ALERTS = ["CPUThrottlingHigh", "KubeHpaMaxedOut", "KubeQuotaAlmostFull", "CertificateExpiresSoon", "KubeJobFailed"]
PASSING_ALERTS = ["ErrorBudgetBurn", "SlowResponses", "KubePodNotReady", "QueueBacklog"]
NOUNS = "account profile document offer session invoice message report image rule schedule address".split()
MESSAGES = [(600, "info", "request completed"), (120, "info", "loaded {noun} {n} for {team}"), (100, "debug", "cache hit for {noun} {n}"),
            (80, "info", "{team} {noun} saved in {n} ms"), (60, "info", "published {noun} event {n}"), (20, "warn", "{noun} {n} not found in {team}"),
            (12, "warn", "slow {noun} lookup took {n} ms"), (6, "error", "could not validate {team} {noun} {n}"), (2, "error", "{noun} request aborted: context canceled")]
BUSY, RARE = Healthy("_total", [0, 28, 61, 90, 122], 15), Healthy("_total", [0] * 12 + [1], 15)
CORES, LEVEL = Healthy("_total", [0, 2.1, 4.0, 6.3, 8.3], 15), Healthy("", [20, 22, 19, 21, 18], 15)
BYTES = Healthy("bytes", [2.0e8, 2.1e8, 2.05e8, 1.95e8], 15)
VARIANTS = 4  # How many different replays of each recorded pod there are.
LONG_AGO = END - 4 * 86400


@cache
def template(recording, job):
    series = Recording(recording).healthy_series(lambda labels: labels.get("job") == job)
    return [({key: value for key, value in labels.items() if key not in TARGET_LABELS}, healthy) for labels, healthy in series
            if labels["instance"] == series[0][0]["instance"] and not labels["__name__"].startswith(PRIVATE_METRICS)]


@dataclass
class Pod:
    name: str
    address: str
    node: str
    version: str
    start: int
    end: int
    restarts: tuple = ()


@dataclass
class Service:
    team: str
    name: str
    template: list
    replicas: int
    deploys: list = field(default_factory=list)
    scaled: int = END  # When it got one more pod.
    pods: list = field(default_factory=list)


class Company:
    def __init__(self, seed, series, scrape, deploy_minutes, is_busy, harmful_deploy=None):
        """`harmful_deploy` is the time of one more deploy, whose service becomes `self.culprit`."""
        self.dice, self.scrape, self.is_busy, self.size = random.Random(seed), scrape, is_busy, series
        self.nodes = [f"pool-{n}" for n in range(max(3, series // 14_000))]
        self.addresses = (f"10.{60 + n // 62500}.{n // 250 % 250}.{n % 250 + 2}" for n in count())
        self.services, self.jobs, self.events = [], [], []
        teams, left = self.dice.sample(TEAMS, len(TEAMS)), series * 0.85  # The rest is the cluster's own.
        for n in count():
            team, store = teams[n % len(teams)] + str(n // len(teams) or ""), list(STORES)[n % 3]
            for role, recorded in [*ROLES.items(), (store, STORES[store])]:
                replicas = 1 if role in STORES else self.dice.choice([2, 2, 3, 3, 4, 6] + [12, 20] * (series > 300_000))
                self.services.append(Service(team, f"{team}-{role}", template(*recorded), replicas))
                left -= replicas * (len(template(*recorded)) + 50)
            if left <= 0:
                break
        self.apps = [service for service in self.services if service.replicas > 1]
        if is_busy:
            self.plan_day(deploy_minutes)
        if harmful_deploy:
            self.culprit = self.dice.choice(self.apps)
            self.culprit.deploys = [at for at in self.culprit.deploys if at < harmful_deploy - 3600] + [harmful_deploy]
            self.culprit.scaled = END
        for service in self.services:
            self.place_pods(service)
        for service in self.dice.sample(self.apps, len(self.apps) // 150 + 1) * is_busy:  # A pod in a crash loop.
            service.pods[-1].restarts = tuple(range(max(service.pods[-1].start, END - 3 * 3600) + self.dice.randrange(320), END, 320))

    def plan_day(self, deploy_minutes):
        at = END - 8 * 3600
        while (at := at + 1 + int(self.dice.expovariate(1 / 60 / deploy_minutes))) < END:
            self.dice.choice(self.apps).deploys.append(at)
        for service in self.dice.sample(self.apps, len(self.apps) // 10):
            service.scaled = self.dice.randrange(max([METRICS_START, *service.deploys]), END)
        for team in sorted({service.team for service in self.apps}):
            period = self.dice.choice([15, 60, 60, 1440]) * 60
            for at in range(END - 3 * 3600 + self.dice.randrange(0, period, 60), END, period):
                name, end = f"{team}-cleanup-{at // 60}", at + self.dice.randrange(10, 50)
                self.jobs.append((team, name, at, end, at + 3 * period))
                self.events += [(at, "SuccessfulCreate", f"Created job {name}", "CronJob", team, f"{team}-cleanup"), (end, "Completed", "Job completed", "Job", team, name)]

    def place_pods(self, service):
        suffix = lambda length: "".join(self.dice.choices("bcdfghjklmnpqrstvwxz2456789", k=length))
        major, size, team = self.dice.randrange(1, 9), service.replicas, service.team
        scale = lambda at, text: self.events.append((at, "ScalingReplicaSet", text, "Deployment", team, service.name))
        for minor, (start, end) in enumerate(zip([LONG_AGO, *service.deploys], [*service.deploys, END]), 20):
            group, version, starts = f"{service.name}-{suffix(10)}", f"{major}.{minor}.0", [start] * size
            scale(start, f"Scaled up replica set {group} from 0 to {size}")
            scale(end + 20, f"Scaled down replica set {group} from {size} to 0")
            if end == END and service.scaled < END:
                starts.append(service.scaled)
                scale(service.scaled, f"Scaled up replica set {group} from {size} to {size + 1}")
            for at in starts:
                pod = Pod(f"{group}-{suffix(5)}", next(self.addresses), self.dice.choice(self.nodes), version, at, min(END, end + 20))
                service.pods.append(pod)
                self.events += [(when, reason, text, "Pod", team, pod.name) for when, reason, text in [
                    (at, "Scheduled", f"Successfully assigned {team}/{pod.name} to {pod.node}"),
                    (at + 1, "Pulled", f'Container image "{image(service, pod)}" already present on machine'),
                    (at + 1, "Started", f"Started container {service.name}"), (pod.end, "Killing", f"Stopping container {service.name}")]]

    # Metrics

    def write_metrics(self, block):
        self.block = block
        for service in self.services:
            self.write_deployment(service)
            for pod in service.pods:
                self.write_pod(service, pod)
        for team, name, start, end, deleted in self.jobs:
            labels = {"job": "kube-state-metrics", "instance": "10.59.0.9:8080", "namespace": team, "job_name": name}
            self.add("kube_job_status_start_time", labels, start, start, deleted)
            self.add("kube_job_status_active", labels, ((start, 1), (end, 0)), start, deleted)
        self.write_cluster()
        if self.is_busy:
            self.write_alerts()

    def add(self, name, labels, shape, start=METRICS_START, end=END, variant=0):
        """The shape is a number, a Healthy series, or steps as (time, value) pairs."""
        if isinstance(shape, Healthy) and shape.is_constant:
            shape = shape.values[-1]
        interval = 60 if name == "ALERTS" else self.scrape
        self.block.add({**labels, "__name__": name}, self.store(shape, start, min(end, END), interval, variant * isinstance(shape, Healthy)))

    @cache
    def store(self, shape, start, end, interval, variant):
        times = range((start + -start % interval) * 1000, end * 1000, interval * 1000)
        if isinstance(shape, Healthy):
            values = shape.replay(len(times), interval, variant)
        else:
            values = [0] * len(times)
            for at, value in shape if isinstance(shape, tuple) else [(0, shape)]:
                first = len(range(times.start, at * 1000, times.step))
                values[first:] = [value] * (len(times) - first)
        if values and end < END:
            return self.block.store([*times, times[-1] + times.step], values + [STALE])
        return self.block.store(times, values)

    def write_deployment(self, service):
        labels = {"job": "kube-state-metrics", "instance": "10.59.0.9:8080", "namespace": service.team, "deployment": service.name}
        for name in ("metadata_generation", "status_observed_generation"):
            self.add("kube_deployment_" + name, labels, tuple(zip([0, *service.deploys, service.scaled], count(7))), DAY_START)
        for name in ("spec_replicas", "status_replicas", "status_replicas_available"):
            self.add("kube_deployment_" + name, labels, ((0, service.replicas), (service.scaled, service.replicas + 1)), DAY_START)

    def write_pod(self, service, pod):
        own = {"namespace": service.team, "pod": pod.name, "container": service.name}
        app = {**own, "job": service.name, "service": service.name, "instance": pod.address + ":9464"}
        state = {**own, "job": "kube-state-metrics", "instance": "10.59.0.9:8080"}
        kubelet = {**own, "job": "kubelet", "instance": pod.node + ":10250", "node": pod.node, "metrics_path": "/metrics/cadvisor", "image": image(service, pod)}
        # Only the series that show deploys and restarts reach back a day.
        day, recent = (max(pod.start, DAY_START), pod.end), (max(pod.start, METRICS_START), pod.end, self.dice.randrange(VARIANTS))
        if pod.end > METRICS_START:
            for labels, healthy in service.template:
                if labels["__name__"] != "up":
                    self.add(labels["__name__"], {**rename(labels, service), **app}, healthy, *recent)
            for name, shape in zip(OWN_METRICS * (service.replicas > 1), (BUSY, BUSY, RARE, LEVEL, LEVEL)):
                self.add(f"{service.name}_{name}".replace("-", "_"), app, shape, *recent)
            for name in CADVISOR:
                shape = CORES if "seconds" in name else BUSY if "total" in name else BYTES if "memory" in name else LEVEL
                self.add("container_" + name, kubelet, shape, *recent)
            for name in CADVISOR_ZEROS:
                self.add("container_" + name, kubelet, 0, *recent)
            for phase in ("Pending", "Running", "Succeeded", "Failed", "Unknown"):
                self.add("kube_pod_status_phase", {**state, "phase": phase}, int(phase == "Running"), *recent)
            for kind, (resource, unit, value) in product(("limits", "requests"), [("cpu", "core", 1), ("memory", "byte", 2 ** 30)]):
                self.add("kube_pod_container_resource_" + kind, {**state, "resource": resource, "unit": unit}, value, *recent)
            for name, value in dict(ready=1, running=1, waiting=0, terminated=0).items():
                self.add("kube_pod_container_status_" + name, state, value, *recent)
        self.add("up", app, 1, *day)
        self.add("app_build_info", {**app, "version": pod.version}, 1, *day)
        self.add("process_start_time_seconds", app, tuple((at, at) for at in (pod.start, *pod.restarts)), *day)
        self.add("kube_pod_info", {**state, "node": pod.node, "pod_ip": pod.address}, 1, *day)
        self.add("kube_pod_container_info", {**state, "image": image(service, pod)}, 1, *day)
        self.add("kube_pod_container_status_restarts_total", state, tuple(zip(pod.restarts, count(1))), *day)

    def write_cluster(self):
        def histogram(name, labels):
            shape, variant = self.dice.choice([BUSY, RARE, 5, 5]), self.dice.randrange(VARIANTS)
            for edge in BUCKETS:
                self.add(name + "_bucket", {**labels, "le": edge}, shape, variant=variant)
            for part in ("_sum", "_count"):
                self.add(name + part, labels, shape, variant=variant)

        for n, node in enumerate(self.nodes):
            for labels, healthy in template("rides", "node-exporter"):
                self.add(labels["__name__"], {**labels, "job": "node-exporter", "namespace": "monitoring", "instance": node + ":9100"}, healthy, variant=n % VARIANTS)
            for operation in range(20):
                histogram("kubelet_runtime_operations_duration_seconds", {"job": "kubelet", "namespace": "kube-system", "instance": node + ":10250", "operation_type": f"operation_{operation}"})
        for server, resource, verb in product(range(3), range(min(100, self.size // 9000)), ("GET", "LIST", "PUT", "POST")):
            for name in ("apiserver_request_duration_seconds", "apiserver_request_sli_duration_seconds", "etcd_request_duration_seconds"):
                histogram(name, {"job": "apiserver", "namespace": "default", "instance": f"10.59.1.{server + 2}:6443", "resource": f"kind{resource}", "verb": verb})

    def write_alerts(self):
        """Every second service has a warning that always fires, and each has one short alert in five days."""
        start = END - 14 * 86400
        for service in self.apps:
            labels = {"alertstate": "firing", "namespace": service.team, "service": service.name, "severity": "warning"}
            if self.dice.random() < 0.5:
                self.add("ALERTS", {**labels, "alertname": self.dice.choice(STANDING_ALERTS)}, 1, start)
            for name in self.dice.sample(PASSING_ALERTS, 3):
                at = self.dice.randrange(start, END)
                self.add("ALERTS", {**labels, "alertname": name}, 1, at, at + self.dice.randrange(180, 2400))

    # Logs

    def lines(self, total):
        """Steady chatter, in which the nth service logs 1/n as much as the first. 3.2% are warnings and 0.8% errors."""
        dice = random.Random(total)
        services = dice.choices(self.apps, [1 / n for n in range(1, len(self.apps) + 1)], k=total)
        for n, (service, (_, level, text)) in enumerate(zip(services, dice.choices(MESSAGES, [message[0] for message in MESSAGES], k=total))):
            at = LOGS_START + (END - LOGS_START) * n / total
            pod = dice.choice([pod for pod in service.pods if pod.start <= at < pod.end])
            text = text.format(noun=NOUNS[zlib.crc32((service.name + text).encode()) % len(NOUNS)], team=service.team, n=dice.randrange(2, 900))
            yield document(at, service.team, service.name, pod.name, level=level, msg=text)

    def event_lines(self):
        for at, reason, text, kind, team, name in self.events:
            if LOGS_START - 3600 <= at < END:
                yield event(at, reason, text, kind, team, name)


def image(service, pod):
    return f"registry.example.com/{service.team}/{service.name}:{pod.version}"


def rename(labels, service):
    """Gives a recorded pod's routes, databases and callees names of the service's own team."""
    own = {key: f"{'/' * labels[key].startswith('/')}{service.team}-{zlib.crc32(labels[key].encode()) % 997}" for key in PRIVATE_LABELS & labels.keys()}
    if "grpc_service" in labels:
        callee = service.name if "server" in labels["__name__"] else service.team + ("-store" if service.name.endswith("core") else "-core")
        own["grpc_service"] = f"{service.team}.v1.{callee.title().replace('-', '')}"
    return {**labels, **own}


def document(at, namespace, app, pod, **fields):
    return json.dumps({"@timestamp": iso(at), **fields, "kubernetes": {"pod_namespace": namespace, "container_name": app, "pod_name": pod, "pod_labels": {"app.kubernetes.io/name": app}}})


def event(at, reason, text, kind, namespace, name):
    return document(at, "monitoring", "event-exporter", "event-exporter-gw8n5cqvk5-xntgh", reason=reason, message=text, type="Normal", count=1,
                    firstTimestamp=iso(at), lastTimestamp=iso(at), involvedObject={"kind": kind, "namespace": namespace, "name": name})
