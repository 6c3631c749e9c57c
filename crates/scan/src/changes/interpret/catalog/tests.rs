use super::*;
use crate::changes::fetch::labels::parse_labels;
use crate::changes::fetch::samples::Raw;
use regex::Regex;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

fn find(name: &str, declared: Option<MetricType>, labels: &str) -> Arc<Entry> {
    let metric =
        Catalog::built_in().unwrap().describe(name, guess::guess_type(name, declared, false));
    Arc::clone(metric.find_entry(&parse_labels(labels)))
}

#[test]
fn every_file_is_embedded() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("catalog");
    let files = std::fs::read_dir(folder).unwrap();
    let files: BTreeSet<String> =
        files.map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
    assert_eq!(files, FAMILIES.iter().map(|family| family.name.to_owned()).collect());
}

#[test]
fn the_example_in_the_manual_is_valid() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference/playbooks.md");
    let manual = std::fs::read_to_string(path).unwrap();
    let (example, _) = manual.split_once("```toml").unwrap().1.split_once("```").unwrap();
    assert!(!file::parse("manual", example).unwrap().entries.is_empty());
}

#[test]
fn an_error_names_the_file_and_the_entry() {
    for (keys, cause) in [
        ("meaning = 'work'\nsize = 'b'", "unknown field `size`"),
        ("meaning = 'saturation'\nlimit = ['b{c']", "not the name of a metric"),
        ("meaning = 'work'\nis_guess = true", "unknown field `is_guess`"),
        ("meaning = 'load'", "unknown variant `load`"),
        ("unit = 'bytes'", "`meaning` is missing"),
        ("meaning = 'ready'\ntype = 'counter'", "cannot have this `type`"),
        ("meaning = 'work'\nwhen = 'a=b'", "not a list of label matchers"),
        ("meaning = 'work'\nwhen = 'a=\"b\"} or up{'", "not a list of label matchers"),
        ("meaning = 'remaining'", "needs a `limit`"),
        ("meaning = 'saturation'\nshare_of_time = true", "needs a counter"),
        ("meaning = 'saturation'\nlimit = ['b']\nadd_up = ['c']", "with `limit_on`"),
        ("meaning = 'calls'\nfailure = ['']", "every request"),
        ("meaning = 'calls'\nname_patterns = ['a.*']", "no group"),
    ] {
        let text = format!("[[metric]]\nnames = ['a_total']\n{keys}");
        let error = file::parse("own.toml", &text).unwrap_err().to_string();
        assert!(error.starts_with("own.toml, entry 1 (a_total): "), "{error}");
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn a_series_takes_the_most_specific_entry_that_covers_it() {
    let text = r#"
        defaults = { unit = "bytes" }
        metric = [
            { names = ["a_*"], meaning = "detail" },
            { names = ["a_*_wait*"], meaning = "saturation", unit = "" },
            { names = ["a.b", "c"], when = 'side="in"', meaning = "requests", type = "histogram" },
        ]"#;
    let catalog = Catalog::parse(&[Family { name: "own.toml", text }]).unwrap();
    for (name, labels, meaning, unit) in [
        ("a_b_sum", "side=in", Meaning::Requests, Some(Unit::Bytes)),
        ("a_b_sum", "side=out", Meaning::Detail, Some(Unit::Bytes)),
        ("a_b_waits", "", Meaning::Saturation, None),
        ("a_b_info", "", Meaning::Ignore, Some(Unit::Bytes)),
        ("c", "", Meaning::Other, None),
    ] {
        let metric = catalog.describe(name, None);
        let entry = metric.find_entry(&parse_labels(labels));
        assert_eq!((entry.meaning, entry.unit), (meaning, unit), "{name}");
        assert_eq!(entry.is_guess, name == "c", "{name}");
    }
}

#[test]
fn an_unknown_metric_is_guessed_from_its_type_and_name() {
    for (name, declared, meaning) in [
        ("mail.request.duration_sum", Some(MetricType::Histogram), Meaning::Requests),
        ("mail_client_requests_total", None, Meaning::Calls),
        ("jdbc_query_seconds_count", Some(MetricType::Histogram), Meaning::Calls),
        ("mail_latency_seconds", None, Meaning::Latency),
        ("mail_latency_p99", None, Meaning::Percentile),
        ("mail_p95latency", None, Meaning::Percentile),
        ("mail_panics_total", None, Meaning::Errors),
        ("mail_spool_free_bytes", None, Meaning::Remaining),
        ("job:mail_request_seconds_count:rate5m", None, Meaning::Ignore),
        ("mail:waiting", Some(MetricType::Gauge), Meaning::Other),
        ("mail_max_connections", None, Meaning::Other),
        ("mail_rate_limit_hits_total", None, Meaning::Work),
        ("mail_queue_limit", None, Meaning::Detail),
        ("alerts_sent_total", None, Meaning::Work),
    ] {
        let entry = find(name, declared, "");
        assert_eq!((entry.meaning, entry.is_guess), (meaning, true), "{name}");
    }
}

#[test]
fn a_guess_counts_the_failures_of_the_server_only() {
    let entry = find("mail_requests_total", None, "");
    let has_failed = |labels: &str| entry.find_failure(&parse_labels(labels)).is_some();
    for labels in [
        "status=503",
        "code=5xx",
        "grpc_code=Unknown",
        "grpc_code=ResourceExhausted",
        "error.type=java.lang.NullPointerException",
        "result=timeout",
        "result=node_unavailable",
        "result=notify_failed",
    ] {
        assert!(has_failed(labels), "{labels}");
    }
    for labels in [
        "status=404 outcome=ERROR",
        "outcome=CLIENT_ERROR",
        "status=400 error_type=BadInput",
        "grpc_code=NotFound",
        "code=5",
        "result=NoError",
        "result=not_failed",
        "exception=None",
    ] {
        assert!(!has_failed(labels), "{labels}");
    }
}

#[test]
fn a_known_name_may_have_common_labels_instead_of_its_own() {
    let labels = "target=bank code=503";
    let entry = find("rpc_client_duration_milliseconds_count", None, labels);
    let labels = parse_labels(labels);
    assert!(!entry.is_guess && entry.find_failure(&labels).is_some());
    assert_eq!(entry.list_peers(&entry.callee, &labels)[0].service, "bank");
}

#[test]
fn a_declared_gauge_that_rises_and_stays_is_no_counter() {
    let raw = Raw {
        baseline: vec![(0, 0.0), (1, 0.0)],
        recent: (2..).zip([0.0, 20.0, 50.0, 50.0, 50.0]).collect(),
        ..Raw::default()
    };
    assert!(!guess::behaves_as_counter("mail_workers", Some(MetricType::Gauge), &[&raw]));
    assert!(!guess::behaves_as_counter("mail_pending", None, &[&raw]));
    assert!(guess::behaves_as_counter("mail_bounces", None, &[&raw]));
}

/// A series in the text format that exporters serve.
struct Sample {
    name: String,
    labels: Labels,
    declared: Option<MetricType>,
}

fn parse_samples(text: &str) -> Vec<Sample> {
    let pair = Regex::new(r#"([\w.]+)="((?:[^"\\]|\\.)*)""#).unwrap();
    let mut types = BTreeMap::new();
    let mut samples = Vec::new();
    for line in text.lines() {
        if let Some(declaration) = line.strip_prefix("# TYPE ") {
            let (name, word) = declaration.split_once(' ').unwrap();
            types.insert(name, MetricType::parse_declared(word.trim()));
        } else if !line.is_empty() && !line.starts_with('#') {
            let name = line.split(['{', ' ']).next().unwrap();
            let pairs = pair.captures_iter(line).filter(|found| !found[2].is_empty());
            let labels = pairs.map(|found| (found[1].to_owned(), found[2].to_owned())).collect();
            let stems = ["", "_total", "_sum", "_count"].map(|end| name.strip_suffix(end));
            let declared = stems.into_iter().find_map(|stem| *types.get(stem?)?);
            samples.push(Sample { name: name.to_owned(), labels, declared });
        }
    }
    samples
}

/// What is wrong with the catalog's reading of a real series.
fn find_misfit(sample: &Sample) -> Option<&'static str> {
    let metric = Catalog::built_in().unwrap().describe(&sample.name, sample.declared);
    let entry = metric.find_entry(&sample.labels);
    if entry.is_guess {
        let is_named = metric.list_entries().any(|entry| !entry.is_guess);
        return if is_named { Some("no `when` covers it") } else { None };
    }
    if entry.meaning == Meaning::Ignore {
        return None;
    }
    if entry.metric_type.zip(sample.declared).is_some_and(|(listed, declared)| listed != declared) {
        return Some("its declared type differs");
    }
    None
}

#[test]
fn each_family_fits_the_output_of_the_real_software() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/samples/instrumentation");
    let mut misfits = BTreeSet::new();
    // Some clients name no callee, so one in each family that has calls must do.
    let mut has_callee: BTreeMap<&str, bool> = BTreeMap::new();
    let mut checked = 0;
    for file in std::fs::read_dir(&folder).unwrap() {
        let name = file.unwrap().file_name().into_string().unwrap();
        let Some(stem) = name.strip_suffix(".prom") else { continue };
        let family_name = format!("{}.toml", stem.split('.').next().unwrap());
        let family = FAMILIES.iter().find(|family| family.name == family_name).expect(&name);
        let alone = Catalog::parse(&[*family]).unwrap();
        let samples = parse_samples(&std::fs::read_to_string(folder.join(&name)).unwrap());
        let is_known = |sample: &Sample| {
            !alone.describe(&sample.name, sample.declared).find_entry(&sample.labels).is_guess
        };
        assert!(samples.iter().any(is_known), "{family_name} covers nothing in {name}");
        for sample in &samples {
            let metric = alone.describe(&sample.name, sample.declared);
            let entry = metric.find_entry(&sample.labels);
            if entry.meaning == Meaning::Calls && !entry.is_guess {
                let callees = entry.list_peers(&entry.callee, &sample.labels);
                *has_callee.entry(family.name).or_default() |= !callees.is_empty();
            }
            if let Some(misfit) = find_misfit(sample) {
                misfits.insert(format!("{name}: {}: {misfit}", sample.name));
            }
        }
        checked += 1;
    }
    assert!(has_callee.values().all(|has_callee| *has_callee), "{has_callee:?}");
    assert!(checked > 0 && misfits.is_empty(), "{misfits:#?}");
}
