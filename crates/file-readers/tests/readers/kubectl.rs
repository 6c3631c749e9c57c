//! Pods and events. The samples in `kubectl` show the same three pods in each format.

use crate::{NOW, assert_warns, list_layouts, load_text, pick, read};
use evidence::logs::entries::Entry;
use file_readers::Options;
use file_readers::files::readers::list_entries;
use serde_json::json;

#[test]
fn a_description_gives_the_last_termination() {
    let text = load_text("inputs/describe-pod.txt");
    let unindented: String = text.lines().flat_map(|line| [line.trim(), "\n"]).collect();
    let excerpt = &text[text.find("    State:").expect("a state")..];
    for text in [&text, &unindented, excerpt] {
        assert_eq!(
            pick(&read(text)["pods"], "status restarts containers/0/last_termination"),
            json!([["CrashLoopBackOff", 7, {
                "reason": "OOMKilled",
                "exit_code": 137,
                "finished": { "at": "2026-04-08T09:12:44Z", "approximate": false }
            }]])
        );
    }
}

#[test]
fn a_shortened_description_adds_to_the_row_of_a_table() {
    let text = load_text("inputs/pods-then-describe.txt");
    let (table, description) = text.split_at(text.find("$ kubectl describe").expect("a prompt"));
    for text in [format!("{table}{description}"), format!("{description}{table}")] {
        assert_eq!(
            pick(&read(text)["pods"], "name namespace status restarts"),
            json!([["mailer-1", "post", "CrashLoopBackOff", 87], ["mailer-0", null, "Running", 0]])
        );
    }
}

#[test]
fn every_format_gives_the_same_pods() {
    for name in ["describe.txt", "get-pods.txt", "pods.json", "pods.yaml"] {
        let result = read(format!("$ kubectl\n{}", load_text(&format!("kubectl/{name}"))));
        assert_eq!(
            pick(&result["pods"], "name namespace node status restarts"),
            json!([
                ["booking-b", "ferry", "node-3", "CrashLoopBackOff", 8],
                ["booking-c", "ferry", "node-3", "Evicted", 0],
                ["booking-a", "ferry", "node-3", "Running", 0]
            ]),
            "{name}"
        );
        assert_eq!(result["input"]["lines_skipped"], 0, "{name}");
        let names_cause = result["summary"].to_string().contains("OOMKilled (exit code 137)");
        assert_eq!(names_cause, name != "get-pods.txt", "{}", result["summary"]);
    }
}

#[test]
fn every_format_gives_the_same_events() {
    for name in ["describe.txt", "events.txt", "events.yaml"] {
        let result = read(load_text(&format!("kubectl/{name}")));
        assert_eq!(
            pick(&result["events"], "warning reason message"),
            json!([
                [false, "Pulled", "Image is already on the node"],
                [true, "Unhealthy", "Readiness probe failed: status 503"],
                [true, "BackOff", "Back-off restarting failed container"]
            ]),
            "{name}"
        );
        assert_eq!(
            pick(&result["events"][2], "count last_seen/approximate"),
            json!([31, name != "events.yaml"])
        );
    }
}

#[test]
fn ages_are_counted_back_from_the_capture() {
    let text = load_text("inputs/events.txt");
    let (options, captured) =
        (Options { recorded_at: NOW, ..Options::default() }, NOW.plus_secs(-3_600));
    let entries = list_entries(None, text.as_bytes(), &options, captured).expect("events").entries;
    let ages = entries.iter().map(|it| (it.index, captured.secs() - it.at.secs()));
    assert_eq!(ages.collect::<Vec<_>>(), [(2, 840), (3, 372), (4, 40)]);
    assert!(entries.iter().all(|entry| entry.within_secs == Entry::APPROXIMATE));
    assert!(read(&text)["summary"].to_string().contains("3 events, 2 warnings."));
}

#[test]
fn rows_are_read_without_a_header_and_a_watch_keeps_the_last() {
    let rows = "web-0   1/1   Running     0   5d\nweb-0   0/1   OOMKilled   1 (2s ago)   5d\n";
    assert_eq!(
        pick(&read(rows)["pods"], "name status restarts"),
        json!([["web-0", "OOMKilled", 1]])
    );
    assert_eq!(
        read("NAME  READY  UP-TO-DATE  AVAILABLE  AGE\nweb  3/3  3  3  5d\n")["kind"],
        "text"
    );
}

#[test]
fn wide_events_keep_their_message() {
    let wide = "LAST SEEN   TYPE      REASON    OBJECT    SUBOBJECT              SOURCE       MESSAGE    FIRST SEEN   COUNT   NAME\n\
                40s         Warning   BackOff   pod/web   spec.containers{app}   kubelet, a   Back-off   12m          31      web.17\n";
    assert_eq!(
        pick(&read(wide)["events"], "object message count"),
        json!([["pod/web", "Back-off", 31]])
    );
}

#[test]
fn damaged_and_foreign_objects_are_reported() {
    let (json, yaml) = (load_text("kubectl/pods.json"), load_text("kubectl/pods.yaml"));
    assert_warns(&read(&json[..json.len() / 2]), "could not be read");
    assert_warns(&read(yaml.replacen("  kind: Pod", "  kind: [Pod", 1)), "The YAML is invalid");
    assert_warns(
        &read(format!("{yaml}---\napiVersion: v1\nkind: ConfigMap\n")),
        "Skipped 1 object",
    );
}

#[test]
fn a_missing_restart_count_is_unknown() {
    let text = load_text("inputs/pod-without-count.txt");
    let yaml = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: ferry-0\nstatus:\n  phase: Running\n";
    for text in list_layouts(&text).into_iter().chain([yaml.to_owned()]) {
        let result = read(&text);
        assert_eq!(pick(&result["pods"], "restarts ready"), json!([[null, null]]), "{text}");
        assert!(result["summary"].to_string().contains("an unknown number of restarts"), "{text}");
    }
    let two = read(format!("{text}{}", text.replace("ferry-0", "ferry-1")));
    let expected = "2 pods: 2 not running, 2 with an unknown restart count.";
    assert!(two["summary"].to_string().contains(expected), "{}", two["summary"]);
    let cut_off = read(format!("{text}    Restart Count:  4\n  proxy:\n    State:  Running\n"));
    assert!(
        cut_off["summary"].to_string().contains("at least 4 restarts"),
        "{}",
        cut_off["summary"]
    );
}

#[test]
fn an_excerpt_or_description_joins_the_row_of_its_pod() {
    let text = load_text("inputs/pod-excerpt.txt");
    let (table, excerpt) = text.split_once("\n\n").expect("two parts");
    let described = load_text("inputs/pod-without-count.txt")
        .replace("ferry-0", "ferry-6b8d5c7f9-m2x4q")
        .replace("Error\n      Exit Code:    2", "OOMKilled\n      Exit Code:    137");
    let others = [format!("{excerpt}{table}"), format!("{table}\n{described}"), described + table];
    for text in list_layouts(&text).into_iter().chain(others) {
        assert_eq!(
            read(&text)["summary"],
            "ferry-6b8d5c7f9-m2x4q (CrashLoopBackOff) has 6 restarts, and last terminated as \
             OOMKilled (exit code 137).",
            "{text}"
        );
    }
}

#[test]
fn among_several_pods_only_the_command_names_an_excerpt() {
    let text = load_text("inputs/pod-excerpt.txt");
    let add_pod =
        |command: &str| text.replace("\n\n", &format!("\nweb-0 0/1 Error 2 9m\n{command}\n"));
    let unnamed = read(add_pod(""));
    assert_eq!(pick(&unnamed["pods"], "containers"), json!([[[]], [[]]]));
    let summary = unnamed["summary"].as_str().unwrap();
    assert!(summary.starts_with("2 pods:") && summary.contains("unnamed excerpt"), "{summary}");

    let named = read(add_pod("$ kubectl describe pod -n harbour web-0 | grep -A2 'Last State'"));
    assert_eq!(
        pick(&named["pods"][1], "name containers/0/last_termination/reason"),
        json!(["web-0", "OOMKilled"])
    );
}

#[test]
fn filtered_descriptions_keep_their_pods_and_containers_apart() {
    let text = "Name:  web-0\n    Restart Count:  2\n    Restart Count:  1\nName:  web-1\n    Restart Count:  0\n";
    assert_eq!(pick(&read(text)["pods"], "name restarts"), json!([["web-0", 3], ["web-1", 0]]));
}

#[test]
fn a_running_pod_that_is_not_ready_is_reported_in_every_format() {
    for (name, ready, unready) in [
        ("get-pods.txt", "2/2", "1/2"),
        ("describe.txt", "Ready:          True", "Ready:          False"),
        ("pods.json", "\"ready\": true", "\"ready\": false"),
        ("pods.yaml", "ready: true", "ready: false"),
    ] {
        let text = load_text(&format!("kubectl/{name}"));
        let paths = "name ready ready_containers/ready ready_containers/total";
        assert_eq!(
            pick(&read(&text)["pods"][2], paths),
            json!(["booking-a", true, 2, 2]),
            "{name}"
        );
        let result = read(text.replacen(ready, unready, 1));
        assert_eq!(pick(&result["pods"][2], paths), json!(["booking-a", false, 1, 2]), "{name}");
        assert!(result["summary"].to_string().contains("2 not running, 1 not ready,"), "{name}");
    }
    assert_eq!(
        read("job-1 0/1 Completed 0 5m\nweb-0 0/1 Running 0 5m\nweb-1 1/2 Running 0 5m\n")["summary"],
        "3 pods: 0 not running, 2 not ready, 0 restarted. web-0 (Running, not ready) has 0 restarts."
    );
}

#[test]
fn a_readiness_gate_overrules_ready_containers() {
    let described = load_text("kubectl/describe.txt").replacen(
        "  Ready   False",
        "  Ready   False\n  ContainersReady   True",
        1,
    );
    let listed =
        load_text("kubectl/get-pods.txt").replacen("<none>           <none>", "<none>  0/1", 1);
    for text in [described, listed] {
        assert_eq!(
            pick(&read(&text)["pods"][2], "name ready"),
            json!(["booking-a", false]),
            "{text}"
        );
    }
}

#[test]
fn what_is_broken_now_comes_before_old_restarts() {
    let text = load_text("inputs/pods-healthy-named.txt");
    assert_eq!(
        read(&text)["summary"],
        "3 pods: 1 not running, 2 restarted. desk-0 (CrashLoopBackOff) has 6 restarts."
    );
    for (from, to) in [
        ("CrashLoopBackOff   6 (50s ago)", "ImagePullBackOff   0"),
        ("0/1     CrashLoopBackOff", "1/1     Running"),
        ("Running            41", "Terminating        41"),
    ] {
        assert_eq!(read(text.replace(from, to))["pods"][0]["name"], "desk-0", "{to}");
    }
}

#[test]
fn events_are_in_order_of_time() {
    let text = load_text("kubectl/events.txt").replace("14m", "10s");
    assert_eq!(
        pick(&read(text)["events"], "reason line"),
        json!([["Unhealthy", 3], ["BackOff", 4], ["Pulled", 2]])
    );
}

#[test]
fn a_deployment_gives_its_replicas_and_its_failed_rollout() {
    let described = list_layouts(&load_text("inputs/describe-deployment.txt"));
    for text in described.into_iter().chain([load_text("kubectl/deployment.yaml")]) {
        let summary = read(&text)["summary"].to_string();
        assert!(
            summary.contains("desk has 0 of 3 replicas available. Its rollout has failed"),
            "{text}"
        );
    }
}

#[test]
fn a_manifest_has_no_count_of_available_replicas() {
    let text = load_text("kubectl/deployment.yaml");
    let (manifest, _) = text.split_once("\nstatus:").expect("a status");
    let result = read(format!("{manifest}\n---\n{text}"));
    assert_eq!(pick(&result["resources"], "name"), json!([["desk"]]));
    assert_warns(&result, "Skipped 1 object");
}

#[test]
fn a_node_says_why_it_is_not_ready() {
    for name in ["describe-node.txt", "node.json"] {
        let result = read(load_text(&format!("kubectl/{name}")));
        let expected = "quay-b is not ready. Ready is Unknown (NodeStatusUnknown): Kubelet \
                        stopped posting node status.";
        assert!(result["summary"].as_str().unwrap().ends_with(expected), "{}", result["summary"]);
    }
}

#[test]
fn each_description_gives_its_replicas_or_a_warning() {
    let result = read(load_text("kubectl/describe-workloads.txt"));
    assert_eq!(
        pick(&result["resources"], "name replicas/count desired_replicas"),
        json!([["lanes", 0, 2], ["rs", 0, 2], ["agent", 0, 0]])
    );
    assert_warns(&result, "For 2 described objects, only events were read");
}
