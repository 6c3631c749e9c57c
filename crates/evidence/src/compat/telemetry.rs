//! The word lists by which 0.3.0 guessed what a metric measures. The catalog of instrumentation in
//! the `analysis` crate has replaced them.

/// Labels that name the service at the other end of a call, in order of preference.
pub const CALLEE_LABELS: &[&str] = &[
    "peer_service",
    "server_address",
    "net_peer_name",
    "destination_workload",
    "target",
    "upstream",
    "backend",
    "peer",
    "dependency",
    "proxy",
];
/// Labels by which a database or a proxy names its client.
pub const CALLER_LABELS: &[&str] =
    &["usename", "user", "application_name", "client_id", "consumergroup", "source_workload"];
/// Labels that say how a request ended.
pub const STATUS_LABELS: &[&str] = &[
    "status",
    "code",
    "status_code",
    "http_status_code",
    "http_response_status_code",
    "response_code",
    "grpc_code",
    "error_type",
    "outcome",
    "result",
];
/// Labels by which an exporter of Kubernetes names a workload, in order of preference.
pub const OWNER_LABELS: &[&str] =
    &["deployment", "statefulset", "daemonset", "cronjob", "job_name"];

const REQUEST_WORDS: &[&str] = &["request", "respons", "rpc", "call", "operation", "query"];
const FAILURE_WORDS: &[&str] = &[
    "error",
    "fail",
    "timeout",
    "timedout",
    "timed_out",
    "unavailable",
    "internal",
    "deadline",
    "refused",
    "reset",
    "abort",
];
/// The metrics of a node that show saturation.
const NODE_WORDS: &[&str] = &[
    "_cpu_seconds",
    "_pressure_",
    "_disk_io_time_seconds",
    "_oom_kill",
    "_pgmajfault",
    "_errs_",
    "_drop_",
    "_retranssegs",
    "_memavailable",
    "_filesystem_avail",
];

/// What a metric measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Quantity {
    /// Metadata, a time, a setting, or what another metric repeats.
    Description,
    /// The workings of a runtime or an exporter, which move often and explain little.
    Incidental,
    Restarts,
    /// 1 while an instance works.
    Readiness,
    Cpu,
    Memory,
    /// The duration of requests.
    Latency,
    /// The share of requests that succeed.
    Success,
    Errors,
    Requests,
    Other,
}

impl Quantity {
    pub fn of(name: &str) -> Self {
        let name = name.to_ascii_lowercase().replace('.', "_");
        let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
        let starts = |words: &[&str]| words.iter().any(|word| name.starts_with(word));
        let ends = |words: &[&str]| words.iter().any(|word| name.ends_with(word));
        if has(&["restarts_total", "oom_kill", "oom_events"]) {
            Self::Restarts
        } else if name == "up" || ends(&["_up", "pod_status_ready", "container_status_ready"]) {
            Self::Readiness
        } else if ends(&["_bucket", "_created", "_info"])
            || starts(&["alerts", "scrape_", "container_spec_", "container_last_seen"])
            || has(&["start_time", "_timestamp", "virtual_memory"])
            || starts(&["kube_"])
                && !has(&["_unavailable", "_waiting_reason", "_job_status_failed"])
            || starts(&["node_"]) && !has(NODE_WORDS)
        {
            Self::Description
        } else if starts(&["go_", "python_gc_", "promhttp_", "prometheus_", "jmx_"])
            || has(&["_exporter_", "_scrape", "_limit", "_last_"])
        {
            Self::Incidental
        } else if has(&[
            "process_cpu_seconds",
            "cpu_usage",
            "cpu_utilization",
            "cfs_throttled_seconds",
        ]) {
            Self::Cpu
        } else if has(&["working_set", "resident_memory", "memory_utilization"]) {
            Self::Memory
        } else if has(&["availability", "success_rate", "success_ratio"]) {
            Self::Success
        } else if has(&["latency"]) || has(REQUEST_WORDS) && has(&["seconds", "duration"]) {
            Self::Latency
        } else if has(&["error", "fail", "timeout"]) {
            Self::Errors
        } else if has(REQUEST_WORDS) && !has(&["bytes", "size", "time", "idle", "percent"]) {
            Self::Requests
        } else {
            Self::Other
        }
    }
}

/// Whether the name is that of a high percentile, which jumps with one slow request.
pub fn is_tail_metric(name: &str) -> bool {
    name.split(['_', '.', ':']).any(|word| matches!(word, "p90" | "p95" | "p99" | "p999" | "max"))
}

/// Whether the value of one of the [`STATUS_LABELS`] says that the server failed.
pub fn is_failure_status(value: &str) -> bool {
    let value = value.to_ascii_lowercase();
    value.len() == 3 && value.starts_with('5')
        || !value.starts_with("no") && FAILURE_WORDS.iter().any(|word| value.contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_of_common_exporters_are_understood() {
        for (name, quantity) in [
            ("http.server.request.duration_sum", Quantity::Latency),
            ("grpc_server_handled_requests_total", Quantity::Requests),
            ("kube_pod_container_status_restarts_total", Quantity::Restarts),
            ("container_cpu_usage_seconds_total", Quantity::Cpu),
            ("container_spec_memory_limit_bytes", Quantity::Description),
            ("node_disk_io_time_seconds_total", Quantity::Other),
            ("go_gc_duration_seconds", Quantity::Incidental),
        ] {
            assert_eq!(Quantity::of(name), quantity, "{name}");
        }
        let statuses = ["503", "5xx", "DeadlineExceeded", "404", "NoError", "5"];
        assert_eq!(statuses.map(is_failure_status), [true, true, true, false, false, false]);
    }
}
