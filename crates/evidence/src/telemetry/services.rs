//! The service behind the name of a pod, a host or an exporter.

/// The gauges by which mysqld_exporter and postgres_exporter count the connections of each client.
pub const CLIENT_CONNECTION_METRICS: &[&str] = &[
    "mysql_info_schema_processlist_processes_by_host",
    "mysql_info_schema_processlist_processes_by_user",
    "pg_stat_activity_count",
];
/// Kubernetes generates suffixes without vowels, so that they never spell a word.
const GENERATED: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
/// "Gateway" is missing because many ordinary services have it, as `payment-gateway` does.
const PROXY_WORDS: [&str; 9] = [
    "ingress",
    "ingressgateway",
    "edge",
    "haproxy",
    "nginx",
    "traefik",
    "envoy",
    "kong",
    "contour",
];

/// The name of a pod without the suffixes that its Deployment, DaemonSet, StatefulSet, Job or
/// CronJob added.
pub fn workload_of_pod(pod: &str) -> &str {
    let is_generated = |part: &str| part.bytes().all(|byte| GENERATED.contains(&byte));
    match strip_last(pod, |part| part.len() == 5 && is_generated(part)) {
        Some(owner) => {
            strip_last(owner, |part| (6..=10).contains(&part.len()) && is_generated(part))
                .unwrap_or_else(|| workload_of_job(owner))
        }
        None => strip_last(pod, is_number).unwrap_or(pod),
    }
}

/// Whether the pod is numbered as those of a StatefulSet are, whose successors have the same name.
pub fn is_stateful_pod(pod: &str) -> bool {
    // A generated suffix has five characters, which can all be digits.
    strip_last(pod, |part| part.len() < 5 && is_number(part)).is_some()
}

/// The name of a Job without the scheduled time that its CronJob added.
pub fn workload_of_job(job: &str) -> &str {
    strip_last(job, |part| part.len() >= 8 && is_number(part)).unwrap_or(job)
}

/// The form in which names of one service are equal: in lowercase, and without a namespace, port,
/// cluster domain or `-exporter`.
pub fn normalize_service(name: &str) -> String {
    let name = name.rsplit('/').next().unwrap_or(name).to_lowercase();
    let host = name.rsplit_once(':').filter(|(_, port)| is_number(port)).map_or(&*name, |it| it.0);
    let is_in_cluster = host.split('.').skip(1).any(|part| part == "svc");
    let host = host.split_once('.').filter(|_| is_in_cluster).map_or(host, |it| it.0);
    host.strip_suffix("-exporter").or(host.strip_suffix("_exporter")).unwrap_or(host).to_owned()
}

/// Whether a service or a namespace is named like a proxy that stands in front of others.
pub fn is_proxy_name(name: &str) -> bool {
    name.split(['-', '_', '/']).any(|word| PROXY_WORDS.contains(&word))
}

fn strip_last(name: &str, is_suffix: impl Fn(&str) -> bool) -> Option<&str> {
    let (rest, last) = name.rsplit_once('-')?;
    (!rest.is_empty() && is_suffix(last)).then_some(rest)
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_workload_keeps_its_own_words_and_numbers() {
        for (pod, workload) in [
            ("order-api-7d9c6b5f4d-x2x9q", "order-api"),
            ("fluent-bit-k8wzp", "fluent-bit"),
            ("kafka-broker-12", "kafka-broker"),
            ("backup-29012340-5bq7n", "backup"),
            ("shard-2-6f7b9c8d4-tnwlm", "shard-2"),
            ("redis-cache", "redis-cache"),
            ("-1", "-1"),
        ] {
            assert_eq!(workload_of_pod(pod), workload);
        }
    }

    #[test]
    fn names_of_one_service_become_equal() {
        for name in ["Redis", "shop/redis-exporter", "redis.shop.svc.cluster.local:6379"] {
            assert_eq!(normalize_service(name), "redis");
        }
        assert_eq!(normalize_service("api.example.com:443"), "api.example.com");
    }
}
