//! Joins what the tables, descriptions and excerpts of a file say about the same pod.

use super::Pod;
use std::collections::HashMap;
use std::mem::take;

/// Returns each pod once, and the excerpts that could belong to any of them.
pub(super) fn merge_pods(mut listed: Vec<Pod>) -> (Vec<Pod>, Vec<Pod>) {
    listed.sort_by_key(|pod| pod.line);
    let (mut excerpts, named): (Vec<_>, Vec<_>) =
        listed.into_iter().partition(|pod| pod.name.is_empty());
    let mut pods = merge_named(named);
    match (pods.as_mut_slice(), excerpts.as_slice()) {
        ([], _) => return (excerpts, Vec::new()),
        ([pod], [excerpt]) if pod.containers.is_empty() && !contradicts(pod, excerpt) => {
            if let Some(excerpt) = excerpts.pop() {
                *pod = combine(excerpt, take(pod));
            }
        }
        _ => {}
    }
    (pods, excerpts)
}

fn contradicts(row: &Pod, excerpt: &Pod) -> bool {
    row.is_healthy() && row.restarts == Some(0) && excerpt.find_last_failure().is_some()
}

/// A table without a namespace column names the same pod as a description with one.
fn merge_named(listed: Vec<Pod>) -> Vec<Pod> {
    let mut pods: Vec<Pod> = Vec::new();
    let (mut by_path, mut by_name) = (HashMap::new(), HashMap::new());
    for pod in listed {
        let path = (pod.namespace.clone(), pod.name.clone());
        let is_same = |index: &usize| {
            pod.namespace.is_none() || pods.get(*index).is_some_and(|it| it.namespace.is_none())
        };
        let namesake = by_name.get(&pod.name).copied().filter(is_same);
        let index = by_path.get(&path).copied().or(namesake).unwrap_or(pods.len());
        by_name.insert(pod.name.clone(), index);
        by_path.insert(path, index);
        match pods.get_mut(index) {
            // With `--watch`, a pod has several rows, and the last is current.
            Some(known) if is_row(known) && is_row(&pod) => *known = pod,
            Some(known) => *known = combine(take(known), pod),
            None => pods.push(pod),
        }
    }
    pods
}

/// A description that ends above its containers has no count of the ready ones.
fn is_row(pod: &Pod) -> bool {
    pod.containers.is_empty() && pod.ready_containers.is_some()
}

/// Whether the status is only a description's phase, which stays `Running` during a crash loop.
fn has_only_phase(pod: &Pod) -> bool {
    matches!(pod.status.as_deref(), Some("Running" | "Pending"))
}

/// `other` fills the gaps of `current`. Either may omit containers, so the higher counts hold.
fn combine(other: Pod, current: Pod) -> Pod {
    let count_containers = |pod: &Pod| pod.ready_containers.map(|it| it.total);
    let fuller =
        if count_containers(&other) > count_containers(&current) { &other } else { &current };
    // The containers that a description omits may be the ones that fail.
    let is_cut_off = !is_row(&current) && count_containers(&other) > count_containers(&current);
    let keeps_status = is_cut_off && has_only_phase(&current) && other.status.is_some();
    Pod {
        ready: fuller.ready.or(other.ready),
        ready_containers: fuller.ready_containers,
        restarts: current.restarts.max(other.restarts),
        restarts_partial: current.restarts_partial && other.restarts_partial,
        name: current.name,
        namespace: current.namespace.or(other.namespace),
        node: current.node.or(other.node),
        status: if keeps_status { other.status } else { current.status.or(other.status) },
        last_restart: current.last_restart.or(other.last_restart),
        containers: if current.containers.is_empty() {
            other.containers
        } else {
            current.containers
        },
        line: current.line,
        conditions: current.conditions,
    }
}
